package importer

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
)

// A Sample is what a server's counters were at an instant.
type Sample struct {
	At       float64            // seconds, on the server's clock or since it started; 0: unknown
	Numbers  map[string]float64 // fields of INFO
	Commands map[string]Calls   // by name in lower case, such as "get" or "config|get"
	Typical  map[string]float64 // by name: microseconds that half of the calls take at most
	History  bool               // from a monitoring system, which has many
	source   string             // file and line
}

// Calls are how often a command was called, and how long it ran in all.
type Calls struct{ Calls, Usec float64 }

func (c Calls) plus(other Calls) Calls { return Calls{c.Calls + other.Calls, c.Usec + other.Usec} }

func (c Calls) times(x float64) Calls { return Calls{c.Calls * x, c.Usec * x} }

// Mean returns how long a call ran.
func (c Calls) Mean() float64 { return c.Usec / max(c.Calls, 1e-9) }

// A Server is what one server process said of itself.
type Server struct {
	Words   map[string]string // fields of INFO that are no numbers, such as "role"
	Samples []*Sample
	file    string
	hints   []string // this file, and addresses in prompts, headings and labels: they may tell which node it is
	port    string
	run     string            // run_id
	node    *Node             // which it certainly is, if it has no run_id
	name    string            // what CloudWatch calls it; "" if the server says something itself
	labels  map[string]string // of its metrics
}

func goesInfo(line []byte) bool {
	if len(line) == 0 || line[0] == '#' {
		return !bytes.HasPrefix(line, []byte("# Scanning")) && !bytes.HasPrefix(line, []byte("# HELP"))
	}
	colon := bytes.IndexByte(line, ':')
	return colon > 0 && bytes.IndexByte(line[:colon], ' ') < 0 && !isNodesLine(line)
}

// keptWords are the fields of INFO whose text matters.
var keptWords = []string{"role", "redis_version", "valkey_version", "master_host", "master_port"}

// infoLine reads a line of INFO.
func (r *reader) infoLine(line []byte) error {
	name, value, is := strings.Cut(string(line), ":")
	if !is {
		return nil
	}
	i, _ := r.state.(*info)
	if i == nil || i.again(name) {
		i = &info{server: &Server{Words: map[string]string{}, file: r.file, hints: []string{r.address, r.file}}, sample: newSample()}
		r.state, i.sample.source = i, r.place.String()
		r.infos = append(r.infos, i)
	}
	i.last = name
	switch {
	case name == "run_id" && value != "0": // which ElastiCache says
		i.server.run = value
	case name == "tcp_port":
		i.server.port = value
	case name == "server_time_usec":
		i.sample.At = number(value) / 1e6
	case strings.HasPrefix(name, "cmdstat_"):
		fields := fieldsOf(value)
		if !isNumber(fields["calls"]) || !isNumber(fields["usec"]) {
			return fmt.Errorf("%v: this line of INFO lacks the numbers calls and usec. Save redis-cli info all again", r.place)
		}
		i.sample.Commands[strings.ToLower(name[len("cmdstat_"):])] = Calls{number(fields["calls"]), number(fields["usec"])}
	case strings.HasPrefix(name, "latency_percentiles_usec_"):
		i.sample.Typical[strings.ToLower(name[len("latency_percentiles_usec_"):])] = number(fieldsOf(value)["p50"])
	case strings.HasPrefix(name, "db") && strings.Contains(value, "keys="):
		i.sample.setKeys(name, number(fieldsOf(value)["keys"]))
	case name == "maxmemory" || name == "maxmemory_policy":
		r.configure(strings.ReplaceAll(name, "_", "-"), value)
	case slices.Contains(keptWords, name):
		i.server.Words[name] = value
	case value != "" && strings.Trim(value, "0123456789.") == "":
		i.sample.Numbers[name] = number(value)
	}
	return nil
}

// An info is one answer to INFO.
type info struct {
	server *Server
	sample *Sample
	last   string
}

func newSample() *Sample {
	return &Sample{Numbers: map[string]float64{}, Commands: map[string]Calls{}, Typical: map[string]float64{}}
}

// setKeys records the number of keys in a database such as "db0", and updates
// the total in Numbers["keys"].
func (s *Sample) setKeys(db string, keys float64) {
	s.Numbers["keys"] += keys - s.Numbers[db]
	s.Numbers[db] = keys
}

// again reports whether a field begins another answer.
func (i *info) again(name string) bool {
	_, twice := i.sample.Numbers[name]
	if calls, is := strings.CutPrefix(name, "cmdstat_"); is {
		_, twice = i.sample.Commands[strings.ToLower(calls)]
	}
	return twice || name == "redis_version" && i.last != ""
}

// fieldsOf reads "a=1,b=2".
func fieldsOf(text string) map[string]string {
	fields := map[string]string{}
	for pair := range strings.SplitSeq(text, ",") {
		name, value, _ := strings.Cut(pair, "=")
		fields[name] = value
	}
	return fields
}
