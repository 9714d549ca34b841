package main

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"hotslot/internal/run/experiment"
	"hotslot/internal/scenario"
	"hotslot/sim"
	"hotslot/sim/cluster"
	"hotslot/sim/fault"
	"hotslot/sim/gateway"
	"hotslot/sim/resp"
	"hotslot/sim/slots"
)

// A simulatedCluster is a backend that runs in virtual time. Commands reach it through the gateway, like those of
// the clients of "simulate serve", and the other actions are scenario events.
type simulatedCluster struct {
	*gateway.Gateway
	cl      *cluster.Cluster
	ids     []int // the simulator's number for each node
	events  int   // events started so far
	conn    int   // the latest connection
	closed  bool  // the node has closed it
	replies []string
	err     error // the first error of the simulation
}

// simulate applies a schedule to a simulated cluster and returns its final state. A violated invariant is an error.
func simulate(s schedule, version string, seed uint64) (outcome, error) {
	options := scenario.Options{Seed: &seed}
	if seed > plainSeeds {
		options.Set = []string{`network.latency="exponential(5ms)"`}
	}
	loaded, err := scenario.Parse(s.name, []byte(scenarioText(s, version)), options)
	if err != nil {
		return nil, err
	}
	c := &simulatedCluster{}
	c.Gateway = gateway.New(gateway.Config{Host: "127.0.0.1", Port: firstPort}, c)
	c.KeySlots = usedSlots(s)
	if c.cl, err = experiment.Assemble(loaded, c); err != nil {
		return nil, err
	}
	c.Attach(c.cl)
	c.numberNodes()
	// Real clusters take a varying time to form, which shifts the steps against the servers' periodic timers.
	c.sleep(time.Duration(sim.Below(sim.NewStream(seed, "conform/start").At(0), 10_000)) * time.Millisecond)
	d := newDriver(c, s)
	for _, step := range s.steps {
		if err := d.step(step); err != nil {
			return nil, err
		}
	}
	c.sleep(settleTime + (observations-1)*observationGap)
	final := d.observe()
	if seed == 1 { // Doing this for every seed would double the time that a comparison takes.
		c.sleep(c.cl.SettleTime()) // Only then does the checker require the nodes to agree.
	}
	if c.err != nil {
		return nil, c.err
	}
	c.cl.Finish()
	return final, c.cl.Check()
}

// usedSlots returns a superset of the slots of the keys that a schedule uses.
func usedSlots(s schedule) *slots.Set {
	used := new(slots.Set)
	for i, a := range slices.Concat(s.steps...) {
		for _, slot := range slices.Concat(keySlots, insertSlots(i)) {
			used.Add(slots.Slot(slot))
		}
		switch a.verb() {
		case "half", "write":
			used.Add(slots.Slot(a.number(1) % slots.Count))
		case "cmd":
			for _, word := range a {
				used.Add(slots.Of(word))
			}
		}
	}
	return used
}

// numberNodes fills in c.ids. The simulator puts the replicas that not every shard has after all others.
func (c *simulatedCluster) numberNodes() {
	for id := range c.cl.Nodes {
		c.ids = append(c.ids, id)
	}
	primaryOf := c.cl.Shape.PrimaryOf()
	slices.SortStableFunc(c.ids[c.cl.Shape.Primaries:c.cl.Shape.InitialNodes()], func(a, b int) int {
		return cmp.Compare(primaryOf[a], primaryOf[b])
	})
}

// eventActions holds the scenario action for each verb that has one.
var eventActions = map[string]fault.Do{
	"kill": fault.DoKill, "start": fault.DoRestart, "restart": fault.DoRestart, "stop": fault.DoFreeze,
	"cont": fault.DoResume, "partition": fault.DoPartition, "heal": fault.DoHeal, "failover": fault.DoFailover,
	"replicate": fault.DoReplicate, "add": fault.DoAddNode, "forget": fault.DoForget, "addslots": fault.DoAddSlots,
	"delslots": fault.DoDelSlots, "fix": fault.DoClusterFix, "move": fault.DoMoveSlots,
}

func eventName(i int) string { return fmt.Sprint("action-", i) }

