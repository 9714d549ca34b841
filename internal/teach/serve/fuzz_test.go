package serve

import (
	"strings"
	"testing"
	"time"

	"hotslot/internal/run/experiment"
	"hotslot/sim/gateway"
	"hotslot/sim/resp"
)

// replyCounter counts the replies on each connection.
type replyCounter map[int]int

func (c replyCounter) Reply(conn int, reply any, protocol int) {
	c[conn]++
	encode(nil, reply, protocol)
}
func (c replyCounter) Push(int, resp.Status) {}
func (c replyCounter) Closed(int)            {}

// FuzzGateway sends arbitrary bytes through the parser to a small cluster. Every command must get one reply, and
// the run must keep the simulator's invariants. "@N" selects a node and lets time pass, and "idN" is a node's ID.
func FuzzGateway(f *testing.F) {
	for _, seed := range []string{
		"set b 1 px 1\nget b\nmget b {b}1\nincr b\n@0\nttl b\ndel b k:1\nscan 0 match k* count 5 type hash\n" +
			"info all\nmonitor\nhlen h\nmemory usage h\n",
		"@1\ncluster setslot 3300 importing id0\n@0\nset b 1\ncluster setslot 3300 migrating id1\n" +
			"migrate x 2 b 0 10 replace keys b b\n" +
			"cluster getkeysinslot 3300 9\ncluster setslot 3300 node id1\n@1\nasking\nget b\n" +
			"cluster setslot 3300 node id1\n",
		"@2\nreadonly\nget b\ncluster failover takeover\nmulti\ncluster delslots 1\ncluster addslots 1\n" +
			"cluster bumpepoch\nexec\n",
		"config set slowlog-log-slower-than 0\nconfig set maxmemory-policy allkeys-lfu\nobject freq b\n" +
			"slowlog get -1\nlatency histogram\nconfig set latency-monitor-threshold 1\nlatency doctor\n" +
			"latency history command\nlatency reset fork\nlatency help\n" +
			"cluster slot-stats orderby key-count limit 1 asc\n*2\r\n$4\r\necho\r\n$1\r\n\xff\r\n",
		"hello 3 setname a\ncommand\nclient id\nclient list\nrole\ntime\nobject encoding h\nconfig resetstat\n" +
			"config set cluster-slot-stats-enabled yes\ncluster slot-stats orderby cpu-usec\ninfo all\n@2\nrole\n",
	} {
		f.Add(seed)
	}
	session := &Session{File: "fuzz.toml", Gateway: gateway.Config{Host: "x", Port: 1}, Text: `duration = "3s"
warmup = "0s"
cluster = { primaries = 2, replicas = 1, version = "valkey-8.0" }
workload.a = { kind = "keys", keys = "k:%d", count = 10, rate = "100/s", mix = { get = 0.5, set = 0.5 } }
workload.b = { kind = "keys", keys = ["h"], type = "hash", elements = 10, rate = "10/s", mix = { hgetall = 1 } }`}
	s, err := session.Load()
	if err != nil {
		f.Fatal(err)
	}
	f.Fuzz(func(t *testing.T, input string) {
		replies, sent := replyCounter{}, map[int]int{}
		g := gateway.New(session.Gateway, replies)
		cl, err := experiment.Assemble(s, &replayer{gateway: g})
		if err != nil {
			t.Fatal(err)
		}
		g.Attach(cl)
		in := gateway.Input{Kind: gateway.Open}
		for node := range cl.Nodes {
			g.Apply(gateway.Input{Kind: gateway.Open, Conn: node, Node: node})
		}
		readCommands(strings.NewReader(input), func(args []string) bool {
			if word := args[0]; len(word) == 2 && word[0] == '@' {
				in.Conn, in.At = int(word[1])%len(cl.Nodes), in.At.Add(20*time.Millisecond)
				return time.Duration(in.At) < time.Second
			}
			for i, arg := range args {
				if len(arg) == 3 && arg[:2] == "id" {
					args[i] = strings.Fields(
						strings.Split(cl.Nodes[0].GossipState().ClusterNodes(), "\n")[int(arg[2])%len(cl.Nodes)])[0]
				}
			}
			in.Kind, in.Args = gateway.Command, args
			sent[in.Conn]++
			return g.Apply(in) == nil && sent[in.Conn] < 50
		})
		if err := cl.Run(t.Context()); err != nil {
			t.Fatal(err)
		}
		for conn, n := range sent {
			if replies[conn] > n || replies[conn] < n && g.Pending() == 0 && cl.Timeline.Events == nil {
				t.Errorf("%d commands got %d replies", n, replies[conn])
			}
		}
	})
}
