package scenario

import (
	"fmt"
	"slices"

	"hotslot/result"
	"hotslot/sim/fault"
	"hotslot/sim/slots"
	"hotslot/workloads"
)

// shareLayouts applies the shards and copies that a workload states to all others that use the same keys. The
// workloads' tables are in all.
func (b *binder) shareLayouts(all *value, s *Settings) {
	stated := slices.Clone(s.Workloads)
	for i := range stated {
		source := &stated[i]
		at := all.at(source.Name).at("copies")
		if source.Shards > 1 {
			at = all.at(source.Name).at("shards")
		}
		for j := range s.Workloads {
			w, t := &s.Workloads[j], all.at(stated[j].Name)
			if i == j || b.hasErrors(t) || b.hasErrors(all.at(source.Name)) {
				continue
			}
			follower := w.Spec
			isShared, err := follower.Follow(&source.Spec)
			isOverruled := t.has("shards") && follower.Shards != w.Shards ||
				t.has("copies") && follower.Copies != w.Copies || t.has("spread") && follower.Spread != w.Spread
			if isOverruled {
				err = workloads.ErrOtherLayout
			}
			if err != nil {
				msg := fmt.Sprintf("workload.%s also uses keys of workload.%s, but %v", w.Name, source.Name, err)
				b.errs = append(b.errs, Error{File: at.file, Line: at.line, Path: at.path, Msg: msg, IsConflict: true})
				return
			}
			if isShared && max(w.Shards, w.Copies) <= 1 {
				w.Follows = source.Name
			}
			w.Spec = follower
		}
	}
}

// moveParts makes each event that moves a split or copied key move the slots of its parts too. The events' tables
// are in all.
func moveParts(all *value, s *Settings) {
	for i := range s.Events {
		e := &s.Events[i]
		t := all.at(e.Name)
		if e.Do != fault.DoMoveSlots || !t.has("key") {
			continue
		}
		key, _ := t.get("key").data.(string)
		var used []slots.Slot
		for j := range s.Workloads {
			for _, part := range s.Workloads[j].PartsOf(key, s.Cluster.Primaries) {
				used = append(used, slots.Of(part))
			}
		}
		if used == nil {
			continue
		}
		used = append(used, slots.Of(key)) // Other keys may share its hash tag.
		slices.Sort(used)
		e.Ranges = nil
		for _, slot := range slices.Compact(used) {
			e.Ranges = append(e.Ranges, slots.Range{First: slot, Last: slot})
		}
	}
}

// Layouts describes what has become of the keys that are split or copied.
func (s *Settings) Layouts() (all []result.Layout) {
	for i := range s.Workloads {
		w := &s.Workloads[i]
		key, parts := w.FirstParts(s.Cluster.Primaries)
		if parts == nil {
			continue
		}
		if j := slices.IndexFunc(all, func(l result.Layout) bool { return l.Key == key }); j >= 0 {
			all[j].Workloads = append(all[j].Workloads, w.Name)
			continue
		}
		tag, isTagged := slots.Tag(key)
		newTag, _ := slots.Tag(parts[0])
		l := result.Layout{Workloads: []string{w.Name}, Key: key, Parts: len(parts),
			First: parts[0], Last: parts[len(parts)-1], IsSpread: w.Spread}
		if isTagged && newTag != tag {
			l.DroppedTag = tag
		}
		if s.Cluster.HasSlots() {
			used := map[int]bool{}
			for _, name := range parts {
				used[int(slots.Of(name))] = true
			}
			l.Slots, l.Crowded = len(used), s.Cluster.crowding(parts)
		}
		all = append(all, l)
	}
	return all
}

// crowding returns [result.Layout.Crowded] for the given keys. It returns 0 if their owners depend on the load.
func (c *Cluster) crowding(keys []string) (most int) {
	if c.BalancesLoad() || c.BalancesMemory() {
		return 0
	}
	owners, held := new(c.Topology()).Table(), map[slots.Owner]int{}
	for _, key := range keys {
		owner := owners[slots.Of(key)]
		held[owner]++
		most = max(most, held[owner])
	}
	if fair := (len(keys) + c.Primaries - 1) / c.Primaries; most <= fair {
		return 0
	}
	return most
}

// PurposeOf returns the purpose of w or, if it states none, that of the workload whose shards or copies it uses.
func (s *Settings) PurposeOf(w *Workload) workloads.Purpose {
	if source := s.Workload(w.Follows); source != nil && w.Purpose == "" {
		return source.Purpose
	}
	return w.Purpose
}
