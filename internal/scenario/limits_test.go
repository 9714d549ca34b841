package scenario

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"hotslot/internal/testutil/tier"
)

const oneWorkload = `workload.w = { kind = "keys", keys = "k:%d", count = 100, rate = "1/s" }` + "\n"

// numbered repeats text n times, with # replaced by 0, 1, 2 and so on.
func numbered(n int, text string) string {
	var b strings.Builder
	for i := range n {
		b.WriteString(strings.ReplaceAll(text, "#", strconv.Itoa(i)))
	}
	return b.String()
}

// Each of these files used to take seconds or minutes to load.
func TestHostileFilesAreRejectedEarly(t *testing.T) {
	strategies := numbered(100, "strategy.s# = {}\n")
	stride := tier.Pick(t, 3, 1)
	for i, test := range []struct{ text, want string }{
		{numbered(3000, "a#=1\n"), "too many errors"},
		{oneWorkload + numbered(1500, "node.costs.commands.a#='1us'\n") + strategies, "too many errors"},
		{numbered(28_000, "a#=1\n"), "limit of 10000 keys"},
		{"a=[" + strings.Repeat("1,", 100_000) + "]", "50000 values"},
		{strategies + numbered(4000, "workload.w#.kind='keys'\n"), "4000 workloads exceed the limit of 32"},
		{oneWorkload + numbered(4000, "strategy.a.workload.w#.kind='keys'\n"), "4001 workloads exceed"},
		{oneWorkload + numbered(9000, "strategy.s#={}\n") + "vary.load=[1,2]", "9000 strategies exceed"},
		{oneWorkload + strategies + numbered(5000, "vary.a#=[1,2]\n"), "5000 varied settings"},
		{oneWorkload + strategies + "vary.load=[" + strings.Repeat("1,", 30_000) + "]", "30000 values exceed"},
		{oneWorkload + strategies + "cluster.replicas=[" + strings.Repeat("1,", 30_000) + "]", "shorter lists"},
		{oneWorkload + numbered(3000, "node_types.a#.cores=1\n"), "3000 node types"},
		{oneWorkload + strategies + "slo=[" + numbered(9000, "'p99<1#ms',") + "]", "9000 limits"},
		{oneWorkload + "slo='p99<" + strings.Repeat("2*", 100_000) + "1ms'", "longer than 1000 bytes"},
		{"[" + strings.Repeat("a", 100_000) + "]\n" + numbered(9000, "a#=1\n"), "a key is too long"},
		{numbered(2000, strings.Repeat("a.", 50)+"a#=1\n"), "nested too deeply"},
		{"workload.w={kind='counter',rate='1/s',slots=[1],key='" + strings.Repeat("a", 200_000) + "'}", "too long"},
	} {
		if i%stride != 0 {
			continue
		}
		_, err := Parse("x", []byte(test.text), Options{})
		all, _ := errors.AsType[Errors](err)
		if err == nil || !strings.Contains(err.Error(), test.want) || len(all) > 101 {
			t.Errorf("%.40q: got %d errors, want %q in: %.300v", test.text, len(all), test.want, err)
		}
	}
}

func TestRecordingIsReadOnlyAFewTimes(t *testing.T) {
	text := "workload.w = { kind = 'recorded', file = 'r.csv' }\n" +
		numbered(100, "strategy.s#.workload.w.commands.a# = 'get'\n")
	recordings := map[string][]byte{"r.csv": []byte("time,command,key\n0,get,a\n1,get,b\n")}
	if _, err := Parse(
		"x",
		[]byte(text),
		Options{Recordings: recordings},
	); !strings.Contains(
		fmt.Sprint(err),
		"16 times",
	) {
		t.Errorf("got the error %v", err)
	}
}

