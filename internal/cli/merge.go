package cli

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"hotslot/internal/run/experiment"
	"hotslot/internal/scenario"
	"hotslot/internal/system/outdir"
	"hotslot/internal/text"
	"hotslot/result"
)

func (f flagSet) addShard(p *experiment.Shard, env func(string) string) {
	f.add("shard", "run only part `K/N` of the work and save it in --out for 'simulate merge'; "+
		"'auto' or 'auto/N' reads the job index from Slurm, Kubernetes, AWS Batch or CI",
		func(s string) (err error) { *p, err = experiment.ParseShard(s, env); return err })
}

// A savedPart is a partial result together with the arguments that merge needs to
// reload its scenario.
type savedPart struct {
	Version string           `json:"version"`
	Files   []string         `json:"files"` // all scenario arguments
	File    int              `json:"file"`  // index in Files of this part's scenario
	Options scenario.Options `json:"options"`
	*experiment.Part
}

// invocationKey returns a string that is the same for all parts of one invocation.
func (p *savedPart) invocationKey() string {
	asked := []any{p.Files, p.Options}
	if c := p.Capacity; c != nil {
		asked = append(asked, c.Load, c.Vary, c.From, c.To, c.MaxCPU, c.Killed, c.Operations)
	}
	text, _ := json.Marshal(asked) // cannot fail, because the values were decoded from JSON
	return string(text)
}

// checkOutput verifies that p can be saved in dir without replacing a part from a
// different command line. A part may be run again, even after its scenario was edited.
func (p *savedPart) checkOutput(dir outdir.Dir) error {
	if err := p.Shard.CheckOutput(dir); err != nil {
		return err
	}
	old, path := new(savedPart), p.Shard.Path(dir)
	if experiment.LoadPart(path, old) == nil && old.Part != nil && old.invocationKey() != p.invocationKey() {
		return inputError(path +
			" was written for another scenario or with other flags. Delete it, or choose another directory")
	}
	return nil
}

// newPart returns p, a part of the i-th scenario, in the form in which it is saved.
func (b *batch) newPart(i int, p *experiment.Part) *savedPart {
	return &savedPart{sourceVersion(), b.files, i, b.flags.Options, p}
}

// runPart runs this shard's share of each scenario and saves it for merge.
func (b *batch) runPart(ctx context.Context) error {
	for i, s := range b.scenarios {
		jobs, status := b.jobs(i)
		if status != exitPassed {
			return status
		}
		progress := b.newProgress(b.files[i], b.flags.quiet)
		p, err := experiment.RunPart(ctx, s, b.flags.shard,
			experiment.Options{Jobs: jobs, Cache: b.flags.cache, Progress: progress.update})
		progress.clear()
		if ctx.Err() != nil {
			return b.reportStop(ctx, b.files[i])
		}
		if err != nil {
			return b.fail(fmt.Errorf("%s: %w", b.files[i], err))
		}
		saved := b.newPart(i, p)
		path, err := saved.Save(b.dirs[i], saved)
		if err != nil {
			return b.fail(err)
		}
		fmt.Fprintf(b.notes(), "%s: saved %s to %s\n", b.files[i], text.Plural(len(p.Runs), "run"), path)
	}
	return nil
}

func (m *Main) mergeCommand() *cobra.Command {
	var to destination
	cmd := &cobra.Command{
		Use:   "merge DIR...",
		Short: "Combine partial results from several machines",
		Long: `Combine the partial results that "run" or "capacity" wrote with --shard K/N.
The output is byte for byte the same as that of an unsharded run. The parts may
be in one directory or in several. Missing or duplicate parts are an error.`,
		Example: `  simulate run hot-counter --seeds 40 --shard 1/2 --out parts
  simulate run hot-counter --seeds 40 --shard 2/2 --out parts
  simulate merge parts`,
		Args:              argsBetween(1, noLimit),
		ValidArgsFunction: cobra.FixedCompletions(nil, cobra.ShellCompDirectiveFilterDirs),
		RunE:              func(cmd *cobra.Command, dirs []string) error { return m.merge(cmd.Context(), dirs, to) },
	}
	flags := flagSet{cmd}
	flags.addFormat(&to.format, formats)
	flags.addOut(&to.out)
	return cmd
}

