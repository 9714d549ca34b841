package scenario

import (
	"fmt"
	"io"
	"io/fs"
	"path/filepath"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"hotslot/internal/quote"
	"hotslot/internal/scenario/schema"
	"hotslot/internal/scenario/threshold"
	"hotslot/internal/system/confine"
	"hotslot/sim/fault"
)

// Options override the contents of a scenario file. They correspond to command-line flags.
// The zero value of each field leaves the file's setting unchanged.
type Options struct {
	Set        []string       `json:"set"`         // path=value pairs, applied to the file and to every strategy
	Strategies []string       `json:"strategies"`  // names of the strategies to run
	Seed       *uint64        `json:"seed,string"` // first seed
	Seeds      *int           `json:"seeds"`       // number of seeds
	Duration   *time.Duration `json:"duration_ns"` // simulated time to measure
	AutoSeeds  bool           `json:"auto_seeds"`  // add seeds until every threshold is decided
	Load       float64        `json:"load"`        // factor by which to multiply the offered load
	SLO        []string       `json:"slo"`         // objectives to add to the SLO
	// like Set, but replaces only the file's shared settings; see [result.Case]
	Assume []string `json:"-"`
	// TOML with additional strategies, to which [vary] and Set do not apply
	ExtraStrategies string `json:"-"`

	// AllowExternalFiles allows traffic recordings outside the scenario's directory. They are rejected by
	// default so that an untrusted scenario cannot copy private files into a report.
	AllowExternalFiles bool `json:"allow_external_files"`

	// Uncalibrated ignores the calibration setting.
	Uncalibrated bool `json:"-"`

	// FS, if not nil, holds every file that the scenario or Set may name. Otherwise Set is trusted to name any file.
	FS fs.FS `json:"-"`
	// Recordings holds the contents of recordings that are not files, by the value of a workload's file setting.
	Recordings map[string][]byte `json:"-"`

	alignment Alignment // see [Scenario.Aligned]
	naming    *naming   // see [Scenario.NamedLike]
	// derivedSets is the number of overrides at the end of Set that [Scenario.With] has added. They affect the key
	// count of a total_size as a strategy's own settings do, because [Scenario.Derive] writes them as such.
	derivedSets int
}

// Read reads and validates a scenario file. Problems with the file's contents are
// returned together as [Errors].
func Read(path string, opts Options) (*Scenario, error) {
	if isDisguised(path) {
		return nil, Errors{
			{File: path, Msg: "this is a symbolic link to a file whose name does not end in " + Extension +
				". Rename that file, or put the scenario itself here"},
		}
	}
	data, err := readText(confine.Anywhere{}, path)
	if err != nil {
		return nil, err // already includes the path
	}
	return Parse(path, data, opts)
}

// Extension is the file name extension of scenarios.
const Extension = ".toml"

// isDisguised reports whether path is named like a scenario, but is a link to some other kind of file. A pattern such
// as *.toml would pick up a link to a secret, and an error would then quote the secret.
func isDisguised(path string) bool {
	target, err := filepath.EvalSymlinks(path)
	return err == nil && filepath.Ext(path) == Extension && filepath.Ext(target) != Extension
}

// readText returns the start of a file, which is enough for [parseValue] to tell whether it is too large.
func readText(fsys fs.FS, path string) ([]byte, error) {
	file, err := fsys.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	return io.ReadAll(io.LimitReader(file, maxFileBytes+1))
}

