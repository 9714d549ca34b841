package gossip

import (
	"testing"

	"hotslot/internal/scenario/schema"
	"hotslot/sim"
	"hotslot/sim/slots"
)

// TestReportsMatchReference compares the packed failure reports with a simple map under random
// operations.
func TestReportsMatchReference(t *testing.T) {
	const nodes = 400
	s := newNodes(&Env{Config: schema.Default[Config](), Names: make([]Name, nodes)}, 0)
	for node := range slots.Owner(nodes) {
		s.addNode(node)
	}
	type pair struct{ node, by slots.Owner }
	list := map[pair]millis{}
	draws := sim.NewStream(1, "test/reports")
	most := 0
	for i := range uint64(200_000) {
		d := draws.At(i)
		s.nowMs += millis(d % 3)
		x := pair{slots.Owner(d >> 8 % nodes), slots.Owner(d >> 24 % 60)}
		switch what := d >> 40 % 1000; {
		case what < 700:
			s.addReport(x.node, x.by)
			list[x] = s.nowMs
		case what < 900:
			s.removeReport(x.node, x.by)
			delete(list, x)
		case what < 903:
			s.removeReports(x.node)
			for by := range slots.Owner(60) {
				delete(list, pair{x.node, by})
			}
		case what == 903:
			s.nowMs += millis(d >> 50 % 40_000)
		default:
			want := 0
			for by := range slots.Owner(60) {
				if at, found := list[pair{x.node, by}]; found && at >= s.nowMs-2*s.timeout() {
					want++
				}
			}
			if got := s.countReports(x.node); got != want {
				t.Fatalf("step %d: countReports(%d) = %d, want %d", i, x.node, got, want)
			}
			most = max(most, want)
		}
	}
	if most < 20 || len(s.env.freePages) == 0 {
		t.Errorf("peak of %d reports and %d free pages, want at least 20 and 1", most, len(s.env.freePages))
	}
}
