package importer

import (
	"fmt"
	"slices"
	"time"

	"hotslot/internal/importer/evidence"
	"hotslot/internal/quote"
	"hotslot/internal/scenario"
	"hotslot/reports/text"
)

// writeStrategies writes the baseline strategy and the changes that users most often
// want to try.
func (d *Draft) writeStrategies(p *tomlWriter) {
	p.startTable("capacity")
	p.set("slo", `["p99 < 5ms", "errors.rate == 0"]`, "example SLO for the capacity search; replace it with your own")
	p.startTable("")
	p.WriteString("\n[strategy.now]\n")
	d.writeHistoryStrategy(p)
	primaries := d.Primaries()
	if d.kind() != scenario.KindCluster || len(primaries) == evidence.MaxPrimaries {
		return
	}
	p.startTable("strategy.one-more-primary")
	p.set("cluster.primaries", fmt.Sprint(len(primaries)+1), "with slots spread evenly")
	if n := int64(len(primaries)); d.extraData > 0 {
		p.set("node.extra_data", fmt.Sprint(d.extraData*n/(n+1)), "the same data on more primaries")
	}
	if replicas := d.ReplicaCounts(); slices.Min(replicas) < slices.Max(replicas) {
		p.set("cluster.replicas", fmt.Sprint(slices.Max(replicas)), "per primary; some currently have fewer")
	}
	if fewest, most := slotCountRange(primaries); most > fewest+fewest/10 {
		p.startTable("strategy.slots-spread-evenly")
		p.set("cluster.slots", "[]", fmt.Sprintf("primaries currently own from %d to %d slots", fewest, most))
		for _, h := range d.partialMigrations() {
			p.setString("event."+h.eventName()+".at", "never", "")
		}
	}
	for _, w := range d.Workloads {
		if w.isCounter() && w.Keys[0] == d.HotSpot.Key {
			p.startTable(quote.TOMLKey("strategy", w.Name+"-in-8-keys"))
			p.set(quote.TOMLKey("workload", w.Name, "shards"), "8", "each increment goes to one of 8 keys")
		}
	}
	p.startTable("")
}

// writeHistoryStrategy writes a strategy that replays the monitored load,
// compressing each step into one second.
func (d *Draft) writeHistoryStrategy(p *tomlWriter) {
	hist := d.History()
	if hist == nil {
		return
	}
	sim := d.rate()
	p.startTable("strategy.daily-load")
	p.setString("warmup", "1s", "")
	p.setString("duration", (time.Duration(len(hist.Rates)) * time.Second).String(),
		fmt.Sprintf("each second represents %s minutes, starting at %s",
			text.Digits(hist.Step.Minutes(), 3), hist.From.Format("2006-01-02 15:04 UTC")))
	for _, w := range slices.DeleteFunc(slices.Clone(d.Workloads), func(w Workload) bool { return w.Burst > 0 }) {
		p.set(quote.TOMLKey("workload", w.Name, "steps"), "[", "")
		for i, rate := range hist.Rates {
			p.set("", quote.TOMLf(`  { at = "%ds", rate = %q },`, i+1, formatRate(rate/sim*w.Rate(), 3)),
				hist.From.Add(time.Duration(i)*hist.Step).Format("Mon 15:04"))
		}
		p.set("", "]", "")
	}
}

// slotCountRange returns the smallest and largest number of slots that any of the
// primaries owns.
func slotCountRange(primaries []*evidence.Node) (fewest, most int) {
	var owned []int
	for _, n := range primaries {
		owned = append(owned, n.SlotCount())
	}
	return slices.Min(owned), slices.Max(owned)
}
