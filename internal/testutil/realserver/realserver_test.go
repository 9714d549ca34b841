package realserver

import (
	"net"
	"strings"
	"testing"

	"hotslot/internal/testutil/tier"
)

func TestStartAvoidsATakenBusPort(t *testing.T) {
	tier.Slow(t)
	Each(t, func(t *testing.T, p Program) {
		taken, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		defer taken.Close()
		_, next, _ := net.SplitHostPort(taken.Addr().String())
		s := p.start(t, func() []string {
			busPort := next
			next = FreePort()
			return []string{"--cluster-enabled", "yes", "--cluster-port", busPort}
		})
		if nodes := s.Text("cluster nodes"); !strings.Contains(nodes, "myself") {
			t.Errorf("CLUSTER NODES = %q, want a line for the node itself", nodes)
		}
	})
}
