package swarm

import (
	"fmt"
	"slices"
	"strings"

	"hotslot/internal/quote"
)

// randomQueue returns a queue workload, a pair of workloads that push and block, or both on
// the same keys.
func randomQueue(d *rng) (all draft) {
	keys, count := quote.TOML(pick(d, "{s}job%d", "{s}job%d", "job:%d")), pick(d, 1, 1, 4)
	add := func(table string, settings ...string) {
		all = append(all, setting{table, "keys", keys}, setting{table, "count", fmt.Sprint(count)})
		for pair := range slices.Chunk(settings, 2) {
			all = append(all, setting{table, pair[0], pair[1]})
		}
	}
	consumers, timeout := pick(d, "4", "10", "60"), pick(d, `"0s"`, `"0s"`, `"50ms"`, `"1s"`)
	processing := pick(d, `"0s"`, `"exponential(5ms)"`, `"100ms"`)
	style := d.below(3)
	if style != 0 {
		const table = "workload.jobs"
		add(table, "kind", `"queue"`, "rate", d.rate(pick(d, 20, 1000, 5000)), "consumers", consumers,
			"processing_time", processing, "block_timeout", timeout)
		for _, s := range settingsWithPrefix("workload.NAME.") {
			key := strings.TrimPrefix(s.Path, "workload.NAME.")
			optional := []string{
				"popularity", "steps", "arrivals", "value_size", "elements", "prefill", "wait_replicas", "zone",
				"max_length", "processes",
			}
			if key == "protocol" && style == 1 || slices.Contains(optional, key) && d.oneIn(8) {
				all = all.withRandomValue(d, table, key, &s)
			}
		}
	}
	if style == 1 {
		return all
	}
	commands := [2]string{"lpush", pick(d, "brpop", "blpop", "blmove")}
	if style == 0 {
		commands = pick(d, commands, [2]string{"zadd", "bzpopmin"}, [2]string{"xadd", "xreadgroup"})
	}
	other := pick(d, commands[0], commands[0], "del", "expire", "eval")
	mix := fmt.Sprintf("{ %s = 0.95, %s = 0.05 }", commands[0], other)
	if other == commands[0] {
		mix = fmt.Sprintf("{ %s = 1 }", other)
	}
	add("workload.push", "kind", `"keys"`, "rate", d.rate(1000), "mix", mix)
	pop := []string{"kind", `"keys"`, "mix", fmt.Sprintf("{ %s = 1 }", commands[1])}
	if count > 1 && d.oneIn(2) {
		pop = []string{"kind", `"batch"`, "command", quote.TOML(commands[1]), "size", "2"}
	}
	if commands[1] == "xreadgroup" && d.oneIn(2) {
		pop = append(pop, "counts", "{ xreadgroup = 5 }")
	}
	if commands[1] == "xreadgroup" && d.oneIn(2) {
		add("workload.audit", "kind", `"keys"`, "mix", "{ xreadgroup = 1 }", "workers", consumers,
			"consumer_group", `"audit"`)
	}
	if commands[0] == "xadd" && d.oneIn(2) {
		add("workload.tail", "kind", `"keys"`, "mix", "{ xread = 1 }", "workers", "4", "think_time", processing,
			"block_timeout", timeout)
	}
	add("workload.pop", append(pop, "workers", consumers, "think_time", processing, "block_timeout", timeout)...)
	return all
}
