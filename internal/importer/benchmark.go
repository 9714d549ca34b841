package importer

import (
	"encoding/json"
	"regexp"
	"strings"

	"hotslot/sim/wire"
)

// Patterns for redis-benchmark output. The rate appears in a --csv row, in a -q
// line, or in the summary that follows a heading with the command name.
var (
	benchmarkRow     = regexp.MustCompile(`^"(\w+)[^"]*","?([\d.]+)`)
	benchmarkShort   = regexp.MustCompile(`^(\w+)[^:]*: ([\d.]+) requests per second`)
	benchmarkHeading = regexp.MustCompile(`^====== (\w+).* ======$`)
	benchmarkSummary = regexp.MustCompile(`^(?:throughput summary: )?([\d.]+) requests per second`)
	benchmarkNodes   = regexp.MustCompile(`^Cluster has (\d+) master nodes`)
)

// A benchmarkState holds what redis-benchmark printed before the line with the rate.
type benchmarkState struct {
	nodes   float64
	command string
}

// parseBenchmarkLine parses a line of redis-benchmark output.
func (r *reader) parseBenchmarkLine(line []byte) error {
	b, _ := r.state.(*benchmarkState)
	if b == nil {
		b = &benchmarkState{nodes: 1}
		r.state = b
	}
	text := string(line)
	if m := benchmarkNodes.FindStringSubmatch(text); m != nil {
		b.nodes = parseCount(m[1])
	} else if m := benchmarkHeading.FindStringSubmatch(text); m != nil {
		b.command = m[1]
	} else if m := benchmarkRow.FindStringSubmatch(text); m != nil {
		r.evidence.addBenchmark(m[1], parseCount(m[2])/b.nodes)
	} else if m := benchmarkSummary.FindStringSubmatch(text); m != nil {
		r.evidence.addBenchmark(b.command, parseCount(m[1])/b.nodes)
	} else if m := benchmarkShort.FindStringSubmatch(text); m != nil {
		r.evidence.addBenchmark(m[1], parseCount(m[2])/b.nodes)
	}
	return nil
}

// parseMemtierJSON parses the JSON output of memtier_benchmark. It returns false for
// any other JSON.
func (r *reader) parseMemtierJSON(document []byte) bool {
	var answer struct {
		All map[string]json.RawMessage `json:"ALL STATS"`
	}
	if json.Unmarshal(document, &answer) != nil || answer.All == nil {
		return false
	}
	var totals struct {
		Rate float64 `json:"Ops/sec"`
	}
	if json.Unmarshal(answer.All["Totals"], &totals) == nil {
		r.evidence.addBenchmark("GET", totals.Rate)
		r.evidence.addBenchmark("SET", totals.Rate)
	}
	return true
}

// minBenchmarkRate is the lowest ops/s that is accepted as a benchmark result.
const minBenchmarkRate = 0.01

// addBenchmark records that a single node ran a command at rate ops/s in a
// benchmark. The highest rate for each command wins.
func (e *Evidence) addBenchmark(name string, rate float64) {
	if command, known := wire.ParseCommand(strings.ToUpper(name)); known && rate >= minBenchmarkRate {
		e.Benchmarks[command] = max(e.Benchmarks[command], rate)
	}
}

// parseLatencyHistogram parses a LATENCY HISTOGRAM reply. For each command it holds
// the name, the number of calls, and cumulative counts for buckets of 1, 2, 4, ...
// microseconds.
func (r *reader) parseLatencyHistogram(words []string) error {
	for i := 0; i+3 < len(words) && words[i+1] == "calls"; {
		name, calls := strings.ToLower(words[i]), parseCount(words[i+2])
		usec, previousCount, lowerBound := 0.0, 0.0, 0.0
		for i += 4; i+1 < len(words) && isDigits(words[i]); i += 2 {
			upperBound := parseCount(words[i])
			usec += (parseCount(words[i+1]) - previousCount) * (lowerBound + upperBound) / 2
			previousCount, lowerBound = parseCount(words[i+1]), upperBound
		}
		r.evidence.Histogram[name] = r.evidence.Histogram[name].plus(Calls{calls, usec})
	}
	return nil
}

// parseMemoryStats parses a MEMORY STATS reply.
func (r *reader) parseMemoryStats(words []string) error {
	for i := 0; i+1 < len(words); i += 2 {
		switch {
		case strings.HasPrefix(words[i], "db.") && isDigits(words[i][len("db."):]):
			i-- // db.N is followed by nested fields, not by a value
		case words[i] == "keys.count":
			r.evidence.storedData.keys += parseCount(words[i+1])
		case words[i] == "dataset.bytes":
			r.evidence.storedData.bytes += parseCount(words[i+1])
		}
	}
	return nil
}

// A dataset is the size of the stored data.
type dataset struct{ keys, bytes float64 }

// keyspaceSize returns the number of keys on all primaries and the mean bytes per
// key, from INFO or MEMORY STATS. It returns zeros if neither is available.
func (e *Evidence) keyspaceSize() (count, bytes int) {
	var all dataset
	for _, n := range e.Primaries() {
		if n.Server != nil && len(n.Samples) > 0 {
			last := n.Samples[len(n.Samples)-1].Numbers
			all.keys += last["keys"]
			all.bytes += last["used_memory_dataset"]
		}
	}
	if all.keys == 0 {
		all = e.storedData
	}
	return int(all.keys), int(all.bytes / max(all.keys, 1))
}
