package plots

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"hotslot/internal/text"
	"hotslot/reports"
	"hotslot/result"
)

// Utilizations at which a node is worth plotting, and is nearly saturated.
const (
	busyUtilization = 0.5
	hotUtilization  = result.HighUtilization
)

// A nodeSet is the nodes of one strategy, primaries first.
type nodeSet struct {
	nodes           []result.Node
	busiest         result.Node
	peerUtilization float64 // mean utilization of the other nodes with the busiest node's role
	isSkewed        bool    // the busiest node is busy, and far busier than its peers
}

func newNodeSet(nodes []result.Node) nodeSet {
	set := nodeSet{nodes: slices.Clone(nodes)}
	if len(nodes) == 0 {
		return set
	}
	slices.SortStableFunc(set.nodes, func(a, b result.Node) int { return cmp.Compare(a.Role, b.Role) })
	set.busiest = slices.MaxFunc(set.nodes, func(a, b result.Node) int {
		return cmp.Compare(a.Utilization, b.Utilization)
	})
	var sum, count float64
	for _, n := range nodes {
		if n.Role == set.busiest.Role && n.ID != set.busiest.ID {
			sum, count = sum+n.Utilization, count+1
		}
	}
	if count > 0 {
		set.peerUtilization = sum / count
		set.isSkewed = set.busiest.Utilization >= max(busyUtilization, 3*set.peerUtilization)
	}
	return set
}

func isHot(n result.Node) bool { return n.Utilization >= hotUtilization }

// A resource is something of which each node has a limited amount.
type resource struct {
	chart    string // name of its chart
	name     string // as in "90% CPU"
	host     string // what has the resource, such as "node"
	quantity string // its highest utilization, for use within a sentence
	about    string // what a column shows

	// nodes returns the nodes of a strategy, with the utilization of this resource in place of the main thread's.
	nodes func(strategy) []result.Node
}

var (
	cpuResource = resource{
		chart:    "cpu",
		name:     "CPU",
		host:     "node",
		quantity: "the busiest node's CPU",
		about:    "one node's average main-thread CPU",
		nodes:    func(s strategy) []result.Node { return s.Nodes },
	}
	bandwidthResource = resource{
		chart:    "bandwidth",
		name:     "of its bandwidth",
		host:     "link",
		quantity: "the busiest link's utilization",
		about:    "the average use of one link's sustained bandwidth, in its busier direction",
		nodes:    strategy.links,
	}
)

// links returns the nodes and the busiest client, each with the utilization of its bandwidth, if that is limited.
func (s strategy) links() (all []result.Node) {
	for _, n := range s.Nodes {
		if n.Utilization = max(n.NIC, n.BaselineLoad); n.Utilization > 0 || s.Client.NIC == 0 {
			all = append(all, n)
		}
	}
	if s.Client.NIC > 0 {
		all = append(all, result.Node{ID: "client", Role: clientRole, Utilization: s.Client.NIC})
	}
	return all
}

const clientRole = "client"

// limitedByBandwidth reports whether a link is busy, or is the cause of a problem.
func (s strategy) limitedByBandwidth() bool {
	cause := s.Problem()
	return cause != nil && cause.Area == result.Network || newNodeSet(s.links()).busiest.Utilization >= busyUtilization
}

// strainsBaseline reports whether some node is busy by its baseline bandwidth. The series of its link would hide that,
// because it is a share of the burst bandwidth.
func (r *run) strainsBaseline() bool {
	isBusy := func(n result.Node) bool { return n.BaselineLoad >= busyUtilization }
	return slices.ContainsFunc(r.strategies, func(s strategy) bool { return slices.ContainsFunc(s.Nodes, isBusy) })
}

// cpuChart returns the chart of each node's mean CPU utilization. It returns nil if no node is busy, or if the load
// changes over time, which a mean would hide.
func (r *run) cpuChart() *Chart {
	isBusy := func(s strategy) bool { return s.BusiestNode().Utilization >= busyUtilization }
	if !slices.ContainsFunc(r.strategies, isBusy) || r.changesOverTime() {
		return nil
	}
	return r.resourceChart(cpuResource)
}

// bandwidthChart returns the chart of each link's mean utilization. It returns nil if bandwidth is not a bottleneck, or
// if the P99 timeline already shows the busiest link. That timeline omits clients and burst credits.
func (r *run) bandwidthChart() *Chart {
	isOverTime := r.hasWorkload() && r.changesOverTime() && !r.strainsBaseline()
	needsChart := func(s strategy) bool {
		busiest := newNodeSet(s.links()).busiest
		return s.limitedByBandwidth() && (!isOverTime || busiest.Utilization > busiest.NIC)
	}
	if !slices.ContainsFunc(r.strategies, needsChart) {
		return nil
	}
	return r.resourceChart(bandwidthResource)
}

