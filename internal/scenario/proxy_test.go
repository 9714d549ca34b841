package scenario

import (
	"strings"
	"testing"
	"time"

	"hotslot/sim/cache"
	"hotslot/sim/client"
	"hotslot/sim/proxy"
)

// A proxy has its own client settings, independent of the applications'.
func TestProxy(t *testing.T) {
	s := parse(t, `
[client]
processes = 50
timeout   = "1s"
[workload.a]
kind = "counter"
key  = "a"
rate = "1k/s"
[proxy]
pods            = 3
workers         = 8
cores           = 4
connections     = 2
cpu_per_request = "30us"
latency         = "50us"
bandwidth       = "10Gbit/s"
timeout         = "200ms"
split           = "per-node"
[proxy.cache]
entries = 10
`)
	all := &s.Strategies[0].Settings
	if c := all.Client; c.Processes != 50 || c.Timeout != time.Second || c.Connections != 0 || c.Cache.Entries != 0 {
		t.Errorf("the applications' client is %+v", c)
	}
	p := all.Proxy
	if p.Pods != 3 || p.Cores != 4 || p.Bandwidth != 1_250_000_000 || p.Assign != proxy.Even ||
		p.Timeout != 200*time.Millisecond || p.Split != client.SplitNode || p.Cache.Entries != 10 ||
		p.Cache.Policy != cache.LRU {
		t.Errorf("the proxy is %+v", p)
	}
	if own := p.ClientConfig(&all.Client); own.Processes != 24 || !own.Pipelined || own.Connections != 2 {
		t.Errorf("the proxy's client is %+v", own)
	}
}

func TestProxyErrors(t *testing.T) {
	event := func(do, node string) string {
		return "proxy.pods = 1\n[event.x]\nat = \"1s\"\ndo = \"" + do + "\"\nnode = \"" + node + "\""
	}
	for text, want := range map[string]string{
		"[proxy]\npods = -1":                     "proxy.pods: -1 is out of range",
		"[proxy]\npods = 1\nworkers = 0":         "proxy.workers: 0 is out of range",
		"[proxy]\npods = 100\nworkers = 101":     "proxy.workers: 10100 workers across all pods",
		"[proxy]\npod = 1":                       `Did you mean proxy.pods`,
		"[proxy]\nassign = \"evn\"":              `Did you mean "even"`,
		"[proxy]\npods = 1\nlibrary = \"jedis\"": "proxy.library: unknown setting. Did you mean client.library",
		"[proxy]\npods = 1\nread_from = \"x\"":   "proxy.read_from: unknown value",
		"[network]\nhop = \"1ms\"":               "network.hop: unknown setting",
		"proxy.pods = 1\nclient.cache = { entries = 9, invalidate = \"tracking\" }": "nodes cannot track " +
			"clients behind a proxy",
		event("kill", "proxy 0"):         `event.x.do: this action cannot target a proxy`,
		event("crash-client", "proxy 1"): "proxy 1 does not exist",
		event("partition", "client 0"):   "applications connect to the proxies",
		event("partition", "clients") +
			"\nfrom = \"proxy 0\"": "event.x.do: clients and proxies can only be cut off from nodes",
	} {
		_, err := Parse("x", []byte("cluster.gossip = true\n"+text+"\n"), Options{})
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v; want %s", text, err, want)
		}
	}
}
