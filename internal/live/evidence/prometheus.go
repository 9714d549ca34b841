package evidence

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/prometheus/common/expfmt"
	"github.com/prometheus/common/model"
)

// infoFieldByMetric maps redis_exporter metrics to the INFO fields they come from. It omits
// those that are named redis_FIELD, redis_FIELD_total or redis_FIELD_bytes.
var infoFieldByMetric = map[string]string{
	"redis_cpu_sys_main_thread_seconds_total":     "used_cpu_sys_main_thread",
	"redis_cpu_user_main_thread_seconds_total":    "used_cpu_user_main_thread",
	"redis_cpu_sys_seconds_total":                 "used_cpu_sys",
	"redis_cpu_user_seconds_total":                "used_cpu_user",
	"redis_net_input_bytes_total":                 "total_net_input_bytes",
	"redis_net_output_bytes_total":                "total_net_output_bytes",
	"redis_memory_used_dataset_bytes":             "used_memory_dataset",
	"redis_db_keys":                               "keys",
	"redis_commands_processed_total":              "total_commands_processed",
	"redis_connections_received_total":            "total_connections_received",
	"redis_net_repl_output_bytes_total":           "total_net_repl_output_bytes",
	"redis_memory_used_bytes":                     "used_memory",
	"redis_memory_used_rss_bytes":                 "used_memory_rss",
	"redis_memory_max_bytes":                      "maxmemory",
	"redis_memory_used_startup_bytes":             "used_memory_startup",
	"redis_memory_used_scripts_bytes":             "used_memory_scripts",
	"redis_active_time_main_thread_seconds_total": "used_active_time_main_thread",
	"redis_config_io_threads":                     ioThreads,
	"redis_replica_resyncs_full":                  "sync_full",
}

// statusMetrics maps the metrics that are 1 for a healthy server to their INFO
// fields, and to the value that the field has when the metric is 0.
var statusMetrics = map[string]struct{ field, failure string }{
	"redis_master_link_up":         {"master_link_status", "down"},
	"redis_cluster_state":          {"cluster_state", "fail"},
	"redis_rdb_last_bgsave_status": {"rdb_last_bgsave_status", "err"},
	"redis_aof_last_write_status":  {"aof_last_write_status", "err"},
}

// These patterns only recognize lines as Prometheus text. expfmt parses them.
const (
	prometheusStart = `^(#[ \t]*(HELP|TYPE)[ \t]+"?redis_|redis_\w+[ \t{])`
	prometheusLine  = `^(#|$|redis_\w*($|[ \t{])|[a-zA-Z_:][\w:]*([ \t]*\{|[ \t]+[-+\d.NnIi])|\{"[^"]*"[ \t]*[,}])`
)

// A textScrape tracks the current scrape in a file of Prometheus text.
type textScrape struct {
	line int                // line number at which the scrape starts
	seen map[seriesKey]bool // series read so far
}

// A seriesKey identifies a Prometheus time series.
type seriesKey struct {
	name   string
	labels uint64 // hash of the labels
}

// A scrapeKey identifies the metrics of one server at one instant: by position
// for the text format, and by time for query results.
type scrapeKey struct {
	file     string
	line     int
	instance string
	at       float64
}

// parseMetricLine parses one line of the Prometheus text format. A series that
// occurs a second time starts a new scrape, so scrapes may be concatenated.
func (r *reader) parseMetricLine(line []byte) error {
	if !bytes.HasPrefix(bytes.TrimPrefix(line, []byte(`{"`)), []byte("redis_")) {
		return nil // a comment, or a metric of the exporter's own process
	}
	parser := expfmt.NewTextParser(model.UTF8Validation)
	families, err := parser.TextToMetricFamilies(io.MultiReader(bytes.NewReader(line), strings.NewReader("\n")))
	if err != nil {
		if parseErr := (expfmt.ParseError{}); errors.As(err, &parseErr) {
			err = errors.New(parseErr.Msg) // drop the parser's line number, which is always 1
		}
		return fmt.Errorf("%v: invalid Prometheus text: %w. Save the exporter's /metrics page again", r.position, err)
	}
	for name, family := range families { // one line holds one sample
		sample, labels := family.GetMetric()[0], map[string]string{}
		for _, label := range sample.GetLabel() {
			labels[label.GetName()] = label.GetValue()
		}
		series := seriesKey{name, model.LabelsToSignature(labels)}
		if r.scrape.seen == nil || r.scrape.seen[series] {
			r.scrape = textScrape{r.line, map[seriesKey]bool{}}
		}
		r.scrape.seen[series] = true
		r.addMetric(name, labels, 0, sanitizeCount(sample.GetUntyped().GetValue()))
	}
	return nil
}