func TestOperationLimitCoversAllLoad(t *testing.T) {
	workload := func(settings string) string {
		return "duration = '200h'\n[workload.w]\nkind = 'keys'\nkeys = 'k:%d'\ncount = 100\n" + settings
	}
	const tooMany = "billion operations exceed"
	for _, test := range []struct {
		text string
		load float64
		want string // "" if the scenario is valid
	}{
		{workload("rate = '1/s'\nsteps = [{ at = '1s', rate = '900M/s' }]"), 0, "648000 " + tooMany},
		{workload("rate = '1/s'\nramp = { to = '1M/s', over = '100h' }"), 0, "540 " + tooMany},
		{workload("rate = '1/s'\nramp = { to = '2M/s', over = '400h' }"), 0, "360 " + tooMany},
		{"load = 1000\n" + workload("rate = '1k/s'"), 0, "720 " + tooMany},
		{workload("rate = '1k/s'"), 1000, "--load: 720 " + tooMany},
		{"load = 0.01\n" + workload("rate = '100k/s'"), 0, ""},
		{"load = 1e308\n" + workload("rate = '1/s'"), 0, "out of range"},
		{"load = 1000\n" + workload("workers = 1000000"), 0, "workers of w exceed"},
		{workload("rate = '1/s'\nsteps = [{ at = '1s', rate = '1M/s' }, { at = '2s', rate = '1/s' }]"), 0, ""},
		{"hold_peak = true\n" +
			workload("rate = '1/s'\nsteps = [{ at = '1s', rate = '1M/s' }, { at = '2s', rate = '1/s' }]"), 0, tooMany},
		{"load = 1000\nworkload.j = { kind = 'burst', keys = 'k:%d', count = 9, size = 200_000_000, every = '100h' }",
			0, "200 " + tooMany},
	} {
		_, err := Parse("x", []byte(test.text), Options{Load: test.load})
		if (err == nil) != (test.want == "") || !strings.Contains(fmt.Sprint(err), test.want) {
			t.Errorf("got %v, want %q for:\n%s", err, test.want, test.text)
		}
	}
}

// hint matches the values that an error suggests.
var hint = regexp.MustCompile(`Write ((?:"[^"]*"(?:, | or )?)+)`)

// Every numeric setting rejects a value that would round to 0 or overflow, and suggests only values that it accepts.
func TestEverySettingRejectsBadValues(t *testing.T) {
	durations := []string{`"0.1ns"`, `"876001h"`, `"9999999999h"`, `"lognormal(1ns, 9h)"`}
	numbers := []string{"1e-300", "1e308"}
	bad := map[string][]string{
		"duration": durations, "distribution": durations, "float": numbers, "int": {"1e30", "0.5"},
		"bytes":   {`"0.4B"`, `"9999999TiB"`, "9223372036854775807", `"99999999999999gb"`},
		"bytes/s": {`"1bit/s"`, `"99999999999GB/s"`},
		"/s":      {`"0.0000000000001/s"`, `"1000000M/s"`},
		"share":   append(numbers, `"0.00000000000000000001%"`),
		"cores":   append(numbers, `"99999999999999999999m"`),
	}
	errorAt := func(path, value string) string {
		text := path + " = " + value + "\n"
		if !strings.HasPrefix(path, "workload.") {
			text += oneWorkload
		}
		_, err := Parse("x", []byte(text), Options{})
		all, _ := errors.AsType[Errors](err)
		if i := slices.IndexFunc(all, func(e Error) bool { return strings.HasPrefix(e.Path, path) }); i >= 0 {
			return all[i].Msg
		}
		return ""
	}
	stride, seen := tier.Pick(t, 8, 1), map[string]int{}
	for _, s := range slices.Concat(AllSettings()...) {
		isSampled := seen[s.Type]%stride == 0 // The sample has every type.
		seen[s.Type]++
		if bad[s.Type] == nil || !isSampled {
			continue
		}
		path := strings.NewReplacer("NAME", "a", "*", "a").Replace(s.Path)
		for _, value := range append([]string{`""`, "nan", "inf"}, bad[s.Type]...) {
			if errorAt(path, value) == "" {
				t.Errorf("%s = %s is accepted", path, value)
			}
		}
		for _, value := range []string{"5", "2e9", "1e-7"} {
			match := hint.FindStringSubmatch(errorAt(path, value))
			if match == nil {
				continue
			}
			for _, suggested := range strings.Fields(strings.NewReplacer(",", "", " or ", " ").Replace(match[1])) {
				if msg := errorAt(path, suggested); strings.Contains(msg, "is not a") ||
					strings.Contains(msg, "out of range ("+s.Range+")") {

					t.Errorf("%s = %s suggests %s, but: %s", path, value, suggested, msg)
				}
			}
		}
	}
}

func TestEmptyStringResetsOnlyInAStrategy(t *testing.T) {
	text := oneWorkload + "node = { maxmemory = '1GB', save = '' }\nstrategy.a.node.maxmemory = ''\n"
	s, err := Parse("x", []byte(text), Options{})
	if err != nil || s.Strategies[0].Settings.Node.Maxmemory != 0 {
		t.Errorf("the setting was not reset; error: %v", err)
	}
}
