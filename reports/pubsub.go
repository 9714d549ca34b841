package reports

import (
	"hotslot/internal/text"
	"hotslot/reports/doc"
	"hotslot/result"
)

// subscribers shows how published messages reach their subscribers. It is empty if no
// strategy has any.
func subscribers(r *result.Result) doc.Block {
	s := newDetail("subscribers", "SUBSCRIBERS", "DELIVERED", "DELIVERY P50", "DELIVERY P99", "LOST", "DISCONNECTED")
	latency := func(micros float64) string {
		if micros == 0 {
			return "none read"
		}
		return text.Micros.Number(micros)
	}
	for _, st := range r.Ordered() {
		if p := st.PubSub; p != nil {
			s.Table.Add(st.Name, text.Count.Number(p.Delivered)+" msg/s", latency(p.P50), latency(p.P99),
				text.Percent(p.LossRate), text.Count.Number(p.Disconnected))
		}
	}
	return s
}
