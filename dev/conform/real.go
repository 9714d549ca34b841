package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/gomodule/redigo/redis"

	"hotslot/internal/testutil/realserver"
)

// A realCluster is a backend of server processes. Each has its own loopback address, so that a firewall rule can
// drop the packets between two groups.
type realCluster struct {
	program   realserver.Program
	schedule  schedule
	subnet    int // 1 to 254; distinguishes the clusters that run at the same time
	dir       string
	processes map[int]*exec.Cmd
}

// run forms the cluster, applies its schedule and returns the result. Empty steps are chosen with rng.
func (c *realCluster) run(rng *rand.Rand) (record, error) {
	c.processes = map[int]*exec.Cmd{}
	defer func() {
		for n := range c.processes {
			c.terminate(n, syscall.SIGKILL)
		}
	}()
	if err := c.create(); err != nil {
		return record{}, err
	}
	d := newDriver(c, c.schedule)
	steps := c.schedule.steps
	for i := range steps {
		if steps[i] == nil {
			steps[i] = d.choose(rng)
		}
		if err := d.step(steps[i]); err != nil {
			return record{}, err
		}
	}
	final, settled := d.finish()
	return record{Version: c.program.Version, Schedule: c.schedule, Unsettled: !settled, Outcome: final}, nil
}

func (c *realCluster) sleep(d time.Duration) { time.Sleep(d) }

func (c *realCluster) address(node int) (host string, port int) {
	return fmt.Sprintf("127.%d.0.%d", c.subnet, node+1), firstPort + node
}

func (c *realCluster) hostPort(node int) string {
	host, port := c.address(node)
	return net.JoinHostPort(host, fmt.Sprint(port))
}

func (c *realCluster) send(node int, commands ...string) []string {
	replies := slices.Repeat([]string{noReply}, len(commands))
	conn, err := redis.Dial("tcp", c.hostPort(node), redis.DialReadTimeout(replyTimeout))
	if err != nil {
		return replies
	}
	defer conn.Close()
	for _, command := range commands {
		words := strings.Fields(command)
		_ = conn.Send(words[0], redis.Args{}.AddFlat(words[1:])...) // After an error, Do returns no replies.
	}
	values, _ := redis.Values(conn.Do(""))
	for i, value := range values {
		replies[i] = replyText(value)
	}
	return replies
}

// waitFor polls done for up to 40 s.
func waitFor(what string, interval time.Duration, done func() bool) error {
	for end := time.Now().Add(40 * time.Second); !done(); time.Sleep(interval) {
		if time.Now().After(end) {
			return errors.New("timed out waiting for " + what)
		}
	}
	return nil
}

// launch starts a node's process without any data, and waits until it answers.
func (c *realCluster) launch(node int) error {
	host, port := c.address(node)
	name := fmt.Sprint(node)
	args := []string{"--bind", host, "--bind-source-addr", host, "--port", fmt.Sprint(port), "--protected-mode", "no",
		"--dir", c.dir, "--logfile", name + ".log", "--save", "", "--dbfilename", name + ".rdb",
		"--cluster-enabled", "yes", "--cluster-config-file", name + ".conf",
		"--cluster-node-timeout", fmt.Sprint(nodeTimeout.Milliseconds()),
		"--repl-diskless-sync-delay", cmp.Or(c.schedule.settings["sync_delay"], "0")}
	spelling := strings.NewReplacer("_", "-", "true", "yes", "false", "no")
	for setting, value := range c.schedule.clusterSettings() {
		args = append(args, "--cluster-"+spelling.Replace(setting), spelling.Replace(value))
	}
	// A full resync leaves a snapshot behind, whereas a simulated node restarts empty.
	if err := os.RemoveAll(filepath.Join(c.dir, name+".rdb")); err != nil {
		return err
	}
	cmd := exec.Command(c.program.Server, args...)
	if err := cmd.Start(); err != nil {
		return err
	}
	c.processes[node] = cmd
	return waitFor("node "+name+" to start", 20*time.Millisecond, func() bool {
		return c.send(node, "PING")[0] == "PONG"
	})
}

// terminate sends a signal to a node's process, unless it has already exited, and waits for it to exit.
func (c *realCluster) terminate(node int, signal os.Signal) {
	cmd := c.processes[node]
	_ = cmd.Process.Signal(signal)
	_ = cmd.Process.Signal(syscall.SIGCONT)
	_ = cmd.Wait()
}

func (c *realCluster) meet(node, peer int) {
	host, port := c.address(peer)
	c.send(node, fmt.Sprint("CLUSTER MEET ", host, " ", port))
}

