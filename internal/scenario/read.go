package scenario

import (
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"hotslot/internal/quote"
	"hotslot/internal/scenario/schema"
	"hotslot/sim/fault"
)

// Options override the contents of a scenario file. They correspond to command-line flags.
// The zero value of each field leaves the file's setting unchanged.
type Options struct {
	Set             []string       `json:"set"`         // path=value pairs, applied to the file and to every strategy
	Strategies      []string       `json:"strategies"`  // names of the strategies to run
	Seed            *uint64        `json:"seed,string"` // first seed
	Seeds           *int           `json:"seeds"`       // number of seeds
	Duration        *time.Duration `json:"duration_ns"` // simulated time to measure
	AutoSeeds       bool           `json:"auto_seeds"`  // add seeds until every threshold is decided
	Load            float64        `json:"load"`        // factor by which to multiply the offered load
	SLO             []string       `json:"-"`           // limits to add to capacity.slo
	ExtraStrategies string         `json:"-"`           // TOML with additional strategies, to which [vary] and Set do not apply

	// AllowExternalFiles allows traffic recordings outside the scenario's directory. They are rejected by
	// default so that an untrusted scenario cannot copy private files into a report.
	AllowExternalFiles bool `json:"allow_external_files"`

	// FS, if not nil, holds the recordings in place of the local file system.
	FS fs.FS `json:"-"`
}

// Read reads and checks a scenario file. An error in its content is of type Errors and has all mistakes.
func Read(path string, opts Options) (*Scenario, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err // which names the file
	}
	defer file.Close()
	data, err := io.ReadAll(io.LimitReader(file, maxFileBytes+1)) // one more, which Parse refuses
	if err != nil {
		return nil, err
	}
	return Parse(path, data, opts)
}

// Parse is Read for a file's content. Errors have the name, and the scenario its last part.
func Parse(name string, data []byte, opts Options) (*Scenario, error) {
	root, err := parseValue(name, string(data))
	if err != nil {
		return nil, err
	}
	s := schema.Default[Scenario]()
	s.File, s.Text = filepath.Base(name), string(data)
	extra, err := parseValue("added strategies", opts.ExtraStrategies)
	if err != nil {
		return nil, err
	}
	l := loader{binder: binder{recordings: newRecordings(name, opts)}, scenario: &s, root: root, selected: opts.Strategies}
	l.applyAliases(root, nil)
	l.applyAliases(extra, nil)
	l.extra = extra.at("strategy")
	s.scaled = opts.Load > 0 && opts.Load != 1
	l.applyOverrides(opts)
	l.header(opts)
	l.strategies()
	for i := range s.Strategies {
		if opts.Load > 0 {
			s.Strategies[i].Settings = s.Strategies[i].Settings.ScaleLoad(opts.Load)
		}
	}
	l.thresholds()
	l.limits(opts.SLO)
	l.declare()
	l.selectStrategies(l.selected)
	if err := l.errs.orNil(); err != nil {
		return nil, err
	}
	s.Hash = l.recordings.hash(data)
	return &s, nil
}

// A loader makes a scenario of a file and the command line.
type loader struct {
	binder
	scenario  *Scenario
	root      *value
	extra     *value // strategies beside those of the file
	overrides *value // settings of the command line; nil: none
	selected  []string
	variants  map[string][]string // by strategy: what [vary] makes of it
	swept     map[string][]*value // by variant: its value in each sweep; nil if it has its own

	reportedSweeps []string // swept settings already reported as overridden
}

// isSkipped reports whether mistakes of a strategy do not matter: it does not run, and may not fit what the command line
// sets for others.
func (l *loader) isSkipped(strategy string) bool {
	return l.overrides != nil && len(l.selected) > 0 && !slices.Contains(l.selected, strategy)
}

// isSetting reports whether a key at the top of a file is a setting, which strategies can change.
func isSetting(key string) bool {
	return slices.ContainsFunc(schema.Settings(reflect.TypeFor[Settings](), ""),
		func(s schema.Setting) bool { return s.Key == key })
}

// applyOverrides puts the values of the command line over those of the file.
func (l *loader) applyOverrides(opts Options) {
	for _, set := range opts.Set {
		l.applyOverride("--set", set)
	}
	if opts.Seeds != nil {
		l.applyOverride("--seeds", "seeds="+strconv.Itoa(*opts.Seeds))
	}
	if opts.AutoSeeds {
		l.applyOverride("--seeds", "seeds=auto")
	}
	if opts.Duration != nil {
		l.applyOverride("--duration", "duration="+opts.Duration.String())
	}
}

// applyOverride puts one path=value over the file's. A value that is not TOML is text, so that no shell needs two kinds of
// quotes. No value at all is a mistake, such as a variable of the shell that is not set.
func (l *loader) applyOverride(flag, text string) {
	path, setting, ok := strings.Cut(text, "=")
	if !ok || strings.Trim(setting, " \t'\"") == "" || strings.ContainsAny(text, "\r\n") {
		l.failFlag(flag, "%q has no value. Write one such as cluster.primaries=6", text)
		return
	}
	patch, err := parseValue(flag, path+" = "+setting)
	if err != nil && utf8.ValidString(setting) {
		patch, err = parseValue(flag, path+" = "+quote.TOML(setting))
	}
	if err != nil {
		l.failFlag(flag, "%q is not a setting. Write one such as cluster.primaries", path)
		return
	}
	l.applyAliases(patch, nil)
	for _, key := range []string{"workload", "strategy"} {
		if patch.has(key) {
			patch.table().set(key, l.keepKnownNames(patch.get(key), l.root.get(key), key))
		}
	}
	l.root = merge(l.root, patch)
	settings := patch.filter(isSetting)
	if l.overrides != nil {
		settings = merge(l.overrides, settings)
	}
	l.overrides = settings
}

