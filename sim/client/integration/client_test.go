package client_test

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"hotslot/internal/testutil/golden"
	"hotslot/sim"
	"hotslot/sim/client"
	"hotslot/sim/cluster"
	"hotslot/sim/keyspace"
	"hotslot/sim/network"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// TestTranscripts runs the cases in testdata against a real cluster. The command
//
//	run ops=OP,…
//
// prints each request as it reaches its node, each reply as it reaches the client,
// and a summary. An OP has the form TIME:COMMAND:SLOT[+SLOT…][:BYTES], giving its
// start time, the slot of each key, and the value size.
//
// Optional arguments set the cluster (primaries, replicas), the network (one_way,
// default 100 µs; bandwidth in bytes per second), the cost of every command (cost,
// default 10 µs), the duration (default 1 s), and the workload (acks, zone). The
// configure functions and parseFaults read the rest.
func TestTranscripts(t *testing.T) {
	golden.Run(t, func(*testing.T) func(*golden.Case) string { return runCase })
}

func runCase(c *golden.Case) string {
	if c.Cmd != "run" {
		c.Errorf("unknown command")
		return ""
	}
	script := new(script)
	for _, op := range strings.Split(c.String("ops"), ",") {
		if err := script.add(op); err != nil {
			c.Errorf("%s: %v", op, err)
			return ""
		}
	}
	config := configure(c)
	zone := c.Int("zone", -1)
	config.Workloads = []client.Workload{{Source: script, Arrivals: script, Batch: client.Batching{
		Split: config.Client.Split, ChunkSize: config.Client.ChunkSize, ChunkFirst: config.Client.ChunkFirst,
	}, Buffer: bufferConfig(c), Acks: uint8(c.Int("acks", 0)), Zoned: zone >= 0, Zone: zone}}
	faults := parseFaults(c, config.Topology)
	cl := cluster.New(config)
	faults.now = cl.Sched.Now
	cl.Client.SetViews(faults)
	tr := newTranscript(cl, faults, config.Client.Processes > 1)
	if c.String("silent") != "" {
		runWithSilentNodes(c, cl)
	}
	if err := cl.Run(context.Background()); err != nil {
		c.Errorf("%v", err)
	}
	return tr.String() + summary(cl)
}

func configure(c *golden.Case) cluster.Config {
	config := cluster.Config{
		Seed:     1,
		Topology: client.Topology{Primaries: c.Int("primaries", 1), Replicas: c.Int("replicas", 0)},
		Network: network.Config{Latency: sim.Constant(c.Duration("one_way", 100*time.Microsecond)),
			NodeBandwidth: int64(c.Int("bandwidth", 0))},
		Client: client.Config{
			Processes:      c.Int("processes", 1),
			Cores:          1,
			Connections:    c.Int("connections", 0),
			Pipelined:      c.Int("pipelined", 0) == 1,
			ReadFrom:       client.ReadFrom(cmp.Or(c.String("read_from"), "primary")),
			Timeout:        c.Duration("timeout", 0),
			MaxRedirects:   c.Int("max_redirects", 5),
			OnMoved:        client.OnMoved(cmp.Or(c.String("on_moved"), "update-slot")),
			InitialSlotMap: cmp.Or(c.String("slot_map"), client.SlotMapCurrent),
			Split:          client.Split(cmp.Or(c.String("split"), "per-slot")),
			ChunkSize:      c.Int("chunk", 0),
			ChunkFirst:     c.Int("chunk_first", 0) == 1,
			CPUPerCommand:  sim.Constant(c.Duration("cpu", 0)),
			CPUPerSlotMap:  c.Duration("cpu_slot_map", 0),
		},
		Keys: keyspace.Dataset{Count: slots.Count}, Duration: c.Duration("duration", time.Second),
	}
	if c.Int("cpu_varies", 0) == 1 {
		config.Client.CPUPerCommand = sim.Exponential(c.Duration("cpu", 0))
	}
	configureRecovery(c, &config.Client)
	configurePool(c, &config)
	configureCache(c, &config)
	config.Costs.Refuse = c.Duration("cost", 10*time.Microsecond)
	for i := range config.Costs.Commands {
		config.Costs.Commands[i].Base = config.Costs.Refuse
	}
	return config
}

