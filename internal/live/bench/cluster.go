package bench

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"iter"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"hotslot/internal/live/bench/loadgen"
	"hotslot/internal/live/evidence"
	"hotslot/internal/text"
	"hotslot/sim/slots"
)

// A cluster is the real cluster or standalone server under test.
//
// Its topology is read once. A redirection means that the cluster is no longer the one that is
// simulated, so it ends the benchmark like any other error.
type cluster struct {
	endpoint *evidence.Endpoint
	timeout  time.Duration
	prefix   string // starts the name of every key that the benchmark uses
	server   string // product and version

	hasWritten bool // the benchmark may have created keys
	drainer    drainer

	shards [][]*node // each has its primary first
	nodes  []*node
	owners *slots.Table
}

// A node is one real server.
type node struct {
	addr      string
	isReplica bool
	admin     *conn  // nil until [cluster.admin] opens it
	cursor    uint64 // where [cluster.checkPrefix] continues
	removed   int    // keys that [cluster.removeKeysFrom] has found
}

// anyPrefix starts every result of [newPrefix]. The tilde sets it apart from the names that people give to keys.
const anyPrefix = "hotslot~"

// prefixPattern matches the form of a result of [newPrefix] at the start of a key.
var prefixPattern = regexp.MustCompile("^" + anyPrefix + "[A-Z2-7]{6}:")

// isBenchmarkKey reports whether key starts with a prefix that [newPrefix] can return.
func isBenchmarkKey(key string) bool {
	prefix := prefixPattern.FindString(key)
	return prefix != "" && loadgen.KeepsSlots(prefix)
}

// newPrefix returns a random prefix that leaves every key in its hash slot. It is short, because
// it makes every key longer than the scenario says.
func newPrefix() string {
	for {
		if prefix := anyPrefix + rand.Text()[:6] + ":"; loadgen.KeepsSlots(prefix) {
			return prefix
		}
	}
}

// connect reads the topology of the cluster at url, and refuses the cluster unless it is healthy.
func connect(ctx context.Context, url, prefix string, opts evidence.LiveOptions) (*cluster, error) {
	endpoint, err := evidence.Connect(ctx, url, opts)
	if err != nil {
		return nil, err
	}
	c := &cluster{endpoint: endpoint, prefix: prefix, timeout: cmp.Or(opts.Timeout, evidence.DefaultTimeout)}
	c.drainer.timeout = c.timeout
	if err := c.readTopology(ctx); err != nil {
		c.close()
		return nil, err
	}
	return c, nil
}

func (c *cluster) isStandalone() bool { return len(c.endpoint.Nodes) == 0 }

func (c *cluster) readTopology(ctx context.Context) error {
	if c.isStandalone() {
		err := c.addReplicasOf(ctx, c.addNode(c.endpoint.Seed, false))
		c.shards, c.owners = [][]*node{c.nodes}, slots.SingleOwner(0)
		return err
	}
	var primaries []*evidence.Node
	for _, n := range c.endpoint.Nodes {
		if n.Failed || !n.Replica && len(n.Slots) == 0 {
			return fmt.Errorf("%s has failed or serves no slots. Repair it, or remove it from the cluster", n.Address())
		}
		if !n.Replica {
			primaries = append(primaries, n)
		}
	}
	slices.SortFunc(primaries, func(a, b *evidence.Node) int { return cmp.Compare(a.Slots[0].First, b.Slots[0].First) })
	c.owners = slots.SingleOwner(slots.None)
	for i, primary := range primaries {
		shard := []*node{c.addNode(primary.Address(), false)}
		for _, n := range c.endpoint.Nodes {
			if n.Replica && n.PrimaryID == primary.ID {
				shard = append(shard, c.addNode(n.Address(), true))
			}
		}
		c.shards = append(c.shards, shard)
		for slot := range slots.In(primary.Slots...) {
			c.owners[slot] = slots.Owner(i)
		}
	}
	if slot := slices.Index(c.owners[:], slots.None); slot >= 0 {
		return fmt.Errorf("no primary serves slot %d. Assign all slots first", slot)
	}
	return nil
}

