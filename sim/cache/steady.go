package cache

import (
	"cmp"
	"math"
	"slices"
	"time"

	"hotslot/sim"
	"hotslot/sim/wire"
)

// This file computes what caches hold after they have served the same traffic for a long time.

// KeyRates returns, for each key, how many commands per second used it before the run began. It counts
// the commands that match, given the number of their workload. The rate is 0 if it is unknown.
type KeyRates func(match func(workload int, c wire.Command) bool) []float64

// maxSteadyEntries limits the entries that a local cache starts with in all processes together. They
// take about 250 MB.
const maxSteadyEntries = 4_000_000

// A keyClass is a set of keys whose rates differ by less than 7%, so that a cache treats them alike.
type keyClass struct {
	keys   []wire.Key
	form   Form    // a key that is read in several forms is in a class for each
	reads  float64 // per second, for one key in one process
	writes float64 // per second, for one key in all processes
	drops  float64 // the writes that remove the key from one process's cache

	admitted  float64 // probability that a full cache admits a key that it lacks
	cached    float64 // probability that a process holds a key
	evictions float64 // per second, for one entry
	maxIdle   float64 // seconds without a read after which a key is evicted; 0 if the cache is not full
}

// classify groups the keys that are read. The seen writes are those that can remove a key from a cache.
func classify(reads, writes, seen []float64, processes int, tracks bool) (classes []*keyClass) {
	const ignoredBits = 48 // leaves the exponent and four bits of the mantissa
	byRates := map[[3]uint64]*keyClass{}
	var class *keyClass
	var previous [3]uint64
	for key, rate := range reads {
		if rate == 0 {
			continue
		}
		id := [3]uint64{math.Float64bits(rate) >> ignoredBits, math.Float64bits(writes[key]) >> ignoredBits,
			math.Float64bits(seen[key]) >> ignoredBits}
		if class == nil || id != previous {
			class, previous = byRates[id], id
		}
		if class == nil {
			class = new(keyClass)
			byRates[id] = class
			classes = append(classes, class)
		}
		class.keys = append(class.keys, wire.Key(key))
		class.reads += rate
		class.writes += writes[key]
		class.drops += seen[key]
	}
	for _, class := range classes {
		class.reads /= float64(len(class.keys) * processes)
		class.writes /= float64(len(class.keys))
		class.drops /= float64(len(class.keys))
		if !tracks {
			class.drops /= float64(processes)
		}
	}
	return classes
}

// chanceWithin returns the probability that a Poisson process has an arrival within the given seconds.
func chanceWithin(rate, seconds float64) float64 { return sim.AtLeastOne(float64(rate * seconds)) }

// stay returns the mean seconds until a value expires or is interrupted, which happens at the given rate per
// second. A ttl of 0 means no expiry.
func stay(interruptions float64, ttl time.Duration) float64 {
	const forever = 1e12
	seconds := cmp.Or(ttl.Seconds(), forever)
	if interruptions == 0 {
		return seconds
	}
	return chanceWithin(interruptions, seconds) / interruptions
}

// expectedEntries returns the mean number of entries in one process.
func expectedEntries(classes []*keyClass) (sum float64) {
	for _, class := range classes {
		sum += float64(class.cached * float64(len(class.keys)))
	}
	return sum
}

// keepHottest limits the classes to the given number of entries by dropping the coldest keys.
func keepHottest(classes []*keyClass, entries float64) {
	for _, class := range classes {
		size := float64(len(class.keys))
		class.cached = min(class.cached, max(0, entries)/size)
		entries -= float64(class.cached * size)
	}
}

// recentShare returns the probability that a full cache holds a key of the class, if it evicts the keys that have
// not been read for the given seconds. For an admission policy, see q-LRU in Martina, Garetto and Leonardi,
// "A unified approach to the performance analysis of caching systems", INFOCOM 2014.
func (class *keyClass) recentShare(maxIdle float64) float64 {
	read := chanceWithin(class.reads, maxIdle)
	entered := float64(read * class.admitted)
	return entered / (1 - read + entered)
}

