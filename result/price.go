package result

// HoursPerMonth is the average month length that cloud providers use for billing.
const HoursPerMonth = 730

// A MonthlyCost is the cost of running a strategy for a month. Amounts are
// rounded to whole units of the currency, so that they add up to the total in a report. An
// amount is nil if its price is unknown.
type MonthlyCost struct {
	Currency string   `json:"currency,omitzero"` // empty if no price is known
	Nodes    *float64 `json:"nodes,omitzero"`
	Transfer *float64 `json:"transfer,omitzero"` // for traffic between availability zones

	NodeType  string `json:"node_type,omitzero"`
	Machines  int    `json:"machines"`
	NodePrice string `json:"node_price,omitzero"` // such as "$0.1752/h"
	PriceList string `json:"price_list,omitzero"` // engine, region and date of NodePrice; empty if it is the user's own

	TransferBytes float64 `json:"transfer_bytes"`          // billed cross-zone traffic per month
	TransferPrice string  `json:"transfer_price,omitzero"` // such as "$0.01/GB"
	PeakHours     float64 `json:"peak_hours"`              // hours per month at the simulated load
	// load in the other hours, as a fraction of the simulated load
	OffPeakLoad float64 `json:"off_peak_load"`
	// the peak hours are those of a sale or another surge, and not the busy hours of an ordinary month
	IsSurge bool `json:"surge,omitzero"`
}

// Total returns the sum of the known amounts, and whether all amounts are known. It
// returns 0 if m is nil or the price of the nodes is unknown, because the rest alone would
// mislead.
func (m *MonthlyCost) Total() (amount float64, complete bool) {
	switch {
	case m == nil || m.Nodes == nil:
		return 0, false
	case m.Transfer == nil:
		return *m.Nodes, false
	}
	return *m.Nodes + *m.Transfer, true
}
