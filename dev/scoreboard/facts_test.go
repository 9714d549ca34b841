package main

import (
	"context"
	"fmt"
	"math"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"hotslot/internal/quote"
	"hotslot/internal/run/experiment"
	"hotslot/internal/scenario"
	"hotslot/internal/scenario/threshold"
	"hotslot/internal/testutil/tier"
	"hotslot/result"
	"hotslot/sim"
)

// TestVerdictsAreTrue reads the verdicts of generated cases as printed, and recomputes each number
// and each claim of "all" or "no" from the scenario and the raw metrics. It uses no diagnostic. A
// number or claim that the table in claims_test.go does not cover is an error too.
func TestVerdictsAreTrue(t *testing.T) {
	for _, e := range scoreShared(t, tier.Pick(t, 30, sharedCorpus(t)), checkFacts).Misses() {
		t.Error(e)
	}
}

// TestFalseVerdictsAreCaught changes one thing at a time in a true verdict.
func TestFalseVerdictsAreCaught(t *testing.T) {
	c := generate(t, 1, "empty-primaries")
	lines, err := verdict(c.Result)
	if err != nil {
		t.Fatal(err)
	}
	lies := []string{
		"Ordinary traffic keeps all 5 primaries at 99% CPU or more.", "All nodes have 7 cats.", "today serves 1 ops/s.",
	}
	for _, at := range regexp.MustCompile(`\d+`).FindAllStringIndex(lines[0], -1) {
		if !strings.ContainsAny(lines[0][at[0]-1:at[0]], ".P") { // not a decimal or a percentile
			lies = append(lies, lines[0][:at[0]]+"3"+lines[0][at[0]:])
		}
	}
	for _, line := range lies {
		if f := newFacts(t.Context(), c); f.check(line) == nil {
			t.Errorf("a false line is accepted: %s", line)
		}
	}
}

func checkFacts(ctx context.Context, c *Case) (Grade, error) {
	lines, err := verdict(c.Result)
	f := newFacts(ctx, c)
	for _, line := range lines {
		if wrong := f.check(line); wrong != nil {
			return Grade{Miss: strings.Join(wrong, "; "), Answer: line}, err
		}
	}
	return Grade{}, err
}

// A claim is a phrase that can occur in a verdict, and the way to check it.
type claim struct {
	// In pattern, a regular expression, "#" stands for a quantity, "@" for a node, and "~" for any
	// other name.
	pattern string
	// check returns the true value of each quantity. It checks anything else with facts.assert.
	check func(*facts) []bounds
}

// bounds are the lowest and highest value that a quantity can truthfully have, in seconds, bytes
// or shares of 1.
type bounds struct{ low, high float64 }

func is(values ...float64) (all []bounds) {
	for _, v := range values {
		all = append(all, bounds{v, v})
	}
	return all
}

// about allows a relative error, for a value that a rule estimates from samples.
func about(v, tolerance float64) bounds { return bounds{v * (1 - tolerance), v * (1 + tolerance)} }

// facts holds what is known about a case, and the state of reading one line of its verdict.
type facts struct {
	*result.Strategy
	ctx        context.Context
	text       string
	objectives []objective
	decoys     []Subject
	settings   *scenario.Settings
	start, end float64 // the measured time

	before, phrase, after string // the current claim and the parts of the line around it
	said                  []float64
	names                 []string                // the current claim's names
	node                  *result.Node            // the node that was named last
	alike                 func(*result.Node) bool // whether the last claim about a node holds for another
	faultTime             float64                 // the time that the line has given for an event
	wrong                 []string
}

func newFacts(ctx context.Context, c *Case) *facts {
	s, err := scenario.Parse("case.toml", []byte(c.Text), scenario.Options{})
	if err != nil {
		panic(err) // it has been run
	}
	r := c.Result
	return &facts{Strategy: &r.Strategies[0], ctx: ctx, text: c.Text, objectives: c.objectives, decoys: c.Decoys,
		settings: &s.Strategies[0].Settings, start: r.Warmup, end: r.Warmup + r.Duration}
}

const (
	quantityPattern = `\d[\d,]*(?:\.\d+)?[kM]?(?: (?:ns|µs|ms|s|[kMGT]?B)\b|%|x\b)?(?: ops)?(?:/s)?`
	nodePattern     = `(?:primary \d+|replica \d+\.\d+)`
)

