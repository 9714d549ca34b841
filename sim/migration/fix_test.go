package migration

import (
	"slices"
	"testing"

	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// fix runs a Fixer against three primaries, of which the last owns all slots. They have these open slots and no keys,
// and accept every command. It returns the commands.
func fix(open [3][]wire.OpenSlot) (f *Fixer, sent []Order) {
	f = NewFixer(RedisCLI(), []slots.Owner{0, 1, 2})
	for o := (Order{}); f.Next(&o); f.Take(&o) {
		sent = append(sent, o)
		if o.Answer.View.Open = open[o.To]; o.To == 2 {
			o.Answer.View.Owned = []slots.Range{{First: 0, Last: slots.Count - 1}}
		}
	}
	return f, sent
}

// The keys of each open slot are counted at every primary: the count of the slot before says nothing about it.
func TestFixCountsAtEveryPrimary(t *testing.T) {
	f, sent := fix([3][]wire.OpenSlot{2: {{Slot: 7, Peer: 0}, {Slot: 8, Peer: 0}}})
	asked := map[slots.Slot][]slots.Owner{}
	for _, o := range sent {
		if o.Command == wire.COUNTKEYSINSLOT {
			asked[o.Slot] = append(asked[o.Slot], o.To)
		}
	}
	if f.Fixed != 2 || !slices.Equal(asked[7], f.Primaries) || !slices.Equal(asked[8], f.Primaries) {
		t.Errorf("%d slots fixed, keys counted at %v", f.Fixed, asked)
	}
}

// The cases of clusterManagerFixOpenSlot, by the last command.
func TestFixOpenSlot(t *testing.T) {
	out, in := []wire.OpenSlot{{Slot: 7, Peer: 1}}, []wire.OpenSlot{{Slot: 7, Peer: 2, Importing: true}}
	for name, tt := range map[string]struct {
		open   [3][]wire.OpenSlot
		action wire.SlotAction
		owner  slots.Owner
	}{
		"both ends are open: the move goes on": {[3][]wire.OpenSlot{1: in, 2: out}, wire.ToNode, 1},
		"only the target: the slot stays":      {[3][]wire.OpenSlot{1: in}, wire.ToNode, 2},
		"only the source: it is closed":        {[3][]wire.OpenSlot{2: out}, wire.Stable, slots.None},
	} {
		f, sent := fix(tt.open)
		if last := sent[len(sent)-1]; f.Fixed != 1 || last.Action != tt.action || last.Node != tt.owner {
			t.Errorf("%s: %d fixed, by %v %d", name, f.Fixed, last.Action, last.Node)
		}
	}
}
