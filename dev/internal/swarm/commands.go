package swarm

import (
	"fmt"
	"slices"
	"strings"

	"hotslot/internal/quote"
	"hotslot/sim/keyspace"
	"hotslot/sim/wire"
)

// commandSettings are the workload settings that only randomCommands and randomQueue draw,
// because they must agree with the mix.
var commandSettings = []string{"counts", "pages", "max_length", "script", "script_time", "script_absent_key",
	"grows", "consumer_group"}

// randomCommands returns a mix of commands from the command table that work on one type of
// value, possibly with counts and a script.
func randomCommands(d *rng, table string) draft {
	kind := pick(d, keyspace.Types()...)
	var names []string
	for _, name := range wire.Names() {
		c, _ := wire.ParseCommand(name)
		if c.RoutedBySlot() && !c.IsAdmin() && (c.AppliesTo(kind) || !c.HasKeys() && !c.Publishes()) {
			names = append(names, name)
		}
	}
	adder := map[string]string{"hash": "hset", "list": "rpush", "set": "sadd", "zset": "zadd", "stream": "xadd"}[kind]
	names = slices.DeleteFunc(names, func(name string) bool { return name == adder })
	other := pick(d, names...)
	all := draft{{table, "type", quote.TOML(kind)}, {table, "elements", pick(d, "0", "3", "2000")}}
	if c, _ := wire.ParseCommand(other); c.TakesCount() && d.oneIn(2) {
		all = append(all, setting{table, "counts", fmt.Sprintf("{ %s = %d }", other, pick(d, 1, 5, 100, 1_000_000))})
		if !c.Blocks() && d.oneIn(2) {
			all = append(all, setting{table, "pages", fmt.Sprintf("{ %s = %d }", other, pick(d, 2, 7))})
		}
	}
	switch {
	case kind == "stream" && d.oneIn(2):
		all = append(all, setting{table, "max_length", pick(d, "1", "100")})
	case kind != "stream" && kind != "list" && d.oneIn(3):
		all = append(all, setting{table, "grows", pick(d, "true", "false")})
	}
	third := pick(d, "evalsha", "exec", "fcall")
	switch d.below(4) {
	case 0:
		third = pick(d, "del", "pexpire")
		if third == other {
			third = "get"
		}
	case 1:
		all = append(all, setting{table, "script_time", pick(d, `"10us"`, `"2ms"`)})
	default:
		calls := []string{pick(d, names...), adder, pick(d, "incr", "expire", "zrange 5", "lpop 2"), pick(d, names...)}
		all = append(all, setting{table, "script", `["` + strings.Join(calls[d.below(3):], `", "`) + `"]`})
		all = append(all, setting{table, "script_absent_key", pick(d, "false", "false", "true")})
	}
	return append(all, setting{table, "mix", fmt.Sprintf("{ %s = 0.4, %s = 0.4, %s = 0.2 }", adder, other, third)})
}