// keepRecent limits the classes to the size of a cache. It holds the keys that were read within a characteristic
// time, which is the same for all of them (Che, Tung and Wang, "Hierarchical Web caching systems", IEEE JSAC, 2002).
func keepRecent(classes []*keyClass, cfg *Config) {
	entries := float64(cfg.Entries)
	if expectedEntries(classes) <= entries {
		return
	}
	remembered := float64(sketchMemory*cfg.Entries) / totalReads(classes) // seconds
	for _, class := range classes {
		class.admitted = 1
		if cfg.Policy == TinyLFU { // A key wins against the victim if it has been read before.
			class.admitted = chanceWithin(class.reads, remembered)
		}
	}
	low, high := 1e-9, 1e12 // seconds
	for high > 1.001*low {
		middle, held := math.Sqrt(low*high), 0.0
		for _, class := range classes {
			held += float64(min(class.cached, class.recentShare(middle)) * float64(len(class.keys)))
		}
		if held > entries {
			high = middle
		} else {
			low = middle
		}
	}
	for _, class := range classes {
		class.cached, class.maxIdle = min(class.cached, class.recentShare(low)), low
		read := chanceWithin(class.reads, low)
		class.evictions = float64(class.reads*(1-read)) / read
	}
}

// totalReads returns the reads per second in one process.
func totalReads(classes []*keyClass) (sum float64) {
	for _, class := range classes {
		sum += float64(class.reads * float64(len(class.keys)))
	}
	return sum
}

// A Usage describes how a local cache was used before the run began.
type Usage struct {
	Processes wire.ProcessRange // those that have the cache
	Rates     KeyRates
	Reads     Reads
	Serves    func(workload int) bool // whether a workload reads through the cache
	Missing   []wire.Key              // keys that do not exist, and so are not cached

	// ProcessesOf returns the processes that a workload runs in. It may be nil if all run in the same.
	ProcessesOf func(workload int) wire.ProcessRange
}

// asksFor reports whether a command of a workload looks for a reply of the given form in the cache.
func (u *Usage) asksFor(form Form, workload int, c wire.Command) bool {
	return u.Serves(workload) && c.IsCacheable() &&
		form == u.Reads.firstForm(func(r Read) bool { return r.Workload == workload && r.Command == c })
}

// steadyClasses returns the probability with which a process holds each reply after a long time, hottest first.
func (c *Config) steadyClasses(u Usage) (classes []*keyClass) {
	writes := u.Rates(func(_ int, command wire.Command) bool { return command.Writes() })
	seen := writes
	if !c.Tracks() {
		seen = u.Rates(func(w int, command wire.Command) bool {
			isOwn := u.ProcessesOf == nil || u.ProcessesOf(w) == u.Processes
			return command.Writes() && isOwn && c.DropsOwnWrites()
		})
	}
	for _, form := range u.Reads.forms() {
		reads := u.Rates(func(w int, command wire.Command) bool { return u.asksFor(form, w, command) })
		for _, key := range u.Missing {
			reads[key] = 0
		}
		for _, class := range classify(reads, writes, seen, u.Processes.Count, c.Tracks()) {
			class.form = form
			classes = append(classes, class)
		}
	}
	slices.SortStableFunc(classes, func(a, b *keyClass) int { return cmp.Compare(b.reads, a.reads) })
	for _, class := range classes {
		// This is λT/(1+λT) from Jung, Berger and Balakrishnan, "Modeling TTL-based Internet caches", 2003.
		hitsPerMiss := float64(class.reads * stay(class.drops, c.TTL.Mean()))
		class.cached = hitsPerMiss / (1 + hitsPerMiss)
	}
	keepRecent(classes, c)
	return classes
}

