package reports

import (
	"math"
	"slices"
	"strings"
	"testing"

	"hotslot/internal/metric"
	"hotslot/internal/rule"
	"hotslot/result"
)

// An interrupted search must not claim that a strategy handles no load, and an
// interrupted run must not claim to be conclusive.
func TestInterruptedCapacity(t *testing.T) {
	unknown := result.Number(math.NaN())
	for _, test := range []struct {
		high result.Number
		want string
	}{{unknown, "cannot tell"}, {0.5, "below 0.50x"}} {
		c := &result.Capacity{
			Partial: true,
			Strategies: []result.StrategyCapacity{
				{Name: "a", Factor: [2]result.Number{0, test.high}, Certainty: result.Bounded},
			},
		}
		if got, _ := capacityCells(c, &c.Strategies[0]); got != test.want {
			t.Errorf("got %q, want %q", got, test.want)
		}
	}
	c := &result.Capacity{
		Partial:    true,
		Vary:       "cluster.primaries",
		To:         64,
		Strategies: []result.StrategyCapacity{{Name: "a", Certainty: result.Bounded}},
	}
	if got := sizingAnswer(c); got != "The search for a did not finish." {
		t.Errorf("sizingAnswer = %q, want an unfinished search", got)
	}
	if s := autoSeeds(&result.Result{Partial: true, Seeds: []uint64{1}, Auto: new(result.AutoSeeds)}); s.Lines != nil {
		t.Errorf("autoSeeds = %v for an interrupted run, want no lines", s.Lines)
	}
}

func TestLimitList(t *testing.T) {
	p99 := result.Condition{Expr: "p99{workload: a<b}<2500us", Label: "P99 latency of a<b",
		Quantity: result.QuantityOf(metric.P99), Op: result.Less, Low: 2500}
	overload := result.Condition{Expr: "overloaded == 0", Quantity: result.QuantityOf(metric.Overloaded),
		Op: result.Equal, IsDefault: true}
	c := &result.Capacity{Limits: []string{overload.Expr, p99.Expr}, Strategies: []result.StrategyCapacity{
		{Name: "a", Target: result.Target{Limits: []result.Condition{overload}}},
		{Name: "b", Target: result.Target{Limits: []result.Condition{overload, p99}}},
	}}
	want := "P99 latency of a<b under 2.5 ms (only b)"
	if got := limitList(c); got != want {
		t.Errorf("limitList = %q, want %q", got, want)
	}
	c.Strategies[0].Limit.SLO = overload
	want += ". Also required by default: keeping up with the load"
	if got := limitList(c); got != want {
		t.Errorf("with a default as the bottleneck, limitList = %q, want %q", got, want)
	}
}

func TestBottleneckInAFewWords(t *testing.T) {
	p99 := result.Condition{Expr: "p99 < 2ms", Label: "P99 latency", Quantity: result.QuantityOf(metric.P99),
		Op: result.Less, Low: 2000}
	for _, test := range []struct {
		keys    int
		verdict result.Verdict
		limits  []result.Condition
		want    string
	}{
		{1, result.Fail, nil, "A hot key on primary 2: views"},
		{7, result.Inconclusive, nil, "7 hot keys on primary 2"},
		{7, result.Fail, []result.Condition{{Expr: "p50 < 1ms"}},
			"7 hot keys on primary 2 (limit on P99 latency)"},
		{7, result.Inconclusive, []result.Condition{{Expr: "p50 < 1ms"}},
			"7 hot keys on primary 2 (limit on P99 latency)"},
	} {
		subjects := slices.Repeat([]result.Ref{{Kind: result.KeyRef, Name: "views"}}, test.keys)
		cause := result.Diagnostic{Rule: rule.HotKey, Title: "a hot key", Area: result.MainThread,
			Severity: result.Warning, Subjects: append(subjects, result.Ref{Kind: result.NodeRef, Name: "primary 2"})}
		c := &result.Capacity{Strategies: []result.StrategyCapacity{{
			Factor: [2]result.Number{1.28, 1.38}, Certainty: result.Confirmed,
			Target: result.Target{Limits: append(test.limits, p99)},
			Limit: result.CapacityLimit{
				SLO: p99, Strategy: &result.Strategy{Diagnostics: []result.Diagnostic{cause}},
				Measured: &result.Threshold{Condition: p99, Verdict: test.verdict, Unit: "us", N: 3, Value: 22300},
			},
		}}}
		Explain(c)
		if row := capacityTable(c).Rows[0]; row[1] != "1.28x" || row[len(row)-1] != test.want {
			t.Errorf("got %q, want 1.28x and %q", row, test.want)
		}
	}
}

