package importer

import (
	"bytes"
	"encoding/json"
	"fmt"
	"regexp"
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
		i.sample.Numbers["keys"] += number(fieldsOf(value)["keys"])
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

// A metric of redis_exporter is a field of INFO under another name.
var metricNames = map[string]string{
	"redis_cpu_sys_main_thread_seconds_total":  "used_cpu_sys_main_thread",
	"redis_cpu_user_main_thread_seconds_total": "used_cpu_user_main_thread",
	"redis_cpu_sys_seconds_total":              "used_cpu_sys",
	"redis_cpu_user_seconds_total":             "used_cpu_user",
	"redis_net_input_bytes_total":              "total_net_input_bytes",
	"redis_net_output_bytes_total":             "total_net_output_bytes",
	"redis_uptime_in_seconds":                  "uptime_in_seconds",
	"redis_total_reads_processed":              "total_reads_processed",
	"redis_memory_used_dataset_bytes":          "used_memory_dataset",
	"redis_db_keys":                            "keys",
}

var (
	metricLine  = regexp.MustCompile(`^(\w+)(?:\{(.*)\})? (\S+)`)
	metricLabel = regexp.MustCompile(`(\w+)="((?:[^"\\]|\\.)*)"`)
)

// metricLine reads a line of redis_exporter's text. It has no time, but the server's uptime.
func (r *reader) metricLine(line []byte) error {
	m := metricLine.FindSubmatch(line)
	if m == nil {
		return nil
	}
	labels := map[string]string{}
	for _, l := range metricLabel.FindAllSubmatch(m[2], -1) {
		labels[string(l[1])] = string(l[2])
	}
	r.metric(string(m[1]), labels, 0, number(string(m[3])))
	return nil
}

// metric notes a value of a metric at an instant; 0: of a text without times.
func (r *reader) metric(name string, labels map[string]string, at, value float64) {
	key := scrape{r.file, r.began.line, labels["instance"], at}
	if at > 0 {
		key = scrape{instance: labels["instance"], at: at}
	}
	i := r.scrapes[key]
	if i == nil {
		server := r.watched[labels["instance"]]
		if server == nil || at == 0 {
			server = &Server{Words: map[string]string{}, file: r.file, labels: labels,
				hints: []string{r.address, labels["instance"], r.file}}
		}
		if at > 0 { // all values of an instance are of one server, even if it was restarted
			r.watched[labels["instance"]] = server
		}
		i = &info{server: server, sample: newSample()}
		i.sample.At, i.sample.History, i.sample.source = at, at > 0, r.began.String()
		r.scrapes[key] = i
		r.infos = append(r.infos, i)
	}
	switch field := metricNames[name]; {
	case name == "redis_commands_total":
		c := i.sample.Commands[labels["cmd"]]
		c.Calls = value
		i.sample.Commands[labels["cmd"]] = c
	case name == "redis_commands_duration_seconds_total":
		c := i.sample.Commands[labels["cmd"]]
		c.Usec = value * 1e6
		i.sample.Commands[labels["cmd"]] = c
	case name == "redis_instance_info":
		for _, word := range keptWords {
			if labels[word] != "" {
				i.server.Words[word] = labels[word]
			}
		}
		i.server.port, i.server.run = labels["tcp_port"], labels["run_id"]
	case field != "":
		i.sample.Numbers[field] += value
	}
}

// A scrape is all metrics of a server at an instant.
type scrape struct {
	file     string
	line     int
	instance string
	at       float64
}

// metrics reads what monitoring systems answer: a range query of Prometheus, or CloudWatch's get-metric-data. It
// returns false for other JSON.
func (r *reader) metrics(document []byte) bool {
	var answer struct {
		Status, Error string
		Data          struct {
			Result []struct {
				Metric map[string]string
				Value  [2]any
				Values [][2]any
			}
		}
		MetricDataResults []gaugeSeries
	}
	if json.Unmarshal(document, &answer) != nil {
		return false
	}
	for _, series := range answer.Data.Result {
		if len(series.Metric) > 0 && series.Metric["__name__"] == "" {
			r.refuse(r.began, `series without the names of their metrics, as rate() has them. Ask for the counters: {__name__=~"redis_.+"}`)
			return true
		}
		for _, v := range append(series.Values, series.Value) {
			at, _ := v[0].(float64)
			text, _ := v[1].(string)
			if at > 0 && text != "NaN" {
				r.metric(series.Metric["__name__"], series.Metric, at, number(text))
			}
		}
	}
	r.gaugesOf(answer.MetricDataResults)
	found := len(answer.Data.Result) + len(answer.MetricDataResults)
	switch {
	case answer.Status == "error":
		r.refuse(r.began, "Prometheus answers: "+answer.Error)
	case answer.Status == "success" && found == 0:
		r.refuse(r.began, "the query has no result. Look at its labels and its time")
	}
	return found > 0 || answer.Status != ""
}
