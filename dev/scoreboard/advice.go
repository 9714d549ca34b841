package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"hotslot/internal/run/experiment"
	"hotslot/internal/run/lab"
	"hotslot/internal/scenario"
	"hotslot/internal/search/advice"
	"hotslot/reports"
	"hotslot/result"
)

// NoFixFound is the [Grade.Miss] of [CheckAdvice] if nothing is said to work although the case's own
// cure does.
const NoFixFound = "finds no fix"

// CheckAdvice is a [Check] of the first suggestion. If that is said to work, CheckAdvice pastes it
// into the file, and runs it three times as long with new seeds. It must then meet the SLO and
// complete as much useful work as the original was asked for.
func CheckAdvice(ctx context.Context, c *Case) (Grade, error) {
	a, fix, err := advise(ctx, c)
	if err != nil {
		return Grade{}, err
	}
	g := Grade{Answer: summarize(a)}
	if fix == nil {
		curable, err := c.CureWorks(ctx)
		g.Skipped = !curable
		if curable {
			g.Miss = NoFixFound
		}
		return g, err
	}
	s, err := scenario.Parse("case.toml", []byte(c.Text), scenario.Options{})
	if err != nil {
		return g, err
	}
	const longer, newSeed = 3, 7777
	for seed := range uint64(2) {
		r, err := Run(ctx, c.Text+"\n"+fix.Settings, scenario.Options{
			Seed:     new(newSeed + seed),
			Duration: new(longer * s.Strategies[0].Settings.Duration),
		})
		if err != nil {
			return g, err
		}
		switch today, fixed := &r.Strategies[0], &r.Strategies[1]; {
		case !c.MeetsSLO(fixed) && !s.SLO[0].IsDefault:
			g.Miss = "misses the SLO when rerun"
		case fallsBehind(fixed) || fixed.Errors.Rate > 0.001:
			g.Miss = "fails operations when rerun"
		case c.Kind != "flush" && losesWork(fixed, today): // Misses are what a flush is for.
			g.Miss = "does less useful work"
		case !c.MeetsSLO(fixed):
			g.Answer = "(misses an SLO that the file does not state) " + summarize(a)
		}
	}
	return g, nil
}

// CheckSetting is a [Check] of whether the advice on a case of kind [OneSetting] names the planted setting, either
// in its account of the problem or in the TOML of a recommended option.
func CheckSetting(ctx context.Context, c *Case) (Grade, error) {
	if c.Kind != OneSetting {
		return Grade{Skipped: true}, nil
	}
	a, _, err := advise(ctx, c)
	if err != nil {
		return Grade{}, err
	}
	var report strings.Builder
	const width = 1000 // keeps each paragraph on one line
	if err := reports.Advice(a, false).WriteText(&report, width, false); err != nil {
		return Grade{}, err
	}
	return c.gradeSetting(report.String(), a.Mitigations)
}

var firstAction = regexp.MustCompile(`(?m)^(TRY|RESULT) `)

// gradeSetting looks for the planted setting in a text report and in the options that it recommends.
func (c *Case) gradeSetting(report string, options []result.Mitigation) (g Grade, err error) {
	at := firstAction.FindStringIndex(report)
	if at == nil {
		return g, fmt.Errorf("the report has no TRY or RESULT line:\n%s", report)
	}
	problem, fixes := report[:at[0]], ""
	for _, m := range options {
		if m.Recommended {
			fixes += m.Settings + "\n"
		}
	}
	fault := c.Faults[0]
	var places []string
	if fault.Culprits[0][0].isIn(problem) {
		places = append(places, "the problem")
	}
	if fault.Culprits[0][0].isIn(fixes) {
		places = append(places, "a fix")
	}
	if places == nil {
		g.Miss = "does not name the setting"
	}
	g.Answer = fault.change + ": named in " + cmp.Or(strings.Join(places, " and in "), "neither the problem nor a fix")
	for _, decoy := range c.Decoys {
		if decoy.Kind == "setting" && decoy.isIn(problem) {
			g.Answer += "; the problem names the decoy " + decoy.Name
		}
	}
	if g.Miss != "" {
		_, lines, _ := strings.Cut(problem, "\n\n") // after the title
		for line := range strings.Lines(lines + fixes) {
			if words := strings.Fields(line); len(words) > 0 {
				g.Answer += "\n    " + strings.Join(words, " ")
			}
		}
	}
	return g, nil
}

// losesWork reports whether some workload gets at least 10% less out of each operation than it does
// today, or a closed-loop workload gets that much less done. It ignores closed-loop workloads
// in which at most 1% of the operations do useful work, such as polls of an empty queue.
func losesWork(fixed, today *result.Strategy) bool {
	return slices.ContainsFunc(today.Workloads, func(was result.Workload) bool {
		w := fixed.Workload(was.Name)
		if was.Offered == 0 {
			return w.Work < 0.9*was.Work && was.Work > 0.01*was.Throughput
		}
		if was.Queue != nil { // Its work is that of the consumers, who may also finish jobs from the warm-up.
			return w.Work < 0.9*min(was.Work, was.Offered)
		}
		if w.Throughput == 0 {
			return was.Work > 0
		}
		return w.Work/w.Throughput*w.Offered < 0.9*was.Work/was.Throughput*was.Offered
	})
}

// advise returns the advice for a case, and its first recommendation that meets the SLO with all the work.
func advise(ctx context.Context, c *Case) (*result.Advice, *result.Mitigation, error) {
	s, err := scenario.Parse("case.toml", []byte(c.Text), scenario.Options{})
	if err != nil {
		return nil, nil, err
	}
	a, err := advice.Find(ctx, lab.New(lab.Options{Options: experiment.Options{Jobs: 1}}), s, nil)
	switch {
	case err != nil && !errors.Is(err, advice.ErrNoProblem):
		return nil, nil, err
	case a.Invalid != nil:
		return nil, nil, fmt.Errorf("invalid mitigations: %s", strings.Join(a.Invalid, "; "))
	}
	for i, m := range a.Mitigations {
		s := a.Result.Strategy(m.Name)
		if m.Recommended && s.SLO.IsMet() && !s.SkipsWork() && len(s.AsksForLess) == 0 {
			return a, &a.Mitigations[i], nil
		}
	}
	return a, nil, nil
}

// summarize lists the mitigations with their verdicts.
func summarize(a *result.Advice) string {
	var all []string
	for _, m := range a.Mitigations {
		all = append(all, m.Name+":"+string(a.Result.Strategy(m.Name).SLO.Verdict))
	}
	return strings.Join(all, " ")
}
