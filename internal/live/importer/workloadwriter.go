package importer

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"hotslot/internal/live/evidence"
	"hotslot/internal/patch"
	"hotslot/internal/text"
)

// writeWorkload writes the table of w, and says where each of its values comes from.
func (d *Draft) writeWorkload(p *document, w Workload) {
	d.applyCosts(&w)
	bases := d.basesOf(&w)
	notes := d.notesOn(&w, bases)
	table := patch.Workload(w.Name)
	for _, c := range w.Table() {
		p.set(table.Join(c.Path), c.Value, notes[c.Path])
		if basis, isMarked := bases[c.Path]; isMarked {
			p.mark(basis)
		}
	}
	p.set(table.Join("basis_name"), w.Name, "keep this if you rename the workload")
}

// applyCosts sets the times in w that depend on d.Costs. Calibration changes those, so w must be a copy.
func (d *Draft) applyCosts(w *Workload) {
	names := slices.Sorted(maps.Keys(w.Calls))
	if i := slices.IndexFunc(names, evidence.IsScript); i >= 0 {
		w.ScriptUsec *= d.Costs.scale(names[i])
	}
	if w.Burst == 0 {
		return
	}
	usec := float64(w.Burst) * (d.modeledUsec(w, evidence.SortedByValue(w.Calls)[0]) + d.Costs.busyRequest())
	if w.isSpread() {
		usec /= float64(len(d.Primaries()))
	}
	// MONITOR shows when commands ran. If they kept the nodes busy, they may have arrived all at once.
	if w.Clump > 1 || usec >= w.BurstUsec/2 {
		w.BurstUsec = 0
	}
}

// basesOf returns how well the settings of w are known, for those that the [Basis] table lists.
func (d *Draft) basesOf(w *Workload) map[patch.Path]Basis {
	best, count := Measured, Estimated
	if w.source == sourceSlotStats {
		best = Estimated // CLUSTER SLOT-STATS shows only the time of the commands.
	}
	if keys, _ := d.DataSize(); w.Count == int(keys) && !d.ExtrapolatesKeys() {
		count = Measured
	}
	bases := map[patch.Path]Basis{
		"mix":        min(d.assessMix().Basis, best),
		"rate":       min(d.load.Basis, best),
		"count":      count,
		"value_size": w.sizeBasis,
	}
	if w.Popularity != "" { // Assessing the keys is slow.
		bases["popularity"] = d.AssessKeys().Basis
	}
	return bases
}

// notesOn returns the comment for each setting that w may have.
func (d *Draft) notesOn(w *Workload, bases map[patch.Path]Basis) map[patch.Path]string {
	load := d.load.Detail
	if d.IsLoadGuessed() {
		load = `a placeholder; set the real rate, and remove the [[basis.inputs]] table named "load"`
	}
	notes := map[patch.Path]string{
		"mix":         bases["mix"].String() + ": " + cmp.Or(formatCalls(w.Calls), "no calls"),
		"size":        sourceMonitor,
		"key":         w.source,
		"keys":        w.source,
		"count":       "an estimate",
		"tags":        "an estimate",
		"slots":       "the load stays here if you rename the keys",
		"tag_weights": "ops/s of the tag in each of those slots, and then of any others",
		"weights":     "ops/s of each key",
		"popularity":  "the keys that repeat more often than chance explains",
		"rate":        load,
		"every":       load,
		"over":        sourceMonitor,
		"arrivals":    "a guess; it gives every run the measured number of these slow calls",
		"clump":       "commands that are sent together; fitted to the commands per socket read",
		"script":      "what an average script calls",
		"script_time": timeSource,
		"max_length":  "mean of the recorded MAXLEN",
		"counts":      "elements per call; a range has 1 if unknown, and is capped at 100 unless it is slow",
		"ttl":         "mean of the recorded TTLs",
		"value_size":  "estimated from the nodes' network traffic and memory",
		"elements":    "from redis-cli --bigkeys, or else estimated from the execution time",
		"grows":       "no source shows that it does",
		"stored_size": "an estimate; the keys keep this size",
	}
	if bases["count"] == Measured {
		notes["count"] = "from INFO or a key scan"
	}
	if w.sizeBasis == Measured {
		notes["value_size"] = "from recorded writes or redis-cli --bigkeys"
	}
	return notes
}

// formatCalls lists the rate of each command, most frequent first.
func formatCalls(calls map[string]float64) string {
	var all []string
	for _, name := range evidence.SortedByValue(calls) {
		if calls[name] > 0 {
			all = append(all, fmt.Sprintf("%s %s/s", strings.ToUpper(name), text.Digits(calls[name], 3)))
		}
	}
	return strings.Join(all, ", ")
}
