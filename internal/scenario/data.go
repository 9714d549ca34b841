package scenario

import (
	"cmp"
	"math"
	"slices"
	"strings"
	"time"

	"hotslot/result"
	"hotslot/sim"
	"hotslot/sim/cache"
	"hotslot/sim/cluster"
	"hotslot/sim/keyspace"
	"hotslot/sim/wire"
	"hotslot/workloads"
)

// Data describes the keys that the workloads keep in the long run. It leaves out counters.
func (s *Settings) Data() result.Data {
	d := result.Data{Extra: float64(s.Cluster.ExtraData)}
	if s.Node.Maxmemory > 0 {
		d.Limit, d.Policy = float64(s.Node.Maxmemory)*float64(s.Cluster.Primaries), s.Node.MaxmemoryPolicy
	}
	for _, a := range s.Applications {
		d.Keyspaces = append(d.Keyspaces, s.recordedKeyspaces(a)...)
	}
	unsampled := *s
	unsampled.Workloads = slices.Clone(s.Workloads)
	for _, spec := range unsampled.specs() {
		spec.Sample = 0
	}
	for _, r := range unsampled.KeyRanges() {
		group := slices.DeleteFunc(r.group, func(w user) bool {
			return s.ApplicationOf(w.Name) != nil || !w.Kind.Accepts("keys") && w.Recording == nil
		})
		if len(group) > 0 {
			d.Keyspaces = append(d.Keyspaces, s.sharedKeyspace(group))
		}
		for _, w := range group {
			for _, c := range s.callsOf(w) {
				if c.IteratesKeys() {
					if d.Scans == nil {
						d.Scans = map[string]float64{}
					}
					d.Scans[c.String()] += c.rate
				}
			}
		}
	}
	return d
}

// keyspace returns what follows from the number of keys, and from the sizes, the TTL and the purpose of w.
func (s *Settings) keyspace(w *Workload, keys float64, expires bool) result.Keyspace {
	policy := s.Node.MaxmemoryPolicy
	return result.Keyspace{
		Keys:        keys,
		Bytes:       float64(keys * s.bytesPerKey(w)),
		TTL:         w.TTL.Mean().Seconds(),
		Lifetime:    w.TTL.Mean().Seconds(),
		IsCache:     w.Purpose == workloads.PurposeCache,
		IsEvictable: strings.HasPrefix(policy, "allkeys-") || strings.HasPrefix(policy, "volatile-") && expires,
	}
}

// recordedKeyspaces describes the patterns of an application.
func (s *Settings) recordedKeyspaces(a *Application) (all []result.Keyspace) {
	for _, recorded := range a.keyspaces {
		w := Workload{Spec: recorded.Spec}
		w.Purpose = cmp.Or(w.Purpose, a.Purpose)
		ttls := map[string]float64{}
		for i := range s.Workloads { // A table or a strategy may have changed the workloads of the pattern.
			if own := &s.Workloads[i]; a.patterns[own.Name] == recorded.Pattern {
				w.TTL, w.Purpose = cmp.Or(own.TTL, w.TTL), cmp.Or(own.Purpose, w.Purpose)
				ttls[own.Name] = own.TTL.Mean().Seconds()
			}
		}
		ttl := w.TTL.Mean().Seconds()
		k := s.keyspace(&w, float64(w.Count), ttl > 0)
		k.Pattern, k.Workload, k.IsRecorded = recorded.Pattern, a.Name, true
		k.Payload = float64(w.ValueSize) * float64(max(1, w.Elements))
		k.TTLs, k.IsFilled, k.LostShare = ttls, recorded.IsFilled, recorded.LostShare
		k.OneOffShare, k.OneOffRate = recorded.OneOffShare, recorded.OneOffRate*s.LoadFactor()
		k.Writes = recorded.Writes * s.LoadFactor()
		if g := recorded.Growth; g.Written > 0 {
			k.Persistent, k.MaxLength = float64(g.Persistent)/float64(g.Written), g.MaxLength
			k.Grows = recorded.Type != "" && !g.Trimmed
		}
		k.CreationRate = recorded.CreationRate * s.LoadFactor()
		// Fewer keys may be the sessions of the test's users, who log in far more often than real ones.
		const mostRequests = 0.5
		if k.OneOffShare >= mostRequests {
			k = k.AtRate(k.OneOffRate)
		}
		k.Reads, k.HitRatio, k.FillRatio = recorded.Reads*s.LoadFactor(), recorded.HitRatio, recorded.HitRatio
		if lifetime := recorded.Lifetime.Seconds(); lifetime > 0 {
			k.Lifetime = min(lifetime, cmp.Or(ttl, lifetime))
		}
		if k.Lifetime > 0 && !recorded.IsGuess {
			k.HitRatio = min(k.HitRatio, w.Popularity.Bands(w.Count).HitRatio(k.Reads*k.Lifetime))
		}
		all = append(all, k)
	}
	return all
}

