package advice

import (
	"os"
	"strings"
	"testing"

	"hotslot/internal/run/lab"
	"hotslot/internal/testutil/tier"
)

func TestOptionWithHugeBacklogIsAbandoned(t *testing.T) {
	tier.Slow(t)
	text, err := os.ReadFile("testdata/leaderboard.toml")
	if err != nil {
		t.Fatal(err)
	}
	a := &advisor{ctx: t.Context(), lab: lab.New(lab.Options{}), scenario: reading(string(text)).load(t)}
	if err := a.findProblem("baseline"); err != nil {
		t.Fatal(err)
	}
	split := adviceCase{}.proposal(t, a, a.original, "smaller-collections")
	_, err = a.run(a.plain.limited(a.plain.trial.With(split.Settings)))
	if !lab.IsTooLarge(err) || !strings.Contains(err.Error(), "more than 1000000 messages") {
		t.Errorf("got %v, want the run to end at a backlog of a million messages", err)
	}
}
