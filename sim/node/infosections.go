package node

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"hotslot/sim"
	"hotslot/sim/gossip"
	"hotslot/sim/keyspace"
	"hotslot/sim/versions"
	"hotslot/sim/wire"
)

// An infoWriter builds the reply to INFO (genRedisInfoString).
type infoWriter struct {
	*Node
	now    sim.Time
	text   strings.Builder
	census *keyspace.Census // computed on first use
}

// infoSections lists the sections in the order of the reply.
var infoSections = []struct {
	title     string
	isDefault bool
	write     func(*infoWriter)
}{
	{"Server", true, (*infoWriter).server},
	{"Clients", true, (*infoWriter).clients},
	{"Memory", true, (*infoWriter).memory},
	{"Persistence", true, (*infoWriter).persistence},
	{"Stats", true, (*infoWriter).totals},
	{"Replication", true, (*infoWriter).replication},
	{"CPU", true, (*infoWriter).cpu},
	{"Commandstats", false, (*infoWriter).commandStats},
	{"Errorstats", true, (*infoWriter).errorStats},
	{"Latencystats", false, (*infoWriter).latencyStats},
	{"Cluster", true, (*infoWriter).cluster},
	{"Keyspace", true, (*infoWriter).keyspace},
}

// InfoSections returns the reply to INFO with the given lowercase arguments, such as "cpu" or "all".
// It has the format of Redis 7.0 and later, without the fields that are not simulated. All sections
// but "replication" require [Node.EnableCommandStats].
func (n *Node) InfoSections(now sim.Time, names ...string) string {
	w := &infoWriter{Node: n, now: now}
	has := func(name string) bool { return slices.Contains(names, name) }
	for _, s := range infoSections {
		if has(strings.ToLower(s.title)) || has("all") || has("everything") ||
			s.isDefault && (has("default") || len(names) == 0) {
			if w.text.Len() > 0 {
				w.text.WriteString("\r\n")
			}
			w.text.WriteString("# " + s.title + "\r\n")
			s.write(w)
		}
	}
	return w.text.String()
}

// field writes one line. A bool becomes 0 or 1, and a duration becomes seconds.
func (w *infoWriter) field(name string, value any) {
	switch v := value.(type) {
	case bool:
		value = flag(v)
	case time.Duration:
		value = fmt.Sprintf("%d.%06d", v/time.Second, v%time.Second/time.Microsecond)
	}
	fmt.Fprintf(&w.text, "%s:%v\r\n", name, value)
}

// bytes writes a size as a number and for humans (bytesToHuman).
func (w *infoWriter) bytes(name string, n int64) {
	w.field(name, n)
	human := fmt.Sprintf("%dB", n)
	for i, unit := range "KMGT" {
		if size := int64(1) << (10 * (i + 1)); n >= size {
			human = fmt.Sprintf("%.2f%c", float64(n)/float64(size), unit)
		}
	}
	w.field(name+"_human", human)
}

func (w *infoWriter) keys() *keyspace.Census {
	if w.census == nil {
		w.census = new(w.db.keys.Census(w.now, w.router.view, w.router.shard))
	}
	return w.census
}

// unixMicros converts a simulated time to Unix time in microseconds.
func (s *Shared) unixMicros(at sim.Time) int64 {
	return cmp.Or(s.EpochMillis, gossip.Epoch)*1000 + time.Duration(at).Microseconds()
}

func (w *infoWriter) server() {
	product, number := versions.Release(w.env.Version)
	mode, modeField := "cluster", "redis_mode"
	if w.env.Standalone {
		mode = "standalone"
	}
	if product == "valkey" {
		modeField = "server_mode"
		w.field("redis_version", "7.2.4") // the release that Valkey was forked from
		w.field("server_name", product)
	}
	w.field(product+"_version", number)
	w.field(modeField, mode)
	w.field("arch_bits", 64)
	w.field("process_id", 1000+int(w.ID()))
	id, start := w.proc.random("node/run-id"), uint64(w.proc.startedAt)
	w.field("run_id", fmt.Sprintf("%016x%016x%08x", id.At(start), id.At(start+1), uint32(id.At(start+2))))
	_, port := w.env.address(w.ID())
	w.field("tcp_port", port)
	w.field("server_time_usec", w.env.unixMicros(w.now))
	uptime := w.now.Sub(w.proc.startedAt)
	w.field("uptime_in_seconds", int64(uptime/time.Second))
	w.field("uptime_in_days", int64(uptime/(24*time.Hour)))
	w.field("hz", int64(time.Second/cronPeriod))
	w.field("io_threads_active", w.env.threading.threads > 1)
}

// connectedClients returns the number of client connections.
func (w *infoWriter) connectedClients() int {
	n := w.env.Net.Clients.Connected(w.ID())
	if w.stats.usesPrivateConns {
		n += privateConnsPerProcess * w.env.Processes
	}
	return n
}

func (w *infoWriter) clients() {
	w.field("connected_clients", w.connectedClients())
	w.field("maxclients", w.env.Net.Clients.Limit())
	w.field("blocked_clients", w.onKeys.waiters.len()+w.blocked.waiters.Len()+len(w.blocked.postponed))
}