// scenarioText returns a scenario with an event for each action that has one. The events wait to be started.
func scenarioText(s schedule, version string) string {
	var b strings.Builder
	line := func(format string, args ...any) { fmt.Fprintf(&b, format+"\n", args...) }
	line("duration = '1h'\nwarmup = '0s'")
	line("node.costs.pause_rate = '0/s'") // The default pauses describe a cloud node, and not the real cluster.
	line("node.repl_diskless_sync_delay = '%ss'", cmp.Or(s.settings["sync_delay"], "0"))
	line("[cluster]\ngossip = true\nversion = %q\nnode_timeout = %q", version, nodeTimeout)
	line("primaries = %d\nreplicas = [%s]", len(s.replicas), commas(s.replicas))
	line("slots = ['%s']", strings.Join(s.slotRanges(), "', '"))
	for setting, value := range s.clusterSettings() {
		line("%s = %s", setting, value)
	}
	events := slices.DeleteFunc(slices.Concat(s.steps...), func(a action) bool { return eventActions[a.verb()] == "" })
	partition := 0
	for i, a := range events {
		line("[event.%s]\nat = 'never'\ndo = %q", eventName(i), eventActions[a.verb()])
		switch a.verb() {
		case "fix":
		case "heal":
			line("event = %q", eventName(partition))
		case "move":
			line("slots = %q\nnode = %s\ntool = %q", a[1], s.selectors(a[3]), cmp.Or(a[4:].String(), "redis-cli"))
		default:
			line("node = [%s]", s.selectors(a[1]))
		}
		switch verb := a.verb(); {
		case verb == "partition":
			partition = i
		case len(a) != 3:
		case verb == "failover":
			line("mode = %q", a[2])
		case verb == "addslots" || verb == "delslots":
			line("slots = %q", a[2])
		default:
			line("to = %s", s.selectors(a[2]))
		}
	}
	return b.String()
}

// selectors converts a list of node numbers to a list of quoted selectors.
func (s schedule) selectors(nodes string) string {
	shards, primaries := s.shards(), len(s.replicas)
	var all []string
	for _, n := range numbers(nodes) {
		switch {
		case n < primaries:
			all = append(all, fmt.Sprintf("'primary %d'", n))
		case n < len(shards):
			first := primaries + slices.Index(shards[primaries:], shards[n])
			all = append(all, fmt.Sprintf("'replica %d.%d'", shards[n], n-first))
		default:
			all = append(all, fmt.Sprintf("'added %d'", n-len(shards)))
		}
	}
	return strings.Join(all, ", ")
}

func (c *simulatedCluster) perform(d *driver, a action) error {
	c.cl.Faults.Start([]string{eventName(c.events)})
	c.events++
	c.sleep(time.Millisecond)
	if a.verb() == "add" {
		d.register(a.number(1))
	}
	return c.err
}

func (c *simulatedCluster) sleep(d time.Duration) {
	c.err = cmp.Or(c.err, c.cl.RunUntil(c.cl.Sched.Now().Add(d)))
}

func (c *simulatedCluster) address(node int) (host string, port int) {
	return c.Host, c.Port + c.ids[node]
}

func (c *simulatedCluster) send(node int, commands ...string) []string {
	c.conn++
	c.replies, c.closed = nil, false
	apply := func(in gateway.Input) { c.err = cmp.Or(c.err, c.Apply(in)) }
	apply(gateway.Input{Kind: gateway.Open, Conn: c.conn, Node: c.ids[node]})
	for _, command := range commands {
		apply(gateway.NewCommand(c.conn, strings.Fields(command)))
	}
	const poll = 200 * time.Microsecond
	for left := replyTimeout; left > 0 && !c.closed && len(c.replies) < len(commands); left -= poll {
		c.sleep(poll)
	}
	apply(gateway.Input{Kind: gateway.Close, Conn: c.conn})
	return append(c.replies, slices.Repeat([]string{noReply}, len(commands)-len(c.replies))...)
}

// Reply implements [gateway.Output].
func (c *simulatedCluster) Reply(_ int, reply any, _ int) {
	c.replies = append(c.replies, replyText(reply))
}

// Push implements [gateway.Output].
func (c *simulatedCluster) Push(int, resp.Status) {}

// Closed implements [gateway.Output].
func (c *simulatedCluster) Closed(int) { c.closed = true }

// Drive implements [experiment.Outside]. The driver advances the cluster instead.
func (c *simulatedCluster) Drive(context.Context, *cluster.Cluster) error { return nil }