// Parse is like [Read] but takes the file's contents. The name appears in errors, and
// recordings are resolved relative to its directory.
func Parse(name string, data []byte, opts Options) (*Scenario, error) {
	root, err := parseValue(name, string(data))
	if err != nil {
		return nil, err
	}
	root = opts.naming.apply(root)
	s := schema.Default[Scenario]()
	s.File, s.Text, s.trees = filepath.Base(name), withUnixLineEndings(string(data)), map[string]*value{}
	s.path, s.options, s.patches = name, opts, map[string]*value{}
	extra, err := parseValue("added strategies", opts.ExtraStrategies)
	if err != nil {
		return nil, err
	}
	l := loader{
		binder:   binder{shared: &shared{recordings: newRecordings(name, opts), file: root, root: root}},
		scenario: &s,
		selected: opts.Strategies,
	}
	s.binding = l.shared
	l.alignment = opts.alignment
	l.extra = extra.at("strategy")
	s.scaled = opts.Load > 0 && opts.Load != 1
	if !opts.Uncalibrated {
		l.applyCalibration(opts)
	}
	l.applyOverrides(opts)
	s.source, s.trees[""] = root, l.root
	l.header(opts)
	l.strategies()
	for i := range s.Strategies {
		if opts.Load > 0 {
			s.Strategies[i].Settings = s.Strategies[i].Settings.ScaleLoad(opts.Load)
		}
		if s.scaled && len(l.errs) == 0 && !l.isSkipped(s.Strategies[i].Name) {
			l.checkOfferedLoad(&value{file: "--load"}, &s.Strategies[i].Settings)
		}
	}
	if l.hasTooManyErrors() || len(s.Strategies) == 0 && len(l.errs) > 0 {
		return nil, l.errs.orNil()
	}
	l.checkSuppliedRecordings()
	l.assertions()
	l.slo(opts.SLO)
	l.declare()
	l.selectStrategies(l.selected)
	if err := l.errs.orNil(); err != nil {
		return nil, err
	}
	s.Hash = l.recordings.hash([]byte(s.Text + withUnixLineEndings(s.Calibration.Text)))
	s.Inputs = inputs(l.root, opts.Load)
	return &s, nil
}

// A loader builds a Scenario from a file and command-line options.
type loader struct {
	binder
	scenario  *Scenario
	extra     *value // strategies from Options.ExtraStrategies
	overrides *value // settings from the command line, or nil
	selected  []string
	variants  map[string][]string // names of the variants that [vary] generates from each strategy
	swept     map[string][]*value // each variant's swept values; nil where the strategy overrides the sweep

	reportedSweeps []string // swept settings already reported as overridden

	stated *value // root without the overrides from [Scenario.With]
}

// isSkipped reports whether a strategy's errors should be ignored. A strategy that is
// not selected may conflict with overrides intended for the others.
func (l *loader) isSkipped(strategy string) bool {
	return l.overrides != nil && len(l.selected) > 0 && !slices.Contains(l.selected, strategy)
}

// isSetting reports whether a top-level key is one that strategies can change.
func isSetting(key string) bool {
	return slices.ContainsFunc(schema.Settings(reflect.TypeFor[Settings](), ""),
		func(s schema.Setting) bool { return s.Key == key })
}