// A callRate is the mean number of keys per second on which a workload runs a command.
type callRate struct {
	wire.Command
	rate float64
}

// callsOf returns the commands that w runs on the keys of its range, including those in its script.
func (s *Settings) callsOf(w user) (all []callRate) {
	rate := s.PeakRate(w.Workload)
	if rate > 0 {
		rate *= s.MeanShareOfPeak(w.Workload)
	}
	rate = w.Admitted(rate) * float64(w.BatchSize())
	for _, share := range w.NamedCommands() {
		c, _ := w.Lookup(share.Command)
		own := float64(rate * share.Share * w.usage.Share(c.Writes()))
		if c.Complexity() != wire.Scripted || len(w.Script) == 0 {
			all = append(all, callRate{c, own})
			continue
		}
		for _, call := range w.Described().Calls {
			switch {
			case call.OtherKey:
			case call.Once:
				all = append(all, callRate{call.Command, own / float64(w.BatchSize())})
			default:
				all = append(all, callRate{call.Command, own})
			}
		}
	}
	return all
}

// A keyTraffic totals the commands on some keys, per second.
type keyTraffic struct {
	reads, creates, deletes float64
	lookups                 float64 // commands that count as a hit or a miss
	overwrites, expires     float64 // writes that remove the TTL, and commands that set one on an existing key
	adds, elements          float64 // commands that add elements, and the elements that they add
	resets                  float64 // commands that delete or replace a value
	removes                 bool    // elements
	popped                  float64 // elements that commands such as RPOP remove, if there are enough
	clears                  bool    // other commands or consumers remove elements too
	setsTTL                 bool
	timed, keySeconds       float64 // commands that set a TTL, and the sum of their TTLs
	bytes                   float64 // sum of the sizes of the keys that creates counts
	maxLength               int
}

// add counts a command of w that leaves a key of the given size in bytes.
func (t *keyTraffic) add(w *Workload, c callRate, size float64) {
	setsTTL := w.HasTTL() && (c.SetsTTL() || w.ThenExpire)
	switch {
	case c.Deletes():
		t.deletes += c.rate
	case c.Creates():
		t.creates += c.rate
		t.bytes += float64(c.rate * size)
	}
	if setsTTL {
		t.timed += c.rate
		t.keySeconds += float64(c.rate * w.TTL.Mean().Seconds())
	}
	switch {
	case c.Overwrites() && !setsTTL:
		t.overwrites += c.rate
	case !c.Overwrites() && setsTTL:
		t.expires += c.rate
	}
	if c.Deletes() || c.Overwrites() {
		t.resets += c.rate
	}
	if c.ReturnsValues() {
		t.reads += c.rate
	}
	if c.LooksUp() {
		t.lookups += c.rate
	}
	count := c.Count(w.CountOf(c.Command))
	if c.Complexity() == wire.Trimming {
		if count != wire.All {
			t.maxLength = max(t.maxLength, int(count))
		}
		count = 1 // XADD adds one entry.
	}
	if c.Adds() || c.Appends() && w.GrowsStrings() {
		t.adds += c.rate
		t.elements += float64(c.rate * float64(count))
	}
	t.setsTTL = t.setsTTL || setsTTL
	if c.Removes() {
		t.popped += float64(c.rate * float64(count))
	}
	t.clears = t.clears || c.Shrinks() && !c.Removes() || c.Deletes() || w.Consumers > 0 && w.Type != "stream"
	t.removes = t.removes || t.clears || c.Removes()
}

