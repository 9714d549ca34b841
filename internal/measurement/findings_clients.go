package measurement

import (
	"slices"
	"time"

	"github.com/dustin/go-humanize/english"

	"hotslot/result"
	"hotslot/sim"
	"hotslot/sim/meter"
	"hotslot/sim/metrics"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// From which share of the reads on it is told that they find nothing, and from which share of a
// thread on that it takes up connections.
const (
	manyMisses = 0.2
	manyDials  = 0.1
)

// missingKeys finds reads that are misses.
func (m *Run) missingKeys() []result.Finding {
	share := ratio(m.total(func(l *meter.Usage) float64 { return float64(l.Misses) }), sum(m.nodes(m.lookups)))
	if share < manyMisses {
		return nil
	}
	return []result.Finding{finding("missing-keys", "cluster", share, "%.0f%% of the reads are misses", 100*share)}
}

// connectionStorm finds clients that open connections faster than a node accepts them. Each costs the main thread an
// accept and a HELLO.
func (m *Run) connectionStorm() []result.Finding {
	costs := &m.cl.Config.Costs
	each := costs.Accept + costs.Read + costs.Commands[wire.HELLO].Base + costs.Write
	most := m.connectsPeak()
	if most*each.Seconds() < manyDials {
		return nil
	}
	return []result.Finding{finding("connection-storm", "clients", most,
		"clients open up to %.0f connections a second; a node accepts %.0f at most",
		most, 1/each.Seconds())}
}

// tooFewReplicas finds a primary that serves when the run ends, and has fewer running replicas than writes wait for.
func (m *Run) tooFewReplicas() []result.Finding {
	wanted := 0
	for _, d := range m.cl.Config.Demands {
		wanted = max(wanted, int(d.Acks))
	}
	replicas := map[slots.Owner]int{} // by primary; looked up, never walked
	for i, n := range m.cl.Nodes {
		if n.Up() && int(n.PrimaryOf()) != i {
			replicas[n.PrimaryOf()]++
		}
	}
	for i, n := range m.cl.Nodes {
		if has := replicas[slots.Owner(i)]; has < wanted && n.Serving() && m.usage(i).Commands > 0 && m.slotsOf(i) > 0 {
			who := m.cl.NodeName(i)
			return []result.Finding{finding("too-few-replicas", who, float64(has),
				"writes wait for %s (WAIT), and %s has %d when the run ends", english.Plural(wanted, "replica", ""), who, has)}
		}
	}
	return nil
}

// refusedClients finds nodes that have refused connections.
func (m *Run) refusedClients() []result.Finding {
	rejected := m.nodes(m.rejected)
	most := slices.Max(rejected)
	if most == 0 {
		return nil
	}
	who := m.cl.NodeName(slices.Index(rejected, most))
	return []result.Finding{finding("maxclients", who, most,
		"%s refused %.0f connections: max number of clients reached (node.maxclients = %d)", who, most,
		m.cl.Net.Clients.Limit())}
}

// rejected returns how many connections a node has refused.
func (m *Run) rejected(i int) float64 {
	return float64(m.usage(i).Rejected + m.cl.Net.Clients.Refused(m.cl.Nodes[i].ID()))
}

// connectsPeak returns the connection attempts in the worst second of the measured time.
func (m *Run) connectsPeak() float64 {
	r, _ := m.cl.Caller.Connects()
	if r == nil {
		return 0
	}
	return busiest(r, r.From, max(1, time.Second/r.Bucket)*r.Bucket)
}

// busiest returns the rate at which operations of a recorder began in the busiest time of a length, in whole buckets.
func busiest(r *metrics.Recorder, from sim.Time, length time.Duration) float64 {
	most := uint64(0)
	for begin := from - from%sim.Time(r.Bucket); begin < r.To; begin = begin.Add(r.Bucket) {
		most = max(most, begun(r, begin, begin.Add(length)))
	}
	return float64(most) / length.Seconds()
}

// unfinished finds operations, queues and lists that still wait or grow at the end of the run.
func (m *Run) unfinished() []result.Finding {
	var found []result.Finding
	if n := m.all.Failed[wire.Unanswered]; n > 0 {
		longest := time.Duration(0)
		m.all.unanswered(0, sim.Never, func(waited time.Duration) { longest = max(longest, waited) })
		why := ""
		if c := &m.cl.Config.Client; c.Deadline > 0 {
			why = "; client.deadline ends them after " + length(c.Deadline)
		} else if c.Timeout == 0 {
			why = "; client.timeout is 0, so they never time out"
		}
		found = append(found, finding("unanswered", "clients", float64(n),
			"%s unanswered when the run ends, after up to %s%s", pluralIs(int(n), "operation"), length(longest), why))
	}
	if n := m.growingQueue(); n > 0 {
		oldest, _ := m.cl.Client.LocalCache.Waited()
		found = append(found, finding("growing-queue", "clients", float64(n),
			"%s not sent when the run ends, the oldest after %s: "+
				"queue_rate is below the offered load", pluralIs(n, "buffered write"), length(oldest)))
	}
	if m.growing(m.cl.Listed, m.all.Ops[wire.WriteOp]) > 0 {
		longest, elements := m.cl.Nodes[0].DB().LongestList()
		found = append(found, finding("growing-list", "lists", float64(elements),
			"lists grow because more is pushed than taken: the longest, %s, has %d elements when the run ends",
			m.cl.Config.Keys.Name(longest), elements))
	}
	return found
}

// samplerFindings compares the hottest key by the samplers of the clients with the truth.
func (m *Run) samplerFindings() []result.Finding {
	called, _ := m.cl.Client.Samplers.Sampled(1)
	if len(called) == 0 {
		return nil
	}
	c, name := called[0], m.cl.Config.Keys.Name(called[0].Key)
	return []result.Finding{finding("client-sampler", "key "+name, c.Seen,
		"by the sampling of the clients, %s is the hottest key with %.1f%%; it has %.1f%%",
		name, 100*c.Seen, 100*c.Truth)}
}
