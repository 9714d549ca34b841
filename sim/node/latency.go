package node

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"hotslot/sim"
)

// A latencyEvent is a kind of work that the latency monitor times.
type latencyEvent uint8

const (
	latencyCommand latencyEvent = iota // includes what Redis reports as fast-command
	latencyFork
	latencyFsyncAlways
	latencyPendingFsync
	latencyExpireCycle
	latencyEvictionCycle
	numLatencyEvents
)

// latencyEvents holds each event's name in Redis, and what LATENCY DOCTOR advises about it.
var latencyEvents = [numLatencyEvents]struct{ name, advice string }{
	latencyCommand: {"command", "A slow command delays every other client of this node. SLOWLOG GET shows the " +
		"commands and their keys, and redis-cli --bigkeys finds large values."},
	latencyFork: {"fork", "The node stops while it forks for a snapshot, an AOF rewrite or a full resync, and more " +
		"data makes that longer. Use smaller shards, or take snapshots on a replica."},
	latencyFsyncAlways: {"aof-fsync-always", "With appendfsync always, the node waits for the disk before it " +
		"replies. Use everysec if you can afford to lose the last second or two of writes."},
	latencyPendingFsync: {"aof-write-pending-fsync", "A write to the AOF had to wait for a background fsync. The " +
		"disk is too slow, or something else is keeping it busy."},
	latencyExpireCycle: {"expire-cycle", "Many keys expired together, or a large one did. Add jitter to the TTLs, " +
		"and turn on lazyfree-lazy-expire for large values."},
	latencyEvictionCycle: {"eviction-cycle", "The node is at maxmemory, and evicted many keys at once or a large " +
		"one. Add memory, and turn on lazyfree-lazy-eviction for large values."},
}

// latencyHistoryLength is the number of spikes that are kept for each event (LATENCY_TS_LEN).
const latencyHistoryLength = 160

// A latencyMonitor holds the data for the LATENCY command (latency.c). The zero value is off, as is Redis's default.
type latencyMonitor struct {
	threshold time.Duration // latency-monitor-threshold; 0 turns the monitor off
	series    [numLatencyEvents]latencySeries
}

type latencySeries struct {
	spikes      []latencySpike // oldest first
	worstMillis int64          // since the latest reset, including the spikes that are no longer kept
}

// A latencySpike is the longest occurrence of an event within one second.
type latencySpike struct{ unixSecond, millis int64 }

// sampleLatency records an event that ended at the given time, if the monitor is on and the event took long enough
// (latencyAddSampleIfNeeded).
func (p *process) sampleLatency(e latencyEvent, end sim.Time, took time.Duration) {
	if p.latency.threshold > 0 {
		p.addLatencySample(e, end, took)
	}
}

// addLatencySample is separate from sampleLatency so that the test for a monitor that is off can be inlined.
func (p *process) addLatencySample(e latencyEvent, end sim.Time, took time.Duration) {
	if took < p.latency.threshold {
		return
	}
	s, spike := &p.latency.series[e], latencySpike{p.env.unixMicros(end) / 1e6, took.Milliseconds()}
	s.worstMillis = max(s.worstMillis, spike.millis)
	if last := len(s.spikes) - 1; last >= 0 && s.spikes[last].unixSecond >= spike.unixSecond {
		s.spikes[last].millis = max(s.spikes[last].millis, spike.millis)
		return
	}
	s.spikes = append(s.spikes[max(0, len(s.spikes)-latencyHistoryLength+1):], spike)
}

// SetLatencyThreshold sets latency-monitor-threshold until the process exits. 0 turns the monitor off, but keeps
// the spikes that it has recorded.
func (n *Node) SetLatencyThreshold(d time.Duration) { n.proc.latency.threshold = d }

