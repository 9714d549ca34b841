package result

import (
	"math"
	"time"
)

// Unsettled describes a run whose start still affects the measured interval.
type Unsettled struct {
	Effect StartEffect `json:"effect"`
	// UntilS is the time, in seconds since the start of the run, from which the run counts as settled. If it is
	// measured, it is at most half of the run, so a run that is still changing then may need much longer.
	UntilS float64 `json:"until_s"`
	// Early and Late are the effect's means in the measured interval before and after that time.
	Early float64 `json:"early"`
	Late  float64 `json:"late"`
	// Intended reports whether the scenario states its start, which then counts like any other part of the run.
	Intended bool `json:"intended,omitzero"`
	// IsEndless reports, for [QueuesFill], that jobs arrive faster than the consumers work, so no warm-up would do.
	IsEndless bool `json:"endless,omitzero"`
}

// Warmup returns a warm-up that is likely to be long enough: twice the time observed, in whole seconds.
func (u *Unsettled) Warmup() time.Duration { return time.Duration(math.Ceil(2*u.UntilS)) * time.Second }

// EndsWithWarmup reports whether a longer warm-up is the remedy.
func (u *Unsettled) EndsWithWarmup() bool {
	return u.Effect != CachesTooLarge && u.Effect != CachesStartFull
}

// A StartEffect is the way in which the start of a run shows.
type StartEffect string

// Values of StartEffect, with the units of [Unsettled.Early].
const (
	LatencyShifts StartEffect = "latency" // mean latency in microseconds
	ErrorsShift   StartEffect = "errors"  // failed operations per second
	OriginShifts  StartEffect = "origin"  // reads from the database per second
	CPUShifts     StartEffect = "cpu"     // utilization of the busiest main thread
	// BuffersFill means that the write buffers start empty, and that the warm-up is shorter than their interval.
	BuffersFill StartEffect = "buffers"
	// QueuesFill means that job queues start empty, and that their backlog takes longer than the run to build up.
	QueuesFill StartEffect = "queues"
	// CachesStartFull means that the scenario starts its caches with more values than they keep in the long run.
	CachesStartFull StartEffect = "full-caches"
	// CachesTooLarge means that the local caches start with only their hottest keys. It lasts for the whole run.
	// Early and Late are the summed utilization of the nodes, as measured and as estimated with full caches.
	CachesTooLarge StartEffect = "caches"
)
