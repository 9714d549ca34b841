// Package diagnosis says what limits each strategy of a result, which strategies solve that, and what they cost. It is
// a pure function of the figures: it writes no sentences, and looks into no simulation.
package diagnosis

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"hotslot/result"
)

const (
	sameLoad   = 0.05  // strategies are compared if their offered loads differ by no more
	noticeable = 1.2   // a change by this factor is worth mentioning
	fewErrors  = 0.001 // share of operations that may fail
	shortPause = 1e6   // µs that slots may be unavailable
)

// Patience is for how many µs people wait for an answer.
const Patience = 1e6

// Add adds the diagnosis of each strategy to a result.
func Add(r *result.Result) {
	references := referencesOf(r)
	for i, of := range references {
		if s := &r.Strategies[i]; s.Seeds > 0 {
			s.Diagnosis = examine(s, missed(r, s.Name))
			s.Diagnosis.Reference = r.Strategies[of].Name
			s.Diagnosis.Costs = costs(s, &r.Strategies[of])
		}
	}
	works := map[int][]*result.Strategy{} // by reference
	for i, of := range references {
		s := &r.Strategies[i]
		if s.Seeds == 0 {
			continue
		}
		if s.Diagnosis.Outcome = outcome(r, s, &r.Strategies[of]); s.Diagnosis.Outcome == result.Works {
			works[of] = append(works[of], s)
		}
	}
	for _, all := range works {
		slices.SortStableFunc(all, Cheaper)
		for i, s := range all {
			s.Diagnosis.Rank = i + 1
		}
	}
}

// referencesOf returns the reference of each strategy: the first one with the same offered load. The baseline comes
// before all others.
func referencesOf(r *result.Result) []int {
	of := make([]int, len(r.Strategies))
	firsts := []int{r.Baseline}
	for i := range r.Strategies {
		j := slices.IndexFunc(firsts, func(j int) bool { return comparable(&r.Strategies[i], &r.Strategies[j]) })
		if j < 0 {
			j = len(firsts)
			firsts = append(firsts, i)
		}
		of[i] = firsts[j]
	}
	return of
}

// comparable reports whether two strategies have the same offered load, or as many workers.
func comparable(a, b *result.Strategy) bool {
	return math.Abs(a.Offered-b.Offered) <= sameLoad*max(a.Offered, b.Offered) && a.Closed() == b.Closed() &&
		alike(a, b, "workload.", ".workers")
}

// measuresElse reports whether operations are measured over another time around the events of a run. A fault in the
// warm-up, or a longer run, makes the same errors look fewer.
func measuresElse(s, ref *result.Strategy) bool {
	return !s.Idle && ref.Control != nil && len(ref.Control.Marks) > 0 &&
		!(alike(s, ref, "warmup", "") && alike(s, ref, "duration", ""))
}

// alike reports whether two strategies change the same of the settings whose path begins and ends so, and in the same
// way.
func alike(a, b *result.Strategy, begin, end string) bool {
	for _, changes := range []map[string]any{a.Changes, b.Changes} {
		for path := range changes {
			if strings.HasPrefix(path, begin) && strings.HasSuffix(path, end) &&
				fmt.Sprint(a.Changes[path]) != fmt.Sprint(b.Changes[path]) {
				return false
			}
		}
	}
	return true
}

// missed returns the limits of the scenario that a strategy does not keep.
func missed(r *result.Result, strategy string) (limits []string) {
	for _, t := range r.Thresholds {
		if t.Strategy == strategy && t.IsLimit && t.Verdict == result.Fail {
			limits = append(limits, t.Expr)
		}
	}
	return limits
}

