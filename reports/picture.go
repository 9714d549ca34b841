package reports

import (
	"cmp"
	"math"
	"slices"

	"hotslot/result"
)

// chooseView returns the area whose picture best explains s in the HTML report, or "" if there is
// nothing to explain.
func chooseView(s *result.Strategy) result.Area {
	if c := s.Cause(); c != nil && c.Area != result.Clients && c.Area != result.MainThread && c.Area != "" {
		return c.Area
	}
	// A harmless fault does not displace an overload.
	hasProblem := s.Problem() != nil
	if f := s.Accounting.Fault; f != nil && (!hasProblem || f.Failed > 0 || f.Failovers > 0 || f.RecoveryS > 0) {
		return result.Topology
	}
	if hasProblem {
		return result.MainThread
	}
	return ""
}

// A ResourceChart plots the use of one resource over time.
type ResourceChart struct {
	View      result.Area `json:"view"`
	Title     string      `json:"title"`
	Unit      string      `json:"unit"`  // "bytes", "bytes/s", "cores" or "share"
	Limit     float64     `json:"limit"` // 0 if the chart has no limit line
	LimitName string      `json:"limit_name"`
	Lines     []ChartLine `json:"lines"`   // the most affected node first
	Omitted   int         `json:"omitted"` // number of nodes without a line
}

// A ChartLine holds one node's values, sampled as in [result.Resource].
type ChartLine struct {
	Name   string          `json:"name"`
	Values []result.Number `json:"values"`
}

// maxChartLines is the number of nodes that a ResourceChart shows.
const maxChartLines = 3

var chartTemplates = map[result.ResourceKind]ResourceChart{
	result.ResourceMemory: {View: result.NodeMemory, Title: "Memory used", Unit: "bytes", LimitName: "maxmemory"},
	result.ResourceOutbound: {
		View:      result.Network,
		Title:     "Outbound traffic",
		Unit:      "bytes/s",
		LimitName: "bandwidth",
	},
	result.ResourceInbound: {View: result.Network, Title: "Inbound traffic", Unit: "bytes/s", LimitName: "bandwidth"},
	result.ResourceCredit:  {View: result.Network, Title: "Burst credit left", Unit: "bytes"},
	result.ResourceQuota: {
		View:      result.HostCPU,
		Title:     "CPU used by the container",
		Unit:      "cores",
		LimitName: "CPU limit",
	},
	result.ResourceThrottled: {View: result.HostCPU, Title: "Time throttled", Unit: "share"},
	result.ResourceCores: {
		View:      result.HostCPU,
		Title:     "CPU used on the node's machine",
		Unit:      "cores",
		LimitName: "available",
	},
}

// resourceCharts returns a chart for each recorded resource of s, except for the less busy
// direction of the network. All charts of a view show the same nodes.
func resourceCharts(s *result.Strategy) (charts []ResourceChart) {
	peaks := map[result.ResourceKind]float64{} // total use by the busiest node
	for _, r := range s.Playback.Resources {
		for _, values := range r.Values {
			peaks[r.Kind] = max(peaks[r.Kind], sumKnown(values))
		}
	}
	skipped := result.ResourceInbound
	if peaks[skipped] > peaks[result.ResourceOutbound] {
		skipped = result.ResourceOutbound
	}
	nodes := map[result.Area][]int{}
	for _, r := range s.Playback.Resources {
		chart, ok := chartTemplates[r.Kind]
		if !ok || r.Kind == skipped || len(r.Values) != len(s.Nodes) {
			continue
		}
		if _, canBurst := peaks[result.ResourceCredit]; canBurst && chart.View == result.Network {
			chart.LimitName = "baseline bandwidth"
		}
		if nodes[chart.View] == nil {
			nodes[chart.View] = mostAffectedNodes(s, &r, chart.View)
		}
		for _, i := range nodes[chart.View] {
			chart.Lines = append(chart.Lines, ChartLine{s.Label(s.Nodes[i].ID), r.Values[i]})
		}
		chart.Limit, chart.Omitted = r.Limit, len(s.Nodes)-len(chart.Lines)
		charts = append(charts, chart)
	}
	return charts
}

// mostAffectedNodes returns the indexes of the nodes that use the most of r, starting with the
// node that the diagnosis blames.
func mostAffectedNodes(s *result.Strategy, r *result.Resource, view result.Area) []int {
	order, use := make([]int, len(s.Nodes)), make([]float64, len(s.Nodes))
	for i, n := range s.Nodes {
		order[i] = i
		switch c := s.Cause(); {
		case c != nil && c.Area == view && c.Name(result.NodeRef) == n.ID:
			use[i] = math.Inf(1)
		case view != result.NodeMemory || n.Role != "replica": // a replica's line would only cover its primary's
			use[i] = sumKnown(r.Values[i])
		}
	}
	slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(use[b], use[a]) })
	return order[:min(maxChartLines, len(order))]
}

// sumKnown returns the sum of the values that are not NaN.
func sumKnown(values []result.Number) (sum float64) {
	for _, v := range values {
		if !math.IsNaN(float64(v)) {
			sum += float64(v)
		}
	}
	return sum
}

// A ThreadBreakdown divides the busy time of one node's main thread by kind of work.
type ThreadBreakdown struct {
	Title string       `json:"title"`
	Parts []NamedShare `json:"parts"` // largest first, ending with "other" if some are left out
}

// A NamedShare is one part of a whole.
type NamedShare struct {
	Name  string  `json:"name"`
	Share float64 `json:"share"`
}

// threadBreakdown describes the main thread that matters most in s. It returns nil if s is idle.
func threadBreakdown(s *result.Strategy) *ThreadBreakdown {
	const maxParts = 5
	p := &s.Accounting.Profile
	if s.Idle || len(p.Work) == 0 {
		return nil
	}
	b := &ThreadBreakdown{Title: "What keeps the main thread of " + s.Label(p.Node) + " busy"}
	if p.Period != (result.Period{}) {
		b.Title += " from " + formatPeriod(p.Period)
	}
	rest := 1.0
	for _, w := range p.Work[:min(maxParts, len(p.Work))] {
		b.Parts = append(b.Parts, NamedShare{keyName(w.Name), w.Share})
		rest -= w.Share
	}
	if rest >= 0.005 {
		b.Parts = append(b.Parts, NamedShare{"other", rest})
	}
	return b
}
