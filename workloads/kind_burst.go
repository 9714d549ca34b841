package workloads

import (
	"errors"
	"fmt"
	"math"
	"math/bits"
	"time"

	"hotslot/sim"
	"hotslot/sim/wire"
)

// KindBurst sends [Spec.Command] to [Spec.Size] consecutive keys, once per [Spec.Every]. With [Spec.Workers],
// it is a batch job that waits for its replies. Without, it is a spike of independent requests.
const KindBurst Kind = "burst"

var burstInfo = KindInfo{
	Name:        KindBurst,
	Description: "a periodic batch job with workers, or without them a spike of independent requests",
	Settings: settings(patternSettings, workerSettings, commandSettings, splitSettings, subscriberSettings,
		tenantSettings,
		"command size keys_per_command every over rate_limit from pages fields burst_tag independent_shards"),
	Required: map[string]string{"every": `"1s"`, "size": "1000"},
	Periodic: true,
	behavior: burstKind{},
}

type burstKind struct{ defaults }

func (burstKind) validate(s *Spec) error {
	errs := []error{s.checkKeys(), s.checkCommands(), checkMinDuration("burst duration", s.Over.Mean(), 0)}
	if s.Size < 1 {
		errs = append(errs, fmt.Errorf("burst size is %d: must be at least 1", s.Size))
	}
	if s.Every.Mean() <= 0 {
		errs = append(errs, fmt.Errorf("burst interval is %v: must be above 0", s.Every))
	} else if s.Over.Mean() > s.Every.Mean() {
		errs = append(errs, &SettingError{"over",
			fmt.Sprintf("%v is longer than the burst interval (every). Use at most %v", s.Over, s.Every)})
	} else if s.Pace().Mean() > s.Every.Mean() {
		errs = append(errs, &SettingError{"rate_limit", fmt.Sprintf(
			"%d keys take longer than the burst interval (every) at this rate. Use at least \"%.0f/s\"",
			s.Size, math.Ceil(float64(s.Size)/s.Every.Mean().Seconds()))})
	}
	if s.RateLimit > 0 && !s.Over.IsZero() {
		errs = append(errs, &SettingError{"rate_limit", "over is also set. Remove one of the two"})
	}
	if s.HasHotTag() && s.Tags == (Tags{}) {
		errs = append(errs, &SettingError{"burst_tag",
			`requires tags. Set keys = "{event:%t}:%d" and tags = 20, for example`})
	}
	return errors.Join(append(errs, s.checkKeysPerCommand(), s.checkArity("keys_per_command"))...)
}

func (s *Spec) checkKeysPerCommand() error {
	if s.KeysPerCommand <= 1 {
		return nil
	}
	invalid := func(format string, args ...any) error {
		return &SettingError{"keys_per_command", fmt.Sprintf(format, args...)}
	}
	command, isKnown := s.Lookup(s.Command)
	available := product(s.count(), max(1, len(s.Fields)))
	switch {
	case isKnown && !command.IsMultiKey():
		return invalid(`%v takes one key. Use a command such as "mset", or set pipeline instead`, command)
	case s.KeysPerCommand > available:
		return invalid("the workload has only %d keys. Lower it or raise count", available)
	case s.layout().perKey > 1 || len(s.Pages) > 0:
		return invalid("cannot be combined with shards, copies or pages. Set pipeline instead")
	}
	return checkAtMost("keys per command", s.KeysPerCommand, maxKeysPerOp)
}

// Pace returns the time over which each burst is spread, by [Spec.Over] or by [Spec.RateLimit]. It is
// zero for a burst at full speed.
func (s *Spec) Pace() sim.Distribution {
	if s.RateLimit == 0 || s.IsThrottled() {
		return s.Over
	}
	nanos := math.Round(float64(s.Size) / s.RateLimit * float64(time.Second))
	return sim.Constant(time.Duration(min(nanos, float64(sim.Never/2))))
}

// OpsPerBurst returns the number of operations that it takes to send [Spec.Size] keys.
func (s *Spec) OpsPerBurst() int { return (s.Size + s.BatchSize() - 1) / s.BatchSize() }

// MeanBurstRate returns the operations per second of a periodic workload, averaged over its whole interval.
func (s *Spec) MeanBurstRate() float64 { return float64(s.OpsPerBurst()) / s.Every.Mean().Seconds() }

// IsDaily reports whether s is a job that starts at most once a day. Such a job has its time of day, so it need not
// meet the load or the faults of another time.
func (s *Spec) IsDaily() bool { return s.Every.Mean() >= 24*time.Hour }

func (burstKind) shares(s *Spec) []Share { return []Share{{s.Command, 1}} }

func (burstKind) consumers(*Spec) consumerPool { return consumerPool{} }

func (burstKind) scale(s *Spec, factor float64) {
	size := scaleCount(s.Size, factor)
	s.RateLimit *= float64(size) / float64(max(1, s.Size))
	s.Size = size
}

