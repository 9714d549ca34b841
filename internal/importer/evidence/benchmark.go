package evidence

import (
	"cmp"
	"encoding/json"
	"fmt"
	"regexp"
	"strings"

	"hotslot/reports/text"
	"hotslot/sim/wire"
)

// A benchmark is the result of one test of redis-benchmark or memtier_benchmark. Fields
// that the output does not show are 0.
type benchmark struct {
	command     string  // lowercase name of the test
	rate        float64 // ops/s of all nodes
	latencyUsec float64 // median
	primaries   float64 // in cluster mode; -1 if there are several but their number is unknown
	clients     float64
	threads     float64 // memtier_benchmark runs the clients on each of these
	pipeline    float64
	valueBytes  float64
	requests    float64
	index       int // 1 + its index in Evidence.benchmarks while it is being parsed; 0 before it has a rate
}

// benchmarkPatterns match the lines of benchmark output, and of the command that
// produced it. The names of their groups say what they capture.
var benchmarkPatterns = func() (all []*regexp.Regexp) {
	for _, pattern := range []string{
		`[-_]benchmark\b.* (?:-P|--pipeline)[ =]*(?P<pipeline>\d+)`,
		`[-_]benchmark\b.* (?:-c|--clients)[ =]*(?P<clients>\d+)`,
		`[-_]benchmark\b.* (?:-d|--data-size)[ =]*(?P<bytes>\d+)`,
		`^Cluster has (?P<primaries>\d+) (?:master|primary) nodes`,
		`^====== (?P<command>\w+).* ======$`,
		`^(?P<clients>\d+) +(?:parallel clients|Connections per thread)$`,
		`^(?P<requests>\d+) requests completed in (?P<seconds>[\d.]+) seconds`,
		`^(?P<threads>\d+) +Threads$`,
		`^(?P<bytes>\d+) bytes payload$`,
		`^Type +Ops/sec .*(?P<cluster>MOVED/sec)`,
		`^"(?P<command>[A-Z_]+)[^"]*","(?P<rate>\d+\.\d+)"(?:,"[\d.]+","[\d.]+","(?P<latency>[\d.]+)")?`,
		`^(?P<command>\w+)[^:]*: (?P<rate>[\d.]+) requests per second(?:, p50=(?P<latency>[\d.]+))?`,
		`^(?:throughput summary: )?(?P<rate>[\d.]+) requests per second`,
		`^\d+\.\d{3} +\d+\.\d{3} +(?P<latency>\d+\.\d{3})(?: +\d+\.\d{3}){3}$`,
		`^(?P<command>Totals) +(?P<rate>\d+\.\d+) `,
	} {
		all = append(all, regexp.MustCompile(pattern))
	}
	return all
}()

var benchmarkCommand = regexp.MustCompile(`\b(redis-|valkey-|memtier_)benchmark( +-|$)`)

func isBenchmarkLine(line []byte) bool {
	for _, pattern := range benchmarkPatterns {
		if pattern.Match(line) {
			return true
		}
	}
	return benchmarkCommand.Match(line)
}

// parseBenchmarkLine parses a line of output from redis-benchmark or memtier_benchmark.
func (r *reader) parseBenchmarkLine(line []byte) error {
	e, next := r.evidence, &r.benchmark
	if benchmarkCommand.Match(line) {
		*next = benchmark{pipeline: 1}
	}
	fields := map[string]*float64{"pipeline": &next.pipeline, "clients": &next.clients, "threads": &next.threads,
		"bytes": &next.valueBytes, "primaries": &next.primaries, "requests": &next.requests}
	for _, pattern := range benchmarkPatterns {
		for i, value := range pattern.FindStringSubmatch(string(line)) {
			switch name := pattern.SubexpNames()[i]; {
			case fields[name] != nil:
				*fields[name] = parseCount(value)
			case name == "cluster":
				next.primaries, next.index = -1, 0
			case name == "command":
				next.command, next.index = strings.ToLower(value), 0
			case name == "seconds": // a first result, in case the output is cut off before the summary
				next.rate = next.requests / max(parseCount(value), 0.01)
				next.latencyUsec = 0
				next.index = len(e.benchmarks) + 1
				e.benchmarks = append(e.benchmarks, *next)
			case name == "rate":
				next.rate, next.latencyUsec = parseCount(value), 0
				if next.requests == 0 || next.index == 0 {
					next.index, e.benchmarks = len(e.benchmarks)+1, append(e.benchmarks, *next)
				}
				next.requests = 0
			case name == "latency":
				next.latencyUsec = 1000 * parseCount(value)
			}
		}
	}
	if next.index > 0 {
		e.benchmarks[next.index-1] = *next
	}
	e.Layout.setSize("redis-benchmark", next.primaries, 0)
	return nil
}

