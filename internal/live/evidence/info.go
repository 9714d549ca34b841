package evidence

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"regexp"
	"slices"
	"strings"
)

// A Sample holds a server's counters at one instant.
type Sample struct {
	At             float64            // Unix time or uptime, in seconds; 0 if unknown
	Numbers        map[string]float64 // numeric INFO fields
	Commands       map[string]Calls   // by lowercase name, such as "get" or "config|get"
	MedianUsec     map[string]float64 // median execution time, by command name
	FromMonitoring bool               // whether the sample is part of a Prometheus time series
	source         string             // file and line, for error messages
}

// Calls holds a number of calls and their total execution time in microseconds.
type Calls struct{ Calls, Usec float64 }

// Plus returns the sum of c and other.
func (c Calls) Plus(other Calls) Calls { return Calls{c.Calls + other.Calls, c.Usec + other.Usec} }

// ScaledBy returns c with its calls and time multiplied by x.
func (c Calls) ScaledBy(x float64) Calls { return Calls{c.Calls * x, c.Usec * x} }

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
	started float64           // Unix time at which the process started; 0 if unknown
	node    *Node             // node identified from the hints; set only if runID is unknown
	labels  map[string]string // Prometheus labels

	replicas    []string // addresses of the replicas that INFO lists
	changedRole bool     // whether its samples show different roles
	LostData    bool     // whether it restarted between samples as a primary with far fewer keys
}

// textFields lists the non-numeric INFO fields that are kept.
var textFields = strings.Fields(`role redis_version valkey_version redis_mode server_mode process_id
	master_host master_port master_replid master_link_status cluster_state
	rdb_last_bgsave_status aof_last_write_status`)

// numericFields lists the numeric fields of INFO and CLUSTER INFO that are kept.
var numericFields = strings.Fields(`uptime_in_seconds server_time_usec io_threads_active connected_clients
	used_memory used_memory_rss used_memory_dataset maxmemory aof_enabled connected_slaves cluster_enabled
	total_connections_received total_commands_processed instantaneous_ops_per_sec keyspace_hits keyspace_misses
	total_net_input_bytes total_net_output_bytes total_net_repl_output_bytes total_reads_processed
	total_writes_processed instantaneous_input_repl_kbps aof_delayed_fsync
	used_cpu_sys used_cpu_user used_cpu_sys_main_thread used_cpu_user_main_thread server_threads
	used_memory_peak allocator_frag_bytes allocator_rss_bytes rss_overhead_bytes
	evicted_keys rejected_connections sync_full latest_fork_usec master_repl_offset
	expired_keys client_recent_max_input_buffer client_recent_max_output_buffer
	client_output_buffer_limit_disconnections client_query_buffer_limit_disconnections evicted_clients
	total_cluster_links_buffer_limit_exceeded used_memory_startup used_memory_scripts mem_replication_backlog
	mem_clients_normal mem_clients_normal_shared mem_clients_slaves mem_cluster_links mem_aof_buffer
	mem_replica_full_sync_buffer mem_replicas_repl_buffer mem_cluster_slot_import mem_cluster_slot_export
	mem_cluster_slot_migration_input_buffer mem_cluster_slot_migration_output_buffer
	used_active_time_main_thread io_threaded_reads_processed io_threaded_writes_processed
	cluster_connections cluster_size cluster_known_nodes cluster_slots_assigned cluster_slots_fail`)

// Keys in [Sample.Numbers] that summarize the replicas that a primary lists.
const (
	SyncingReplicas = "syncing_replicas" // how many wait for a snapshot or are receiving one
	ReplicaLag      = "replica_lag"      // longest time since an acknowledgment, in seconds
	ReplicaBacklog  = "replica_backlog"  // most bytes that are not acknowledged
	replicaOffset   = "replica_offset"   // lowest acknowledged offset
)

