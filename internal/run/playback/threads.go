package playback

import (
	"time"

	"hotslot/internal/run/collect"
	"hotslot/result"
	"hotslot/sim"
	"hotslot/sim/cluster"
	"hotslot/sim/serverstats"
	"hotslot/sim/wire"
)

// A threadLog records what a node's main thread did, in order to explain a request's
// queueing time. It keeps every recent command, and older ones at sampling rates of 1 in
// 16, 256 and 4096, so it covers millions of commands.
type threadLog struct {
	levels [4]ring[sample]
	// slowest command at each level since its last sample was passed to the next level
	longest [4]serverstats.Activity
	blocks  ring[serverstats.Activity] // tasks other than commands
}

// A sample represents consecutive commands by the last one and the slowest one.
type sample struct {
	until   sim.Time
	key     wire.Key
	longest serverstats.Activity
}

const (
	samplesKept = 4096 // capacity of each level
	perSample   = 16   // samples merged into one at the next level
)

// A ring keeps the last samplesKept values that were added.
type ring[T any] struct {
	all  []T
	next int // total number of values added
}

func (r *ring[T]) add(x T) {
	if len(r.all) < samplesKept {
		r.all = append(r.all, x)
	} else {
		r.all[r.next%samplesKept] = x
	}
	r.next++
}

// latest iterates over the values, newest first.
func (r *ring[T]) latest(yield func(*T) bool) {
	for i := r.next - 1; i >= r.next-len(r.all); i-- {
		if !yield(&r.all[i%samplesKept]) {
			return
		}
	}
}

// overwritten reports whether the given level has overwritten any sample newer than since.
func (l *threadLog) overwritten(level int, since sim.Time) bool {
	r := &l.levels[level]
	return r.next > len(r.all) && r.all[r.next%samplesKept].until > since
}

// executed returns the number of commands that the thread has executed.
func (l *threadLog) executed() int { return l.levels[0].next }

func (l *threadLog) add(d serverstats.Activity) {
	s := sample{d.End, d.Key, d}
	for i := range l.levels {
		r, longest := &l.levels[i], &l.longest[i]
		if s.longest.Took >= longest.Took {
			*longest = s.longest
		}
		r.add(s)
		if r.next%perSample != 0 {
			return
		}
		s.longest, *longest = *longest, serverstats.Activity{}
	}
}

// A task is named as the cause of a wait if it accounts for more than minBlameShare of it.
// Only executions of at least minBlameTime count.
const (
	minBlameShare = 0.1
	minBlameTime  = 100 * time.Microsecond
)

// workAhead describes what the thread did between the arrival of c and its reply: the other
// commands that it completed, and the dominant task if there was one. It returns nil if
// the thread did nothing else.
func (l *threadLog) workAhead(cl *cluster.Cluster, c *call) *result.OtherWork {
	type task struct {
		by  int32
		key wire.Key
	}
	var order []task
	took, keys := map[task]time.Duration{}, map[wire.Key]int{}
	spent := func(d *serverstats.Activity) {
		t := task{d.Cause, d.Key}
		if d.Took < minBlameTime {
			return
		}
		if took[t] == 0 {
			order = append(order, t)
		}
		took[t] += max(0, min(d.End, c.replied).Sub(max(d.End.Add(-d.Took), c.arrived)))
	}
	// Use the finest level that still covers the whole wait. Each of its samples stands for weight commands.
	level, weight := 0, 1
	for ; level < len(l.levels)-1 && l.overwritten(level, c.arrived); level++ {
		weight *= perSample
	}
	own := serverstats.Activity{Took: c.m.ExecTime, Key: c.m.Key, Cause: int32(wire.BlockedByCommand(c.m.Command))}
	sawOwn := c.m.Status != wire.OK // a rejected command is not in the log
	n, top := 0, wire.Key(0)
	for s := range l.levels[level].latest {
		if s.until <= c.arrived {
			break
		}
		if s.until > c.replied {
			continue
		}
		// A command did not wait for itself. The log has no IDs, so it is recognized by its key, name and duration.
		own.End = s.longest.End
		if !sawOwn && s.longest == own {
			sawOwn = true
			if level == 0 { // A coarser sample also stands for other commands, so it still counts.
				continue
			}
		} else {
			spent(&s.longest)
		}
		n++
		keys[s.key]++
		if keys[s.key] > keys[top] || keys[s.key] == keys[top] && s.key < top {
			top = s.key
		}
	}
	for d := range l.blocks.latest {
		spent(d)
	}
	b := &result.OtherWork{Commands: n * weight}
	if n > 0 {
		b.Key, b.KeyShare = cl.Config.Keys.Name(top), float64(keys[top])/float64(n)
	}
	longest := time.Duration(minBlameShare * float64(c.replied.Sub(c.arrived)-c.m.ExecTime))
	for _, t := range order {
		if took[t] > longest {
			longest = took[t]
			b.Cause, b.CauseMicros = collect.BlockedBy(cl, int64(t.by), t.key), toMicros(longest)
		}
	}
	if n == 0 && b.Cause == "" {
		return nil
	}
	return b
}
