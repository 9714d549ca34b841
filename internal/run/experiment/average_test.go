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

func TestBucketWithoutRepliesDoesNotLowerP99(t *testing.T) {
	run := func(p99 ...float64) reflect.Value { return reflect.ValueOf(result.Series{P99: p99}) }
	got := combine(nil, []reflect.Value{run(200, 0, 0), run(400, 300, 0)}, 2, "").Interface().(result.Series).P99
	if want := []float64{300, 300, 0}; !reflect.DeepEqual(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
