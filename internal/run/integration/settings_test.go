package integration

import (
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	"hotslot/internal/rule"
	"hotslot/internal/run/experiment"
	"hotslot/internal/scenario"
	"hotslot/internal/scenario/schema"
	"hotslot/internal/testutil/tier"
	"hotslot/result"
)

// settingCasesFile holds the cases and describes their format.
const settingCasesFile = "testdata/settings/cases.txt"

// settingsOutsideRuns lists the settings that are not meant to affect a run.
var settingsOutsideRuns = []string{
	"title", "description", "strategy.NAME.description", // labels
	"strategy.NAME.month",             // only a review reads it
	"slo",                             // it only judges a run
	"accept",                          // only comparisons use it
	"basis.measured", "basis.guessed", // only the capacity review uses them
	"basis.nodes", "basis.inputs", "basis.symptoms", "basis.differences", // only verdicts use them
	"basis.keys", "basis.stalls", "workload.NAME.basis_name", // likewise
	"measured_cpu",         // package lab turns it into node.costs.speed
	"workload.NAME.format", // a file either has this format or is rejected
}

// A settingCase changes one setting of a scenario.
type settingCase struct {
	line        int
	base        string   // name of the base scenario
	before      []string // the scenario, as path=value pairs
	path, value string
	setting     string // the Path of the scenario.Setting
	unused      bool   // the setting does not apply, which must be reported
}

func (c *settingCase) after() []string { return append(slices.Clone(c.before), c.path+"="+c.value) }

func TestEverySettingHasACase(t *testing.T) {
	cases, _ := readSettingCases(t)
	for _, s := range slices.Concat(scenario.AllSettings()...) {
		covers := func(c settingCase) bool { return !c.unused && strings.HasPrefix(c.setting+".", s.Path+".") }
		if !slices.ContainsFunc(cases, covers) && !slices.Contains(settingsOutsideRuns, s.Path) {
			t.Errorf("%s has no case in %s", s.Path, settingCasesFile)
		}
	}
}

// Each scenario asserts the effect of a few settings, which its header derives by hand.
func TestSettingPredictions(t *testing.T) {
	tier.Files(t, "testdata/settings/predictions", "*.toml", checkAssertions)
}

// Every setting changes the outcome of a scenario in which it applies. Where it does not
// apply, it is rejected or reported.
func TestNoSettingIsIgnored(t *testing.T) {
	tier.Slow(t)
	checkSettingCases(t, false)
}

func TestSampleOfSettings(t *testing.T) { checkSettingCases(t, true) }

// checkSettingCases runs the cases of one tier. The quick tier has one in 20.
func checkSettingCases(t *testing.T, isQuick bool) {
	cases, _ := readSettingCases(t)
	for i, c := range cases {
		if (i%20 == 0) != isQuick {
			continue
		}
		t.Run(fmt.Sprintf("%s/%s", c.base, c.path), func(t *testing.T) {
			t.Parallel()
			if err := c.check(t); err != nil {
				t.Errorf("cases.txt:%d: %s = %s: %v", c.line, c.path, c.value, err)
			}
		})
	}
}

// A setting that is reported as unused does not change the outcome of any base scenario.
func TestUnusedSettingNotesAreTrue(t *testing.T) {
	tier.Slow(t)
	cases, bases := readSettingCases(t)
	for _, base := range tier.Sample(t, bases, 6) {
		t.Run(base.base, func(t *testing.T) {
			t.Parallel()
			tried := map[string]bool{}
			var unused []settingCase
			for _, c := range cases {
				if tried[c.path] || strings.HasPrefix(c.path, "event.") {
					continue
				}
				tried[c.path] = true
				c.before, c.unused = base.before, true
				if s, err := parseSettings(c.after()); err == nil && reportsUnused(s, c.path) {
					unused = append(unused, c)
				}
			}
			checkUnused(t, unused)
		})
	}
}