// resourceChart draws a row of columns for each strategy, one column per node.
func (r *run) resourceChart(res resource) *Chart {
	rows, sets := make([]row, len(r.strategies)), make([]nodeSet, len(r.strategies))
	maxNodes := 0
	for i, s := range r.strategies {
		set := newNodeSet(res.nodes(s))
		sets[i] = set
		maxNodes = max(maxNodes, len(set.nodes))
		rows[i] = row{
			name:      s.Name,
			winner:    s.Name == r.winner,
			valueText: text.Percent(set.busiest.Utilization),
			note:      set.busiest.ID,
			color:     s.color,
		}
		if s.Members > 0 && set.busiest.Role != clientRole {
			rows[i].note = "busiest thread" // a data grid's "primaries" are the threads of its members
		}
	}
	c := r.newChart(res.chart, r.resourceTitle(res, rows, sets[0]),
		" Each column is "+res.about+", from 0 to 100%. "+
			"Blue strategies meet the SLO, and red ones miss it. Replicas below 90% are paler.")
	f := c.figure
	f.text("busiest "+res.host, tickStyle, point{marginRight, f.height}, alignRight)
	f.height += 8
	count := float64(len(rows))
	areas := drawRowText(f, rows, max(30, min(600/count, max(58, 150/count))))
	for i, area := range areas {
		f.line(gridPen, point{marginLeft, area.top}, point{marginRight, area.top})
		drawNodes(f, sets[i], r.strategies[i], area, min(40, (area.right-area.left)/float64(maxNodes)))
	}
	return c.finish(r.source)
}

// resourceTitle returns the title of a resource's chart. first holds the nodes of the first row.
func (r *run) resourceTitle(res resource, rows []row, first nodeSet) string {
	if len(rows) == 1 && first.isSkewed {
		return fmt.Sprintf("%s runs at %s %s while its peers average %s",
			text.Capitalize(rows[0].note), text.Percent(first.busiest.Utilization), res.name,
			text.Percent(first.peerUtilization))
	}
	g := reports.Goal{Name: res.quantity, Unit: text.Share}
	return reports.Finding(r.Result, g.Measure(r.Result, func(s *result.Strategy) result.Mean {
		return result.One(text.Round(newNodeSet(res.nodes(strategy{Strategy: s})).busiest.Utilization, 2))
	}))
}

// drawNodes draws a column for each node. The slot argument is the distance
// between columns, in points.
func drawNodes(f *figure, set nodeSet, s strategy, area box, slot float64) {
	top, bottom := area.top+5, area.bottom-5
	labeled := slot >= 15 && bottom-top >= 40 && s.Members == 0
	if labeled {
		bottom -= 10
	}

	width := slot
	if slot >= 3 {
		width = 0.84 * slot
	} else { // the columns are too narrow to tell apart, so they share one background
		f.rect(shadeGray, box{area.left, top, area.left + slot*float64(len(set.nodes)), bottom})
	}
	var hot []box
	for i, n := range set.nodes {
		left := area.left + float64(i)*slot
		column := box{left, top, left + width, bottom}
		if slot >= 3 {
			f.rect(shadeGray, column)
		}
		if isPositive(n.Utilization) {
			column.top = bottom - min(1, n.Utilization)*(bottom-top)
			switch {
			case isHot(n):
				column.right = max(column.right, left+2.5)
				hot = append(hot, column)
			case n.Role == "replica":
				f.rect(tint(s.color, 0.45), column)
			default:
				f.rect(s.color, column)
			}
		}
		if labeled {
			style := textStyle{8, false, gray}
			if isHot(n) {
				style = style.withColor(ink).withBold(true)
			}
			name := shortNodeName(n.ID)
			if style.width(name) > slot-2 {
				style.size = 6.5
			}
			if style.width(name) <= slot-1 {
				f.text(name, style, point{left + width/2, bottom + 7}, alignCenter)
			}
		}
	}
	for _, column := range hot { // draw hot nodes last, because their columns may overlap their neighbors
		f.rect(s.color, column)
	}
}

// shortNodeName abbreviates "primary 0" to "p0" and "replica 0.1" to "r0.1".
func shortNodeName(id string) string {
	id = printable(id)
	if kind, number, ok := strings.Cut(id, " "); ok && kind != "" {
		return string([]rune(kind)[:1]) + number
	}
	return id
}
