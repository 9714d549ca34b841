package experiment

import (
	"math"
	"reflect"
	"testing"

	"hotslot/internal/run/compare"
	"hotslot/result"
)

// Numbers are averaged over all seeds, and a value that a seed lacks counts as 0. The
// time of an event is averaged over only the seeds in which it happened.
func TestAverage(t *testing.T) {
	one := func(rate float64, won float64, calls ...result.Call) *sample {
		return &sample{Strategy: result.Strategy{Seeds: 1, OverloadedSeeds: 1, Throughput: result.One(rate),
			Errors:     result.Errors{Kinds: map[string]float64{"ASK": rate}},
			Nodes:      []result.Node{{ID: "primary 0", HottestKey: "a", KeyShare: 0.5, Calls: calls}},
			Control:    &result.Control{Promoted: result.One(won)},
			Migrations: []result.Migration{{Event: "grow", Seeds: 1, Slots: result.One(rate)}}}}
	}
	other := one(30, math.Inf(1), result.Call{Command: "GET", CPU: 0.2, Longest: 9, LongestKey: "b"})
	other.Nodes[0].HottestKey, other.Errors.Kinds, other.Migrations = "b", map[string]float64{"MOVED": 4}, nil
	s := average(compare.StudentMean,
		[]*sample{one(10, 7, result.Call{Command: "SET", CPU: 0.6, Longest: 5, LongestKey: "a"}), other})

	if s.Throughput.Mean != 20 || s.Throughput.N != 2 || !(s.Throughput.Low < 10) || s.Seeds != 2 || !s.Overloaded {
		t.Errorf("got throughput %+v of %d seeds, overloaded %v", s.Throughput, s.Seeds, s.Overloaded)
	}
	if want := map[string]float64{"ASK": 5, "MOVED": 2}; !reflect.DeepEqual(s.Errors.Kinds, want) {
		t.Errorf("got errors %v, want %v", s.Errors.Kinds, want)
	}
	if s.Control.Promoted != result.One(7) || s.Migrations[0].Slots != result.One(10) || s.Migrations[0].Seeds != 1 {
		t.Errorf("got %+v and %+v, want those of the first seed", s.Control.Promoted, s.Migrations)
	}
	want := []result.Call{{Command: "SET", CPU: 0.3, Longest: 5, LongestKey: "a"},
		{Command: "GET", CPU: 0.1, Longest: 9, LongestKey: "b"}}
	if n := s.Nodes[0]; n.KeyShare != 0.25 || !reflect.DeepEqual(n.Calls, want) {
		t.Errorf("got key share %v and calls %+v, want 0.25 and %+v", n.KeyShare, n.Calls, want)
	}
}

// A mean of outages at different times would show partial outages that no run had.
func TestSeriesAreOfTheFirstRun(t *testing.T) {
	run := func(values ...float64) *sample {
		series := result.Series{Throughput: values, P99: values}
		return &sample{Strategy: result.Strategy{
			Series:    series,
			Nodes:     []result.Node{{CPU: values}},
			Workloads: []result.Workload{{Series: &series, Queue: &result.Queue{Depths: values}}},
		}}
	}
	want := []float64{1, 0, 1}
	s := average(compare.StudentMean, []*sample{run(want...), run(1, 1, 0)})
	for name, got := range map[string][]float64{
		"throughput":        s.Series.Throughput,
		"P99":               s.Series.P99,
		"CPU":               s.Nodes[0].CPU,
		"P99 of a workload": s.Workloads[0].Series.P99,
		"depth of a queue":  s.Workloads[0].Queue.Depths,
	} {
		if !reflect.DeepEqual(got, want) {
			t.Errorf("%s is %v, want %v", name, got, want)
		}
	}
}

func TestSeedWithoutStaleReadsHasNoAge(t *testing.T) {
	withAge := func(age float64) *sample {
		return &sample{Strategy: result.Strategy{
			Cost: result.Cost{StaleAge: age}, Workloads: []result.Workload{{StaleAge: age}},
		}}
	}
	s := average(compare.StudentMean, []*sample{withAge(0), withAge(100), withAge(200)})
	if s.Cost.StaleAge != 150 || s.Workloads[0].StaleAge != 150 {
		t.Errorf("the ages are %v and %v, want 150", s.Cost.StaleAge, s.Workloads[0].StaleAge)
	}
}