// configurePool reads the arguments for connection pools and connection limits.
func configurePool(c *golden.Case, config *cluster.Config) {
	// Transcripts show the dials and probes of processes that have just started.
	config.Client.ColdStart = c.Duration("connect_timeout", 0) > 0 && c.Int("keep", 0) == 0 ||
		strings.HasPrefix(c.String("read_from"), "nearest")
	config.Client.Pool = client.Pool{ConnectTimeout: c.Duration("connect_timeout", 0), KeepOpen: c.Int("keep", 0) == 1,
		Backoff: c.Duration("backoff", 0), BackoffMax: c.Duration("backoff_max", 0), WaitTimeout: c.Duration("wait", 0),
		Blocking: true, StrandsWaiters: c.Int("forgets", 0) == 1, LockDuringRefresh: c.Int("locked", 0) == 1}
	config.Node.TCPBacklog, config.Node.Maxclients = c.Int("tcp_backlog", 511), c.Int("maxclients", 0)
	config.Version = c.String("version")
}

// configureRecovery reads the arguments for retries and slot map refreshes.
func configureRecovery(c *golden.Case, config *client.Config) {
	config.Retries, config.RetryOn = c.Int("retries", 0), splitList(c.String("retry_on"))
	config.Asking = client.Asking(cmp.Or(c.String("asking"), "each"))
	config.RefreshOnAsk = c.Int("refresh_on_ask", 0) == 1
	config.RetryBackoff = c.Duration("retry_backoff", 0)
	config.RetryBackoffMax = c.Duration("retry_backoff_max", 0)
	config.RefreshOnError = c.Int("refresh_on_error", 0) == 1
	for _, cause := range splitList(c.String("refresh_on")) { // such as CONNECTION:5ms, MOVED:3 or TIMEOUT:2:tries
		name, when, _ := strings.Cut(cause, ":")
		when, tries := strings.CutSuffix(when, ":tries")
		nth, err := strconv.Atoi(when)
		if err != nil {
			nth = 1
		}
		config.RefreshOn = config.RefreshOn.With(name,
			client.RefreshTrigger{Nth: nth, PerCommand: tries, Delay: sim.Constant(durationOrZero(when))})
	}
	for _, pause := range splitList(c.String("retry_pauses")) { // such as TRYAGAIN:5ms
		name, length, _ := strings.Cut(pause, ":")
		d, err := time.ParseDuration(length)
		if err != nil {
			c.Errorf("retry_pauses: %v", err)
		}
		config.RetryDelays = config.RetryDelays.With(name, sim.Constant(d))
	}
	config.Deadline, config.MaxAttempts = c.Duration("deadline", 0), c.Int("max_attempts", 0)
	config.BatchRetries, config.RetryReadsOnly = c.Int("retry_together", 0) == 1, c.Int("retry_reads_only", 0) == 1
	config.WhenDisconnected = client.WhenDisconnected(c.String("when_disconnected"))
	config.CloseStaleConnections = c.Int("close_removed", 0) == 1
	config.RefreshSelect = client.RefreshSelect(c.String("refresh_answer"))
	config.RefreshMinInterval = c.Duration("refresh_min_interval", 100*time.Millisecond)
	config.RefreshInterval = c.Duration("refresh_every", 0)
	config.RefreshCommand = client.RefreshCommand(strings.ReplaceAll(c.String("refresh_with"), "_", " "))
	config.RefreshSources = c.Int("refresh_sources", 1)
	config.RefreshFrom = client.RefreshFrom(c.String("refresh_from"))
	config.RefreshConcurrently = c.Int("refresh_concurrently", 0) == 1
	config.RefreshSynchronized = c.Int("refresh_together", 0) == 1
	config.CheckReplicas = c.Int("check_replicas", 0) == 1
	config.Stateless = c.Int("stateless", 0) == 1
	config.WaitTimeout = c.Duration("wait_timeout", 0)
	for _, zone := range splitList(c.String("zones")) {
		config.Zones = append(config.Zones, parseInt(c, zone))
	}
}

// durationOrZero parses a duration, and returns 0 if text is not one.
func durationOrZero(text string) time.Duration {
	d, _ := time.ParseDuration(text)
	return d
}

// A script is a fixed list of operations. It implements client.Source and client.Arrivals.
type script struct {
	at   []sim.Time
	ops  []wire.Op
	keys [][]wire.KeyRef
	next int
}

func (s *script) add(op string) error {
	words := append(strings.Split(op, ":"), "0")
	if len(words) < 4 {
		return fmt.Errorf("not TIME:COMMAND:SLOT[+SLOT…][:BYTES]")
	}
	at, err := time.ParseDuration(words[0])
	if err != nil {
		return err
	}
	command, ok := wire.ParseCommand(words[1])
	if !ok {
		return fmt.Errorf("unknown command %q", words[1])
	}
	var keys []wire.KeyRef
	for _, word := range strings.Split(words[2], "+") {
		slot, err := strconv.ParseUint(word, 10, 14)
		if err != nil {
			return err
		}
		keys = append(keys, wire.KeyRef{Key: wire.Key(slot), Slot: slots.Slot(slot)})
	}
	value, err := strconv.Atoi(words[3])
	s.at = append(s.at, sim.Time(at))
	s.keys = append(s.keys, keys)
	s.ops = append(s.ops, wire.Op{ID: wire.NewOpID(0, uint64(len(s.ops))), Command: command,
		Keys: uint16(len(keys)), Key: keys[0].Key, Slot: keys[0].Slot, ValueBytes: uint32(value)})
	return err
}