var (
	nodeName = regexp.MustCompile(`(?i)` + nodePattern)
	// notClaims matches the names and terms that contain digits or words such as "all".
	notClaims = regexp.MustCompile(`(?i)` + nodePattern +
		`|(zone|client) \d+|\S*[a-z}]:\S+|\{\S+\}|\bP\d\d\b|\w+(-\w+)+`)
	unchecked = regexp.MustCompile(`(?i)\d+|\b(all|no|none|every|never|nothing)\b`)
	patterns  = func() (all []*regexp.Regexp) {
		expand := strings.NewReplacer("#", `(?P<quantity>`+quantityPattern+`)`, "@", nodePattern, "~",
			`(?P<name>[^ ]*[^ ,;.)])`)
		for _, c := range claims {
			all = append(all, regexp.MustCompile(`(?i)`+expand.Replace(c.pattern)))
		}
		return all
	}()
)

// check returns what is false or unchecked in a line.
func (f *facts) check(line string) []string {
	type match struct {
		claim int
		at    []int
	}
	var matches []match
	for i, re := range patterns {
		for _, at := range re.FindAllStringSubmatchIndex(line, -1) {
			matches = append(matches, match{i, at})
		}
	}
	slices.SortStableFunc(matches, func(a, b match) int { return a.at[0] - b.at[0] })
	f.wrong, f.alike = nil, nil
	rest := []byte(line)
	for _, m := range matches {
		f.checkClaim(m.claim, line, m.at)
		copy(rest[m.at[0]:], strings.Repeat(" ", m.at[1]-m.at[0]))
	}
	for _, name := range nodeName.FindAllString(line, -1) {
		f.assert(nodeIn(f.Strategy, strings.ToLower(name)).ID != "", "there is no %s", name)
	}
	if word := unchecked.Find(notClaims.ReplaceAll(rest, nil)); word != nil {
		f.assert(false, "no claim covers %q", word)
	}
	return f.wrong
}

// checkClaim checks the match of claim i, whose groups are at the given positions in line.
func (f *facts) checkClaim(i int, line string, at []int) {
	f.before, f.phrase, f.after = line[:at[0]], line[at[0]:at[1]], line[at[1]:]
	f.said, f.names, f.node = nil, nil, &result.Node{}
	if nodes := nodeName.FindAllString(line[:at[1]], -1); nodes != nil {
		f.node = nodeIn(f.Strategy, strings.ToLower(nodes[len(nodes)-1]))
	}
	var steps []float64
	for group, kind := range patterns[i].SubexpNames() {
		switch from, to := at[2*group], at[2*group+1]; {
		case from < 0:
		case kind == "name":
			f.names = append(f.names, line[from:to])
		case kind == "quantity":
			value, step := parseQuantity(line[from:to])
			f.said, steps = append(f.said, value), append(steps, step)
		}
	}
	defer func() {
		if err := recover(); err != nil { // the claim refers to something that the case does not have
			f.assert(false, "cannot check %q: %v", f.phrase, err)
		}
	}()
	want := claims[i].check(f)
	for j, said := range f.said {
		b := want[j]
		f.assert(said >= b.low-steps[j] && said <= b.high+steps[j], "in %q, number %d should be from %.4g to %.4g",
			f.phrase, j+1, b.low, b.high)
	}
}

// parseQuantity returns the value of text such as "4.68k ops/s", and the error that rounding can cause.
func parseQuantity(text string) (value, step float64) {
	digits := strings.TrimRight(text, "kMGTBnµmsx%/ op")
	value, _ = strconv.ParseFloat(strings.ReplaceAll(digits, ",", ""), 64)
	unit := strings.TrimSpace(strings.NewReplacer("ops", "", "/s", "").Replace(text[len(digits):]))
	scale := map[string]float64{
		"":   1,
		"x":  1,
		"%":  0.01,
		"k":  1e3,
		"M":  1e6,
		"ns": 1e-9,
		"µs": 1e-6,
		"ms": 1e-3,
		"s":  1,
		"B":  1,
		"kB": 1e3,
		"MB": 1e6,
		"GB": 1e9,
		"TB": 1e12,
	}[unit]
	_, decimals, _ := strings.Cut(digits, ".")
	step = 0.51 * math.Pow10(-len(decimals))
	if unit != "" && unit != "%" || value == 0 { // trailing zeros are left out of three significant digits
		step = min(step, 0.0051*value)
	}
	return value * scale, step * scale
}

func (f *facts) assert(ok bool, format string, args ...any) []bounds {
	if !ok {
		f.wrong = append(f.wrong, fmt.Sprintf(format, args...))
	}
	return nil
}

// metric runs the case again to measure a metric, and returns its value in the metric's own unit.
func (f *facts) metric(format string, args ...any) float64 {
	expr := fmt.Sprintf(format, args...)
	s, err := scenario.Parse("case.toml", []byte(f.text), scenario.Options{})
	if err != nil {
		panic(err)
	}
	t, err := s.ParseMetric(expr)
	if err != nil {
		panic(err)
	}
	t.Strategy = f.Name
	s.Assertions = []threshold.Threshold{t}
	r, err := experiment.Run(f.ctx, s, experiment.Options{Jobs: 1})
	if err != nil {
		panic(err)
	}
	return float64(r.Assertions[0].Value)
}

