package importer

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"

	"hotslot/internal/live/evidence"
	"hotslot/internal/quote"
	"hotslot/internal/scenario/schema"
	"hotslot/internal/text"
	"hotslot/sim/wire"
	"hotslot/workloads"
)

// writeWorkload writes the table of w.
func (d *Draft) writeWorkload(p *tomlWriter, w *Workload) {
	p.startTable(quote.TOMLKey("workload", w.Name))
	defer p.setString("basis_name", w.Name, "keep this if you rename the workload")
	switch size := max(w.Size, w.Burst); {
	case size > 1:
		kind := workloads.KindBatch
		if w.Burst > 0 {
			kind = workloads.KindBurst
		}
		p.setString("kind", string(kind), "")
		p.setString("command", d.nameInScenario(w, evidence.SortedByValue(w.Calls)[0]), "")
		p.set("size", strconv.Itoa(size), "MONITOR")
	case len(w.Calls) == 1 && w.Calls["incr"] > 0 && w.realKey != "":
		p.setString("kind", string(workloads.KindCounter), "")
		p.setString("key", w.Keys[0], w.source)
		w.writeSlots(p)
		d.writeRate(p, w)
		return
	default:
		p.setString("kind", string(workloads.KindKeys), "")
		basis := min(d.assessMix().Basis, w.maxBasis())
		p.set("mix", "{ "+d.formatMix(w)+" }", basis.String()+": "+cmp.Or(formatCalls(w), "no calls"))
		p.mark(basis)
	}
	d.writeKeys(p, w)
	d.writeRate(p, w)
	d.writeArguments(p, w)
	w.writeValues(p)
}

// maxBasis returns how well the commands of w can be known. CLUSTER SLOT-STATS shows only their time.
func (w *Workload) maxBasis() Basis {
	if w.source == sourceSlotStats {
		return Estimated
	}
	return Measured
}

// writeKeys writes the keys of w and their popularity.
func (d *Draft) writeKeys(p *tomlWriter, w *Workload) {
	if len(w.Keys) > 1 {
		setList(p, "keys", w.Keys, w.source)
	} else {
		p.setString("keys", w.Keys[0], w.source)
	}
	if w.Count > len(w.Keys) {
		keys, _ := d.DataSize()
		if w.Count == int(keys) && !d.ExtrapolatesKeys() {
			p.set("count", strconv.Itoa(w.Count), "from INFO or a key scan")
			p.mark(Measured)
		} else {
			p.set("count", strconv.Itoa(w.Count), "an estimate")
			p.mark(Estimated)
		}
	}
	if w.Tags > 0 {
		p.set("tags", strconv.Itoa(w.Tags), "an estimate")
	}
	w.writeSlots(p)
	if w.Fields > 0 {
		p.set("fields", formatFieldNames(w.Fields), "")
	}
	switch {
	case w.Burst > 0: // A burst visits its keys in order.
	case w.Tags > 0:
		setList(p, "tag_weights", w.TagWeights, "ops/s of the tag in each of those slots, and then of any others")
	case len(w.Weights) > 1:
		setList(p, "weights", w.Weights, "ops/s of each key")
	case w.Popularity != "":
		p.setString("popularity", w.Popularity, "the keys that repeat more often than chance explains")
		p.mark(d.AssessKeys().Basis)
	}
}

func (w *Workload) writeSlots(p *tomlWriter) {
	setList(p, "slots", w.Slots, "the load stays here if you rename the keys")
}

// writeArguments writes the settings that describe the commands of w, including those that its
// scripts call: the sizes of ranges, the limits of trims, and the TTL.
func (d *Draft) writeArguments(p *tomlWriter, w *Workload) {
	executed := d.mixShares(w)
	maps.DeleteFunc(executed, func(_ string, share int) bool { return share == 0 })
	if names := slices.Sorted(maps.Keys(executed)); slices.ContainsFunc(names, evidence.IsScript) {
		var script []string
		for _, name := range w.script {
			entry := d.nameInScenario(w, name)
			if w.Size > 1 { // The calls were counted for the whole script.
				entry += workloads.Once
			}
			script = append(script, entry)
			executed[d.nameInScenario(w, name)]++
		}
		setList(p, "script", script, "what an average script calls")
		if w.scriptUsec > 0 {
			scale := d.Costs.scale(names[slices.IndexFunc(names, evidence.IsScript)])
			p.setString("script_time", formatMicros(w.scriptUsec*scale), timeSource)
		}
	}
	var counts []string
	setsTTL := false
	for _, name := range slices.Sorted(maps.Keys(executed)) {
		c, builtIn := wire.ParseCommand(name)
		setsTTL = setsTTL || builtIn && c.SetsTTL() && !c.IsLua()
		count := int(min(math.Round(w.Counts[name]), workloads.MaxCount))
		switch {
		case name == "xadd" && count > 0:
			p.set("max_length", strconv.Itoa(count), "mean of the recorded MAXLEN")
		case isRange(name) || isTrim(name) && count > 0:
			counts = append(counts, fmt.Sprintf("%s = %d", name, max(1, count)))
		}
	}
	if counts != nil {
		p.set("counts", "{ "+strings.Join(counts, ", ")+" }",
			"elements per call; a range has 1 if unknown, and is capped at 100 unless it is slow")
	}
	if w.TTL > 0 && setsTTL {
		p.setString("ttl", min(w.TTL, schema.MaxDuration).String(), "mean of the recorded TTLs")
	}
}