// The answer comes first, in words, and a run that is inconclusive is not called a miss.
func TestCapacityAnswer(t *testing.T) {
	p99 := result.CapacityLimit{Kind: result.NormalRun, SLO: result.Condition{
		Expr: "p99 < 2ms", Label: "P99 latency", Quantity: result.QuantityOf(metric.P99), Op: result.Less, Low: 2000,
	}}
	p99.Measured = &result.Threshold{Condition: p99.SLO, Verdict: result.Inconclusive, VoidedBy: result.WideInterval}
	unknown := result.Number(math.NaN())
	c := &result.Capacity{Load: 2, Winner: "b", Strategies: []result.StrategyCapacity{
		{Name: "a", Factor: [2]result.Number{0.65, 0.72}, Rate: [2]result.Number{117e3}, Certainty: result.Confirmed},
		{
			Name:      "b",
			Factor:    [2]result.Number{1.25, unknown},
			Rate:      [2]result.Number{225e3},
			Certainty: result.Confirmed,
		},
		{Name: "c", Certainty: result.Confirmed},
		{Name: "d", Certainty: result.Undecided},
	}}
	for i := range c.Strategies {
		c.Strategies[i].Limit = p99
	}
	want := "b handles up to 225k ops/s, which is 1.25x the current load. " +
		"With c, no load that was tried meets the SLO: P99 latency under 2 ms. " +
		"The runs of d are inconclusive on P99 latency under 2 ms. Add seeds with --seeds, or raise the duration."
	if got := loadAnswer(c); got != want {
		t.Errorf("loadAnswer = %q, want %q", got, want)
	}
	for i, want := range []string{"0.65x", "1.25x", "none", "cannot tell"} {
		if got := capacityTable(c).Rows[i][1]; got != want {
			t.Errorf("row %d has the maximum load %q, want %q", i, got, want)
		}
	}
	c.Vary, c.Strategies = "cluster.primaries", c.Strategies[2:3]
	want = "With c, no number of primaries that was tried handles 2x the current load with P99 latency under 2 ms."
	if got := sizingAnswer(c); got != want {
		t.Errorf("sizingAnswer = %q, want %q", got, want)
	}
}

func TestExplainLimitNamesTheSetting(t *testing.T) {
	s := &result.Strategy{
		Diagnostics: []result.Diagnostic{{Area: result.Topology, Severity: result.Failing, Message: "primary 0 is down",
			Settings: []result.Contributor{{Message: "with client.timeout 0, commands wait forever"}}}},
	}
	const want = "Primary 0 is down. With client.timeout 0, commands wait forever"
	if got := ExplainLimit(&result.StrategyCapacity{Limit: result.CapacityLimit{Strategy: s}}); got != want {
		t.Errorf("ExplainLimit = %q, want %q", got, want)
	}
}

func TestChangesStatusWarnsOfInterruptedRun(t *testing.T) {
	c := &result.Changes{Partial: true, Warnings: []result.ChangeWarning{{Kind: result.RunInterrupted}}}
	if got, _ := changesStatus(c); !strings.Contains(got, "interrupted") {
		t.Errorf("changesStatus = %q, want a warning", got)
	}
}

