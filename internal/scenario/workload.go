package scenario

import (
	"cmp"
	"errors"
	"math"
	"reflect"
	"slices"
	"strings"

	"hotslot/internal/scenario/schema"
	"hotslot/internal/tomlindex"
	"hotslot/sim"
	"hotslot/sim/client"
	"hotslot/sim/fault"
	"hotslot/sim/keyspace"
	"hotslot/sim/wire"
	"hotslot/workloads"
	"hotslot/workloads/keypattern"
)

// Workload size limits.
const (
	maxWorkloads = 32
	maxKeys      = 200_000_000
	maxKeysPerOp = math.MaxUint16
	// maxCollectionBytes keeps a collection and its key within a message's 32-bit size
	// field.
	maxCollectionBytes = 4<<30 - 1<<10
)

// A workloadTable holds the settings of a [workload.NAME] table.
type workloadTable struct {
	Workload
	Preset string `toml:"preset" list:"presets" about:"predefined workload, such as a YCSB workload; an alternative to kind"`
}

// workloadSettings returns the settings of a [workload.NAME] table, with the defaults and ranges of
// the given kind. It includes those that the kind does not accept.
func workloadSettings(kind workloads.Kind) []schema.Setting {
	return schema.Settings(reflect.TypeFor[workloadTable](), string(kind))
}

// workloadKinds returns the names of the kinds of workload that accept a setting.
func workloadKinds(setting string) (names []string) {
	for _, k := range workloads.Kinds() {
		if k.Name.Accepts(setting) {
			names = append(names, string(k.Name))
		}
	}
	return names
}

// workloads decodes each workload on top of the defaults for its kind.
func (b *binder) workloads(v *value, all *[]Workload) {
	b.failIf(!isTable(v), v, "%s is not a table. Define each one as [workload.NAME]", schema.Describe(v.data))
	if !checkNamedTables[workloadTable](b, v) {
		return
	}
	for _, name := range v.table().keys {
		*all = append(*all, b.workload(name, v.get(name)))
	}
}

// StatesEarlierData reports whether the settings of w decide the size of the collections from before its recording.
// Their length is not enough if the recording overrules a stated value_size.
func (w *Workload) StatesEarlierData() bool {
	isOverruled := w.StatesValueSize && w.Recording.HasElementsBelow(uint32(w.ValueSize))
	return w.StoredSize > 0 || w.Elements > 0 && !isOverruled
}

func (b *binder) workload(name string, v *value) Workload {
	t := v.table()
	preset, _ := workloads.LookupPreset(t.text("preset"))
	kindName := cmp.Or(t.text("kind"), string(preset.Spec.Kind))
	kind := workloads.Kind(kindName)
	w := schema.DefaultFor[workloadTable](kindName)
	w.Name = name
	w.StatesSize = slices.ContainsFunc(
		[]string{"preset", "value_size", "value_sizes", "stored_size", "elements"},
		v.has,
	)
	w.StatesValueSize = v.has("value_size")
	if w.StatesValueSize {
		preset.Spec.ValueSizes = nil
	}
	if preset.Name != "" {
		w.applyPreset(&preset.Spec)
	}
	if list, ok := v.at("keys").data.([]*value); ok && t.values["keys"] != nil {
		b.bind(t.values["keys"], &w.KeyList)
		w.KeyPattern, w.Count = "", len(list) // the list replaces a preset's pattern
	}
	b.failIf(slices.Contains(keyspace.Types(), kindName), v.at("kind"),
		`%s is a value type, not a workload kind. Set kind = "keys", type = %q and elements = 1000, for example`,
		kind, kind)
	if !kind.IsValid() {
		_, isPreset := workloads.LookupPreset(kindName)
		b.failIf(isPreset, v.at("kind"), `%s is a preset, not a workload kind. Set preset = %q instead`, kind, kind)
	}
	if fields := v.get("fields"); fields != nil {
		n, ok := fields.data.(int64)
		b.failIf(ok, fields, "%d is not a list of names. To give each key that many fields, set elements = %d", n, n)
	}
	b.table(v.filter(func(key string) bool {
		other := kind.IsValid() && !kind.Accepts(key) && workloadKinds(key) != nil
		b.failIf(other && key == "rate" && kind.Accepts("rate_limit"), v.get(key),
			"does not apply to kind %q. To slow it down, set rate_limit", kind)
		b.failIf(other, v.get(key), "does not apply to kind %q. Remove it", kind)
		return !other && (key != "keys" || w.KeyList == nil)
	}), &w, kindName)
	if kind.Accepts("mix") && w.Mix == nil {
		w.Mix = []workloads.Share{{Command: "get", Share: 1}}
	}
	b.pinKeys(v.at("slots"), &w.Workload)
	w.renameKeys(b.alignment.Renames)
	return w.Workload
}

