package fit

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"hotslot/internal/live/evidence"
	"hotslot/internal/live/importer"
	"hotslot/internal/text"
	"hotslot/reports"
	"hotslot/reports/doc"
	"hotslot/result"
)

// findings returns the lines at the top of the report.
func (r *Report) findings() (b doc.Block) {
	d := r.draft
	for _, conflict := range d.Conflicts {
		b.Add("CONFLICT", conflict)
	}
	for _, o := range d.Diagnostics() {
		if o.Severity >= result.Warning {
			o.Message += ". The scenario does not reproduce this"
		}
		b.Add(strings.ToUpper(strings.ReplaceAll(string(o.Rule), "-", " ")), o.Message)
	}
	b.Add("LOAD", d.DescribeLoad())
	b.Add("HEADROOM", r.describeHeadroom())
	if r.capacity != nil {
		b.Add("ASSUMED", reports.TailCaveat(&result.Model{}))
	}
	if memory := d.DescribeMemory(); memory != "" {
		b.Add("MEMORY", memory)
	}
	if l := d.BusiestNode().Load; l != nil && l.Last.FromMonitoring {
		end := time.Unix(int64(l.Last.At), 0).UTC()
		b.Add("PEAK", "the busiest interval in the monitoring data ends at "+end.Format(time.RFC3339))
	}
	b.Add("FIT", describeFit(d))
	if words := d.DescribeWords(); words != "" {
		b.Add("WORDS", words)
	}
	return b
}

// headroomGap returns the reason why a capacity search would say nothing about the real cluster, or
// "" if there is none.
func headroomGap(d *importer.Draft) string {
	n := d.BusiestNode()
	l, usage := n.Load, fmt.Sprintf("%s is at %s CPU", d.Label(n), text.Percent(n.CPU()))
	available := min(1, cmp.Or(d.Cgroup.Limit(), 1)) // cores that the main thread can use
	throttled, _ := d.Cgroup.Throttling()
	backlog, isOverloaded := d.DescribeBacklog()
	threaded, ioThread := d.WorstLoad(func(l *evidence.Load) float64 { return l.IOThreads.Busiest })
	switch {
	case isOverloaded:
		return "none: " + backlog
	case backlog != "":
		return "unknown: " + backlog
	case d.DescribeBusyWaiting() != "":
		return "unknown: " + d.DescribeBusyWaiting()
	case n.CPU() == 0 || !d.IsCurrent(l):
		return "unknown: no source shows how much CPU the load uses"
	case l.Period == evidence.SinceStartup && l.Seconds < evidence.MinUptimeSeconds:
		return fmt.Sprintf("unknown: %s had been running for only %s", d.Label(n), text.Span(l.Seconds))
	case ioThread >= result.HighUtilization:
		return fmt.Sprintf("none: an I/O thread of %s is %s busy. The offered load may be higher than the measured "+
			"throughput", d.Label(threaded), text.Percent(ioThread))
	case l.CPU >= result.HighUtilization*available:
		return "none: " + usage + ". The offered load may be higher than the measured throughput"
	case l.CPU < evidence.MinCPU:
		return "unknown: " + usage + ", which is too close to idle to extrapolate from"
	case d.IsLoadGuessed():
		return "unknown: " + usage + ", but the load is unknown"
	case !d.CostsFitted:
		return "unknown: " + usage + ", but it mostly applies replicated writes or serves no clients"
	// The scenario reproduces throttling only if it knows the limit.
	case l.WallTimeRatio > importer.MaxWallTimeRatio || throttled > evidence.MaterialShare && d.Cgroup.Limit() == 0:
		return "unknown: " + usage + ", but it may not get a whole core"
	case describeMisfit(d) != "":
		return "unknown: " + usage + ", but the fit fails"
	}
	return ""
}

// describeHeadroom describes how much more load the cluster can take.
func (r *Report) describeHeadroom() string {
	d, n := r.draft, r.draft.Evidence.BusiestNode()
	line := cmp.Or(headroomGap(d), fmt.Sprintf("%s is the busiest node, at %s CPU", d.Label(n), text.Percent(n.CPU())))
	if limit := d.Cgroup.Limit(); limit > 0 && limit < 1 && headroomGap(d) == "" {
		line += ", which is " + text.Percent(n.CPU()/limit) + " of its limit"
	}
	if r.capacity == nil {
		return line
	}
	limit := text.Ratio(float64(r.capacity.Factor[0])) + " times this load"
	switch {
	case r.capacity.NoLoadPasses():
		return line + ". The scenario misses its example SLO at any load"
	case d.AssessKeys().Basis == importer.Unknown:
		limit += ", if the keys are as it assumes"
	case n.Load.Period == evidence.SinceStartup:
		limit += ", which is an average, so there is less headroom at the peak"
	}
	return line + ". In short runs, which are optimistic, the scenario meets its example SLO up to " + limit
}

// describeFit describes whether the simulation agrees with the measurements.
func describeFit(d *importer.Draft) string {
	switch misfit := describeMisfit(d); {
	case d.IsLoadGuessed():
		return "unknown: the scenario's load is a placeholder"
	case misfit != "":
		return "fails: " + misfit
	case d.DescribeBusyWaiting() != "":
		return "unknown: the measured CPU time includes busy waiting"
	case !d.CostsFitted || !slices.ContainsFunc(d.Fit, func(n result.NodeFit) bool { return n.CPU > 0 }):
		return "unknown: the scenario's CPU costs are not measured"
	}
	return "simulated CPU is within 20% of measured CPU on every busy node"
}

// describeMisfit returns what later verdicts report as a bad fit, or "".
func describeMisfit(d *importer.Draft) string {
	return reports.DescribeMisfit(&result.Evidence{Nodes: d.Fit, Differences: d.Differences})
}
