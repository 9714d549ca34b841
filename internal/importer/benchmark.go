package importer

import (
	"encoding/json"
	"regexp"
	"strings"

	"hotslot/sim/wire"
)

// benchmarked are the lines in which redis-benchmark says how many commands a second there were: of --csv, of -q, and
// of the summary that follows a heading with the command.
var (
	benchmarkRow     = regexp.MustCompile(`^"(\w+)[^"]*","?([\d.]+)`)
	benchmarkShort   = regexp.MustCompile(`^(\w+)[^:]*: ([\d.]+) requests per second`)
	benchmarkHeading = regexp.MustCompile(`^====== (\w+).* ======$`)
	benchmarkSummary = regexp.MustCompile(`^(?:throughput summary: )?([\d.]+) requests per second`)
	benchmarkNodes   = regexp.MustCompile(`^Cluster has (\d+) master nodes`)
)

// A benchmark is what redis-benchmark says before a rate.
type benchmark struct {
	nodes   float64
	command string
}

// benchmarkLine reads a line of redis-benchmark.
func (r *reader) benchmarkLine(line []byte) error {
	b, _ := r.state.(*benchmark)
	if b == nil {
		b = &benchmark{nodes: 1}
		r.state = b
	}
	text := string(line)
	if m := benchmarkNodes.FindStringSubmatch(text); m != nil {
		b.nodes = number(m[1])
	} else if m := benchmarkHeading.FindStringSubmatch(text); m != nil {
		b.command = m[1]
	} else if m := benchmarkRow.FindStringSubmatch(text); m != nil {
		r.served(m[1], number(m[2])/b.nodes)
	} else if m := benchmarkSummary.FindStringSubmatch(text); m != nil {
		r.served(b.command, number(m[1])/b.nodes)
	} else if m := benchmarkShort.FindStringSubmatch(text); m != nil {
		r.served(m[1], number(m[2])/b.nodes)
	}
	return nil
}

// memtier reads the JSON of memtier_benchmark. It returns false for other JSON.
func (r *reader) memtier(document []byte) bool {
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
		r.served("GET", totals.Rate)
		r.served("SET", totals.Rate)
	}
	return true
}

// served notes how many commands a second a node served in a benchmark.
func (e *Evidence) served(name string, rate float64) {
	if command, known := wire.ParseCommand(strings.ToUpper(name)); known && rate > 0 {
		e.Benchmarks[command] = max(e.Benchmarks[command], rate)
	}
}

// histogram reads LATENCY HISTOGRAM: for each command its name, the number of calls, and how many took at most 1, 2, 4
// … microseconds.
func (r *reader) histogram(words []string) error {
	for i := 0; i+3 < len(words) && words[i+1] == "calls"; {
		name, calls := strings.ToLower(words[i]), number(words[i+2])
		usec, before, bound := 0.0, 0.0, 0.0
		for i += 4; i+1 < len(words) && isNumber(words[i]); i += 2 {
			until := number(words[i])
			usec += (number(words[i+1]) - before) * (bound + until) / 2
			before, bound = number(words[i+1]), until
		}
		r.Histogram[name] = r.Histogram[name].plus(Calls{calls, usec})
	}
	return nil
}

// memoryStats reads MEMORY STATS.
func (r *reader) memoryStats(words []string) error {
	for i := 0; i+1 < len(words); i += 2 {
		switch {
		case strings.HasPrefix(words[i], "db.") && isNumber(words[i][len("db."):]):
			i-- // what follows belongs to it
		case words[i] == "keys.count":
			r.stored.keys += number(words[i+1])
		case words[i] == "dataset.bytes":
			r.stored.bytes += number(words[i+1])
		}
	}
	return nil
}

// A dataset is what nodes hold.
type dataset struct{ keys, bytes float64 }

// keys returns how many keys all primaries have by INFO or MEMORY STATS, and what one takes; 0: nobody knows.
func (e *Evidence) keys() (count, bytes int) {
	var all dataset
	for _, n := range e.Primaries() {
		if n.Server != nil && len(n.Samples) > 0 {
			last := n.Samples[len(n.Samples)-1].Numbers
			all.keys += last["keys"]
			all.bytes += last["used_memory_dataset"]
		}
	}
	if all.keys == 0 {
		all = e.stored
	}
	return int(all.keys), int(all.bytes / max(all.keys, 1))
}