// applyPreset copies the keys, value sizes and commands from preset.
func (w *Workload) applyPreset(preset *workloads.Spec) {
	w.Kind = preset.Kind
	w.KeyPattern = preset.KeyPattern
	w.Count = preset.Count
	w.Popularity = preset.Popularity
	w.ValueSizes = preset.ValueSizes
	if w.ValueSizes == nil {
		w.ValueSize = preset.ValueSize
	}
	w.Command, w.Size, w.Order, w.Mix = preset.Command, preset.Size, preset.Order, preset.Mix
	w.Protocol = preset.Protocol
	w.Consumers = preset.Consumers
	w.BlockTimeout = preset.BlockTimeout
}

// checkWorkloads rejects workloads that are inconsistent with themselves, each other
// or the cluster.
func (b *binder) checkWorkloads(tree *value, s *Settings) {
	all, n := tree.at("workload"), len(s.Workloads)
	isEmpty := n == 0 && isTable(all) && len(b.root.get("workload").table().keys) == 0
	b.failIf(isEmpty && !tree.has("event") && !tree.has("cluster.gossip"), all,
		"no workload. Add a table [workload.NAME], or set cluster.gossip = true to simulate an idle cluster")
	b.failIf(n > maxWorkloads, all, "%d workloads exceed the limit of %d", n, maxWorkloads)
	inferQueueTypes(s.Workloads)
	inferCollections(s.Workloads, s.Cluster.Gossip)
	for i := range s.Workloads {
		w := &s.Workloads[i]
		t := all.get(w.Name)
		b.checkName(t, w.Name)
		if !isTable(t) || !w.Kind.IsValid() {
			b.failIf(isTable(t) && w.Kind == "", t,
				"kind is missing. Available: %s", strings.Join(workloadKinds("kind"), ", "))
			continue
		}
		b.checkValues(t, w)
		b.checkKind(t, w)
		if w.Kind.Accepts("rate") {
			b.checkLoad(t, w)
		}
		if w.Kind.Info().Periodic {
			b.checkJob(t, w, s)
		}
		if w.Kind.Accepts("keys") {
			b.checkKeys(t, w)
			b.checkOperation(t, w)
		}
		b.checkServerHasCommands(t, w, &s.Cluster)
		b.checkConsumers(t, w, s)
		b.checkReads(t, w, s)
		b.checkWrites(t, w, s)
		b.checkSubscribers(t, w, s)
		inheritsErrors := w.PartOf != "" && b.hasErrors(all.at(w.PartOf))
		unreadable := w.Kind.Accepts("file") && w.Recording == nil
		if !b.hasErrors(t) && !inheritsErrors && !unreadable {
			// package workloads does the remaining checks
			if err := cmp.Or(w.Validate(), w.ValidateTags(s.Cluster.Primaries)); err != nil {
				b.fail(t, "%s", strings.ReplaceAll(err.Error(), "\n", "; "))
			}
		}
		for j := range s.Workloads[:i] {
			other := &s.Workloads[j]
			b.failIf((w.Resizes() || other.Resizes()) && w.sameKeys(other) &&
				(w.Type != other.Type || w.Elements != other.Elements || w.Resizes() != other.Resizes()), t,
				"%s has the same keys, but a different type or number of elements. Make them match", other.Name)
		}
	}
}

