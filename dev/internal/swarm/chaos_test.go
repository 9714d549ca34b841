package swarm

import (
	"fmt"
	"reflect"
	"slices"
	"testing"
	"time"

	"hotslot/internal/testutil/tier"
	"hotslot/sim"
	"hotslot/sim/client"
	"hotslot/sim/cluster"
	"hotslot/sim/network"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// TestChaos drops replies, turns them into errors and changes the nodes' views of slot
// ownership, while clients retry and follow redirects. Every operation must be accounted
// for, and no command may be sent more often than the client's limits allow.
func TestChaos(t *testing.T) {
	tier.Slow(t)
	seeds := tier.Corpus(t, 40, 200)
	runs, retries, repeated, done := 0, uint64(0), uint64(0), uint64(0)
	for seed := range uint64(seeds) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			cl, w := runWithChaos(t, seed)
			again, _ := runWithChaos(t, seed)
			same := reflect.DeepEqual(cl.Recorders, again.Recorders)
			if !same || cl.Sched.Fingerprint() != again.Sched.Fingerprint() {
				t.Error("two runs gave different results")
			}
			runs++
			for _, r := range cl.Recorders {
				checkLatencies(t, cl, r)
				retries += r.Measured.Retries
				repeated += r.Measured.RetriedWrites
				done += r.Succeeded
			}
			// A client that waits for a reconnect resends the command regardless of the
			// limits.
			if c := &cl.Config.Client; w.maxHops > c.Retries+c.MaxRedirects && c.WhenDisconnected != client.Wait {
				t.Errorf("a command was resent %d times, but the limits are %d retries and %d redirects",
					w.maxHops, c.Retries, c.MaxRedirects)
			}
		})
	}
	if tier.IsFull() && runs == seeds && (done < 20_000 || retries < 10_000 || repeated < 1000) {
		t.Errorf("too little coverage: %d successes, %d retries, %d possible duplicates", done, retries, repeated)
	}
}

func runWithChaos(t *testing.T, seed uint64) (*cluster.Cluster, *chaosTap) {
	const us = time.Microsecond
	config := faultFreeConfig(seed)
	d := &rng{Stream: sim.NewStream(seed, "weather")}
	c := &config.Client
	c.Retries, c.RetryBackoff, c.RetryBackoffMax = pick(d, 0, 1, 3, 20), pick(d, 0, 20*us), pick(d, 0, 200*us)
	c.RetryOn = pick(d, nil, nil, []string{"CONNECTION", "TIMEOUT"}, client.RetryableErrorNames())
	c.RefreshOnError, c.RefreshMinInterval = d.below(2) == 0, pick(d, 0, 500*us)
	c.RefreshInterval, c.Stateless = pick(d, 0, 0, time.Millisecond), d.below(5) == 0
	config.Workloads[0].Acks, c.WaitTimeout = uint8(pick(d, 0, 0, 1)), 500*us
	cl := cluster.New(config)
	for _, n := range cl.Nodes { // give each node its own view to corrupt
		n.SetSlotMap(new(*n.SlotMap()))
	}
	w := &chaosTap{Client: cl.Client, cl: cl, draws: d.Sub(1), errorRate: pick(d, 5, 50, 300)}
	if loss := pick(d, 0, 0.02); loss > 0 {
		cl.Net.AddFault(network.Fault{A: network.Side{Nodes: slices.Repeat([]bool{true}, len(cl.Nodes))},
			B: network.Side{Processes: slices.Repeat([]bool{true}, c.Processes)}, OneWay: true, Loss: loss})
	}
	cl.Net.SetClient(sim.ActorID(len(cl.Nodes)), w)
	if err := cl.Run(t.Context()); err != nil {
		t.Fatal(err)
	}
	return cl, w
}

// A chaosTap turns some replies into errors.
type chaosTap struct {
	*client.Client
	cl        *cluster.Cluster
	draws     sim.Stream
	errorRate int // errors per 1000 replies
	maxHops   int // highest number of retries and redirects for one command
}

// TryComplete forwards a reply to the client, sometimes turning it into an error and reassigning
// slots in the sender's view.
func (w *chaosTap) TryComplete(at sim.Time, m *wire.Message) bool {
	if !m.Command.IsTopologyQuery() {
		w.maxHops = max(w.maxHops, int(m.Hops))
	}
	draw := w.draws.At(uint64(at)<<8 ^ m.DrawIndex())
	if sim.Below(draw, 1000) < w.errorRate {
		verdicts := []wire.Status{
			wire.ClusterDown, wire.ConnectionError, wire.TryAgain, wire.Loading, wire.DownReadonly,
		}
		m.Status = verdicts[sim.Mix(draw)%uint64(len(verdicts))]
		view, primaries := w.cl.Nodes[m.From].SlotMap(), uint64(w.cl.Shape.Primaries)
		first := sim.Mix(draw+1) % (slots.Count - 100)
		for s := range uint64(100) {
			view[first+s] = slots.Owner(sim.Mix(draw+2) % primaries)
		}
	}
	return w.Client.TryComplete(at, m)
}