// otherServers maps INFO fields to the servers that have them. These servers
// speak the Redis protocol but have other threading models or other commands, so
// neither their CPU figures nor their limits carry over to the model.
var otherServers = map[string]string{
	"dragonfly_version": "Dragonfly", "thread_count": "Dragonfly", "object_used_memory": "Dragonfly",
	"kvrocks_version": "Kvrocks", "kvrocks_mode": "Kvrocks", "used_db_size": "Kvrocks",
	"garnet_version": "Garnet", "total_found": "Garnet", "proc_physical_memory_size": "Garnet",
	"pika_version": "Pika", "pikiwidb_version": "PikiwiDB", "tendisplus_version": "Tendis",
	"rlec_version": "Redis Enterprise", "upstash_version": "Upstash",
	"disque_version": "Disque", "registered_jobs": "Disque",
}

// INFO is parsed field by field, wherever the fields are in a line. That covers
// log prefixes, lost line breaks, tables, and the dictionaries that client
// libraries print.
var (
	infoField = regexp.MustCompile(`\b(` +
		strings.Join(slices.Concat(textFields, numericFields, slices.Sorted(maps.Keys(otherServers))), "|") +
		`|run_id|tcp_port|maxmemory_policy|ssl_enabled|` +
		`(?:cmdstat|latency_percentiles_usec)_[\w.|-]+:?|errorstat_[A-Z]+|` +
		`(?:db|master|listener|(?:used_active_time_)?io_thread_)\d+)(["'\]*]*\s*(?::|=>|\|)[\s*]*["']?)`)
	infoValue     = regexp.MustCompile(`^[\w.:-]+(,\d)?`)
	infoPairs     = regexp.MustCompile(`([\w.]+)["']?\s*(?:=>|[=:])\s*["']?([\w.:-]+)`)
	infoLine      = regexp.MustCompile(`^($|# ?\w+$|[a-z]\w*:\S*$)`)
	infoEscapes   = strings.NewReplacer(`\r`, " ", `\n`, " ", `\_`, "_", `\"`, `"`)
	wholeNumber   = regexp.MustCompile(`^(0|\d+\.\d\d+)$`) // further digits would make no difference
	versionNumber = regexp.MustCompile(`^(df-)?[\d.]{0,12}`)
	infoNumber    = regexp.MustCompile(`^\d+(\.\d+)?$`)
	replicaLine   = regexp.MustCompile(`\bslave\d+:ip=([\w.:-]+),port=(\d+)(?:,state=online,offset=(\d+),lag=(\d+))?`)
	syncState     = regexp.MustCompile(`,state=(wait_bgsave|send_bulk)`)
)

// hasInfoField reports whether line holds an INFO field. Fields with everyday
// names, such as "role", count only in INFO's own syntax.
func hasInfoField(line []byte) bool {
	if ttyPrefix.Match(line) {
		return false
	}
	for _, m := range infoField.FindAllStringSubmatch(infoEscapes.Replace(string(line)), -1) {
		if strings.Contains(m[1], "_") || m[2] == ":" {
			return true
		}
	}
	return false
}

func continuesInfo(line []byte) bool {
	return infoLine.Match(line) || replicaLine.Match(line) || syncState.Match(line) ||
		!ttyPrefix.Match(line) && infoField.Match(line)
}

// parseInfoLine parses the fields of INFO or CLUSTER INFO in a line.
func (r *reader) parseInfoLine(line []byte) (err error) {
	text := infoEscapes.Replace(string(line))
	matches := infoField.FindAllStringSubmatchIndex(text, -1)
	for i, m := range matches {
		end := len(text)
		if i+1 < len(matches) {
			end = matches[i+1][0]
		}
		name, verbatim := text[m[2]:m[3]], text[m[4]:m[5]] == ":"
		if text[m[4]:m[5]] == "|" && slices.Contains(numericFields, name) &&
			!infoNumber.MatchString(infoValue.FindString(text[m[1]:end])) {
			continue // an alternative in a grep pattern
		}
		if r.info == nil || r.info.seen[name] || name == "redis_version" && verbatim ||
			r.info.server.hints[0] != r.address {
			r.startInfoReply()
		}
		r.info.seen[name] = true
		mayBeCut := r.unterminated && end == len(text)
		err = cmp.Or(err, r.parseInfoField(name, text[m[1]:end], mayBeCut))
	}
	if r.info != nil {
		for range syncState.FindAllIndex(line, -1) {
			r.info.sample.Numbers[SyncingReplicas]++
		}
		for _, m := range replicaLine.FindAllStringSubmatch(text, -1) {
			r.info.server.replicas = append(r.info.server.replicas, m[1]+":"+m[2])
			if n := r.info.sample.Numbers; parseCount(m[3]) > 0 {
				n[ReplicaLag], n[replicaOffset] = max(n[ReplicaLag], parseCount(m[4])),
					min(cmp.Or(n[replicaOffset], math.Inf(1)), parseCount(m[3]))
			}
		}
	}
	return err
}

