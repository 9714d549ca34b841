package scenario

import (
	"cmp"
	"math"
	"reflect"
	"slices"
	"strings"

	"hotslot/internal/scenario/schema"
	"hotslot/sim"
	"hotslot/sim/client"
	"hotslot/sim/fault"
	"hotslot/sim/wire"
	"hotslot/workloads"
)

// Limits of workloads.
const (
	maxWorkloads = 32
	maxKeys      = 200_000_000
	maxKeysPerOp = 4096 // that one operation may touch
	// maxCollectionBytes is the most bytes of a collection: a message counts 32 bits of them, with what a key adds.
	maxCollectionBytes = 4<<30 - 1<<10
)

// A workloadTable is what a file can say of a workload.
type workloadTable struct {
	Workload
	Preset string `toml:"preset" list:"presets" about:"predefined workload, such as a YCSB workload; an alternative to kind"`
	memtier
}

// workloadSettings returns the settings that workloads of a kind have, or with "" those of all kinds.
func workloadSettings(kind string) (keys []string) {
	for _, s := range schema.Settings(reflect.TypeFor[workloadTable](), kind) {
		if only := s.Words("only"); kind == "" || only == nil || slices.Contains(only, kind) ||
			kind == "memtier" && slices.Contains(only, "keys") {
			keys = append(keys, s.Key)
		}
	}
	return keys
}

// workloadKinds returns the kinds of workloads.
func workloadKinds() []string {
	kind, _ := reflect.TypeFor[workloads.Spec]().FieldByName("Kind")
	return strings.Split(kind.Tag.Get("choices"), ", ")
}

// collectionTypes returns the types of collections.
func collectionTypes() []string {
	t, _ := reflect.TypeFor[workloads.Spec]().FieldByName("Type")
	return strings.Split(t.Tag.Get("choices"), ", ")
}

// workloads reads the workloads, each upon the defaults of its kind.
func (b *binder) workloads(v *value, all *[]Workload) {
	b.failIf(!isTable(v), v, "%s is not a table. Write tables such as [workload.NAME]", schema.Describe(v.data))
	if !checkNamedTables[workloadTable](b, v) {
		return
	}
	for _, name := range v.table().keys {
		*all = append(*all, b.workload(name, v.get(name)))
	}
}

func (b *binder) workload(name string, v *value) Workload {
	t := v.table()
	preset, _ := workloads.LookupPreset(t.text("preset"))
	kind := cmp.Or(t.text("kind"), preset.Spec.Kind)
	w := schema.DefaultFor[workloadTable](kind)
	w.Name = name
	if t.values["value_size"] != nil {
		preset.Spec.ValueSizes = nil
	}
	if preset.Name != "" {
		w.applyPreset(&preset.Spec)
	}
	if list, is := v.at("keys").data.([]*value); is && t.values["keys"] != nil {
		b.bind(t.values["keys"], &w.KeyList)
		w.Count = len(list)
	}
	b.failIf(slices.Contains(collectionTypes(), kind), v.at("kind"),
		`a %s is a type of value. Write kind = "keys", type = %q and elements = 1000, for example`, kind, kind)
	if fields := v.get("fields"); fields != nil {
		n, is := fields.data.(int64)
		b.failIf(is, fields, "%d is not a list of names. For keys with this many fields write elements = %d", n, n)
	}
	known, allowed := workloadSettings(""), workloadSettings(kind)
	b.table(v.filter(func(key string) bool {
		other := slices.Contains(workloadKinds(), kind) && slices.Contains(known, key) && !slices.Contains(allowed, key)
		b.failIf(other, v.get(key), "not a setting of kind %q. Remove it", kind)
		return !other && (key != "keys" || w.KeyList == nil)
	}), &w, kind)
	if kind == "memtier" {
		b.memtier(v, &w)
	}
	if kind == "keys" && w.Mix == nil {
		w.Mix = []workloads.Share{{Command: "get", Share: 1}}
	}
	return w.Workload
}

// applyPreset takes a preset's keys, values and commands.
func (w *Workload) applyPreset(preset *workloads.Spec) {
	w.Kind, w.KeyPattern, w.Count, w.Popularity = preset.Kind, preset.KeyPattern, preset.Count, preset.Popularity
	if w.ValueSizes = preset.ValueSizes; w.ValueSizes == nil {
		w.ValueSize = preset.ValueSize
	}
	w.Command, w.Size, w.Order, w.Mix = preset.Command, preset.Size, preset.Order, preset.Mix
	w.Protocol, w.Consumers, w.BlockTimeout = preset.Protocol, preset.Consumers, preset.BlockTimeout
}

