package swarm

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"hotslot/internal/metric"
	"hotslot/internal/quote"
	"hotslot/internal/scenario"
	"hotslot/sim"
	"hotslot/sim/fault"
	"hotslot/sim/versions"
	"hotslot/workloads"
)

// An rng is a sequential random number generator for one seed.
type rng struct {
	sim.Stream
	n      uint64
	length int // scenario duration in ms
}

// eventTime returns a random time in milliseconds that leaves room for the event to take
// effect.
func (d *rng) eventTime() int { return d.length/20 + d.below(d.length*2/3) }

// rate returns a quoted rate that produces about ops operations over the run. Small runs
// are enough to find most bugs.
func (d *rng) rate(ops int) string {
	return quote.TOML(fmt.Sprintf("%d/s", max(1, ops*1000/d.length)))
}

// below returns a random number in [0, n).
func (d *rng) below(n int) int {
	d.n++
	return sim.Below(d.At(d.n), n)
}

// oneIn returns true with probability 1/n.
func (d *rng) oneIn(n int) bool { return d.below(n) == 0 }

func pick[T any](d *rng, from ...T) T { return from[d.below(len(from))] }

// randomDraft returns the scenario for a seed. It can include any setting in the schema.
func randomDraft(seed uint64) draft {
	d := &rng{Stream: sim.NewStream(seed, "swarm")}
	if seed%calmPeriod == 0 {
		return calmAfterStorm(d, seed)
	}
	d.length = pick(d, 500, 2000, 4000, 6000)
	stormy := d.oneIn(2)
	if stormy {
		d.length = 5000
	}
	all := draft{title(seed),
		{"", "duration", fmt.Sprintf(`"%dms"`, d.length)}, {"", "warmup", pick(d, `"0s"`, `"0s"`, `"300ms"`)},
		{"cluster", "primaries", fmt.Sprint(pick(d, 1, 2, 3, 3, 3, 4, 6))},
		{"cluster", "replicas", fmt.Sprint(pick(d, 0, 1, 1, 2, 3))},
		{"cluster", "node_timeout", pick(d, `"300ms"`, `"500ms"`, `"1s"`)}}
	if d.oneIn(5) {
		all = append(all, setting{"cluster", "kind",
			quote.TOML(pick(d, "standalone", "sentinel", "client-sharded", "hazelcast",
				"ignite"))}, setting{"cluster", "down_after", `"1s"`})
	}
	all = all.set(globalSettings(d)...)
	numWorkloads := pick(d, 0, 1, 1, 2, 3)
	for i := range numWorkloads {
		all = append(all, randomWorkload(d, fmt.Sprintf("workload.w%d", i))...)
	}
	for i := range d.below(7) {
		all = append(all, randomEvent(d, fmt.Sprintf("event.e%d", i))...)
	}
	switch {
	case stormy && d.oneIn(5):
		all = all.set(massFailure(d)...)
	case stormy:
		all = all.set(storm(d)...)
	}
	if d.oneIn(5) { // add a strategy that overrides some settings
		all = append(all, setting{"strategy.unchanged", "", ""})
		for _, s := range all {
			if table := s.table; table != "" && d.oneIn(12) && s.key != "" && !strings.HasPrefix(table, "strategy") {
				all = append(all, setting{"strategy.changed." + table, s.key, pick(d, s.value, `""`)})
			}
		}
	}
	all = append(all, randomThresholds(d)...)
	if numWorkloads > 0 && d.oneIn(4) {
		all = all.set(publishers(d, "workload.chat")...)
	}
	if numWorkloads > 0 && d.oneIn(6) {
		all = append(all, presetOrRecording(d, "workload.given")...)
	}
	if numWorkloads > 0 && d.oneIn(3) {
		all = append(all, randomQueue(d)...)
	}
	for _, f := range features { // These come last, so that nothing overrides their settings.
		if d.oneIn(featureOdds) {
			all = all.set(f.draw(d)...)
		}
	}
	if !slices.ContainsFunc(all, func(s setting) bool { return strings.HasPrefix(s.table, "workload") }) && !stormy {
		// An idle cluster is cheap, so run long enough to check convergence.
		all = all.set(setting{"", "duration", `"40s"`})
	}
	return all
}

