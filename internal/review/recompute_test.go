package review

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	reviewreport "hotslot/reports/review"
	"hotslot/result"
)

// An audit compares a document with the JSON that was saved next to it.
type audit struct {
	*testing.T
	*result.Review        // decoded from the JSON
	rest           string // the document, without the parts that have been checked
}

// recompute checks every amount of money, sum, percentage and comparison that the document of r
// derives from its JSON, and returns the document. The sentences that the JSON holds as text, such
// as the reasons for a change, are only checked to be the same.
func recompute(t *testing.T, r *result.Review) string {
	t.Helper()
	var data, markdown bytes.Buffer
	a := &audit{T: t, Review: new(result.Review)}
	if err := result.Encode(&data, result.Rounded(r)); err != nil {
		t.Fatal(err)
	}
	if err := json.Unmarshal(data.Bytes(), a.Review); err != nil {
		t.Fatal(err)
	}
	if err := reviewreport.Document(r, true).WriteMarkdown(&markdown); err != nil {
		t.Fatal(err)
	}
	plain := strings.NewReplacer(`\`, "", "**", "", "&lt;", "<", "&gt;", ">", "\u00a0", " ").Replace(markdown.String())
	a.rest = regexp.MustCompile(`(?m)^!\[.*$`).ReplaceAllString(plain, "")
	failed := t.Failed()
	a.invariants()
	a.dropQuoted()
	a.tables()
	a.today()
	if a.Proposed != nil {
		a.proposed()
	}
	if left := regexp.MustCompile(`.{0,40}(\$\d|\d%).{0,20}`).FindAllString(a.rest, -1); left != nil {
		t.Errorf("nothing recomputes %q", left)
	}
	if t.Failed() && !failed {
		t.Log(plain)
	}
	return plain
}

// number matches a number with its prefix and unit, and parseNumber returns its value and its rounding error.
const number = `([-+]?\$?[\d,]*\.?\d+(?:%|[kM]? ops/s| [µm]?s\b| [kMGT]B|x)?)`

func parseNumber(s string) (value, tolerance float64) {
	parts := regexp.MustCompile(`^([-+]?[\d]*\.?(\d*)) ?(.*)$`).
		FindStringSubmatch(strings.NewReplacer("$", "", ",", "").Replace(s))
	value, _ = strconv.ParseFloat(parts[1], 64)
	unit := map[string]float64{
		"":        1,
		"x":       1,
		"%":       0.01,
		"ops/s":   1,
		"k ops/s": 1e3,
		"M ops/s": 1e6,
		"µs":      1,
		"ms":      1e3,
		"s":       1e6,
		"kB":      1e3,
		"MB":      1e6,
		"GB":      1e9,
		"TB":      1e12,
	}[parts[3]]
	tolerance = 0.51 * math.Pow10(-len(parts[2])) * unit
	if parts[3] != "%" && !strings.Contains(s, "$") { // These have three significant digits.
		tolerance = max(tolerance, 0.005*value*unit)
	}
	return value * unit, tolerance
}

// claim checks the numbers, written as #, in each place where the document has the given phrase.
func (a *audit) claim(phrase string, want ...float64) {
	pattern := regexp.MustCompile(strings.ReplaceAll(regexp.QuoteMeta(phrase), "#", number))
	for _, match := range pattern.FindAllStringSubmatch(a.rest, -1) {
		for i, shown := range match[1:] {
			a.equal(match[0], shown, want[i])
		}
	}
	a.rest = pattern.ReplaceAllString(a.rest, "")
}

func (a *audit) equal(where, shown string, want float64) {
	if got, tolerance := parseNumber(shown); !(math.Abs(got-want) <= tolerance) {
		a.Errorf("%s: %s should be %g", where, shown, want)
	}
}

// row checks the cells of a table row that start with a number.
func (a *audit) row(line string, want ...float64) {
	for i, cell := range strings.Split(strings.Trim(line, "| "), " | ")[1:] {
		if shown := regexp.MustCompile("^" + number).FindString(strings.TrimSpace(cell)); shown != "" {
			a.equal(line, shown, want[i])
		}
	}
	a.rest = strings.Replace(a.rest, line, "", 1)
}

func total(m *result.MonthlyCost) float64 {
	if m == nil || m.Nodes == nil {
		return math.NaN()
	}
	return *m.Nodes + orZero(m.Transfer)
}

func orZero(p *float64) float64 {
	if p == nil {
		return 0
	}
	return *p
}

// invariants checks that the JSON agrees with itself.
func (a *audit) invariants() {
	all := append(slices.Clone(a.Alternatives), a.Current)
	if a.Proposed != nil {
		all = append(all, *a.Proposed)
	}
	for _, c := range all {
		m := c.Monthly
		if m == nil || m.Nodes == nil {
			continue
		}
		price, _ := parseNumber(strings.Split(m.NodePrice, "/")[0])
		if strings.HasSuffix(m.NodePrice, "/h") {
			price *= 730
		}
		if c.Sharded && c.Nodes != c.Shards*(1+c.Replicas) || math.Abs(*m.Nodes-price*float64(c.Nodes)) > 1 {
			a.Errorf("%d shards with %d replicas at %s have %d nodes for %g",
				c.Shards, c.Replicas, m.NodePrice, c.Nodes, *m.Nodes)
		}
		if m.TransferPrice != "" {
			price, _ = parseNumber(strings.Split(m.TransferPrice, "/")[0])
			if math.Abs(*m.Transfer-price*m.TransferBytes/1e9) > 1 {
				a.Errorf("%g bytes at %s cost %g", m.TransferBytes, m.TransferPrice, *m.Transfer)
			}
		}
	}
	p, t := a.Proposed, a.Target
	if a.Verdict.MeetsTarget() &&
		(len(p.Failures) != 2 || !p.Survives() || t.MaxCPU > 0 && !a.WaivesCPU && p.Peak.CPU > t.MaxCPU ||
			p.Peak.Memory > t.MaxMemory || p.Peak.Network > t.MaxNetwork ||
			t.P99Limit > 0 && float64(p.Peak.P99) > t.P99Limit ||
			t.Budget > 0 && p.Cost() > t.Budget || p.MaxLoad > 0 && p.MaxLoad < t.Load/1.03) {
		a.Errorf("the verdict is %s, but %+v with %+v misses %+v", a.Verdict, p, p.Peak, t)
	}
}

// dropQuoted removes the sentences that the document takes from the JSON.
func (a *audit) dropQuoted() {
	quoted := slices.Concat([]string{a.Obstacle}, a.Notes, a.Target.SLO)
	others := []result.Configuration{a.Current, *first(a.Proposed, &a.Current), *first(a.Counterpart, &a.Current)}
	for _, c := range slices.Concat(a.Alternatives, others) {
		quoted = append(quoted, c.Bottleneck, c.Rejected, first(c.Peak, new(result.OperatingPoint)).Problem,
			first(c.Snapshot, new(result.OperatingPoint)).Problem)
		for _, change := range c.Changes {
			quoted = append(quoted, change.Reason, change.TradeOff)
		}
		for _, f := range c.Failures {
			quoted = append(quoted, f.Reason)
		}
	}
	for _, assumption := range a.Assumptions {
		quoted = append(quoted, assumption.Effect)
		a.rest = regexp.MustCompile(`(?m)^\| `+regexp.QuoteMeta(assumption.Name)+` \|.* \| \w+: .*$`).
			ReplaceAllString(a.rest, "")
	}
	slices.SortFunc(quoted, func(x, y string) int { return len(y) - len(x) })
	for _, s := range quoted {
		if s != "" {
			a.rest = strings.ReplaceAll(a.rest, s, "")
		}
	}
	a.rest = regexp.MustCompile("(?s)```.*?```|must save about 5% to justify any change, "+
		"and 20% for|such as prices.machine = \\S+").ReplaceAllString(a.rest, "")
}

func first[T any](p, otherwise *T) *T {
	if p == nil {
		return otherwise
	}
	return p
}

func (a *audit) tables() {
	changed := a.Proposed != nil && len(a.Proposed.Changes) > 0
	points, costs := []*result.OperatingPoint{a.Current.Normal}, []*result.MonthlyCost{a.Current.Monthly}
	if a.Target.Load != 1 || a.Target.DataGrowth != 1 {
		points = append(points, a.Current.Peak)
	}
	if changed {
		points, costs = append(points, a.Proposed.Peak), append(costs, a.Proposed.Monthly)
	} else if a.Proposed != nil && len(points) > 1 {
		costs = append(costs, a.Proposed.Monthly)
	}
	rows := func(name string) []string {
		return regexp.MustCompile(`(?m)^\| `+name+` \|.*$`).FindAllString(a.rest, -1)
	}
	for name, value := range map[string]func(*result.OperatingPoint) float64{
		"Offered load":          func(p *result.OperatingPoint) float64 { return p.Offered },
		"Throughput":            func(p *result.OperatingPoint) float64 { return p.Throughput },
		"Errors":                func(p *result.OperatingPoint) float64 { return p.ErrorRate },
		"P99 latency":           func(p *result.OperatingPoint) float64 { return float64(p.P99) },
		"CPU, busiest node":     func(p *result.OperatingPoint) float64 { return p.CPU },
		"Memory, fullest node":  func(p *result.OperatingPoint) float64 { return p.Memory },
		"Consumers busy":        func(p *result.OperatingPoint) float64 { return p.Consumers },
		"P99 wait of a job":     func(p *result.OperatingPoint) float64 { return p.QueueWait },
		"Network, busiest node": func(p *result.OperatingPoint) float64 { return p.Network },
	} {
		for _, line := range rows(name) {
			var want []float64
			for _, p := range points {
				want = append(want, value(p))
			}
			a.row(line, want...)
		}
	}
	for name, value := range map[string]func(*result.MonthlyCost) float64{"Total": total,
		"Nodes":               func(m *result.MonthlyCost) float64 { return orZero(m.Nodes) },
		"Cross-zone transfer": func(m *result.MonthlyCost) float64 { return orZero(m.Transfer) },
	} {
		for _, line := range rows(name) {
			var want []float64
			for _, m := range costs {
				want = append(want, value(m))
			}
			a.row(line, append(want, want[len(want)-1]-want[0])...)
		}
	}
	for _, line := range rows("CPU afterward, busiest node") {
		cpu := func(i int) float64 { return first(a.Proposed.Failures[i].Outcome, new(result.Failure)).CPU }
		want := []float64{cpu(0), cpu(1)}
		for _, f := range a.Proposed.Failures[1].Milder {
			want = append(want, f.CPU)
		}
		a.row(line, want...)
	}
	a.options()
}

func sameActions(a, b *result.Configuration) bool {
	return slices.EqualFunc(a.Changes, b.Changes, func(x, y result.Change) bool { return x.Action == y.Action })
}

func (a *audit) options() {
	table := regexp.MustCompile(`(?m)^\| Option \|.*\n(\|.*\n)+`).FindString(a.rest)
	if table == "" {
		return
	}
	all, lines := a.Alternatives, strings.Split(strings.TrimSpace(table), "\n")
	if c := a.Counterpart; c != nil && a.Proposed != nil && !sameActions(c, a.Proposed) {
		all = slices.DeleteFunc(slices.Clone(all), func(other result.Configuration) bool {
			return sameActions(&other, c)
		})
		all = append([]result.Configuration{*c}, all...)
	}
	if a.Proposed != nil {
		all = append([]result.Configuration{*a.Proposed}, all...)
	}
	all = slices.DeleteFunc(slices.Clone(all), func(c result.Configuration) bool { return c.Peak == nil })
	rest := strings.Replace(a.rest, table, "", 1)
	for i, c := range all {
		a.rest = lines[2+i]
		difference := total(c.Monthly) - total(first(a.Proposed, &c).Monthly)
		a.claim("Costs # more than the recommendation", difference)
		a.claim("Costs # less than the recommendation", -difference)
		var want []float64
		for _, header := range strings.Split(strings.Trim(lines[0], "| "), " | ")[1:] {
			want = append(want,
				map[string]float64{"Nodes": float64(c.Nodes), "Monthly cost": total(c.Monthly), "CPU": c.Peak.CPU,
					"Memory": c.Peak.Memory}[header])
		}
		over := a.Target.Budget > 0 && total(c.Monthly) > a.Target.Budget
		if strings.Contains(a.rest, "Over budget") != (over && c.Rejected == "") {
			a.Errorf("%s: the budget is %g", a.rest, a.Target.Budget)
		}
		a.row(a.rest, want...)
	}
	a.rest = rest
}

func (a *audit) today() {
	c, t := a.Current, a.Target
	a.claim("# of its CPU", t.MaxCPU)
	a.claim("one node above # CPU", t.MaxCPU)
	a.claim("every node below # CPU", t.MaxCPU)
	a.claim("a margin of # more load", t.Margin-1)
	a.claim("grows by # a month", t.Growth)
	a.claim("needs # of its memory", first(first(a.Proposed, &c).Peak, new(result.OperatingPoint)).Memory)
	a.claim("# of its memory", t.MaxMemory)
	a.claim("# of its bandwidth", t.MaxNetwork)
	a.claim("budget is # per month", t.Budget)
	a.claim("budget of # per month", t.Budget)
	if c.Normal == nil {
		return
	}
	a.claim("Today the busiest node is at # CPU", c.Normal.CPU)
	a.claim("its jobs are # busy", c.Normal.Consumers)
	for _, words := range []string{"up to", "at least up to", "up to an estimated"} {
		if p := a.Proposed; p != nil {
			a.claim("The new cluster meets the SLO "+words+" # today's load, or #", p.MaxLoad, p.MaxThroughput)
		}
		a.claim("The cluster meets the SLO "+words+" # today's load, or #", c.MaxLoad, c.MaxThroughput)
	}
}

func (a *audit) proposed() {
	p, m := a.Proposed, first(a.Proposed.Monthly, new(result.MonthlyCost))
	now, then := total(a.Current.Monthly), total(m)
	if saves := a.Verdict == result.ChangeCluster && then < now; saves != strings.Contains(a.rest, "Save $") {
		a.Errorf("the cost goes from %g to %g, but the headline does not agree", now, then)
	}
	for _, c := range a.Alternatives {
		pattern := regexp.MustCompile("With " + c.Strategy + ", the peak takes an estimated .*?, for ")
		a.rest = pattern.ReplaceAllString(a.rest, "that strategy is ")
		a.claim("that strategy is # per month", total(c.Monthly))
	}
	a.claim("Save # per month (#)", now-then, 1-then/now)
	a.claim("Nodes account for # and cross-zone transfer for #", orZero(m.Nodes), orZero(m.Transfer))
	for _, words := range []string{"a", "an estimated"} {
		a.claim("(#) with "+words+" P99 of # and the busiest node at # CPU",
			p.Peak.Offered, float64(p.Peak.P99), p.Peak.CPU)
	}
	if c := a.Counterpart; c != nil {
		for _, words := range []string{"adds", "adds an estimated", "would add", "would add an estimated"} {
			a.claim(words+" # per month", math.Abs(total(c.Monthly)-then))
		}
		a.claim("with its busiest node at # CPU", c.Peak.CPU)
		a.rest = strings.ReplaceAll(a.rest, " for $", " in all for $")
		a.claim("in all for #", total(c.Monthly))
	}
	if s := a.Temporary; s != nil {
		share := s.Hours / 730
		a.claim("an estimated # in that month", then-(1-share)*(*m.Nodes-*a.Current.Monthly.Nodes))
	}
	if s := a.Scheduled; s != nil {
		a.claim("down to # shards at the lowest load, costs an estimated # per month", float64(s.Shards), s.Monthly)
	}
	a.claim("# per month, which is # more than today", then, then-now)
	a.claim("# per month, which is # less than today", then, now-then)
	a.claim("# per month, as today", now)
	a.claim("# + transfer per month", then)
	a.claim("costs # per month", then)
	a.claim(fmt.Sprintf("has # nodes at %s", m.NodePrice), float64(p.Nodes))
	a.claim("transfer is # per month at "+m.TransferPrice, m.TransferBytes)
	a.claim("assumes # hours at the peak and # of today's load", m.PeakHours, m.OffPeakLoad*a.Target.Load)
	longest := 0.0
	for _, f := range p.Failures {
		if f.Survives() {
			longest = max(longest, f.Outcome.Recovery)
			for _, other := range f.Milder {
				longest = max(longest, other.Recovery)
			}
		}
	}
	a.claim("disrupted for up to #", 1e6*math.Ceil(longest))
	if r := a.Resharding; r != nil {
		a.claim("Going from # to # shards moves at least # slots", float64(a.Current.Shards), float64(p.Shards),
			math.Floor(16384*(1-float64(min(p.Shards, a.Current.Shards))/float64(max(p.Shards, a.Current.Shards)))))
	}
}
