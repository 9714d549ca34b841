package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"hotslot/internal/run/experiment"
	"hotslot/internal/scenario"
	"hotslot/internal/search/checkout"
	"hotslot/internal/search/gate"
	"hotslot/internal/system/outdir"
	"hotslot/internal/system/proclimit"
	"hotslot/reports"
	"hotslot/reports/page"
	"hotslot/result"
)

// noBase is the value of --base that only runs the scenarios, as for a push to the default branch.
const noBase = "none"

// defaultBranchTime is the default of --max-time with --base, whose scenarios may come from anyone.
const defaultBranchTime = 30 * time.Minute

// A branchCheck is one invocation of compare --base.
type branchCheck struct {
	*Main
	flags *compareFlags
	test  []string // the command to record; nil for none

	found  result.Branch
	status exitStatus
}

// compareWithBase checks the scenarios that match the patterns. Whatever the checkout holds, it delivers a summary
// unless that cannot be saved safely.
func (m *Main) compareWithBase(ctx context.Context, patterns, test []string, f *compareFlags) error {
	ctx = m.interruptible(ctx)
	to := destination{format: f.format, out: f.out, quiet: true}
	f.cache = cmp.Or(f.cache, m.Env(cacheEnv))
	head, err := m.openCheckout(ctx, to, f.cache)
	if err != nil {
		return m.fail(cmp.Or(ctx.Err(), err))
	}
	scratch, removeScratch, err := outdir.TempDir()
	if err != nil {
		return m.fail(err)
	}
	defer removeScratch()

	c := &branchCheck{Main: m, flags: f, test: test}
	c.found = result.Branch{Schema: result.BranchSchema, WarningsFail: f.failOnWarnings}
	if err := c.run(ctx, head, patterns, scratch); err != nil {
		c.addFailure(ctx, result.BranchScenario{Obstacle: result.CheckFailed}, err)
	}
	c.found.Sort()
	c.status = worseStatus(c.status, statusForChange(c.found.Status(&c.found.Scenarios[0])))
	if f.format == githubFormat {
		to.format = textFormat
	}
	err = branchAnswer.deliver(m, to, &c.found)
	if f.format == githubFormat {
		err = cmp.Or(err, m.write(func(w io.Writer) error { return reports.GitHubBranch(w, &c.found) }))
	}
	if err != nil {
		return worseStatus(c.status, m.fail(err))
	}
	if f.out != "" && !f.quiet && !c.found.IsPartial() {
		fmt.Fprintln(m.Stderr, "Wrote the summary and the reports on each scenario to", f.out)
	}
	return c.status
}

// openCheckout returns the working tree, if the output and the cache are safe from it. It replaces the summary of an
// earlier check at once, so that its verdict is gone even if this process is killed.
func (m *Main) openCheckout(ctx context.Context, to destination, cache string) (*checkout.Tree, error) {
	unfinished := &result.Branch{Schema: result.BranchSchema,
		Scenarios: []result.BranchScenario{{Obstacle: result.CheckStopped}}}
	head, err := checkout.Open(ctx)
	if err != nil {
		err = inputError("--base needs a Git repository: " + err.Error())
		// Without Git, any link could be a committed one.
		resolved, _ := filepath.EvalSymlinks(to.out)
		if resolved != filepath.Clean(to.out) || !(outdir.Dir{Path: to.out}).Owns(branchAnswer.jsonFile) {
			return nil, err
		}
		_, saveErr := branchAnswer.save(m, to, unfinished)
		return nil, errors.Join(err, saveErr)
	}
	if to.out != "" {
		if err := head.CheckOutput(to.out); err != nil {
			return nil, inputError("--out: " + err.Error())
		}
	}
	if err := branchAnswer.check(to); err != nil {
		return nil, err
	}
	if _, err := branchAnswer.save(m, to, unfinished); err != nil {
		return nil, err
	}
	if cache != "" {
		if err := head.CheckOutput(cache); err != nil {
			return nil, inputError("--cache: " + err.Error())
		}
	}
	return head, nil
}