// A mean within the limit is not called a miss.
func TestInconclusiveLimit(t *testing.T) {
	slo := result.Condition{Expr: "p99 < 3ms", Op: result.Less, Low: 3000}
	measured := &result.Threshold{
		Condition: slo, Verdict: result.Inconclusive, Unit: "us", N: 2, Value: 1800, CI95: [2]result.Number{200, 3400},
	}
	const want = "is inconclusive on p99 < 3ms (1.80 ms, 95% CI 200 µs to 3.4 ms)"
	if got := DescribeLimit(&result.CapacityLimit{SLO: slo, Measured: measured}); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

// The cost of transfer follows the load, so the heading says when that is not the scenario's.
func TestCapacityCostHeading(t *testing.T) {
	for vary, want := range map[string]string{"": "MONTHLY COST AT MAX", "cluster.primaries": "MONTHLY COST"} {
		s := result.StrategyCapacity{Name: "a", Factor: [2]result.Number{2, 3}}
		s.Cost.PricePerMonth = 700
		table := capacityTable(&result.Capacity{Vary: vary, Currency: "$", Strategies: []result.StrategyCapacity{s}})
		if got := table.Headers[slices.Index(table.Rows[0], "$700")]; got != want {
			t.Errorf("varying %q: got %q, want %q", vary, got, want)
		}
	}
}

func TestCapacityReport(t *testing.T) {
	cpu := result.Condition{Expr: "node.utilization.max <= 70%", Label: "CPU", IsDefault: true,
		Quantity: result.QuantityOf(metric.NodeUtilizationMax), Op: result.AtMost, Low: 0.7}
	c := &result.Capacity{Vary: "cluster.primaries", From: 1, To: 3, Load: 2, Currency: "$", Limits: []string{cpu.Expr},
		Model: result.Model{Version: "redis-7.2", Primaries: 2},
		Strategies: []result.StrategyCapacity{{
			Name: "a", Certainty: result.Confirmed, Factor: [2]result.Number{2, 2}, RequiredValue: 1,
			Cost:   result.CapacityCost{PricePerMonth: 2190, ExcludesTransfer: true},
			Target: result.Target{Limits: []result.Condition{cpu}, LeftOut: []string{"throughput > 100/s"}},
		}}}
	wantText(t, Capacity(c), "a needs 1 primary for 2x", "1 to 3 primaries", "70%", "$2,190 + transfer",
		"LEFT OUT a: throughput > 100/s", "!ESTIMATE")

	tied := *c
	tied.Winner, tied.Decision = "a", &result.Decision{RunnerUp: "b", Term: result.ByName}
	tied.Strategies = slices.Repeat(c.Strategies, 2)
	tied.Strategies[1].Name = "b"
	wantText(t, Capacity(&tied), "The best choice is a. It ties with b.")

	overloaded := result.Condition{Expr: "overloaded == 0", Quantity: result.QuantityOf(metric.Overloaded),
		Op: result.Equal}
	c.Strategies[0] = result.StrategyCapacity{Name: "a", Certainty: result.Confirmed,
		Limit: result.CapacityLimit{SLO: overloaded, Text: "A hot key: views"}}
	wantText(t, Capacity(c), "no number of primaries that was tried handles 2x the current load.", "views", "!$0")

	c.Vary, c.Strategies[0].Certainty = "", result.Bounded
	c.Strategies[0].Factor[1] = result.Number(math.NaN())
	wantText(t, Capacity(c), "ESTIMATE The answer for a is not confirmed", "cannot tell")
}

func TestObjectiveInWords(t *testing.T) {
	for want, c := range map[string]result.Condition{
		"hit ratio over 95%": {Label: "hit ratio", Quantity: result.QuantityOf(metric.HitRate),
			Op: result.Greater, Low: 0.95},
		"error rate of orders under 0.1%": {Label: "error rate of orders",
			Quantity: result.QuantityOf(metric.ErrorsRate), Op: result.Less, Low: 0.001},
	} {
		if got := DescribeObjective(c); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

// The highest load in the table must not hide that its strategy is no fix.
func TestCapacityNamesCatches(t *testing.T) {
	c := &result.Capacity{Strategies: []result.StrategyCapacity{{Name: "a"}, {Name: "b",
		OtherQuestion: []result.TradeOff{{Kind: result.OtherAssumption, Subject: "node.costs"}}}}}
	want := "b: changes an assumption of the model (node.costs)."
	if got := capacitySections(c)[0].Lines; !slices.Contains(got, line("CAVEAT", want)) {
		t.Errorf("got %+v, want %q", got, want)
	}
}

func TestSLONamesTheJobBehindAPeak(t *testing.T) {
	whole := result.Condition{Expr: "p99 < 1ms", Label: "P99 latency", Quantity: result.QuantityOf(metric.P99),
		Op: result.Less, Low: 1000}
	start := whole
	start.Expr, start.AtPeak, start.Quantity.Window.Job = "p99 when import starts < 1ms", true, "import"
	slo := result.SLO{Verdict: result.Pass, Thresholds: []result.Threshold{{Condition: whole}, {Condition: start}}}
	got := sloLines(&result.Result{Strategies: []result.Strategy{{Name: "a", SLO: slo}}})[0].Text
	if want := "The peak is the first second of each round of import"; !strings.Contains(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	step := whole
	step.Expr, step.AtPeak, step.Quantity.Window.To = "p99 from 0s to 1s < 1ms", true, 1e9
	slo.Thresholds = append(slo.Thresholds, result.Threshold{Condition: step})
	got = sloLines(&result.Result{Strategies: []result.Strategy{{Name: "a", SLO: slo}}})[0].Text
	if want := "The peak is the highest load or the first second"; !strings.Contains(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// More seeds cannot rule out a later eviction.
func TestUndecidedCapacityNamesItsRemedy(t *testing.T) {
	evicts := result.Threshold{Verdict: result.Inconclusive, AtLeast: true, Condition: result.Condition{
		Expr: "evicted_keys.needed == 0", Quantity: result.QuantityOf(metric.EvictedNeeded), Op: result.Equal,
	}}
	run := &result.Strategy{SLO: result.SLO{Verdict: result.Inconclusive, Thresholds: []result.Threshold{evicts}}}
	run.SLO.Doubts = result.Doubts{{Kind: result.LowerBound, Effect: result.Voids, Remedy: "use a volatile-* policy"}}
	limit := result.CapacityLimit{SLO: evicts.Condition, Measured: &evicts, Strategy: run}
	got := describeUndecided(&result.StrategyCapacity{Name: "a", Limit: limit})
	if strings.Contains(got, "seeds") || !strings.Contains(got, "volatile-*") {
		t.Errorf("got %q, want a remedy other than seeds", got)
	}
}

func TestCapacityStatesItsHeadroom(t *testing.T) {
	const review = "By default, a review allows 70% CPU, 80% memory and 80% bandwidth."
	atMost := func(id metric.ID, share result.Number) result.Condition {
		return result.Condition{Quantity: result.QuantityOf(id), Op: result.AtMost, Low: share}
	}
	c := &result.Capacity{Strategies: []result.StrategyCapacity{{Name: "a"}}}
	c.Strategies[0].Limits = []result.Condition{atMost(metric.MemoryNeeded, 1)}
	wantText(t, Capacity(c), "HEADROOM None is reserved. "+review)

	c.Strategies[0].Limits = append(c.Strategies[0].Limits, atMost(metric.NodeUtilizationMax, 0.6))
	wantText(t, Capacity(c), "HEADROOM At most 60% CPU; none is reserved for memory and bandwidth. "+review)

	c.Strategies = append(c.Strategies, result.StrategyCapacity{Name: "b"})
	wantText(t, Capacity(c),
		"a: at most 60% CPU; none is reserved for memory and bandwidth. b: none is reserved. "+review)
}