func title(seed uint64) setting {
	return setting{"", "title", quote.TOML(fmt.Sprintf("Seed %d of the swarm", seed))}
}

// calmPeriod is the distance between the seeds that [calmAfterStorm] handles.
const calmPeriod = 8

// calmAfterStorm returns a scenario whose faults are followed by enough quiet time for the checker to require that
// the nodes agree. Its load is light, to make up for its length.
func calmAfterStorm(d *rng, seed uint64) draft {
	all := draft{title(seed), {"", "warmup", `"0s"`}}
	if d.oneIn(5) {
		return append(all, draft{{"", "duration", `"130s"`}, {"cluster", "kind", `"sentinel"`},
			{"cluster", "replicas", pick(d, "1", "2")}, {"cluster", "down_after", `"1s"`},
			{"cluster", "failover_timeout", `"3s"`},
			{"event.fault", "at", `"1s"`}, {"event.fault", "do", pick(d, `"kill"`, `"freeze"`, `"partition"`)},
			{"event.fault", "node", `"primary 0"`}, {"event.fault", "for", fmt.Sprintf(`"%dms"`, 500+d.below(5000))},
		}...)
	}
	version, tool := pick(d, versions.Names()...), `"redis-cli"`
	if d.oneIn(2) {
		version, tool = pick(d, "redis-8.8", "valkey-9.1"), `"atomic"`
	}
	return all.set(storm(d)...).set(draft{{"", "duration", `"40s"`}, {"cluster", "version", quote.TOML(version)},
		{"cluster", "repl_ping_replica_period", `"1s"`}, {"node", "repl_timeout", `"3s"`},
		{"workload.storm", "rate", `"20/s"`}, {"workload.writes", "rate", `"30/s"`},
		{"event.reshard", "at", fmt.Sprintf(`"%dms"`, d.below(3000))}, {"event.reshard", "do", `"reshard"`},
		{"event.reshard", "node", fmt.Sprintf(`"primary %d"`, d.below(3))}, {"event.reshard", "count", "60"},
		{"event.reshard", "tool", tool},
	}...)
}

// globalSettings returns random settings for the tables that appear once per scenario.
func globalSettings(d *rng) (all draft) {
	excluded := []string{"cluster.kind", "cluster.primaries", "cluster.replicas"} // chosen by randomDraft
	for _, s := range settingsWithPrefix("") {
		table, key, _ := strings.Cut(s.Path, ".")
		single := slices.Contains([]string{
			"cluster", "node", "client", "network", "proxy", "origin", "prices", "basis",
		}, table)
		odds := map[string]int{"cluster.version": 1, "client.library": 5}[s.Path]
		if single && !slices.Contains(excluded, s.Path) && d.oneIn(cmp.Or(odds, 25)) {
			all = all.withRandomValue(d, table, key, &s)
		}
	}
	return all
}

// withRandomValue adds s to the draft with a random value.
func (d draft) withRandomValue(r *rng, table, key string, s *scenario.Setting) draft {
	if value := randomValue(r, s); value != "" {
		d = d.set(setting{table, key, value})
	}
	return d
}