func (r *reader) startInfoReply() {
	r.info = &infoReply{sample: newSample(), seen: map[string]bool{},
		server: &Server{Fields: map[string]string{}, file: r.file, hints: []string{r.address, r.file}}}
	r.info.sample.source = r.position.String()
	r.evidence.infos = append(r.evidence.infos, r.info)
}

// setText stores one of the textFields of s.
func (e *Evidence) setText(s *Server, name, value string) {
	if strings.HasSuffix(name, "_version") { // the scenario quotes it, and in a damaged file it may be anything
		value = versionNumber.FindString(value)
	}
	s.Fields[name] = value
}

// parseInfoField parses one field. text starts with its value. mayBeCut is set
// if the input ends there without a line break.
func (r *reader) parseInfoField(name, text string, mayBeCut bool) error {
	server := r.info.server
	sample := r.info.sample
	value := infoValue.FindString(text)
	switch {
	case mayBeCut && text == value && isMultiDigit(name) && !wholeNumber.MatchString(value):
		return fmt.Errorf("%v: the input ends in %s without a line break, so digits may be missing",
			r.position, Excerpt(name))
	case strings.HasPrefix(name, "cmdstat_"):
		fields := parsePairs(text)
		if !isDigits(fields["calls"]) || !infoNumber.MatchString(fields["usec"]) ||
			mayBeCut && !strings.Contains(text, "usec_per") {
			return fmt.Errorf("%v: %s has no valid calls and usec fields", r.position, Excerpt(name))
		}
		sample.Commands[commandName(name[len("cmdstat_"):])] = Calls{parseCount(fields["calls"]),
			parseCount(fields["usec"])}
	case strings.HasPrefix(name, "latency_percentiles_usec_"):
		sample.MedianUsec[commandName(name[len("latency_percentiles_usec_"):])] = parseCount(
			parsePairs(text)["p50"])
	case strings.HasPrefix(name, "errorstat_"):
		sample.Numbers[name] = parseCount(parsePairs(text)["count"])
	case strings.HasPrefix(name, "db"):
		fields := parsePairs(text)
		if keys := fields["keys"]; isDigits(keys) && (!mayBeCut || strings.Contains(text, "expires")) {
			sample.setKeys(name, parseCount(keys))
			sample.setExpires(name, parseCount(fields["expires"]))
		} else if sample.HasNoKeys() { // It has some, but their number is cut off or redacted.
			delete(sample.Numbers, "keys")
		}
	case strings.Contains(name, "io_thread_"):
		sample.addIOThread(name[strings.LastIndexByte(name, '_')+1:])
		if strings.HasPrefix(name, ioThreadActiveTime) && infoNumber.MatchString(value) {
			sample.Numbers[name] = parseCount(value)
		}
	case strings.HasPrefix(name, "listener"): // INFO lists a TCP listener before a TLS one
		kind := parsePairs(text)["name"]
		r.info.listensOnTCP = r.info.listensOnTCP || kind == "tcp"
		if kind == "tls" {
			r.evidence.HasTLSPort, r.evidence.LacksPlainPort = true, !r.info.listensOnTCP
		}
	case name == "ssl_enabled" && value == "yes": // ElastiCache
		r.evidence.HasTLSPort, r.evidence.LacksPlainPort = true, true
	case otherServers[name] != "":
		server.Fields["product"] = otherServers[name]
		if name == "thread_count" {
			sample.Numbers["server_threads"] = parseCount(value)
		}
	case name == "run_id" && strings.Trim(value, "0xX.") != "": // ElastiCache reports 0 for every node
		server.runID = value
	case name == "tcp_port" && isDigits(value):
		server.port = value
	case name == "maxmemory_policy":
		r.evidence.addConfig("maxmemory-policy", value)
	case name == "role" && !slices.Contains([]string{"master", "slave", "replica", "active-replica"}, value):
		// This is a label or prose, or has been cut off.
	case slices.Contains(textFields, name):
		r.evidence.setText(server, name, value)
	case strings.HasPrefix(name, "used_cpu_user") && !r.info.seen[strings.Replace(name, "user", "sys", 1)]:
		// Half of the CPU time is worse than none.
	case slices.Contains(numericFields, name) && infoNumber.MatchString(value):
		r.setInfoNumber(name, value)
	case strings.HasPrefix(name, "master"):
		if fields := parsePairs(text); fields["sentinels"] != "" {
			if !r.info.seen["role"] { // otherwise it has been pasted below the INFO of a primary or replica
				server.Fields["redis_mode"] = "sentinel"
			}
			r.evidence.addMonitored(fields["name"], fields["status"] != "ok", fields["slaves"],
				parseCount(fields["sentinels"]))
		}
	}
	return nil
}

