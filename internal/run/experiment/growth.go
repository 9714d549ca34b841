package experiment

import (
	"slices"

	"hotslot/sim/keyspace"
	"hotslot/sim/wire"
	"hotslot/workloads/recording"
)

// addGrowth completes the key tables with what only the commands show: which strings grow, and what each key of a
// recording holds.
func (p *runSpec) addGrowth() {
	for i, w := range p.workloads {
		switch {
		case w.Spec.Recording != nil:
			for index, key := range w.IDs.All {
				contents := w.Recorded(index)
				p.setRecorded(key, contents)
				p.keys.Bounded.Put(key, !contents.IsEndless && w.Spec.Grows == nil)
			}
		case p.strategy.Settings.Workloads[i].GrowsStrings():
			for _, key := range w.IDs.All {
				p.keys.LetStringGrow(key)
			}
		}
	}
}

// setRecorded gives a key of a recording its contents.
func (p *runSpec) setRecorded(key wire.Key, c recording.Contents) {
	d := &p.keys
	isString := c.Type == "string"
	kind := keyspace.Type(max(0, slices.Index(keyspace.Types(), c.Type)))
	if d.Elements != nil || c.Elements > 0 || c.Resizes {
		d.SetCollection(key, kind, c.Elements, c.Resizes && !isString)
	}
	if c.Resizes && isString {
		d.LetStringGrow(key)
	}
	if c.IsMissing && p.strategy.Settings.Cluster.Gossip { // Replicas would not learn of a new key otherwise.
		d.Missing = append(d.Missing, key)
	}
}
