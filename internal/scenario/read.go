package scenario

import (
	"cmp"
	"io"
	"io/fs"
	"maps"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"time"

	"hotslot/internal/patch"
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

	// AllowExternalFiles allows traffic recordings outside the scenario's directory. They are rejected by
	// default so that an untrusted scenario cannot copy private files into a report.
	AllowExternalFiles bool `json:"allow_external_files"`

	// Uncalibrated ignores the calibration setting.
	Uncalibrated bool `json:"-"`
	// Compared rejects measured_cpu, in a scenario that is to be compared with another version of itself.
	Compared bool `json:"-"`

	// FS, if not nil, holds every file that the scenario or Set may name. Otherwise Set is trusted to name any file.
	FS fs.FS `json:"-"`
	// NamedFiles, if not nil, holds the files that the scenario may name. Unlike FS, it leaves Set trusted.
	NamedFiles fs.FS `json:"-"`
	// Recordings holds the contents of recordings that are not files, by the value of a workload's file setting.
	Recordings map[string][]byte `json:"-"`
}

// forFiles returns the options of o that say where the files of a scenario are.
func (o Options) forFiles() Options {
	return Options{
		AllowExternalFiles: o.AllowExternalFiles, FS: o.FS, NamedFiles: o.NamedFiles, Recordings: o.Recordings,
	}
}

// Read reads and validates a scenario file. Problems with the file's contents are
// returned together as [Errors].
func Read(path string, opts Options) (*Scenario, error) { return ReadAs(path, path, opts) }

// ReadAs is like [Read], but treats the file at path as if it had the given name. See [Parse].
func ReadAs(name, path string, opts Options) (*Scenario, error) {
	if isDisguised(name, path) {
		return nil, Errors{
			{File: name, Msg: "this is a symbolic link to a file whose name does not end in " + Extension +
				". Rename that file, or put the scenario itself here"},
		}
	}
	data, err := readText(confine.Anywhere{}, path)
	if err != nil {
		return nil, err // already includes the path
	}
	return Parse(name, data, opts)
}

// Extension is the file name extension of scenarios.
const Extension = ".toml"

// isDisguised reports whether name is that of a scenario, but path leads to some other kind of file. A pattern such
// as *.toml would pick up a link to a secret, and an error would then quote the secret.
func isDisguised(name, path string) bool {
	target, err := filepath.EvalSymlinks(path)
	return err == nil && filepath.Ext(name) == Extension && filepath.Ext(target) != Extension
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
	return input{path: name, text: withUnixLineEndings(string(data)), root: root, options: opts}.load(nil)
}

// An input is everything that a scenario is loaded from.
type input struct {
	path    string // the name that Parse was given
	text    string
	root    *value // the parsed text
	options Options
	variant Variant

	minDuration time.Duration // see [Scenario.Extended]
	minSeeds    int           // see [Scenario.SettledLike]
	isFitted    bool          // root has the speed from [Scenario.WithFittedSpeed]
}

// load builds the scenario. If earlier is not nil, it is from another load of the same file, and saves reading
// the recordings again.
func (in input) load(earlier *shared) (*Scenario, error) {
	opts := in.options
	s := schema.Default[Scenario]()
	s.File, s.Text, s.input = filepath.Base(in.path), in.text, in
	s.trees = map[string]*value{}
	l := loader{binder: binder{shared: in.newShared(earlier)}, scenario: &s, selected: opts.Strategies}
	s.binding = l.shared
	s.scaled = opts.Load > 0 && opts.Load != 1
	if !opts.Uncalibrated {
		l.applyCalibration(opts)
	}
	l.applyOverrides(opts)
	s.trees[""] = l.root
	l.header(opts)
	s.Seeds = max(s.Seeds, in.minSeeds)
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
	if len(l.errs) == 0 {
		l.extendDurations(in.minDuration)
	}
	if in.variant.Name == "" { // These are about the file's own strategies.
		l.checkSuppliedRecordings()
		l.assertions()
	}
	if !in.variant.WithoutSLO {
		l.slo(opts.SLO)
	}
	if len(l.errs) == 0 {
		l.chooseKeys()
	}
	l.selectStrategies(l.selected)
	if err := l.errs.orNil(); err != nil {
		return nil, err
	}
	for i := range s.Strategies {
		in.variant.Abridgment.apply(&s.Strategies[i].Settings)
	}
	s.Hash = l.recordings.hash([]byte(s.Text + withUnixLineEndings(s.Calibration.Text)))
	s.Inputs = inputs(l.root, opts.Load)
	return &s, nil
}