// randomValue returns a random TOML value for s, or "" if it cannot generate one.
func randomValue(d *rng, s *scenario.Setting) string {
	if values := Examples[s.Path]; values != nil {
		return pick(d, values...)
	}
	if s.Choices != nil {
		return quote.TOML(pick(d, s.Choices...))
	}
	switch s.Type {
	case "duration":
		return quote.TOML(pick(d, "0s", "1us", "1ms", "10ms", "100ms", "1s", "3s", "uniform(100ms, 2s)",
			"lognormal(1ms, 30ms)"))
	case "distribution":
		return quote.TOML(pick(d, "1us", "1ms", "50ms", "1s", "exponential(2ms)", "uniform(1ms, 200ms)",
			"lognormal(1ms, 30ms)", "shifted(100us, 1ms)"))
	case "bytes":
		return quote.TOML(pick(d, "0B", "10B", "1KB", "20KB", "1MB", "64MB"))
	case "bytes/s":
		return quote.TOML(pick(d, "100KB/s", "10MB/s", "1GB/s"))
	case "/s":
		return quote.TOML(pick(d, "0/s", "1/s", "100/s", "2k/s"))
	case "share":
		return pick(d, "0.0", "0.01", "0.5", "1.0")
	case "bool":
		return pick(d, "true", "false")
	case "int":
		return pick(d, "0", "1", "2", "3", "10", "100")
	case "float":
		return pick(d, "0.0", "0.5", "1.0", "3.0")
	}
	return ""
}

// workloadKinds returns the kinds that randomWorkload draws from, repeating the most common one.
// It includes every kind that has no generator of its own.
func workloadKinds() []workloads.Kind {
	all := slices.Repeat([]workloads.Kind{workloads.KindKeys}, 4)
	covered := []workloads.Kind{
		workloads.KindKeys,
		workloads.KindQueue,
		workloads.KindRecorded,
		workloads.KindApplication,
	}
	for _, k := range workloads.Kinds() {
		if !slices.Contains(covered, k.Name) {
			all = append(all, k.Name)
		}
	}
	return all
}

// randomWorkload returns a workload of a random kind.
func randomWorkload(d *rng, table string) draft {
	kind := pick(d, workloadKinds()...)
	count := fmt.Sprint(pick(d, 1, 10, 1000, 20_000))
	all := draft{{table, "kind", quote.TOML(string(kind))}}
	switch kind {
	case workloads.KindCounter:
		all = append(all, setting{table, "key", quote.TOML(pick(d, "views", "{a}views"))})
	case workloads.KindBurst:
		all = append(all, setting{table, "every", pick(d, `"200ms"`, `"1s"`)},
			setting{table, "size", pick(d, "10", "500")})
	case workloads.KindBatch:
		all = append(all, setting{table, "size", pick(d, "2", "5", "20")})
	}
	drawn := commandSettings
	if kind.Accepts("mix") && d.oneIn(3) {
		all, drawn = append(all, randomCommands(d, table)...), append([]string{"type", "elements"}, drawn...)
	} else if kind.Accepts("mix") && d.oneIn(2) {
		one := pick(d, "get", "hgetall", "lpop", "mget")
		two := pick(d, "set", "setex", "incr", "del", "lpush", "expire", "eval")
		all = append(all, setting{table, "mix", fmt.Sprintf("{ %s = 0.7, %s = 0.3 }", one, two)})
	}
	switch {
	case !kind.Accepts("rate"):
	case kind.Accepts("workers") && d.oneIn(3):
		all = append(all, setting{table, "workers", pick(d, "1", "10", "40")},
			setting{table, "think_time", pick(d, `"20ms"`, `"exponential(50ms)"`)})
	default:
		all = append(all, setting{table, "rate", d.rate(pick(d, 20, 1000, 10_000))})
	}
	for _, s := range settingsWithPrefix("workload.NAME.") {
		key := strings.TrimPrefix(s.Path, "workload.NAME.")
		excluded := []string{
			"kind", "key", "keys", "count", "size", "every", "mix", "rate", "workers", "think_time", "preset",
			"tags.count", "tags.template", "tags.per_primary", "block_timeout",
		}
		excluded = append(excluded, drawn...)
		if (s.Only == nil || slices.Contains(s.Only, string(kind))) && !slices.Contains(excluded, key) && d.oneIn(12) {
			all = all.withRandomValue(d, table, key, &s)
		}
	}
	required := kind.Info().Required
	for _, key := range slices.Sorted(maps.Keys(required)) {
		if !slices.ContainsFunc(all, func(s setting) bool { return s.key == key }) {
			all = append(all, setting{table, key, required[key]})
		}
	}
	if !kind.Accepts("keys") {
		return all
	}
	keys := pick(d, "k:%d", "{a}%d", "{q%d}x")
	for _, s := range all {
		keys += map[string]string{"fields": ":%f", "tags": "{%t}"}[s.key]
	}
	return append(all, setting{table, "keys", quote.TOML(keys)}, setting{table, "count", count})
}