func (s *script) Op(n uint64, op *wire.Op) { *op = s.ops[n] }

func (s *script) Keys(op wire.Op, buf []wire.KeyRef) []wire.KeyRef {
	return append(buf, s.keys[op.ID]...)
}

func (s *script) Next() sim.Time {
	if s.next == len(s.at) {
		return sim.Never
	}
	s.next++
	return s.at[s.next-1]
}

// A transcript logs the requests and replies of a run.
type transcript struct {
	*client.Client
	*faults
	processes bool // log the process that sent each request
	lines     []line
}

type line struct {
	at   sim.Time
	text string
}

// newTranscript starts logging the traffic of cl.
func newTranscript(cl *cluster.Cluster, t *faults, processes bool) *transcript {
	tr := &transcript{Client: cl.Client, faults: t, processes: processes}
	cl.Net.SetClient(sim.ActorID(len(cl.Nodes)), tr)
	cl.Sched.Trace = func(at sim.Time, to sim.ActorID, m *wire.Message) {
		if int(to) < len(cl.Nodes) && m.Kind == wire.MsgRequest {
			text := fmt.Sprintf("%-11s  %s", cl.NodeName(int(to)), describe(m))
			if m.Flags&wire.FlagAsking != 0 {
				text += ", after ASKING"
			}
			if m.Keys > 1 && m.Command.HasKeys() {
				text += fmt.Sprintf(", %d keys", m.Keys)
			}
			if m.Conn > 0 {
				text += fmt.Sprintf(", connection %d", m.Conn)
			}
			if tr.processes {
				text += fmt.Sprintf(", process %d", m.Process)
			}
			tr.lines = append(tr.lines, line{at, text})
		}
	}
	return tr
}

// TryComplete applies the overrides to a reply, logs it and passes it to the client.
func (tr *transcript) TryComplete(at sim.Time, m *wire.Message) bool {
	tr.override(at, m)
	text := fmt.Sprintf("%-11s  %s  %v", "client", describe(m), m.Status)
	if m.Flags&wire.FlagNil != 0 {
		text += " (nil)"
	}
	if m.Status == wire.Moved || m.Status == wire.Ask {
		text += fmt.Sprint(" to ", m.To)
	}
	tr.lines = append(tr.lines, line{at, text})
	return tr.Client.TryComplete(at, m)
}

func describe(m *wire.Message) string {
	if m.Command.IsTopologyQuery() || m.Command == wire.HELLO {
		return m.Command.String()
	}
	who := fmt.Sprintf("op %d.%d", m.ID, m.Part)
	if m.ID.Workload() == wire.CacheWorkload {
		who = "background"
	}
	if m.Command.Writes() && m.Flags&(wire.FlagLock|wire.FlagCached) == wire.FlagLock|wire.FlagCached &&
		m.Kind == wire.MsgRequest {
		who += " lock"
	}
	return fmt.Sprintf("%s  %v %d", who, m.Command, m.Slot)
}

func (tr *transcript) String() string {
	slices.SortStableFunc(tr.lines, func(a, b line) int { return cmp.Compare(a.at, b.at) })
	var out strings.Builder
	for _, l := range tr.lines {
		fmt.Fprintf(&out, "%-7v %s\n", l.at, l.text)
	}
	return out.String()
}

// summary formats the results of a run.
func summary(cl *cluster.Cluster) string {
	r := cl.Recorders[0]
	text := fmt.Sprintf("%d done, %d commands, %d round trips", r.Succeeded,
		r.Measured.Commands[wire.ReadOp]+r.Measured.Commands[wire.WriteOp], r.Measured.RoundTrips)
	if r.Succeeded > 0 {
		text += fmt.Sprintf(", max %v", r.Latency.Max())
	}
	for v, n := range r.Failed {
		if n > 0 {
			text += fmt.Sprintf(", %v: %d", wire.Status(v), n)
		}
	}
	if r.Measured.PoolWaits > 0 {
		text += fmt.Sprintf(", %d waits", r.Measured.PoolWaits)
	}
	return text + extraCounts(cl)
}
