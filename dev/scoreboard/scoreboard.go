package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"text/tabwriter"

	"hotslot/dev/internal/swarm"
	"hotslot/internal/scenario"
)

// A Check judges the program's answer to a case. It returns an error only if it cannot judge.
type Check func(context.Context, *Case) (Grade, error)

// A Grade is the outcome of a [Check]. The zero value is a pass.
type Grade struct {
	Skipped bool // the check does not apply to the case
	// Miss says in a few words what is wrong, such as "blames a decoy". It contains no
	// measurements, because a case is shrunk for as long as Miss stays the same.
	Miss   string
	Answer string // what the program said, for a reader to look at

	NotFound bool // the answer leads with a cause that was not found
}

// Options selects the cases for [Score].
type Options struct {
	Seed  uint64 // first seed
	Seeds int    // number of seeds
	Kind  string // kind of all cases; if empty, each seed has its own (see [KindOf])
	Jobs  int    // number of cases to run at a time; at least 1
}

// A Scoreboard holds the graded cases in order of their seeds.
type Scoreboard []Entry

// An Entry is a case and its grade. The case's Result has been dropped to save memory.
type Entry struct {
	*Case
	Grade
}

// Score generates and checks the cases for a range of seeds. If some cannot be generated or
// judged, it returns the others along with the errors.
func Score(ctx context.Context, o Options, check Check) (Scoreboard, error) {
	board, errs := make(Scoreboard, o.Seeds), make([]error, o.Seeds)
	var next atomic.Int64
	var wg sync.WaitGroup
	for range o.Jobs {
		wg.Go(func() {
			for i := next.Add(1) - 1; i < int64(o.Seeds) && ctx.Err() == nil; i = next.Add(1) - 1 {
				seed := o.Seed + uint64(i)
				board[i], errs[i] = grade(ctx, seed, cmp.Or(o.Kind, KindOf(seed)), check)
			}
		})
	}
	wg.Wait()
	return slices.DeleteFunc(board, func(e Entry) bool {
		return e.Case == nil
	}), cmp.Or(ctx.Err(), errors.Join(errs...))
}

func grade(ctx context.Context, seed uint64, kind string, check Check) (Entry, error) {
	c, err := Generate(ctx, seed, kind)
	if err != nil {
		return Entry{}, err
	}
	g, err := check(ctx, c)
	if err != nil {
		return Entry{}, fmt.Errorf("seed %d, %s: %w", seed, kind, err)
	}
	c.Result = nil
	return Entry{c, g}, nil
}

// Misses returns the entries that failed the check.
func (b Scoreboard) Misses() Scoreboard {
	return slices.DeleteFunc(slices.Clone(b), func(e Entry) bool { return e.Miss == "" })
}

// String returns a table with the score of each kind, the total for the cases with faults, and the number of
// causes that were not found.
func (b Scoreboard) String() string {
	var out strings.Builder
	w := tabwriter.NewWriter(&out, 0, 0, 2, ' ', 0)
	row := func(name string, match func(kind string) bool) {
		judged := slices.DeleteFunc(slices.Clone(b), func(e Entry) bool { return e.Skipped || !match(e.Kind) })
		if right := len(judged) - len(judged.Misses()); len(judged) > 0 {
			fmt.Fprintf(w, "%s\t%d\t%d\t%.1f%%\n", name, len(judged), right, 100*float64(right)/float64(len(judged)))
		}
	}
	fmt.Fprintln(w, "KIND\tCASES\tRIGHT\tSCORE")
	for _, name := range allKinds() {
		row(name, func(kind string) bool { return kind == name })
	}
	row("all faults", func(kind string) bool { return kind != Healthy })
	w.Flush()
	if judged := slices.DeleteFunc(slices.Clone(b), func(e Entry) bool { return e.Skipped }); len(judged) > 0 {
		all := len(judged)
		notFound := len(slices.DeleteFunc(judged, func(e Entry) bool { return !e.NotFound }))
		fmt.Fprintf(&out, "\nThe cause was not found in %d of %d cases.\n", notFound, all)
	}
	return out.String()
}

// String describes the entry in one or two lines.
func (e Entry) String() string {
	return strings.TrimSpace(fmt.Sprintf("seed %d, %s: %s\n    %s", e.Seed, e.Kind, cmp.Or(e.Miss, "right"), e.Answer))
}

// Shrink returns a case with as few settings as it can find that still has the entry's faults and
// still fails the check in the same way. It has no cure, unless the cure is the only proof of the fault.
func (e Entry) Shrink(ctx context.Context, check Check) *Case {
	// Without these, the question would change or the run would get longer.
	needed := []string{"\nslo = ", "\nduration = ", "[strategy.today]"}
	for _, f := range e.Faults {
		for _, s := range slices.Concat(f.Culprits...) {
			needed = append(needed, s.Name)
		}
	}
	small := *e.Case
	if e.Kind != OneSetting {
		small.Cure = ""
	}
	small.Text = swarm.Shrink(e.Text, func(text string) bool {
		if slices.ContainsFunc(needed,
			func(s string) bool { return strings.Contains("\n"+e.Text, s) && !strings.Contains("\n"+text, s) }) {
			return false
		}
		if strings.Count(text, "%d") > strings.Count(text, "\ncount = ") { // a family of one key would be a hot key
			return false
		}
		c := small
		r, err := Run(ctx, text, scenario.Options{})
		c.Text, c.Result = text, r
		if err != nil || !c.isTrueOf(&r.Strategies[0]) {
			return false
		}
		if works, _ := c.CureWorks(ctx); c.Cure != "" && !works {
			return false
		}
		grade, err := check(ctx, &c)
		return err == nil && grade.Miss == e.Miss
	})
	small.Decoys = slices.DeleteFunc(slices.Clone(e.Decoys), func(s Subject) bool { return !s.isIn(small.Text) })
	return &small
}

// CheckCure is a [Check] of the generator itself: whether the known cure meets the SLO.
func CheckCure(ctx context.Context, c *Case) (Grade, error) {
	works, err := c.CureWorks(ctx)
	if c.Cure == "" || works {
		return Grade{Skipped: !works}, err
	}
	return Grade{Miss: "the cure misses the SLO"}, err
}