// examine finds the problems of a strategy that misses some limits, and their cause.
func examine(s *result.Strategy, missed []string) result.Diagnosis {
	resource := bottleneck(s)
	d := result.Diagnosis{Bottleneck: resource, Failing: failing(s), Missed: missed}
	add := func(is bool, p result.Problem) {
		if is {
			d.Problems = append(d.Problems, p)
		}
	}
	add(!(s.Throughput.Mean > 0) && s.Errors.Rate > 0, result.NothingSucceeds)
	add(s.Cost.LostWrites > 0, result.LostWrites)
	ended := s.Throughput.Mean / (1 - s.Errors.Rate)
	broken := s.Errors.Rate > fewErrors && resource.Use < saturated && (resource.Kind == "" || faults(s) != nil)
	add(2*s.OverloadedSeeds > s.Seeds && !broken || ended < (1-sameLoad)*s.Offered, result.Overloaded)
	add(s.Errors.Rate > fewErrors || len(d.Failing) > 0, result.OperationsFail)
	add(s.Control != nil && s.Control.Longest.Mean >= shortPause, result.Unavailable)
	add(len(missed) > 0, result.MissesLimits)
	add(resource.Use >= saturated && !s.Closed(), result.NearLimit)
	var byResource []result.Problem
	if resource.Kind != "" {
		byResource = []result.Problem{result.Overloaded, result.NearLimit, result.MissesLimits}
	}
	if len(d.Problems) > 0 && !slices.Contains(byResource, d.Problems[0]) {
		if f, ok := fault(s, resource); ok {
			d.Bottleneck = f
		}
	}
	for _, f := range s.Findings {
		if f.Rule == "growing-queue" && d.Bottleneck.Kind == "" {
			d.Bottleneck = result.Bottleneck{Kind: result.ByClient, Node: f.Subject, Slot: -1, Text: f.Text}
		}
	}
	return d
}

// failing returns the workloads of which most operations fail, however few they are among all.
func failing(s *result.Strategy) (names []string) {
	for _, w := range s.Workloads {
		if w.Errors.Rate >= dominant {
			names = append(names, w.Name)
		}
	}
	return names
}

// breaks reports whether most operations of some workload fail, but not under the reference.
func breaks(s, ref *result.Strategy) bool {
	return slices.ContainsFunc(s.Diagnosis.Failing, func(name string) bool {
		return !slices.Contains(ref.Diagnosis.Failing, name)
	})
}

// outcome compares a strategy with its reference.
func outcome(r *result.Result, s, ref *result.Strategy) result.Outcome {
	problem := len(ref.Diagnosis.Problems) > 0
	switch {
	case s == ref && problem:
		return result.HasProblem
	case s == ref:
		return result.NoProblem
	case strikesElse(s, ref) || measuresElse(s, ref):
		return result.OtherFault
	}
	return Judge(r, s, ref)
}

// Judge compares a strategy with its reference even if other things happen to their clusters.
func Judge(r *result.Result, s, ref *result.Strategy) result.Outcome {
	switch {
	case breaks(s, ref):
		return result.Worse
	case len(ref.Diagnosis.Problems) == 0:
		return change(s, ref)
	}
	lossy := s.Diagnosis.Has(result.LostWrites) && !ref.Diagnosis.Has(result.LostWrites)
	missed := limitsOpen(r, s, ref)
	solved := missed == 0 && solves(s, ref)
	switch effect := effect(s, ref, lossy, missed); {
	case lossy && (solved || effect == result.Helps):
		return result.LosesData
	case lossy:
		return result.Worse
	case solved:
		return result.Works
	default:
		return effect
	}
}

// limitsOpen returns how many limits a strategy misses. If the reference has no greater problem, those that it misses
// count as well, unless the strategy is known to keep them.
func limitsOpen(r *result.Result, s, ref *result.Strategy) int {
	n := len(s.Diagnosis.Missed)
	if ref.Diagnosis.Problems[0] != result.MissesLimits {
		return n
	}
	for _, limit := range ref.Diagnosis.Missed {
		kept := slices.ContainsFunc(r.Thresholds, func(t result.Threshold) bool {
			return t.Strategy == s.Name && t.Expr == limit && t.Verdict == result.Pass
		})
		if !kept && !slices.Contains(s.Diagnosis.Missed, limit) {
			n++
		}
	}
	return n
}

// solves reports whether a strategy has neither the problem of its reference nor a new one. Lost writes are the
// caller's matter if the reference loses none. Errors that have become long waits are not solved, nor is an outage
// that does not end.
func solves(s, ref *result.Strategy) bool {
	if s.Latency.P90 >= Patience && ref.Latency.P90 < Patience {
		return false
	}
	for _, p := range s.Diagnosis.Problems {
		switch p {
		case result.LostWrites:
			if ref.Diagnosis.Has(p) {
				return false
			}
		case result.Unavailable:
			if ref.Diagnosis.Problems[0] == p || !ref.Diagnosis.Has(p) || s.Control.Uncovered > 0 ||
				s.Control.Longest.Mean > noticeable*ref.Control.Longest.Mean {
				return false
			}
		case result.NearLimit:
			if ref.Diagnosis.Problems[0] == p {
				return false
			}
		default:
			return false
		}
	}
	return true
}

