package bench

import (
	"strings"
	"testing"
)

func TestNodesShareTheMemoryOfTheirHost(t *testing.T) {
	fields := parseInfo("used_memory:100\r\nmaxmemory:0\r\ntotal_system_memory:1000\r\n")
	check := func(replica string) error {
		c := &cluster{nodes: []*node{{addr: "a:1"}, {addr: replica, isReplica: true}}}
		return c.checkMemory([]info{fields, fields}, 200)
	}
	if err := check("b:1"); err != nil {
		t.Errorf("on two hosts: %v", err)
	}
	if err := check("a:2"); err == nil || !strings.HasPrefix(err.Error(), "a needs at least 600 B") {
		t.Errorf("on one host, got %v, want an error about 600 B", err)
	}
}