// Misses returns the rates of the commands that get past a local cache in the long run.
func (c *Config) Misses(u Usage) KeyRates {
	if c.Entries == 0 {
		return u.Rates
	}
	classes := c.steadyClasses(u)
	return func(match func(int, wire.Command) bool) []float64 {
		rates := u.Rates(match)
		byForm := map[Form][]float64{}
		for _, class := range classes {
			cacheable, ok := byForm[class.form]
			if !ok {
				cacheable = u.Rates(func(w int, command wire.Command) bool {
					return match(w, command) && u.asksFor(class.form, w, command)
				})
				byForm[class.form] = cacheable
			}
			for _, key := range class.keys {
				rates[key] = max(0, rates[key]-float64(class.cached*cacheable[key]))
			}
		}
		return rates
	}
}

// hitRate returns the hits per second in one process.
func hitRate(classes []*keyClass) (sum float64) {
	for _, class := range classes {
		sum += float64(float64(class.reads*class.cached) * float64(len(class.keys)))
	}
	return sum
}

// FillSteady fills each local cache whose [Config.Warm] is unset with what it would hold after a long
// time with the given rates. The missing keys do not exist. Call it before the run starts, and after
// [Layer.Assign].
//
// A cache that is too large gets only its hottest keys. FillSteady returns the reads per second that miss for
// that reason, or 0 if they are less than 2% of a cache's reads.
func (l *Layer) FillSteady(rates KeyRates, reads Reads, missing []wire.Key) (extraMisses float64) {
	const negligible = 0.02
	for i, c := range l.locals {
		if c.stores == nil || c.cfg.Warm != nil {
			continue
		}
		classes := c.cfg.steadyClasses(l.usageOf(c, rates, reads, missing))
		hits := hitRate(classes)
		keepHottest(classes, float64(maxSteadyEntries/c.processes.Count))
		if lost := hits - hitRate(classes); lost > negligible*totalReads(classes) {
			extraMisses += float64(lost * float64(c.processes.Count))
		}
		l.fillStores(c, classes, sim.NewStream(l.env.Seed, "cache/steady").Sub(i))
	}
	return extraMisses
}

// usageOf describes the use of c at the given rates.
func (l *Layer) usageOf(c *local, rates KeyRates, reads Reads, missing []wire.Key) Usage {
	u := Usage{Processes: c.processes, Rates: rates, Reads: reads, Missing: missing,
		Serves: func(workload int) bool { return l.byWorkload[workload] == c }}
	if l.env.Reserved > 0 {
		u.ProcessesOf = func(workload int) wire.ProcessRange { return l.byWorkload[workload].processes }
	}
	return u
}

// A Size is that of the local caches of all processes.
type Size struct{ Entries, Bytes float64 }

// Sizes returns the size of the local caches now, and the size at which they settle with the given rates, which may
// be nil. An expired entry stays until it is replaced, so the TTL does not matter. The missing keys do not exist
// unless they are written.
func (l *Layer) Sizes(
	rates KeyRates, reads Reads, missing []wire.Key, sizeOf func(wire.Key, Form) int64,
) (now, steady Size) {
	if l == nil {
		return now, now
	}
	for _, c := range l.locals {
		for _, s := range c.stores {
			s.each(func(id replyID) {
				now.Entries++
				now.Bytes += float64(sizeOf(c.replies.key(id), c.replies.form(id, reads)))
			})
		}
	}
	if l.disabled[FeatureCache] || rates == nil {
		return now, now
	}
	for _, c := range l.locals {
		if c.stores == nil {
			continue
		}
		cfg := *c.cfg
		cfg.TTL = sim.Distribution{}
		for _, class := range cfg.steadyClasses(l.usageOf(c, rates, reads, neverWritten(missing, rates))) {
			copies := float64(class.cached * float64(c.processes.Count))
			for _, key := range class.keys {
				steady.Entries += copies
				steady.Bytes += float64(copies * float64(sizeOf(key, class.form)))
			}
		}
	}
	return now, Size{max(now.Entries, math.Round(steady.Entries)), max(now.Bytes, math.Round(steady.Bytes))}
}

