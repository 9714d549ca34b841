package scenario

import (
	"slices"

	"hotslot/sim"
)

// A Surplus describes keys that exist at the start only by default, although the writes would keep fewer alive.
type Surplus struct {
	Reader string
	Hits   float64 // hits per second that the reader owes to the default
	// Prefills would start the keys in their steady state.
	Prefills []Prefill
}

// A Prefill is a value for that setting of a workload.
type Prefill struct {
	Workload string
	Share    float64
}

// Surpluses returns a surplus for each reader of keys that are steadily deleted, that it names among keys that expire,
// or that are beyond the count of a writer with a TTL. It also returns the keys that all workloads read per second.
func (s *Settings) Surpluses() (all []Surplus, reads float64) {
	ranges := s.KeyRanges()
	for _, r := range ranges {
		reads += s.trafficOf(r.group...).lookups
		set := s.keySet(r.group)
		if set.Settles || set.Stated < 1 || s.Origin.Enabled() || slices.ContainsFunc(r.group, s.decidesItsKeys) {
			continue
		}
		t, alive := s.trafficOf(r.group...), s.aliveShare(r.group)
		// A key forgets how it started with its first write. This share has had none by the middle of the run.
		untouched := 1 - sim.AtLeastOne((t.creates+t.deletes)*(s.Warmup+s.Duration/2).Seconds()/
			float64(r.group[0].usage.Keys))
		for _, w := range r.group {
			prefills := []Prefill{{w.Name, alive}}
			if t.creates == 0 {
				prefills = append(prefills, s.settledWriters(w, ranges)...)
			}
			hits := s.trafficOf(w).lookups * (1 - alive) * untouched
			if hits > 0 && (t.creates > 0 || len(prefills) > 1) {
				all = append(all, Surplus{w.Name, hits, prefills})
			}
		}
	}
	return all, reads
}

// decidesItsKeys reports whether w states how many keys exist, or writes them at no steady rate.
func (s *Settings) decidesItsKeys(w user) bool {
	return w.Prefill != nil || w.TotalSize > 0 || w.BasisName != "" || s.ApplicationOf(w.Name) != nil ||
		!w.Every.IsZero() && w.ReadShare() < 1
}

// aliveShare returns the share of the keys of group that its writes keep alive.
func (s *Settings) aliveShare(group []user) float64 {
	keys, _ := s.writtenKeys(group)
	return keys / float64(group[0].usage.Keys)
}

// settledWriters returns the prefills that keep the other keys of reader in the steady state that a pattern's TTL gives
// them. They are needed because the prefill of a workload applies to all of its keys.
func (s *Settings) settledWriters(reader user, ranges []KeyRange) (all []Prefill) {
	for _, r := range ranges {
		writer := &s.Workloads[r.Expirer]
		if !r.has(reader.Workload) || writer.HasLiterals() || !s.keySet(r.group).Settles {
			continue
		}
		if alive := s.aliveShare(r.group); alive > 0 {
			all = append(all, Prefill{writer.Name, alive})
		}
	}
	return all
}
