// Package realserver starts real Redis and Valkey servers for tests that compare the simulator
// with them. $REDIS_SERVERS lists the server programs to use, separated by spaces.
package realserver

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/gomodule/redigo/redis"

	"hotslot/sim/versions"
)

// A Program is an installation of Redis or Valkey.
type Program struct {
	Server, CLI string // commands that start the server and its client
	Version     string // the simulator's name for its version, such as "redis-7.0"
}

// Each runs test as a subtest for each program in $REDIS_SERVERS. It skips t if there is none.
func Each(t *testing.T, test func(*testing.T, Program)) {
	for _, p := range Programs(t) {
		t.Run(p.Version, func(t *testing.T) { test(t, p) })
	}
}

// Programs returns the programs in $REDIS_SERVERS. It skips t if there is none.
func Programs(t *testing.T) (all []Program) {
	t.Helper()
	for _, server := range strings.Fields(os.Getenv("REDIS_SERVERS")) {
		p, err := Identify(server)
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, p)
	}
	if len(all) == 0 {
		t.Skip("needs $REDIS_SERVERS")
	}
	return all
}

// Identify returns the installation that the command server starts, or an error if it does not print a version.
func Identify(server string) (Program, error) {
	out, err := exec.Command(server, "--version").Output()
	m := regexp.MustCompile(`^(\w+) server v=(\d+\.\d+)`).FindStringSubmatch(string(out))
	if m == nil {
		return Program{}, fmt.Errorf("%s --version: %v: %s", server, err, out)
	}
	cli := filepath.Join(filepath.Dir(server), strings.Replace(filepath.Base(server), "-server", "-cli", 1))
	return Program{server, cli, versions.Profile(strings.ToLower(m[1]) + "-" + m[2])}, nil
}

// A Server is a running server. It stops when its test ends.
type Server struct {
	redis.Conn
	Port string
}

// FreePort returns a loopback port that is not in use. It is below the range from which the kernel
// assigns ports, so that no outgoing connection can take it.
func FreePort() string {
	for {
		port := strconv.Itoa(10_000 + rand.IntN(10_000))
		if l, err := net.Listen("tcp", "127.0.0.1:"+port); err == nil {
			l.Close()
			return port
		}
	}
}

// Eventually waits for up to a minute until done returns true.
func Eventually(t *testing.T, what string, done func() bool) {
	t.Helper()
	for end := time.Now().Add(time.Minute); !done(); time.Sleep(20 * time.Millisecond) {
		if time.Now().After(end) {
			t.Fatalf("timed out waiting for %s", what)
		}
	}
}

// Start starts a server with additional arguments.
func (p Program) Start(t *testing.T, args ...string) *Server {
	t.Helper()
	return p.start(t, func() []string { return args })
}

// start starts a server with the result of args. Another process can take a port between [FreePort] and the start,
// so if the server exits, start tries again with a new port and new arguments.
func (p Program) start(t *testing.T, args func() []string) *Server {
	t.Helper()
	const attempts = 5
	var log []byte
	for range attempts {
		port, dir := FreePort(), t.TempDir()
		cmd := exec.Command(p.Server,
			append([]string{"--bind", "127.0.0.1", "--port", port, "--save", "", "--dir", dir}, args()...)...)
		var output bytes.Buffer
		cmd.Stdout, cmd.Stderr, cmd.WaitDelay = &output, &output, time.Second
		if err := cmd.Start(); err != nil {
			t.Fatal(err)
		}
		exited := make(chan struct{})
		go func() {
			_ = cmd.Wait() // returns an error when the process is killed
			close(exited)
		}()
		t.Cleanup(func() {
			_ = cmd.Process.Kill()
			<-exited
		})
		if conn := connect(t, port, cmd.Process.Pid, exited); conn != nil {
			t.Cleanup(func() { conn.Close() })
			return &Server{conn, port}
		}
		log = output.Bytes()
	}
	t.Fatalf("%s exited %d times. Its last output was:\n%s", p.Server, attempts, log)
	return nil
}