// presetOrRecording returns a workload that uses a preset or the recording.
func presetOrRecording(d *rng, table string) draft {
	if d.oneIn(2) {
		return draft{
			{table, "preset", randomValue(d, &settingsWithPrefix("workload.NAME.preset")[0])},
			{table, "count", "1000"},
			{table, "rate", d.rate(1000)},
		}
	}
	if d.oneIn(3) {
		return randomApplication(d, table)
	}
	all := draft{{table, "kind", `"recorded"`}, {table, "file", quote.TOML(recordingName)}, {table, "loop", "true"}}
	for _, s := range settingsWithPrefix("workload.NAME.") {
		if slices.Contains(s.Only, string(workloads.KindRecorded)) && d.oneIn(6) {
			all = all.withRandomValue(d, table, strings.TrimPrefix(s.Path, "workload.NAME."), &s)
		}
	}
	return all
}

// randomApplication returns a workload that scales the recording.
func randomApplication(d *rng, table string) draft {
	return draft{
		{table, "kind", `"application"`},
		{table, "file", quote.TOML(recordingName)},
		{table, "requests", pick(d, "4", "16")},
		{table, "request_rate", d.rate(500)},
		{table, "split", pick(d, `"none"`, `"per-slot"`)},
		{table, "startup", pick(d, `[]`, `["SET k:*"]`, `["GET k:*", "KEYS"]`)},
		{table, "patterns", pick(d,
			`{ "k:*" = { count = 100_000, popularity = "zipf(0.99)" }, queue = { elements = 50 } }`,
			`{ "{*}*" = { count = 1000, tag_count = 4 }, absent = { value_size = "1KB" } }`)},
	}
}

// storm returns faults in quick succession, along with write traffic and slot migrations,
// so that elections overlap with other elections, migrations and full resyncs.
func storm(d *rng) draft {
	all := draft{
		{"cluster", "primaries", pick(d, "3", "3", "5")},
		{"cluster", "replicas", pick(d, "1", "2", "3")},
		{"cluster", "node_timeout", pick(d, `"300ms"`, `"500ms"`)},
		{"node", "appendonly", pick(d, "true", "false")},
		{"node", "save", pick(d, `"1 1"`, `"3 100 1 5000"`, `""`)},
		{"workload.storm", "kind", `"batch"`},
		{"workload.storm", "keys", `"{s}%d"`},
		{"workload.storm", "count", "500"},
		{"workload.storm", "size", "3"},
		{"workload.storm", "command", quote.TOML(pick(d, "mget", "mset"))},
		{"workload.storm", "rate", `"200/s"`},
		{"workload.writes", "kind", `"keys"`},
		{"workload.writes", "keys", `"w%d"`},
		{"workload.writes", "count", "3000"},
		{"workload.writes", "mix", "{ set = 1.0 }"},
		{"workload.writes", "rate", `"300/s"`},
	}
	if d.oneIn(3) { // high latency lets messages cross in flight
		all = append(all, setting{"network", "latency", pick(d, `"20ms"`, `"exponential(20ms)"`)})
	}
	begin, spread := 500+d.below(1000), pick(d, 1, 500, 2500) // ms
	for i := range 2 + d.below(5) {
		table := fmt.Sprintf("event.storm%d", i)
		primary := fmt.Sprintf("primary %d", d.below(3))
		all = append(all, setting{table, "at", fmt.Sprintf(`"%dms"`, begin+d.below(spread))})
		switch do := pick(d, "kill", "kill", "freeze", "partition", "failover", "takeover", "move-slots", "move-slots",
			"disconnect-replica", "restart"); do {
		case "move-slots":
			all = append(all, setting{table, "do", quote.TOML(do)}, setting{table, "node", quote.TOML(primary)},
				setting{table, "key", `"{s}1"`}, setting{table, "batch_size", "1"},
				setting{table, "pause", pick(d, `"1ms"`, `"20ms"`, `"20ms"`)})
		case "failover", "takeover", "disconnect-replica":
			all = append(all, setting{table, "do", quote.TOML(do)},
				setting{table, "node", quote.TOML(strings.Replace(primary, "primary", "replica", 1) + ".0")})
			if do == "disconnect-replica" {
				all = append(all, setting{table, "for", `"2s"`})
			}
		case "restart":
			all = append(all, setting{table, "do", quote.TOML(do)}, setting{table, "node", quote.TOML(primary)})
		case "partition": // isolate a client too, so that it writes to the minority
			all = append(all, setting{table, "do", quote.TOML(do)}, setting{table, "for", `"2s"`},
				setting{table, "node", fmt.Sprintf(`["%s", "client 0"]`, primary)})
		default:
			all = append(all, setting{table, "do", quote.TOML(do)}, setting{table, "node", quote.TOML(primary)},
				setting{table, "for", pick(d, `"1s"`, `"2s"`, `"9s"`)})
		}
	}
	if manual := (&rng{Stream: d.Sub(0)}); manual.oneIn(3) {
		all = append(all, manualEdit(manual)...)
	}
	return all
}