// checkUnused checks that none of the cases, which share a base scenario, changes the result. To save runs, it applies
// them all at once. If the result differs, it bisects the cases, because one setting can enable another.
func checkUnused(t *testing.T, cases []settingCase) {
	switch {
	case len(cases) == 1:
		if err := cases[0].check(t); err != nil {
			t.Errorf("%s = %s: %v", cases[0].path, cases[0].value, err)
		}
	case len(cases) > 1 && !areUnusedTogether(t, cases):
		checkUnused(t, cases[:len(cases)/2])
		checkUnused(t, cases[len(cases)/2:])
	}
}

// areUnusedTogether reports whether the base scenario of the cases has the same outcome with all of their changes.
func areUnusedTogether(t *testing.T, cases []settingCase) bool {
	pairs := slices.Clone(cases[0].before)
	for _, c := range cases {
		pairs = append(pairs, c.path+"="+c.value)
	}
	changed, err := parseSettings(pairs)
	if err != nil {
		return false
	}
	before, errBefore := baselineOutcome(t, cases[0].before)
	after, errAfter := simulatedOutcome(t, changed)
	return errBefore == nil && errAfter == nil && before == after
}

// check returns an error if the change does not have the expected effect.
func (c *settingCase) check(t *testing.T) error {
	before, err := baselineOutcome(t, c.before)
	if err != nil {
		return fmt.Errorf("before the change: %w", err)
	}
	changed, err := parseSettings(c.after())
	switch {
	case err != nil && c.unused && c.setting != "" && strings.Contains(err.Error(), path.Ext(c.path)[1:]):
		return nil
	case err != nil:
		return err
	case c.unused != reportsUnused(changed, c.path):
		return fmt.Errorf("reported as unused: %v, want %v; notes: %q", !c.unused, c.unused, changed.Notes())
	}
	after, err := simulatedOutcome(t, changed)
	if err == nil && c.unused != (before == after) {
		err = fmt.Errorf("outcome changed: %v, want %v", c.unused, !c.unused)
	}
	return err
}

// baselineOutcome returns the outcome of the scenario that consists of the given path=value pairs.
func baselineOutcome(t *testing.T, pairs []string) (string, error) {
	outcome, _ := baselineOutcomes.LoadOrStore(strings.Join(pairs, "\n"), sync.OnceValues(func() (string, error) {
		s, err := parseSettings(pairs)
		if err != nil {
			return "", err
		}
		return simulatedOutcome(t, s)
	}))
	return outcome.(func() (string, error))()
}

// baselineOutcomes memoizes the outcomes of scenarios before a change.
var baselineOutcomes sync.Map

// reportsUnused reports whether a note says that the setting at path has no effect.
func reportsUnused(s *scenario.Scenario, path string) bool {
	return slices.ContainsFunc(s.Notes(), func(note string) bool {
		paths, text, _ := strings.Cut(note, ": ")
		return slices.Contains(strings.Split(paths, ", "), path) && strings.Contains(text, "no effect")
	})
}

// parseSettings returns the scenario that consists of the given path=value pairs.
func parseSettings(pairs []string) (*scenario.Scenario, error) {
	var tables []string // an override cannot add a workload or a strategy
	for _, pair := range pairs {
		if name := namedTable.FindString(pair); name != "" && !slices.Contains(tables, "["+name+"]") {
			tables = append(tables, "["+name+"]")
		}
	}
	return scenario.Parse("testdata/settings/case.toml", []byte(strings.Join(tables, "\n")),
		scenario.Options{Set: pairs})
}

var namedTable = regexp.MustCompile(`^(workload|strategy)\.\w+`)