// applyOverrides applies the command-line options on top of the file.
func (l *loader) applyOverrides(opts Options) {
	for _, set := range opts.Assume {
		l.applyOverride("basis.inputs.cases.set", set)
	}
	l.overrides = nil // Strategies apply on top of a case.
	l.scenario.shared = l.root.filter(isSetting)
	l.stated = l.root
	for i, set := range opts.Set {
		l.applyOverride("--set", set)
		if i < len(opts.Set)-opts.derivedSets {
			l.stated = l.root
		}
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

// parseOverride parses a path=value override that the given flag supplied. A value that is not
// valid TOML is treated as a string, which avoids nested quotes in the shell. An empty value is an
// error because it usually comes from an unset shell variable.
func parseOverride(flag, text string) (*value, error) {
	path, setting, ok := strings.Cut(text, "=")
	if !ok || strings.Trim(setting, " \t'\"") == "" || strings.ContainsAny(text, "\r\n") {
		return nil, fmt.Errorf("%q has no value. Use path=value, such as cluster.primaries=6", text)
	}
	patch, err := parseValue(flag, path+" = "+setting)
	if err != nil && utf8.ValidString(setting) {
		patch, err = parseValue(flag, path+" = "+quote.TOML(setting))
	}
	if err != nil {
		return nil, fmt.Errorf("%q is not a valid setting path. For example: cluster.primaries", path)
	}
	return patch, nil
}

// applyOverride applies one path=value override.
func (l *loader) applyOverride(flag, text string) {
	patch, err := parseOverride(flag, text)
	if err != nil {
		l.failFlag(flag, "%v", err)
		return
	}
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

// failFlag records an error in a command-line flag.
func (l *loader) failFlag(flag, format string, args ...any) {
	l.fail(&value{file: flag}, format, args...)
}

// nonSettingTables lists the top-level tables that are not decoded through struct
// tags.
var nonSettingTables = []string{"strategy", "assertions", "vary"}

// header decodes the top-level settings that all strategies share.
func (l *loader) header(opts Options) {
	for _, key := range []string{"strategy", "assertions"} {
		v := l.root.at(key)
		l.failIf(!isTable(v), v, "%s is not a table", schema.Describe(v.data))
	}
	isHeader := func(key string) bool {
		return !isSetting(key) && !slices.Contains(nonSettingTables, key)
	}
	l.table(l.root.filter(isHeader), l.scenario, "")
	l.catalog = l.nodeTypes()
	l.scenario.Catalog = l.catalog
	l.prices()
	l.resolveBasisNames()
	l.checkBasis()
	if s := l.scenario; s.Seeds == 0 {
		s.AutoSeeds, s.Seeds = true, MaxAutoSeeds
	}
	if opts.Seed != nil {
		l.scenario.Seed = *opts.Seed
	}
}

// maxStrategies limits the strategies of a scenario, including those that [vary] generates.
const maxStrategies = 100

// maxStrategyValues limits the values in the settings of all strategies together, because each strategy decodes
// the shared settings again.
const maxStrategyValues = 200_000

// baselineName is the name of the default strategy in a file that defines none.
const baselineName = "baseline"

// strategies builds the settings of every strategy. An error in the shared settings is
// reported once, naming the affected strategies unless it affects all of them.
func (l *loader) strategies() {
	base, patches := l.root.filter(isSetting), l.root.get("strategy")
	if len(patches.table().keys) == 0 {
		patches = l.root.with(newTable())
		patches.table().set(baselineName, l.root.with(newTable()))
	}
	if len(patches.table().keys) <= maxStrategies {
		patches = merge(l.vary(patches), l.extra)
	}
	if n := len(patches.table().keys); n > maxStrategies {
		l.fail(patches, "%d strategies exceed the limit of %d", n, maxStrategies)
		return
	}
	if !l.checkTableCounts(base) {
		return
	}
	events := len(base.get("event").table().keys)
	each := base.size() + events*events/100 // Events are checked against each other.
	if n := len(patches.table().keys); n*each+patches.size() > maxStrategyValues {
		l.fail(patches, "the settings are too large for %d strategies. Use fewer strategies, fewer events "+
			"or shorter lists", n)
		return
	}
	l.checkEmptyValues(base)
	l.countKeysOf(l.stated.filter(isSetting))
	affected := map[Error][]string{} // strategies affected by each error in the shared settings
	var common Errors                // the keys of affected, in order of discovery
	running := 0
	for _, name := range patches.table().keys {
		patch := patches.get(name)
		l.checkName(patch, name)
		l.failIf(name == threshold.Self, patch, "this name is reserved for use in thresholds. Rename the strategy")
		declared := Strategy{Name: name, Description: l.description(patch), Expect: l.expectation(patch)}
		for _, e := range l.strategy(declared, base, l.checkPatch(patch, base)) {
			if strings.HasPrefix(e.Path, "strategy.") {
				l.errs = append(l.errs, e)
				continue
			}
			if affected[e] == nil {
				common = append(common, e)
			}
			if !slices.Contains(affected[e], name) {
				affected[e] = append(affected[e], name)
			}
		}
		if !l.isSkipped(name) {
			running++
		}
		if len(l.errs)+len(common) > maxErrors {
			break
		}
	}
	for _, e := range common {
		if names := affected[e]; len(names) < running {
			e.Msg += " (strategy " + strings.Join(names, ", ") + ")"
		}
		l.errs = append(l.errs, e)
	}
}

// descriptionKey is the key with which a strategy says what it does.
const descriptionKey = "description"

// description returns the description of a strategy, on one line and without final punctuation.
func (l *loader) description(strategy *value) string {
	v := strategy.get(descriptionKey)
	if v == nil {
		return ""
	}
	words, ok := v.data.(string)
	l.failIf(!ok, v, `write an instruction in quotes, such as "add three shards"`)
	return strings.TrimRight(strings.Join(strings.Fields(words), " "), ".!?")
}

// strategy merges base, patch and the command-line overrides into the settings of s, adds s to the
// scenario, and returns its errors.
func (l *loader) strategy(s Strategy, base, patch *value) Errors {
	name := s.Name
	tree := merge(base, patch)
	if l.overrides != nil {
		tree = merge(tree, l.overrides)
		if added := l.extra.get(name); added != nil {
			tree = merge(tree, added)
		} else if !l.isSkipped(name) {
			l.checkOverrides(name, patch, tree, "")
		}
	}
	l.scenario.patches[name] = patch
	if l.overrides != nil {
		l.scenario.patches[name] = merge(patch, l.overrides)
	}
	own := binder{shared: l.shared}
	if !own.checkTableCounts(tree) {
		return own.errs
	}
	expanded := dropResets(own.expandApplications(tree))
	tree = dropResets(tree)
	l.scenario.trees[name] = expanded
	changes, replaced := appliedChanges(patch, tree, ""), map[string]any{}
	for _, old := range appliedChanges(base, base, "") {
		if slices.ContainsFunc(changes, func(c Change) bool { return c.Path == old.Path }) {
			replaced[old.Path] = old.Value
		}
	}
	settings := own.settings(expanded)
	for i := range settings.Workloads {
		w := &settings.Workloads[i]
		w.IsAdded = patch.has("workload."+w.Name) && !base.has("workload."+w.Name) &&
			!mayBeRecorded(w.Name, base.get("workload"))
		table := w.Name
		if a := settings.ApplicationOf(w.Name); a != nil {
			table = a.Name
		}
		w.IsUnpaired = slices.Contains(l.alignment.Unpaired, table)
	}
	s.Changes, s.Replaced = changes, replaced
	s.Settings = settings
	l.scenario.Strategies = append(l.scenario.Strategies, s)
	if l.isSkipped(name) {
		return nil
	}
	return own.errs
}

// settings decodes and validates one strategy's settings.
func (b *binder) settings(tree *value) Settings {
	s := schema.Default[Settings]()
	s.Applications = b.applications
	tree = b.inheritWorkloads(tree)
	b.table(tree, &s, "")
	if b.hasTooManyErrors() {
		return s
	}
	expandZoneLatencies(tree.at("network"), &s)
	s.Cluster.normalize()
	if len(s.Client.Zones) == 0 && !b.hasErrors(tree.at("cluster.zones")) {
		for zone := range s.Cluster.Zones {
			s.Client.Zones = append(s.Client.Zones, zone)
		}
	}
	s.Cluster.release, _ = tree.at("cluster.version").data.(string)
	b.applyNodeType(tree, &s)
	b.applyMemoryLimit(tree, &s)
	b.applyPrices(tree, &s)
	b.applyPortions(tree.at("workload"), &s)
	for i := range s.Workloads {
		w := &s.Workloads[i]
		// A queue acknowledges every write before it is sent, so none can wait for a backup.
		if grids[s.Cluster.Kind].syncs && w.QueueRate == 0 && !tree.has("workload."+w.Name+".wait_replicas") {
			w.WaitReplicas = s.Cluster.Replicas.Max()
		}
	}
	for i := range s.Events {
		e := &s.Events[i]
		t := tree.at("event").at(e.Name)
		if e.Restarts() && !t.has("keep_data") {
			// a clean shutdown saves a snapshot if save points are set; a crash does not
			e.KeepData = s.Node.AppendOnly || s.Node.Save != "" && e.Do.Has(fault.ShutsDown)
		}
		if s.Cluster.Kind == KindStandalone && !t.has("handover") {
			e.Handover = false
		}
	}
	b.check(tree, &s)
	s.random = b.randomDurations(tree)
	if s.HoldPeak {
		s = s.AtPeak()
	}
	if s.Load != 1 {
		s = s.ScaleLoad(s.Load)
	}
	b.checkOfferedLoad(tree.at("duration"), &s)
	return s
}

// selectStrategies keeps only the named strategies, in file order, and drops the
// thresholds that involve any other strategy.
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
	dropped := func(t threshold.Threshold) bool {
		return !slices.Contains(names, t.Strategy) ||
			t.Reference != nil && !slices.Contains(names, t.Reference.Strategy)
	}
	s.Assertions, s.SLO = slices.DeleteFunc(s.Assertions, dropped), slices.DeleteFunc(s.SLO, dropped)
}
