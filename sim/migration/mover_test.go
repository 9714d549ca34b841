package migration

import (
	"testing"

	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// The target announces its new slot at once. If that PONG overtakes the tool's SETSLOT NODE, a source without other
// slots is already a replica and refuses the command. That is the only refusal that redis-cli tolerates.
func TestMoverToleratesOnlyDemotedSource(t *testing.T) {
	const source, target, other = 0, 1, 2
	for _, tt := range []struct {
		name    string
		node    slots.Owner
		action  wire.SlotAction
		refusal wire.Refusal
		fails   bool
	}{
		{"source is demoted at the end", source, wire.AssignToNode, wire.OnlyPrimaries, false},
		{"source still has keys", source, wire.AssignToNode, wire.HoldsKeys, true},
		{"source is demoted at the start", source, wire.Migrating, wire.OnlyPrimaries, true},
		{"target is demoted", target, wire.AssignToNode, wire.OnlyPrimaries, true},
	} {
		m := Mover{Tool: RedisCLI()}
		m.Start(7, source, target, []slots.Owner{other})
		announced := false
		for cmd := (AdminCommand{}); m.Next(&cmd); m.HandleReply(&cmd) {
			if cmd.Command == wire.SETSLOT && cmd.To == tt.node && cmd.Action == tt.action {
				cmd.Reply.Refusal = tt.refusal
			}
			announced = announced || cmd.To == other
		}
		if m.Failed != tt.fails || announced == tt.fails {
			t.Errorf("%s: failed = %v, told the other primary = %v; want %v, %v",
				tt.name, m.Failed, announced, tt.fails, !tt.fails)
		}
	}
}