// effect says what a strategy does to a problem that it does not solve. The most severe difference decides, but less of
// what is not the main problem is no help if operations take longer for it. That of a lossy strategy does not count
// writes that it loses. Open is the number of limits that it misses.
func effect(s, ref *result.Strategy, lossy bool, open int) result.Outcome {
	if s.Diagnosis.Has(result.NothingSucceeds) && ref.Diagnosis.Has(result.NothingSucceeds) {
		return result.NoHelp
	}
	outage := func(p *result.Strategy) float64 {
		if p.Control == nil || !(p.Control.Longest.Mean >= shortPause) {
			return 0
		}
		return p.Control.Longest.Mean
	}
	lost := s.Cost.LostWrites
	if lossy {
		lost = 0
	}
	failed := max(s.Errors.Rate, min(s.Unanswered(), ref.Errors.Rate)) // to hang is no better than to fail
	main := ref.Diagnosis.Problems[0]
	p99, was := s.Latency.P99.Mean, ref.Latency.P99.Mean
	slower := was > 0 && p99 >= noticeable*was
	if main != result.NearLimit && main != result.MissesLimits {
		p99, was = 0, 0
	}
	hangs, hung := s.Latency.Max, ref.Latency.Max
	if main != result.Unavailable {
		hangs, hung = 0, 0
	}
	for _, x := range []struct {
		of             result.Problem
		is, was, least float64
		times          float64 // less or more by this factor is a difference
	}{
		{result.LostWrites, lost, ref.Cost.LostWrites, 0, noticeable},
		{result.Overloaded, served(ref), served(s), 0, noticeable}, // more is better
		{result.OperationsFail, failed, ref.Errors.Rate, fewErrors, noticeable},
		{result.Overloaded, unserved(s), unserved(ref), float64(sameLoad * ref.Offered), 2},
		{result.Unavailable, outage(s), outage(ref), shortPause, noticeable},
		{result.Unavailable, hangs, hung, Patience, noticeable},
		{result.MissesLimits, float64(open), float64(len(ref.Diagnosis.Missed)), 0, noticeable},
		{result.NearLimit, p99, was, 0, noticeable},
	} {
		switch {
		case max(x.is, x.was) <= x.least:
		case x.is*x.times <= x.was:
			if slower && x.of != main {
				continue
			}
			return result.Helps
		case x.is >= x.times*x.was:
			return result.Worse
		}
	}
	return result.NoHelp
}

// served returns the throughput without the writes that only pile up in the clients.
func served(s *result.Strategy) float64 {
	if s.Client.Queued == 0 {
		return s.Throughput.Mean
	}
	return max(0, s.Throughput.Mean-s.Client.Queued/(s.Series.Bucket*float64(len(s.Series.Throughput))))
}

// unserved returns how many operations a second more come than are answered.
func unserved(s *result.Strategy) float64 { return max(0, s.Offered-served(s)) }

// change compares a strategy with a reference that has no problem.
func change(s, ref *result.Strategy) result.Outcome {
	ratio := ref.Latency.P99.Mean / s.Latency.P99.Mean
	if ref.Closed() {
		ratio = s.Throughput.Mean / ref.Throughput.Mean
	}
	switch {
	case s.Diagnosis.Severe(), ratio <= 1/noticeable:
		return result.Worse
	case ratio >= noticeable:
		return result.Better
	}
	return result.Similar
}

// Cheaper orders strategies that work: below 90%, no writes at risk, least money, fewest machines and client
// processes, no stale reads, no evicted keys, no lost atomicity, no hot slot left, fewest further costs, fewest
// commands.
func Cheaper(a, b *result.Strategy) int {
	const samePrice = 1.01 // transfer between zones varies from run to run
	least := samePrice * min(a.Cost.PricePerMonth, b.Cost.PricePerMonth)
	rank := func(s *result.Strategy) []float64 {
		amount := map[result.CostKind]float64{}
		for _, c := range s.Diagnosis.Costs {
			amount[c.Kind] = c.Value
		}
		nearLimit, hotSlot := 0.0, 0.0
		if s.Diagnosis.Has(result.NearLimit) {
			nearLimit = 1
		}
		if slices.ContainsFunc(s.Findings, func(f result.Finding) bool { return f.Rule == "hot-slot" }) {
			hotSlot = 1
		}
		return []float64{nearLimit, amount[result.BufferedWrites], amount[result.LostDurability],
			max(least, s.Cost.PricePerMonth), amount[result.Machines],
			amount[result.ClientProcesses], amount[result.StaleReads], amount[result.EvictedKeys], amount[result.LostAtomicity],
			hotSlot, float64(len(s.Diagnosis.Costs)), s.Cost.CommandsPerOp}
	}
	return slices.Compare(rank(a), rank(b))
}
