package workloads

import (
	"errors"
	"fmt"
	"math/bits"
	"time"

	"hotslot/sim"
)

// KindBurst sends [Spec.Command] to [Spec.Size] consecutive keys, once per [Spec.Every].
const KindBurst Kind = "burst"

var burstInfo = KindInfo{
	Name:        KindBurst,
	Description: "periodic spikes of operations, as a batch job produces",
	Settings: settings(patternSettings, commandSettings, subscriberSettings,
		"command size every over from pages fields burst_tag independent_shards"),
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
	}
	if s.HasHotTag() && s.Tags == (Tags{}) {
		errs = append(errs, &SettingError{"burst_tag",
			`requires tags. Set keys = "{event:%t}:%d" and tags = 20, for example`})
	}
	if s.Copies > 1 {
		errs = append(errs, errors.New("bursts do not support copies"))
	}
	return errors.Join(errs...)
}

func (burstKind) shares(s *Spec) []Share { return []Share{{s.Command, 1}} }

func (burstKind) scale(s *Spec, factor float64) { s.Size = scaleCount(s.Size, factor) }

func (k burstKind) prepare(w *Workload, primaries int, cache *Cache) error {
	w.spec.Popularity = Popularity{Kind: "sequential"}
	return k.defaults.prepare(w, primaries, cache)
}

func (burstKind) loads(w *Workload, o sourceBase) []Load {
	source := newKeyspace(o, w)
	if w.spec.HasHotTag() {
		source.hotTags = newHotTags(w, o.seed)
	}
	return []Load{w.scheduledLoad(o, source, newBursts(w.spec, o.seed, o.load))}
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
	size     uint64 // operations per burst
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

// bursts is a [Schedule] that starts a fixed number of operations in each period, either all at
// once or spread evenly over the active part of the period.
type bursts struct {
	size    uint64
	from    time.Duration // start of the first burst
	periods periods
	n       uint64 // number of operations generated so far
}

// newBursts returns the schedule that spec describes. The seed and the load number select its
// random stream.
func newBursts(spec Spec, seed uint64, load int) *bursts {
	lengths := sim.NewStream(seed, "load/periods").Sub(load)
	split := func(every, over time.Duration) (_, _ time.Duration) { return min(over, every), every }
	return &bursts{
		size:    uint64(spec.Size),
		from:    spec.fromOr(spec.Every.Mean()),
		periods: newPeriods(spec.Every, spec.Over, lengths, split),
	}
}

// Next returns the start time of the next operation.
func (b *bursts) Next() sim.Time {
	begin, over := b.periods.nth(b.n / b.size)
	hi, lo := bits.Mul64(b.n%b.size, uint64(over))
	spread, _ := bits.Div64(hi, lo, b.size)
	b.n++
	return begin.Add(min(b.from+time.Duration(spread), sim.Never.Sub(begin)))
}

// Times fills times with the results of the next len(times) calls to Next.
func (b *bursts) Times(times []sim.Time) {
	for i := range times {
		times[i] = b.Next()
	}
}
