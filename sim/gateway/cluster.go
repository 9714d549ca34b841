package gateway

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"hotslot/sim"
	"hotslot/sim/gossip"
	"hotslot/sim/node"
	"hotslot/sim/resp"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

func (r *request) slot(arg string) (slots.Slot, bool) {
	n, ok := r.integer(arg, 0, slots.Count-1)
	if !ok {
		r.fail("ERR Invalid or out of range slot")
	}
	return slots.Slot(n), ok
}

// topology implements CLUSTER INFO, NODES, SLOTS and SHARDS.
func topology(r *request) {
	r.Command, _ = wire.ParseCommand(displayName(r.name))
	r.execute = func(sim.Time) any { return r.node.Topology(r.Command) }
}

func keyslot(r *request) { r.reply = int64(slots.Of(r.args[2])) }

func slotStats(r *request) {
	words := lowercase(r.args[2:])
	descending := words[len(words)-1] != "asc"
	if words[len(words)-1] == "desc" || !descending {
		words = words[:len(words)-1]
	}
	first := slots.Slot(0)
	last := slots.Slot(slots.Count - 1)
	limit := slots.Count
	metric := -1
	ok := true
	switch {
	case !r.node.Shared().Behavior.SlotStats:
		r.fail("ERR unknown subcommand 'slot-stats'. Try CLUSTER HELP.")
		return
	case words[0] == "slotsrange" && len(words) == 3:
		if first, ok = r.slot(words[1]); ok {
			last, ok = r.slot(words[2])
		}
	case words[0] == "orderby" && (len(words) == 2 || len(words) == 4 && words[2] == "limit"):
		metric, limit = slices.Index(node.SlotMetrics[:], words[1]), 16
		if metric < 0 || metric > 0 && !r.node.SlotStatsEnabled() {
			r.fail("ERR Unrecognized sort metric for ORDERBY.")
			return
		} else if len(words) == 4 {
			limit, ok = r.integer(words[3], 1, slots.Count)
		}
	default:
		r.reply, ok = errSyntax, false
	}
	if !ok {
		return
	}
	r.Command = wire.ClusterInfo
	r.execute = func(sim.Time) any {
		list := slices.DeleteFunc(r.node.SlotStats(), func(u node.SlotUsage) bool {
			return u.Slot < first || u.Slot > last
		})
		if metric >= 0 {
			slices.SortStableFunc(list, func(a, b node.SlotUsage) int {
				if descending {
					a, b = b, a
				}
				return cmp.Compare(a.Metrics[metric], b.Metrics[metric])
			})
		}
		return r.node.SlotStatsReply(list[:min(len(list), limit)])
	}
}

// asAdmin makes r travel as an operator's command. If that succeeds, result computes the reply.
func (r *request) asAdmin(c wire.Command, slot slots.Slot, result func() any) {
	r.Command, r.Slot = c, slot
	r.admin.Command, r.admin.Slot, r.admin.To = c, slot, slots.Owner(r.conn.node)
	r.finish = func() any {
		switch got := &r.admin.Reply; {
		case got.Refusal != wire.Accepted:
			return resp.Error(got.Refusal.Text(slot, r.g.nodeID(int(r.admin.Node))))
		case got.Failed() && got.Remote:
			return resp.Error("ERR Target instance replied with error: " +
				got.Status.Text(slot, r.g.Address(r.conn.node)))
		case got.Failed():
			return resp.Error(got.Status.Text(slot, ""))
		}
		return result()
	}
}

// asSlotEdit is like asAdmin, for a command that can separate the slot from its keys or leave it open.
func (r *request) asSlotEdit(c wire.Command, slot slots.Slot, result func() any) {
	r.g.cl.SlotsEdited(slots.Range{First: slot, Last: slot})
	r.asAdmin(c, slot, result)
}

func replyOK() any { return resp.OK }

func countKeysInSlot(r *request) {
	if slot, ok := r.slot(r.args[2]); ok {
		r.asAdmin(wire.COUNTKEYSINSLOT, slot, func() any { return int64(r.admin.Reply.Count) })
	}
}

func getKeysInSlot(r *request) {
	slot, ok := r.slot(r.args[2])
	if ok {
		r.admin.Count, ok = r.integer(r.args[3], 0, 1<<31-1)
	}
	r.admin.Count = min(r.admin.Count, maxKeys)
	if ok {
		r.asAdmin(wire.GETKEYSINSLOT, slot, func() any {
			names := []any{}
			for _, key := range r.admin.Reply.Keys {
				names = append(names, r.node.DB().NameIn(slot, key))
			}
			return names
		})
	}
}

