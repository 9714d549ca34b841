package main

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"slices"
	"strings"
	"time"

	"github.com/gomodule/redigo/redis"

	"hotslot/internal/testutil/realserver"
	"hotslot/sim/slots"
)

// firstSlots divides the slots among the primaries as redis-cli --cluster create does.
var firstSlots = [primaries + 1]int{0, 5461, 10923, slots.Count}

func primaryOf(key string) int {
	return slices.IndexFunc(firstSlots[1:], func(end int) bool { return int(slots.Of(key)) < end })
}

// A realCluster is a cluster of server processes, which runs one case after another. After an error, its methods send
// nothing more.
type realCluster struct {
	dir        string
	processes  []*exec.Cmd
	admin, app [nodes]redis.Conn // for the tester's own commands, and for those of the case
	bytes      byteCounts        // of the app connections
	err        error             // the first error
}

type byteCounts struct{ written, read int64 }

type countingConn struct {
	net.Conn
	*byteCounts
}

func (c countingConn) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	c.read += int64(n)
	return n, err
}

func (c countingConn) Write(p []byte) (int, error) {
	n, err := c.Conn.Write(p)
	c.written += int64(n)
	return n, err
}

// serverOptions keep pings out of the replication stream, and histograms out of the memory. The tester's values would
// compress far better than real ones.
const serverOptions = `--bind 127.0.0.1 --cluster-enabled yes --cluster-allow-replica-migration no
	--cluster-node-timeout 2000 --cluster-replica-no-failover yes
	--repl-diskless-sync-delay 0 --repl-ping-replica-period 100000 --repl-timeout 200000 --latency-tracking no
	--slowlog-log-slower-than -1 --enable-debug-command yes --rdbcompression no`

// startCluster starts an empty cluster. The caller must stop it.
func startCluster(p realserver.Program) (*realCluster, error) {
	c := &realCluster{}
	c.dir, c.err = os.MkdirTemp("", "counts")
	for n := range nodes {
		port, busPort := c.launch(p, n)
		c.do(n, "DEBUG REPLYBUFFER RESIZING 0") // so that a reply to INFO allocates nothing
		c.do(n, "CLUSTER SET-CONFIG-EPOCH %d", n+1)
		if n < primaries {
			c.do(n, "CLUSTER ADDSLOTSRANGE %d %d", firstSlots[n], firstSlots[n+1]-1)
		}
		for peer := range n {
			c.do(peer, "CLUSTER MEET 127.0.0.1 %s %s", port, busPort)
		}
	}
	for n := range primaries {
		id := c.do(n, "CLUSTER MYID")
		c.waitForText(primaries+n, "CLUSTER NODES", id)
		c.do(primaries+n, "CLUSTER REPLICATE %s", id)
		c.pipeline(c.app[primaries+n], words("READONLY"))
	}
	for n := range nodes {
		c.waitForText(n, "CLUSTER INFO", "cluster_state:ok")
		c.do(n, "CONFIG SET cluster-node-timeout 60000") // The short one only makes the cluster form sooner.
	}
	for n := range primaries {
		c.waitForText(primaries+n, "INFO replication", "link_status:up")
		c.flush(n) // The first write adds a SELECT to the stream.
	}
	if !strings.Contains(c.do(0, "INFO memory"), "mem_allocator:jemalloc") {
		c.fail(errors.New("the server does not use jemalloc, whose sizes the simulator models"))
	}
	if c.err != nil {
		c.stop()
		return nil, fmt.Errorf("%s: %w", p.Server, c.err)
	}
	return c, nil
}

