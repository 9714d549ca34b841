package compiler

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"testing"
	"time"

	"hotslot/internal/patch"
)

var ample = Options{Limit: 30, Sample: 1000}

// calls returns n copies of c, each with a rate and a weight of 1.
func calls(n int, c Call) (all []*Call) {
	c.Rate, c.Weight = 1, 1
	for range n {
		all = append(all, new(c))
	}
	return all
}

func family(pattern string, count int, groups ...[]*Call) Family {
	return Family{Keyspace: Keyspace{Pattern: pattern, Count: count}, Calls: slices.Concat(groups...)}
}

func namesOf(all []Workload) (names []string) {
	for _, w := range all {
		names = append(names, w.Name)
	}
	return names
}

// wantSettings checks the given settings in the table of w. A nil value must be absent.
func wantSettings(t *testing.T, w Workload, want map[patch.Path]any) {
	t.Helper()
	for path, value := range want {
		if got := w.Table().Get(path); !reflect.DeepEqual(got, value) {
			t.Errorf("%s.%s = %#v, want %#v", w.Name, path, got, value)
		}
	}
}

func TestNames(t *testing.T) {
	get := calls(1, Call{Name: "get"})
	hot := family("k1:*", 1, get)
	hot.Suffix = "hot"
	opts := ample
	opts.Taken, opts.Words = []string{"cart"}, []string{"k1"}
	all, _ := Compile([]Family{
		family("a:b:c:d:e:f:*", 9, get), family("build:7f3a:v2:*", 9, get), family("*", 9, get), family("*:*", 9, get),
		family("other:*", 9, get), family("cart:*", 9, get), hot,
	}, nil, opts)
	want := []string{"b-c-d-e-f", "build-v2", "keys", "keys-2", "other-2", "cart-2", "k1-hot"}
	if got := namesOf(all); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestEachShapeGetsAWorkload(t *testing.T) {
	keys := func(n int) []string { return slices.Repeat([]string{"a:1"}, n) }
	f := family("a:*", 5000,
		calls(1, Call{Name: "mget", Keys: keys(600)}),
		calls(3, Call{Name: "mget", Keys: keys(2)}), calls(1, Call{Name: "mget", Keys: keys(10)}),
		calls(2, Call{Name: "mget", Keys: keys(1)}), calls(2, Call{Name: "lmove", Keys: keys(2)}),
		calls(1, Call{Name: "eval", Keys: keys(3)}), calls(1, Call{Name: "fcall", Keys: keys(1)}),
		calls(1, Call{Name: "evalsha_ro", Keys: keys(1)}),
		calls(60, Call{Name: "set", Keys: keys(1), Bursts: 3}))
	type summary struct {
		name        string
		size, burst int
		rate        float64
	}
	want := []summary{
		{"a", 1, 0, 4}, {"a-evalsha", 1, 0, 2}, {"a-evalsha-ro", 1, 0, 1},
		{"a-mget", 4, 0, 4}, {"a-mget-2", 600, 0, 1}, {"a-set", 1, 20, 60},
	}
	for range 2 {
		all, other := Compile([]Family{f}, nil, ample)
		var got []summary
		for _, w := range all {
			got = append(got, summary{w.Name, w.Size, w.Burst, w.Rate()})
		}
		if !slices.Equal(got, want) || other.Recorded != nil {
			t.Errorf("got %v and %d other calls, want %v", got, len(other.Recorded), want)
		}
		slices.Reverse(f.Calls)
	}
}

func TestLargeCallsStayApart(t *testing.T) {
	script := func(keys, steps int) Call {
		return Call{Name: "evalsha", Keys: slices.Repeat([]string{"{a}1"}, keys),
			Script: slices.Repeat([]Call{{Name: "get", Rate: 1}}, steps)}
	}
	mget := func(keys int) Call { return Call{Name: "mget", Keys: slices.Repeat([]string{"{a}1"}, keys)} }
	for _, tt := range []struct {
		common, rare Call
		want         [][2]int // keys and steps of each workload
	}{
		{script(1, 1), script(300, 300), [][2]int{{1, 1}, {300, 300}}},
		{script(1, 1), script(1, 300), [][2]int{{1, 1}, {1, 300}}},
		{script(1, 1), script(14, 30), [][2]int{{1, 1}}},
		{mget(2), mget(300), [][2]int{{2, 0}, {300, 0}}},
		{mget(100), mget(300), [][2]int{{102, 0}}},
		{mget(100), mget(600), [][2]int{{100, 0}, {600, 0}}},
		{mget(600), mget(9000), [][2]int{{600, 0}, {9000, 0}}},
	} {
		all, _ := Compile([]Family{family("{a}*", 10_000, calls(1, tt.rare), calls(99, tt.common))}, nil,
			Options{Limit: 9, Sample: 10_000})
		var got [][2]int
		for _, w := range all {
			steps := 0
			for _, s := range w.Script {
				steps += s.Times
			}
			got = append(got, [2]int{w.Size, steps})
		}
		if !slices.Equal(got, tt.want) {
			t.Errorf("got %v, want %v", got, tt.want)
		}
	}
}

// EXPIRE with a TTL of 0 is recorded as 1 ns.
func TestImmediateExpiry(t *testing.T) {
	expire := Call{Name: "expire", Rate: 1, TTL: 1}
	for _, c := range []Call{expire, {Name: "evalsha", Script: []Call{expire}}} {
		all, _ := Compile([]Family{family("a:*", 9, calls(1, c))}, nil, ample)
		wantSettings(t, all[0], map[patch.Path]any{"ttl": time.Millisecond})
	}
}

func TestLightestFamiliesAreMerged(t *testing.T) {
	get, set := Call{Name: "get"}, Call{Name: "set"}
	small, big := family("small:*", 300, calls(3, get)), family("big:*", 100, calls(1, set))
	small.ValueSize = 10
	big.ValueSize, big.Elements = 50, 40
	all, other := Compile([]Family{small, family("busy:*", 9, calls(9, get)), big}, calls(4, get),
		Options{Limit: 2, Sample: 1000})
	if got := namesOf(all); !slices.Equal(got, []string{"busy"}) {
		t.Errorf("got %q", got)
	}
	wantSettings(t, other, map[patch.Path]any{
		"keys": "other:%d", "count": 400, "rate": patch.Rate(8), "mix": patch.Set("get", 0.875).Set("set", 0.125),
		"value_size":  int64(20),  // (3×10 + 50) / 4 calls
		"stored_size": int64(508), // (300×10 + 100×2000) / 400 keys
	})
}

func TestMinWeight(t *testing.T) {
	get := Call{Name: "get"}
	pinned := family("pinned:*", 9, calls(1, get))
	pinned.IsPinned = true
	busy := family("busy:*", 9, calls(5, get), calls(1, Call{Name: "del", Keys: []string{"a", "b"}}))
	all, other := Compile([]Family{family("light:*", 9, calls(1, get)), pinned, busy}, nil,
		Options{Limit: 9, MinWeight: 2, Sample: 1000})
	if got := namesOf(all); !slices.Equal(got, []string{"pinned", "busy"}) ||
		!maps.Equal(other.Calls, map[string]float64{"get": 1, "del": 1}) {
		t.Errorf("got %q and %v", got, other.Calls)
	}
}

func TestMix(t *testing.T) {
	all, _ := Compile([]Family{family("a:*", 9,
		calls(1, Call{Name: "set"}), calls(1, Call{Name: "set", TTL: time.Minute}),
		calls(1, Call{Name: "json.get", Alias: "unknown-read"}), []*Call{{Name: "del", Rate: 1e-7}},
	)}, nil, ample)
	all[0].Scale(100)
	wantSettings(t, all[0], map[patch.Path]any{
		"mix":  patch.Set("set", 0.333334).Set("setex", 0.333333).Set("unknown-read", 0.333333),
		"rate": patch.Rate(300), "ttl": time.Minute,
	})
}

func TestKeys(t *testing.T) {
	sameTag, twoTags := []string{"{a}1", "{a}2", "{a}3", "{a}4"}, []string{"{a}1", "{b}1"}
	for _, tt := range []struct {
		keys Keyspace
		call Call
		want map[patch.Path]any
	}{
		{Keyspace{Pattern: "50%", Count: 1}, Call{Name: "get"}, map[patch.Path]any{"keys": "50%%", "count": nil}},
		{Keyspace{Pattern: "50%", Count: 1}, Call{Name: "incr"}, map[patch.Path]any{"key": "50%", "keys": nil}},
		{Keyspace{Pattern: "a", Count: 1, IsMadeUp: true}, Call{Name: "incr"}, map[patch.Path]any{"keys": "a"}},
		{Keyspace{Pattern: "a", Count: 1}, Call{Name: "mget", Keys: twoTags}, map[patch.Path]any{"size": nil}},
		{Keyspace{Pattern: "a:*", Template: "b:*:*", Count: 5}, Call{Name: "get"},
			map[patch.Path]any{"keys": "b:%d:x", "count": 5}},
		{Keyspace{Pattern: "{u:*}:*", Count: 100, Tags: 10}, Call{Name: "get"},
			map[patch.Path]any{"keys": "{u:%t}:%d", "tags": 10}},
		// The sample has 1,000 keys.
		{Keyspace{Pattern: "{*}:*", Count: 9000, Tags: 3000}, Call{Name: "get"},
			map[patch.Path]any{"keys": "{%d}:x", "tags": nil}},
		{Keyspace{Pattern: "{*}:*", Count: 9000, Tags: 3000}, Call{Name: "mget", Keys: sameTag},
			map[patch.Path]any{"keys": "{%t}:%d", "tags": 250, "same_slot": true}},
		{Keyspace{Pattern: "{*}:*", Count: 100, Tags: 50}, Call{Name: "mget", Keys: sameTag},
			map[patch.Path]any{"tags": 25, "count": 100, "size": 4}},
		{Keyspace{Pattern: "{*}:*", Count: 100, Tags: 100}, Call{Name: "mget", Keys: twoTags},
			map[patch.Path]any{"keys": "{%d}:x", "same_slot": nil, "size": 2}},
		{Keyspace{Pattern: "{*}:*", Count: 100, Tags: 50}, Call{Name: "evalsha", Keys: sameTag},
			map[patch.Path]any{"tags": 50, "same_slot": true, "size": 2}},
		{Keyspace{Pattern: "a:*", Count: 100}, Call{Name: "evalsha", Keys: twoTags}, map[patch.Path]any{"size": nil}},
	} {
		t.Run(fmt.Sprint(tt.keys.Pattern, " ", tt.call.Name), func(t *testing.T) {
			all, _ := Compile([]Family{{Keyspace: tt.keys, Calls: calls(1, tt.call)}}, nil, ample)
			wantSettings(t, all[0], tt.want)
		})
	}
}

func TestClump(t *testing.T) {
	for _, tt := range []struct {
		trips, nodes []int
		want         float64
	}{
		{[]int{0, 0, 0, 0, 0}, []int{0}, 1},
		{[]int{1, 1, 2, 3, 4}, []int{0}, 1}, // as if by chance
		{[]int{1, 1, 1, 5, 5}, []int{0}, 2.5},
		{[]int{1, 2, 1, 2}, []int{1, 2}, 4},
		{slices.Repeat([]int{1}, 5000), []int{0}, 4096},
	} {
		f := family("a:*", 9)
		for i, trip := range tt.trips {
			f.Calls = append(f.Calls, &Call{Name: "get", Rate: 1, Trip: trip, Node: tt.nodes[i%len(tt.nodes)]})
		}
		if all, _ := Compile([]Family{f}, nil, ample); all[0].Clump != tt.want {
			t.Errorf("%.5v: got %v, want %v", tt.trips, all[0].Clump, tt.want)
		}
	}
}

func TestAverageScript(t *testing.T) {
	script := func(usec float64, steps ...Call) Call {
		for i := range steps {
			steps[i].Rate = max(1, steps[i].Rate)
		}
		return Call{Name: "evalsha", Keys: []string{"{a}1", "{a}2"}, Usec: usec, Script: steps}
	}
	rare := script(0, Call{Name: "zrange", Count: 60}, Call{Name: "expire", TTL: time.Hour}, Call{Name: "exists"})
	common := script(0, Call{Name: "zrange", Count: 10}, Call{Name: "publish"}, Call{Name: "del"},
		Call{Name: "set", TTL: time.Second, IsElsewhere: true})
	all, _ := Compile([]Family{
		family("a:*", 9, calls(1, rare), calls(9, common)),
		family("{a}:*", 9, calls(1, script(0, Call{Name: "xadd", Count: 70}))),
		family("b:*", 9, calls(1, script(0, Call{Name: "get", Rate: 25}))),
		family("c:*", 9, calls(1, script(40, Call{Name: "get", Rate: 25}))),
	}, nil, ample)
	wantSettings(t, all[0], map[patch.Path]any{
		"script": []string{"zrange 15", "expire", "del other", "setex other"}, "ttl": time.Hour, "script_time": nil,
	})
	wantSettings(t, all[1], map[patch.Path]any{"script": []string{"xadd once"}, "max_length": 70, "size": 2})
	wantSettings(t, all[2], map[patch.Path]any{"script": slices.Repeat([]string{"get"}, 25)})
	wantSettings(t, all[3], map[patch.Path]any{
		"script": slices.Repeat([]string{"get"}, 10), "script_time": patch.Micros(40),
	})
}

func TestKeysWithoutCalls(t *testing.T) {
	all, _ := Compile([]Family{family("a:*", 9)}, nil, ample)
	wantSettings(t, all[0], map[patch.Path]any{"count": 9, "rate": patch.Rate(0), "mix": patch.Set("get", int64(1))})
}
