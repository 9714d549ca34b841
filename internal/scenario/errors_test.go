package scenario

import (
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"

	"hotslot/internal/testutil/tier"
	"hotslot/result"
)

// Valid workloads by their kind, and valid events by their action.
var (
	validWorkloads = map[string]string{
		"counter":     `key = "a"; rate = "1/s"`,
		"keys":        `keys = "a:%d"; count = 9; rate = "1/s"`,
		"batch":       `keys = "{a}:%d"; count = 9; size = 2; rate = "1/s"`,
		"burst":       `keys = "a:%d"; count = 9; size = 2; every = "1s"`,
		"queue":       `keys = "a"; rate = "1/s"`,
		"recorded":    `file = "r.csv"`,
		"application": `file = "r.csv"; requests = 1; request_rate = "1/s"`,
	}
	validEvents = map[string]string{
		"kill":             `node = "primary 0"`,
		"rolling-restart":  `node = "all"`,
		"flushall":         `node = "primary 0"`,
		"stall":            `node = "primary 0"; block_time = "1s"`,
		"degrade-link":     `node = "primary 0"; latency = "1ms"`,
		"heal":             `event = "cut"`,
		"replicate":        `node = "replica 0.0"; to = "primary 1"`,
		"failover":         `node = "replica 0.0"`,
		"claim-slots":      `node = "primary 0"; slots = "1"`,
		"move-slots":       `node = "primary 1"; key = "b"`,
		"rebalance":        `threshold = 1`,
		"scale-out":        `node = "added 0"`,
		"balance-load":     `tolerance = 1`,
		"disable":          `feature = "cache"`,
		"maxmemory-policy": `node = "all"; policy = "allkeys-lru"`,
	}
)

// validAround returns the values by path of a valid scenario in which s can be set, with "a" for NAME.
// Many of its settings depend on others that are not at their defaults.
func validAround(s *Setting) map[string]string {
	values := map[string]string{}
	add := func(table, settings string) {
		for setting := range strings.SplitSeq(settings, "; ") {
			key, value, _ := strings.Cut(setting, " = ")
			values[table+key] = value
		}
	}
	addOneOf := func(table, key, name string, valid map[string]string) {
		if i := slices.IndexFunc(s.Only, func(n string) bool { return valid[n] != "" }); i >= 0 {
			name = s.Only[i]
		}
		add(table, fmt.Sprintf("%s = %q; %s", key, name, valid[name]))
	}
	add("", `duration = "60s"; slo = ["p99{workload:w} < 1s", "p99 after cut for 1s < 1s"]`)
	add("cluster.", `primaries = 5; replicas = 1; zones = 3; version = "valkey-8.1"; manual_failover_timeout = "9s"`)
	add("node.", `io_threads = 2; maxmemory = "1GB"; maxmemory_policy = "allkeys-lfu"`)
	add("client.", `zones = [0, 1, 2]; processes = 3; cache.ttl = "1s"; cache.entries = 9`)
	add("workload.w.", `kind = "keys"; keys = "k:%d"; count = 100; rate = "1/s"; zone = 2`)
	add("event.cut.", `at = "30s"; do = "partition"; node = "replica 4.0"`)
	switch table, _, _ := strings.Cut(s.Path, "."); table {
	case "workload":
		addOneOf("workload.a.", "kind", "keys", validWorkloads)
	case "event":
		add("event.a.", `at = "40s"`)
		addOneOf("event.a.", "do", "kill", validEvents)
	}
	return values
}

// errorsOf loads a scenario with the given values by path.
func errorsOf(values map[string]string) Errors {
	var text strings.Builder
	for _, path := range slices.Sorted(maps.Keys(values)) {
		fmt.Fprintf(&text, "%s = %s\n", path, values[path])
	}
	opts := Options{}
	if strings.Contains(text.String(), "r.csv") {
		opts.Recordings = map[string][]byte{"r.csv": []byte("time,command,key\n0,get,a\n1,get,b\n")}
	}
	_, err := Parse("x", []byte(text.String()), opts)
	all, _ := errors.AsType[Errors](err)
	return all
}

// eachSetting calls test with each setting, and with a function that returns the errors of a valid scenario in which
// the setting has been given a value. The quick tier has a sample with every type.
func eachSetting(t *testing.T, test func(s *Setting, path string, errorsWith func(value string) Errors)) {
	stride, seen := tier.Pick(t, 16, 1), map[string]int{}
	for _, s := range slices.Concat(AllSettings()...) {
		isSampled := seen[s.Type]%stride == 0
		seen[s.Type]++
		if !isSampled || strings.Contains(s.Path, "*") || strings.HasPrefix(s.Path, "assertions.") {
			continue
		}
		path, values := strings.ReplaceAll(s.Path, "NAME", "a"), validAround(&s)
		if errs := errorsOf(values); errs != nil {
			t.Fatalf("the scenario for %s is invalid: %v", path, errs)
		}
		maps.DeleteFunc(values, func(other, _ string) bool { return strings.HasPrefix(other, path+".") })
		test(&s, path, func(value string) Errors {
			values[path] = value
			return errorsOf(values)
		})
	}
}

func TestErrorIsAboutTheBadSetting(t *testing.T) {
	eachSetting(t, func(s *Setting, path string, errorsWith func(string) Errors) {
		bad := []string{"inf", "nan", "1979-05-27", "[inf]", "{ x = inf }"}
		if s.Type != "" && s.Type != "text" {
			bad = append(bad, `""`, `"x"`, "{}")
		}
		for _, value := range bad {
			errs := errorsWith(value)
			if errs == nil {
				t.Errorf("%s = %s is accepted", path, value)
			}
			for _, e := range errs {
				quotesPlaceholder := strings.Contains(e.Msg, `""`) && value != `""`
				if !strings.HasPrefix(e.Path, path) || quotesPlaceholder || strings.Contains(e.Msg, "Infs") {
					t.Errorf("%s = %s gives: %v", path, value, e)
				}
			}
		}
	})
}