// launch starts a node, connects to it, and returns its ports.
func (c *realCluster) launch(p realserver.Program, node int) (port, busPort string) {
	for port == busPort {
		port, busPort = realserver.FreePort(), realserver.FreePort()
	}
	args := words("%s --port %s --cluster-port %s --cluster-config-file %[2]s.conf --dbfilename %[2]s.rdb",
		serverOptions, port, busPort)
	cmd := exec.Command(p.Server, append(args, "--dir", c.dir, "--save", "")...)
	if c.err == nil {
		c.err = cmd.Start()
	}
	if c.err == nil {
		c.processes = append(c.processes, cmd)
	}
	c.admin[node] = c.dial(port, new(byteCounts))
	c.app[node] = c.dial(port, &c.bytes)
	return port, busPort
}

func (c *realCluster) dial(port string, counts *byteCounts) (conn redis.Conn) {
	c.waitFor("a server to start", func() bool {
		if socket, err := net.Dial("tcp", "127.0.0.1:"+port); err == nil {
			conn = redis.NewConn(countingConn{socket, counts}, time.Minute, time.Minute)
		}
		return conn != nil
	})
	return conn
}

func (c *realCluster) stop() {
	for _, conn := range slices.Concat(c.admin[:], c.app[:]) {
		if conn != nil {
			conn.Close()
		}
	}
	for _, cmd := range c.processes {
		_ = cmd.Process.Kill()
		_ = cmd.Wait() // returns an error when the process is killed
	}
	os.RemoveAll(c.dir)
}

func (c *realCluster) fail(err error) { c.err = cmp.Or(c.err, err) }

// pipeline sends commands and returns a reply for each, which may be a [redis.Error].
func (c *realCluster) pipeline(conn redis.Conn, commands ...[]string) []any {
	replies := make([]any, len(commands))
	if c.err != nil || len(commands) == 0 {
		return replies
	}
	for _, args := range commands {
		c.fail(conn.Send(args[0], redis.Args{}.AddFlat(args[1:])...))
	}
	received, err := redis.Values(conn.Do(""))
	c.fail(err)
	copy(replies, received)
	return replies
}

// doAll sends commands of the tester, which must succeed, and returns the last reply.
func (c *realCluster) doAll(node int, commands ...[]string) (last any) {
	for i, reply := range c.pipeline(c.admin[node], commands...) {
		if err, ok := reply.(redis.Error); ok {
			c.fail(fmt.Errorf("%.80s: %w", strings.Join(commands[i], " "), err))
		}
		last = reply
	}
	return last
}

// do is like doAll for one command, and returns its reply as text.
func (c *realCluster) do(node int, format string, args ...any) string {
	return fmt.Sprintf("%s", c.doAll(node, words(format, args...)))
}

// waitFor polls done for up to a minute.
func (c *realCluster) waitFor(what string, done func() bool) {
	for start := time.Now(); c.err == nil && !done(); time.Sleep(time.Since(start) / 10) {
		if time.Since(start) > time.Minute {
			c.fail(errors.New("timed out waiting for " + what))
		}
	}
}

func (c *realCluster) waitForText(node int, query, text string) {
	c.waitFor(text+" in "+query, func() bool { return strings.Contains(c.do(node, "%s", query), text) })
}

// sync waits until the replica of a primary has applied all writes, and returns their offset. Unlike WAIT, it adds
// nothing to the stream.
func (c *realCluster) sync(primary int) int64 {
	offsetOf := func(node int) int64 { return parseInfo(c.do(node, "INFO replication"))["master_repl_offset"] }
	offset := offsetOf(primary)
	c.waitFor("a replica", func() bool { return offsetOf(primaries+primary) >= offset })
	return offset
}

// flush deletes the keys of a primary, and returns by how much that lowers used_memory. Unlike MEMORY USAGE, this
// is exact, and includes the server's tables of keys and TTLs.
func (c *realCluster) flush(primary int) int64 {
	query := words("INFO memory")
	replies, err := redis.Strings(c.doAll(primary, transaction(query, words("FLUSHALL SYNC"), query)...), nil)
	if err != nil {
		c.fail(err)
		return 0
	}
	return max(0, parseInfo(replies[0])["used_memory"]-parseInfo(replies[2])["used_memory"])
}
