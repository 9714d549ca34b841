package diagnosis

import (
	"fmt"
	"slices"

	"hotslot/result"
)

// A harm is a finding that must appear in the verdict, even if every operation succeeds.
type harm struct {
	rule    string
	cause   result.CauseKind
	symptom bool // it usually follows from any other problem, and is mentioned only if there is none
	minor   bool // it is mentioned, but is not a problem in itself
}

// harms lists the findings that show damage, most severe first. The rules that are missing
// describe the load or the run, and matter only if they explain another problem.
var harms = []harm{
	{rule: "evicted-data", cause: result.CauseEviction},
	{rule: "dropped-jobs", cause: result.CauseQueueBacklog},
	{rule: "empty-restart", cause: result.CauseEmptyRestart},
	{rule: "output-buffers", cause: result.CauseSlowReader},
	{rule: "out-of-memory", cause: result.CauseOutOfMemory},
	{rule: "maxclients", cause: result.CauseMaxClients},
	{rule: "false-failover", cause: result.CauseFalseFailover},
	{rule: "too-few-replicas", cause: result.CauseTooFewReplicas},
	{rule: "slow-readers", cause: result.CauseSlowReader},
	{rule: "slow-subscribers", cause: result.CauseSlowSubscriber},
	{rule: "job-backlog", cause: result.CauseQueueBacklog},
	{rule: "growing-queue", cause: result.CauseClientBacklog},
	{rule: "growing-list", cause: result.CauseQueueBacklog},
	{rule: "growing-buffers", cause: result.CauseSlowReader, symptom: true},
	{rule: "resync-loop", cause: result.CauseResyncLoop, minor: true}, // unless resyncs fail; see diagnose
	{rule: "cluster-down", cause: result.CauseNodeDown, minor: true},  // unless it lasts for minOutage
	{rule: "lost-messages", cause: result.CauseLostMessages, minor: true},
	{rule: "evictions", cause: result.CauseEviction, minor: true},
}

// finding returns the finding of h in s, or nil if there is none or it is to be expected.
func (h harm) finding(s *result.Strategy) *result.Finding {
	switch {
	case h.rule == "false-failover" && !isFalseFailover(s),
		h.rule == "growing-list" && s.IsClosedLoop(),   // a benchmark
		h.rule == "evictions" && s.Cost.OriginRate > 0: // the keys can be loaded again
		return nil
	}
	return findingOf(s, h.rule)
}

// worstHarm returns the most severe harm in s that is a problem in itself.
func worstHarm(s *result.Strategy) (harm, bool) {
	i := slices.IndexFunc(harms, func(h harm) bool { return !h.minor && h.finding(s) != nil })
	return harms[max(0, i)], i >= 0
}

// harmCauses returns a cause for each harm in s, most severe first. Minor harms are included only
// if there is no problem for them to distract from.
func harmCauses(s *result.Strategy, d *result.Diagnosis) (all []result.Cause) {
	for _, h := range harms {
		if h.symptom && (len(all) > 0 || len(d.Problems) > 0 && d.Problems[0] != result.SilentFailure) {
			continue
		}
		if f := h.finding(s); f != nil && (!h.minor || len(d.Problems) == 0) {
			if h.rule == "output-buffers" || h.rule == "growing-buffers" {
				h.cause = slowConsumer(s)
			}
			all = append(all, result.Cause{Kind: h.cause, Share: 1, Node: f.Subject, Slot: -1, Text: f.Text})
		}
	}
	if len(d.Problems) == 0 && s.Cost.StaleRate > maxErrorRate {
		all = append(all, result.Cause{Kind: result.CauseStaleReads, Share: 1, Slot: -1})
	}
	if n := s.FirstToFill(); n != nil && len(d.Problems) == 0 && s.Cost.Evicted == 0 {
		all = append(all, result.Cause{Kind: result.CauseOutOfMemory, Share: 1, Node: n.ID, Slot: -1,
			Text: fmt.Sprintf("the data on %s keeps growing, and at this rate it reaches maxmemory after %.0f s", n.ID, n.MemoryFullS)})
	}
	return all
}

// losesDataSilently reports whether s evicts or trims data that is still needed.
func losesDataSilently(s *result.Strategy) bool {
	return findingOf(s, "evicted-data") != nil || findingOf(s, "dropped-jobs") != nil
}

// rootsFirst moves causes ahead of their symptoms.
func rootsFirst(all []result.Cause, d *result.Diagnosis) []result.Cause {
	promote := func(root result.CauseKind, symptoms ...result.CauseKind) {
		from := slices.IndexFunc(all, func(c result.Cause) bool { return c.Kind == root })
		to := slices.IndexFunc(all, func(c result.Cause) bool { return slices.Contains(symptoms, c.Kind) })
		if to >= 0 && to < from {
			c := all[from]
			all = slices.Insert(slices.Delete(all, from, from+1), to, c)
		}
	}
	promote(result.CauseMaxClients, result.CausePoolExhausted, result.CauseShortTimeout, result.CauseUnknown)
	promote(result.CauseFalseFailover, result.CauseReplicationLag)
	if d.Fault == nil { // the replaced primary reloads its data from the new one
		promote(result.CauseFalseFailover, result.CauseLoading)
	}
	if d.Has(result.LostWrites) { // a stall loses nothing by itself
		promote(result.CauseFalseFailover, result.CauseStall)
	}
	return all
}

// withFanOut attributes a leading cause of ordinary load to batches that are split into many
// commands, if they account for most of the commands.
func withFanOut(s *result.Strategy, all []result.Cause) []result.Cause {
	f := findingOf(s, findingRules[result.CauseSplitBatches])
	if f == nil || len(all) == 0 || all[0].Kind != result.CauseLoad && all[0].Kind != result.CauseImbalance {
		return all
	}
	var split, others float64
	for _, w := range s.Workloads {
		if rate := max(w.Offered, w.Throughput); "workload "+w.Name == f.Subject {
			split = rate * f.Value
		} else {
			others += rate
		}
	}
	if split < others {
		return all
	}
	all[0].Text = f.Text
	return slices.DeleteFunc(all, func(c result.Cause) bool { return c.Kind == result.CauseSplitBatches })
}