// checkWorkloads notes workloads that contradict themselves, each other or the cluster.
func (b *binder) checkWorkloads(tree *value, s *Settings) {
	all, n := tree.at("workload"), len(s.Workloads)
	b.failIf(n == 0 && isTable(all) && !b.hasErrors(all) && !tree.has("event") && !tree.has("cluster.gossip"), all,
		"no workload. Add a table [workload.NAME], or set cluster.gossip = true to simulate an idle cluster")
	b.failIf(n > maxWorkloads, all, "%d workloads exceed the limit of %d", n, maxWorkloads)
	for i := range s.Workloads {
		s.Workloads[i].Custom = s.Node.Costs.Custom()
	}
	inferQueueTypes(s.Workloads)
	inferCollections(s.Workloads, s.Cluster.Gossip)
	for i := range s.Workloads {
		w := &s.Workloads[i]
		t := all.get(w.Name)
		b.checkName(t, w.Name)
		if !isTable(t) || !slices.Contains(workloadKinds(), w.Kind) {
			b.failIf(isTable(t) && w.Kind == "", t,
				"kind is missing. Available: %s", strings.Join(workloadKinds(), ", "))
			continue
		}
		b.checkValues(t, w)
		b.checkLoad(t, w)
		switch w.Kind {
		case "counter":
			b.failIf(w.Key == "", t.at("key"), `key is missing. Write one such as key = "page:view:count"`)
		case "recorded":
			b.readRecording(t, w)
		case "queue":
			b.checkKeys(t, w)
			b.checkCounts(t, w)
		default:
			b.checkKeys(t, w)
			b.checkOperation(t, w)
		}
		b.checkConsumers(t, w, s)
		b.checkWrites(t, w, s)
		b.checkSubscribers(t, w, s)
		if !b.hasErrors(t) && (w.Kind != "recorded" || w.Recording != nil) { // what only the workload itself knows
			if err := w.Validate(); err != nil {
				b.fail(t, "%s", strings.ReplaceAll(err.Error(), "\n", "; "))
			}
		}
		for j := range s.Workloads[:i] {
			other := &s.Workloads[j]
			b.failIf((w.Resizes() || other.Resizes()) && w.sameKeys(other) &&
				(w.Type != other.Type || w.Elements != other.Elements || w.Resizes() != other.Resizes()), t,
				"%s has the same keys, but another type or number of elements. Give both the same", other.Name)
		}
	}
}

// checkName notes a name that a threshold could not refer to.
func (b *binder) checkName(t *value, name string) {
	b.failIf(!isName(name), t, `%q has other characters than letters, digits, "-" and "_". Rename it`, name)
}

// checkValues notes values that do not fit together.
func (b *binder) checkValues(t *value, w *Workload) {
	b.failIf(t.has("value_size") && t.has("value_sizes"), t.at("value_sizes"),
		"value_size is also given. Remove one of them")
	b.failIf(float64(w.Elements)*float64(w.ValueSize) > maxCollectionBytes, t.at("elements"),
		"%d elements of %d bytes exceed the limit of 4 GiB. value_size is that of each element",
		w.Elements, w.ValueSize)
	b.failIf(w.PrefillRatio() > 0 && w.Resizes() && w.Elements == 0, t.at("prefill"),
		"a %s without elements does not exist. Set elements = 1000, for example", w.Type)
	b.failIf(t.has("grows") && (w.isSequence() || w.collectionType() == ""), t.at("grows"),
		`applies only to type = "hash", "set" or "zset". Set one of those, or remove it`)
}

// Settings that belong to an open load, which has a rate, and to a closed one, which has workers.
var (
	openLoopKeys   = []string{"arrivals", "steps", "ramp", "on_off"}
	closedLoopKeys = []string{"think_time", "pipeline"}
)