// create forms the cluster with the epochs that redis-cli --cluster create assigns.
func (c *realCluster) create() error {
	if err := c.partition(nil, nil); err != nil {
		return err
	}
	shards, ranges := c.schedule.shards(), c.schedule.slotRanges()
	for n := range shards {
		if err := c.launch(n); err != nil {
			return err
		}
		c.send(n, fmt.Sprint("CLUSTER SET-CONFIG-EPOCH ", n+1))
		if n < len(ranges) {
			c.send(n, "CLUSTER ADDSLOTSRANGE "+strings.NewReplacer("-", " ", ",", " ").Replace(ranges[n]))
		}
		if n > 0 {
			c.meet(n, 0)
		}
	}
	if err := c.waitForRoles("master", len(shards)); err != nil {
		return err
	}
	for n := len(ranges); n < len(shards); n++ {
		c.send(n, "CLUSTER REPLICATE "+c.send(shards[n], "CLUSTER MYID")[0])
	}
	return c.waitForRoles("slave", len(shards)-len(ranges))
}

// waitForRoles waits until every node is healthy and knows count nodes with the given role.
func (c *realCluster) waitForRoles(role string, count int) error {
	return waitFor("the cluster to form", 300*time.Millisecond, func() bool {
		for n := range c.processes {
			replies := c.send(n, "CLUSTER NODES", "CLUSTER INFO", "INFO replication")
			healthy := strings.Contains(replies[1], "state:ok") && !strings.Contains(replies[2], "link_status:down")
			if !healthy || strings.Count(replies[0], role) != count {
				return false
			}
		}
		return true
	})
}

// partition replaces the cluster's firewall rules with ones that drop all packets between two groups of nodes.
func (c *realCluster) partition(side, others []int) error {
	table := fmt.Sprint("ip cluster", c.subnet)
	script := fmt.Sprintf("table %s { chain in { type filter hook input priority 0; }; }; flush table %[1]s;", table)
	for _, a := range side {
		for _, b := range others {
			hostA, _ := c.address(a)
			hostB, _ := c.address(b)
			script += fmt.Sprintf("add rule %s in ip saddr %s ip daddr %s drop;", table, hostA, hostB)
			script += fmt.Sprintf("add rule %s in ip saddr %s ip daddr %s drop;", table, hostB, hostA)
		}
	}
	if out, err := exec.Command("nft", script).CombinedOutput(); err != nil {
		return fmt.Errorf("nft: %w: %s", err, out)
	}
	return nil
}

func (c *realCluster) perform(d *driver, a action) error {
	switch a.verb() {
	case "kill":
		c.terminate(a.number(1), syscall.SIGKILL)
	case "start", "restart":
		c.terminate(a.number(1), syscall.SIGTERM)
		return c.launch(a.number(1))
	case "stop":
		return c.processes[a.number(1)].Process.Signal(syscall.SIGSTOP)
	case "cont":
		return c.processes[a.number(1)].Process.Signal(syscall.SIGCONT)
	case "partition", "heal":
		all := slices.Concat(d.nodes(running), d.nodes(stopped), d.nodes(dead))
		return c.partition(d.cutOff, without(all, d.cutOff...))
	case "add":
		return c.add(d, a)
	case "failover", "addslots", "delslots":
		d.call(a.number(1), "CLUSTER %s %s", a.verb(), a[2:])
	case "replicate", "forget":
		for _, n := range numbers(a[1]) {
			d.call(n, "CLUSTER %s @%s", a.verb(), a[2])
		}
	case "move":
		c.move(d, a.number(1), a.number(2), a.number(3), slices.Contains(a, "atomic"))
	case "fix":
		return c.fix(d.nodes(running)[0])
	}
	return nil
}

func (c *realCluster) add(d *driver, a action) error {
	node, primaries := a.number(1), d.primaries()
	if err := c.launch(node); err != nil {
		return err
	}
	d.register(node)
	if len(primaries) > 0 {
		c.meet(node, primaries[0])
	}
	if len(a) == 2 {
		return nil
	}
	return waitFor("the new node to learn of its primary", 100*time.Millisecond, func() bool {
		return !strings.Contains(d.call(node, "CLUSTER REPLICATE @%s", a[2]), "Unknown")
	})
}

func (c *realCluster) move(d *driver, slot, source, target int, atomic bool) {
	if atomic { // A server knows only one of these commands.
		d.call(source, "CLUSTER MIGRATESLOTS SLOTSRANGE %d %d NODE @%d", slot, slot, target)
		d.call(target, "CLUSTER MIGRATION IMPORT %d %d", slot, slot)
		return
	}
	const complete = "imabts"
	if replies := d.migrate(slot, source, target, complete); len(replies) == len(complete) {
		for _, n := range without(d.primaries(), source, target) {
			d.call(n, "CLUSTER SETSLOT %d NODE @%d", slot, target)
		}
	}
}

// fix runs redis-cli --cluster fix. Whether it succeeded shows in the outcome.
func (c *realCluster) fix(node int) error {
	ctx, cancel := context.WithTimeout(context.Background(), 30*time.Second)
	defer cancel()
	cmd := exec.CommandContext(ctx, c.program.CLI, "--cluster", "fix", c.hostPort(node))
	cmd.Stdin = strings.NewReader(strings.Repeat("yes\n", 9))
	out, err := cmd.CombinedOutput()
	if cmd.ProcessState == nil {
		return err
	}
	return os.WriteFile(filepath.Join(c.dir, "fix.log"), out, 0o644)
}
