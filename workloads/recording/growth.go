package recording

import (
	"math"
	"slices"
	"time"
)

// This file finds the data that is still growing when a recording ends.

// A Class holds the keys whose [Contents] agree in these fields.
type Class struct {
	Type      string
	IsEndless bool
}

// A trend holds a size at even intervals from the middle of a recording to its end.
type trend [trendSteps + 1]int64

const trendSteps = 5

// timeOf returns the time of element i of a trend.
func (r *Recording) timeOf(i int) time.Duration {
	return r.Length - r.Length/(2*trendSteps)*time.Duration(trendSteps-i)
}

// rises reports whether the size rises in every interval, and is not leveling off.
func (t *trend) rises() bool {
	for i := range trendSteps {
		if t[i+1] <= t[i] {
			return false
		}
	}
	return 2*trendSteps*(t[trendSteps]-t[trendSteps-1]) >= t[trendSteps]-t[0]
}

// A lifetime lasts from the first write of a key until it is last deleted or expires. It is zero without a write.
type lifetime struct{ from, until time.Duration }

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
		l.until = e.at + min(e.ttl, math.MaxInt64-e.at)
	case !exists || e.as.Overwrites() && !e.keepsTTL:
		l.until = math.MaxInt64
	}
}

// findGrowth sets r.AddsKeys and r.Growing. It reads the file again if any value can grow.
func (r *Recording) findGrowth() error {
	var keys trend
	for _, u := range r.usage {
		for i := range keys {
			if u.life.includes(r.timeOf(i)) {
				keys[i]++
			}
		}
	}
	r.AddsKeys = keys.rises()
	if !slices.ContainsFunc(r.usage, func(u usage) bool { return u.grows }) {
		return nil
	}
	sizes := map[Class]trend{}
	p := r.Play(Assumptions{ValueBytes: 1})
	hasMore := p.read()
	for i := range keys {
		for ; hasMore && p.At <= r.timeOf(i); hasMore = p.read() {
			p.follow(&p.in.entry)
		}
		for key, t := range p.tallies {
			if u := &r.usage[key]; u.life.includes(r.timeOf(i)) {
				size := sizes[u.class()]
				size[i] += int64(t.Bytes) + int64(t.Elements)
				sizes[u.class()] = size
			}
		}
	}
	for _, u := range r.usage {
		if size := sizes[u.class()]; size.rises() && !slices.Contains(r.Growing, u.class()) {
			r.Growing = append(r.Growing, u.class())
		}
	}
	return p.err
}

func (u *usage) class() Class { return Class{u.valueType(), u.isEndless()} }
