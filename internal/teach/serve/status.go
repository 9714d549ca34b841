package serve

import (
	"fmt"
	"slices"
	"sort"
	"strings"
	"time"

	"hotslot/internal/text"
	"hotslot/sim"
	"hotslot/sim/clientstats"
	"hotslot/sim/cluster"
	"hotslot/sim/gateway"
	"hotslot/sim/wire"
)

// A Status describes the last second, as the simulated application saw it.
type Status struct {
	At                time.Duration // simulated time since the warm-up
	Succeeded, Failed uint64        // operations
	P99               time.Duration // of the successful operations
	MisplacedKeys     int           // keys with a copy on a primary that does not own their slot
}

// A Loss counts the application's keys that have lost data. A key counts even if the
// application has written it again.
type Loss struct {
	Deleted  int // deleted or overwritten by an outside client
	Dropped  int // deleted by a primary that lost their slot
	Outdated int // lacking acknowledged writes on the node that serves them, for any reason
}

// Loss returns the data lost since the warm-up. Call it once, after Run has returned.
func (s *Server) Loss() Loss {
	s.cl.Checker.Finish() // Only this finds the lost writes of keys that have been migrated.
	return Loss{len(s.gateway.DeletedKeys), s.gateway.DroppedKeys, s.cl.History.LostKeys - s.lostInWarmup}
}

// StatusInterval is the simulated time between two status lines.
const StatusInterval = 5 * time.Second

// ErrorRate returns the fraction of operations that failed.
func (s Status) ErrorRate() float64 { return float64(s.Failed) / float64(max(1, s.Succeeded+s.Failed)) }

// String returns a line such as "0:05  14,800 ops/s  P99 2.5 ms  errors 0%".
func (s Status) String() string {
	return fmt.Sprintf("%s  %s ops/s  P99 %s  errors %s",
		Clock(s.At), text.Integer(s.Succeeded), text.Seconds(s.P99.Seconds()),
		text.Percent(s.ErrorRate()))
}

// Clock formats a time as minutes and seconds.
func Clock(d time.Duration) string {
	return fmt.Sprintf("%d:%02d", d/time.Minute, d%time.Minute/time.Second)
}

// A statusMeter computes each second's Status from the run's totals, because the time series
// of a long run is too coarse.
type statusMeter struct {
	next    sim.Time               // when the next sample is due
	latency *clientstats.Histogram // totals at the previous sample
	failed  uint64
}

func (m *statusMeter) sample(cl *cluster.Cluster) Status {
	before := m.latency
	latency := clientstats.NewHistogram()
	failed := uint64(0)
	for _, r := range cl.Recorders {
		latency.Add(r.Latency)
		for status := range wire.NumStatuses {
			failed += r.Measured.Failed[status]
		}
	}
	s := Status{At: m.next.Sub(cl.Span.From), Succeeded: latency.Count() - before.Count(), Failed: failed - m.failed}
	s.P99 = time.Microsecond * time.Duration(sort.Search(int(latency.Max().Microseconds()), func(micros int) bool {
		limit := time.Duration(micros) * time.Microsecond
		return latency.CountAbove(limit)-before.CountAbove(limit) <= s.Succeeded/100
	}))
	keys := cl.LocateKeys()
	s.MisplacedKeys = keys.Stranded + keys.Duplicated
	m.next = m.next.Add(time.Second)
	m.latency = latency
	m.failed = failed
	return s
}

// An Action is one step that the user took, such as a reshard.
type Action struct {
	From, To time.Duration // simulated time since the warm-up
	Text     string        // such as "CLUSTER SETSLOT and MIGRATE on 3 nodes (120 commands)"
}

// summarize merges the commands that follow each other within a second into one Action.
func summarize(g *gateway.Gateway, cl *cluster.Cluster) (all []Action) {
	for rest := g.Actions; len(rest) > 0; {
		first, n := rest[0], 1
		for first.Node >= 0 && n < len(rest) && rest[n].Node >= 0 && rest[n].At.Sub(rest[n-1].At) < time.Second {
			n++
		}
		var names []string
		nodes := map[int]bool{}
		for _, a := range rest[:n] {
			nodes[a.Node] = true
			if !slices.Contains(names, a.Name) {
				names = append(names, a.Name)
			}
		}
		description := strings.Join(names, ", ")
		if len(nodes) > 1 {
			description += " on " + text.Plural(len(nodes), "node")
		} else if first.Node >= 0 {
			description += " on " + g.Address(first.Node)
		}
		if n > 1 {
			description += " (" + text.Plural(n, "command") + ")"
		}
		all = append(all, Action{first.At.Sub(cl.Span.From), rest[n-1].At.Sub(cl.Span.From), description})
		rest = rest[n:]
	}
	return all
}
