package bench

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/gomodule/redigo/redis"

	"hotslot/internal/text"
)

// checkIdle returns an error unless the INFO of n shows that it has no subscribers, waiting consumers or
// keys. Once the benchmark has written its own keys, it ignores those in database 0.
func (c *cluster) checkIdle(n *node, fields info) error {
	outcome := "nothing was written"
	if c.hasWritten {
		outcome = "the benchmark stopped"
	}
	if _, ok := fields["# Keyspace"]; !ok || fields["loading"] == "1" {
		return fmt.Errorf("%s does not show whether it holds keys. Use an empty test cluster", n.addr)
	}
	for name, value := range fields {
		var db, keys int
		_, err := fmt.Sscanf(name+":"+value, "db%d:keys=%d", &db, &keys)
		if err == nil && keys > 0 && (db > 0 || !c.hasWritten) {
			return fmt.Errorf("%s holds %s in database %d, so %s. Use an empty test cluster. "+
				"To remove only the keys of a benchmark that was killed, run: simulate bench --clean URL",
				n.addr, text.Plural(keys, "key"), db, outcome)
		}
	}
	for _, name := range []string{"pubsub_channels", "pubsub_patterns", "pubsubshard_channels", "blocked_clients"} {
		if fields.number(name) > 0 {
			return fmt.Errorf("%s is in use (%s is %.0f), so %s. Use an idle test cluster",
				n.addr, name, fields.number(name), outcome)
		}
	}
	return nil
}

// checkStillIdle returns an error if another client has started to use the cluster. Call it between
// measurements, because it would disturb one.
func (c *cluster) checkStillIdle(ctx context.Context) error {
	for _, n := range c.nodes {
		fields, err := c.info(ctx, n, "default")
		if err == nil {
			err = c.checkIdle(n, fields)
		}
		if err == nil && c.hasWritten && !n.isReplica {
			err = c.checkPrefix(ctx, n)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// checkPrefix returns an error if it finds a key on n without c.prefix. To bound its time, it reads about
// 10,000 keys, and the next call continues after them.
func (c *cluster) checkPrefix(ctx context.Context, n *node) error {
	conn, err := c.admin(ctx, n)
	if err != nil {
		return err
	}
	keys, next, err := conn.scan(n.cursor, "COUNT", 10_000)
	if err != nil {
		return err
	}
	n.cursor = next
	if slices.ContainsFunc(keys, func(key string) bool { return !strings.HasPrefix(key, c.prefix) }) {
		return fmt.Errorf("another client has written to %s, so the benchmark stopped. Use an idle test cluster",
			n.addr)
	}
	return nil
}

// checkNoEviction returns an error if the INFO of n shows that it may evict keys.
//
// No estimate of the benchmark's memory could rule out evictions: the buffers of clients and replicas count too, and
// a node can fill up between two checks. With noeviction, a full node rejects a write, which ends the benchmark.
func (n *node) checkNoEviction(fields info) error {
	policy := cmp.Or(fields["maxmemory_policy"], "unknown")
	if fields["maxmemory"] == "0" || policy == "noeviction" {
		return nil
	}
	return fmt.Errorf("%s could evict other clients' keys, because its maxmemory-policy is %s. "+
		"On every node, run: CONFIG SET maxmemory-policy noeviction", n.addr, text.Key(policy))
}

// The shares of a node's maxmemory and of a machine's memory that may be in use. The rest of the
// latter is for fragmentation, forks, other processes and the growth between two checks.
const maxNodeMemory, maxMachineMemory = 0.9, 0.5

// checkMemory returns an error if a node may evict keys, or if it or its machine has too little memory left after
// each node has grown by the given number of bytes. It takes the INFO of each node.
// Nodes with the same host address share a machine.
func (c *cluster) checkMemory(infos []info, growth float64) error {
	check := func(name string, need, share float64, fields info, field string) error {
		total := fields.number(field)
		if total == 0 || need <= share*total {
			return nil
		}
		return fmt.Errorf("%s needs at least %s, which is over %s of its %s of %s. Use fewer or smaller keys",
			name, text.Bytes.Number(need), text.Percent(share), field, text.Bytes.Number(total))
	}
	onHost := map[string]float64{}
	for i, n := range c.nodes {
		if err := n.checkNoEviction(infos[i]); err != nil {
			return err
		}
		need := infos[i].number("used_memory") + growth
		if err := check(n.addr, need, maxNodeMemory, infos[i], "maxmemory"); err != nil {
			return err
		}
		host, _, _ := net.SplitHostPort(n.addr)
		onHost[host] += need
		if err := check(host, onHost[host], maxMachineMemory, infos[i], "total_system_memory"); err != nil {
			return err
		}
	}
	return nil
}

// memoryInterval is the time between two checks of the memory in use.
const memoryInterval = 250 * time.Millisecond

// watchMemory returns a context that is canceled with the error if [cluster.checkMemory] fails or a node
// does not reply, and a function that ends the checks.
func (c *cluster) watchMemory(parent context.Context) (ctx context.Context, stop func()) {
	ctx, cancel := context.WithCancelCause(parent)
	var watcher sync.WaitGroup
	watcher.Go(func() { cancel(c.pollMemory(ctx)) })
	return ctx, func() {
		cancel(nil)
		watcher.Wait()
	}
}

// pollMemory checks the memory until that fails or ctx ends. It has its own connections, so that it
// does not wait for a long pipeline.
func (c *cluster) pollMemory(ctx context.Context) error {
	conns, err := c.openAll(ctx, c.nodes)
	if err != nil {
		return err
	}
	defer closeAll(conns)
	infos := make([]info, len(conns))
	for {
		for i, conn := range conns {
			reply, err := redis.String(conn.do("INFO", "memory"))
			if err != nil {
				return err
			}
			infos[i] = parseInfo(reply)
		}
		if err := c.checkMemory(infos, 0); err != nil {
			return err
		}
		select {
		case <-time.After(memoryInterval):
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}