// readParts reads the partial results in dirs and their subdirectories, which must
// all come from the same command line. It returns the first one, and all of them
// grouped by scenario.
func readParts(dirs []string) (first *savedPart, parts [][]*experiment.Part, err error) {
	var paths []string
	for _, dir := range dirs {
		if info, err := os.Stat(dir); err == nil && !info.IsDir() {
			return nil, nil, fmt.Errorf("%s is a file. Pass the directory that holds the parts: %s",
				dir, commandLine("merge", filepath.Dir(dir)))
		}
		found, err := experiment.FindParts(dir)
		if err != nil {
			return nil, nil, err
		}
		paths = append(paths, found...)
	}
	if paths == nil {
		return nil, nil, fmt.Errorf("no partial results in %s. Create them with: "+
			"simulate run FILE --shard 1/2 --out DIR", strings.Join(dirs, ", "))
	}
	for _, path := range paths {
		p := new(savedPart)
		err := experiment.LoadPart(path, p)
		switch {
		case p.Version != "" && p.Version != sourceVersion():
			return nil, nil, fmt.Errorf("%s was written by %s, but this is %s. "+
				"Use the same version for every part and for merge", path, p.Version, sourceVersion())
		case err != nil:
			return nil, nil, err
		case p.Part == nil || p.File < 0 || p.File >= len(p.Files):
			return nil, nil, fmt.Errorf("%s is damaged. Run this part again", path)
		case first == nil:
			first, parts = p, make([][]*experiment.Part, len(p.Files))
		case p.invocationKey() != first.invocationKey():
			return nil, nil, fmt.Errorf("%s and %s were run with different files or flags. Only --shard may differ",
				paths[0], path)
		}
		parts[p.File] = append(parts[p.File], p.Part)
	}
	if i := slices.IndexFunc(parts, func(of []*experiment.Part) bool { return of == nil }); i >= 0 {
		return nil, nil, fmt.Errorf("all parts of %s are missing. Pass the directory that was given to --out, "+
			"or run the parts again", first.Files[i])
	}
	return first, parts, nil
}

func (m *Main) merge(ctx context.Context, dirs []string, to destination) error {
	first, parts, err := readParts(dirs)
	if err != nil {
		return m.fail(inputError(err.Error()))
	}
	loaded, status := m.load(ctx, first.Files, first.Options)
	switch {
	case status != exitPassed:
		return status
	case first.Capacity == nil:
		return m.mergeRuns(first.Files, loaded, parts, to)
	case !slices.Contains(answerFormats, to.format):
		return fmt.Errorf("--format: capacity results do not support %s. Available: %s",
			to.format, strings.Join(answerFormats, ", "))
	}
	found, err := experiment.MergeCapacity(loaded[0], parts[0])
	if err != nil {
		return m.fail(inputError(err.Error()))
	}
	return m.printCapacity(first.Files[0], loaded[0], first.Options, found, to)
}

// mergeRuns prints the merged result of each scenario. It prints nothing if any part
// is missing.
func (m *Main) mergeRuns(files []string, loaded []*scenario.Scenario, parts [][]*experiment.Part,
	to destination) (err error) {

	if to.format == htmlFormat {
		return errors.New("--format html needs details that sharded runs do not record. Choose another format")
	}
	results, ends := make([]*result.Result, len(files)), make([]exitStatus, len(files))
	for i, s := range loaded {
		if results[i], err = experiment.Merge(s, parts[i]); err != nil {
			return m.fail(inputError(files[i] + ": " + err.Error()))
		}
		ends[i] = statusForResult(results[i])
	}
	out := &printer{w: m.Stdout, format: to.format, files: files, style: m.style()}
	return m.deliverResults(to, out, files, results, ends)
}
