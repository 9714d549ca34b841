package measurement

import (
	"slices"
	"time"

	"github.com/dustin/go-humanize/english"

	"hotslot/result"
	"hotslot/sim"
	"hotslot/sim/meter"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// From which share of the reads on it is told that they find nothing, and from which share of a
// thread on that it takes up connections.
const (
	manyMisses = 0.2
	manyDials  = 0.1
)

// findMisses finds reads that are misses.
func findMisses(r *Run) []result.Finding {
	share := ratio(r.nodes.total(func(l *meter.Usage) float64 { return float64(l.Misses) }), sum(r.nodes.each(r.nodes.lookups)))
	if share < manyMisses {
		return nil
	}
	return []result.Finding{finding("missing-keys", "cluster", share, "%.0f%% of the reads are misses", 100*share)}
}

// findConnectionStorm finds clients that open connections faster than a node accepts them. Each costs the main thread an
// accept and a HELLO.
func findConnectionStorm(r *Run) []result.Finding {
	costs := &r.cl.Config.Costs
	each := costs.Accept + costs.Read + costs.Commands[wire.HELLO].Base + costs.Write
	most := r.clients.peakConnectRate()
	if most*each.Seconds() < manyDials {
		return nil
	}
	return []result.Finding{finding("connection-storm", "clients", most,
		"clients open up to %.0f connections a second; a node accepts %.0f at most",
		most, 1/each.Seconds())}
}

// findTooFewReplicas finds a primary that serves when the run ends, and has fewer running replicas than writes wait for.
func findTooFewReplicas(r *Run) []result.Finding {
	wanted := 0
	for _, d := range r.cl.Config.Demands {
		wanted = max(wanted, int(d.Acks))
	}
	replicas := map[slots.Owner]int{} // by primary; looked up, never walked
	for i, n := range r.cl.Nodes {
		if n.Up() && int(n.PrimaryOf()) != i {
			replicas[n.PrimaryOf()]++
		}
	}
	for i, n := range r.cl.Nodes {
		if has := replicas[slots.Owner(i)]; has < wanted && n.Serving() && r.nodes.usage(i).Commands > 0 && r.owners.slotsOwned(i) > 0 {
			who := r.cl.NodeName(i)
			return []result.Finding{finding("too-few-replicas", who, float64(has),
				"writes wait for %s (WAIT), and %s has %d when the run ends", english.Plural(wanted, "replica", ""), who, has)}
		}
	}
	return nil
}

// findRejectedClients finds nodes that have refused connections.
func findRejectedClients(r *Run) []result.Finding {
	rejected := r.nodes.each(r.nodes.rejectedConns)
	most := slices.Max(rejected)
	if most == 0 {
		return nil
	}
	who := r.cl.NodeName(slices.Index(rejected, most))
	return []result.Finding{finding("maxclients", who, most,
		"%s refused %.0f connections: max number of clients reached (node.maxclients = %d)", who, most,
		r.cl.Net.Clients.Limit())}
}

// findBacklogs finds operations, queues and lists that still wait or grow at the end of the run.
func findBacklogs(r *Run) []result.Finding {
	var found []result.Finding
	if n := r.clients.all.Failed[wire.Unanswered]; n > 0 {
		longest := time.Duration(0)
		r.clients.all.unanswered(0, sim.Never, func(waited time.Duration) { longest = max(longest, waited) })
		why := ""
		if c := &r.cl.Config.Client; c.Deadline > 0 {
			why = "; client.deadline ends them after " + length(c.Deadline)
		} else if c.Timeout == 0 {
			why = "; client.timeout is 0, so they never time out"
		}
		found = append(found, finding("unanswered", "clients", float64(n),
			"%s unanswered when the run ends, after up to %s%s", pluralIs(int(n), "operation"), length(longest), why))
	}
	if n := r.clients.growingWriteQueue(); n > 0 {
		oldest, _ := r.cl.Client.LocalCache.Waited()
		found = append(found, finding("growing-queue", "clients", float64(n),
			"%s not sent when the run ends, the oldest after %s: "+
				"queue_rate is below the offered load", pluralIs(n, "buffered write"), length(oldest)))
	}
	if finalLengthIfGrowing(r.cl, r.cl.Listed, r.clients.all.Ops[wire.WriteOp]) > 0 {
		longest, elements := r.cl.Nodes[0].DB().LongestList()
		found = append(found, finding("growing-list", "lists", float64(elements),
			"lists grow because more is pushed than taken: the longest, %s, has %d elements when the run ends",
			r.cl.Config.Keys.Name(longest), elements))
	}
	return found
}

// findSampledHotKey compares the hottest key by the samplers of the clients with the truth.
func findSampledHotKey(r *Run) []result.Finding {
	called, _ := r.cl.Client.Samplers.Sampled(1)
	if len(called) == 0 {
		return nil
	}
	c, name := called[0], r.cl.Config.Keys.Name(called[0].Key)
	return []result.Finding{finding("client-sampler", "key "+name, c.Seen,
		"by the sampling of the clients, %s is the hottest key with %.1f%%; it has %.1f%%",
		name, 100*c.Seen, 100*c.Truth)}
}