// addMetric records one value of a redis_exporter metric. at is its Unix time,
// or 0 for the text format, where the server's uptime serves as the clock.
func (r *reader) addMetric(name string, labels map[string]string, at, value float64) {
	instance := labels["instance"]
	key := scrapeKey{file: r.file, line: r.scrape.line, instance: instance}
	if at > 0 {
		key = scrapeKey{instance: instance, at: at}
	}
	i := r.evidence.scrapes[key]
	if i == nil {
		server := r.evidence.monitoredServers[instance]
		if server == nil || at == 0 {
			server = &Server{Fields: map[string]string{}, file: r.file, labels: labels,
				hints: []string{r.address, instance, r.file}}
		}
		if at > 0 { // treat an instance as one server even across restarts
			r.evidence.monitoredServers[instance] = server
		}
		i = &infoReply{server: server, sample: newSample()}
		i.sample.At, i.sample.FromMonitoring, i.sample.source = at, at > 0, r.position.String()
		r.evidence.scrapes[key] = i
		r.evidence.infos = append(r.evidence.infos, i)
	}
	r.evidence.setMetric(i, name, labels, value)
}

// setMetric stores a metric in i as the INFO field that it comes from.
func (e *Evidence) setMetric(i *infoReply, name string, labels map[string]string, value float64) {
	command := commandName(labels["cmd"])
	field := cmp.Or(infoFieldByMetric[name], strings.TrimSuffix(strings.TrimPrefix(name, "redis_"), "_total"))
	if trimmed := strings.TrimSuffix(field, "_bytes"); slices.Contains(numericFields, trimmed) {
		field = trimmed
	}
	switch status := statusMetrics[name]; {
	case name == "redis_commands_total":
		i.sample.Commands[command] = Calls{value, i.sample.Commands[command].Usec}
	case name == "redis_commands_duration_seconds_total":
		i.sample.Commands[command] = Calls{i.sample.Commands[command].Calls, value * 1e6}
	case name == "redis_instance_info":
		for _, field := range textFields {
			if labels[field] != "" {
				e.setText(i.server, field, labels[field])
			}
		}
		i.server.port, i.server.runID = labels["tcp_port"], labels["run_id"]
		e.addConfig("maxmemory-policy", labels["maxmemory_policy"])
	case name == "redis_latest_fork_seconds":
		i.sample.Numbers["latest_fork_usec"] = value * 1e6
	case status.field != "":
		delete(i.server.Fields, status.field)
		if value == 0 { // the last value of a series wins
			i.server.Fields[status.field] = status.failure
		}
		if labels["master_host"] != "" {
			i.server.Fields["master_host"], i.server.Fields["master_port"] = labels["master_host"],
				labels["master_port"]
		}
	case field == "keys":
		i.sample.setKeys(labels["db"], value)
	case strings.Contains(name, "_io_thread_") && labels["thread"] != "":
		i.sample.addIOThread(labels["thread"])
	case slices.Contains(numericFields, field), field == ioThreads:
		i.sample.Numbers[field] = value
		e.addInfoConfig(field, strconv.FormatFloat(value, 'f', -1, 64))
	}
}

// parseMonitoringJSON parses the response to a Prometheus query. It returns false for any other JSON.
func (r *reader) parseMonitoringJSON(document []byte) bool {
	var response struct {
		Status, Error string
		Data          struct {
			Result []struct {
				Metric map[string]string
				Value  [2]any
				Values [][2]any
			}
		}
	}
	if json.Unmarshal(document, &response) != nil {
		return false
	}
	isFromExporter := false
	for _, series := range response.Data.Result {
		if len(series.Metric) > 0 && series.Metric["__name__"] == "" {
			r.evidence.reject(r.sectionStart, `the series have no metric names, as happens with rate(). `+
				`Query the raw counters: {__name__=~"redis_.+"}`)
			return true
		}
		isFromExporter = isFromExporter || strings.HasPrefix(series.Metric["__name__"], "redis_")
		for _, v := range append(series.Values, series.Value) {
			at, _ := v[0].(float64)
			text, _ := v[1].(string)
			if at > 0 && text != "NaN" {
				r.addMetric(series.Metric["__name__"], series.Metric, at, parseCount(text))
			}
		}
	}
	found := len(response.Data.Result)
	switch {
	case response.Status == "error":
		r.evidence.reject(r.sectionStart, "Prometheus returned an error: "+response.Error)
	case response.Status == "success" && found == 0:
		r.evidence.reject(r.sectionStart, "the query returned no series. Check its labels and time range")
	case found > 0 && !isFromExporter:
		r.evidence.reject(r.sectionStart, `no series is from redis_exporter. Query {__name__=~"redis_.+"}`)
	}
	return found > 0 || response.Status != ""
}
