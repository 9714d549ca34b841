package importer

import (
	"fmt"
	"slices"
	"time"

	"hotslot/internal/quote"
)

// strategies writes the questions that most people ask first.
func (d *Draft) strategies(p *page) {
	p.table("capacity")
	p.set("keep", `["p99 < 5ms", "errors.rate == 0"]`, "a guess: what simulate capacity must keep to")
	p.table("")
	p.WriteString("\n[strategy.now]\n")
	d.day(p)
	primaries := d.Evidence.Primaries()
	p.table("strategy.one-more-primary")
	p.set("cluster.primaries", fmt.Sprint(len(primaries)+1), "with slots spread evenly")
	if replicas := d.Evidence.replicas(); slices.Min(replicas) < slices.Max(replicas) {
		p.set("cluster.replicas", fmt.Sprint(slices.Max(replicas)), "of each; now some have fewer")
	}
	if fewest, most := extremes(primaries); most > fewest+fewest/10 {
		p.table("strategy.slots-spread-evenly")
		p.set("cluster.slots", "[]", fmt.Sprintf("now the primaries have %d to %d", fewest, most))
		for _, h := range d.halfMoved() {
			p.text("event."+h.event()+".at", "never", "")
		}
	}
	for _, w := range d.Workloads {
		if w.isCounter() && w.Keys[0] == d.Hot.Key {
			p.table(quote.TOMLKey("strategy", w.Name+"-in-8-keys"))
			p.set(quote.TOMLKey("workload", w.Name, "shards"), "8", "each increment goes to one of them")
		}
	}
	p.table("")
}

// day writes a strategy in which the load changes as monitoring saw it. A second stands for a step of hours.
func (d *Draft) day(p *page) {
	day := d.Evidence.Day()
	if day == nil {
		return
	}
	now := d.rate()
	p.table("strategy.daily-load")
	p.text("warmup", "1s", "")
	p.text("duration", (time.Duration(len(day.Rates)) * time.Second).String(),
		fmt.Sprintf("each second stands for %s minutes, from %s on", figure(day.Step.Minutes(), 3), day.From.Format("2006-01-02 15:04 UTC")))
	for _, w := range d.Workloads {
		p.set(quote.TOMLKey("workload", w.Name, "steps"), "[", "")
		for i, rate := range day.Rates {
			p.set("", quote.TOMLf(`  { at = "%ds", rate = %q },`, i+1, perSecond(rate/now*w.operations(), 3)),
				day.From.Add(time.Duration(i)*day.Step).Format("Mon 15:04"))
		}
		p.set("", "]", "")
	}
}

// extremes returns how many slots the primaries have that have fewest and most.
func extremes(primaries []*Node) (fewest, most int) {
	var owned []int
	for _, n := range primaries {
		owned = append(owned, n.owned())
	}
	return slices.Min(owned), slices.Max(owned)
}
