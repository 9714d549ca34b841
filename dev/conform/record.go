package main

import (
	"fmt"
	"os"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
)

// A record is what a schedule did to a real cluster. A file of records is a YAML list.
type record struct {
	Version   string
	Schedule  schedule
	Unsettled bool `yaml:",omitempty"` // the state was still changing, so there is nothing to compare
	Outcome   outcome
}

func readRecords(path string) (records []record, err error) {
	data, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	if err := yaml.Unmarshal(data, &records); err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return records, nil
}

// A real outcome must occur in one of maxSeeds simulations. Several races in one schedule, such as elections between
// equal replicas, make each of its outcomes rare.
//
// The seeds above plainSeeds delay each packet by a random time. On real servers, Nagle's algorithm holds some bus
// packets back for up to 40 ms, so that those of other nodes overtake them. The simulator does not model that.
const (
	plainSeeds = 80
	maxSeeds   = 120
)

// A comparison is a record and the simulated outcome that is closest to it.
type comparison struct {
	record
	closest     outcome
	differences []string // questions with different answers
	seed        uint64   // of the closest outcome
}

// compare simulates a settled record's schedule until a seed gives the real outcome, at most maxSeeds times.
func compare(r record) (comparison, error) {
	c := comparison{record: r}
	for seed := uint64(1); seed <= maxSeeds && !r.Unsettled; seed++ {
		simulated, err := simulate(r.Schedule, r.Version, seed)
		if err != nil {
			return c, fmt.Errorf("%s on %s, seed %d: %w", r.Schedule, r.Version, seed, err)
		}
		if differences := r.Outcome.differences(simulated); seed == 1 || len(differences) < len(c.differences) {
			c = comparison{r, simulated, differences, seed}
		}
		if !c.differs() {
			break
		}
	}
	return c, nil
}

func (c comparison) differs() bool { return len(c.differences) > 0 }

// String returns the verdict and the schedule, followed by any differences.
func (c comparison) String() string {
	verdict := fmt.Sprintf("same (seed %d)", c.seed)
	if c.Unsettled {
		verdict = "unsettled"
	} else if c.differs() {
		verdict = fmt.Sprintf("DIFFERS (seed %d)", c.seed)
	}
	var b strings.Builder
	fmt.Fprintf(&b, "%-18s %-10s  %s", verdict, c.Version, c.Schedule)
	for _, q := range c.differences {
		fmt.Fprintf(&b, "\n    %-18s real:      %s\n    %-18s simulated: %s", q, c.Outcome[q], "", c.closest[q])
	}
	return b.String()
}

// shrink drops each step, last first, without which one of the same questions still has different answers. The
// function try runs a schedule on a real cluster and compares the outcome.
func shrink(c comparison, try func(schedule) (comparison, error)) comparison {
	for i := len(c.Schedule.steps) - 1; i >= 0; i-- {
		shorter := c.Schedule
		shorter.steps = slices.Delete(slices.Clone(shorter.steps), i, i+1)
		if len(shorter.steps) == 0 || shorter.validate() != nil {
			continue
		}
		trial, err := try(shorter) // It may fail because it needs the dropped step.
		differedBefore := func(question string) bool { return slices.Contains(c.differences, question) }
		if err == nil && slices.ContainsFunc(trial.differences, differedBefore) {
			c = trial
		}
	}
	return c
}

// A tally counts the comparisons of one version.
type tally struct {
	same, different, unsettled int
	delayed                    int // those among same that needed random delays
}

func (t tally) add(c comparison) tally {
	switch {
	case c.Unsettled:
		t.unsettled++
	case c.differs():
		t.different++
	default:
		t.same++
		if c.seed > plainSeeds {
			t.delayed++
		}
	}
	return t
}