// run adds the outcome of every scenario to c. If the base is not available, the scenarios are still run.
func (c *branchCheck) run(ctx context.Context, head *checkout.Tree, patterns []string, scratch string) (err error) {
	if c.test != nil {
		head.AddTest(c.flags.recording)
	}
	// The base is fetched first, because the test may change the repository or remove its credentials.
	var base *checkout.Tree
	if c.flags.base != noBase {
		if base, err = head.Base(ctx, c.flags.base, scratch); err != nil {
			c.addFailure(ctx, result.BranchScenario{Obstacle: result.BaseMissing}, inputError(err.Error()))
		}
	}
	change, err := await(ctx, 0, func() (*checkout.Change, error) { return checkout.Find(head, base, patterns) })
	if err != nil {
		return inputError(err.Error())
	}
	if c.test != nil {
		if err := c.recordIn(ctx, head); err != nil {
			c.addFailure(ctx, result.BranchScenario{Obstacle: result.TestFailed}, err)
			return nil
		}
		isRead, err := await(ctx, 0, func() (bool, error) { return change.BaseReadsRecording(c.flags.Options), nil })
		if isRead {
			err = c.recordIn(ctx, base)
		}
		if err != nil {
			c.addFailure(ctx, result.BranchScenario{Obstacle: result.BaseTestFailed}, err)
			change.Base = nil
		}
	}
	if change.Base != nil {
		c.found.Base, c.found.BaseIsHead = change.Base.Commit, change.Base.IsHead
	}
	var deleted []string
	pairs, err := await(ctx, 0, func() (pairs []checkout.Pair, err error) {
		pairs, deleted, err = change.Load(c.flags.Options)
		return pairs, err
	})
	if err != nil {
		return inputError(err.Error())
	}
	for _, file := range deleted {
		c.add(result.BranchScenario{File: file, Obstacle: result.ScenarioDeleted}, exitPassed)
	}
	mayUseRecording := func(p checkout.Pair) bool { return p.After.Err != nil || p.After.ReadsRecording }
	if c.test != nil && !slices.ContainsFunc(pairs, mayUseRecording) {
		return inputError(fmt.Sprintf("the test was recorded in %s, but no scenario reads that file. "+
			"Change the file setting of its application, or --recording", c.flags.recording))
	}
	err = c.judgeAll(ctx, pairs, scratch)
	before, after := map[string]string{}, map[string]string{}
	for _, p := range pairs {
		maps.Copy(before, p.Before.Approvals())
		maps.Copy(after, p.After.Approvals())
	}
	gate.ApproveObstacles(&c.found, before, after)
	return err
}

// recordIn records the test in one version of the repository.
func (c *branchCheck) recordIn(ctx context.Context, tree *checkout.Tree) error {
	f := c.flags
	if err := tree.CheckRecording(); err != nil {
		return inputError("--recording: " + err.Error())
	}
	// Standard output is reserved for the summary.
	test := testCommand{args: c.test, dir: tree.Dir, stdout: c.Stderr}
	return c.record(ctx, tree.RecordingPath, f.server, test, f.live)
}

// judgeAll adds the outcome of each pair to c, until one is stopped.
func (c *branchCheck) judgeAll(ctx context.Context, pairs []checkout.Pair, scratch string) error {
	f := c.flags
	// With a cache, the comparison reuses the runs of the reports, and those of unchanged strategies.
	cache, err := c.openCache(cmp.Or(f.cache, filepath.Join(scratch, "cache")))
	if err != nil {
		return err
	}
	runs := &batch{Main: c.Main, flags: &runFlags{flagSet: f.flagSet, Options: f.Options,
		out: f.out, jobs: f.jobs, quiet: f.quiet, cache: cache}}
	runs.omitted = []string{markdownFile, junitFile} // The summary has the verdict on the change.
	runs.engine = sync.OnceValue(func() *page.Engine { return runs.loadEngine(ctx) })
	var valid []*scenario.Scenario
	for _, p := range pairs {
		runs.files = append(runs.files, p.After.File)
		runs.scenarios = append(runs.scenarios, p.After.Scenario)
		if p.After.Err == nil {
			valid = append(valid, p.After.Scenario)
		}
	}
	if f.out != "" {
		runs.dirs = outputSubdirs(f.out, runs.files, inputFiles(runs.files, valid...))
	}
	if err := runs.checkOutputs(); err != nil {
		return err
	}
	for i, p := range pairs {
		if p.After.Err != nil {
			c.addInvalid(ctx, p.After)
			_ = runs.saveResult(i, nil) // It only warns of an earlier result.
			continue
		}
		// A run usually notices at once that it should stop, and then saves what it has.
		const grace = 2 * time.Second
		s, err := await(ctx, grace, func() (result.BranchScenario, error) { return c.judge(ctx, p, runs, i) })
		s.File = p.After.File
		err = cmp.Or(err, ctx.Err())
		if err != nil {
			s.Obstacle = result.CheckFailed
			c.addFailure(ctx, s, err)
		} else {
			c.add(s, exitPassed)
		}
		if c.found.IsPartial() {
			break
		}
	}
	return nil
}

