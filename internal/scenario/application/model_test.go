package application

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"hotslot/internal/patch"
	"hotslot/sim/client"
	"hotslot/sim/wire"
	"hotslot/workloads"
	"hotslot/workloads/recording"
)

// call returns a command that a client sends on its own. Its text is the name and the keys.
func call(text string) recording.Call {
	words := strings.Fields(text)
	command, _ := wire.ParseCommand(words[0])
	return recording.Call{Name: words[0], Command: command, Keys: words[1:], RoundTrips: 1}
}

func inScript(text string, valueBytes int) recording.Call {
	c := call(text)
	c.InScript, c.RoundTrips, c.ValueBytes = true, 0, valueBytes
	return c
}

// modelOf returns the model of a cluster that gets 1,000 requests per second, given a test that makes the request 20
// times. In its keys, # is the number of the request.
func modelOf(sizes map[string]workloads.Pattern, request ...recording.Call) *Model {
	const requests = 20
	var calls []recording.Call
	for i := range requests {
		for _, c := range request {
			keys := c.Keys
			c.Keys = nil
			for _, key := range keys {
				c.Keys = append(c.Keys, strings.ReplaceAll(key, "#", fmt.Sprint(100+i)))
			}
			calls = append(calls, c)
		}
	}
	declared := Declarations{Requests: requests}
	for pattern := range sizes {
		declared.Patterns = append(declared.Patterns, pattern)
	}
	slices.Sort(declared.Patterns)
	return &Model{
		Summary: Summarize(calls, declared), Server: Server{HasSlots: true},
		Requests: requests, RequestRate: 1000, ValueSize: 100, Sizes: sizes,
	}
}

// wantWorkloads checks the names of all workloads of m, and the given settings of each.
func wantWorkloads(t *testing.T, m *Model, limit int, want map[string]map[patch.Path]any) {
	t.Helper()
	all := m.Workloads(limit)
	for _, w := range all {
		if want[w.Name] == nil || len(all) != len(want) {
			t.Fatalf("got %v, want %v", all, want)
		}
		for path, value := range want[w.Name] {
			if got := w.Table.Get(path); !reflect.DeepEqual(got, value) {
				t.Errorf("%s.%s = %#v, want %#v", w.Name, path, got, value)
			}
		}
	}
}

func TestWorkloadsHaveTheSizesOfProduction(t *testing.T) {
	whole := call("lrange feed:#")
	whole.Count = wire.All
	m := modelOf(map[string]workloads.Pattern{"feed:*": {Count: 500, Elements: 40, ValueSize: 30}},
		whole, whole, call("get cart:#"))
	wantWorkloads(t, m, 9, map[string]map[patch.Path]any{
		"feed": {"count": 500, "elements": 40, "value_size": int64(30), "counts": patch.Set("lrange", 40),
			"rate": patch.Rate(2000)},
		"cart": {"count": 10_000, "value_size": int64(100), "rate": patch.Rate(1000)},
	})
}

// A script belongs to the pattern on which it does the most work. The other pattern keeps its data.
func TestAnchorOfScript(t *testing.T) {
	m := modelOf(map[string]workloads.Pattern{"{*}:lock": {Count: 70}, "{*}:page": {Count: 90}},
		call("eval {#}:lock"), inScript("set {#}:lock", 1), inScript("set {#}:page", 50_000))
	wantWorkloads(t, m, 9, map[string]map[patch.Path]any{
		"page-evalsha": {"count": 90, "script": []string{"set other", "set"}, "mix": patch.Set("evalsha", int64(1))},
		"lock":         {"count": 70, "rate": patch.Rate(0)},
	})
}

func TestCommandsAcrossSlots(t *testing.T) {
	m := modelOf(nil, call("mget user:# user:9#"), call("rename user:# user:9#"))
	wantWorkloads(t, m, 9, map[string]map[patch.Path]any{
		"cross-slot": {"rate": patch.Rate(2000), "size": 2, "split": client.SplitNone},
	})
	m.Splits = true
	wantWorkloads(t, m, 9, map[string]map[patch.Path]any{
		"cross-slot": {"rate": patch.Rate(1000)},
		"user-mget":  {"rate": patch.Rate(1000), "size": 2, "split": nil},
	})
	if got := m.Describe().Patterns[0].CrossSlot; !slices.Equal(got, []string{"RENAME"}) {
		t.Errorf("the rejected commands are %q", got)
	}
	m.HasSlots = false
	wantWorkloads(t, m, 9, map[string]map[patch.Path]any{"user": {"rate": patch.Rate(1000)}, "user-mget": {"size": 2}})
}

func TestOtherWorkload(t *testing.T) {
	wantWorkloads(t, modelOf(nil, call("scan")), 3, map[string]map[patch.Path]any{
		"other": {"count": 100, "rate": patch.Rate(1000), "counts": patch.Set("scan", 10)}, // the default of Redis
	})
	m := modelOf(nil, call("get a:#"), call("get b:#"), call("get b:#"), call("get c:#"), call("get d:#"),
		call("get d:#"))
	wantWorkloads(t, m, 3, map[string]map[patch.Path]any{
		"b": {}, "d": {}, "other": {"count": 20_000, "rate": patch.Rate(2000)},
	})
}

func TestDescribeCountsCommandsAndRoundTrips(t *testing.T) {
	pipelined := call("get cart:#")
	pipelined.RoundTrips = 0
	got := modelOf(nil, call("get cart:#"), pipelined, call("incr views")).Describe()
	if got.Commands != 60 || got.RoundTrips != 40 || got.Repeats != 20 {
		t.Errorf("got %d commands, %d round trips and %d repeats", got.Commands, got.RoundTrips, got.Repeats)
	}
	cart, views := got.Patterns[0], got.Patterns[1]
	if gets := cart.Commands["GET"]; !cart.Guessed || cart.RecordedKeys != 20 || gets.Calls != 40 ||
		gets.Bytes != 4000 {
		t.Errorf("got %+v", cart)
	}
	if views.Guessed || views.Keys != 1 || views.Busiest != 20 {
		t.Errorf("got %+v", views)
	}
}

// Each key is missed, filled, and then found twice.
func TestKeyspaceOfCache(t *testing.T) {
	get := call("get page:#")
	k := modelOf(nil, get, call("set page:#"), get, get).Keyspaces()[0]
	if k.Reads != 3000 || k.HitRatio != 2.0/3 || !k.IsFilled || k.LostShare != 0 {
		t.Errorf("got %+v", k)
	}
}
