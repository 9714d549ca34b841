package importer

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
)

// A Sample holds a server's counters at one instant.
type Sample struct {
	At             float64            // Unix time or uptime, in seconds; 0 if unknown
	Numbers        map[string]float64 // numeric INFO fields
	Commands       map[string]Calls   // by lowercase name, such as "get" or "config|get"
	MedianUsec     map[string]float64 // median execution time, by command name
	FromMonitoring bool               // whether the sample is part of a Prometheus or CloudWatch time series
	source         string             // file and line, for error messages
}

// Calls holds a number of calls and their total execution time in microseconds.
type Calls struct{ Calls, Usec float64 }

func (c Calls) plus(other Calls) Calls { return Calls{c.Calls + other.Calls, c.Usec + other.Usec} }

func (c Calls) scaledBy(x float64) Calls { return Calls{c.Calls * x, c.Usec * x} }

// Mean returns the microseconds per call.
func (c Calls) Mean() float64 { return c.Usec / max(c.Calls, 1e-9) }

// A Server holds what one server process reported about itself.
type Server struct {
	Fields  map[string]string // non-numeric INFO fields, such as "role"
	Samples []*Sample
	file    string
	hints   []string // file names, and addresses from prompts, headings and labels, that may identify the node
	port    string
	runID   string
	node    *Node             // node identified from the hints; set only if runID is unknown
	name    string            // CloudWatch node name; "" for other sources
	labels  map[string]string // Prometheus labels
}

func continuesInfo(line []byte) bool {
	if len(line) == 0 || line[0] == '#' {
		return !bytes.HasPrefix(line, []byte("# Scanning")) && !bytes.HasPrefix(line, []byte("# HELP"))
	}
	colon := bytes.IndexByte(line, ':')
	return colon > 0 && bytes.IndexByte(line[:colon], ' ') < 0 && !isNodesLine(line)
}

// textFields lists the non-numeric INFO fields that are kept.
var textFields = []string{"role", "redis_version", "valkey_version", "master_host", "master_port"}

// parseInfoLine parses a line of INFO output.
func (r *reader) parseInfoLine(line []byte) error {
	name, value, ok := strings.Cut(string(line), ":")
	if !ok {
		return nil
	}
	i, _ := r.state.(*infoReply)
	if i == nil || i.startsNextReply(name) {
		i = &infoReply{server: &Server{Fields: map[string]string{}, file: r.file, hints: []string{r.address, r.file}}, sample: newSample()}
		r.state, i.sample.source = i, r.position.String()
		r.evidence.infos = append(r.evidence.infos, i)
	}
	i.lastField = name
	switch {
	case name == "run_id" && value != "0": // ElastiCache reports 0 for every node
		i.server.runID = value
	case name == "tcp_port":
		i.server.port = value
	case name == "server_time_usec":
		i.sample.At = parseCount(value) / 1e6
	case strings.HasPrefix(name, "cmdstat_"):
		fields := parsePairs(value)
		if !isDigits(fields["calls"]) || !isDigits(fields["usec"]) {
			return fmt.Errorf("%v: this INFO line has no valid calls and usec fields. Save redis-cli info all again", r.position)
		}
		i.sample.Commands[strings.ToLower(name[len("cmdstat_"):])] = Calls{parseCount(fields["calls"]), parseCount(fields["usec"])}
	case strings.HasPrefix(name, "latency_percentiles_usec_"):
		i.sample.MedianUsec[strings.ToLower(name[len("latency_percentiles_usec_"):])] = parseCount(parsePairs(value)["p50"])
	case strings.HasPrefix(name, "db") && strings.Contains(value, "keys="):
		i.sample.setKeys(name, parseCount(parsePairs(value)["keys"]))
	case name == "maxmemory" || name == "maxmemory_policy":
		r.evidence.addConfig(strings.ReplaceAll(name, "_", "-"), value)
	case slices.Contains(textFields, name):
		i.server.Fields[name] = value
	case value != "" && strings.Trim(value, "0123456789.") == "":
		i.sample.Numbers[name] = parseCount(value)
	}
	return nil
}

// An infoReply is one INFO reply, or the equivalent data from a monitoring system.
type infoReply struct {
	server    *Server
	sample    *Sample
	lastField string // name of the most recently parsed field
}

func newSample() *Sample {
	return &Sample{Numbers: map[string]float64{}, Commands: map[string]Calls{}, MedianUsec: map[string]float64{}}
}

// setKeys records the number of keys in a database such as "db0", and updates
// the total in Numbers["keys"].
func (s *Sample) setKeys(db string, keys float64) {
	s.Numbers["keys"] += keys - s.Numbers[db]
	s.Numbers[db] = keys
}

// startsNextReply reports whether the named field belongs to a new INFO reply rather
// than to i.
func (i *infoReply) startsNextReply(name string) bool {
	_, twice := i.sample.Numbers[name]
	if calls, ok := strings.CutPrefix(name, "cmdstat_"); ok {
		_, twice = i.sample.Commands[strings.ToLower(calls)]
	}
	return twice || name == "redis_version" && i.lastField != ""
}

// parsePairs parses text of the form "a=1,b=2".
func parsePairs(text string) map[string]string {
	fields := map[string]string{}
	for pair := range strings.SplitSeq(text, ",") {
		name, value, _ := strings.Cut(pair, "=")
		fields[name] = value
	}
	return fields
}
