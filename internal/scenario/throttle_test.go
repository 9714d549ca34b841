package scenario

import "testing"

func TestRateLimitOfVariants(t *testing.T) {
	const (
		open  = "kind = 'keys'\nrate = '9k/s'\n"
		burst = "kind = 'burst'\nsize = 10\nevery = '1s'\n"
	)
	for _, test := range []struct {
		base, strategy  string
		scaleDown, want float64
	}{
		{open, "load = 2", 0, 4000},
		{open, "load = 2", 10, 400},
		{open, "workload.w = { kind = 'keys', rate = '5k/s' }", 0, 4000},
		{open, "workload.w.workers = 5", 0, 0},
		{open, "workload.t = { part_of = 'w', share = '25%', keys = 't' }", 0, 3000},
		{burst, "load = 2", 0, 8000},
		{burst, "workload.w.workers = 5", 0, 4000},
		{burst, "workload.w = { kind = 'keys', rate = '5k/s' }", 0, 0},
	} {
		file := "[workload.w]\nkeys = 'k'\nrate_limit = '4k/s'\n" + test.base + "[strategy.s]\n" + test.strategy
		s, err := Parse("test.toml", []byte(file), Options{})
		if err == nil {
			s, err = s.Apply(Variant{Base: "s", Abridgment: Abridgment{ScaleDown: test.scaleDown}})
		}
		if err != nil {
			t.Fatal(err)
		}
		if got := s.Strategies[0].Settings.Workload("w").RateLimit; got != test.want {
			t.Errorf("%+v: the limit is %v", test, got)
		}
	}
}