// failFlag notes a mistake in a flag.
func (l *loader) failFlag(flag, format string, args ...any) {
	l.fail(&value{file: flag}, format, args...)
}

// nonSettingTables are the tables at the top of a file that are no settings.
var nonSettingTables = []string{"strategy", "thresholds", "vary"}

// header reads what all strategies share.
func (l *loader) header(opts Options) {
	for _, key := range []string{"strategy", "thresholds"} {
		v := l.root.at(key)
		l.failIf(!isTable(v), v, "%s is not a table", schema.Describe(v.data))
	}
	l.table(l.root.filter(func(key string) bool { return !isSetting(key) && !slices.Contains(nonSettingTables, key) }),
		l.scenario, "")
	l.prices()
	if s := l.scenario; s.Seeds == 0 {
		s.AutoSeeds, s.Seeds = true, MaxAutoSeeds
	}
	if opts.Seed != nil {
		l.scenario.Seed = *opts.Seed
	}
}

// Limits of a scenario.
const (
	maxStrategies = 100
	maxErrors     = 1000 // after which no further strategy is read
)

// baselineName is the strategy of a file that has none.
const baselineName = "baseline"

// strategies reads the settings as each strategy has them.
func (l *loader) strategies() {
	base, patches := l.root.filter(isSetting), l.root.get("strategy")
	if len(patches.table().keys) == 0 {
		patches = l.root.with(newTable())
		patches.table().set(baselineName, l.root.with(newTable()))
	}
	patches = merge(l.vary(patches), l.extra)
	if n := len(patches.table().keys); n > maxStrategies {
		l.fail(patches, "%d strategies exceed the limit of %d", n, maxStrategies)
		return
	}
	affected := map[Error][]string{} // strategies that have a mistake outside of their own lines
	var shared Errors                // these mistakes, in their order
	running := 0
	for _, name := range patches.table().keys {
		patch := patches.get(name)
		l.checkName(patch, name)
		l.failIf(name == selfName, patch, "thresholds use this name for the strategy itself. Rename it")
		for _, e := range l.strategy(name, base, l.checkPatch(patch, base)) {
			if strings.HasPrefix(e.Path, "strategy.") {
				l.errs = append(l.errs, e)
				continue
			}
			if affected[e] == nil {
				shared = append(shared, e)
			}
			if !slices.Contains(affected[e], name) {
				affected[e] = append(affected[e], name)
			}
		}
		if !l.isSkipped(name) {
			running++
		}
		if len(l.errs)+len(shared) > maxErrors {
			break
		}
	}
	for _, e := range shared {
		if names := affected[e]; len(names) < running {
			e.Msg += " (strategy " + strings.Join(names, ", ") + ")"
		}
		l.errs = append(l.errs, e)
	}
}

// strategy adds a strategy: the base with its patch, and with what the command line sets. It returns the mistakes.
func (l *loader) strategy(name string, base, patch *value) Errors {
	tree := merge(base, patch)
	if l.overrides != nil {
		tree = merge(tree, l.overrides)
		if added := l.extra.get(name); added != nil {
			tree = merge(tree, added)
		} else if !l.isSkipped(name) {
			l.checkOverrides(name, patch, tree, "")
		}
	}
	tree = dropResets(tree)
	l.applyTriggerAliases(tree.get("event"))
	own := binder{recordings: l.recordings}
	l.scenario.Strategies = append(l.scenario.Strategies,
		Strategy{Name: name, Changes: appliedChanges(patch, tree, ""), Settings: own.settings(tree)})
	if l.isSkipped(name) {
		return nil
	}
	return own.errs
}

// settings reads and checks the settings of a strategy.
func (b *binder) settings(tree *value) Settings {
	s := schema.Default[Settings]()
	b.table(tree, &s, "")
	expandZoneLatencies(tree.at("network"), &s)
	s.Cluster.normalize()
	for i := range s.Workloads {
		if w := &s.Workloads[i]; grids[s.Cluster.Kind].syncs && !tree.has("workload."+w.Name+".wait_replicas") {
			w.WaitReplicas = s.Cluster.Replicas.Max()
		}
	}
	for i := range s.Events { // a shutdown writes a snapshot if there are save points; a crash does not
		if e := &s.Events[i]; e.Restarts() && !tree.at("event").at(e.Name).has("keep_data") {
			e.KeepData = s.Node.AppendOnly || s.Node.Save != "" && e.Do == fault.DoRestart
		}
	}
	b.check(tree, &s)
	s.random = b.randomDurations(tree)
	return s
}

// selectStrategies keeps the named strategies, in the order of the file, and the thresholds that need no others.
func (l *loader) selectStrategies(names []string) {
	if len(names) == 0 {
		return
	}
	s := l.scenario
	var known []string
	for i := range s.Strategies {
		known = append(known, s.Strategies[i].Name)
	}
	for _, name := range names {
		l.failOnError(&value{file: "--strategy"}, schema.CheckChoice("strategy", name, known))
	}
	s.Strategies = slices.DeleteFunc(s.Strategies, func(st Strategy) bool { return !slices.Contains(names, st.Name) })
	dropped := func(t Threshold) bool {
		return !slices.Contains(names, t.Strategy) ||
			t.Reference != nil && !slices.Contains(names, t.Reference.Strategy)
	}
	s.Thresholds, s.Limits = slices.DeleteFunc(s.Thresholds, dropped), slices.DeleteFunc(s.Limits, dropped)
}