// isMultiDigit reports whether the named field is a number or an ID that looks valid
// without its last digits.
func isMultiDigit(name string) bool {
	return slices.Contains(numericFields, name) && !strings.HasSuffix(name, "_enabled") ||
		strings.HasPrefix(name, ioThreadActiveTime) ||
		slices.Contains([]string{"run_id", "tcp_port", "process_id", "master_port", "master_replid"}, name)
}

func (r *reader) setInfoNumber(name, value string) {
	sample := r.info.sample
	sample.Numbers[name] = parseCount(value)
	r.evidence.addInfoConfig(name, value)
	if name == "master_repl_offset" && sample.Has(replicaOffset) {
		sample.Numbers[ReplicaBacklog] = sample.Numbers[name] - sample.Numbers[replicaOffset]
	}
	if name == "server_time_usec" || name == "uptime_in_seconds" {
		sample.At = sample.Numbers["server_time_usec"] / 1e6
		if up, known := sample.Numbers["uptime_in_seconds"]; known && sample.At > 0 {
			r.info.server.started = sample.At - up
		}
	}
}

// addInfoConfig records the setting that a numeric INFO field shows, if any.
func (e *Evidence) addInfoConfig(name, value string) {
	switch name {
	case "maxmemory":
		e.addConfig(name, value)
	case "aof_enabled":
		e.addConfig("appendonly", map[string]string{"0": "no", "1": "yes"}[value])
	}
}

