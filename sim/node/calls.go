package node

import (
	"cmp"
	"iter"
	"slices"
	"time"

	"hotslot/sim"
	"hotslot/sim/keyspace"
	"hotslot/sim/wire"
)

// A script or transaction that the workload describes runs as one command, which makes it
// atomic. Its calls run for each of its keys in turn. If a key is a collection, calls for other
// types of value work on small keys in the same slot, which are not simulated.

// scriptOf returns the description of the script or transaction m, or nil if it has none.
func (s *Shared) scriptOf(m *wire.Message) *wire.Script {
	if m.Command.Complexity() != wire.Scripted || m.Arg == 0 {
		return nil
	}
	return &s.Scripts[m.Arg-1]
}

// Calls returns the commands of the script or transaction m, or nil if they are unknown.
func (db *database) Calls(m *wire.Message) []wire.Call {
	if script := db.proc.env.scriptOf(m); script != nil {
		return script.Calls
	}
	return nil
}

// expand returns an iterator over the commands that script m runs, given its calls. It yields the
// results of callMessage.
func (db *database) expand(m *wire.Message, calls []wire.Call) iter.Seq2[*wire.Message, bool] {
	return func(yield func(*wire.Message, bool) bool) {
		if len(calls) == 0 {
			return
		}
		for i, k := range db.proc.keysOf(m) {
			for _, call := range calls {
				if (i == 0 || !call.Once) && !yield(db.callMessage(m, call, k.Key)) {
					return
				}
			}
		}
	}
}

// callMessage returns the message for one call that script m makes for key, and whether that call operates
// on the key itself. The message is valid until callMessage is called again.
func (db *database) callMessage(m *wire.Message, call wire.Call, key wire.Key) (sub *wire.Message, onKey bool) {
	sub = &db.scriptCall
	*sub = *m
	sub.Command = call.Command
	sub.Arg = call.Count
	sub.SetLength(0)
	sub.Size = int64(call.ValueBytes)
	sub.Key, sub.Keys = key, 1
	sub.Flags &^= wire.FlagAsking
	if !call.Command.SetsTTL() {
		sub.TTL = 0
	}
	value, isCollection := db.keys.CollectionAt(key)
	return sub, !call.OtherKey && (!isCollection || call.Command.AppliesTo(value.Type.String()))
}

// callCost returns the mean cost of running a message from callMessage as a standalone command.
func (db *database) callCost(sub *wire.Message, onKey bool) time.Duration {
	return db.statedOr(sub, db.modeledCallCost(sub, onKey))
}

// modeledCallCost is like callCost, but always adds the work on elements.
func (db *database) modeledCallCost(sub *wire.Message, onKey bool) time.Duration {
	class := sub.Command.Complexity()
	switch {
	case onKey:
		return db.variableCost(sub) + db.elementCost(sub)
	case class == wire.Constant || class == wire.Linear:
		return db.proc.env.Costs.Commands[sub.Command].Of(sub)
	}
	return db.countedCost(sub, keyspace.Collection{}, false)
}

// scriptCost returns the mean cost of the script or transaction m, and sizes the reply to a transaction.
func (db *database) scriptCost(m *wire.Message, script *wire.Script) time.Duration {
	if script.Time > 0 && m.Command.IsLua() {
		return script.Time
	}
	costs := db.proc.env.Costs
	sum := costs.ScriptStart + time.Duration(max(1, m.Keys)-1)*costs.ScriptArgument // KEYS is copied like ARGV.
	if !m.Command.IsLua() {
		sum = costs.Commands[m.Command].Base
	}
	for sub, onKey := range db.expand(m, script.Calls) {
		cost := db.callCost(sub, onKey)
		if m.Command.IsLua() {
			arguments := time.Duration(sub.Command.Syntax().Arguments)
			if sub.Command.SendsValues() && sub.Command.TakesCount() {
				arguments *= time.Duration(sub.Command.Count(sub.Arg))
			}
			cost = max(0, cost-costs.Parse-costs.Reply) + costs.ScriptCall + arguments*costs.ScriptArgument
		} else {
			m.AddReply(sub)
		}
		sum += cost
	}
	return cmp.Or(script.Time, sum)
}

// queuingCost returns the part of the cost of transaction m that a node pays as it reads the commands and
// queues them (queueMultiCommand), before EXEC runs them.
func (db *database) queuingCost(m *wire.Message) (sum time.Duration) {
	script := db.proc.env.scriptOf(m)
	if script == nil || script.Time > 0 {
		return 0
	}
	for _, call := range script.Calls {
		if !call.Once {
			sum += time.Duration(m.Keys) * (db.proc.env.Costs.Parse + db.proc.env.Costs.Reply)
		}
	}
	return sum
}

// writeScript applies the writes among the calls of script m in order and propagates them. It
// reports whether there were any.
func (db *database) writeScript(at sim.Time, m *wire.Message, calls []wire.Call) bool {
	if !slices.ContainsFunc(calls, func(call wire.Call) bool { return call.Command.Writes() }) {
		m.Flags |= wire.FlagNil // Like a pop from an empty list, the script changed nothing.
		return false
	}
	db.Propagate(m, calls)
	for _, k := range db.proc.keysOf(m) {
		db.proc.env.Observer.Wrote(at, db.proc.id, k.Key, m)
	}
	for sub, onKey := range db.expand(m, calls) {
		sub.Flags |= wire.FlagRefill // The script is acknowledged or lost as a whole, not call by call.
		isEmptyPop := sub.Command.Shrinks() && db.changesNothing(at, sub)
		if onKey && sub.Command.Writes() && !isEmptyPop {
			db.Apply(at, sub)
		}
	}
	return true
}

// CallCost returns the mean time that one call of a script would take on key as it is now, and the
// number of elements in key.
func (n *Node) CallCost(key wire.Key, call wire.Call) (time.Duration, uint32) {
	sub, onKey := n.db.callMessage(&wire.Message{}, call, key)
	value, _ := n.db.keys.CollectionAt(key)
	return n.db.callCost(sub, onKey), value.Elements
}
