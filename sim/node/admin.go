package node

import (
	"hotslot/sim"
	"hotslot/sim/gossip"
	"hotslot/sim/keyspace"
	"hotslot/sim/serverstats"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// An Admin sends CLUSTER commands to one node on behalf of an operator. The commands
// arrive without network delay and run in the node's event loop. They are dropped if the
// node is down or the cluster bus is not simulated.
type Admin struct {
	proc     *process
	bus      *clusterBus
	keys     *keyspace.DB
	commands []func(at sim.Time) // indexed by Message.Handle
}

// Admin returns the handle for sending CLUSTER commands to the node.
func (n *Node) Admin() *Admin { return &n.admin }

// Failover sends CLUSTER FAILOVER. The node should be a replica.
func (a *Admin) Failover(now sim.Time, mode gossip.FailoverMode) {
	a.send(now, func(at sim.Time) { a.bus.state.Failover(at, mode, a.bus.facts(), a.bus.out()) })
}

// Meet sends CLUSTER MEET with the current address of peer.
func (a *Admin) Meet(now sim.Time, peer slots.Owner) {
	address := a.proc.env.Net.Addresses.Current().Of(sim.ActorID(peer))
	a.send(now, func(at sim.Time) { a.bus.state.Meet(at, peer, address, a.bus.out()) })
}

// Forget sends CLUSTER FORGET.
func (a *Admin) Forget(now sim.Time, peer slots.Owner) {
	a.send(now, func(at sim.Time) { a.bus.state.Forget(at, peer, a.bus.out()) })
}

// Replicate sends CLUSTER REPLICATE. It retries every 100 ms until the node knows primary.
func (a *Admin) Replicate(now sim.Time, primary slots.Owner) {
	a.send(now, func(at sim.Time) {
		if !a.bus.state.Knows(primary) {
			a.Replicate(at.Add(cronPeriod), primary)
			return
		}
		a.bus.state.Replicate(at, primary, !a.keys.Empty(), a.bus.facts(), a.bus.out())
	})
}

// Claim makes the node claim slots under the given configuration epoch, without the
// agreement of other nodes.
func (a *Admin) Claim(now sim.Time, ranges []slots.Range, epoch uint64) {
	a.send(now, func(at sim.Time) { a.bus.state.Claim(at, ranges, epoch, a.bus.facts(), a.bus.out()) })
}

// AddSlots sends CLUSTER ADDSLOTS.
func (a *Admin) AddSlots(now sim.Time, ranges []slots.Range) {
	a.send(now, func(at sim.Time) { a.bus.addSlots(at, ranges, a.keys) })
}

// DelSlots sends CLUSTER DELSLOTS.
func (a *Admin) DelSlots(now sim.Time, ranges []slots.Range) {
	a.send(now, func(at sim.Time) { a.bus.state.DelSlots(at, ranges, a.bus.facts(), a.bus.out()) })
}

func (a *Admin) send(now sim.Time, command func(at sim.Time)) {
	if a.proc.up() && a.bus.state != nil {
		a.commands = append(a.commands, command)
		a.proc.post(now, wire.Message{Kind: wire.MsgAdminCommand, Sent: now, Handle: uint32(len(a.commands) - 1)})
	}
}

// execute runs the command that m refers to. The caller must apply its gossip effects.
func (a *Admin) execute(at sim.Time, m *wire.Message) sim.Time {
	costs := a.proc.env.Costs
	at = a.proc.spend(at, serverstats.Commands, costs.Read+costs.Commands[wire.PING].Base+costs.Write)
	a.commands[m.Handle](at)
	return at
}

// retryLater rejects a command because the node is loading, and sends it again in 100 ms.
func (a *Admin) retryLater(at sim.Time, m *wire.Message) sim.Time {
	a.send(at.Add(cronPeriod), a.commands[m.Handle])
	return a.proc.spend(at, serverstats.Commands, a.proc.env.Costs.Refuse)
}