// simulatedOutcome runs s and returns its result without the fields that repeat the inputs.
func simulatedOutcome(t *testing.T, s *scenario.Scenario) (string, error) {
	r, err := experiment.Run(t.Context(), s, Options{Jobs: 1})
	if err != nil {
		return "", err
	}
	for i := range r.Strategies {
		st := &r.Strategies[i]
		st.Takes, st.Hardware, st.Traffic, st.Data = nil, nil, nil, result.Data{}
		st.Question, st.Safeguards = result.Question{}, nil
		st.Name, st.Changes, st.Replaced, st.Offered = "", nil, nil, 0
		st.SLO, st.TradeOffs, st.Indicator = result.SLO{}, nil, 0
		st.Client.Processes, st.Proxy.Pods, st.Proxy.Workers, st.Members, st.Slotless = 0, 0, 0, 0, false
		c := &st.Cost
		c.Primaries, c.Machines, c.IOThreads, c.Durability, c.Proxies, c.Monthly = 0, 0, 0, 0, 0, nil
		// Diagnostics may quote a setting, but they are all that client sampling produces.
		st.Diagnostics = slices.DeleteFunc(st.Diagnostics, func(d result.Diagnostic) bool {
			return d.Rule != rule.ClientSampler
		})
		for j := range st.Workloads {
			st.Workloads[j].Offered = 0
		}
	}
	data, err := json.Marshal([]any{r.Strategies, r.Assertions})
	return string(data), err
}

// readSettingCases returns the cases in settingCasesFile, and an empty case for each of its
// base scenarios.
func readSettingCases(t *testing.T) (cases, bases []settingCase) {
	data, err := os.ReadFile(settingCasesFile)
	if err != nil {
		t.Fatal(err)
	}
	for i, line := range strings.Split(string(data), "\n") {
		switch kind, rest, _ := strings.Cut(line, " "); kind {
		case "", "#":
		case "base":
			names := strings.Fields(rest)
			base := settingCase{base: names[0]}
			for _, parent := range names[1:] {
				j := slices.IndexFunc(bases, func(b settingCase) bool { return b.base == parent })
				if j < 0 {
					t.Fatalf("cases.txt:%d: unknown base %s", i+1, parent)
				}
				base.before = append(base.before, bases[j].before...)
			}
			bases = append(bases, base)
		case "=":
			bases[len(bases)-1].before = append(bases[len(bases)-1].before, strings.Split(rest, "; ")...)
		case "+", "-":
			c := bases[len(bases)-1]
			change, extra, hasExtra := strings.Cut(rest, " | ")
			if hasExtra {
				c.before = slices.Concat(c.before, strings.Split(extra, "; "))
			}
			paths, value, _ := strings.Cut(change, " = ")
			prefix, keys, _ := strings.Cut(strings.TrimSuffix(paths, "}"), "{")
			for key := range strings.SplitSeq(keys, " ") {
				s := lookupSetting(prefix + key)
				c.line, c.unused, c.path, c.setting, c.value = i+1, kind == "-", prefix+key, s.Path,
					cmp.Or(value, otherValue(&s))
				cases = append(cases, c)
			}
		default:
			t.Fatalf("cases.txt:%d: unknown line type %q", i+1, kind)
		}
	}
	return cases, bases
}

// lookupSetting returns the first setting that matches path, or the zero Setting.
func lookupSetting(path string) scenario.Setting {
	if parts := strings.Split(path, "."); len(parts) > 1 &&
		slices.Contains([]string{"workload", "event", "node_types", "strategy", "assertions"}, parts[0]) {

		parts[1] = "NAME"
		path = strings.Join(parts, ".")
	}
	for _, s := range slices.Concat(scenario.AllSettings()...) {
		if prefix, wild := strings.CutSuffix(s.Path, "*"); s.Path == path || wild && strings.HasPrefix(path, prefix) {
			return s
		}
	}
	return scenario.Setting{}
}

// otherValue derives a value other than the default from a setting's type.
func otherValue(s *scenario.Setting) string {
	standard := strings.Trim(s.Default, `"`)
	if i := slices.IndexFunc(s.Choices, func(choice string) bool { return choice != standard }); i >= 0 {
		return strconv.Quote(s.Choices[i])
	}
	switch s.Type {
	case "bool":
		return strconv.FormatBool(standard != "true")
	case "duration", "distribution":
		if d, _ := schema.ParseDuration(standard); d > 0 {
			return strconv.Quote((d / 10).String())
		}
		return `"50us"`
	case "int", "float", "cores":
		n, _ := strconv.Atoi(standard)
		return strconv.Itoa(n + 2)
	case "share":
		return "0.5"
	case "bytes":
		return `"2KiB"`
	case "bytes/s":
		return `"50KB/s"`
	case "/s":
		return `"50/s"`
	}
	return ""
}
