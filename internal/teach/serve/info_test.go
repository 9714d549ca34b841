package serve

import (
	"math"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"hotslot/internal/run/experiment"
	"hotslot/sim"
	"hotslot/sim/gateway"
	"hotslot/sim/resp"
)

// lastReply holds the latest reply.
type lastReply struct{ reply any }

func (l *lastReply) Reply(_ int, reply any, _ int) { l.reply = reply }
func (*lastReply) Push(int, resp.Status)           {}
func (*lastReply) Closed(int)                      {}

// The node counts for INFO separately from the clients and from the meters behind the report. After
// CONFIG RESETSTAT at the end of the warm-up, they all cover the same period.
func TestInfoAgreesWithSimulation(t *testing.T) {
	t.Run("one thread", func(t *testing.T) { checkInfo(t, "") })
	t.Run("I/O threads", func(t *testing.T) { checkInfo(t, "cluster.version = 'redis-8.0'\nnode.io_threads = 4\n") })
}

func checkInfo(t *testing.T, settings string) {
	session := &Session{File: "info.toml", Text: settings + `warmup = "1s"
duration = "10s"
cluster.primaries = 1
client = { processes = 3, connections = 2 }
node.costs = { profile = "redis-7.0.15", speed = 0.1 }
workload.a = { kind = "keys", keys = "a:%d", count = 1000, prefill = 0.75, rate = "1k/s", mix = { get = 1 } }
workload.b = { kind = "keys", keys = "b:%d", count = 100, rate = "300/s", value_size = "1KB", mix = { set = 1 } }
workload.c = { kind = "keys", keys = ["h"], type = "hash", elements = 30000, rate = "2/s", mix = { hgetall = 1 } }`}
	s, err := session.Load()
	if err != nil {
		t.Fatal(err)
	}
	var out lastReply
	g := gateway.New(session.Gateway, &out)
	cl, err := experiment.Assemble(s, &replayer{gateway: g})
	if err != nil {
		t.Fatal(err)
	}
	g.Attach(cl)
	g.Apply(gateway.Input{Kind: gateway.Open})
	send := func(at sim.Time, command string) string {
		g.Apply(gateway.Input{At: at, Kind: gateway.Command, Args: strings.Fields(command)})
		for g.Pending() > 0 {
			cl.RunUntil(cl.Sched.Now().Add(10 * time.Microsecond))
		}
		return resp.FormatRaw(out.reply)
	}
	number := func(text, pattern string) float64 {
		m := regexp.MustCompile(pattern + `([\d.]+)`).FindStringSubmatch(text)
		if m == nil {
			t.Fatalf("%s is missing from:\n%s", pattern, text)
		}
		x, _ := strconv.ParseFloat(m[1], 64)
		return x
	}
	cpu := func(info string) float64 { return number(info, "used_cpu_sys:") + number(info, "used_cpu_user:") }
	send(cl.Span.From, "config resetstat")
	cpuBefore := cpu(send(0, "info cpu"))
	info := send(cl.Span.From.Add(8*time.Second), "info all")
	near := func(name string, got, want, tolerance float64) {
		t.Helper()
		if want == 0 || math.Abs(got-want) > tolerance*want {
			t.Errorf("%s is %g, want %g", name, got, want)
		}
	}
	field := func(pattern string, want, tolerance float64) {
		t.Helper()
		near(pattern, number(info, pattern), want, tolerance)
	}

	total := 0.0
	for i, command := range []string{"get", "set", "hgetall"} {
		latency := cl.Recorders[i].Latency
		calls := float64(latency.Count())
		mean := float64(latency.Sum().Execution.Microseconds()) / calls
		total += calls
		field("cmdstat_"+command+":calls=", calls, 0.01)
		field("cmdstat_"+command+":.*usec_per_call=", mean, 0.01)
		field("usec_"+command+":p50=", mean, 0.15)
		if p99 := number(info, "usec_"+command+":.*p99="); p99 < 0.99*mean || p99 > 3*mean {
			t.Errorf("the P99 of %s is %g µs, and its mean %g µs", command, p99, mean)
		}
	}
	gets, usage := float64(cl.Recorders[0].Latency.Count()), cl.Nodes[0].Usage()
	field("total_commands_processed:", total, 0.01)
	field("instantaneous_ops_per_sec:", total/8, 0.1)
	field("keyspace_misses:", gets*(1101-number(info, "db0:keys="))/1000, 0.1)
	near("hits and misses", number(info, "keyspace_hits:")+number(info, "keyspace_misses:"), gets, 0.01)
	field("db0:keys=", float64(cl.Keys.Count-len(cl.Keys.Missing)), 0)
	field("total_net_input_bytes:", float64(usage.BytesIn), 0.01)
	field("total_net_output_bytes:", float64(usage.BytesOut), 0.01)
	near("CPU time", cpu(info)-cpuBefore, (usage.Busy + usage.IOThreadBusy).Seconds(), 0.02)
	field("connected_clients:", 3*2+1, 0.15)
	near("lines of CLIENT LIST", float64(strings.Count(send(0, "client list"), "id=")), 3*2+1, 0)
}