func TestErrorQuotesTheSettingsOwnRange(t *testing.T) {
	quotedRange := regexp.MustCompile(`out of range \(([^)]*)\)`)
	numbers := []string{"-1", "-1.0", "1e30", "1e-300", "9223372036854775807"}
	durations := []string{`"999999h"`, `"0.1ns"`, `"99999d"`, `"uniform(1s, 999999h)"`, "-1", "9223372036854775807"}
	extremes := map[string][]string{
		"int": numbers, "float": numbers, "duration": durations, "distribution": durations,
		"bytes":   {`"0.4B"`, `"9999999TiB"`, `"99999999999999gb"`, "-1", "9223372036854775807"},
		"bytes/s": {`"1bit/s"`, `"99999999999GB/s"`, "-1"},
		"/s":      {`"0.0000000000001/s"`, `"1000000M/s"`, "-1"},
		"share":   append(numbers, `"99999999%"`, `"0.00000000000000000001%"`),
		"cores":   append(numbers, `"99999999999999999999m"`),
	}
	eachSetting(t, func(s *Setting, path string, errorsWith func(string) Errors) {
		for _, value := range extremes[s.Type] {
			for _, e := range errorsWith(value) {
				match := quotedRange.FindStringSubmatch(e.Msg)
				isOtherRange := match != nil && s.Range != "" && match[1] != s.Range
				deniesWhole := strings.Contains(e.Msg, "not a whole number") && value != "1e-300"
				if e.Path == path && (isOtherRange || deniesWhole) {
					t.Errorf("%s = %s gives: %s; the range is %q", path, value, e.Msg, s.Range)
				}
			}
		}
	})
}

func TestOneMistakeGivesOneError(t *testing.T) {
	for _, test := range []struct{ path, value, want string }{
		{"workload.w.kind", "inf", "+Inf is not a quoted string"},
		{"workload.w.keys", "nan", "NaN is not a quoted string"},
		{"workload.w.keys", `""`, `"" resets a setting only in a strategy`},
		{"event.a.key", "-1", "-1 is not a quoted string"},
		{"cluster.primaries", `"five"`, `"five" is not a whole number`},
		{"cluster.primarys", "5", "unknown setting"},
		{"seed", "-1", "-1 is out of range (from 0)"},
		{"duration", `"999999h"`, `"999999h" is too large. The limit is 876000h`},
		{"cluster.node_timeout", `"0.1ns"`, `"0.1ns" is out of range (from 100ms)`},
		{"event.a.timeout", `"999999h"`, `"999999h" is out of range (1ms to 24h)`},
		{"event.a.pause", `"0.1ns"`, `"0.1ns" is too close to 0. The limit is 1ns`},
		{"basis.inputs", `[{ basis = "unknown" }]`, "name is missing"},
		{"basis.inputs", `[{ name = "", basis = "unknown" }]`, "name is missing"},
		{"basis.inputs", `[{ name = "load" }]`, "basis is missing"},
		{"basis.inputs", `[{ name = "load", basis = "unknown", cases = [{}] }]`, "name is missing"},
		{"basis.nodes", "[{}]", "node is missing"},
		{"basis.symptoms", "[{}]", "message is missing"},
		{"accept", `{ p99 = "" }`, `"" is not the size of a change`},
		{"accept", "{ p99 = {} }", "a table is not the size of a change"},
		{"prices.machine", `""`, "Give a value"},
	} {
		values := validAround(&Setting{Path: "event.NAME.key", Only: []string{"move-slots"}})
		values[test.path] = test.value
		errs := errorsOf(values)
		if len(errs) != 1 || !strings.HasPrefix(errs[0].Path, test.path) || !strings.Contains(errs[0].Msg, test.want) {
			t.Errorf("%s = %s gives:\n%v\nwant only: %s", test.path, test.value, errs, test.want)
		}
	}
}

func TestSetResetsASetting(t *testing.T) {
	text := []byte(oneWorkload + "seeds = 3\nnode.maxmemory = '1GB'\n" +
		"strategy.a = {}\nstrategy.b = { node.maxmemory = '2GB', cluster.primaries = 9 }\n")
	s, err := Parse("x", text, Options{Set: []string{`node.maxmemory=""`, `cluster.primaries=''`, `seeds=""`}})
	if err != nil {
		t.Fatal(err)
	}
	for _, st := range s.Strategies {
		memory, n := st.Settings.Node.Maxmemory, st.Settings.Cluster.Primaries
		if memory != 0 || n != 3 || s.Seeds != 1 {
			t.Errorf("%s has maxmemory %d, %d primaries and %d seeds, want the defaults", st.Name, memory, n, s.Seeds)
		}
	}
	if _, err := s.Export(result.PlainRun{Name: "c", Base: "b"}); err != nil {
		t.Errorf("Export: %v", err)
	}

	s, err = Parse("x", text, Options{Set: []string{`strategy.b.node.maxmemory=""`}})
	if err != nil || s.Strategies[0].Settings.Node.Maxmemory != 1e9 || s.Strategies[1].Settings.Node.Maxmemory != 0 {
		t.Errorf("the setting was not reset in strategy b alone; error: %v", err)
	}

	for set, want := range map[string]string{
		`node.maxmemmory=""`: "nothing to reset", `node.maxmemory=`: "has no value", `node.save=""`: "<nil>",
	} {
		if _, err := Parse("x", text, Options{Set: []string{set}}); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("--set %s: got %v, want %q", set, err, want)
		}
	}
}
