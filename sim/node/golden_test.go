package node

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"hotslot/internal/testutil/golden"
	"hotslot/sim"
	"hotslot/sim/cost"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// TestGolden runs the files in testdata. They use two commands, which are documented on
// serve and simulate.
func TestGolden(t *testing.T) {
	golden.Run(t, func(t *testing.T) func(*golden.Case) string {
		return func(c *golden.Case) string {
			switch c.Cmd {
			case "serve":
				return serve(t, c)
			case "simulate":
				return simulate(t, c)
			}
			c.Errorf("unknown command")
			return ""
		}
	})
}

// serve sends requests to a primary without timers or network latency. It prints when
// each reply leaves and how long the request waited, excluding its own execution.
//
//	ops=TIME:COMMAND[:CONN[:BYTES]],...  requests; connection 0 is private
//	replicas=N, max_write=BYTES
//	cycle, read, write, get, set, eval   costs, 0 by default
func serve(t *testing.T, c *golden.Case) string {
	s := bare(parseCosts(c))
	s.replicas, s.MaxWritePerCycle = c.Int("replicas", 0), int64(c.Int("max_write", 0))
	h := newHarness(t, s)
	for op := range strings.SplitSeq(c.String("ops"), ",") {
		at, command, args := parseOp(t, op)
		h.send(at, 0, wire.Message{Command: command, Conn: uint32(args[0]), Size: int64(args[1])})
	}
	h.run()
	var lines []logLine
	for _, r := range h.replies {
		lines = append(lines, logLine{r.at, fmt.Sprintf("reply %d  %v  waited %v", r.Handle, r.Command, r.QueueTime)})
	}
	return formatLog(append(lines, h.applied...), 9)
}

// simulate runs a primary (node 0) and its replicas with timers, and prints the timeline.
//
//	ops=TIME:COMMAND:NODE[:CONN[:BYTES[:ACKS]]],...  requests
//	do=TIME:ACTION:NODE[:ARG],...                    see harness.schedule
//	flood=BYTES                                      bytes per second, in one SET every 10 ms
//	quiet=1                                          omit successful replies
//	cycle, read, write, cron, get, set, eval         costs, 0 by default
//
// The remaining arguments are the settings in parseSetup.
func simulate(t *testing.T, c *golden.Case) string {
	h := newHarness(t, parseSetup(c))
	h.quiet = c.Int("quiet", 0) == 1
	isComma := func(r rune) bool { return r == ',' }
	for _, op := range strings.FieldsFunc(c.String("ops"), isComma) {
		at, command, args := parseOp(t, op)
		h.send(at, args[0], wire.Message{Command: command, Flags: wire.FlagReadonly,
			Conn: uint32(args[1]), Size: int64(args[2]), Acks: uint8(args[3])})
	}
	if rate := c.Int("flood", 0); rate > 0 {
		const setOverhead = 47
		for at := sim.Time(0); at < h.end; at += 10 * ms {
			h.send(at, 0, wire.Message{Command: wire.SET, Size: int64(rate/100 - setOverhead)})
		}
	}
	for _, do := range strings.FieldsFunc(c.String("do"), isComma) {
		fields := append(strings.Split(do, ":"), "")
		h.schedule(sim.Time(parseDuration(t, fields[0])), fields[1], parseInt(t, fields[2]), fields[3])
	}
	h.run()
	out := formatLog(h.log, 12)
	for i, n := range h.nodes {
		out += fmt.Sprintf("node %d ends at offset %d\n", i, n.Offset())
	}
	return out
}