// replicaAddress matches the start of a replica's entry in INFO.
var replicaAddress = regexp.MustCompile(`^ip=([^,]+),port=(\d+)`)

// addReplicasOf adds the replicas of a standalone server, and theirs, because they also receive what is written.
func (c *cluster) addReplicasOf(ctx context.Context, n *node) error {
	fields, err := c.info(ctx, n, "replication")
	if err != nil {
		return err
	}
	for i := range int(fields.number("connected_slaves")) {
		match := replicaAddress.FindStringSubmatch(fields[fmt.Sprint("slave", i)])
		if match == nil {
			return fmt.Errorf("%s hides the address of a replica. Use a server without replicas", n.addr)
		}
		addr := match[1] + ":" + match[2]
		if slices.ContainsFunc(c.nodes, func(known *node) bool { return known.addr == addr }) {
			continue
		}
		if err := c.addReplicasOf(ctx, c.addNode(addr, true)); err != nil {
			return fmt.Errorf("cannot check a replica of %s: %w", n.addr, err)
		}
	}
	return nil
}

func (c *cluster) addNode(addr string, isReplica bool) *node {
	n := &node{addr: addr, isReplica: isReplica}
	c.nodes = append(c.nodes, n)
	return n
}

// primaries returns the primary of each shard.
func (c *cluster) primaries() (all []*node) {
	for _, shard := range c.shards {
		all = append(all, shard[0])
	}
	return all
}

func (c *cluster) close() {
	c.closeAdmins()
	c.endpoint.Close()
}

// An info holds the fields of a reply to INFO.
type info map[string]string

// number returns the value of a field, or 0 if it is missing.
func (i info) number(field string) float64 {
	v, _ := strconv.ParseFloat(i[field], 64)
	return v
}

func (c *cluster) info(ctx context.Context, n *node, section string) (info, error) {
	reply, err := c.endpoint.Info(ctx, n.addr, section)
	return parseInfo(reply), err
}

func parseInfo(reply string) info {
	fields := info{}
	for line := range strings.Lines(reply) {
		name, value, _ := strings.Cut(strings.TrimSpace(line), ":")
		fields[name] = value
	}
	return fields
}

// inspect records the version of the nodes. It returns an error unless they are idle, and have memory for an even
// share of the given number of bytes.
func (c *cluster) inspect(ctx context.Context, bytes int64) error {
	var infos []info
	for _, n := range c.nodes {
		fields, err := c.info(ctx, n, "default")
		if err != nil {
			return err
		}
		if err := c.checkIdle(n, fields); err != nil {
			return err
		}
		if c.isStandalone() && !n.isReplica && (fields["role"] != "master" || fields["cluster_enabled"] == "1") {
			return fmt.Errorf("%s is a replica, or hides its cluster. Use a primary that allows CLUSTER NODES", n.addr)
		}
		product := cmp.Or(fields["server_name"], "redis")
		c.server = text.Key(product + " " + fields[product+"_version"])
		infos = append(infos, fields)
	}
	return c.checkMemory(infos, float64(bytes)/float64(len(c.shards)))
}

// cpuSeconds returns the CPU time that the main thread of each node has used, or that of the whole
// process before Redis 6.2. It is 0 for a node that reports neither.
func (c *cluster) cpuSeconds(ctx context.Context, nodes []*node) (used []float64, err error) {
	for _, n := range nodes {
		i, err := c.info(ctx, n, "cpu")
		if err != nil {
			return nil, err
		}
		used = append(used, cmp.Or(i.number("used_cpu_sys_main_thread")+i.number("used_cpu_user_main_thread"),
			i.number("used_cpu_sys")+i.number("used_cpu_user")))
	}
	return used, nil
}

