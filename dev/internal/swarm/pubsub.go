package swarm

import "strings"

// publishers returns a workload that publishes to channels with subscribers, and a
// server version that has sharded pub/sub.
func publishers(d *rng, table string) draft {
	all := draft{{table, "kind", `"keys"`}, {table, "keys", pick(d, `"room:%d"`, `"{s}%d"`, `"k:%d"`)},
		{table, "count", pick(d, "1", "10", "1000")}, {table, "rate", d.rate(pick(d, 100, 3000))},
		{table, "mix", pick(d, "{ publish = 1 }", "{ spublish = 1 }", "{ publish = 0.5, spublish = 0.5 }")},
		{table, "value_size", pick(d, `"10B"`, `"1KB"`, `"50KB"`)}, {table, "subscribers", pick(d, "1", "3", "30")},
		{"cluster", "version", pick(d, `"redis-7.0"`, `"redis-7.2"`, `"redis-8"`, `"valkey-8.0"`)}}
	for _, s := range settingsWithPrefix("workload.NAME.") {
		key := strings.TrimPrefix(s.Path, "workload.NAME.")
		if key != "subscribers" && strings.Contains(key, "subscrib") && d.oneIn(3) {
			all = all.withRandomValue(d, table, key, &s)
		}
	}
	return all
}
