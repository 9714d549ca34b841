package measurement

import (
	"time"

	"hotslot/result"
	"hotslot/sim"
	"hotslot/sim/cluster"
	"hotslot/sim/meter"
	"hotslot/sim/wire"
)

// A threadLog has what the thread of a node did, to say what a request waited behind: the latest commands one by one,
// and of earlier ones a sample of each 16, 256 and 4096. So it reaches back some millions.
type threadLog struct {
	levels  [4]ring[sample]
	longest [4]meter.Activity    // by level: since the last sample for the next one
	blocks  ring[meter.Activity] // what was no command
}

// A sample stands for commands that followed each other: it has the last one, and the one that took longest.
type sample struct {
	until   sim.Time
	key     wire.Key
	longest meter.Activity
}

const (
	samplesKept = 4096 // at each level
	perSample   = 16   // samples of the level below
)

// A ring has the latest of some things.
type ring[T any] struct {
	all  []T
	next int // how many there have been
}

func (r *ring[T]) add(x T) {
	if len(r.all) < samplesKept {
		r.all = append(r.all, x)
	} else {
		r.all[r.next%samplesKept] = x
	}
	r.next++
}

// latest returns the latest things, the last one first, until a function returns false.
func (r *ring[T]) latest(yield func(*T) bool) {
	for i := r.next - 1; i >= r.next-len(r.all); i-- {
		if !yield(&r.all[i%samplesKept]) {
			return
		}
	}
}

// forgot reports whether a level lacks some of what was done since an instant.
func (l *threadLog) forgot(level int, since sim.Time) bool {
	r := &l.levels[level]
	return r.next > len(r.all) && r.all[r.next%samplesKept].until > since
}

// executed returns how many commands the thread has executed.
func (l *threadLog) executed() int { return l.levels[0].next }

func (l *threadLog) add(d meter.Activity) {
	s := sample{d.Until, d.Key, d}
	for i := range l.levels {
		r, longest := &l.levels[i], &l.longest[i]
		if s.longest.Took >= longest.Took {
			*longest = s.longest
		}
		if r.add(s); r.next%perSample != 0 {
			return
		}
		s.longest, *longest = *longest, meter.Activity{}
	}
}

// worthNaming is the share of a wait from which on it is told what took it, if that took so long at a time.
const (
	worthNaming = 0.1
	longWork    = 100 * time.Microsecond
)

// behind returns what the thread did between the arrival of a request and its reply: the commands that it completed,
// without the request itself, and what took most of the time, if one thing stands out. It is nil if there was nothing.
func (l *threadLog) behind(cl *cluster.Cluster, c *call) *result.Before {
	type doing struct {
		by  int32
		key wire.Key
	}
	var order []doing
	took, keys := map[doing]time.Duration{}, map[wire.Key]int{}
	spent := func(d *meter.Activity) {
		what := doing{d.By, d.Key}
		if d.Took < longWork {
			return
		}
		if took[what] == 0 {
			order = append(order, what)
		}
		took[what] += max(0, min(d.Until, c.left).Sub(max(d.Until.Add(-d.Took), c.came)))
	}
	level, each := 0, 1
	for ; level < len(l.levels)-1 && l.forgot(level, c.came); level++ {
		each *= perSample
	}
	own := meter.Activity{Took: c.m.Work, Key: c.m.Key, By: int32(wire.BlockedByCommand(c.m.Command))}
	met := c.m.Verdict != wire.OK // it was not executed
	n, top := 0, wire.Key(0)
	for s := range l.levels[level].latest {
		if s.until <= c.came {
			break
		}
		if s.until > c.left {
			continue
		}
		own.Until = s.longest.Until
		if !met && s.longest == own {
			if met = true; level == 0 {
				continue
			}
		} else {
			spent(&s.longest)
		}
		n++
		if keys[s.key]++; keys[s.key] > keys[top] || keys[s.key] == keys[top] && s.key < top {
			top = s.key
		}
	}
	for d := range l.blocks.latest {
		spent(d)
	}
	b := &result.Before{Commands: n * each}
	if n > 0 {
		b.Key, b.KeyShare = cl.Config.Keys.Name(top), float64(keys[top])/float64(n)
	}
	longest := time.Duration(worthNaming * float64(c.left.Sub(c.came)-c.m.Work))
	for _, what := range order {
		if took[what] > longest {
			longest = took[what]
			b.By, b.ByTook = blockedBy(cl, int64(what.by), what.key), micros(longest)
		}
	}
	if n == 0 && b.By == "" {
		return nil
	}
	return b
}