// checkKind reports the settings that w's kind requires or objects to. A preset can provide a
// required setting.
func (b *binder) checkKind(t *value, w *Workload) {
	fields := reflect.ValueOf(workloadTable{Workload: *w})
	required := w.Kind.Info().Required
	for _, s := range workloadSettings(w.Kind) {
		if required[s.Key] != "" && fields.FieldByIndex(s.Field.Index).IsZero() {
			b.require(t, s.Key, required[s.Key])
		}
	}
	if err, ok := errors.AsType[*workloads.SettingError](w.Validate()); ok {
		b.fail(t.at(err.Setting), "%s", err.Msg)
	}
}

// checkName rejects a name that could not be used in a threshold.
func (b *binder) checkName(t *value, name string) {
	b.failIf(!isName(name), t, `%q is not a valid name. Use only letters, digits, "-" and "_"`, name)
}

// checkValues validates the settings that describe a workload's values.
func (b *binder) checkValues(t *value, w *Workload) {
	b.failIf(t.has("value_size") && t.has("value_sizes"), t.at("value_sizes"),
		"value_size is also set. Remove one of the two")
	b.failIf(float64(w.Elements)*float64(w.ValueSize) > maxCollectionBytes, t.at("elements"),
		"%d elements of %d bytes exceed the limit of 4 GiB. Note that value_size is per element",
		w.Elements, w.ValueSize)
	b.failIf(w.Prefill != nil && *w.Prefill > 0 && w.Resizes() && w.Elements == 0, t.at("prefill"),
		"an empty %s cannot be prefilled. Set elements = 1000, for example", w.Type)
	mayGrow := w.collectionType() != "" || w.Kind == workloads.KindRecorded || w.runs(wire.Command.Appends)
	b.failIf(t.has("grows") && !mayGrow, t.at("grows"),
		`applies only to a collection. Set type = "hash", for example, or remove it`)
}

// Settings that apply only to an open-loop workload (with rate) or only to a
// closed-loop one (with workers).
var (
	openLoopKeys   = []string{"rate_limit", "arrivals", "clump", "steps", "ramp", "on_off"}
	closedLoopKeys = []string{"think_time", "pipeline"}
)

// checkLoad validates the settings that control when operations arrive.
func (b *binder) checkLoad(t *value, w *Workload) {
	closed, open := w.Workers > 0, t.has("rate") || w.Rate > 0
	switch {
	case !w.Kind.Accepts("workers"): // The kind either requires a rate or can do without one.
	case open && (closed || t.has("workers")):
		b.fail(t.at("workers"), "rate is also set. Remove one of the two")
	case !open && !closed && !t.has("workers"):
		b.fail(t, `the workload has no load. Set rate = "1k/s" or workers = 10`)
	}
	for _, key := range openLoopKeys {
		b.failIf(!open && t.has(key), t.at(key), "has no effect without rate. Remove it")
	}
	for _, key := range closedLoopKeys {
		b.failIf(open && t.has(key), t.at(key), "has no effect without workers. Remove it")
	}
	for i, step := range w.Steps {
		at := t.at(tomlindex.Element("steps", i))
		b.require(at, "at", `"5s"`)
		b.require(at, "rate", `"10k/s"`)
		b.failIf(i > 0 && at.has("at") && step.At <= w.Steps[i-1].At, at.at("at"),
			"must be later than the previous step. Sort the steps by time")
	}
	if w.Ramp != nil {
		b.require(t.at("ramp"), "to", `"10k/s"`)
		b.require(t.at("ramp"), "over", `"10s"`)
	}
	if w.OnOff != nil {
		b.require(t.at("on_off"), "on", `"1s"`)
		b.require(t.at("on_off"), "off", `"1s"`)
	}
}