// manualEdit changes the owner of slots or forgets a node by hand, at about the time of a storm.
func manualEdit(d *rng) draft {
	const table = "event.manual"
	anyNode := func() string { return fmt.Sprintf(pick(d, `"primary %d"`, `"replica %d.0"`), d.below(3)) }
	do := pick(d, "forget", "forget", "claim-slots", "delslots")
	all := draft{
		{table, "at", fmt.Sprintf(`"%dms"`, d.below(4000))}, {table, "do", quote.TOML(do)}, {table, "node", anyNode()},
	}
	if do == "forget" {
		return append(all, setting{table, "to", anyNode()})
	}
	if do == "claim-slots" {
		all = append(all, setting{table, "epoch", pick(d, "2", "100")})
	}
	return append(all, setting{table, "slots", pick(d, `"10-20"`, `"5400-5470"`, `"16000-16383"`)})
}

// massFailure kills as many primaries as the cluster can survive, with high latency between
// zones. Replicas then compete for epochs, and votes arrive after their election has ended.
func massFailure(d *rng) draft {
	primaries := pick(d, 5, 7, 9)
	return draft{{"cluster", "kind", `"cluster"`}, {"cluster", "primaries", fmt.Sprint(primaries)},
		{"cluster", "replicas", pick(d, "1", "2")}, {"cluster", "zones", "3"}, {"cluster", "node_timeout", `"1s"`},
		{"network", "latency", fmt.Sprintf(`{ within = "1ms", between = "%dms" }`, 20+d.below(130))},
		{"event.mass", "at", `"100ms"`}, {"event.mass", "do", `"kill"`},
		{"event.mass", "node", fmt.Sprintf(`"primaries 0 to %d"`, primaries/2-1)}}
}

// settingsWithPrefix returns the settings whose path starts with prefix.
func settingsWithPrefix(prefix string) (all []scenario.Setting) {
	for _, table := range scenario.AllSettings() {
		for _, s := range table {
			if strings.HasPrefix(s.Path, prefix) {
				all = append(all, s)
			}
		}
	}
	return all
}

