package migration

import (
	"slices"
	"testing"

	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// runFixer runs a Fixer against three empty primaries with the given open slots, and
// returns the commands it sent. The last primary owns all slots, and every command
// succeeds.
func runFixer(open [3][]wire.OpenSlot) (f *Fixer, sent []AdminCommand) {
	f = NewFixer(RedisCLI(), []slots.Owner{0, 1, 2})
	for o := (AdminCommand{}); f.Next(&o); f.HandleReply(&o) {
		sent = append(sent, o)
		if o.Reply.View.Open = open[o.To]; o.To == 2 {
			o.Reply.View.Owned = []slots.Range{{First: 0, Last: slots.Count - 1}}
		}
	}
	return f, sent
}

// The keys of each open slot are counted on every primary, so no count carries over from
// the previous slot.
func TestFixCountsAtEveryPrimary(t *testing.T) {
	f, sent := runFixer([3][]wire.OpenSlot{2: {{Slot: 7, Peer: 0}, {Slot: 8, Peer: 0}}})
	asked := map[slots.Slot][]slots.Owner{}
	for _, o := range sent {
		if o.Command == wire.COUNTKEYSINSLOT {
			asked[o.Slot] = append(asked[o.Slot], o.To)
		}
	}
	if f.Fixed != 2 || !slices.Equal(asked[7], f.Primaries) || !slices.Equal(asked[8], f.Primaries) {
		t.Errorf("fixed %d slots, counted keys on %v; want 2 slots counted on every primary", f.Fixed, asked)
	}
}

// Each case of clusterManagerFixOpenSlot is identified by the last command it sends.
func TestFixOpenSlot(t *testing.T) {
	out, in := []wire.OpenSlot{{Slot: 7, Peer: 1}}, []wire.OpenSlot{{Slot: 7, Peer: 2, Importing: true}}
	for name, tt := range map[string]struct {
		open   [3][]wire.OpenSlot
		action wire.SlotAction
		owner  slots.Owner
	}{
		"open on both nodes: finish the move": {[3][]wire.OpenSlot{1: in, 2: out}, wire.AssignToNode, 1},
		"open on the target: keep the owner":  {[3][]wire.OpenSlot{1: in}, wire.AssignToNode, 2},
		"open on the source: close the slot":  {[3][]wire.OpenSlot{2: out}, wire.Stable, slots.None},
	} {
		f, sent := runFixer(tt.open)
		if last := sent[len(sent)-1]; f.Fixed != 1 || last.Action != tt.action || last.Node != tt.owner {
			t.Errorf("%s: fixed %d with %v %d, want 1 with %v %d",
				name, f.Fixed, last.Action, last.Node, tt.action, tt.owner)
		}
	}
}
