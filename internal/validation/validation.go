// Package validation compares the simulator with real servers: clusters of redis-server 7.0.15 in which one primary was
// killed, paused or partitioned, many times, at random instants. The same is done to simulated clusters, and the
// distributions are compared, phase by phase.
//
// What was measured is in data, and nothing here is fitted to it:
// every configuration runs with the same costs, the same network and Redis's own
// settings. Users can compare with their own measurements in files of the same form.
//
// What it leaves out: clusters under load. There the hardware has as large a part as the protocol.
package validation

import (
	"fmt"
	"strings"
	"time"
)

// A Design is a configuration that was measured: so many primaries with so many
// replicas each, and what is done to one of the primaries.
type Design struct {
	Primaries, Replicas int
	Timeout             time.Duration // cluster-node-timeout
	Pause               bool          // SIGSTOP; else kill -9
}

// ParseDesign returns the design that a name such as "3x1_2000" stands for, if it does.
func ParseDesign(name string) (d Design, ok bool) {
	shape, pause := strings.CutSuffix(name, "_stop")
	ms := 0
	d.Pause = pause
	_, err := fmt.Sscanf(shape, "%dx%d_%d", &d.Primaries, &d.Replicas, &ms)
	d.Timeout = time.Duration(ms) * time.Millisecond
	return d, err == nil && d.Name() == name && d.Primaries > 0 && d.Timeout > 0
}

// Name returns the name of the design, as its file has it: "3x1_2000".
func (d Design) Name() string {
	name := fmt.Sprintf("%dx%d_%d", d.Primaries, d.Replicas, d.Timeout.Milliseconds())
	if d.Pause {
		name += "_stop"
	}
	return name
}

// quorum returns how many primaries are a majority.
func (d Design) quorum() int { return d.Primaries/2 + 1 }

// A Phase is an instant of a failover, or the time between two of them.
type Phase int

// The phases. Up to AllOK they count from the kill.
const (
	FirstPFAIL  Phase = iota // the first node suspects the primary
	QuorumPFAIL              // as many primaries do as are a majority
	Failed                   // a node flags it FAIL
	Scheduled                // the replica that will win has set the time of its election
	Started                  // it asks for votes
	Won                      // it has them
	AllOK                    // the cluster state of every node is ok again

	QuorumToFailed    // from QuorumPFAIL to Failed
	FailedToScheduled // from Failed to Scheduled
	Delay             // that was announced with Scheduled, before the election
	DelayToStarted    // from the end of that to Started

	Phases // how many there are
)

var phaseNames = [Phases]string{
	FirstPFAIL: "first PFAIL", QuorumPFAIL: "PFAIL by a quorum", Failed: "FAIL", Scheduled: "election scheduled",
	Started: "election started", Won: "election won", AllOK: "all ok",
	QuorumToFailed: "quorum to FAIL", FailedToScheduled: "FAIL to scheduled", Delay: "announced delay",
	DelayToStarted: "delay to started",
}

// String returns what a table calls the phase.
func (p Phase) String() string { return phaseNames[p] }

// A Trial is one failover: when each phase was, in milliseconds. It is negative for what did not happen.
type Trial [Phases]float64

// none stands for what did not happen.
const none = -1

// between fills in the phases that lie between others.
func (t *Trial) between() {
	t[QuorumToFailed] = t.from(QuorumPFAIL, Failed)
	t[FailedToScheduled] = t.from(Failed, Scheduled)
	t[DelayToStarted] = t.from(Scheduled, Started)
	if t[DelayToStarted] >= 0 && t[Delay] >= 0 {
		t[DelayToStarted] = max(0, t[DelayToStarted]-t[Delay])
	}
}

// from returns the time from one phase to another.
func (t *Trial) from(a, b Phase) float64 {
	if t[a] < 0 || t[b] < 0 {
		return none
	}
	return max(0, t[b]-t[a])
}

// sample returns what a phase took in each trial in which it happened.
func sample(trials []Trial, p Phase) []float64 {
	return each(trials, func(t Trial) float64 { return t[p] })
}
