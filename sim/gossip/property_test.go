package gossip

import (
	"flag"
	"fmt"
	"testing"
	"time"

	"pgregory.net/rapid"

	"hotslot/sim/slots"
	"hotslot/sim/versions"
	"hotslot/sim/wire"
)

// TestRandomFaults injects random crashes, partitions and freezes. No node may vote twice in
// an epoch, and no epoch may have two winners. After recovery, all nodes must agree and the
// primaries must have distinct epochs.
func TestRandomFaults(t *testing.T) {
	if err := flag.Set("rapid.seed", "1"); err != nil { // keep the test reproducible
		t.Fatal(err)
	}
	rapid.Check(t, func(t *rapid.T) {
		version := rapid.SampledFrom(versions.Names()).Draw(t, "version")
		primaries, replicas := rapid.IntRange(3, 5).Draw(t, "primaries"), rapid.IntRange(0, 2).Draw(t, "replicas")
		c := config(time.Second)
		c.RequireFullCoverage = rapid.Bool().Draw(t, "coverage")
		w := newWorld(t, version, rapid.Uint64().Draw(t, "seed"), primaries, replicas, 0, c)
		w.delay = time.Duration(rapid.IntRange(50, 20_000).Draw(t, "delay")) * time.Microsecond
		node := rapid.IntRange(0, len(w.nodes)-1)
		for range rapid.IntRange(1, 8).Draw(t, "faults") {
			w.run(time.Duration(w.now) + time.Duration(rapid.IntRange(1, 5000).Draw(t, "ms"))*time.Millisecond)
			injectFault(t, w, node.Draw(t, "node"))
		}
		w.recover()
		w.run(time.Duration(w.now) + 12*c.NodeTimeout + 15*time.Second)
		for _, what := range []string{w.checkVotes(), w.checkConvergence()} {
			if what != "" {
				t.Fatal(version, what)
			}
		}
	})
}

func injectFault(t *rapid.T, w *world, i int) {
	faults := []string{"kill", "lose", "restart", "cut", "heal", "freeze", "thaw", "offset"}
	switch rapid.SampledFrom(faults).Draw(t, "what") {
	case "kill":
		w.kill(i)
	case "lose":
		w.lose(i)
	case "restart":
		if w.down[i] {
			w.restart(i)
		}
	case "cut":
		w.cut(i, (i+1)%len(w.nodes))
	case "heal":
		w.heal()
	case "freeze":
		w.frozen[i] = !w.down[i]
	case "thaw":
		if w.frozen[i] {
			w.thaw(i)
		}
	case "offset":
		w.facts[i].Offset += 100
	}
}

// recover undoes all injected faults.
func (w *world) recover() {
	w.heal()
	for i := range w.nodes {
		switch {
		case w.down[i]:
			w.restart(i)
		case w.frozen[i]:
			w.thaw(i)
		}
	}
}

// checkVotes describes the first double vote or double win within an epoch, or returns "" if
// there is none.
func (w *world) checkVotes() string {
	voted, won := map[[2]int64]slots.Owner{}, map[int64]slots.Owner{}
	for _, e := range w.events {
		switch e.Kind {
		case wire.EventVoteGranted:
			key := [2]int64{int64(e.Node), e.A}
			if _, twice := voted[key]; twice {
				return fmt.Sprintf("node %d voted twice in epoch %d", e.Node, e.A)
			}
			voted[key] = e.About
		case wire.EventElectionWon:
			if other, twice := won[e.A]; twice && other != e.Node {
				return fmt.Sprintf("nodes %d and %d both won epoch %d", other, e.Node, e.A)
			}
			won[e.A] = e.Node
		}
	}
	return ""
}

// checkConvergence describes the first way in which the cluster has failed to converge, or
// returns "" if it has converged.
func (w *world) checkConvergence() string {
	first := w.nodes[0]
	epochs := map[uint64]slots.Owner{}
	for _, s := range w.nodes {
		switch {
		case *s.table != *first.table:
			for slot, owner := range s.table {
				if owner != first.table[slot] {
					return fmt.Sprintf("slot %d has owner %d on node %d but owner %d on node 0", slot, owner, s.self,
						first.table[slot])
				}
			}
		case !s.ok:
			return fmt.Sprintf("node %d considers the cluster down", s.self)
		}
		for _, node := range s.roster {
			if s.PrimaryOf(node) != first.PrimaryOf(node) || s.hasFlag(node, PFAIL|FAIL) {
				return fmt.Sprintf("node %d sees node %d as %s with primary %d; node 0 sees primary %d", s.self,
					node, s.flagsOf(node),
					s.PrimaryOf(node), first.PrimaryOf(node))
			}
		}
		if s.isVoter(s.self) {
			if other, taken := epochs[s.ConfigEpoch()]; taken {
				return fmt.Sprintf("nodes %d and %d share epoch %d", other, s.self, s.ConfigEpoch())
			}
			epochs[s.ConfigEpoch()] = s.self
		}
	}
	return ""
}
