package scenario

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"hotslot/internal/scenario/schema"
	"hotslot/internal/text"
	"hotslot/sim"
	"hotslot/sim/cluster"
	"hotslot/sim/keyspace"
	"hotslot/workloads"
	"hotslot/workloads/keypattern"
)

// Portion holds the settings that size a workload by totals instead of by key counts and
// separate rates. The loader has already applied them to the workload's count and rate.
type Portion struct {
	TotalSize int64   `toml:"total_size" common:"true" unit:"bytes" range:"1KiB to 1024TiB" about:"memory that the keys use on all primaries together, such as \"40GB\"; an alternative to count"`
	PartOf    string  `toml:"part_of" also:"tenant_of, parent" about:"makes this workload one tenant of the named workload, whose other settings it inherits; needs its own keys and a share"`
	Fraction  float64 `toml:"share" unit:"share" range:"above 0 to below 1" about:"with part_of, the tenant's share of the traffic, such as \"25%\", and of the data unless it sets total_size or count"`

	// ResultingSize is the bytes that the keys of a written TotalSize use in this strategy, including those of
	// tenants. It differs from TotalSize if the strategy changes the size of each key.
	ResultingSize int64 `toml:"-"`
}

// The settings that a tenant does not inherit, because they identify or count its keys,
// and those that it cannot set, because its share determines its load.
var (
	tenantOwnSettings  = strings.Fields("key keys tags fields count total_size slots tag_weights burst_tag")
	tenantLoadSettings = strings.Fields("rate read_rate workers steps ramp")
)

// inheritWorkloads returns tree with each tenant's table completed by the settings that it
// inherits. It drops tenants with errors, to avoid reporting every setting as missing.
func (b *binder) inheritWorkloads(tree *value) *value {
	all, completed := tree.get("workload"), newTable()
	if len(all.table().keys) == 0 {
		return tree
	}
	for _, name := range all.table().keys {
		if t := b.inheritWorkload(all, name); t != nil {
			completed.set(name, t)
		}
	}
	tree = tree.filter(func(string) bool { return true })
	tree.table().set("workload", all.with(completed))
	return tree
}

// inheritWorkload returns the completed table of the named workload, or nil if it is a
// tenant with errors.
func (b *binder) inheritWorkload(all *value, name string) *value {
	own := all.get(name)
	if !own.has("part_of") {
		b.failIf(own.has("share"), own.at("share"),
			`requires part_of, the workload that this is a share of. Set part_of = "NAME"`)
		return own
	}
	v, parent := own.get("part_of"), all.get(own.table().text("part_of"))
	kind := workloads.Kind(parent.table().text("kind"))
	switch {
	case parent == nil:
		others := slices.DeleteFunc(slices.Clone(all.table().keys), func(key string) bool { return key == name })
		b.fail(v, "unknown workload %s%s", schema.Describe(v.data), schema.Suggest(own.table().text("part_of"), others))
		return nil
	case parent.has("part_of"):
		b.fail(v, "%s is itself a tenant. Name the workload that holds the total traffic", schema.Describe(v.data))
		return nil
	case kind.IsValid() && !kind.Accepts("part_of"):
		b.fail(v, "%s takes its keys from a file, so it cannot have tenants. Give this workload a kind and a rate",
			schema.Describe(v.data))
		return nil
	}
	b.require(own, "share", `"25%"`)
	if parent.has("key") {
		b.require(own, "key", `"acme:count"`)
	} else {
		b.require(own, "keys", `"{acme}:%d"`)
	}
	loadSettings := tenantLoadSettings
	if kind.Info().Periodic { // The workers of a job only share its load.
		loadSettings = []string{"size"}
	}
	for _, key := range loadSettings {
		b.failIf(own.has(key), own.at(key),
			"the tenant's share already determines its load. Remove %s, or remove part_of and share", key)
	}
	if b.hasErrors(own) {
		return nil
	}
	inherited := parent.filter(func(key string) bool { return !slices.Contains(tenantOwnSettings, key) })
	return own.with(merge(inherited, own).data)
}