// LatencyLatest returns the reply to LATENCY LATEST, without the sum and the count that Valkey 8.1 added.
func (n *Node) LatencyLatest() []any {
	reply := []any{}
	for e, s := range n.proc.latency.series {
		if len(s.spikes) > 0 {
			latest := s.spikes[len(s.spikes)-1]
			reply = append(reply, []any{latencyEvents[e].name, latest.unixSecond, latest.millis, s.worstMillis})
		}
	}
	return reply
}

// LatencyHistory returns the reply to LATENCY HISTORY, which is empty for an unknown event.
func (n *Node) LatencyHistory(event string) []any {
	reply := []any{}
	for e, s := range n.proc.latency.series {
		if latencyEvents[e].name == event {
			for _, spike := range s.spikes {
				reply = append(reply, []any{spike.unixSecond, spike.millis})
			}
		}
	}
	return reply
}

// ResetLatency implements LATENCY RESET for the events with the given lowercase names, or for all events if there
// are none. It returns how many of them had spikes.
func (n *Node) ResetLatency(events ...string) (count int64) {
	for e, s := range n.proc.latency.series {
		if len(s.spikes) > 0 && (len(events) == 0 || slices.Contains(events, latencyEvents[e].name)) {
			n.proc.latency.series[e] = latencySeries{}
			count++
		}
	}
	return count
}

// LatencyDoctor returns the reply to LATENCY DOCTOR. It has the structure and the statistics of Redis's report
// (createLatencyReport), but not its wording. It requires [Node.EnableCommandStats].
func (n *Node) LatencyDoctor(now sim.Time) string {
	monitor := &n.proc.latency
	var findings, advice []string
	for e, s := range monitor.series {
		if len(s.spikes) > 0 {
			findings = append(findings, fmt.Sprintf("%d. %s: %s", len(findings)+1, latencyEvents[e].name,
				s.summary(n.env.unixMicros(now)/1e6)))
			advice = append(advice, latencyEvents[e].advice)
		}
	}
	switch {
	case len(findings) == 0 && monitor.threshold == 0:
		return "The latency monitor is off on this node, as it is by default, so nothing has been recorded.\n" +
			"Turn it on with CONFIG SET latency-monitor-threshold 5 (in milliseconds), and ask again in a few " +
			"seconds.\n"
	case len(findings) == 0:
		return fmt.Sprintf("No latency spikes of %d ms or more have been recorded on this node.\n"+
			"The monitor times each command on its own, and does not see how long commands wait for their turn.\n",
			monitor.threshold.Milliseconds())
	}
	isUnlogged := func(s latencySpike) bool { return !n.stats.isSlow(time.Duration(s.millis) * time.Millisecond) }
	if monitor.threshold > 0 && slices.ContainsFunc(monitor.series[latencyCommand].spikes, isUnlogged) {
		advice = append(advice, fmt.Sprintf("The slow log misses some of these commands. To log them all, "+
			"run CONFIG SET slowlog-log-slower-than %d.", monitor.threshold.Microseconds()))
	}
	return "This node has had latency spikes. Only the longest in each second counts.\n\n" +
		strings.Join(findings, "\n") + "\n\nAdvice:\n\n- " + strings.Join(advice, "\n- ") + "\n"
}

// summary describes a series with at least one spike, as of the given Unix time (analyzeLatencyForEvent). The
// period is the mean time between spikes.
func (s latencySeries) summary(unixSecond int64) string {
	count := int64(len(s.spikes))
	var sum, deviations int64
	for _, spike := range s.spikes {
		sum += spike.millis
	}
	mean := sum / count
	for _, spike := range s.spikes {
		deviations += max(spike.millis-mean, mean-spike.millis)
	}
	period := float64(max(1, unixSecond-s.spikes[0].unixSecond)) / float64(count)
	spikes := "spikes"
	if count == 1 {
		spikes = "spike"
	}
	return fmt.Sprintf("%d latency %s (average %d ms, mean deviation %d ms, period %.2f s). The worst took %d ms.",
		count, spikes, mean, deviations/count, period, s.worstMillis)
}