// neverWritten returns those of the keys that no command creates.
func neverWritten(keys []wire.Key, rates KeyRates) []wire.Key {
	if len(keys) == 0 {
		return nil
	}
	writes := rates(func(_ int, c wire.Command) bool { return c.Creates() })
	return slices.DeleteFunc(slices.Clone(keys), func(key wire.Key) bool {
		return int(key) >= len(writes) || writes[key] > 0 // Only clients outside the simulation use keys without rates.
	})
}

// A steadyEntry is an entry that a cache holds at the start of a run.
type steadyEntry struct {
	key     wire.Key
	class   *keyClass
	idle    float64  // seconds since it was last read
	expires sim.Time // may be sim.Never
	missed  sim.Time // the first write that it lacks, or sim.Never
}

// fillStores gives each process a random part of each class, in the order in which it last read the keys.
func (l *Layer) fillStores(c *local, classes []*keyClass, draws sim.Stream) {
	history := newEntryHistory(c.cfg)
	allReads := totalReads(classes)
	var entries []steadyEntry
	for process, s := range c.stores {
		if !c.processes.Contains(process) {
			continue
		}
		entries = entries[:0]
		for i, class := range classes {
			draws := draws.Sub(process).Sub(i)
			size := len(class.keys)
			count := min(size, int(float64(class.cached*float64(size))+fraction(draws.At(0))))
			first := sim.Below(draws.At(1), size)
			for n := range count {
				entries = append(entries, history.draw(class, class.keys[(first+n)%size], draws.At(2+uint64(n))))
			}
		}
		slices.SortFunc(entries, func(a, b steadyEntry) int {
			return cmp.Or(cmp.Compare(b.idle, a.idle), cmp.Compare(a.key, b.key))
		})
		for _, e := range entries {
			id := c.replies.id(e.key, e.class.form)
			s.sketch.seed(id, e.class.reads/allReads)
			l.env.Copies.Forget(s.put(0, id, e.expires, l.env.Copies.Copy(e.key, e.missed)))
		}
	}
}

// fraction maps a random number to [0, 1).
func fraction(draw uint64) float64 { return float64(float64(draw>>11) / (1 << 53)) }

// An entryHistory draws the past of the entries that a cache holds at the start of a run.
type entryHistory struct {
	cfg         *Config
	ttl         func(draw uint64) time.Duration // An entry is more likely to be partway through a long TTL.
	exponential *sim.Quantiles                  // with a mean of one second
}

func newEntryHistory(cfg *Config) entryHistory {
	return entryHistory{cfg, cfg.TTL.LengthBiased(), sim.Exponential(time.Second).Quantiles()}
}

// draw returns an entry for a key of the given class.
func (h entryHistory) draw(class *keyClass, key wire.Key, draw uint64) steadyEntry {
	const day = 24 * 3600
	// since returns the seconds since the latest arrival of a Poisson process, given that it is within limit.
	// Such a time is distributed like the remainder of an unlimited one.
	since := func(purpose uint64, rate, limit float64) float64 {
		rate = max(rate, 1e-3/limit) // The result is already uniform, and a lower rate would magnify rounding.
		seconds := h.exponential.At(sim.Mix(draw+purpose)).Seconds() / rate
		return math.Mod(seconds, limit)
	}
	e := steadyEntry{key: key, class: class, idle: since(1, class.reads, cmp.Or(class.maxIdle, day)),
		expires: sim.Never, missed: sim.Never}
	var age float64
	if h.cfg.TTL.IsZero() {
		age = since(2, class.drops+class.evictions, day)
	} else {
		ttl := jitteredTTL(sim.Constant(h.ttl(sim.Mix(draw))), h.cfg.Jitter, draw)
		age = since(2, class.drops+class.evictions, ttl.Seconds())
		e.expires = sim.Time(ttl) - sim.Time(age*float64(time.Second))
	}
	if unseen := class.writes - class.drops; unseen > 0 {
		if firstWrite := since(3, unseen, math.Inf(1)); firstWrite < age {
			e.missed = -sim.Time((age - firstWrite) * float64(time.Second))
		}
	}
	return e
}
