package metrics

import (
	"time"

	"hotslot/sim"
	"hotslot/sim/wire"
)

// overdue is for how much longer than any operation that has ended one has to wait, at least, to be unanswered. In a
// queue that grows, who is next has waited a little longer than who was last.
const overdue = 100 * time.Millisecond

// Waits tells of an operation that has not ended when the run is over, and since when it waits.
func (r *Recorder) Waits(since sim.Time) { r.waiting[r.partOf(since)]++ }

// Pending returns how many operations that began in a part had not ended when the run was over.
func (r *Recorder) Pending(part int) uint64 { return uint64(r.waiting[part]) }

func (r *Recorder) partOf(at sim.Time) int { return min(r.starts.Index(at), len(r.waiting)-1) }

// Longest returns the longest time that an operation took that has ended, well or not.
func Longest(all []*Recorder) (longest time.Duration) {
	for _, r := range all {
		longest = max(longest, r.Latency.Max(), r.patience)
	}
	return longest
}

// Overdue reports whether operations that began in a part have waited for clearly more than the longest time.
func (s *Span) Overdue(part int, longest time.Duration) bool { return s.Waited(part) > longest+overdue }

// Settle counts, when the run is over, the operations that are unanswered: those that have waited for longer than any
// took that has ended, of any load. They count as failed in the part of the run in which they began.
func (r *Recorder) Settle(longest time.Duration) {
	for i, n := range r.waiting {
		if !r.Overdue(i, longest) {
			continue
		}
		r.Failures[i][wire.Unanswered] = n
		r.Failed[wire.Unanswered] += uint64(n)
		r.Measured.Failed[wire.Unanswered] += uint64(n)
	}
}

// Waited returns for how long at least an operation has waited when the run is over that began in
// a part of it. That goes by whole buckets, so that it does not depend on where they are cut.
func (s *Span) Waited(part int) time.Duration {
	bucket := time.Duration(s.marks[part]) / s.Bucket
	return max(0, time.Duration(s.To)-(bucket+1)*s.Bucket)
}
