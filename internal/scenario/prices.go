package scenario

import (
	"cmp"
	"math"
	"regexp"
	"strconv"

	"hotslot/internal/scenario/catalog"
	"hotslot/result"
)

// Prices holds the user's unit prices, and how much of the month the simulated load
// lasts. Reports show costs only if a price or a node type is set.
type Prices struct {
	Machine           string  `toml:"machine" about:"price of one machine, such as \"$0.206/h\" or \"150 EUR/month\"; defaults to the list price of node.type"`
	Core              string  `toml:"core" also:"cpu, vcpu" about:"price of one core of node.cpu_limit, such as \"$25/month\"; an alternative to machine that lets simulate review choose the pod size"`
	Memory            string  `toml:"memory" also:"ram, gib" about:"with core, price of one GiB of node.memory_limit, such as \"$3.5/month\""`
	CrossZoneTransfer string  `toml:"cross_zone_transfer" about:"price of data transfer between availability zones, such as \"$0.01/GB\"; defaults to the list price for node.type"`
	PeakHours         float64 `toml:"peak_hours" default:"730" range:"0 to 730" also:"hours_at_peak, peak_hours_per_month, busy_hours" about:"busy hours in an ordinary month, such as 180 for six per day; transfer in the other hours is billed at off_peak_load"`
	OffPeakLoad       float64 `toml:"off_peak_load" default:"1" unit:"share" range:"0 to 1" also:"average_load" about:"average load outside peak_hours, as a fraction of that within them, such as \"40%\""`
	SurgeHours        float64 `toml:"surge_hours" range:"0 to 730" also:"sale_hours" about:"hours per month for which --load lasts, as in a sale; 0 means that it is lasting growth, which raises the whole month"`
	UsualLoad         float64 `toml:"usual_load" default:"1" range:"1 to 1000000" about:"with surge_hours, the part of --load that lasts all month, such as 1.5 if traffic grows by half before a sale"`
}

// HoursPerMonth is the average month length that cloud providers use for billing.
const HoursPerMonth = result.HoursPerMonth

// Billing holds the prices that apply to one strategy. A price comes from the [prices]
// table or, failing that, from the node type.
type Billing struct {
	Node            catalog.Price // per machine and hour
	Core, Memory    catalog.Price // per core or GiB and hour; if Core is known, they determine Node
	Transfer        catalog.Price // per GB between availability zones
	FreeReplication bool          // traffic between nodes is not billed
	// See [Prices] for these.
	PeakHours, OffPeakLoad, SurgeHours, UsualLoad float64

	ownNodePrice bool // Node comes from prices.machine
}

// Currency returns the currency of the prices, or "" if none is known.
func (b *Billing) Currency() string { return cmp.Or(b.Node.Currency, b.Transfer.Currency) }

// Currency returns the currency that all strategies are priced in, or "" if no price is
// known.
func (s *Scenario) Currency() (currency string) {
	for i := range s.Strategies {
		currency = cmp.Or(currency, s.Strategies[i].Settings.Billing.Currency())
	}
	return currency
}

// MonthlyCost returns the monthly cost of the machines and cross-zone traffic that were
// measured in a run with these settings. It returns nil if the scenario has neither prices
// nor a node type.
//
// Machines are billed for the whole month. Traffic is billed as measured for the hours at
// the simulated load, and is scaled down for the rest.
func (s *Settings) MonthlyCost(measured *result.Cost) *result.MonthlyCost {
	b := &s.Billing
	if b.Currency() == "" && s.Node.Hardware == nil {
		return nil
	}
	m := &result.MonthlyCost{
		Currency:    b.Currency(),
		NodeType:    s.Node.Type,
		Machines:    measured.Machines,
		PeakHours:   b.PeakHours,
		OffPeakLoad: b.OffPeakLoad,
	}
	if b.SurgeHours > 0 && s.LoadFactor() > b.UsualLoad {
		m.PeakHours, m.IsSurge = b.SurgeHours, true
		m.OffPeakLoad = b.MeanLoad() * b.UsualLoad / s.LoadFactor()
	}
	if b.Node.Known() {
		m.NodePrice = b.Node.Format("h")
		m.Nodes = new(math.Round(b.Node.Amount * HoursPerMonth * float64(measured.Machines)))
	}
	if b.Node.Region != "" {
		m.PriceList = s.Cluster.Engine().String() + " on demand in " + b.Node.Region + ", " + b.Node.Source.When()
	}
	m.TransferBytes = b.billedRate(measured) * billedHours(m.PeakHours, m.OffPeakLoad) * 3600
	if b.Transfer.Known() {
		m.TransferPrice = b.Transfer.Format("GB")
	}
	if b.Transfer.Known() || m.TransferBytes == 0 {
		m.Transfer = new(math.Round(b.Transfer.Amount * m.TransferBytes / 1e9))
	}
	return m
}

// billedRate returns the bytes per second of a run that are billed as traffic between zones.
func (b *Billing) billedRate(measured *result.Cost) float64 {
	if b.FreeReplication {
		return measured.ClientZoneBytes
	}
	return measured.ZoneBytes
}

// TransferPerHour returns the cost of the traffic between zones for an hour at the load of a run, or 0 if the price is
// unknown.
func (b *Billing) TransferPerHour(measured *result.Cost) float64 {
	return b.Transfer.Amount * b.billedRate(measured) * 3600 / 1e9
}

// MeanLoad returns the mean load of an ordinary month as a share of its peak.
func (b *Billing) MeanLoad() float64 { return billedHours(b.PeakHours, b.OffPeakLoad) / HoursPerMonth }