// schedule schedules the named action on a node.
func (h *harness) schedule(at sim.Time, name string, node int, arg string) {
	n := h.nodes[node]
	duration := func() time.Duration { return parseDuration(h.t, arg) }
	do, ok := map[string]func(now sim.Time){
		"kill":             n.Kill,
		"kill-unannounced": n.Kill,
		"crash-host":       n.CrashHost,
		"sigstop":          n.Pause,
		"sigcont":          n.Resume,
		"restart":          func(now sim.Time) { n.Restart(now, arg == "keep") },
		"block":            func(now sim.Time) { n.Block(now, duration()) },
		"fork":             func(now sim.Time) { n.Fork(now, duration()) },
		"slow-disk":        func(now sim.Time) { n.SlowDisk(now, duration()) },
		"cut-replication":  func(now sim.Time) { n.CutReplication(now, duration()) },
		"follow":           func(now sim.Time) { n.follow(now, slots.Owner(parseInt(h.t, arg))) },
		"pause-writes":     func(now sim.Time) { n.blocked.pauseWrites(now.Add(duration())) },
		"resume-writes":    func(sim.Time) { n.blocked.resumeWrites() },
		"isolate":          func(sim.Time) { h.isolate(node) },
		"heal":             func(sim.Time) { h.heal() },
		"promote": func(now sim.Time) {
			n.promote(now)
			*n.SlotMap() = *slots.SingleOwner(slots.Owner(node)) // All nodes share this table.
		},
		"info": func(now sim.Time) {
			info := strings.ReplaceAll(n.Info(now, "info replication"), "\r", "")
			h.logf(now, "node %d: INFO replication\n%s", node, strings.TrimSpace(info))
		},
	}[name]
	if !ok {
		h.t.Fatalf("unknown action %q", name)
	}
	if name == "kill" {
		h.at(at.Add(-KillNotice), func(sim.Time) { n.AnnounceKill(at) })
	}
	h.at(at, do)
}

func parseSetup(c *golden.Case) setup {
	s := standalone(cmp.Or(c.String("version"), "redis-7.0"))
	s.costs, s.replicas = parseCosts(c), c.Int("replicas", 0)
	s.duration, s.waitTimeout = c.Duration("until", time.Second), c.Duration("wait_timeout", 0)
	s.network.NodeBandwidth = int64(c.Int("bandwidth", 0))
	s.MaxWritePerCycle, s.BusyReplyThreshold = 0, c.Duration("busy", 0)

	s.MinReplicasToWrite, s.MinReplicasMaxLag = c.Int("min_replicas", 0), c.Duration("max_lag", s.MinReplicasMaxLag)
	s.ReplDisklessSyncDelay = c.Duration("delay", s.ReplDisklessSyncDelay)
	s.ReplBacklogSize, s.ReplicaServeStale = int64(c.Int("backlog", 0)), c.Int("stale", 1) == 1
	s.ForkStall, s.ExtraData = sim.Constant(c.Duration("fork", 0)), int64(c.Int("dataset", 0))
	s.SnapshotRate, s.LoadRate = int64(c.Int("snapshot_rate", 0)), int64(c.Int("load_rate", 0))
	s.FlushRate = int64(c.Int("flush_rate", 0))

	s.Persistence = Persistence{
		AppendOnly: c.String("appendfsync") != "", AppendFsync: c.String("appendfsync"),
		Save: strings.ReplaceAll(c.String("save"), "/", " "), FsyncLatency: sim.Constant(c.Duration("fsync", 0)),
	}
	return s
}

func parseCosts(c *golden.Case) cost.Model {
	costs := cost.Model{Cycle: c.Duration("cycle", 0), Cron: c.Duration("cron", 0),
		Read: c.Duration("read", 0), Write: c.Duration("write", 0)}
	for _, command := range []wire.Command{wire.GET, wire.SET, wire.EVAL} {
		costs.Commands[command].Base = c.Duration(strings.ToLower(command.String()), 0)
	}
	return costs
}

// parseOp parses TIME:COMMAND followed by up to four integers, which default to 0.
func parseOp(t testing.TB, op string) (at sim.Time, command wire.Command, args [4]int) {
	fields := strings.Split(op, ":")
	command, ok := wire.ParseCommand(fields[1])
	if !ok {
		t.Fatalf("unknown command in %q", op)
	}
	for i, field := range fields[2:] {
		args[i] = parseInt(t, field)
	}
	return sim.Time(parseDuration(t, fields[0])), command, args
}

func parseDuration(t testing.TB, s string) time.Duration {
	d, err := time.ParseDuration(s)
	if err != nil {
		t.Fatal(err)
	}
	return d
}

func parseInt(t testing.TB, s string) int {
	n, err := strconv.Atoi(s)
	if err != nil {
		t.Fatal(err)
	}
	return n
}

// formatLog prints lines in order of time, with a time column of the given width.
func formatLog(lines []logLine, width int) string {
	slices.SortStableFunc(lines, func(a, b logLine) int { return cmp.Compare(a.at, b.at) })
	var out strings.Builder
	for _, l := range lines {
		fmt.Fprintf(&out, "%-*v %s\n", width, l.at, l.text)
	}
	return out.String()
}