// trafficOf totals the commands of workloads that share their keys.
func (s *Settings) trafficOf(group ...user) (t keyTraffic) {
	owner := s.contents(group)
	for _, w := range group {
		own := s.bytesPerKey(w.Workload)
		for _, c := range s.callsOf(w) {
			size := own
			if !c.Overwrites() && owner.PrefillRatio() > 0 { // The key keeps what it held at the start.
				size = max(own, s.bytesPerKey(owner))
			}
			t.add(w.Workload, c, size)
		}
	}
	return t
}

// busiest returns the workload of group whose traffic has the highest rate by the given measure.
func (s *Settings) busiest(group []user, rate func(keyTraffic) float64) user {
	return slices.MaxFunc(group, func(a, b user) int {
		return cmp.Compare(rate(s.trafficOf(a)), rate(s.trafficOf(b)))
	})
}

// keySet describes the keys that the workloads of group have in common, except for their numbers.
func (s *Settings) keySet(group []user) cluster.KeySet {
	owner := s.contents(group)
	set := cluster.KeySet{Stated: owner.PrefillRatio()}
	if group[0].usage.Weight() > 1 {
		writer := s.busiest(group, func(t keyTraffic) float64 { return t.creates })
		writer.usage.EachUnsampled(func(keys, share float64) {
			set.Others = append(set.Others, cache.Others{Keys: keys, Share: share})
		})
	}
	var hasSize, hasUnknownWrites bool
	set.IsChannels = true
	for _, w := range group {
		set.IsChannels = set.IsChannels && !w.MaySend(func(c wire.Command) bool { return !c.Publishes() })
		// A purge keeps no key alive, so the other workloads still decide how many exist.
		writes := slices.ContainsFunc(w.Executed(), func(c wire.Command) bool { return c.Writes() && !c.Deletes() })
		isJob := !w.Every.IsZero()
		hasSize = hasSize || w.TotalSize > 0 || w.BasisName != ""
		isRecorded := w.Recording != nil || s.ApplicationOf(w.Name) != nil
		hasUnknownWrites = hasUnknownWrites || writes && isJob || isRecorded || w.Polls()
		set.MustBeKept = set.MustBeKept || w.Purpose.NeedsRetention()
		set.Expires = set.Expires || !w.TTL.IsZero()
		set.IsSequential = set.IsSequential || writes && (isJob || w.Popularity.Kind == "sequential")
		set.HasWeightedTags = set.HasWeightedTags || len(w.TagWeights) > 0
	}
	set.Grows = owner.Resizes()
	if r := owner.Recording; r != nil {
		set.Grows = *cmp.Or(owner.Grows, new(set.Grows || r.HasEndlessKey()))
	}
	isCached := s.isLoadedFromOrigin(owner)
	switch {
	case owner.Prefill != nil || set.Grows:
	case isCached:
		set.Settles = s.Origin.Warm == nil && s.Origin.FillTime == 0
	default:
		set.Settles = set.Expires && !hasSize && !hasUnknownWrites && namedReader(group) < 0
	}
	set.Grows = set.Grows || slices.ContainsFunc(group, user.GrowsStrings) // Unlike collections, they still settle.
	if set.Grows {
		set.MaxBytes, set.AddedBytes = s.maxCollectionBytes(group), s.addedBytes(group)
	}
	set.Expires = set.Expires || isCached && !s.Origin.TTL.IsZero()
	if set.Settles && !hasSize {
		set.Stated = 0
	}
	set.Stated = min(1, set.Stated*s.effectOfTTLs(group))
	return set
}