// newShared returns the state of a load. It copies the caches of an earlier one, which others may be reading.
func (in *input) newShared(earlier *shared) *shared {
	s := &shared{file: in.root, root: in.root, needsAllKeys: in.variant.AllKeys}
	if a := in.variant.Alignment; a != nil {
		s.alignment = *a
	}
	if earlier == nil {
		s.recordings = newRecordings(in.path, in.options)
		return s
	}
	s.recordings = earlier.recordings.clone()
	s.standIns.names = earlier.standIns.known()
	return s
}

// A loader builds a Scenario from a file and command-line options.
type loader struct {
	binder
	scenario  *Scenario
	overrides *value // settings from the command line, or nil
	selected  []string
	variants  map[string][]string // names of the variants that [vary] generates from each strategy
	swept     map[string][]*value // each variant's swept values; nil where the strategy overrides the sweep

	reportedSweeps []string // swept settings already reported as overridden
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
	l.applyPatch("basis.inputs.cases.set", l.scenario.input.variant.Shared)
	l.overrides = nil // Strategies apply on top of the shared settings.
	l.scenario.shared = l.root.filter(isSetting)
	for _, set := range opts.Set {
		if c, err := patch.Parse(set); err != nil {
			l.failFlag("--set", "%v", err)
		} else {
			l.applyPatch("--set", patch.Patch{c})
		}
	}
	if opts.Seeds != nil {
		l.applyPatch("--seeds", patch.Set("seeds", *opts.Seeds))
	}
	if opts.AutoSeeds {
		l.applyPatch("--seeds", patch.Set("seeds", "auto"))
	}
	if opts.Duration != nil {
		l.applyPatch("--duration", patch.Set("duration", *opts.Duration))
	}
}

// applyPatch applies p, which the given flag supplied, to the file and to every strategy.
func (l *loader) applyPatch(flag string, p patch.Patch) {
	if len(p) == 0 {
		return
	}
	changes, err := treeOf(flag, p)
	if err != nil {
		l.failFlag(flag, "%v", err)
		return
	}
	for _, key := range []string{"workload", "strategy"} {
		if changes.has(key) {
			changes.table().set(key, l.keepKnownNames(changes.get(key), l.root.get(key), key))
		}
	}
	l.root = l.mergeIntoFile(changes)
	settings := changes.filter(isSetting)
	if l.overrides != nil {
		settings = merge(l.overrides, settings)
	}
	l.overrides = settings
}

