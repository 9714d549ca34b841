package cluster

import (
	"bufio"
	"os/exec"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"hotslot/internal/testutil/realserver"
	"hotslot/internal/testutil/tier"
	"hotslot/sim"
	"hotslot/sim/client"
	"hotslot/sim/fault"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// dumpConfig returns two shards with replicas. From 1 s on, key 0 gets a GET and a SET of 5 bytes
// every millisecond. The last result is the shard that owns the key.
func dumpConfig(version string) (Config, int) {
	c := redisConfig(client.Topology{Primaries: 2, Replicas: 1}, 1000, 2*time.Second)
	c.Version, c.Node.MaxmemoryPolicy, c.Node.AppendFsync = version, "noeviction", "everysec"
	c.Keys.Names = func(key wire.Key) string { return "key:" + strconv.Itoa(int(key)) }
	addPeriodic(&c, time.Millisecond, wire.GET, 0, 5)
	addPeriodic(&c, time.Millisecond, wire.SET, 0, 5)
	c.Warmup, c.Duration = 1500*time.Millisecond, 500*time.Millisecond
	return c, int(slots.Even(2)[slotOfKey(0)])
}

// dumpAtEnd runs c and returns the replies of all nodes to a command shortly before the end.
func dumpAtEnd(t *testing.T, c Config, command string) (texts []string) {
	c.Dumps = []Dump{
		{
			At:      sim.Time(1900 * time.Millisecond),
			Node:    fault.Selector{Kind: fault.AtAll},
			Command: command,
			For:     10 * time.Millisecond,
		},
	}
	cl := New(c)
	run(t, cl)
	for _, d := range cl.DumpReplies {
		texts = append(texts, d.Text)
	}
	return texts
}

// The counters of INFO start with the process, so they include the warm-up.
func TestInfoCounters(t *testing.T) {
	c, shard := dumpConfig("redis-7.0")
	texts := dumpAtEnd(t, c, "info all")
	number := func(node int, name string) float64 {
		m := regexp.MustCompile(`(?m)^` + name + `([\d.]+)`).FindStringSubmatch(texts[node])
		if m == nil {
			t.Fatalf("node %d has no %s:\n%s", node, name, texts[node])
		}
		x, _ := strconv.ParseFloat(m[1], 64)
		return x
	}
	for _, tt := range []struct {
		node int
		name string
		want float64
	}{
		{shard, "total_commands_processed:", 1800},
		{shard, "instantaneous_ops_per_sec:", 2000},
		{shard, "keyspace_hits:", 900},
		{shard, "cmdstat_set:calls=", 900},
		{shard, "total_reads_processed:", 1800},
		{shard, "total_writes_processed:", 2700},
		{shard + 2, "total_commands_processed:", 900},
		{shard + 2, "total_net_repl_input_bytes:", number(shard, "total_net_repl_output_bytes:")},
		{shard, "db0:keys=", 1000 - number(1-shard, "db0:keys=")},
		{shard + 2, "used_memory_dataset:", number(shard, "used_memory_dataset:")},
	} {
		if got := number(tt.node, tt.name); got < 0.99*tt.want || got > 1.01*tt.want || got == 0 {
			t.Errorf("node %d: %s%v, want %v", tt.node, tt.name, got, tt.want)
		}
	}

	// The CPU time between two samples is the busy time that the meter has recorded.
	c, _ = dumpConfig("redis-7.0")
	for _, at := range []time.Duration{c.Warmup, c.Warmup + c.Duration} {
		c.Dumps = append(c.Dumps, Dump{
			At:      sim.Time(at),
			Node:    fault.Selector{Kind: fault.AtPrimary, I: shard},
			Command: "info cpu",
		})
	}
	cl := New(c)
	run(t, cl)
	texts = []string{cl.DumpReplies[0].Text, cl.DumpReplies[1].Text}
	cpu := func(sample int) float64 { return number(sample, "used_cpu_sys:") + number(sample, "used_cpu_user:") }
	if got, want := cpu(1)-cpu(0), cl.Nodes[shard].Usage().Busy.Seconds(); got < 0.995*want || got > 1.005*want {
		t.Errorf("INFO reports %v s of CPU time, and the meter %v s", got, want)
	}
}

// A throttled node reports the CPU time of its quota, not its busy time.
func TestInfoCPUUnderLimit(t *testing.T) {
	c, shard := dumpConfig("redis-7.0")
	c.Node.CPULimit, c.Node.CPUPeriod = 0.02, 100*time.Millisecond
	c.Costs.Commands[wire.SET].Base = 100 * time.Microsecond
	seconds := 0.0
	for _, m := range regexp.MustCompile(`used_cpu_(?:sys|user):([\d.]+)`).
		FindAllStringSubmatch(dumpAtEnd(t, c, "info cpu")[shard], -1) {
		x, _ := strconv.ParseFloat(m[1], 64)
		seconds += x
	}
	if want := 0.9 * c.Node.CPULimit; seconds < 0.8*want || seconds > 1.4*want {
		t.Errorf("INFO reports %v s of CPU time, want about %v s", seconds, want)
	}
}

var (
	idPattern     = regexp.MustCompile(`\b[0-9a-f]{40}\b`)
	numberPattern = regexp.MustCompile(`-?\d+`)
	sizePattern   = regexp.MustCompile(`^[\d.]+[BKMG]$`)
)

// formatOf reduces a text to its format, by replacing IDs and numbers with placeholders.
func formatOf(text string) string {
	return numberPattern.ReplaceAllString(idPattern.ReplaceAllString(sizePattern.ReplaceAllString(text, "SIZE"), "ID"),
		"0")
}

// infoFormat returns the section, name and format of each field of a reply to INFO.
func infoFormat(info string) (fields []string) {
	section := ""
	for line := range strings.SplitSeq(info, "\r\n") {
		if name, value, ok := strings.Cut(line, ":"); ok {
			fields = append(fields, section+" "+name+":"+formatOf(value))
		} else if line != "" {
			section = line
		}
	}
	return fields
}

func TestDumpsMatchRealServers(t *testing.T) {
	tier.Slow(t)
	realserver.Each(t, func(t *testing.T, p realserver.Program) {
		t.Parallel()
		nodes := p.StartCluster(t)
		dump := func(command string) (primary, replica string) {
			c, shard := dumpConfig(p.Version)
			if strings.HasPrefix(command, "slowlog") {
				c.Costs.Commands[wire.SET].Base = 11 * time.Millisecond
				c.Workloads = nil
				addPeriodic(&c, 50*time.Millisecond, wire.SET, 0, 200)
			}
			texts := dumpAtEnd(t, c, command)
			return texts[shard], texts[shard+2]
		}
		cli := func(args ...string) string {
			out, err := exec.Command(p.CLI, append([]string{"--no-raw", "-p", nodes[0].Port}, args...)...).Output()
			if err != nil {
				t.Fatal(err)
			}
			return string(out)
		}

		monitor := exec.Command(p.CLI, "-p", nodes[0].Port, "monitor")
		pipe, _ := monitor.StdoutPipe()
		if err := monitor.Start(); err != nil {
			t.Fatal(err)
		}
		defer func() { monitor.Process.Kill(); monitor.Wait() }()
		lines := bufio.NewScanner(pipe)
		primary, _ := dump("monitor")
		for _, command := range []string{"", "set key:0 xxxxx", "get key:0"} { // The first line is OK.
			if command != "" {
				nodes[0].Text(command)
			}
			if lines.Scan(); !strings.Contains(formatOf(primary), formatOf(lines.Text())+"\n") {
				t.Errorf("MONITOR has no line like %s:\n%s", lines.Text(), primary)
			}
		}

		realserver.Eventually(t, "the write to replicate", func() bool {
			return strings.Contains(nodes[2].Text("info keyspace"), "db0")
		})
		primary, replica := dump("info all")
		for simulated, server := range map[string]*realserver.Server{primary: nodes[0], replica: nodes[2]} {
			all := infoFormat(server.Text("info all"))
			rest := all
			for _, field := range infoFormat(simulated) {
				// Newer versions append to the lists of values. Commands are in hash order.
				matches := func(f string) bool { return f == field || strings.HasPrefix(f, field+",") }
				if i := slices.IndexFunc(rest, matches); i >= 0 && !strings.Contains(field, "stats ") {
					rest = rest[i+1:]
				} else if !strings.Contains(field, "stats ") || !slices.ContainsFunc(all, matches) {
					t.Errorf("the real INFO lacks %q, or has it in another place", field)
				}
			}
		}

		primary, _ = dump("config get *")
		settings := regexp.MustCompile(`"(.*)"`).FindAllStringSubmatch(primary, -1)
		for pair := range slices.Chunk(settings, 2) {
			got, want := "["+pair[0][1]+" "+pair[1][1]+"]", nodes[0].Text("config get "+pair[0][1])
			if formatOf(got) != formatOf(want) {
				t.Errorf("CONFIG GET returns %s, and the real server %s", got, want)
			}
		}

		const slotStats = "cluster slot-stats orderby cpu-usec limit 10"
		primary, _ = dump(slotStats)
		metrics := regexp.MustCompile(`(?m)^ *(\d+\) )+"memory-bytes"\n.*\n`) // not simulated
		if want := metrics.ReplaceAllString(cli(strings.Fields(slotStats)...), ""); !sameFormat(primary, want) {
			t.Errorf("SLOT-STATS:\n%s\nwant the format of\n%s", primary, want)
		}

		nodes[0].Text("config set slowlog-log-slower-than 0")
		var want string
		for range 20 { // The replica acknowledges its stream once per second, which is logged too.
			for range 10 {
				nodes[0].Text("set key:0 " + strings.Repeat("x", 200))
			}
			if want = cli("slowlog", "get"); !strings.Contains(want, "REPLCONF") {
				break
			}
		}
		if primary, _ = dump("slowlog get"); formatOf(primary) != formatOf(want) {
			t.Errorf("SLOWLOG GET:\n%s\nwant the format of\n%s", primary, want)
		}
	})
}

// sameFormat reports whether two outputs of redis-cli have the same format, apart from alignment.
func sameFormat(a, b string) bool {
	return slices.Equal(strings.Fields(formatOf(a)), strings.Fields(formatOf(b)))
}
