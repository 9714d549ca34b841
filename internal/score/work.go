package score

import (
	"fmt"
	"iter"
	"math"
	"slices"
	"strings"

	"hotslot/result"
)

// workloads returns an iterator over the workloads that do useful work in the reference. It yields
// the outcome of each in the strategy and in the reference.
func (c comparison) workloads() iter.Seq2[*result.Workload, *result.Workload] {
	const minYield = 0.02 // below this, operations are polls that find nothing
	return func(yield func(w, was *result.Workload) bool) {
		for i := range c.ref.Workloads {
			was := &c.ref.Workloads[i]
			w := c.s.Workload(was.Name)
			if w != nil && was.Throughput > 0 && was.Work > minYield*was.Throughput && !yield(w, was) {
				return
			}
		}
	}
}

// shortfall returns the workload whose useful work falls furthest short of that in the reference.
// It returns the zero value if all shortfalls are within the sampling noise.
//
// For an open-loop workload, it compares the work that was asked for, so that an overloaded
// reference does not lower the bar. Failed operations are a problem of their own.
func (c comparison) shortfall() (worst result.Shortfall) {
	if slices.ContainsFunc(c.ref.Accounting.Events, func(e result.EventRecord) bool { return e.Trigger.DeletesKeys }) {
		return worst // Misses are what a flush is for.
	}
	demand := func(w *result.Workload) float64 {
		if w.Offered == 0 || w.Throughput == 0 || w.Queue != nil { // Consumers do not follow the producers' throughput.
			return w.Work
		}
		return w.Work * w.Offered / w.Throughput
	}
	for w, was := range c.workloads() {
		const tolerance, standardErrors = 0.03, 3
		samples := min(was.Work, was.Throughput) * c.r.Duration
		noise := min(0.5, standardErrors/math.Sqrt(samples))
		done := demand(w) / demand(was)
		if w.Offered > 0 && was.Offered > 0 && c.changes([]string{"workload." + w.Name + ".over."}) {
			done *= was.Offered / w.Offered // The run ends in the middle of a burst that has been spread out.
		}
		if done < 1-tolerance-noise && (worst.Workload == "" || done < worst.Share) && w.Throughput > 0 {
			worst = result.Shortfall{Workload: w.Name, Share: done}
		}
	}
	return worst
}

// haveSameLoad reports whether a and b have the same offered load and the same number of
// closed-loop workers.
func haveSameLoad(a, b *result.Strategy) bool {
	return math.Abs(a.Offered-b.Offered) <= loadTolerance*max(a.Offered, b.Offered) &&
		!differ(a, b, func(path string) bool {
			return strings.HasPrefix(path, "workload.") && strings.HasSuffix(path, ".workers")
		})
}

// windowDiffers reports whether the scenario has events and s measures a different time
// window than ref. Moving a fault into the warm-up, or running longer, lowers the error
// rate without fixing anything.
func windowDiffers(s, ref *result.Strategy) bool {
	return !s.Idle && ref.Control != nil && len(ref.Control.Marks) > 0 &&
		comparison{s: s, ref: ref}.changes([]string{"warmup", "duration"})
}

// faultsDiffer reports whether a and b have different settings for an event that injects
// a fault in either of them.
func faultsDiffer(a, b *result.Strategy) bool {
	events := slices.Concat(a.Accounting.Events, b.Accounting.Events)
	return slices.ContainsFunc(events, func(e result.EventRecord) bool {
		return e.Trigger.IsFault && comparison{s: a, ref: b}.changes([]string{"event." + e.Event + "."})
	})
}

// changes reports whether the strategy and its reference differ in a setting whose path, followed
// by a dot, has one of the given prefixes.
func (c comparison) changes(prefixes []string) bool {
	return differ(c.s, c.ref, func(path string) bool {
		return slices.ContainsFunc(prefixes, func(prefix string) bool { return strings.HasPrefix(path+".", prefix) })
	})
}

// differ reports whether a and b disagree on a setting whose path matches.
func differ(a, b *result.Strategy, matches func(path string) bool) bool {
	for _, changes := range []map[string]any{a.Changes, b.Changes} {
		for path := range changes {
			if matches(path) && fmt.Sprint(a.Changes[path]) != fmt.Sprint(b.Changes[path]) {
				return true
			}
		}
	}
	return false
}