// checkJob validates the settings of a periodic workload, and moves a burst that the run would miss into it.
func (b *binder) checkJob(t *value, w *Workload, s *Settings) {
	for _, key := range closedLoopKeys {
		b.failIf(t.has(key) && !t.has("workers"), t.at(key), "requires workers. Set workers = 1, for example")
	}
	if w.From == nil && w.Every.Mean() >= s.runTime() {
		w.From = new(s.Warmup)
	}
}

// checkKeys checks that the key pattern or list is consistent with count, tags and
// fields.
func (b *binder) checkKeys(t *value, w *Workload) {
	if w.KeyPattern == "" {
		b.failIf(len(w.KeyList) == 0, t.at("keys"), `keys is missing. Set keys = "product:%%d" or a list of names`)
		for _, key := range []string{"count", "fields", "tags"} {
			b.failIf(w.KeyList != nil && t.has(key), t.at(key),
				`applies only to a key pattern such as keys = "product:%%d", not to a list. Remove it`)
		}
		return
	}
	keys := t.at("keys")
	tags := t.at("tags")
	verbs := keypattern.Verbs(w.KeyPattern)
	for _, verb := range []byte(verbs) {
		b.failIf(strings.IndexByte("dtf", verb) < 0, keys,
			"unknown placeholder %%%c. Available: %%d (number), %%t (tag), %%f (field), %%%%", verb)
	}
	numbered := strings.Contains(verbs, "d")
	tagged := strings.Contains(verbs, "t")
	fielded := strings.Contains(verbs, "f")
	distinct := numbered || tagged && w.Tags.PerPrimary == 0 && w.Tags.Count >= w.Count
	b.failIf(w.Count > 1 && !distinct, keys,
		"the pattern does not give %d distinct key names. Add %%d for the key number", w.Count)
	b.failIf(tagged && !t.has("tags"), keys, "%%t requires tags. Set tags = 16, for example")
	b.failIf(!tagged && t.has("tags"), tags, "the key pattern has no %%t. Add it or remove tags")
	b.failIf(fielded && !t.has("fields"), keys,
		`%%f requires fields. Set fields = ["a", "b"], for example`)
	b.failIf(!fielded && t.has("fields"), t.at("fields"),
		"the key pattern has no %%f. Add it or remove fields")
	if t.has("tags.template") || t.has("tags.per_primary") {
		b.failIf(t.has("tags.count"), tags.at("count"),
			"template and per_primary are also set. Remove them or remove count")
		b.require(tags, "template", `"t%d"`)
		b.require(tags, "per_primary", "4")
		b.failIf(tags.has("template") && keypattern.Verbs(w.Tags.Template) != "d", tags.at("template"),
			"%q must contain exactly one %%d and no other placeholder", w.Tags.Template)
	}
}

// checkOperation rejects unknown commands and commands that conflict with the
// workload's other settings.
func (b *binder) checkOperation(t *value, w *Workload) {
	if w.Kind.Accepts("mix") {
		b.checkMix(t, w)
	}
	if w.Kind.Accepts("command") {
		fits := wire.Command.RoutedBySlot
		if w.Kind.Info().Batched {
			fits = wire.Command.HasKeys
		}
		b.checkCommand(t.at("command"), w.Command, w.Custom, fits)
	}
	b.failIf(w.ThenExpire && w.Command != "mset", t.at("then_expire"),
		`then_expire does not apply to %s. Set command = "mset"`, w.Command)
	if b.hasErrors(t) {
		return
	}
	b.checkCounts(t, w)
	b.checkScript(t, w)
	expires := w.ThenExpire
	for _, c := range w.Executed() {
		expires = expires || c.SetsTTL() && (!isScripted(c) || len(w.Script) == 0)
	}
	b.failIf(w.CopiedKeys > 0 && w.Copies <= 1, t.at("copied_keys"),
		"requires more than one copy. Set copies = 4, for example")
	scattered := w.Popularity.Kind == "scrambled-zipf"
	b.failIf(w.CopiedKeys > 0 && w.Copies > 1 && scattered, t.at("copied_keys"),
		"the first keys are not the hottest with %s popularity. Remove copied_keys, or use zipf", w.Popularity.Kind)
	b.failIf(w.TTL != (sim.Distribution{}) && !expires, t.at("ttl"),
		`no command sets a TTL. Remove ttl, or use "setex", "expire", or then_expire = true with "mset"`)
	b.failIf(w.BatchSize()*w.Copies > maxKeysPerOp, t.at("copies"),
		"%d keys per operation exceed the limit of %d. Lower size or copies", w.Size*w.Copies, maxKeysPerOp)
}

