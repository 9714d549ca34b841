package checker

import (
	"slices"
	"testing"

	"pgregory.net/rapid"

	"hotslot/sim"
	"hotslot/sim/client"
	"hotslot/sim/wire"
)

// A trial applies the same random events to a WriteHistory and to the reference model.
type trial struct {
	*rapid.T
	*WriteHistory
	model *model
	now   sim.Time
	short bool // use a very short log

	unanswered []unansweredWrite
	recreated  [2 * trialKeys]bool
}

// An unansweredWrite is a write that will be reported as unacknowledged at a later step.
type unansweredWrite struct {
	position
	index int // in model.writes
}

const trialKeys = 4 // keys per shard

func newTrial(t *rapid.T, short bool) *trial {
	shape := client.Topology{Primaries: 2, Replicas: 2, Added: 1}
	r := &trial{T: t, WriteHistory: NewWriteHistory(shape.PrimaryOf(), 2*trialKeys, 0, sim.Never), short: short,
		model: &model{nodes: make([]modelNode, shape.Nodes()), lost: map[wire.Key]uint32{},
			moved: map[wire.Key]bool{}}}
	r.minLog, r.maxLog = rapid.IntRange(2, 4).Draw(t, "recent"), 1000
	if short {
		r.maxLog = rapid.IntRange(4, 8).Draw(t, "most")
	}
	for i := range shape.Primaries {
		l := &modelHistory{root: -1 - i}
		r.model.shards = append(r.model.shards, l)
		r.model.nodes[i] = modelNode{history: l, primary: true, shard: i}
		for j := range shape.Replicas {
			r.model.nodes[shape.Primaries+i*shape.Replicas+j] = modelNode{history: l, shard: i}
		}
	}
	r.model.nodes[6].shard = -1
	return r
}

// isPrefixOf reports whether m's data is a prefix of source's, so that a partial resync is
// possible.
func (m *modelNode) isPrefixOf(source *modelNode) bool {
	return m.history != nil && !m.empty && m.history.root == source.history.root && m.applied <= source.applied &&
		slices.Equal(m.history.writes[:m.applied], source.history.writes[:m.applied])
}

// behind returns the number of writes by which m lags its history.
func (r *trial) behind(m *modelNode) int { return len(m.history.writes) - m.applied }

// catchUp makes node apply its whole history.
func (r *trial) catchUp(node int) {
	offset := r.model.endOffset(r.model.nodes[node].history)
	r.Applied(sim.ActorID(node), offset)
	r.model.apply(node, offset)
	r.model.nodes[node].detached = false
}

func (r *trial) write(node int) {
	m := &r.model.nodes[node]
	if !m.primary {
		return
	}
	for i := range r.model.nodes {
		if f := &r.model.nodes[i]; r.short && i != node && f.history == m.history && !f.detached &&
			r.behind(f) > r.maxLog-4 {
			r.catchUp(i)
		}
	}
	offset := r.model.endOffset(m.history) + uint64(rapid.IntRange(1, 3).Draw(r.T, "bytes"))
	acked := rapid.IntRange(0, 5).Draw(r.T, "acked") > 0
	isLate := rapid.Bool().Draw(r.T, "reported late")
	var keys []wire.Key
	for i := range rapid.IntRange(1, 2).Draw(r.T, "keys") {
		key := r.drawKey(m.shard)
		if rapid.IntRange(0, 30).Draw(r.T, "foreign") == 0 { // the slot was reassigned without the key
			key = wire.Key(rapid.IntRange(0, 2*trialKeys-1).Draw(r.T, "any key"))
		}
		changesShard := r.Writes[key] > 0 && int(r.shardOf[key]) != m.shard
		r.model.moved[key] = r.model.moved[key] || changesShard
		isGone := changesShard && i == 0 && rapid.Bool().Draw(r.T, "deleted") // so that both writes fit in the log
		if isGone {
			r.recreated[key] = true
			r.model.recreate(m, key, offset)
		}
		r.now++
		r.Gone = func(wire.Key) bool { return isGone }
		r.Wrote(r.now, sim.ActorID(node), key, offset)
		r.Gone = func(wire.Key) bool { return false }
		// Only a write that is still in the log can be dated against the recreation of its key in another shard.
		isPending := !acked && isLate && !r.recreated[key]
		if isPending {
			r.unanswered = append(r.unanswered, unansweredWrite{r.datasets[node].position, len(r.model.writes)})
		} else {
			keys = append(keys, key)
		}
		m.history.writes = append(m.history.writes, len(r.model.writes))
		r.model.writes = append(r.model.writes,
			modelWrite{at: r.now, key: key, offset: offset, acked: acked || isPending, shard: m.shard})
		m.applied++
	}
	for _, key := range keys {
		if !acked {
			r.Unacknowledged(sim.ActorID(node), key, offset)
		}
	}
}

