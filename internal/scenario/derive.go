package scenario

import (
	"fmt"
	"slices"
	"strings"

	"hotslot/internal/quote"
	"hotslot/result"
)

// With returns the scenario with further overrides, such as "cluster.primaries=6", and with only
// the named strategy. If the name is empty, the strategies that were selected stay selected.
func (s *Scenario) With(strategy string, set ...string) (*Scenario, error) {
	opts := s.options
	opts.Set = slices.Concat(opts.Set, set)
	opts.derivedSets += len(set)
	if strategy != "" {
		opts.Strategies = []string{strategy}
	}
	return Parse(s.path, []byte(s.Text), opts)
}

// Without returns the settings of the named strategy without those whose paths omit selects, and with overrides
// such as "cluster.primaries=6". It calls omit for each setting that is not left at its default. It ignores
// [Options.Load], and returns [Errors] if the result is invalid.
//
// The result is meant for real servers, so an application keeps as many keys as any other workload.
func (s *Scenario) Without(strategy string, omit func(path string) bool, set ...string) (Settings, error) {
	tree := prune("", s.trees[strategy], omit)
	for _, text := range set {
		patch, err := parseOverride("--set", text)
		if err != nil {
			return Settings{}, err
		}
		tree = merge(tree, patch)
	}
	b := binder{shared: s.binding, needsAllKeys: true}
	settings := b.settings(tree)
	return settings, b.errs.orNil()
}

// prune returns the table v, which is at path, without the values that omit selects or the tables that this empties.
func prune(path string, v *value, omit func(path string) bool) *value {
	kept := newTable()
	for _, key := range v.table().keys {
		inner := v.get(key)
		if len(inner.table().keys) > 0 {
			inner = prune(joinPath(path, key), inner, omit)
			if len(inner.table().keys) == 0 {
				continue
			}
		} else if !isTable(inner) && omit(joinPath(path, key)) {
			continue
		}
		kept.set(key, inner)
	}
	return v.with(kept)
}

// Derive returns an ordinary scenario that has the shared settings of s, and one strategy for each run
// with the overrides of s applied. Its Text needs no options, but it refers to recordings as the text of s
// does. Derive returns [Errors] if a run has invalid settings or thresholds.
func (s *Scenario) Derive(runs ...result.PlainRun) (*Scenario, error) {
	var text, thresholds strings.Builder
	fmt.Fprintf(&text, "# Written by hotslot from %s.\n", quote.Comment(s.File))
	// Overrides of settings go into each strategy, because at the top level they would describe the file's node type.
	header := s.trees[""].filter(func(key string) bool {
		return !isSetting(key) && !slices.Contains(nonSettingTables, key) &&
			!slices.Contains([]string{"basis", "description", calibrationKey}, key)
	})
	shared := merge(header, s.shared)
	if s.AutoSeeds {
		shared.table().set("seeds", &value{data: int64(MinAutoSeeds)})
	}
	if s.options.SLO != nil {
		shared.table().set("slo", &value{data: slices.Concat(s.Objectives, s.options.SLO)})
	}
	writeTable(&text, shared)
	for _, run := range runs {
		patch := s.patches[run.Base]
		for _, set := range run.Set {
			change, err := parseOverride("--set", set)
			if err != nil {
				return nil, err
			}
			patch = merge(patch, change)
		}
		fmt.Fprintf(&text, "\n[strategy.%s]\n", run.Name)
		if run.Misses != "" {
			fmt.Fprintf(&text, "# Not expected to meet %s.\n", quote.Comment(run.Misses))
		}
		if run.Seeds > 0 {
			fmt.Fprintf(&text, "# To repeat it, add --seed %d --seeds %d.\n", run.Seed, run.Seeds)
		}
		if run.Expect != result.ExpectPass {
			fmt.Fprintf(&text, "%s = %q\n", expectKey, run.Expect)
		}
		writeSettings(&text, "", patch)
		if run.Thresholds != nil && run.Seeds == 0 { // They are known to hold only for the seeds of the run.
			fmt.Fprintf(&thresholds, "%s = %s\n", run.Name, quote.TOML(run.Thresholds))
		}
	}
	text.WriteString("\n[assertions]\n" + thresholds.String())
	opts := Options{AllowExternalFiles: s.options.AllowExternalFiles, FS: s.options.FS,
		Recordings: s.options.Recordings, alignment: s.options.alignment}
	return Parse(s.path, []byte(text.String()), opts)
}

// writeTable writes v as a TOML document with a section for each of its tables.
func writeTable(w *strings.Builder, v *value) {
	writeSettings(w, "", v.filter(func(key string) bool { return !isTable(v.get(key)) }))
	for _, key := range v.table().keys {
		if isTable(v.get(key)) {
			fmt.Fprintf(w, "\n[%s]\n", quote.TOMLKey(key))
			writeSettings(w, "", v.get(key))
		}
	}
}

// writeSettings writes a line with a dotted key for each value in v, the table at path.
func writeSettings(w *strings.Builder, path string, v *value) {
	for _, key := range v.table().keys {
		if inner := v.get(key); len(inner.table().keys) > 0 {
			writeSettings(w, joinPath(path, key), inner)
		} else {
			fmt.Fprintf(w, "%s = %s\n", joinPath(path, key), inner.inline())
		}
	}
}

// inline returns v as TOML on one line.
func (v *value) inline() string {
	var entries []string
	switch data := v.data.(type) {
	case *table:
		for _, key := range data.keys {
			entries = append(entries, quote.TOMLKey(key)+" = "+data.values[key].inline())
		}
		return "{ " + strings.Join(entries, ", ") + " }"
	case []*value:
		for _, element := range data {
			entries = append(entries, element.inline())
		}
		return "[" + strings.Join(entries, ", ") + "]"
	}
	return quote.TOML(v.data)
}