// isLoadedFromOrigin reports whether the keys that w owns are cached values of a database.
func (s *Settings) isLoadedFromOrigin(w *Workload) bool {
	return s.Origin.Enabled() && w.Kind != workloads.KindCounter
}

// maxCollectionBytes returns the mean size at which the collections of group stop growing, because they are trimmed
// or expire. It returns 0 if they do not stop.
func (s *Settings) maxCollectionBytes(group []user) float64 {
	const endless = 1e9 // elements
	t := s.trafficOf(group...)
	writer := s.busiest(group, func(t keyTraffic) float64 { return t.creates })
	length := cmp.Or(float64(t.maxLength), endless)
	if t.timed > 0 {
		renewals := writer.usage.Bands().Renewals(t.keySeconds)
		if len(writer.Script) == 0 { // A collection also grows until some command gives it its first TTL.
			renewals++
		}
		length = min(length, renewals*t.creates/t.timed)
	}
	if t.resets > 0 && slices.ContainsFunc(group, user.GrowsStrings) {
		length = min(length, 1+t.adds/t.resets)
	}
	if length == endless {
		return 0
	}
	n := max(1, int(length))
	return s.bytesAfter(*writer.Workload, n) * length / float64(n)
}

// bytesAfter returns the memory of a key to which w has added or appended n values.
func (s *Settings) bytesAfter(w Workload, n int) float64 {
	if w.GrowsStrings() { // A string doubles its capacity when it is full.
		w.StoredSize += int64(n) * w.ValueSize * 3 / 2
	} else {
		w.Elements = n
	}
	return s.bytesPerKey(&w)
}

// addedBytes returns [cluster.KeySet.AddedBytes] for the collections of group.
func (s *Settings) addedBytes(group []user) float64 {
	const many = 3000 // elements, which dwarf the overhead of the key and leave a hash table typically full
	all := s.trafficOf(group...)
	if all.clears || all.elements <= all.popped {
		return 0
	}
	var bytes float64
	for _, w := range group {
		t := s.trafficOf(w)
		// The difference between two rates is far off unless both are exact.
		isOffset := all.removes && (t.adds > 0 || t.removes)
		if t.adds > 0 && w.IsClosedLoop() || isOffset && !s.statesConstantRate(w.Workload) {
			return 0
		}
		bytes += t.elements * s.bytesAfter(*w.Workload, many) / many
	}
	return bytes / all.adds * (1 - all.popped/all.elements)
}

// statesConstantRate reports whether w has one rate at all times, which does not come from a recording.
func (s *Settings) statesConstantRate(w *Workload) bool {
	isRecorded := w.Recording != nil || s.ApplicationOf(w.Name) != nil
	varies := w.IsClosedLoop() || len(w.Steps) > 0 || w.Ramp != nil || w.InitialRate() != w.Admitted(s.PeakRate(w))
	return !isRecorded && !varies
}

// effectOfTTLs returns the factor by which the strategy's TTLs change the keys that the writes of group keep alive.
func (s *Settings) effectOfTTLs(group []user) float64 {
	if !slices.ContainsFunc(group, func(w user) bool { return w.TTL != w.FormerTTL }) {
		return 1
	}
	var former []user
	for _, w := range group {
		earlier := *w.Workload
		earlier.TTL = w.FormerTTL
		former = append(former, user{&earlier, w.usage})
	}
	before, _ := s.writtenKeys(former)
	after, _ := s.writtenKeys(group)
	if before == 0 {
		return 1
	}
	return after / before
}