// timeOut reports the oldest unanswered write as unacknowledged.
func (r *trial) timeOut() {
	if len(r.unanswered) == 0 {
		return
	}
	u := r.unanswered[0]
	r.unanswered = r.unanswered[1:]
	w := &r.model.writes[u.index]
	retracted, _ := r.retractAt(u.position, w.key, 1)
	if !retracted {
		r.Fatalf("at %d: cannot retract the write to key %d at %d", r.now, w.key, w.at)
	}
	w.acked = false
	if w.lost {
		r.model.lost[w.key]--
	}
}

// drawKey draws a key that the shard may write: one of its own or a migrated one.
func (r *trial) drawKey(shard int) wire.Key {
	key := wire.Key(rapid.IntRange(0, 2*trialKeys-1).Draw(r.T, "key"))
	if r.model.moved[key] {
		return key
	}
	return wire.Key(shard%2*trialKeys) + key%trialKeys
}

// move migrates a key between two primaries. The source sometimes fails to delete its
// copy.
func (r *trial) move(node, from int) {
	m, source := &r.model.nodes[node], &r.model.nodes[from]
	if node == from || !m.primary || !source.primary {
		return
	}
	key := r.drawKey(source.shard)
	if source.shard > 1 && !r.model.moved[key] {
		return // only the initial shards have keys of their own
	}
	r.addMarker(node, key, r.model.contents(source, key), func(offset uint64) {
		r.Restored(r.now, sim.ActorID(node), key, offset, sim.ActorID(from))
	})
	if rapid.IntRange(0, 3).Draw(r.T, "interrupted") > 0 {
		r.addMarker(from, key, nil, func(offset uint64) { r.Removed(r.now, sim.ActorID(from), key, offset) })
	}
}

// addMarker adds an import or removal marker to the model, and calls report to add it to the
// WriteHistory.
func (r *trial) addMarker(node int, key wire.Key, copies []int, report func(offset uint64)) {
	m := &r.model.nodes[node]
	for i := range r.model.nodes {
		if f := &r.model.nodes[i]; r.short && i != node && f.history == m.history && !f.detached &&
			r.behind(f) > r.maxLog-4 {
			r.catchUp(i)
		}
	}
	r.now++
	offset := r.model.endOffset(m.history) + 1
	r.model.moved[key] = true
	report(offset)
	m.history.writes = append(m.history.writes, len(r.model.writes))
	r.model.writes = append(r.model.writes, modelWrite{
		at:     r.now,
		key:    key,
		offset: offset,
		shard:  m.shard,
		copied: true,
		copies: copies,
	})
	m.applied++
}

func (r *trial) apply(node int) {
	m := &r.model.nodes[node]
	if m.primary || m.history == nil || m.detached {
		return
	}
	i := rapid.IntRange(0, 3).Draw(r.T, "ahead")
	if i += m.applied; i < len(m.history.writes) {
		offset := r.model.writes[m.history.writes[i]].offset
		r.Applied(sim.ActorID(node), offset)
		r.model.apply(node, offset)
	}
}

func (r *trial) resync(node, from int) {
	m, source := &r.model.nodes[node], &r.model.nodes[from]
	if node == from || source.shard < 0 || source.history == nil {
		return
	}
	stale := m.snapshot != nil && (m.source != from || m.snapshot.history != source.history)
	if stale || r.short && m.history != source.history || !m.isPrefixOf(source) {
		r.snapshot(node, from)
	}
	r.Resynced(r.now, sim.ActorID(node), sim.ActorID(from))
	r.model.resync(node, from)
	r.model.countLost()
	if m := &r.model.nodes[node]; r.short && r.behind(m) > r.maxLog-4 {
		r.read(node)
		r.catchUp(node)
	}
}