// judge runs the later version of p, which is the i-th scenario of runs, and compares it with the earlier one.
func (c *branchCheck) judge(ctx context.Context, p checkout.Pair, runs *batch, i int,
) (s result.BranchScenario, err error) {
	if _, err := fitJobs(c.budget, 0, p.After.Scenario); err != nil {
		return s, err
	}
	r, status := runs.simulate(ctx, i)
	if err := runs.saveResult(i, r); err != nil {
		return s, err
	}
	if !slices.Contains([]exitStatus{exitPassed, exitFailed, exitInconclusive}, status) {
		return s, status
	}
	s.Result, s.Outcome = r, r.Outcome()
	switch {
	case c.found.Base != "" && isUnchanged(p):
		s.Unchanged = true
		return s, nil
	case c.found.Base == "", p.After.Scenario.Basis.Invented() != nil:
		return s, nil
	case p.Before == nil:
		s.Obstacle = result.ScenarioNew
		return s, nil
	case p.Before.File != p.After.File:
		s.RenamedFrom = p.Before.File
	}
	if p.Before.Err != nil {
		s.Obstacle = result.BaseInvalid
		c.warn("the base version of %s is invalid: %v", p.Before.File, p.Before.Err)
		return s, nil
	}
	if p.Before.Scenario.Basis.Invented() != nil {
		s.Obstacle = result.BaseInvented
		return s, nil
	}
	if p.Before.ReadsRecording && !p.After.ReadsRecording {
		s.Obstacle = result.TestIgnored
	}
	sides := [2]side{
		{name: p.Before.File + " in the base", scenario: p.Before.Scenario},
		{name: p.After.File, scenario: p.After.Scenario},
	}
	options := experiment.Options{Jobs: c.flags.jobs, Cache: runs.flags.cache}
	s.Changes, err = c.compareSides(ctx, sides, c.flags, options)
	if err == nil { // Scenarios in different directories may have the same name.
		s.Changes.Before.File, s.Changes.After.File = p.Before.File, p.After.File
	}
	return s, err
}

// isUnchanged reports whether both versions have the same file, calibration and recordings.
func isUnchanged(p checkout.Pair) bool {
	if p.Before == nil || p.Before.Err != nil || p.Before.File != p.After.File {
		return false
	}
	was, is := p.Before.Scenario, p.After.Scenario
	return was.Text == is.Text && was.Hash == is.Hash
}

// addInvalid adds a scenario that could not be loaded.
func (c *branchCheck) addInvalid(ctx context.Context, v *checkout.Version) {
	if c.flags.format == githubFormat {
		c.annotateErrors(v.File, v.Err)
	}
	c.addFailure(ctx, result.BranchScenario{File: v.File, Obstacle: result.ScenarioInvalid}, inputError(v.Err.Error()))
}

// addFailure adds s with the error that caused its obstacle. If ctx is done, that is the real cause.
func (c *branchCheck) addFailure(ctx context.Context, s result.BranchScenario, err error) {
	if c.found.IsPartial() { // Every later step fails for the same reason.
		return
	}
	message, status := err.Error(), statusForError(err)
	if exceeded, ok := errors.AsType[*proclimit.ExceededError](context.Cause(ctx)); ok {
		s.Obstacle, message, status = result.CheckStopped, exceeded.Error(), statusForStop(ctx)
	} else if ctx.Err() != nil {
		s.Obstacle, message, status = result.CheckStopped, "interrupted", exitInterrupted
	} else if errors.As(err, &status) {
		message = "the simulation failed. The log has the reason"
	}
	s.Errors = strings.Split(redactURLs(message), "\n")
	c.add(s, status)
}

// add records the outcome of a scenario, given the exit status of the error that it has had, if any.
func (c *branchCheck) add(s result.BranchScenario, status exitStatus) {
	c.found.Scenarios = append(c.found.Scenarios, s)
	c.status = worseStatus(c.status, status)
}