// checkMiss checks that the threshold that the claim names is not met, and returns its value.
func (f *facts) checkMiss() []bounds {
	label, atPeak := strings.CutSuffix(f.names[0], " at the peak")
	missed := f.SLO.With(result.Fail)
	i := slices.IndexFunc(missed, func(t result.Threshold) bool { return t.Label == label && t.AtPeak == atPeak })
	r, err := Run(f.ctx, f.text, scenario.Options{Set: []string{`assertions."*"=` + quote.TOML(missed[i].Expr)}})
	if err != nil {
		panic(err)
	}
	t := r.Assertions[len(r.Assertions)-1]
	f.assert(t.Verdict != result.Pass, "%s is met", t.Expr)
	if t.Unit == "us" {
		t.Value /= 1e6
	}
	return []bounds{about(float64(t.Value), 0.005)}
}

// setting returns the effective value of a numeric setting.
func (f *facts) setting(path string) float64 {
	return number(field(reflect.ValueOf(*f.settings), path))
}

func field(v reflect.Value, path string) reflect.Value {
	name, rest, nested := strings.Cut(path, ".")
	for _, sf := range reflect.VisibleFields(v.Type()) {
		if sf.Tag.Get("toml") == name && nested {
			return field(v.FieldByIndex(sf.Index), rest)
		} else if sf.Tag.Get("toml") == name {
			return v.FieldByIndex(sf.Index)
		}
	}
	panic("no setting " + path + " in " + v.Type().String())
}

func number(v reflect.Value) float64 {
	switch x := v.Interface().(type) {
	case time.Duration:
		return x.Seconds()
	case sim.Distribution:
		return x.Mean().Seconds()
	}
	return v.Convert(reflect.TypeFor[float64]()).Float()
}

// of returns a numeric setting of the named workload.
func (f *facts) of(workload, path string) float64 {
	i := slices.IndexFunc(f.settings.Workloads, func(w scenario.Workload) bool { return w.Name == workload })
	return number(field(reflect.ValueOf(f.settings.Workloads[i]), path))
}

// culprit returns the first workload that the line has named so far, by its name, its key or its tag.
func (f *facts) culprit() string { return f.culpritIn(f.before) }

func (f *facts) culpritIn(text string) string {
	for _, m := range regexp.MustCompile(`(?s)\[workload\.(\w+)\].*?\nkeys? = \[?"([^"]+)"`).
		FindAllStringSubmatch(f.text, -1) {
		tag, _, _ := strings.Cut(m[2], ":")
		if workload(m[1]).isIn(text) || key(m[2]).isIn(text) || strings.Contains(text, "tag "+tag) ||
			strings.HasSuffix(m[2], ":%d") && strings.Contains(text, " "+tag+":") {
			return m[1]
		}
	}
	return ""
}

// mean returns the mean of the buckets of a series that lie within a period, or NaN if there are none.
func (f *facts) mean(series []float64, from, to float64) float64 {
	sum, n := 0.0, 0.0
	for i, v := range series {
		if at := float64(i) * f.Series.Bucket; at >= from*1.005 && at+f.Series.Bucket <= to*0.995 {
			sum, n = sum+v, n+1
		}
	}
	return sum / n
}

// step returns the times of the timeline's steps of the given kinds, from the first to the last.
func (f *facts) step(kinds ...string) bounds {
	b := bounds{math.Inf(1), math.Inf(-1)}
	for _, s := range f.Timeline {
		if slices.Contains(kinds, s.Kind) {
			b = bounds{min(b.low, s.Seconds), max(b.high, s.Until)}
		}
	}
	return b
}

// isDown reports whether the timeline has the named node stop at any time.
func (f *facts) isDown(node string) bool {
	return slices.ContainsFunc(f.Timeline, func(s result.Step) bool {
		named := slices.Contains(s.AllNodes, node) || slices.Contains(nodeName.FindAllString(s.Node, -1), node)
		return named && slices.Contains([]string{"kill", "host-crash", "pause"}, s.Kind)
	})
}

// endsDown reports whether the named node stops and does not come back.
func (f *facts) endsDown(node string) bool {
	return f.isDown(node) &&
		!slices.ContainsFunc(f.Timeline, func(s result.Step) bool { return s.Kind == "restart" && s.Node == node })
}

func (f *facts) count(match func(*result.Node) bool) float64 {
	return float64(countNodes(f.Strategy, match))
}

func isPrimary(n *result.Node) bool { return n.Role == "primary" }
