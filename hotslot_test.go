package hotslot_test

import (
	"slices"
	"testing"
	"time"

	"hotslot"
)

func TestSimulation(t *testing.T) {
	s, err := hotslot.Parse("likes.toml", []byte(`title = "Likes"`+likes), "duration=10ms", "warmup=0s")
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
}

func TestRunReportsProgress(t *testing.T) {
	s, err := hotslot.Parse("likes.toml", []byte(likes), "duration=10ms", "warmup=0s", "seeds=2")
	if err != nil {
		t.Fatal(err)
	}
	var got [][2]int
	progress := func(finished, total int) { got = append(got, [2]int{finished, total}) }
	if _, err := hotslot.Run(t.Context(), s, hotslot.RunOptions{Jobs: 1, Progress: progress}); err != nil {
		t.Fatal(err)
	}
	if want := [][2]int{{1, 4}, {2, 4}, {3, 4}, {4, 4}}; !slices.Equal(got, want) {
		t.Errorf("progress = %v, want %v", got, want)
	}
}