func setSlot(r *request) {
	slot, ok := r.slot(r.args[2])
	if !ok {
		return
	}
	actions := []wire.SlotAction{wire.Migrating, wire.Importing, wire.Stable, wire.AssignToNode}
	i := slices.IndexFunc(actions, func(a wire.SlotAction) bool { return strings.EqualFold(a.String(), r.args[3]) })
	if i < 0 || (actions[i] == wire.Stable) != (len(r.args) == 4) {
		r.fail("ERR Invalid CLUSTER SETSLOT action or number of arguments. Try CLUSTER HELP")
		return
	}
	r.admin.Action = actions[i]
	if r.admin.Action != wire.Stable {
		peer := slices.IndexFunc(r.g.cl.Nodes, func(n *node.Node) bool { return r.g.nodeID(int(n.ID())) == r.args[4] })
		if peer < 0 {
			r.fail("ERR I don't know about node %.60s", resp.Quote(r.args[4]))
			return
		}
		r.admin.Node = slots.Owner(peer)
	}
	r.asSlotEdit(wire.SETSLOT, slot, replyOK)
}

// assignSlot implements CLUSTER ADDSLOTS and DELSLOTS for one slot.
func assignSlot(r *request) {
	c, _ := wire.ParseCommand(displayName(r.name))
	if c == wire.ADDSLOTS && !r.node.GossipState().IsPrimary() {
		r.fail("ERR the simulator cannot assign a slot to a replica")
	} else if slot, ok := r.slot(r.args[2]); ok {
		r.g.cl.Index.MarkMoved(slot) // Its keys may be left on the old owner.
		r.asSlotEdit(c, slot, replyOK)
	}
}

func bumpEpoch(r *request) {
	var before uint64
	r.execute = func(sim.Time) any { before = r.node.GossipState().ConfigEpoch(); return nil }
	r.asAdmin(wire.BUMPEPOCH, 0, func() any {
		if epoch := r.node.GossipState().ConfigEpoch(); epoch != before {
			return resp.Status(fmt.Sprint("BUMPED ", epoch))
		}
		return resp.Status(fmt.Sprint("STILL ", before))
	})
}

func failover(r *request) {
	modes := map[string]gossip.FailoverMode{
		"":         gossip.FailoverDefault,
		"force":    gossip.FailoverForce,
		"takeover": gossip.FailoverTakeover,
	}
	mode, ok := modes[strings.Join(lowercase(r.args[2:]), " ")]
	if !ok {
		r.reply = errSyntax
		return
	}
	r.execute = func(at sim.Time) any {
		if refusal := r.node.GossipState().CheckFailover(mode); refusal != wire.Accepted {
			return resp.Error(refusal.Text(0, ""))
		}
		r.node.Admin().Failover(max(at, r.g.cl.Sched.Now()), mode)
		return resp.OK
	}
}

// migrate implements MIGRATE host port key|"" db timeout [COPY] [REPLACE] [KEYS key...].
func migrate(r *request) {
	port, ok := r.integer(r.args[2], int64(r.g.Port), int64(r.g.Port+len(r.g.cl.Nodes)-1))
	if !ok || port-r.g.Port == r.conn.node {
		r.fail("ERR the target of MIGRATE must be another node of the simulated cluster")
		return
	}
	millis, ok := r.integer(r.args[5], 0, 1<<31-1)
	names := r.args[3:4]
	for i := 6; ok && i < len(r.args); i++ {
		switch option := strings.ToLower(r.args[i]); {
		case option == "copy":
			r.admin.Copy = true
		case option == "replace":
			r.admin.Replace = true
		case option == "keys" && i+1 < len(r.args):
			names, i = r.args[i+1:], len(r.args)
		default:
			r.reply, ok = errSyntax, false
		}
	}
	if !ok || !r.withKeys("migrate", names...) {
		return
	}
	for _, k := range r.keys {
		if k.Slot == r.Slot && !slices.Contains(r.admin.Keys, k.Key) {
			r.admin.Keys = append(r.admin.Keys, k.Key)
		}
	}
	r.admin.Node, r.admin.Timeout = slots.Owner(port-r.g.Port), time.Duration(millis)*time.Millisecond
	r.Size = r.node.DB().MeanValueSize(r.Slot, r.admin.Keys)
	r.asSlotEdit(wire.MIGRATE, r.Slot, func() any {
		if r.admin.Reply.Status == wire.NoKey {
			return resp.Status("NOKEY")
		}
		return resp.OK
	})
}
