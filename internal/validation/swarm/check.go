package swarm

import (
	"fmt"
	"io"
	"math"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"hotslot/internal/measurement"
	"hotslot/reports"
	"hotslot/reports/page"
	"hotslot/result"
)

// slack is what sums of rounded times may be wrong by.
const slack = 1e-6

// check returns the first thing in a result that cannot be; "" if there is none.
func check(r *result.Result) string {
	for i := range r.Strategies {
		s := &r.Strategies[i]
		for _, of := range []func(*result.Strategy) string{checkShares, checkTotals, checkPercentiles, checkVerdict} {
			if what := of(s); what != "" {
				return "strategy " + s.Name + ": " + what
			}
		}
		if what := checkNumbers(reflect.ValueOf(*s), s.Name); what != "" {
			return what
		}
	}
	for _, t := range r.Thresholds {
		m, _, _ := strings.Cut(t.Expr, " ")
		metric, _ := measurement.FindMetric(m)
		share := metric.Unit == measurement.Share && m != "memory.needed" // which may be more than there is
		if x := float64(t.Value); x < 0 || share && !t.Never && x > 1+slack {
			return fmt.Sprintf("%s is %v", m, t.Value)
		}
	}
	return checkReports(r)
}

// checkShares: nothing is above 100%.
func checkShares(s *result.Strategy) string {
	shares := map[string]float64{"errors": s.Errors.Rate, "stale reads": s.Cost.StaleRate, "clients": s.Client.Utilization,
		"pool waits": s.Client.PoolWaits, "hit rate": s.Client.HitRate, "proxy": s.Proxy.UtilizationMax,
		"bottleneck": s.Diagnosis.Bottleneck.Use, "its commands": s.Diagnosis.Bottleneck.CommandShare}
	for _, n := range s.Nodes {
		shares[n.ID], shares["card of "+n.ID], shares["key of "+n.ID] = n.Utilization, n.NIC, n.KeyShare
		calls := 0.0
		for _, c := range n.Calls {
			calls += c.CPU
		}
		if calls > n.Utilization+0.01+slack && calls > 1.01 {
			return fmt.Sprintf("the commands of %s take %.3f of its time, of which %.3f is in use", n.ID, calls, n.Utilization)
		}
		shares["busiest time of "+n.ID] = slices.Max(append(n.CPU, 0))
	}
	for _, slot := range s.Slots.Hottest {
		name := fmt.Sprint("slot ", slot.Slot)
		shares[name], shares["time of "+name], shares["key of "+name] = slot.Share, slot.CPUShare, slot.KeyShare
	}
	for _, f := range s.Findings {
		if slices.Contains([]string{"hot-slot", "hot-key", "missing-keys"}, f.Rule) {
			shares[f.Rule] = f.Value
		}
	}
	var wrong []string
	for name, share := range shares {
		if !(share >= 0 && share <= 1+slack) {
			wrong = append(wrong, fmt.Sprintf("%s: %.4g is no share", name, share))
		}
	}
	slices.Sort(wrong)
	return strings.Join(wrong, "; ")
}

// checkTotals: what workloads did is what all did.
func checkTotals(s *result.Strategy) string {
	throughput, offered := 0.0, 0.0
	for _, w := range s.Workloads {
		throughput, offered = throughput+w.Throughput, offered+w.Offered
	}
	differ := func(x, y float64) bool { return math.Abs(x-y) > slack*(x+1) }
	if differ(throughput, s.Throughput.Mean) || differ(offered, s.Offered) {
		return fmt.Sprintf("workloads serve %g/s of %g/s, all %g/s of %g/s", throughput, offered, s.Throughput.Mean,
			s.Offered)
	}
	return ""
}

// checkPercentiles: a higher percentile is no shorter latency.
func checkPercentiles(s *result.Strategy) string {
	l := &s.Latency
	for _, all := range [][]float64{{l.P50, l.P90, l.P95, l.P99.Mean, l.P999, l.P9999, l.Max}} {
		if !slices.IsSorted(all) {
			return fmt.Sprintf("percentiles go up and down: %v", all)
		}
	}
	return ""
}

// checkVerdict: what is said of a strategy is what its figures say.
func checkVerdict(s *result.Strategy) string {
	d := &s.Diagnosis
	served := s.Throughput.Mean > 0 || s.Offered == 0
	switch {
	case s.Idle || s.Seeds == 0:
	case !served && s.Errors.Rate > 0 && !d.Has(result.NothingSucceeds):
		return "no operation succeeds, and that is no problem"
	case d.Has(result.NothingSucceeds) && s.Throughput.Mean > 0:
		return "some operations succeed, and it is said that none does"
	case s.Errors.Rate > 0.01 && len(d.Problems) == 0:
		return fmt.Sprintf("%.0f%% of the operations fail, and that is no problem", 100*s.Errors.Rate)
	}
	return ""
}

// checkNumbers: every plain number is one.
func checkNumbers(v reflect.Value, path string) string {
	switch v.Kind() {
	case reflect.Float64:
		if v.Type() == reflect.TypeFor[float64]() && (math.IsNaN(v.Float()) || math.IsInf(v.Float(), 0)) {
			return fmt.Sprintf("%s is %v", path, v.Float())
		}
	case reflect.Struct:
		for i := range v.NumField() {
			if v.Type() == reflect.TypeFor[result.Mean]() { // which may be unknown
				return ""
			}
			if what := checkNumbers(v.Field(i), path+"."+v.Type().Field(i).Name); what != "" {
				return what
			}
		}
	case reflect.Slice:
		for i := range v.Len() {
			if what := checkNumbers(v.Index(i), path); what != "" {
				return what
			}
		}
	case reflect.Pointer:
		if !v.IsNil() {
			return checkNumbers(v.Elem(), path)
		}
	}
	return ""
}

var percentage = regexp.MustCompile(`\d+(\.\d+)?%`)

// checkReports: each format can be written, and no text has a placeholder or a share above 100%.
func checkReports(r *result.Result) string {
	bare := *r
	bare.Thresholds = nil // whose values may be off by any share of the limit
	var text, details strings.Builder
	for name, err := range map[string]error{
		"text": reports.Text(&text, &bare, reports.Style{}), "details": reports.Text(&details, r, reports.Style{Details: true}),
		"markdown": reports.Markdown(io.Discard, r), "csv": reports.CSV(io.Discard, r), "junit": reports.JUnit(io.Discard, r),
		"html": page.Report(io.Discard, r, nil),
	} {
		if err != nil {
			return fmt.Sprintf("%s: %v", name, err)
		}
	}
	for _, odd := range []string{"%!", "NaN", "+Inf", "-Inf"} {
		if strings.Contains(text.String()+details.String(), odd) {
			return "a report has " + odd
		}
	}
	for _, share := range percentage.FindAllString(text.String(), -1) {
		percent := 0.0
		if fmt.Sscanf(share, "%f", &percent); percent > 100 {
			return "a report says " + share
		}
	}
	return ""
}
