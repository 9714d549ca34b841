package swarm

import (
	"fmt"
	"io"
	"math"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"hotslot/internal/metric"
	"hotslot/reports"
	"hotslot/reports/page"
	"hotslot/result"
)

// epsilon allows for rounding error in sums.
const epsilon = 1e-6

// check describes the first impossible value in r, or returns "" if there is none.
func check(r *result.Result) string {
	for i := range r.Strategies {
		s := &r.Strategies[i]
		for _, f := range []func(*result.Strategy) string{checkShares, checkTotals, checkPercentiles, checkDiagnosis} {
			if msg := f(s); msg != "" {
				return "strategy " + s.Name + ": " + msg
			}
		}
		if msg := checkFinite(reflect.ValueOf(*s), s.Name); msg != "" {
			return msg
		}
	}
	for _, t := range r.Assertions {
		m := t.Quantity.Metric
		share := m.Info().Unit == metric.Share && !slices.Contains(unbounded, m)
		if x := float64(t.Value); x < 0 || share && !t.Never && x > 1+epsilon {
			return fmt.Sprintf("%s is %v", m, t.Value)
		}
	}
	return checkReports(r)
}

// checkShares checks that every fraction is between 0 and 1.
func checkShares(s *result.Strategy) string {
	shares := map[string]float64{
		"errors":      s.Errors.Rate,
		"stale reads": s.Cost.StaleRate,
		"clients":     s.Client.Utilization,
		"pool waits":  s.Client.PoolWaits,
		"hit rate":    s.Client.HitRate,
		"proxy":       s.Proxy.UtilizationMax,
	}
	for _, n := range s.Nodes {
		shares[n.ID], shares["NIC of "+n.ID], shares["hottest key of "+n.ID] = n.Utilization, n.NIC, n.KeyShare
		shares["cores of "+n.ID], shares["core wait of "+n.ID], shares["CPU limit of "+n.ID] = n.Cores,
			n.CoreWait, n.Quota
		shares["throttled time of "+n.ID], shares["throttled periods of "+n.ID] = n.ThrottledTime, n.ThrottledPeriods
		calls := 0.0
		for _, c := range n.Calls {
			calls += c.CPU
		}
		if calls > n.Utilization+0.01+epsilon && calls > 1.01 {
			return fmt.Sprintf("commands use %.3[2]f of the CPU of %[1]s, but its utilization is %.3[3]f",
				n.ID, calls, n.Utilization)
		}
		shares["peak CPU of "+n.ID] = slices.Max(append(n.CPU, 0))
	}
	for _, slot := range s.Slots.Hottest {
		name := fmt.Sprint("slot ", slot.Slot)
		shares[name], shares["CPU of "+name], shares["hottest key of "+name] = slot.Share, slot.CPUShare, slot.KeyShare
	}
	for _, d := range s.Diagnostics {
		shares["weight of "+string(d.Rule)], shares["utilization in "+string(d.Rule)] = d.Weight,
			d.Values[result.Utilization]
		shares["share in "+string(d.Rule)], shares["command share in "+string(d.Rule)] = d.Values[result.Share],
			d.Values["command_share"]
	}
	var problems []string
	for name, share := range shares {
		if !(share >= 0 && share <= 1+epsilon) {
			problems = append(problems, fmt.Sprintf("%s: %.4g is not between 0 and 1", name, share))
		}
	}
	slices.Sort(problems)
	return strings.Join(problems, "; ")
}

// checkTotals checks that the workloads' throughput and offered load add up to the totals.
func checkTotals(s *result.Strategy) string {
	throughput, offered := 0.0, 0.0
	for _, w := range s.Workloads {
		throughput, offered = throughput+w.Throughput, offered+w.Offered
	}
	differ := func(x, y float64) bool { return math.Abs(x-y) > epsilon*(x+1) }
	if differ(throughput, s.Throughput.Mean) || differ(offered, s.Offered) {
		return fmt.Sprintf("workloads add up to %g of %g ops/s offered, but the totals are %g of %g",
			throughput, offered, s.Throughput.Mean,
			s.Offered)
	}
	return ""
}

