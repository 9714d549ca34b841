package collect

import (
	"time"

	"hotslot/result"
	"hotslot/sim"
	"hotslot/sim/cluster"
	"hotslot/sim/serverstats"
)

// A Link is one direction of a network interface with limited bandwidth.
type Link struct {
	Host      result.Ref // a node or a client process
	Replies   bool       // it carries replies rather than requests
	Bandwidth float64    // in bytes per second
	Share     float64    // approximate share of all operations that use it

	// Utilization covers the whole run in equal steps. For a client, it is one mean value.
	Utilization []float64
}

// Bytes returns the size of each of w's messages on l.
func (l Link) Bytes(w *Work) float64 {
	if l.Replies {
		return float64(w.Out)
	}
	return float64(w.In)
}

// Links returns the links of the nodes and of the client processes.
func (r *Run) Links() (all []Link) {
	c, commands := &r.cl.Config, sum(r.nodes.each(r.nodes.commands))
	for _, replies := range []bool{true, false} {
		for i := range r.cl.Nodes {
			if len(r.cl.NICSamples) > 0 {
				all = append(all, Link{
					Host:        r.nodeRef(i),
					Replies:     replies,
					Bandwidth:   float64(c.Network.NodeBandwidth),
					Share:       ratio(r.nodes.commands(i), commands),
					Utilization: NICSeries(r.cl, i, replies),
				})
			}
		}
		for process := 0; process < c.Client.Processes && c.Network.ClientBandwidth > 0 &&
			r.cl.Proxy == nil; process++ {
			busy, in := r.cl.Net.Hosts.BusyTime(sim.ActorID(r.cl.Shape.Hosts() + process))
			if replies {
				busy = in
			}
			all = append(all, Link{
				Host:        r.clientRef(process),
				Replies:     replies,
				Bandwidth:   float64(c.Network.ClientBandwidth),
				Share:       r.shareOfProcess(process),
				Utilization: []float64{min(1, busy.Seconds()/MeasuredSeconds(r.cl))},
			})
		}
	}
	return all
}

// busiestLinks returns [result.Series.NIC] and [result.Client.NIC].
func (r *Run) busiestLinks() (nodes []float64, client float64) {
	span := &r.cl.Span
	for _, l := range r.Links() {
		if l.Host.Kind == result.ClientRef {
			client = max(client, l.Utilization[0])
			continue
		}
		if nodes == nil {
			nodes = make([]float64, span.Buckets())
		}
		step := time.Duration(span.To) / time.Duration(len(l.Utilization))
		for k, utilization := range l.Utilization {
			from := time.Duration(k) * step
			for b := from / span.Bucket; b*span.Bucket < from+step; b++ {
				nodes[b] = max(nodes[b], utilization)
			}
		}
	}
	return nodes, client
}

// OtherTraffic returns the share of the traffic on a node's link that is neither a request nor a
// reply, and the work that causes most of it.
func (r *Run) OtherTraffic(l Link) (serverstats.Category, float64) {
	usage, work := r.nodes.usage(l.Host.ID), r.Work(l.Host.ID)
	total := float64(usage.BytesIn)
	bus := 0.0
	commands := 0.0
	if l.Replies {
		total, bus = float64(usage.BytesOut), float64(usage.Bus.BytesOut)
	} else if total < l.Bandwidth*mean(l.Utilization)*MeasuredSeconds(r.cl)/2 &&
		usage.Work(serverstats.ClusterBus) > 0 {
		bus = float64(l.Bandwidth*mean(l.Utilization)*MeasuredSeconds(r.cl)) - total // BytesIn leaves out the bus
	}
	for k := range work {
		commands += float64(work[k].Count * l.Bytes(&work[k]))
	}
	other, cause := max(0, total-commands), serverstats.Replication
	for _, c := range []serverstats.Category{
		serverstats.FanOut, serverstats.Migration, serverstats.Monitors, serverstats.Invalidations,
	} {
		if usage.Work(c) > usage.Work(cause) {
			cause = c
		}
	}
	if bus > other {
		cause, other = serverstats.ClusterBus, bus
	}
	return cause, ratio(other, max(total, commands)+bus)
}

// NICSeries returns the utilization of one direction of node i's interface between samples.
// The samples include transmissions that are still queued, so any excess is carried forward.
func NICSeries(cl *cluster.Cluster, i int, outbound bool) []float64 {
	width := time.Duration(cl.Span.To) / time.Duration(len(cl.NICSamples))
	series, sent := make([]float64, len(cl.NICSamples)), time.Duration(0)
	for k, all := range cl.NICSamples {
		committed := all[i].In
		if outbound {
			committed = all[i].Out
		}
		measured := min(width, max(0, time.Duration(k+1)*width-time.Duration(cl.Span.From)))
		used := min(measured, max(0, committed-sent))
		series[k], sent = ratio(float64(used), float64(width)), sent+used
	}
	return series
}