// sendToPrimaries sends commands to the primaries of their slots, in pipelines. It takes a connection to each
// of [cluster.primaries].
func (c *cluster) sendToPrimaries(ctx context.Context, primaries []*conn, commands iter.Seq[loadgen.Command]) error {
	const maxCommands, maxBytes = 1000, 1 << 20
	pending, bytes := make([][]loadgen.Command, len(c.shards)), make([]int, len(c.shards))
	flush := func(shard int) error {
		batch := pending[shard]
		pending[shard], bytes[shard] = nil, 0
		return cmp.Or(primaries[shard].send(batch), ctx.Err())
	}
	for command := range commands {
		shard := int(c.owners[command.Slot])
		pending[shard] = append(pending[shard], command)
		bytes[shard] += len(command.Args[len(command.Args)-1])
		if len(pending[shard]) == maxCommands || bytes[shard] >= maxBytes {
			if err := flush(shard); err != nil {
				return err
			}
		}
	}
	for shard := range pending {
		if err := flush(shard); err != nil {
			return err
		}
	}
	return nil
}

// fill replaces the benchmark's keys with those that the workloads start with, and waits for the replicas.
func (c *cluster) fill(ctx context.Context, all []*loadgen.Workload, seed uint64) error {
	if err := c.removeKeys(); err != nil {
		return err
	}
	primaries, err := c.primaryAdmins(ctx)
	if err != nil {
		return err
	}
	if err := c.sendToPrimaries(ctx, primaries, loadgen.Fill(all, seed)); err != nil {
		return err
	}
	for i, primary := range primaries {
		for _, w := range all {
			if w.Script == "" {
				continue
			}
			if _, err := primary.do("SCRIPT", "LOAD", w.Script); err != nil {
				return err
			}
		}
		waiting := *primary
		waiting.timeout = 2 * c.timeout // A replica that lags is not a lost connection.
		if _, err := waiting.do("WAIT", len(c.shards[i])-1, c.timeout.Milliseconds()); err != nil {
			return err
		}
	}
	return nil
}

// removeKeys removes the keys that start with c.prefix from every node that is a primary now, which after a
// failover may be a former replica. It cannot be interrupted, and continues with the others if a node fails.
func (c *cluster) removeKeys() error {
	ctx := context.Background()
	var errs []error
	for _, n := range c.nodes {
		fields, err := c.info(ctx, n, "replication")
		if err == nil && fields["role"] == "master" {
			err = c.removeKeysFrom(ctx, n)
		}
		errs = append(errs, err)
	}
	return errors.Join(errs...)
}

func (c *cluster) removeKeysFrom(ctx context.Context, n *node) error {
	conn, err := c.admin(ctx, n)
	if err != nil {
		return err
	}
	for cursor := uint64(0); ; {
		keys, next, err := conn.scan(cursor, "MATCH", c.prefix+"*", "COUNT", 1000)
		if err != nil {
			return err
		}
		var commands []loadgen.Command
		for _, key := range keys {
			if isBenchmarkKey(key) {
				commands = append(commands, loadgen.Command{Args: []string{"UNLINK", key}})
			}
		}
		n.removed += len(commands)
		if err := conn.send(commands); err != nil || next == 0 {
			return err
		}
		cursor = next
	}
}

// checkCanRemove returns an error if the user may not remove keys. Call it before creating any.
func (c *cluster) checkCanRemove(ctx context.Context) error {
	var unlinks []loadgen.Command // of one key that does not exist on each primary
	for i := 0; len(unlinks) < len(c.shards); i++ {
		key := c.prefix + strconv.Itoa(i)
		if slot := slots.Of(key); int(c.owners[slot]) == len(unlinks) {
			unlinks = append(unlinks, loadgen.Command{Args: []string{"UNLINK", key}, Slot: slot})
		}
	}
	if err := c.removeKeys(); err != nil {
		return err
	}
	primaries, err := c.primaryAdmins(ctx)
	if err != nil {
		return err
	}
	return c.sendToPrimaries(ctx, primaries, slices.Values(unlinks))
}