// checkPercentiles checks that latency percentiles do not decrease.
func checkPercentiles(s *result.Strategy) string {
	l := &s.Latency
	for _, all := range [][]float64{{l.P50, l.P90, l.P95, l.P99.Mean, l.P999, l.P9999, l.Max}} {
		if !slices.IsSorted(all) {
			return fmt.Sprintf("percentiles are out of order: %v", all)
		}
	}
	return ""
}

// checkDiagnosis checks that the verdict and the diagnosis agree with the metrics.
func checkDiagnosis(s *result.Strategy) string {
	limit := s.SLO.Find(result.Quantity{Metric: metric.ErrorsRate})
	isHarmed := s.Errors.Rate > 0.001 || s.Cost.LostWrites > 0 || 2*s.OverloadedSeeds > s.Seeds ||
		s.Control.LongestOutage() >= 1e6 || s.MessageLossRate() > 0.001
	switch {
	case s.Idle || s.Seeds == 0:
	case s.Errors.Rate > 0.001 && limit != nil && limit.IsDefault && s.SLO.Verdict != result.Fail:
		return fmt.Sprintf("%.1f%% of operations failed, but the verdict is %s", 100*s.Errors.Rate, s.SLO.Verdict)
	case isHarmed && s.Cause() == nil:
		return "no diagnostic accounts for the errors, losses, overload or outage, not even an unknown cause"
	}
	return ""
}

// checkFinite checks that no float64 in v is NaN or infinite.
func checkFinite(v reflect.Value, path string) string {
	switch v.Kind() {
	case reflect.Float64:
		if v.Type() == reflect.TypeFor[float64]() && (math.IsNaN(v.Float()) || math.IsInf(v.Float(), 0)) {
			return fmt.Sprintf("%s is %v", path, v.Float())
		}
	case reflect.Struct:
		for i := range v.NumField() {
			if v.Type() == reflect.TypeFor[result.Mean]() { // NaN means unknown here
				return ""
			}
			if msg := checkFinite(v.Field(i), path+"."+v.Type().Field(i).Name); msg != "" {
				return msg
			}
		}
	case reflect.Slice:
		for i := range v.Len() {
			if msg := checkFinite(v.Index(i), path); msg != "" {
				return msg
			}
		}
	case reflect.Pointer:
		if !v.IsNil() {
			return checkFinite(v.Elem(), path)
		}
	}
	return ""
}

// unbounded lists the shares that can exceed 100%. Redis checks maxmemory before a write and not after it, and
// bandwidth exceeds the baseline during a burst.
var unbounded = []metric.ID{metric.MemoryNeeded, metric.MemoryUtilizationMax, metric.MemoryContainerMax,
	metric.NICBaselineLoadMax}

var percentage = regexp.MustCompile(`\d+(\.\d+)?%`)

// checkReports checks that every report format can be written, and that the text reports
// have no formatting errors or impossible percentages.
func checkReports(r *result.Result) string {
	bare := *r
	bare.Assertions = nil // a threshold can be missed by more than 100%
	bare.Strategies = slices.Clone(r.Strategies)
	for i := range bare.Strategies { // so can the limits on memory and on the baseline bandwidth
		slo := &bare.Strategies[i].SLO
		slo.Thresholds = slices.DeleteFunc(slices.Clone(slo.Thresholds), func(t result.Threshold) bool {
			return t.Caps(unbounded...)
		})
	}
	if slices.Contains(unbounded, bare.Indicator.Metric.ID) {
		bare.Indicator.Metric = result.MetricKey{}
	}
	var text, details strings.Builder
	for name, err := range map[string]error{
		"text":     reports.Text(&text, &bare, reports.Style{}),
		"details":  reports.Text(&details, r, reports.Style{Details: true}),
		"markdown": reports.Markdown(io.Discard, r),
		"csv":      reports.CSV(io.Discard, r),
		"junit":    reports.JUnit(io.Discard, r),
		"html":     page.Report(io.Discard, r, nil),
	} {
		if err != nil {
			return fmt.Sprintf("%s: %v", name, err)
		}
	}
	for _, bad := range []string{"%!", "NaN", "+Inf", "-Inf"} {
		if strings.Contains(text.String()+details.String(), bad) {
			return "a report contains " + bad
		}
	}
	for _, share := range percentage.FindAllString(text.String(), -1) {
		percent := 0.0
		fmt.Sscanf(share, "%f", &percent)
		if percent > 100 {
			return "a report shows " + share
		}
	}
	return ""
}
