package scenario

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"hotslot/internal/text"
	"hotslot/sim"
	"hotslot/sim/client"
	"hotslot/sim/deployment"
	"hotslot/sim/fault"
)

// This file estimates the memory of the operations that hang in an outage. The estimate is rough, so it is never a
// reason to reject a scenario.

// bytesPerHangingOperation was measured as 300 to 800, depending on the client; see dev/performance.md.
const bytesPerHangingOperation = 600

// EstimatePeakMemory is like [Scenario.EstimateMemory], but includes what a run needs only at times: the operations
// that hang in an outage, and the tables from which it computes the state of its keys.
func (s *Scenario) EstimatePeakMemory() int64 {
	hanging, others := s.largestRun()
	return int64(hanging + others)
}

// OutageNote returns a warning if the operations that hang in an outage take more than 1 GB, or take a run beyond
// the limit in bytes, where 0 means none. Otherwise it returns "".
func (s *Scenario) OutageNote(limit int64) string {
	const large = 1e9
	hanging, others := s.largestRun()
	exceeds := limit > 0 && hanging > 0 && hanging+others > float64(limit)
	if hanging <= large && !exceeds {
		return ""
	}
	need := "one run may need " + text.Bytes.Short(text.Round(hanging+others, 2)) + " of memory"
	if exceeds {
		need += fmt.Sprintf(", but the limit is %s (--max-memory)", text.Bytes.Short(float64(limit)))
	}
	return fmt.Sprintf("operations hang in the outage, so %s. To need less, lower the rates, or shorten the "+
		"outage or the run", need)
}

// largestRun returns the bytes that the largest run needs for hanging operations, and for everything else.
func (s *Scenario) largestRun() (hanging, others float64) {
	for i := range s.Strategies {
		settings := &s.Strategies[i].Settings
		m, h := settings.estimateMemory(), float64(bytesPerHangingOperation*settings.hangingOperations())
		if rest := m.sum() + m.keyTables; h+rest > hanging+others {
			hanging, others = h, rest
		}
	}
	return hanging, others
}

// hangingOperations estimates the most operations that wait for failed primaries at one time. For each fault, that
// is the rate at which they are sent to those primaries, times how long each of them waits.
func (s *Settings) hangingOperations() (most float64) {
	type outage struct {
		sim.Window
		operations float64
	}
	var all []outage
	for i := range s.Events {
		e := &s.Events[i]
		if !e.Do.Has(fault.Fault) || !e.Do.Has(fault.CausesOutage|fault.Blocks) {
			continue
		}
		if first, delay := rootTrigger(s.Events, e); !first.When.Never() {
			start := first.When.At.Add(time.Duration(delay))
			length := max(0, min(s.outageLength(e), s.runTime()-time.Duration(start)))
			operations := s.rateTo(s.affectedShare(e)) * min(length, s.longestWait(e)).Seconds()
			all = append(all, outage{sim.Window{From: start, To: start.Add(length)}, operations})
		}
	}
	for _, latest := range all {
		sum := 0.0
		for _, o := range all {
			if o.Contains(latest.From) {
				sum += o.operations
			}
		}
		most = max(most, sum)
	}
	return min(most, sim.MaxMessages)
}

// affectedShare returns the share of the primaries that e keeps clients from reaching.
func (s *Settings) affectedShare(e *fault.Event) float64 {
	selectors := slices.Concat(e.Nodes, e.Others)
	isClient := func(p fault.Selector) bool { return p.Kind == fault.AtClients || p.Kind == fault.AtClient }
	if e.Do.Has(fault.Partitions) && !slices.ContainsFunc(selectors, isClient) {
		return 0
	}
	nodes := fault.Map{System: &deployment.System{Shape: s.Cluster.Topology()}, Placement: s.Cluster.NodePlacement()}
	return float64(nodes.CountPrimaries(selectors)) / float64(s.Cluster.Primaries)
}

// rateTo returns the ops/s that need a given share of the primaries, if the hot keys are there. Closed
// loops and buffered writes are left out, because they do not pile up.
func (s *Settings) rateTo(share float64) (rate float64) {
	for i := range s.Workloads {
		if w := &s.Workloads[i]; share > 0 && !w.IsClosedLoop() && !w.BuffersWrites() {
			hottest := max(1/float64(w.maxSlots()), w.Popularity.HottestShare(w.AllKeys()))
			rate += float64(s.meanRate(w) * min(1, max(share, hottest)*float64(w.BatchSize())))
		}
	}
	return rate
}

// outageLength returns for how long clients send operations to the primaries that e affects.
func (s *Settings) outageLength(e *fault.Event) time.Duration {
	length := s.runTime()
	switch {
	case e.Do.Has(fault.Blocks):
		length = e.Duration
	case e.Do.Has(fault.ShutsDown):
		length = time.Second
	case e.For > 0:
		length = e.For
	}
	timeout, _ := s.FailureTimeout()
	if timeout == 0 || s.Cluster.Replicas.Max() == 0 {
		return length
	}
	// Clients learn of the failover from an error or from a periodic refresh, or else not at all.
	c, failover := &s.Client, timeout+timeout/2+time.Second
	if c.Timeout > 0 || !isSilent(e) && c.WhenDisconnected != client.Wait {
		length = min(length, failover+c.Timeout)
	}
	if c.RefreshInterval > 0 {
		length = min(length, failover+c.RefreshInterval)
	}
	return length
}

// longestWait returns how long an operation can take memory while it waits for a primary that e affects.
func (s *Settings) longestWait(e *fault.Event) time.Duration {
	c, wait := &s.Client, s.runTime()
	switch {
	case isSilent(e) && c.Pipelined: // A request stays on a shared connection after its caller has given up.
		return wait
	case !isSilent(e) && c.WhenDisconnected != client.Wait: // Each attempt is refused at once.
		wait = 0
		longest := min(cmp.Or(c.RetryBackoffMax, time.Hour), time.Hour)
		for i, backoff := 0, min(c.RetryBackoff, longest); i < c.Retries; i++ {
			wait += backoff
			backoff = min(2*backoff, longest)
		}
	case c.Timeout > 0:
		wait = c.TimeLimit()
	}
	if c.Deadline > 0 {
		wait = min(wait, c.Deadline)
	}
	return wait
}

// isSilent reports whether the nodes that e affects leave their connections open, so that clients get no error.
func isSilent(e *fault.Event) bool { return e.Do == fault.DoCrashHost || !e.Do.Has(fault.Terminates) }
