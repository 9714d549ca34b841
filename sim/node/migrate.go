package node

import (
	"time"

	"hotslot/sim"
	"hotslot/sim/keyspace"
	"hotslot/sim/migration"
	"hotslot/sim/serverstats"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// A migrator moves keys to other nodes, either with MIGRATE or by atomic slot migration.
type migrator struct {
	proc     *process
	transfer migration.Transfer  // the MIGRATE in progress
	sockets  migration.ConnCache // cached connections to MIGRATE targets
	atomic   migration.Atomic
}

func newMigrator(p *process, r *router) migrator {
	return migrator{proc: p, atomic: migration.Atomic{
		AtomicEnv: p.env.atomicEnv, ID: p.id,
		ConnectTime:  func(to sim.ActorID) time.Duration { return connectTime(p, to) },
		HasOpenSlots: func() bool { return r.has(slotsOpen) },
	}}
}

// connectTime returns the duration of a blocking connect from p to another node.
func connectTime(p *process, to sim.ActorID) time.Duration {
	return p.env.Costs.Connect + p.env.Costs.Handshake + p.env.Net.RoundTrip(p.id, to, p.nextMessageID())
}

func (g *migrator) reset() {
	g.transfer, g.sockets = migration.Transfer{}, nil
	g.atomic.Stop()
}

// waiting reports whether MIGRATE is blocking the main thread until the target replies.
func (g *migrator) waiting() bool { return g.transfer.Waiting() }

// deadline returns when the waiting MIGRATE times out if no reply arrives.
func (g *migrator) deadline() sim.Time { return g.transfer.Since.Add(g.transfer.Timeout()) }

// recordedBusyUntil returns the time up to which the thread has been recorded as busy.
// The wait in MIGRATE is recorded only once it is over.
func (g *migrator) recordedBusyUntil() sim.Time {
	if g.waiting() {
		return g.transfer.Since
	}
	return g.proc.busyUntil
}

// migrateCommand sends a RESTORE for each key of MIGRATE command m that exists, and
// starts to wait for the replies. The cost of serializing the keys is part of m.ExecTime.
func (g *migrator) migrateCommand(at sim.Time, m *wire.Message, db *database) sim.Time {
	p, env, t := g.proc, g.proc.env, &g.transfer
	o := env.Orders.Command(m)
	t.Keys = t.Keys[:0]
	for _, key := range o.Keys {
		switch {
		case !db.keys.Holds(o.Slot, key):
		case !keyspace.IsCounted(key) && db.keys.KeyIsExpired(at, key):
			at = p.spendUntil(at, serverstats.Expiration, db.expireIfNeeded(at, key))
		default:
			t.Keys = append(t.Keys, key)
		}
	}
	o.Reply = migration.AdminReply{}
	if len(t.Keys) == 0 {
		o.Reply.Status = wire.NoKey
		return at
	}

	at = g.migrateGetSocket(at, o.Node)
	bytes := int64(0)
	for i, key := range t.Keys {
		shape := db.keys.ShapeOf(o.Slot, key)
		ref, restore := env.Sched.New()
		*restore = wire.Message{
			ID: p.nextMessageID(), Part: migrationPart, Command: wire.RESTORE,
			Key: key, Slot: o.Slot, Keys: 1, Size: shape.Value,
			KeyLenDelta: int16(shape.Name - wire.KeyBytes),
			Process:     env.Net.Hosts.NodeProcess(p.id), Handle: uint32(i) + 1, Conn: t.Conn, Next: ref,
		}
		if o.Replace {
			restore.Flags = wire.FlagReplace
		}
		bytes += restore.RequestBytes()
		env.Net.ToNode(at, sim.ActorID(o.Node), ref, restore)
	}
	at = p.spend(at, serverstats.Migration, env.Costs.SocketWrite(bytes))
	p.usage.RecordWrite(at, bytes, 0)
	t.Begin(at, o)
	return at
}

// migrateGetSocket connects to target unless a cached connection exists.
func (g *migrator) migrateGetSocket(at sim.Time, target slots.Owner) sim.Time {
	conn, open := g.sockets.Get(at, target)
	if !open {
		conn = g.proc.env.Orders.NewConn()
		at = g.proc.spend(at, serverstats.Migration, connectTime(g.proc, sim.ActorID(target)))
	}
	g.sockets.Put(at, target, conn)
	g.transfer.Conn = conn
	return at
}

// handleRestoreReply handles the target's reply to a RESTORE. The last reply wakes the
// main thread, and every other reply restarts the timeout.
func (g *migrator) handleRestoreReply(now sim.Time, m *wire.Message) {
	p, t := g.proc, &g.transfer
	if !p.up() || !t.Waiting() || m.Conn != t.Conn {
		return
	}
	last, remaining := t.HandleReply(m), t.Timeout()
	if last {
		remaining = p.env.Costs.MigrateKey * time.Duration(len(t.Keys))
	}
	if p.paused {
		p.pausedWork = remaining
		return
	}
	p.busyUntil = max(now, t.Since).Add(remaining) // A reply can arrive before the write has finished.
	if last {
		p.haltUntil(p.busyUntil)
	}
}

// finish completes MIGRATE command m. It accounts for the wait and deletes the keys that
// the target has stored.
func (g *migrator) finish(at sim.Time, m *wire.Message, db *database, stats *commandStats) {
	p := g.proc
	since, o := g.transfer.Since, g.transfer.End()
	waited := at.Sub(since)
	p.usage.AddWork(serverstats.Migration, since, at)
	p.usage.AddBusy(since, at)
	p.usage.Total.AddOffCPU(since, at)
	p.cycleWork += waited
	m.ExecTime += waited
	p.usage.ExtendCommand(at, m, waited)
	stats.extendCall(at, m, waited)
	if o.Reply.Status == wire.IOError {
		g.sockets.Close(o.Node)
	}
	for _, key := range o.Reply.Keys {
		shape := db.keys.ShapeOf(o.Slot, key)
		o.Reply.Bytes += shape.Value
		switch {
		case o.Copy:
		case keyspace.IsCounted(key):
			db.feedDel(shape.Name)
			db.putCounted(o.Slot, keyspace.SpanOf(key), false)
		default:
			db.keys.Index.RecordLoss(key, keyspace.Migrated)
			db.deleteMigrated(at, key)
		}
	}
}

// SlotContents describes the keys that a node holds in a slot, whether they are simulated or only counted.
type SlotContents struct {
	Keys  float64
	Bytes float64 // total size of the values

	// Cost is the mean CPU time to serialize, restore and delete the keys. It leaves out the sockets, and what
	// each MIGRATE costs regardless of its keys.
	Cost time.Duration

	Largest     wire.Key      // the simulated key that costs most to move
	LargestCost time.Duration // its part of Cost, or 0 if there is no such key
}

// SlotContents returns what the node holds in slot, in a run in which slots can move. The time that it takes does not
// depend on the number of counted keys.
func (n *Node) SlotContents(slot slots.Slot) (c SlotContents) {
	costs := n.env.Costs
	migrate, restore := &costs.Commands[wire.MIGRATE], &costs.Commands[wire.RESTORE]
	n.db.keys.EachShapeIn(slot, func(key wire.Key, shape keyspace.Shape, keys, _ int64) {
		m := wire.Message{Command: wire.RESTORE, Keys: 1, Size: shape.Value}
		onSource := migrate.Of(&m) - migrate.Base + migrate.Key + costs.Dump(shape.Elements) + costs.MigrateKey
		each := onSource + restore.Of(&m) + costs.Restore(shape.Elements)
		c.Keys += float64(keys)
		c.Bytes += float64(keys * shape.Value)
		c.Cost += time.Duration(keys) * each
		if each > c.LargestCost && !keyspace.IsCounted(key) {
			c.Largest, c.LargestCost = key, each
		}
	})
	return c
}

// Sockets is the actor that receives the replies to commands that nodes send to each
// other during slot migrations. It is separate from the nodes because a node that is
// blocked in MIGRATE receives no messages.
type Sockets struct {
	sched *sim.Scheduler[wire.Message]
	nodes []*Node
	id    sim.ActorID
}

// NewSockets returns the Sockets actor for nodes and registers it with the scheduler.
func NewSockets(sched *sim.Scheduler[wire.Message], nodes []*Node) *Sockets {
	s := &Sockets{sched: sched, nodes: nodes}
	s.id = sched.Register(s)
	return s
}

// ID returns the actor ID of s.
func (s *Sockets) ID() sim.ActorID { return s.id }

// Wake delivers each reply to the node that sent the command.
func (s *Sockets) Wake(now sim.Time) {
	for {
		ref, m, _ := s.sched.Take(s.id)
		if m == nil {
			return
		}
		n := s.nodes[s.nodes[0].env.Net.Hosts.NodeOf(m)]
		if m.Command == wire.SYNCSLOTS {
			n.handleSyncSlotsReply(now, ref, m)
			continue
		}
		n.migrator.handleRestoreReply(now, m)
		s.sched.Free(ref)
	}
}
