package evidence

import (
	"encoding/json"
	"fmt"

	"hotslot/internal/text"
	"hotslot/sim/wire"
)

// A benchmark is the JSON output of memtier_benchmark. Fields that it does not show are 0.
type benchmark struct {
	Configuration struct {
		Pipeline float64
		DataSize float64 `json:"data_size"`
	}
	All *struct {
		Totals struct {
			Rate          float64  `json:"Ops/sec"`
			LatencyMillis float64  `json:"Average Latency"`
			Moved         *float64 `json:"MOVED/sec"` // only in cluster mode
		}
	} `json:"ALL STATS"`
}

// parseMemtierJSON parses the JSON output of memtier_benchmark. It returns false for
// any other JSON.
func (r *reader) parseMemtierJSON(document []byte) bool {
	var b benchmark
	if json.Unmarshal(document, &b) != nil || b.All == nil {
		return false
	}
	r.evidence.benchmark = b
	return true
}

// BenchmarkSpeed returns how fast the benchmarked nodes are compared with the typical cost model,
// and a description of the benchmark. If that does not show the nodes' limit, it returns 0 and the
// reason, which is empty if there is no benchmark.
func (e *Evidence) BenchmarkSpeed() (speed float64, description string) {
	const (
		minInFlight        = 2 // with fewer requests in flight, a node sits idle between them
		minSpeed, maxSpeed = 0.1, 5
		unusable           = "the benchmark does not show the nodes' speed: "
	)
	if e.benchmark.All == nil {
		return 0, ""
	}
	c, totals := e.benchmark.Configuration, e.benchmark.All.Totals
	rate := totals.Rate
	if totals.Moved != nil {
		rate /= float64(len(e.Primaries()))
	}
	m := wire.Message{Command: wire.GET, Keys: 1, Size: int64(min(max(c.DataSize, 3), 1<<20))}
	overhead := (TypicalCosts.Read + TypicalCosts.Write).Seconds() / max(1, c.Pipeline)
	work := TypicalCosts.Commands[wire.GET].Of(&m) + TypicalCosts.SocketWrite(m.ReplyBytes()) - TypicalCosts.Write
	speed = rate * (overhead + work.Seconds())
	switch {
	case totals.Moved != nil && !e.HasTopology() && e.Layout.Source == "":
		return 0, unusable + "it ran against an unknown number of primaries"
	case speed < minSpeed || totals.LatencyMillis > 0 && rate*totals.LatencyMillis/1000 < minInFlight: // Little's law
		return 0, unusable + "the network or the benchmark client was the bottleneck"
	case speed > maxSpeed:
		return 0, unusable + "its rate is more than one thread can serve"
	}
	return speed, fmt.Sprintf("a benchmark reached %s at a pipeline depth of %.0f; "+
		"the nodes may be faster if its client was the bottleneck", text.Rate.Number(totals.Rate), max(1, c.Pipeline))
}