func (k burstKind) prepare(w *Workload, primaries int, cache *Cache) error {
	w.spec.Popularity = Popularity{Kind: "sequential"}
	return k.defaults.prepare(w, primaries, cache)
}

func (burstKind) loads(w *Workload, o sourceBase) []Load {
	keys := newKeyspace(o, w)
	if w.spec.HasHotTag() {
		keys.hotTags = newHotTags(w, o.seed)
	}
	var source Source = keys
	if w.spec.KeysPerCommand > 1 {
		source = multiKeyBurst{keys}
	}
	load := w.newLoad(o, source)
	load.Job = newBursts(w.spec, o.seed, o.load)
	if load.Workers == 0 {
		load.Arrivals = load.Job
	}
	return []Load{load}
}

// A multiKeyBurst is a [Source] that combines consecutive keys of a burst into commands of
// [Spec.KeysPerCommand] keys. The last command of a burst has the remainder.
type multiKeyBurst struct{ single *keyspace }

// span returns the single-key operations that operation n combines.
func (s multiKeyBurst) span(n uint64) (first, count uint64) {
	spec := s.single.spec
	ops, width := uint64(spec.OpsPerBurst()), uint64(spec.KeysPerCommand)
	size, sent := uint64(spec.Size), n%ops*width
	return n/ops*size + sent, min(width, size-sent)
}

func (s multiKeyBurst) Op(n uint64, op *wire.Op) {
	first, count := s.span(n)
	s.single.Op(first, op)
	op.ID, op.Keys = wire.NewOpID(s.single.load, n), uint16(count)
}

func (s multiKeyBurst) Keys(op wire.Op, buf []wire.KeyRef) []wire.KeyRef {
	first, count := s.span(op.ID.Number())
	for i := range count {
		buf = append(buf, s.single.keyRef(s.single.key(&s.single.numbers, first+i)))
	}
	return buf
}

// Values of [Spec.BurstTag] that confine each burst to one tag.
const (
	nextTag   = "next"
	randomTag = "random"
)

// HasHotTag reports whether each burst uses the keys of only one value of %t.
func (s *Spec) HasHotTag() bool { return s.BurstTag == nextTag || s.BurstTag == randomTag }

// hotTags chooses the keys of bursts that each use one tag.
type hotTags struct {
	size     uint64 // keys per burst
	count    int    // values of %d
	tags     int    // values of %t that have keys
	fields   int
	isRandom bool
	draws    sim.Stream // the same for all workloads, so that their bursts agree
}

func newHotTags(w *Workload, seed uint64) *hotTags {
	names := &w.keys.names
	return &hotTags{
		size:     uint64(w.spec.Size),
		count:    names.count,
		tags:     max(1, min(len(names.tags), names.count)),
		fields:   len(names.fields),
		isRandom: w.spec.BurstTag == randomTag,
		draws:    sim.NewStream(seed, "workload/burst-tag"),
	}
}

// key returns the key of operation n. A burst goes through the keys of its tag in order, from the first.
func (h *hotTags) key(n uint64) int {
	burst, position := n/h.size, int(n%h.size)
	tag := int(burst % uint64(h.tags))
	if h.isRandom {
		tag = sim.Below(h.draws.At(burst), h.tags)
	}
	numbers := (h.count - tag + h.tags - 1) / h.tags // key number i has tag i % tags
	number := tag + position/h.fields%numbers*h.tags
	return number*h.fields + position%h.fields
}

// Bursts is a [Schedule] that starts a fixed number of operations in each period, either all at
// once or spread evenly over the active part of the period.
type Bursts struct {
	size    uint64
	from    time.Duration // start of the first burst
	periods periods
	n       uint64 // number of operations generated so far
}

// newBursts returns the schedule that spec describes. The seed and the load number select its
// random stream.
func newBursts(spec Spec, seed uint64, load int) *Bursts {
	lengths := sim.NewStream(seed, "load/periods").Sub(load)
	split := func(every, over time.Duration) (_, _ time.Duration) { return min(over, every), every }
	return &Bursts{
		size:    uint64(spec.OpsPerBurst()),
		from:    spec.fromOr(spec.Every.Mean()),
		periods: newPeriods(spec.Every, spec.Pace(), lengths, split),
	}
}

// Size returns the number of operations in each burst.
func (b *Bursts) Size() uint64 { return b.size }

// Due returns the time at which operation n is due. Operations are numbered from 0, across bursts.
func (b *Bursts) Due(n uint64) sim.Time {
	begin, over := b.periods.nth(n / b.size)
	hi, lo := bits.Mul64(n%b.size, uint64(over))
	spread, _ := bits.Div64(hi, lo, b.size)
	return begin.Add(min(b.from+time.Duration(spread), sim.Never.Sub(begin)))
}

// Next returns the start time of the next operation.
func (b *Bursts) Next() sim.Time {
	b.n++
	return b.Due(b.n - 1)
}

// Times fills times with the results of the next len(times) calls to Next.
func (b *Bursts) Times(times []sim.Time) {
	for i := range times {
		times[i] = b.Next()
	}
}