func (r *trial) snapshot(node, from int) {
	m, source := &r.model.nodes[node], &r.model.nodes[from]
	if node == from || source.shard < 0 || source.history == nil {
		return
	}
	r.Snapshot(sim.ActorID(node), sim.ActorID(from))
	m.snapshot, m.source = &modelNode{history: source.history, applied: source.applied, empty: source.empty}, from
}

func (r *trial) read(node int) {
	m := &r.model.nodes[node]
	if m.shard < 0 {
		return
	}
	key := wire.Key(m.shard*trialKeys + rapid.IntRange(0, trialKeys-1).Draw(r.T, "key"))
	if r.model.moved[key] {
		return
	}
	r.Read(r.now, sim.ActorID(node), 0, key)
	r.model.read(r.now, node, key)
}

func (r *trial) step() {
	node := rapid.IntRange(0, len(r.model.nodes)-1).Draw(r.T, "node")
	m := &r.model.nodes[node]
	r.now++
	switch action := rapid.IntRange(0, 35).Draw(r.T, "action"); {
	case action == 35:
		r.timeOut()
	case action > 30:
		r.move(node, rapid.IntRange(0, len(r.model.nodes)-1).Draw(r.T, "from"))
	case action < 10:
		r.write(node)
	case action < 17:
		r.apply(node)
	case action < 21:
		r.read(node)
	case action < 25:
		r.resync(node, rapid.IntRange(0, len(r.model.nodes)-1).Draw(r.T, "from"))
	case action == 25:
		r.snapshot(node, rapid.IntRange(0, len(r.model.nodes)-1).Draw(r.T, "from"))
	case action == 26:
		if m.shard >= 0 {
			r.Erased(r.now, sim.ActorID(node))
			r.model.erase(node)
		}
	case action < 29:
		if m.shard >= 0 && !m.primary {
			r.Promoted(r.now, sim.ActorID(node))
			r.model.promote(node)
		}
	default:
		m.detached = !m.primary && m.history != nil
	}
	r.model.countLost()
	r.compare()
}

func (r *trial) compare() {
	total, keys := uint64(0), 0
	for key := range wire.Key(2 * trialKeys) {
		lost := uint32(0)
		if r.Lost != nil {
			lost = r.Lost[key]
		}
		if lost != r.model.lost[key] {
			r.Fatalf("at %d: lost %d writes to key %d, want %d", r.now, lost, key, r.model.lost[key])
		}
		total += uint64(lost)
		if lost > 0 {
			keys++
		}
	}
	sum := uint64(0)
	for _, x := range r.Losses {
		sum += x.Writes
	}
	if r.LostWrites != total || r.LostKeys != keys || sum != total {
		r.Fatalf("LostWrites = %d, LostKeys = %d, sum of Losses = %d; want %d writes to %d keys", r.LostWrites,
			r.LostKeys, sum,
			total, keys)
	}
	if c := r.StaleWindows.In(r.measured)[0]; c.Stale != uint64(r.model.stale) || c.StaleAge != r.model.age {
		r.Fatalf("at %d: Stale, StaleAge = %d, %d; want %d, %d", r.now, c.Stale, c.StaleAge, r.model.stale, r.model.age)
	}
	if r.Imprecise+r.Unresolved > 0 {
		r.Fatalf("Imprecise, Unresolved = %d, %d; want 0, 0", r.Imprecise, r.Unresolved)
	}
}

func TestHistoryMatchesModel(t *testing.T) {
	for _, short := range []bool{false, true} {
		rapid.Check(t, func(t *rapid.T) {
			r := newTrial(t, short)
			for range rapid.IntRange(60, 250).Draw(t, "steps") {
				r.step()
				for key := range wire.Key(2 * trialKeys) {
					if n := r.countSummaries(key); n > 2*len(r.datasets) {
						r.Fatalf("too many summaries: %d for key %d", n, key)
					}
				}
			}
			for len(r.unanswered) > 0 {
				r.timeOut()
			}
			survivors := []sim.ActorID{Nobody, Nobody}
			for i := range survivors {
				if n := rapid.IntRange(-1, len(r.model.nodes)-1).Draw(t, "survivor"); n >= 0 {
					survivors[i] = sim.ActorID(n)
				}
			}
			surviving := func(key wire.Key) sim.ActorID { return survivors[(key/trialKeys+key)%2] }
			r.Settle(r.now, surviving)
			r.model.settle(surviving)
			r.compare()
		})
	}
}