// connect returns a connection to the server with the given process ID, or nil if that exits first. It waits for
// a reply, because a server accepts connections before it has opened the port of the cluster bus.
func connect(t *testing.T, port string, pid int, exited <-chan struct{}) (conn redis.Conn) {
	t.Helper()
	Eventually(t, "the server to start", func() bool {
		select {
		case <-exited:
			return true
		default:
		}
		c, err := redis.Dial("tcp", "127.0.0.1:"+port)
		if err != nil {
			return false
		}
		info, err := redis.String(redis.DoWithTimeout(c, 10*time.Second, "info", "server"))
		_, isRefused := errors.AsType[redis.Error](err) // It may require a password.
		if !isRefused && !strings.Contains(info, fmt.Sprintf("process_id:%d\r", pid)) {
			c.Close()
			return false
		}
		conn = c
		return true
	})
	return conn
}

// Text runs a command whose arguments contain no spaces, and returns its reply or error as text.
func (s *Server) Text(command string) string {
	words := strings.Fields(command)
	reply, err := s.Do(words[0], redis.Args{}.AddFlat(words[1:])...)
	if err != nil {
		return err.Error()
	}
	return fmt.Sprintf("%s", reply)
}

// HasSlotStats reports whether the program's version has CLUSTER SLOT-STATS.
func (p Program) HasSlotStats() bool {
	rules, _, _ := versions.Lookup(p.Version)
	return rules.SlotStats
}

// StartCluster is like StartDefaultCluster, but enables slot statistics in the versions that have them.
func (p Program) StartCluster(t *testing.T) []*Server {
	t.Helper()
	if p.HasSlotStats() {
		return p.StartDefaultCluster(t, "--cluster-slot-stats-enabled", "yes")
	}
	return p.StartDefaultCluster(t)
}

// StartDefaultCluster starts two primaries with half of the slots each, followed by a replica of the first.
// Apart from the given arguments, they differ from the defaults only in their addresses and timers.
func (p Program) StartDefaultCluster(t *testing.T, extra ...string) (nodes []*Server) {
	t.Helper()
	var meetFirst string
	for i := range 3 {
		var busPort string
		n := p.start(t, func() []string {
			busPort = FreePort()
			return append([]string{
				"--cluster-enabled",
				"yes",
				"--cluster-port",
				busPort,
				"--repl-diskless-sync-delay",
				"0",
				"--cluster-announce-ip",
				"127.0.0.1",
				"--repl-ping-replica-period",
				"1",
				"--cluster-node-timeout",
				"4000",
			}, extra...)
		})
		nodes = append(nodes, n)
		if i < 2 {
			n.Text(fmt.Sprintf("cluster addslotsrange %d %d", 8192*i, 8192*i+8191))
		}
		if i == 0 {
			meetFirst = "cluster meet 127.0.0.1 " + n.Port + " " + busPort
		}
	}
	for _, n := range nodes[1:] {
		Eventually(t, "a node to meet the first", func() bool {
			known := n.Text("cluster nodes")
			// A node abandons a handshake after the node timeout, which a busy machine can exceed.
			if strings.Count(known, "\n") == 1 {
				n.Text(meetFirst)
			}
			return strings.Contains(known, nodes[0].Text("cluster myid"))
		})
	}
	Eventually(t, "the replica to join", func() bool {
		return nodes[2].Text("cluster replicate "+nodes[0].Text("cluster myid")) == "OK"
	})
	Eventually(t, "the replica to sync", func() bool {
		return strings.Contains(nodes[2].Text("info replication"), "link_status:up")
	})
	for _, n := range nodes {
		Eventually(t, "the cluster to form", func() bool {
			shards := n.Text("cluster shards")
			return strings.Contains(n.Text("cluster info"), "cluster_state:ok") &&
				strings.Count(shards, "online") == 3 && strings.Contains(n.Text("cluster nodes"), "slave")
		})
	}
	return nodes
}