// writtenKeys estimates how many keys the writes of group keep alive, and the share of the writes that leave no TTL.
// It is the arithmetic of [cache.Turnover] for the mean TTL and the popularity of the busiest writer.
func (s *Settings) writtenKeys(group []user) (keys, persistent float64) {
	t, count := s.trafficOf(group...), group[0].usage.Keys
	hasTTL := slices.ContainsFunc(group, func(w user) bool { return !w.TTL.IsZero() })
	switch {
	case !hasTTL || t.creates > 0 && !t.setsTTL:
		persistent = 1
	case t.overwrites > t.expires:
		persistent = (t.overwrites - t.expires) / t.creates
	}
	if t.creates == 0 {
		return 0, persistent
	}
	live := 0.0
	if t.timed > 0 {
		writer := s.busiest(group, func(t keyTraffic) float64 { return t.creates })
		isSequential := !writer.Every.IsZero() || writer.Popularity.Kind == "sequential"
		operations := (t.creates + t.deletes) * t.keySeconds / t.timed
		live = min(float64(count), operations)
		if !isSequential {
			live = writer.usage.Bands().DistinctKeys(operations)
		}
	}
	keys = float64(persistent*float64(count)) + float64((1-persistent)*live)
	return keys * t.creates / (t.creates + t.deletes), persistent
}

// sharedKeyspace describes the keys that the workloads of group have in common. The sizes and TTLs of written keys
// are those of the writers, weighted by their rates.
func (s *Settings) sharedKeyspace(group []user) result.Keyspace {
	first, t := *s.contents(group), s.trafficOf(group...)
	reader := s.busiest(group, func(t keyTraffic) float64 { return t.reads })
	ttls := map[string]float64{}
	for _, w := range group {
		ttls[w.Name] = w.TTL.Mean().Seconds()
		if w.TTL.Mean() > first.TTL.Mean() {
			first.TTL = w.TTL
		}
		if first.Purpose == "" || first.Purpose == workloads.PurposeCache { // Any other purpose needs the keys.
			first.Purpose = cmp.Or(w.Purpose, first.Purpose)
		}
	}
	if t.timed > 0 {
		first.TTL = sim.Constant(time.Duration(math.Round(t.keySeconds / t.timed * float64(time.Second))))
	}
	count, ttl := group[0].usage.Keys, first.TTL.Mean().Seconds()
	written, persistent := s.writtenKeys(group)
	set := s.keySet(group)
	if set.Settles && (t.creates == 0 || s.Origin.Enabled()) { // The writes do not show how many keys exist.
		set.Stated = 1
	}
	k := s.keyspace(&first, max(written, float64(count)*set.Stated), persistent < 1)
	if written > 0 {
		k.Bytes = float64((k.Keys-written)*s.bytesPerKey(&first)) + written*t.bytes/t.creates
	}
	k.TTLs = ttls
	k.Pattern, k.Workload = cmp.Or(first.KeyPattern, cmp.Or(first.KeyList...), first.File), group[0].Name
	k.Reads, k.Writes, k.Persistent, k.MaxLength = t.reads, t.creates, persistent, t.maxLength
	k.Grows = t.adds > 0 && !t.removes && t.maxLength == 0
	if persistent == 0 && k.Keys == written && written > 0.9*t.creates*ttl {
		k.NewKeys = t.creates
	}
	switch {
	case persistent == 1:
		k.HitRatio, k.FillRatio = 1, 1
	case t.creates > 0 || s.Origin.Enabled(): // Otherwise nothing replaces the keys that expire.
		k.HitRatio, k.FillRatio = reader.usage.Bands().HitRatio((t.reads+t.creates)*ttl), 1
	}
	return k
}

// Extra describes cluster.extra_data.
func (c *Cluster) Extra() keyspace.Extra {
	return keyspace.Extra{Bytes: c.ExtraData, KeyBytes: c.ExtraKeySize}
}