// writeValues writes the sizes of the values. No source shows how a key grows, so none does.
func (w *Workload) writeValues(p *tomlWriter) {
	if w.ValueSize > 0 {
		p.set("value_size", fmt.Sprintf("%.0f", w.ValueSize), sizeSources[w.sizeBasis])
		p.mark(w.sizeBasis)
	}
	resizes := slices.ContainsFunc(append(evidence.SortedByValue(w.Calls), w.script...), func(name string) bool {
		return evidence.CommandIs(name, wire.Command.Adds) || evidence.CommandIs(name, wire.Command.Shrinks)
	})
	switch {
	case w.Elements > 0:
		p.set("elements",
			strconv.Itoa(w.Elements),
			"from redis-cli --bigkeys, or else estimated from the execution time")
		if !resizes || w.Type != "list" && w.Type != "stream" { // These two types always grow.
			p.setString("type", w.Type, "")
		}
		if resizes {
			p.set("grows", "false", "no source shows that it does")
		}
	case w.StoredSize > w.ValueSize || resizes:
		p.set("stored_size",
			fmt.Sprintf("%.0f", max(1, w.StoredSize, w.ValueSize)),
			"an estimate; the keys keep this size")
	}
}

var sizeSources = map[Basis]string{
	Measured:  "from recorded writes or redis-cli --bigkeys",
	Estimated: "estimated from the nodes' network traffic and memory",
}

// writeRate writes when the commands of w arrive.
func (d *Draft) writeRate(p *tomlWriter, w *Workload) {
	source := d.load.Detail
	if d.IsLoadGuessed() {
		source = "a placeholder"
	}
	if w.Burst > 0 {
		// MONITOR shows when commands ran. If they kept the nodes busy, they may have arrived all at once.
		usec := float64(w.Burst) * (d.modeledUsec(w, evidence.SortedByValue(w.Calls)[0]) + d.Costs.busyRequest())
		if w.isSpread() {
			usec /= float64(len(d.Primaries()))
		}
		p.setString("every", fmt.Sprint(w.period(), "s"), source)
		if w.Clump <= 1 && usec < w.BurstSeconds*1e6/2 {
			p.setString("over", formatMicros(min(w.BurstSeconds, w.period())*1e6), "MONITOR")
		}
		return
	}
	p.setString("rate", formatNumber(w.Rate(), 4)+"/s", source)
	p.mark(min(d.load.Basis, w.maxBasis()))
	if w.Periodic {
		p.setString("arrivals", "constant", "a guess; it gives every run the measured number of these slow calls")
	} else if w.Clump > 1 {
		p.set("clump", formatNumber(w.Clump, 3),
			"commands that are sent together; fitted to the commands per socket read")
	}
}

// mixUnits is the precision of the shares in a command mix.
const mixUnits = 1_000_000

// mixShares returns the share of each command of w in units of 1/mixUnits, by its name in
// the scenario. The shares add up to mixUnits.
func (d *Draft) mixShares(w *Workload) map[string]int {
	names := evidence.SortedByValue(w.Calls)
	shares := map[string]int{}
	left := mixUnits
	rate := cmp.Or(w.Rate(), 1)
	for _, name := range names {
		n := int(math.Round(w.Calls[name] / rate * mixUnits))
		shares[d.nameInScenario(w, name)] += n
		left -= n
	}
	shares[d.nameInScenario(w, names[0])] += left
	return shares
}

// formatMix returns the contents of the inline table for w's command mix.
func (d *Draft) formatMix(w *Workload) string {
	var all []string
	shares := d.mixShares(w)
	for _, name := range slices.Sorted(maps.Keys(shares)) {
		if shares[name] > 0 {
			all = append(all, quote.TOMLKey(name)+" = "+
				strconv.FormatFloat(float64(shares[name])/mixUnits, 'f', -1, 64))
		}
	}
	return strings.Join(all, ", ")
}

// formatCalls lists the rate of each command in w, most frequent first.
func formatCalls(w *Workload) string {
	var all []string
	for _, name := range evidence.SortedByValue(w.Calls) {
		if w.Calls[name] > 0 {
			all = append(all, fmt.Sprintf("%s %s/s", strings.ToUpper(name), text.Digits(w.Calls[name], 3)))
		}
	}
	return strings.Join(all, ", ")
}