// randomEvent returns an event with a random action.
func randomEvent(d *rng, table string) draft {
	a := pick(d, fault.Actions()...)
	if d.oneIn(3) { // favor the actions that find the most bugs
		for _, b := range fault.Actions() {
			if b.Do == pick(d, fault.DoKill, fault.DoFreeze, fault.DoPartition, fault.DoFailover, fault.DoMoveSlots) {
				a = b
			}
		}
	}
	all := append(randomTrigger(d, table), setting{table, "do", quote.TOML(string(a.Do))})
	needed, example, _ := strings.Cut(a.Example, " = ")
	if needed != "" {
		all = append(all, setting{table, needed, example})
	}
	place := pick(d, "primary 0", "primary 1", "replica 0.0", "replica 1.0", "primary of slot 7",
		"replica of slot 9000",
		"primary of key k:0", "machine 1", "all", "clients", "proxy 0", "sentinel 0")
	switch {
	case a.Do == fault.DoAddNode || a.Do == fault.DoScaleOut:
		place = "added 0"
	case slices.Contains(a.Settings, "slots") && a.Do.Has(fault.Migrates):
		all = append(all, setting{table, "slots", pick(d, `"0-20"`, `"5000-5600"`, `"7"`)})
	}
	if slices.Contains(a.Settings, "node") {
		all = append(all, setting{table, "node", quote.TOML(place)})
	}
	for _, s := range settingsWithPrefix("event.NAME.") {
		key := strings.TrimPrefix(s.Path, "event.NAME.")
		odds := 8
		if key == "for" { // give most faults a finite duration
			odds = 2
		}
		if slices.Contains(a.Settings, key) && key != needed &&
			!slices.Contains([]string{"node", "slots", "key"}, key) &&
			d.oneIn(odds) {
			all = all.withRandomValue(d, table, key, &s)
		}
	}
	if a.Do == fault.DoForget {
		all = all.set(setting{table, "to", pick(d, Examples["event.NAME.to"]...)})
	}
	if end := pick(d, "heal", "interrupt-migration", "", ""); end == "heal" && a.Do.Has(fault.AffectsLinks) ||
		end == "interrupt-migration" && slices.Contains(a.Settings, "tool") {
		name, next := quote.TOML(strings.TrimPrefix(table, "event.")), table+"-ends"
		all = append(all, draft{{next, "do", quote.TOML(end)}, {next, "event", name}, {next, "after", name},
			{next, "delay", `"exponential(300ms)"`}}...)
	}
	return all
}

// randomTrigger returns the settings that start an event: at a time, repeatedly, on a
// condition, or after another event.
func randomTrigger(d *rng, table string) draft {
	example := func(key string) setting { return setting{table, key, pick(d, Examples["event.NAME."+key]...)} }
	first := d.eventTime()
	at := setting{table, "at",
		pick(d, fmt.Sprintf(`"%dms"`, first), fmt.Sprintf(`"random(%dms, %dms)"`, first, first+1+d.below(d.length)))}
	switch d.below(15) {
	case 0:
		return draft{at, {table, "every", pick(d, `"1s"`, `"exponential(2s)"`)}, {table, "repeat", pick(d, "2", "6")}}
	case 1:
		return draft{example("when")}
	case 2:
		return draft{example("after")}
	case 3:
		return draft{example("after"), example("of")}
	}
	return draft{at}
}

// randomThresholds returns thresholds on random metrics. They exist only to put the
// metrics' values in the result, where check can test their ranges.
func randomThresholds(d *rng) draft {
	var all draft
	for _, id := range metric.All() {
		m := id.Info()
		if m.RequiredSelector != "" || !d.oneIn(10) {
			continue
		}
		limit := map[metric.Unit]string{metric.Micros: "12.345ms", metric.Share: "12.345%",
			metric.PerSecond: "12.345/s", metric.Bytes: "12345B", metric.BytesPerSecond: "12345B/s"}[m.Unit]
		if limit == "" {
			limit = "12.345"
		}
		window := ""
		if m.AcceptsWindow() && d.oneIn(20) {
			window = " from 200ms to 900ms"
		}
		all = append(all, setting{thresholdsTable, m.Name, quote.TOML(m.Name + window + " != " + limit)})
	}
	return all
}
