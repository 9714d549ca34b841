package dumps

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// An Activity describes what a node does each second.
type Activity struct {
	CPU      float64 // utilization of the main thread
	Reads    float64 // socket reads; 0 means one per call
	Commands map[string]Rate
	Extra    string // further INFO lines
}

// Sample returns the INFO output of the node on the given port after it has been running
// for the given number of seconds.
func (a Activity) Sample(port int, uptime float64) string {
	stats, total := "", 0.0
	for _, name := range slices.Sorted(maps.Keys(a.Commands)) {
		calls, usec := a.Commands[name][0], a.Commands[name][1]
		stats += fmt.Sprintf("cmdstat_%s:calls=%.0f,usec=%.0f,usec_per_call=%.2f\n",
			name, calls*uptime, calls*usec*uptime, usec)
		total += calls
	}
	if a.Reads == 0 {
		a.Reads = total
	}
	return fmt.Sprintf("# Server\nredis_version:7.0.15\nos:Linux 6.1 x86_64\nrun_id:%d\ntcp_port:%[1]d\n"+
		"server_time_usec:%.0f\nuptime_in_seconds:%.0f\n\n"+
		"# Stats\ntotal_commands_processed:%.0f\ntotal_reads_processed:%.0f\n%s\n# CPU\n"+
		"used_cpu_sys_main_thread:%.2f\n"+
		"used_cpu_user_main_thread:%.2[7]f\n\n# Commandstats\n%[8]s\n# Keyspace\ndb0:keys=50000,expires=0,avg_ttl=0\n",
		port, (1.79e9+uptime)*1e6, uptime, total*uptime, a.Reads*uptime, a.Extra, a.CPU*uptime/2, stats)
}

// Samples returns two INFO replies that are 30 seconds apart.
func (a Activity) Samples(port int) string {
	return a.Sample(port, 90_000) + a.Sample(port, 90_030)
}

// BusyCache is a node at 20% CPU that serves 5,000 ops/s.
var BusyCache = Activity{
	CPU:      0.2,
	Commands: map[string]Rate{"get": {4000, 2}, "set": {1000, 4}},
	Extra:    "role:master\n",
}

// CacheWith returns BusyCache with other INFO fields in place of its role.
func CacheWith(fields ...string) Activity {
	a := BusyCache
	a.Extra = strings.Join(fields, "\n") + "\n"
	return a
}

// A Rate holds the calls per second of a command, and the microseconds per call.
type Rate [2]float64