// mergeIntoFile returns l.root with the changes. A shared setting that they reset is left out, as in a file that
// does not set it.
func (l *loader) mergeIntoFile(changes *value) *value {
	root := merge(l.root, changes)
	for _, c := range changes.leaves() {
		keys := c.Path.Keys()
		v := changes.descend(keys)
		if v == nil || !isReset(v) || slices.Contains(nonSettingTables, keys[0]) {
			continue
		}
		tables := append(slices.Collect(maps.Values(l.root.get("strategy").table().values)), l.root, l.root.get("vary"))
		l.failIf(!slices.ContainsFunc(tables, func(t *value) bool { return t.descend(keys) != nil }), v,
			"the scenario does not set this, so there is nothing to reset. Check the name")
		root = root.without(keys)
	}
	return root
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
	l.checkEmptyValues(l.root.get("prices"))
	l.checkEmptyValues(l.root.get("node_types"))
	l.table(l.root.filter(isHeader), l.scenario, "")
	l.catalog = l.nodeTypes()
	l.scenario.Catalog = l.catalog
	l.prices()
	l.resolveBasisNames()
	l.checkBasis()
	l.checkMeasuredCPU(opts)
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

// strategies builds the settings of every strategy, unless they would be too large.
func (l *loader) strategies() {
	base, patches := l.root.filter(isSetting), l.root.get("strategy")
	if len(patches.table().keys) == 0 {
		patches = l.root.with(newTable())
		patches.table().set(baselineName, l.root.with(newTable()))
	}
	if len(patches.table().keys) <= maxStrategies {
		patches = l.vary(patches)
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
	l.countKeysOf(base)
	l.readTTLs(base)
	l.declare(patches.table().keys)
	l.scenario.tables, l.scenario.overrides = patches, l.overrides
	if l.scenario.input.variant.Name != "" {
		l.variant(base, patches)
	} else {
		l.eachStrategy(base, patches)
	}
}

// variant builds the only strategy of a [Variant], given the shared settings and the tables of the file's strategies.
func (l *loader) variant(base, patches *value) {
	v := &l.scenario.input.variant
	l.selected = nil
	own := base.with(newTable())
	if v.Base != "" {
		l.failOnError(&value{file: "--strategy"}, schema.CheckChoice("strategy", v.Base, patches.table().keys))
		own = cmp.Or(patches.get(v.Base), own)
	}
	changes, err := treeOf(PatchSource, v.Patch)
	l.failOnError(&value{file: PatchSource}, err)
	if len(l.errs) > 0 {
		return
	}
	declared := Strategy{Name: v.Name}
	if v.Name == v.Base {
		declared = l.declaration(v.Name, own)
	}
	own = l.checkPatch(own, base)
	changes = l.checkPatch(changes, merge(base, own))
	tree := merge(l.scenario.withOverrides(merge(base, own)), changes)
	l.errs = append(l.errs, l.strategy(declared, base, merge(own, changes), tree)...)
}

// withOverrides returns v with the settings from the command line.
func (s *Scenario) withOverrides(v *value) *value {
	if s.overrides == nil {
		return v
	}
	return merge(v, s.overrides)
}

// eachStrategy builds the strategies of the file. An error in the shared settings is
// reported once, naming the affected strategies unless it affects all of them.
func (l *loader) eachStrategy(base, patches *value) {
	affected := map[Error][]string{} // strategies affected by each error in the shared settings
	var common Errors                // the keys of affected, in order of discovery
	running := 0
	for _, name := range patches.table().keys {
		own := patches.get(name)
		l.checkName(own, name)
		l.failIf(name == threshold.Self, own, "this name is reserved for use in thresholds. Rename the strategy")
		declared := l.declaration(name, own)
		own = l.checkPatch(own, base)
		tree := l.scenario.withOverrides(merge(base, own))
		if l.overrides != nil && !l.isSkipped(name) {
			l.checkOverrides(name, own, tree, "")
		}
		for _, e := range l.strategy(declared, base, own, tree) {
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

// declaration returns a strategy with what its table says besides settings.
func (l *loader) declaration(name string, own *value) Strategy {
	return Strategy{Name: name, Description: l.description(own), Expect: l.expectation(own), Month: l.month(own)}
}

// monthKey is the key with which a strategy says when a capacity review starts it.
const monthKey = "month"

// MostMonths is the longest period of a capacity review.
const MostMonths = 120

// month returns [Strategy.Month].
func (l *loader) month(strategy *value) int {
	v := strategy.get(monthKey)
	if v == nil || v.data == "" {
		return 0
	}
	n, ok := v.data.(int64)
	l.failIf(!ok || n < 1 || n > MostMonths, v, "write a whole number from 1 to %d, such as 4", MostMonths)
	return int(n)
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

// strategy decodes tree into the settings of s, adds s to the scenario, and returns its errors. The tree is the
// result of applying the strategy's table and the command line to base.
func (l *loader) strategy(s Strategy, base, table, tree *value) Errors {
	name := s.Name
	own := binder{shared: l.shared}
	if !own.checkTableCounts(tree) {
		return own.errs
	}
	expanded := dropResets(own.expandApplications(tree))
	tree = dropResets(tree)
	l.scenario.trees[name] = expanded
	changes, replaced := appliedChanges(table, tree, ""), map[string]any{}
	for _, old := range appliedChanges(base, base, "") {
		if changes.Get(old.Path) != nil {
			replaced[string(old.Path)] = old.Value
		}
	}
	settings := own.settings(expanded)
	for i := range settings.Workloads {
		w := &settings.Workloads[i]
		w.IsAdded = table.has("workload."+w.Name) && !base.has("workload."+w.Name) &&
			!mayBeRecorded(w.Name, base.get("workload"))
		written := w.Name
		if a := settings.ApplicationOf(w.Name); a != nil {
			written = a.Name
		}
		w.IsUnpaired = slices.Contains(l.alignment.Unpaired, written)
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
	b.deployment = b.profileDeployment(tree)
	b.table(tree, &s, "")
	if b.hasTooManyErrors() {
		return s
	}
	s.Client.UsesEndpoint = b.deployment == managed
	b.expandZoneLatencies(tree, &s)
	s.Proxy.UsesZoneLatency = s.Proxy.Pods > 0 && s.Cluster.Zones > 1 && !tree.has("proxy.latency")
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
	b.numberProcesses(tree.at("workload"), &s)
	for i := range s.Workloads {
		w := &s.Workloads[i]
		w.FormerTTL = w.TTL
		if ttl, ok := b.ttls[w.Name]; ok && !b.needsAllKeys {
			w.FormerTTL = ttl
		}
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