// applyPortions turns total sizes into key counts, and moves each tenant's share of the
// load and the keys out of the workload that it is part of.
func (b *binder) applyPortions(all *value, s *Settings) {
	for i := range s.Workloads {
		if w := &s.Workloads[i]; w.TotalSize > 0 {
			b.countKeys(all.get(w.Name), w, s)
		}
	}
	for i := range s.Workloads {
		b.splitOffTenants(all, &s.Workloads[i], s)
	}
}

// countKeys sets the key count of w from its total size. A strategy that keeps the total
// size also keeps the count, so that smaller values or a newer version save memory.
func (b *binder) countKeys(t *value, w *Workload, s *Settings) {
	v := t.at("total_size")
	b.failIf(t.has("count"), v, "count is also set. Remove one of the two")
	b.failIf(w.KeyList != nil, v,
		`applies only to a key pattern such as keys = "product:%%d", not to a list. Remove it`)
	if b.hasErrors(v) {
		return
	}
	fields := float64(max(1, len(w.Fields)))
	if count, ok := b.counts[v]; ok {
		w.Count = count
		w.ResultingSize = int64(s.bytesPerKey(w) * fields * float64(count))
		return
	}
	w.ResultingSize = w.TotalSize
	var each, count float64
	for range 3 { // The count decides the length of the names, and so the size of a key.
		each = s.bytesPerKey(w) * fields
		count = math.Round(float64(w.TotalSize) / each)
		w.Count = int(min(max(1, count), maxCount))
	}
	b.failIf(count < 1, v, "is less than the %.0f bytes that one key uses. Raise it or lower value_size", each)
	b.failIf(count > maxCount, v,
		"amounts to %.0f billion keys, which exceeds the limit of 100 billion. Lower it or raise value_size", count/1e9)
}

// countKeysOf records the key counts that the total sizes in the top-level settings amount
// to. Errors are left for the strategies to report.
func (l *loader) countKeysOf(base *value) {
	all := base.at("workload")
	if !slices.ContainsFunc(all.table().keys, func(name string) bool { return all.get(name).has("total_size") }) {
		return
	}
	b := binder{shared: l.shared}
	s := schema.Default[Settings]()
	counts := map[*value]int{}
	tree := b.inheritWorkloads(dropResets(base))
	b.table(tree, &s, "")
	for i := range s.Workloads {
		if w := &s.Workloads[i]; w.TotalSize > 0 {
			t := tree.get("workload").get(w.Name)
			b.countKeys(t, w, &s)
			if !b.hasErrors(t) {
				counts[t.get("total_size")] = w.Count
			}
		}
	}
	l.counts = counts
}

// readTTLs records the TTLs in the top-level settings. Errors are left for the strategies to report.
func (l *loader) readTTLs(base *value) {
	b := binder{shared: l.shared}
	all := b.inheritWorkloads(dropResets(base)).at("workload")
	l.ttls = map[string]sim.Distribution{}
	for _, name := range all.table().keys {
		var w Workload
		if t := all.get(name); t.has("ttl") {
			b.table(t.filter(func(key string) bool { return key == "ttl" }), &w, "")
		}
		l.ttls[name] = w.TTL
	}
}

// maxCount is the upper limit of a workload's count.
const maxCount = 100e9

// DataSize returns the bytes of memory that the keys of w use, without those of its tenants. It returns 0 for
// a workload that cannot have a total_size.
func (s *Settings) DataSize(w *Workload) float64 {
	if !w.Kind.Accepts("total_size") || w.KeyList != nil {
		return 0
	}
	return s.bytesPerKey(w) * float64(w.Count) * float64(max(1, len(w.Fields)))
}

