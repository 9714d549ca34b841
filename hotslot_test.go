package hotslot_test

import (
	"slices"
	"testing"
	"time"

	"hotslot"
)

func TestSimulation(t *testing.T) {
	s, err := hotslot.Parse("likes.toml", []byte(`title = "Likes"`+likes), "duration=100ms")
	if err != nil {
		t.Fatal(err)
	}
	if got := s.Title(); got != "Likes" {
		t.Errorf("Title() = %q, want Likes", got)
	}
	if got, want := s.Strategies(), []string{"baseline", "sharded"}; !slices.Equal(got, want) {
		t.Errorf("Strategies() = %q, want %q", got, want)
	}
	if _, err := hotslot.Start(s, "unknown", 1); err == nil {
		t.Error("Start succeeded with an unknown strategy")
	}
	run, err := hotslot.Start(s, "sharded", 1)
	if err != nil {
		t.Fatal(err)
	}
	if more, err := run.Step(time.Millisecond); !more || err != nil || run.Now() != time.Millisecond {
		t.Errorf("Step(1ms) = %v, %v and Now() = %v; want true, nil and 1ms", more, err, run.Now())
	}
	if res, err := run.Result(t.Context()); err != nil || res.Name != "sharded" {
		t.Fatalf("Result() = %+v, %v; want the sharded strategy", res, err)
	}
	if fast, slow := run.Slower("likes", time.Microsecond), run.Slower("likes", time.Second); fast == 0 || slow != 0 {
		t.Errorf("%d operations over 1µs and %d over 1s, want some and none", fast, slow)
	}
}
