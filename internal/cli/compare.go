package cli

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"hotslot/internal/experiment"
	"hotslot/internal/scenario"
	"hotslot/reports"
	"hotslot/result"
)

func (m *Main) compareVerb() *verb {
	format, cache, worse := textFormat, "", 5.0
	return &verb{
		name: "compare", args: "BEFORE AFTER", least: 2, most: 2, short: "Compare two results, and say what changed and why",
		long: `Compare two results, strategy by strategy. Each is a saved result (a folder of
run --out, or the output of run --format json) or a scenario, which is run with the
seeds of the other one. Equal inputs have equal results, so every difference is real.

Exit status 3 if a metric is worse than allowed, or a new finding does harm, such
as many keys in one slot; 2 if no strategy is in both.`,
		example: `  simulate compare main/result.json scenarios/hot-counter.toml
  simulate compare before.json after.json --worse 10% --format markdown`,
		options: []*option{
			{name: "worse", value: "SHARE", help: "how much worse a metric may get (default 5%)",
				set: parsed(&worse, parsePercent)},
			{name: "format", value: "FORMAT", help: "format of standard output",
				words: answerFormats, set: word(&format)},
			cacheOption(&cache),
		},
		run: func(ctx context.Context, files []string) error {
			c, err := m.cacheIn(cache)
			if err != nil {
				return m.fail(err)
			}
			return m.compare(ctx, files, worse/100, format, c)
		},
	}
}

func (m *Main) compare(ctx context.Context, files []string, worse float64, format string,
	cache *experiment.Cache) error {

	both := make([]*result.Result, 2)
	var seeds scenario.Options // of a saved result, for a scenario
	for i, file := range files {
		if filepath.Ext(file) != extension {
			r, err := readResult(file)
			if err != nil {
				return m.fail(err)
			}
			n := len(r.Seeds)
			both[i], seeds.Seed, seeds.Seeds = r, &r.Seeds[0], &n
		}
	}
	ctx = m.interruptible(ctx)
	for i, file := range files {
		if both[i] != nil {
			continue
		}
		loaded, status := m.load([]string{file}, seeds)
		if status != exitPassed {
			return status
		}
		r, err := m.Simulate(ctx, loaded[0], experiment.Options{Cache: cache})
		if err != nil {
			return m.fail(fmt.Errorf("%s: %w", file, err))
		}
		both[i] = result.Rounded(r)
	}
	c := experiment.Compare(both[0], both[1], worse)
	if len(c.Strategies) == 0 {
		return m.fail(misuse(fmt.Sprintf("%s (%s) and %s (%s) have no strategy in common. Give those that belong together the same name",
			files[0], strings.Join(c.Removed, ", "), files[1], strings.Join(c.Added, ", "))))
	}
	reports.ExplainChanges(c)
	if err := answer(m, format, c, reports.Changes, reports.ChangesMarkdown, reports.ChangesHTML); err != nil {
		return m.fail(err)
	}
	if c.Verdict == result.Fail {
		return exitFailed
	}
	return nil
}

// readResult reads a saved result, or that in a folder of run --out. One without a finished seed says nothing.
func readResult(file string) (*result.Result, error) {
	if info, err := os.Stat(file); err == nil && info.IsDir() {
		file = filepath.Join(file, "result.json")
	}
	f, err := os.Open(file)
	if err != nil {
		return nil, explainFile(file, err)
	}
	defer f.Close()
	r, err := result.Read(f)
	if err == nil && len(r.Seeds) == 0 {
		err = fmt.Errorf("no seed was finished")
	}
	if err != nil {
		return nil, misuse(fmt.Sprintf("%s: %v. Save one with: simulate run FILE --format json", file, err))
	}
	return r, nil
}

// savedIn returns the files, and for a folder without a result of its own those in its folders: run --out makes one for
// each of several scenarios.
func savedIn(files []string) (all []string) {
	for _, file := range files {
		within, _ := filepath.Glob(filepath.Join(file, "*", "result.json"))
		if _, err := os.Stat(filepath.Join(file, "result.json")); err == nil || within == nil {
			within = []string{file}
		}
		all = append(all, within...)
	}
	return all
}

func (m *Main) reportVerb() *verb {
	format, details := textFormat, false
	return &verb{
		name: "report", args: "RESULT...", least: 1, most: unlimited, short: "Write reports of saved results",
		long: `Write a report of results that were saved, without a new run. The exit status is
that of the run. Of a folder it takes the results that run --out has written there.`,
		example: `  simulate report out/result.json
  simulate report out --format markdown`,
		options: []*option{
			{name: "format", value: "FORMAT", help: "format of standard output", words: formats, set: word(&format)},
			{name: "details", help: "print every threshold and every table", set: turnOn(&details)},
		},
		run: func(_ context.Context, files []string) error {
			out := &printer{w: m.Stdout, format: format, files: savedIn(files), style: m.style()}
			out.style.Details = details
			status := exitPassed
			for _, file := range out.files {
				r, err := readResult(file)
				end := exitPassed
				if err != nil {
					end = m.fail(err)
				} else {
					end = exitOfResult(r)
				}
				if err := out.add(r, end); err != nil {
					end = worse(end, m.fail(err))
				}
				status = worse(status, end)
			}
			if err := out.finish(); err != nil {
				status = worse(status, m.fail(err))
			}
			return status
		},
	}
}