func (w *infoWriter) memory() {
	data := w.keys().Bytes
	w.bytes("used_memory", data+w.bufferBytes())
	w.field("used_memory_dataset", data)
	w.bytes("maxmemory", w.env.Maxmemory)
	w.field("maxmemory_policy", w.db.keys.Memory.MaxmemoryPolicy)
	w.field("mem_clients_normal", w.out.buffers.Bytes())
}

func (w *infoWriter) persistence() {
	rewriting := w.child.active && w.child.job == rewriteAOF
	w.field("loading", w.loader.active)
	w.field("rdb_changes_since_last_save", w.db.dirty-w.disk.savedDirty)
	w.field("rdb_bgsave_in_progress", w.child.active && !rewriting)
	w.field("rdb_last_save_time", w.env.unixMicros(w.disk.lastSave)/1e6)
	w.field("aof_enabled", w.env.AppendOnly)
	w.field("aof_rewrite_in_progress", rewriting)
}

func (w *infoWriter) totals() {
	s := w.stats
	t, base := &w.proc.usage.Total, &s.totalsAtReset
	errors := uint64(0)
	for _, n := range s.errors {
		errors += n
	}
	w.field("total_connections_received", max(t.Accepts-base.Accepts, uint64(w.connectedClients())))
	w.field("total_commands_processed", s.processed)
	w.field("instantaneous_ops_per_sec", s.opsPerSecond(w.now))
	w.field("total_net_input_bytes", t.BytesIn-base.BytesIn)
	w.field("total_net_output_bytes", t.BytesOut-base.BytesOut)
	w.field("total_net_repl_input_bytes", t.ReplBytesIn-base.ReplBytesIn)
	w.field("total_net_repl_output_bytes", t.ReplBytesOut-base.ReplBytesOut)
	w.field("rejected_connections", w.rejectedConnections()-s.rejectedAtReset)
	w.field("sync_full", t.FullSyncs-base.FullSyncs)
	w.field("expired_keys", t.Expired-base.Expired)
	w.field("evicted_keys", t.Evicted-base.Evicted)
	w.field("keyspace_hits", s.lookups-min(s.lookups, t.Misses-base.Misses))
	w.field("keyspace_misses", t.Misses-base.Misses)
	w.field("latest_fork_usec", t.LatestFork.Microseconds())
	w.field("total_forks", t.Forks-base.Forks)
	w.field("total_error_replies", errors)
	w.field("total_reads_processed", t.Reads-base.Reads)
	w.field("total_writes_processed", t.Writes-base.Writes)
	if w.env.Behavior.SlotStats { // Every version with CLUSTER SLOT-STATS also reports this field.
		w.field("client_output_buffer_limit_disconnections", t.Disconnected-base.Disconnected)
	}
}

func (w *infoWriter) replication() { w.text.WriteString(w.repl.state.Info(w.now)) }

// cpu reports system calls on sockets as system time, and all other work as user time.
func (w *infoWriter) cpu() {
	t, costs := &w.proc.usage.Total, w.env.Costs
	main := t.Busy - t.OffCPU
	if w.proc.awake() && !w.migrator.waiting() {
		main -= max(0, w.proc.busyUntil.Sub(max(w.now, t.OffCPUUntil))) // Busy time is recorded in advance.
	}
	main = max(0, main)
	sockets := min(main+t.IOBusy, time.Duration(t.Reads)*costs.Read+time.Duration(t.Writes)*costs.Write)
	mainSockets := sockets
	if w.env.threading.threads > 1 {
		sockets, mainSockets = t.IOBusy, 0
	}
	w.field("used_cpu_sys", sockets)
	w.field("used_cpu_user", main+t.IOBusy-sockets)
	w.field("used_cpu_sys_main_thread", mainSockets)
	w.field("used_cpu_user_main_thread", main-mainSockets)
}

func (w *infoWriter) commandStats() {
	for _, name := range slices.Sorted(maps.Keys(w.stats.byName)) {
		c := w.stats.byName[name]
		usec := float64(c.work) / 1e3
		w.field("cmdstat_"+name, fmt.Sprintf("calls=%d,usec=%.0f,usec_per_call=%.2f,rejected_calls=%d,failed_calls=0",
			c.calls, usec, usec/max(1, float64(c.calls)), c.rejected))
	}
}

func (w *infoWriter) errorStats() {
	byCode := map[string]uint64{}
	for status, n := range w.stats.errors {
		if n > 0 {
			byCode[wire.Status(status).String()] += n
		}
	}
	for _, code := range slices.Sorted(maps.Keys(byCode)) {
		w.field("errorstat_"+code, fmt.Sprintf("count=%d", byCode[code]))
	}
}

func (w *infoWriter) latencyStats() {
	for _, name := range slices.Sorted(maps.Keys(w.stats.byName)) {
		if h := w.stats.byName[name].latency; h.Count() > 0 {
			usec := func(p float64) float64 { return float64(h.Quantile(p)) / 1e3 }
			w.field("latency_percentiles_usec_"+name,
				fmt.Sprintf("p50=%.3f,p99=%.3f,p99.9=%.3f", usec(0.5), usec(0.99), usec(0.999)))
		}
	}
}

func (w *infoWriter) cluster() { w.field("cluster_enabled", !w.env.Standalone) }

func (w *infoWriter) keyspace() {
	if c := w.keys(); c.Keys > 0 {
		w.field("db0", fmt.Sprintf("keys=%d,expires=%d,avg_ttl=%d", c.Keys, c.Volatile, c.MeanTTL.Milliseconds()))
	}
}
