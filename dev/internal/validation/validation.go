// Package validation compares the simulator with measurements of real servers.
//
// In the main experiments, a primary in a redis-server 7.0.15 cluster was killed, paused or
// partitioned many times at random moments. The package repeats each experiment in
// simulation and compares the timing of each failover phase with a Kolmogorov-Smirnov test.
// It also checks Sentinel failovers, replica migration, keys lost in slot migrations,
// gossip rates, client libraries and hot key mitigations.
//
// The measurements are in the data directory. The failover experiments are not tuned
// individually: all of them use the same cost profile and network, and Redis's default
// settings. Users can supply their own measurements in the same format; see [Data].
//
// Failover phases are not compared under heavy load, where the hardware matters as much as
// the protocol.
package validation

import (
	"fmt"
	"strings"
	"time"
)

// A Design is the configuration of a failover experiment: the number of primaries, the
// number of replicas per primary, and how a primary fails.
type Design struct {
	Primaries, Replicas int
	Timeout             time.Duration // cluster-node-timeout
	Pause               bool          // use SIGSTOP instead of SIGKILL
}

// ParseDesign parses a name such as "3x1_2000" or "5x1_2000_stop", and reports whether it
// is valid.
func ParseDesign(name string) (d Design, ok bool) {
	shape, pause := strings.CutSuffix(name, "_stop")
	ms := 0
	d.Pause = pause
	_, err := fmt.Sscanf(shape, "%dx%d_%d", &d.Primaries, &d.Replicas, &ms)
	d.Timeout = time.Duration(ms) * time.Millisecond
	return d, err == nil && d.Name() == name && d.Primaries > 0 && d.Timeout > 0
}

// Name returns the design's name as used in file names, such as "3x1_2000".
func (d Design) Name() string {
	name := fmt.Sprintf("%dx%d_%d", d.Primaries, d.Replicas, d.Timeout.Milliseconds())
	if d.Pause {
		name += "_stop"
	}
	return name
}

// quorum returns the number of primaries that form a majority.
func (d Design) quorum() int { return d.Primaries/2 + 1 }

// A Phase is a milestone in a failover, or the interval between two milestones.
type Phase int

// The failover phases. Those up to AllOK are measured from the primary's failure.
const (
	FirstPFAIL  Phase = iota // the first node flags the primary PFAIL
	QuorumPFAIL              // a majority of primaries flag it PFAIL
	Failed                   // a node flags it FAIL
	Scheduled                // the winning replica schedules its election
	Started                  // it requests votes
	Won                      // it wins the election
	AllOK                    // every node's cluster state is ok again

	QuorumToFailed    // from QuorumPFAIL to Failed
	FailedToScheduled // from Failed to Scheduled
	Delay             // the election delay that the replica logged when scheduling
	DelayToStarted    // from the end of that delay to Started

	Phases // number of phases
)

var phaseNames = [Phases]string{
	FirstPFAIL: "first PFAIL", QuorumPFAIL: "PFAIL by a quorum", Failed: "FAIL", Scheduled: "election scheduled",
	Started: "election started", Won: "election won", AllOK: "all ok",
	QuorumToFailed: "quorum to FAIL", FailedToScheduled: "FAIL to scheduled", Delay: "announced delay",
	DelayToStarted: "delay to started",
}

// String returns the phase's name in reports.
func (p Phase) String() string { return phaseNames[p] }

// A Trial holds the time of each phase of one failover, in milliseconds. A negative value
// means that the phase did not occur.
type Trial [Phases]float64

// none marks a phase or value that was not observed.
const none = -1

// fillIntervals computes the phases that are intervals between milestones.
func (t *Trial) fillIntervals() {
	t[QuorumToFailed] = t.interval(QuorumPFAIL, Failed)
	t[FailedToScheduled] = t.interval(Failed, Scheduled)
	t[DelayToStarted] = t.interval(Scheduled, Started)
	if t[DelayToStarted] >= 0 && t[Delay] >= 0 {
		t[DelayToStarted] = max(0, t[DelayToStarted]-t[Delay])
	}
}

// interval returns the time from phase a to phase b, or the constant none if either did
// not occur.
func (t *Trial) interval(a, b Phase) float64 {
	if t[a] < 0 || t[b] < 0 {
		return none
	}
	return max(0, t[b]-t[a])
}

// sample returns the time of phase p in each trial in which it occurred.
func sample(trials []Trial, p Phase) []float64 {
	return collect(trials, func(t Trial) float64 { return t[p] })
}