// checkMix rejects unknown commands, and shares that do not add up to 1.
func (b *binder) checkMix(t *value, w *Workload) {
	before := len(b.errs)
	sum := 0.0
	for _, share := range w.Mix {
		v := t.at(tomlindex.Join("mix", share.Command))
		b.checkCommand(v, share.Command, w.Custom, wire.Command.RoutedBySlot)
		b.failIf(!(share.Share >= 0 && share.Share <= 1), v, "%v is out of range (0 to 1)", share.Share)
		sum += share.Share
	}
	b.failIf(len(b.errs) == before && math.Abs(sum-1) > 1e-9, t.at("mix"),
		"the shares add up to %.6g instead of 1", sum)
}

// NamedCommands returns the commands that the mix or command setting names, with their shares. It
// returns nil if the kind of workload chooses the commands itself.
func (w *Workload) NamedCommands() []workloads.Share {
	if w.Kind.Accepts("command") {
		return []workloads.Share{{Command: w.Command, Share: 1}}
	}
	return w.Mix
}

// checkWrites validates write buffering and WAIT, and checks that the cluster and
// clients provide what the workload needs.
func (b *binder) checkWrites(t *value, w *Workload, s *Settings) {
	c, buffered := &s.Cluster, w.BuffersWrites()
	b.failIf(w.FlushCount > 0 && !t.has("flush_interval"), t.at("flush_count"),
		`requires a flush interval. Set flush_interval = "1s", for example`)
	b.failIf(w.RejectLocally && w.Limit == 0, t.at("reject_locally"),
		`requires the rate limiter's limit. Set limit = "100/s", for example`)
	b.failIf(w.FlushInterval > 0 && w.QueueRate > 0, t.at("queue_rate"),
		"flush_interval is also set. Remove one of the two")
	b.failIf(buffered && w.WaitReplicas > 0, t.at("wait_replicas"),
		"cannot be used with buffered writes, which are acknowledged before they are sent. Remove it")
	addsReplica := func(e fault.Event) bool { return e.Do.Has(fault.AddsReplicas) }
	b.failIf(w.WaitReplicas > c.Replicas.Max() && s.Client.WaitTimeout == 0 &&
		(c.Kind == KindStandalone || c.Kind == KindClientSharded || !slices.ContainsFunc(s.Events, addsReplica)),
		t.at("wait_replicas"),
		"no primary has %d replicas, so WAIT never succeeds. Lower it or raise cluster.replicas",
		w.WaitReplicas)
	b.failIf(w.HasMissingKeys() && !c.Gossip && !w.hasConsumers(), t.at(w.missingKeysSetting()), needsGossip)
	b.checkZone(t.at("zone"), w, s)
	b.failIf(c.Kind == KindClientSharded && w.Split == client.SplitNone, t.at("split"),
		"with client-side sharding, a command cannot span servers. Use %q", client.SplitSlot)
	if c.HasSlots() && w.IsAtomic() { // Libraries split only commands such as MGET, so client.split does not apply.
		w.Split = cmp.Or(w.Split, client.SplitNone)
	}
}

// Workload returns the workload with the given name, or nil if there is none.
func (s *Settings) Workload(name string) *Workload {
	if i := slices.IndexFunc(s.Workloads, func(w Workload) bool { return w.Name == name }); i >= 0 {
		return &s.Workloads[i]
	}
	return nil
}
