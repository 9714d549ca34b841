package recording

import (
	"math"
	"sync"
	"time"
)

// This file estimates what the data would come to if it went on growing as in the second half of a recording.

// entryBytes is roughly the overhead of a key, or of a member of a large hash, set or sorted set.
const entryBytes = 80

// packedBytes is roughly the overhead of an entry of a stream. That of a list is lower.
const packedBytes = 16

// A lifetime lasts from the first write of a key until it is last deleted or expires. It is zero without a write.
type lifetime struct {
	from, until time.Duration
	ttl         time.Duration // the last that it was given, or 0
}

func (l *lifetime) includes(at time.Duration) bool { return l.from <= at && at < l.until }

// update applies e, which may create the key.
func (l *lifetime) update(e *entry, creates bool) {
	if creates && l.until == 0 {
		l.from = e.at
	}
	switch exists := l.includes(e.at); {
	case !exists && !creates:
	case e.as.Deletes():
		l.until = e.at
	case e.ttl > 0:
		l.until, l.ttl = e.at+min(e.ttl, math.MaxInt64-e.at), e.ttl
	case !exists || e.as.Overwrites() && !e.keepsTTL:
		l.until, l.ttl = math.MaxInt64, 0
	}
}

// Growth holds the bytes that one key stands to add. They are negative if it has shrunk or gone, so only sums over
// many keys have a meaning.
type Growth struct {
	Keys  float64 // by further keys like it, until they expire
	Value float64 // by its own value, until it is trimmed
}

// Growth returns a function that gives the growth of each key within the horizon, at the given multiple of the
// recorded pace. The first call with each set of assumptions may read the file again.
func (r *Recording) Growth(a Assumptions, speed float64, horizon time.Duration) func(key int) Growth {
	half := r.Length / 2
	if half == 0 || a.Grows != nil && !*a.Grows {
		return func(int) Growth { return Growth{} }
	}
	peaks := sync.OnceValue(func() [][2]extent { return r.peakSizes(a) })
	halvesIn := func(d time.Duration) float64 { return speed * d.Seconds() / half.Seconds() }
	return func(key int) (g Growth) {
		u := &r.usage[key]
		c := u.initial(&a)
		early, late := c.extent(), c.extent()
		if c.Resizes {
			early, late = peaks()[key][0], peaks()[key][1]
		}
		name, lives := float64(entryBytes+len(r.keys.names[key])), horizon
		if u.life.ttl > 0 {
			lives = min(horizon, u.life.ttl)
		}
		switch existed, exists := u.life.includes(half), u.life.includes(r.Length); {
		case existed && exists:
			g.Value = float64((late.memory(c.Type) - early.memory(c.Type)) * halvesIn(horizon))
			if u.trimmed > 0 {
				room := float64(u.trimmed) - float64(late.elements)
				g.Value = max(0, min(g.Value, room*late.memory(c.Type)/float64(max(1, late.elements))))
			}
		case exists:
			g.Keys = float64((name + late.memory(c.Type)) * halvesIn(lives))
		case existed:
			g.Keys = -float64((name + early.memory(c.Type)) * halvesIn(lives))
		}
		return g
	}
}

// An extent is the size of a value.
type extent struct{ elements, bytes uint32 }

func (c *Contents) extent() extent { return extent{c.Elements, c.Bytes} }

func (x extent) memory(valueType string) float64 {
	if isSequence(valueType) {
		return float64(int64(x.bytes) + packedBytes*int64(x.elements))
	}
	return float64(int64(x.bytes) + entryBytes*int64(x.elements))
}

// peakSizes returns the largest size of each key that resizes, in each half of the recording. Unlike the sizes at two
// instants, these show growth that comes in batches, and none in a queue that is emptied in batches.
func (r *Recording) peakSizes(a Assumptions) [][2]extent {
	id := [...]any{a.ValueBytes, a.Elements, a.StoredBytes, a.Grows != nil}
	find, _ := r.peaks.LoadOrStore(id, sync.OnceValue(func() [][2]extent {
		peaks := make([][2]extent, len(r.usage))
		p := r.Play(a) // The replay reports it if the file has changed.
		raise := func(key, half int) {
			if t, x := p.tallies[key], &peaks[key][half]; t != nil {
				*x = extent{max(x.elements, t.Elements), max(x.bytes, t.Bytes)}
			}
		}
		hasMore := p.read()
		for half, end := range []time.Duration{r.Length / 2, r.Length} {
			for key := range peaks {
				raise(key, half)
			}
			for ; hasMore && p.At <= end; hasMore = p.read() {
				p.follow(&p.in.entry)
				for _, key := range p.Keys {
					raise(key, half)
				}
			}
		}
		return peaks
	}))
	return find.(func() [][2]extent)()
}
