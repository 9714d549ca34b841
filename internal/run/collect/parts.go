package collect

import (
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// A Part is some of a node's use of a resource that goes to the keys of one slot.
type Part struct {
	Key    wire.Key // one of those keys
	Slot   slots.Slot
	OneKey bool    // Key is the only one
	Amount float64 // in seconds or bytes
	Keys   float64 // for data, the number of keys
}

// A Use is a node's use of a resource. Its Total includes the use that belongs to no key.
type Use struct {
	Parts []Part
	Total float64
}

// add adds the amount that w uses.
func (u *Use) add(w *Work, amount float64) {
	u.Total += amount
	if w.HasKey() && amount > 0 {
		u.Parts = append(u.Parts, Part{Key: w.Key, Slot: w.Slot, OneKey: w.OneKey, Amount: amount})
	}
}

// UseOf returns the total duration of the given work samples, and its breakdown by key and slot.
func UseOf(all []Work) (u Use) {
	for k := range all {
		u.add(&all[k], all[k].Time)
	}
	return u
}

// TrafficUse returns the bytes that node i transfers in its busier direction. A write also counts for its copies in the
// replication stream, which are taken to be as large as the request.
func (r *Run) TrafficUse(i int) (u Use) {
	usage := r.nodes.usage(i)
	isOutbound := usage.BytesOut >= usage.BytesIn
	replicas := 0.0
	for j, n := range r.cl.Nodes {
		replicas += indicator(j != i && n.Up() && int(n.PrimaryOf()) == i)
	}
	replicated := func(w *Work) float64 {
		return float64(indicator(w.IsRequest() && w.Command.Writes()) * float64(w.In))
	}
	add := func(node int, bytes func(*Work) float64) {
		all := r.Work(node)
		for k := range all {
			u.add(&all[k], float64(all[k].Count*bytes(&all[k])))
		}
	}
	if isOutbound {
		add(i, func(w *Work) float64 { return float64(w.Out) + float64(replicas*replicated(w)) })
	} else {
		add(i, func(w *Work) float64 { return float64(w.In) })
		if primary := int(r.cl.Nodes[i].PrimaryOf()); primary != i && 0 <= primary && primary < len(r.cl.Nodes) {
			add(primary, replicated)
		}
	}
	u.Total = max(u.Total, float64(max(usage.BytesOut, usage.BytesIn)))
	return u
}

// NeededMemory returns the bytes that the data of node i needs, or 0 unless it is a running primary with limited
// memory. See [metric.MemoryNeeded].
func (r *Run) NeededMemory(i int) float64 { return r.projections[i].needed }

// HeldData returns the bytes that primary i holds at the end of the run. In a sampled key space, an initial key counts
// for all the keys that it represents, and a key that the run has added only for itself. The result has no parts if
// memory is not limited. HeldData takes time in proportion to the number of all keys.
func (r *Run) HeldData(i int) Use { return r.dataUse(i, r.heldKeys) }

// NeededData is like [Run.HeldData], but includes the initial keys that the node no longer has, or had no room for.
func (r *Run) NeededData(i int) Use {
	return r.dataUse(i, func(key wire.Key) float64 {
		if r.cl.Index.WasAbsent(key) {
			return r.heldKeys(key)
		}
		return r.cl.Keys.WeightOf(key)
	})
}

// dataUse returns the bytes on primary i, given the number of real keys that each key counts for.
func (r *Run) dataUse(i int, countOf func(wire.Key) float64) (u Use) {
	if r.nodes.memory(i) == 0 {
		return u
	}
	db := r.cl.Nodes[i].DB()
	u.Total = float64(r.cl.Config.Node.ExtraDataOf(r.owners.final, slots.Owner(i)))
	type contents struct{ largest, all Part }
	bySlot := make([]contents, slotCount)
	for _, w := range r.clients.workloads {
		if w.KeySets == nil {
			continue
		}
		clear(bySlot)
		for key := range r.ownKeys(w) {
			slot := r.cl.Keys.Slots[key]
			if int(r.owners.final[slot]) != i {
				continue
			}
			weight := countOf(key)
			if weight == 0 {
				continue
			}
			c, bytes := &bySlot[slot], float64(db.SizeOf(key))
			c.all = Part{Key: key, Slot: slot, Amount: c.all.Amount + float64(weight*bytes), Keys: c.all.Keys + weight}
			if bytes > c.largest.Amount {
				c.largest = Part{Key: key, Slot: slot, OneKey: true, Amount: bytes, Keys: 1}
			}
		}
		for _, c := range bySlot {
			u.Total += c.all.Amount
			rest := c.all
			rest.Amount -= c.largest.Amount
			rest.Keys -= c.largest.Keys
			for _, p := range []Part{c.largest, rest} {
				if p.Amount > 0 {
					u.Parts = append(u.Parts, p)
				}
			}
		}
	}
	u.Total = max(u.Total, r.nodes.memory(i))
	return u
}