// An infoReply is one INFO reply, or the equivalent data from a monitoring system.
type infoReply struct {
	server       *Server
	sample       *Sample
	seen         map[string]bool // fields parsed so far; a repeated one starts the next reply
	listensOnTCP bool            // whether it has listed an unencrypted listener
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

// setExpires records the number of keys with a TTL in a database, and updates the total in Numbers["expires"].
func (s *Sample) setExpires(db string, keys float64) {
	if name := db + ".expires"; keys != s.Numbers[name] {
		s.Numbers["expires"] += keys - s.Numbers[name]
		s.Numbers[name] = keys
	}
}

// parsePairs parses text of the form "a=1,b=2", or a dictionary.
func parsePairs(text string) map[string]string {
	fields := map[string]string{}
	for _, m := range slices.Backward(infoPairs.FindAllStringSubmatch(text, -1)) {
		fields[m[1]] = m[2]
	}
	return fields
}

// Latest returns the server's most complete sample, preferring later ones, with
// any missing fields filled in from the others. People often save the sections
// of INFO separately. The result is empty if s is nil.
func (s *Server) Latest() *Sample {
	merged := newSample()
	if s == nil {
		return merged
	}
	completeness := func(x *Sample) (n int) {
		for _, has := range []bool{x.At > 0, x.cpu() > 0, x.Processed() > 0, len(x.Commands) > 0} {
			if has {
				n++
			}
		}
		return n
	}
	for _, x := range slices.SortedStableFunc(slices.Values(s.Samples), func(a, b *Sample) int {
		return cmp.Or(cmp.Compare(completeness(a), completeness(b)), cmp.Compare(a.At, b.At))
	}) {
		maps.Copy(merged.Numbers, x.Numbers)
		maps.Copy(merged.MedianUsec, x.MedianUsec)
		merged.source = x.source
		if len(x.Commands) > 0 {
			merged.Commands = x.Commands
		}
	}
	return merged
}

// Mode returns "standalone", "cluster" or "sentinel", or "" if it is unknown.
func (s *Server) Mode() string {
	if s == nil {
		return ""
	}
	if enabled, known := s.Latest().Numbers["cluster_enabled"]; known && enabled > 0 {
		return "cluster"
	} else if known {
		return "standalone"
	}
	return cmp.Or(s.Fields["redis_mode"], s.Fields["server_mode"])
}

// Version returns "redis" or "valkey" and the version number, which is "" if it is unknown.
func (s *Server) Version() (product, number string) {
	switch {
	case s == nil:
		return "", ""
	case s.Fields["valkey_version"] != "":
		return "valkey", s.Fields["valkey_version"]
	}
	return "redis", s.Fields["redis_version"]
}

// RunsAtLeast reports whether s is known to run at least the given version of Redis or of Valkey. An
// empty version excludes that product.
func (s *Server) RunsAtLeast(redis, valkey string) bool {
	product, version := s.Version()
	least := map[string]string{"redis": redis, "valkey": valkey}[product]
	return version != "" && least != "" && !IsNewer(least, version)
}

// IsReplica reports whether s is a replica according to INFO, and whether its role is known. If the
// role is missing, other fields may still show that s follows a primary.
func (s *Server) IsReplica() (replica, known bool) {
	if role := s.Fields["role"]; role != "" {
		return role == "slave" || role == "replica", true
	}
	replica = s.Fields["master_host"] != "" || s.Latest().Numbers["instantaneous_input_repl_kbps"] > 0
	return replica, replica
}

// checkProduct returns an error if s is a server that the simulator does not model.
func (s *Server) checkProduct() error {
	product := s.Fields["product"]
	if strings.HasPrefix(s.Fields["redis_version"], "df-") {
		product = "Dragonfly"
	}
	if threads := s.Latest().Numbers["server_threads"]; threads > 1 {
		product = fmt.Sprintf("%s with %.0f threads", cmp.Or(product, "KeyDB"), threads)
	} else if strings.HasPrefix(s.Fields["role"], "active-") {
		product = "KeyDB with active replication"
	}
	if product == "" {
		return nil
	}
	return fmt.Errorf("%s: this output is from %s, which is not simulated. The model is of Redis and Valkey, "+
		"so its CPU and capacity figures would be wrong for this server", s.file, product)
}

// IsNewer reports whether version a, such as "8.4", is newer than b, such as
// "8.2.1". It compares only the components that both have.
func IsNewer(a, b string) bool {
	x, y := strings.Split(a, "."), strings.Split(b, ".")
	for i := range min(len(x), len(y)) {
		if c := cmp.Compare(parseCount(x[i]), parseCount(y[i])); c != 0 {
			return c > 0
		}
	}
	return false
}

// Readings returns the value of a numeric field in every reply to INFO or CLUSTER INFO, including
// replies that match no node. The value is 0 for a reply without the field.
func (e *Evidence) Readings(field string) (all []float64) {
	for _, i := range e.infos {
		all = append(all, i.sample.Numbers[field])
	}
	return all
}

// ReportsClusterDown reports whether any reply to CLUSTER INFO has cluster_state:fail.
func (e *Evidence) ReportsClusterDown() bool {
	return slices.ContainsFunc(e.infos, func(i *infoReply) bool { return i.server.Fields["cluster_state"] == "fail" })
}
