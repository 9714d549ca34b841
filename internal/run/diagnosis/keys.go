package diagnosis

import (
	"slices"
	"strings"

	"hotslot/internal/metric"
	"hotslot/internal/rule"
	"hotslot/result"
	"hotslot/sim/slots"
)

// Rules of thumb about the keys. They are worth knowing even if they do no harm at this load.
var (
	_ = define(Rule{
		Name:  rule.OversizedSlot,
		Title: "an oversized slot",
		Area:  result.NodeMemory,
		Doc:   "a slot holds over 100 times as many keys as the median slot, or at most three slots hold all keys",
	},
		detectOversizedSlots)

	_ = define(Rule{Name: rule.BigKey, Title: "a big key", Area: result.NodeMemory,
		Doc: "a value is at least 1 MiB or has at least 10,000 elements"}, detectBigKeys)

	_ = define(Rule{Name: rule.ClientSampler, Title: "the sampled hot key", Area: result.Clients,
		Doc: "the client samplers identify this key as the hottest"}, func(p *pass) {
		hottest, _ := p.cl.Client.Samplers.Hottest(1)
		for _, k := range hottest {
			p.report(result.Info, refs(p.keyRef(k.Key)),
				"client sampling identifies %s as the hottest key, with an estimated %s of the traffic (actual: %s)",
				p.keyRef(k.Key).Name, percent("estimate", k.Estimated), percent(result.Share, k.Actual))
		}
	})
)

// detectOversizedSlots checks the three slots with the most keys. The median is that of the slots that have any.
func detectOversizedSlots(p *pass) {
	const minKeys, oversized, fewSlots = 1000, 100, 3
	perSlot := p.KeysPerSlot()
	isWanted := p.missedOn(metric.SlotKeysMax) != nil
	if p.s.Slotless || slices.Max(perSlot) < minKeys && !isWanted {
		return
	}
	var used []slots.Slot
	for slot, n := range perSlot {
		if n > 0 {
			used = append(used, slots.Slot(slot))
		}
	}
	slices.SortStableFunc(used, func(a, b slots.Slot) int { return perSlot[b] - perSlot[a] })
	for _, slot := range used[:min(fewSlots, len(used))] {
		n, median := perSlot[slot], perSlot[used[len(used)/2]]
		isOversized := n >= minKeys && (len(used) <= fewSlots || n > oversized*median)
		if !isOversized && !(isWanted && slot == used[0]) {
			continue
		}
		keys := count("keys", n, "key")
		subjects, what := refs(slotRef(slot)), say("slot %s holds %s", slot, keys)
		var pattern string
		for i, w := range p.Workloads() {
			if in := w.Keys().InSlot[slot]; in.Count > 0 {
				if tag, ok := slots.Tag(w.Keys().Name(int(in.First))); ok {
					// How many of the tag's keys have expired or been evicted depends on the length of the run.
					keys.Value = max(keys.Value, float64(p.InitialKeysInSlot(slot)))
					subjects, what = refs(slotRef(slot), result.Ref{Kind: result.TagRef, Name: tag}, p.workloadRef(i)),
						say("the hash tag {%s} puts %s in slot %s", tag, keys, slot)
					pattern = "{" + tag + "}"
					if strings.Contains(w.Spec.KeyPattern, pattern) {
						pattern = w.Spec.KeyPattern
					}
					break
				}
			}
		}
		f := p.report(result.Suspicious, subjects, "%s", what).
			add(n > oversized*median, ", while the median slot has %s", median)
		f.Keys = pattern
		if slot == used[0] {
			f.accountsFor(p, 1, metric.SlotKeysMax)
		}
	}
}

// The sizes from which a key is big. In practice, operators set the limit anywhere from 10 kB to 5 MB.
const bigBytes, bigElements = 1 << 20, 10_000

// bigKeyIn returns the only big key in a slot and its workload, or nil if there are none or several.
func (p *pass) bigKeyIn(slot slots.Slot) (key []result.Ref) {
	n := 0
	for i, w := range p.Workloads() {
		in := w.Keys().InSlot[slot]
		if in.Count > 0 && (w.Spec.Elements >= bigElements || w.Spec.StoredBytes() >= bigBytes) {
			n, key = n+int(in.Count), refs(p.keyRef(w.IDs.At(int(in.First))), p.workloadRef(i))
		}
	}
	if n > 1 {
		return nil
	}
	return key
}

// detectBigKeys names the first existing key of each workload with big values.
func detectBigKeys(p *pass) {
	for i, w := range p.Workloads() {
		what := say("is %s", size("bytes", float64(w.Spec.StoredBytes())))
		if w.Spec.Elements >= bigElements {
			what = say("has %s", count("elements", w.Spec.Elements, "element"))
		} else if w.Spec.StoredBytes() < bigBytes {
			continue
		}
		n := w.Keys().Len()
		for _, key := range w.IDs.All {
			if p.Exists(key) {
				if n > 1 {
					what = say("%s, like all %s in workload %s", what, count("keys", n, "key"), w.Spec.Name)
				}
				p.suspect(refs(p.keyRef(key), p.workloadRef(i)), nil, "the value of %s %s", p.keyRef(key).Name, what)
				break
			}
		}
	}
}