// checkLoad notes contradictions in when operations arrive.
func (b *binder) checkLoad(t *value, w *Workload) {
	closed, open := w.Workers > 0, t.has("rate") || w.Rate > 0
	switch {
	case w.Kind == "burst":
		b.require(t, "every", `"1s"`)
		b.failIf(w.Over.Mean() > w.Every.Mean() && !w.Every.IsZero(), t.at("over"),
			"%v is longer than every. Write at most %v", w.Over, w.Every)
		return
	case w.Kind == "recorded":
		b.failIf(open && t.has("speed"), t.at("speed"),
			"rate replaces the times of the recording. Remove speed or rate")
	case w.Kind == "queue":
		b.require(t, "rate", `"1k/s"`)
	case open && (closed || t.has("workers")):
		b.fail(t.at("workers"), "rate is also given. Remove one of them")
	case !open && !closed && !t.has("workers"):
		b.fail(t, `no load. Set rate = "1k/s" or workers = 10`)
	}
	for _, key := range openLoopKeys {
		b.failIf(!open && t.has(key), t.at(key), "has no effect without rate. Remove it")
	}
	for _, key := range closedLoopKeys {
		b.failIf(open && t.has(key) && t.table().text("kind") != "memtier", t.at(key),
			"has no effect without workers. Remove it")
	}
	for i, step := range w.Steps {
		at := t.at(elementPath("steps", i))
		b.require(at, "at", `"5s"`)
		b.require(at, "rate", `"10k/s"`)
		b.failIf(i > 0 && at.has("at") && step.At <= w.Steps[i-1].At, at.at("at"),
			"not after the step before. Sort them by time")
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

// checkKeys notes names of keys that do not go with their number, tags and fields.
func (b *binder) checkKeys(t *value, w *Workload) {
	if w.KeyPattern == "" {
		b.failIf(len(w.KeyList) == 0, t.at("keys"), `keys are missing. Write keys = "product:%%d" or a list of names`)
		for _, key := range []string{"count", "fields", "tags"} {
			b.failIf(w.KeyList != nil && t.has(key), t.at(key),
				`needs a pattern such as keys = "product:%%d". Remove it`)
		}
		return
	}
	keys, tags, verbs := t.at("keys"), t.at("tags"), patternVerbs(w.KeyPattern)
	for _, verb := range []byte(verbs) {
		b.failIf(strings.IndexByte("dtf", verb) < 0, keys,
			"%%%c is unknown. Available: %%d (number), %%t (tag), %%f (field), %%%%", verb)
	}
	numbered, tagged, fielded := strings.Contains(verbs, "d"), strings.Contains(verbs, "t"), strings.Contains(verbs, "f")
	distinct := numbered || tagged && w.Tags.PerPrimary == 0 && w.Tags.Count >= w.Count
	b.failIf(w.Count > 1 && !distinct, keys,
		"%d keys have the same name. Add %%d for their number", w.Count)
	b.failIf(tagged && !t.has("tags"), keys, "%%t needs tags. Set tags = 16, for example")
	b.failIf(!tagged && t.has("tags"), tags, "keys have no %%t. Add it or remove tags")
	b.failIf(fielded && !t.has("fields"), keys,
		`%%f needs fields. Set fields = ["a", "b"], for example`)
	b.failIf(!fielded && t.has("fields"), t.at("fields"),
		"keys have no %%f. Add it or remove fields")
	if t.has("tags.template") || t.has("tags.per_primary") {
		b.failIf(t.has("tags.count"), tags.at("count"), "template and per_primary are also given. Remove them or count")
		b.require(tags, "template", `"t%d"`)
		b.require(tags, "per_primary", "4")
		b.failIf(tags.has("template") && patternVerbs(w.Tags.Template) != "d", tags.at("template"),
			"%q needs %%d once, and no other verb", w.Tags.Template)
	}
}

// patternVerbs returns the letter of each verb of a pattern; a space stands for one that the end of the text cuts off. %016d
// has the letter d, and %% is no verb.
func patternVerbs(pattern string) string {
	var verbs strings.Builder
	for {
		_, rest, found := strings.Cut(pattern, "%")
		if !found {
			return verbs.String()
		}
		if padded := strings.TrimLeft(rest, "0123456789"); strings.HasPrefix(padded, "d") {
			rest = padded
		}
		rest = cmp.Or(rest, " ")
		if rest[0] != '%' {
			verbs.WriteByte(rest[0])
		}
		pattern = rest[1:]
	}
}

// checkOperation notes commands that do not exist, or do not fit what else is said of them.
func (b *binder) checkOperation(t *value, w *Workload) {
	before := len(b.errs)
	switch w.Kind {
	case "keys":
		sum := 0.0
		for _, share := range w.Mix {
			v := t.at(joinPath("mix", share.Command))
			b.checkCommand(v, share.Command, w.Custom, wire.Command.RoutedBySlot)
			b.failIf(!(share.Share >= 0 && share.Share <= 1), v, "%v is out of range (0 to 1)", share.Share)
			sum += share.Share
		}
		b.failIf(len(b.errs) == before && math.Abs(sum-1) > 1e-9, t.at("mix"),
			"the shares add up to %.6g, not to 1", sum)
	case "batch":
		b.failIf(w.Size == 0 && !t.has("size"), t, "size is missing. Write one such as size = 50")
		available := w.Count * max(1, len(w.Fields))
		b.failIf(w.Size > available && w.KeyList == nil, t.at("size"),
			"%d keys in an operation, but the workload has %d. Set count = 100_000, for example", w.Size, available)
		b.failIf(w.Size > available && w.KeyList != nil, t.at("size"),
			"%d keys in an operation, but the workload has %d. Lower size, or add keys", w.Size, available)
		b.checkCommand(t.at("command"), w.Command, w.Custom, wire.Command.HasKeys)
		b.failIf(w.ThenExpire && w.Command != "mset", t.at("then_expire"),
			`%s sets no keys. Set command = "mset"`, w.Command)
	case "burst":
		b.require(t, "size", "1000")
		b.checkCommand(t.at("command"), w.Command, w.Custom, wire.Command.RoutedBySlot)
	}
	if b.hasErrors(t) {
		return
	}
	b.checkCounts(t, w)
	b.checkScript(t, w)
	expires := w.ThenExpire
	for _, c := range w.Executed() {
		expires = expires || c.SetsTTL() && (!isScripted(c) || len(w.Script) == 0)
		same := !c.Writes() || c.Deletes() || c.Overwrites() || c == wire.EXPIRE
		b.failIf(w.Copies > 1 && !same, t.at("copies"), "%s would change each copy differently. Set copies = 1", c)
	}
	b.failIf(w.CopyKeys > 0 && w.Copies <= 1, t.at("copied_keys"), "needs copies. Set copies = 4, for example")
	scattered := slices.Contains([]string{"latest", "scrambled-zipf", "gaussian"}, w.Popularity.Kind)
	b.failIf(w.CopyKeys > 0 && w.Copies > 1 && scattered, t.at("copied_keys"),
		"the first keys are not the hottest under %s. Remove copied_keys, or use zipf", w.Popularity.Kind)
	b.failIf(w.TTL != (sim.Distribution{}) && !expires, t.at("ttl"),
		`no command sets a TTL. Write "setex" for "set", or then_expire = true with "mset"`)
	b.failIf(w.Kind == "batch" && w.Size*w.Copies > maxKeysPerOp, t.at("copies"),
		"%d keys in an operation exceed the limit of %d. Lower size or copies", w.Size*w.Copies, maxKeysPerOp)
}

// commands returns the names of the commands of a workload's operations.
func (w *Workload) commands() (names []string) {
	if w.Kind != "keys" {
		return []string{w.Command}
	}
	for _, share := range w.Mix {
		names = append(names, share.Command)
	}
	return names
}

// checkWrites notes writes that wait for what never happens, and what the cluster or its clients lack for a workload.
func (b *binder) checkWrites(t *value, w *Workload, s *Settings) {
	c, buffered := &s.Cluster, w.FlushInterval > 0 || w.QueueRate > 0
	b.failIf(w.FlushCount > 0 && !t.has("flush_interval"), t.at("flush_count"),
		`needs flush_interval. Set flush_interval = "1s", for example`)
	b.failIf(w.FlushInterval > 0 && w.QueueRate > 0, t.at("queue_rate"), "flush_interval is also given. Remove one of them")
	b.failIf(buffered && w.WaitReplicas > 0, t.at("wait_replicas"),
		"a buffered write is acknowledged before it is sent. Remove it")
	addsReplica := func(e fault.Event) bool { return e.Do == fault.DoAddNode || e.Do == fault.DoReplicate }
	b.failIf(w.WaitReplicas > c.Replicas.Max() && s.Client.WaitTimeout == 0 &&
		(c.Kind == KindStandalone || c.Kind == KindClientSharded || !slices.ContainsFunc(s.Events, addsReplica)),
		t.at("wait_replicas"),
		"%d is more than the replicas of a primary, so WAIT never succeeds. Lower it or raise cluster.replicas",
		w.WaitReplicas)
	b.failIf(w.HasMissingKeys() && !c.Gossip && !w.hasConsumers(), t.at(w.missingKeysSetting()), needsGossip)
	b.failIf(w.Zone != nil && !slices.ContainsFunc(processZones(&s.Client),
		func(zone int) bool { return zone == *w.Zone }),
		t.at("zone"), "no client process is in this zone. Add it to client.zones")
	b.failIf(c.Kind == KindClientSharded && w.Split == client.SplitNone, t.at("split"),
		"no command takes keys of several servers. Write %q", client.SplitSlot)
}

// processZones returns the zones that client processes are in.
func processZones(c *client.Config) (zones []int) {
	for process := range min(c.Processes, max(1, len(c.Zones))) {
		zones = append(zones, c.Zone(process))
	}
	return zones
}

// sameKeys reports whether two workloads have the same keys.
func (w *Workload) sameKeys(other *Workload) bool {
	named := func(w *Workload) bool { return w.Kind != "counter" && w.Kind != "recorded" }
	return named(w) && named(other) && w.KeyPattern == other.KeyPattern &&
		slices.Equal(w.KeyList, other.KeyList) && w.Count == other.Count &&
		slices.Equal(w.Fields, other.Fields) && w.Tags == other.Tags
}