// bytesPerKey returns the mean memory that a server uses for one key of w, including its
// name and the server's overhead.
func (s *Settings) bytesPerKey(w *Workload) float64 {
	overhead := cluster.MemoryOverhead(s.Cluster.Behavior().Memory, s.Cluster.HasSlots())
	kind := keyspace.Type(max(0, slices.Index(keyspace.Types(), w.Type)))
	sizes, nameLength, sum := w.TypicalSizes(), w.MeanNameLength(), int64(0)
	for _, size := range sizes {
		sum += overhead.EntryBytes(nameLength, kind, int64(w.Elements), size)
	}
	if !w.TTL.IsZero() {
		sum += overhead.TTL * int64(len(sizes))
	}
	return max(1, float64(sum)/float64(len(sizes)))
}

// splitOffTenants divides the load and the keys of whole between it and its tenants.
func (b *binder) splitOffTenants(all *value, whole *Workload, s *Settings) {
	share := 0.0
	count := whole.Count
	size := whole.TotalSize
	tenantKeys := 0
	setting, amount := "count", func(keys int) string { return text.Plural(float64(keys), "key") }
	if size > 0 {
		setting, amount = "total_size", func(keys int) string {
			return text.Bytes.Short(float64(size) * float64(keys) / float64(count))
		}
	}
	for i := range s.Workloads {
		w := &s.Workloads[i]
		if w.PartOf == "" || w.PartOf != whole.Name {
			continue
		}
		t := all.get(w.Name)
		b.failIf(w.KeyPattern != "" && w.KeyPattern == whole.KeyPattern, t.at("keys"),
			"%s has the same keys. Give the tenant its own, such as \"%s:%%d\"", whole.Name, w.Name)
		share += w.Fraction
		b.failIf(share >= 1 && !b.hasErrors(t), t.at("share"),
			"the tenants of %s have %.4g%% of its traffic. Their shares must add up to less than 100%%",
			whole.Name, 100*share)
		isOwn := func(key string) bool { return t.get(key) != all.get(whole.Name).get(key) }
		const undivided = "%s is missing. Divide the %[1]s between this tenant and %s"
		b.failIf(w.Consumers > 0 && !isOwn("consumers"), t, undivided, "consumers", whole.Name)
		b.failIf(w.Workers > 0 && w.Kind.Info().Periodic && !isOwn("workers"), t, undivided, "workers", whole.Name)
		limit := w.RateLimit
		w.Spec = w.Scale(w.Fraction)
		if isOwn("rate_limit") {
			w.RateLimit = limit
		}
		if !t.has("count") && !t.has("total_size") && w.KeyList == nil &&
			strings.Contains(keypattern.Verbs(w.KeyPattern), "d") {
			w.Count, w.TotalSize = max(1, int(float64(count)*w.Fraction)), int64(float64(size)*w.Fraction)
		}
		if whole.KeyList != nil || count <= 1 { // The tenant's keys are additional ones.
			continue
		}
		taken := w.Count
		if size > 0 && w.TotalSize > 0 { // The tenant's keys may be larger or smaller than the others.
			taken = int(float64(count) * float64(w.TotalSize) / float64(size))
		}
		whole.Count, tenantKeys = whole.Count-taken, tenantKeys+taken
		b.failIf(whole.Count < 1 && share < 1 && !b.hasErrors(all), cmp.Or(t.get("total_size"), t.at("count")),
			"the tenants of %s hold %s, but %[1]s has only %[3]s in total, including theirs. Lower this, "+
				"or raise workload.%[1]s.%[4]s",
			whole.Name, amount(tenantKeys), amount(count), setting)
		whole.Count = max(1, whole.Count)
	}
	if share > 0 && share < 1 {
		whole.Spec = whole.Scale(1 - share)
	}
}

// HasTenants reports whether part of the named workload's load has been split off into
// tenants. Its rate and count are then lower than the scenario's settings, which are totals.
func (s *Settings) HasTenants(workload string) bool {
	return slices.ContainsFunc(s.Workloads, func(w Workload) bool { return w.PartOf == workload })
}

// CountWithTenants returns the number of keys of w as a scenario writes it, which includes those of its tenants.
func (s *Settings) CountWithTenants(w *Workload) int {
	count := w.Count
	for i := range s.Workloads {
		if s.Workloads[i].PartOf == w.Name {
			count += s.Workloads[i].Count
		}
	}
	return count
}
