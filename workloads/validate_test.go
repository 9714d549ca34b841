package workloads

import (
	"math"
	"strings"
	"testing"

	"hotslot/sim"
)

func TestValidSpecs(t *testing.T) {
	for name, spec := range everyKind() {
		if err := spec.Validate(); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestInvalidSpecs(t *testing.T) {
	counter := Spec{Kind: "counter", Key: "page"}
	burst := everyKind()["burst"]
	for _, tt := range []struct {
		spec   Spec
		change func(s *Spec)
		want   []string // substrings of the error message
	}{
		{Spec{}, func(s *Spec) { s.Kind = "stack" }, []string{`kind "stack"`}},

		{counter, func(s *Spec) { s.Key = "" }, []string{"needs a key"}},
		{counter, func(s *Spec) { s.Shards = 70_000 }, []string{"70000 shards"}},
		{counter, func(s *Spec) { s.Rate, s.ReadRate = math.NaN(), -1 },
			[]string{"rate is NaN", "read_rate is -1"}},
		{counter, func(s *Spec) { s.Steps = []Step{{-1, math.Inf(1)}} },
			[]string{"step rate is +Inf", "step time is -1ns"}},
		{counter, func(s *Spec) { s.Ramp = &Ramp{-1, -1, sim.Constant(-1)} },
			[]string{"ramp target rate is -1", "ramp start is -1ns", "ramp duration is -1ns"}},
		{counter, func(s *Spec) { s.OnOff = onOff(0, -1) }, []string{"on is 0s", "off is -1ns"}},

		{products, func(s *Spec) { s.KeyPattern = "%x" }, []string{"% must be followed by"}},
		{products, func(s *Spec) { s.KeyPattern = "p:%t:%f" },
			[]string{"needs %d: count is above 1", "uses %t", "uses %f"}},
		{products, func(s *Spec) { s.Fields, s.Tags = []string{"a"}, Tags{Count: 3, Template: "x%d"} },
			[]string{"needs %f", "needs %t", "a count or a template"}},
		{products, func(s *Spec) { s.Count, s.Copies = math.MaxInt, 100_000 },
			[]string{"keys: must", "100000 copies"}},
		{products, func(s *Spec) { s.KeyList, s.Fields = []string{"a"}, []string{"f"} }, []string{"not a list"}},
		{products, func(s *Spec) { s.Mix = nil }, []string{"no commands"}},
		{products, func(s *Spec) { s.Mix = []Share{{"zjoin", 0.5}, {"ping", 2}} },
			[]string{`command "zjoin"`, "PING takes no key", "share of ping is 2"}},

		{mget, func(s *Spec) { s.Size = 2000 },
			[]string{"size: each operation uses 2000 keys, but the workload has only 1000"}},
		{mget, func(s *Spec) { s.Count, s.Size = 100_000, 70_000 }, []string{"70000 keys per batch"}},
		{mget, func(s *Spec) { s.KeyPattern, s.Fields, s.Size = "%d%f", []string{"a", "b"}, 3 },
			[]string{"not a multiple"}},
		{mget, func(s *Spec) { s.Size, s.Copies = 1000, 70 },
			[]string{"70000 keys per batch, including copies"}},
		{mget, func(s *Spec) { s.Command, s.Size = "rename", 3 }, []string{"RENAME takes two keys. Write size = 2"}},
		{mget, func(s *Spec) { s.Command, s.Size = "lmove", 3 }, []string{"LMOVE takes two keys"}},

		{burst, func(s *Spec) { s.Command, s.KeysPerCommand = "rename", 3 },
			[]string{"RENAME takes two keys. Write keys_per_command = 2"}},
		{burst, func(s *Spec) { s.Size = 0 }, []string{"burst size is 0"}},
		{burst, func(s *Spec) { s.Every.A = 0 }, []string{"interval is 0s"}},
		{burst, func(s *Spec) { s.Over.A = 2e9 }, []string{"over: 2s is longer than the burst interval"}},
		{burst, func(s *Spec) { s.Over.A = -1 }, []string{"duration is -1ns"}},
		{burst, func(s *Spec) { s.Copies, s.Command, s.KeysPerCommand = 2, "mset", 2 }, []string{"shards, copies"}},
	} {
		spec := with(tt.spec, tt.change)
		err := spec.Validate()
		for _, want := range tt.want {
			if err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("%+v: error %v, want %q", spec, err, want)
			}
		}
		if _, built := Build(spec, 3, NewCache()); built == nil {
			t.Errorf("Build(%+v) succeeded, want an error", spec)
		}
	}
}

func TestBuildRejectsBadTagTemplate(t *testing.T) {
	spec := with(products, func(s *Spec) { s.KeyPattern, s.Tags = "{%t}:%d", Tags{Template: "v1"} })
	if _, err := Build(spec, 3, NewCache()); err == nil {
		t.Error("Build accepted a tag template without a number")
	}
}

func TestCacheSharesTables(t *testing.T) {
	cache := NewCache()
	build := func(spec Spec) *Workload {
		w, err := Build(spec, 3, cache)
		if err != nil {
			t.Fatal(err)
		}
		return w
	}
	a, b := build(products), build(with(mget, func(s *Spec) { s.Size = 5 }))
	if a.Keys() != b.Keys() || a.popularity != b.popularity {
		t.Error("two workloads on the same keys do not share their tables")
	}
	other := build(with(products, func(s *Spec) { s.Copies = 2; s.Popularity.Theta = 1 }))
	if other.Keys() == a.Keys() || other.popularity == a.popularity {
		t.Error("different workloads share tables")
	}
}