// parseMemtierJSON parses the JSON output of memtier_benchmark. It returns false for
// any other JSON.
func (r *reader) parseMemtierJSON(document []byte) bool {
	var output struct {
		Configuration struct {
			Clients, Threads, Pipeline float64
			DataSize                   float64 `json:"data_size"`
		}
		All *struct {
			Totals struct {
				Rate    float64  `json:"Ops/sec"`
				Latency float64  `json:"Average Latency"`
				Moved   *float64 `json:"MOVED/sec"` // only in cluster mode
			}
		} `json:"ALL STATS"`
	}
	if json.Unmarshal(document, &output) != nil || output.All == nil {
		return false
	}
	c, totals := output.Configuration, output.All.Totals
	b := benchmark{command: "totals", rate: totals.Rate, latencyUsec: 1000 * totals.Latency,
		clients: c.Clients, threads: c.Threads, pipeline: c.Pipeline, valueBytes: sanitizeCount(c.DataSize)}
	if totals.Moved != nil {
		b.primaries = -1
	}
	r.evidence.benchmarks = append(r.evidence.benchmarks, b)
	return true
}

// speed returns how fast the benchmarked node is compared with the typical cost model.
// It returns an error if the result does not show the node's limit. primaries is the
// size of the cluster, or 0 if it is unknown.
func (b *benchmark) speed(primaries int) (float64, error) {
	const (
		minInFlight    = 2       // with fewer requests in flight, a node sits idle between them
		maxUnpipelined = 300_000 // ops/s
		minSpeed       = 0.1
		maxSpeed       = 5
		defaultClients = 50
	)
	name := b.command
	if name == "totals" { // memtier_benchmark sends mostly GET
		name = "get"
	}
	command, builtIn := wire.ParseCommand(name)
	if !builtIn || command.IsMultiKey() || command.Complexity() > wire.PerElement {
		return 0, fmt.Errorf("the cost of %s depends on its arguments", strings.ToUpper(withoutIDs(name)))
	}
	nodes := max(1, b.primaries)
	if b.primaries < 0 {
		nodes = float64(primaries)
		if primaries == 0 {
			return 0, fmt.Errorf("it ran against an unknown number of primaries")
		}
	}
	rate, clients := b.rate/nodes, cmp.Or(b.clients, defaultClients)*max(1, b.threads)
	inFlight := rate * b.latencyUsec / 1e6 // Little's law
	switch {
	case b.latencyUsec > 0 && inFlight < minInFlight || clients*max(1, b.pipeline) < 2*minInFlight:
		return 0, fmt.Errorf("the nodes had almost no requests waiting, so the benchmark client was the bottleneck")
	case b.pipeline == 0 && (rate > maxUnpipelined || inFlight > 2*clients):
		return 0, fmt.Errorf("%s suggests pipelining or many clients, and the output does not include the command line",
			text.Rate.Number(rate))
	}
	m := wire.Message{Command: command, Keys: 1, Size: int64(min(cmp.Or(b.valueBytes, 3), MaxValueSize))}
	overhead := (TypicalCosts.Read + TypicalCosts.Write).Seconds() / max(1, b.pipeline)
	speed := rate * (overhead +
		(TypicalCosts.Commands[command].Of(&m) +
			TypicalCosts.SocketWrite(m.ReplyBytes()) - TypicalCosts.Write).Seconds())
	switch {
	case speed < minSpeed:
		return 0, fmt.Errorf("%s per node is so low that the network or the benchmark client was "+
			"probably the bottleneck", text.Rate.Number(rate))
	case speed > maxSpeed:
		return 0, fmt.Errorf("%s per node is more than one thread can serve", text.Rate.Number(rate))
	}
	return speed, nil
}

// BenchmarkSpeed returns the highest speed that any benchmark shows, since each is a
// lower bound, and a description of that benchmark. If none is usable, it returns 0 and
// the reason, which is empty if there are no benchmarks.
func (e *Evidence) BenchmarkSpeed() (speed float64, description string) {
	primaries := 0
	if e.HasTopology() || e.Layout.Source != "" {
		primaries = len(e.Primaries())
	}
	for _, b := range e.benchmarks {
		switch s, err := b.speed(primaries); {
		case err != nil && speed == 0:
			description = "the benchmark does not show the nodes' speed: " + err.Error()
		case s > speed:
			speed, description = s, "a benchmark reached "+text.Rate.Number(b.rate)
			if b.pipeline > 1 {
				description += fmt.Sprintf(" with pipelines of %.0f, a rate that does not hold for the "+
					"scenario's unpipelined clients", b.pipeline)
			}
			description += "; the nodes may be faster if its client was the bottleneck"
		}
	}
	return speed, description
}