// billedHours returns the hours at the peak load that would transfer as much as a whole month does.
func billedHours(peakHours, offPeakLoad float64) float64 {
	return peakHours + float64((HoursPerMonth-peakHours)*offPeakLoad)
}

// prices validates the [prices] table and records it for billing.
func (l *loader) prices() {
	p, t := &l.scenario.Prices, l.root.at("prices")
	b := Billing{PeakHours: p.PeakHours, OffPeakLoad: p.OffPeakLoad, SurgeHours: p.SurgeHours, UsualLoad: p.UsualLoad,
		Node:     l.price(t.at("machine"), p.Machine, perHour),
		Transfer: l.price(t.at("cross_zone_transfer"), p.CrossZoneTransfer, perGB),
		Core:     l.price(t.at("core"), p.Core, perHour), Memory: l.price(t.at("memory"), p.Memory, perHour)}
	l.failIf(b.Core.Known() && b.Node.Known(), t.at("core"), "machine is also set. Remove one of the two")
	l.failIf(b.Memory.Known() && b.Memory.Currency != b.Core.Currency, t.at("memory"),
		`requires a price per core in the same currency, such as core = "$25/month"`)
	b.Node = cmp.Or(b.Node, b.Core)
	l.failIf(b.Node.Known() && b.Transfer.Known() && b.Node.Currency != b.Transfer.Currency,
		t.at("cross_zone_transfer"),
		"the prices are in different currencies, %s and %s. Use the same one for both",
		b.Node.Currency, b.Transfer.Currency)
	l.failIf(t.has("off_peak_load") && !t.has("peak_hours"), t.at("off_peak_load"),
		"has no effect while the peak lasts all month. Set peak_hours = 100, for example")
	l.failIf(t.has("usual_load") && p.SurgeHours == 0, t.at("usual_load"),
		"has no effect while the load lasts all month. Set surge_hours = 48, for example")
	b.ownNodePrice = b.Node.Known()
	l.billing, l.currency = b, b.Currency()
	for _, name := range l.root.get("node_types").table().keys {
		if v := l.root.get("node_types").get(name).get("price"); v != nil {
			own := l.catalog.Find(name).Prices[catalog.Valkey]
			l.currency = cmp.Or(l.currency, own.Currency)
			l.failIf(own.Known() && own.Currency != l.currency, v,
				"the prices are in different currencies, %s and %s. Use the same one for all", l.currency, own.Currency)
		}
	}
}

// applyPrices chooses the prices for s. A list price counts as unknown if the scenario's
// own prices are in another currency.
func (b *binder) applyPrices(tree *value, s *Settings) {
	s.Billing = b.billing
	t := s.Node.Hardware
	if p := &s.Billing; p.Core.Known() {
		b.failIf(t != nil, tree.at("node.type"),
			"a node type has its own price, but prices.core is set. Remove one of the two")
		b.failIf(t == nil && s.Node.CPULimit == 0, b.root.at("prices.core"),
			`requires the size of a pod. Set node.cpu_limit = "2", for example`)
		b.failIf(p.Memory.Known() && s.Node.MemoryLimit == 0, b.root.at("prices.memory"),
			`requires the size of a pod. Set node.memory_limit = "8GiB", for example`)
		p.Node.Amount = float64(p.Core.Amount*s.Node.CPULimit) +
			float64(p.Memory.Amount*float64(s.Node.MemoryLimit)/(1<<30))
	}
	if t == nil {
		return
	}
	convertible := func(p catalog.Price) catalog.Price {
		if b.currency != "" && p.Currency != b.currency {
			return catalog.Price{}
		}
		return p
	}
	// prices.machine is the price of the top-level node type, not of those that strategies choose.
	if b.typeIn(b.root) != t || !b.describes(t, b.root, "prices.machine") || !s.Billing.Node.Known() {
		s.Billing.Node, s.Billing.ownNodePrice = convertible(t.Prices[s.Cluster.Engine()]), false
	}
	if !s.Billing.Transfer.Known() {
		s.Billing.Transfer = convertible(t.TransferPrice)
	}
	s.Billing.FreeReplication = t.FreeReplication
}

// The units of a price.
const (
	perHour = "h"
	perGB   = "GB"
)

var pricePattern = regexp.MustCompile(`^([^\d\s.]*) ?(\d{1,15}(?:\.\d+)?) ?([A-Za-z]*)/(h|month|GB)$`)

// price parses text, the value of v, as a price per the given unit. A monthly price is
// converted to an hourly one. Empty or invalid text yields an unknown price.
func (b *binder) price(v *value, text, unit string) (p catalog.Price) {
	parts := pricePattern.FindStringSubmatch(text)
	switch {
	case text == "":
	case parts == nil || (parts[1] == "") == (parts[3] == ""):
		b.fail(v, `%q is not a price. For example: "$0.206/h", "150 EUR/month" or, for data transfer, "$0.01/GB"`, text)
	case unit == perHour && parts[4] == perGB:
		b.fail(v, "a machine price must be per hour (/h) or per month (/month)")
	case unit == perGB && parts[4] != perGB:
		b.fail(v, "a data transfer price must be per gigabyte (/GB)")
	default:
		p.Currency = parts[1] + parts[3]
		p.Amount, _ = strconv.ParseFloat(parts[2], 64) // pricePattern matches only valid numbers
		if parts[4] == "month" {
			p.Amount, p.Monthly = p.Amount/HoursPerMonth, true
		}
	}
	return p
}
