package workloads

import (
	"cmp"
	"strings"

	"hotslot/sim/wire"
)

// MaxCommandsPerOp is the maximum number of commands in one paged operation.
const MaxCommandsPerOp = 30_000

// spansShards reports whether c has to be sent to every shard of a split key to have the same
// effect as on the whole key. Examples are the GET of a counter, HGETALL, DEL, and ZREVRANGE,
// because any shard may hold the top members.
func (s *Spec) spansShards(c wire.Command) bool {
	switch {
	case s.IndependentShards || !c.HasKeys() || c.Publishes() || c.IsCustom() || c.Complexity() == wire.Scripted:
		return false
	case c.Writes():
		return c.Deletes() || c.Complexity() == wire.Linear
	}
	return !c.ReadsOnePart()
}

// PagesOf returns how many times in a row an operation sends c. It is at least 1.
func (s *Spec) PagesOf(c wire.Command) int { return max(1, s.valueFor(s.Pages, c)) }

// BatchSize returns the number of distinct keys in an operation, not counting shards and copies. It
// is 1 unless the kind is [KindInfo.Batched] or [Spec.KeysPerCommand] is set.
func (s *Spec) BatchSize() int {
	if s.Kind.Info().Batched {
		return max(1, s.Size)
	}
	return max(1, s.KeysPerCommand)
}

// meanBatchSize is like [Spec.BatchSize], but allows for the smaller last command of a burst.
func (s *Spec) meanBatchSize() float64 {
	if s.KeysPerCommand > 1 {
		return float64(s.Size) / float64(s.OpsPerBurst())
	}
	return float64(s.BatchSize())
}

// KeysPerOp returns the mean number of keys that an operation uses, counting every shard that it
// visits but only one copy.
func (s *Spec) KeysPerOp() float64 {
	return s.meanBatchSize() * s.meanOverMix(func(c wire.Command) float64 {
		if s.spansShards(c) {
			return float64(s.shardsOfEveryKey())
		}
		return 1
	})
}

// WorkPerOp returns the mean amount of useful work in an operation that succeeds and finds its
// keys: the number of elements that a read of a collection returns, the number of keys that KEYS
// or SCAN visits, and otherwise the number of keys. It is 0 if the workload only [Spec.Polls].
//
// Splitting, copying, paging or compressing the data does not change the amount. The keysPerNode
// argument is the number of keys that KEYS visits.
func (s *Spec) WorkPerOp(keysPerNode float64) float64 {
	if s.Polls() {
		return 0
	}
	return s.meanBatchSize() * s.meanOverMix(func(c wire.Command) float64 { return s.workPerKey(c, keysPerNode) })
}

// WorkByCommand returns the useful work of one operation, as [Spec.WorkPerOp] counts it, for the name of each command
// that the workload sends. The unit is a noun such as "field", or "" if the workload has no collections.
func (s *Spec) WorkByCommand(keysPerNode float64) (work map[string]float64, unit string) {
	work = map[string]float64{}
	valueType := s.Type
	for _, share := range s.shares() {
		if c, _ := s.Lookup(share.Command); share.Share > 0 {
			work[strings.ToLower(share.Command)] = float64(s.BatchSize()) * s.workPerKey(c, keysPerNode)
			if c.TakesCount() {
				valueType = cmp.Or(valueType, c.ValueType())
			}
		}
	}
	switch {
	case s.Elements == 0:
		return work, ""
	case valueType == "list" || valueType == "stream":
		return work, "element"
	case valueType == "set" || valueType == "zset":
		return work, "member"
	}
	return work, "field"
}

// workPerKey returns the useful work that an operation with the command c does for each of its keys.
func (s *Spec) workPerKey(c wire.Command, keysPerNode float64) float64 {
	elements := float64(s.Elements) * float64(s.shardsOfEveryKey())
	requested := float64(c.Count(s.CountOf(c))) * float64(s.PagesOf(c))
	// A range of ranks is a top N, of which the application keeps N however many shards it asks.
	isTopN := c.Syntax().Count == wire.CountRange && requested != float64(s.Elements)
	if s.spansShards(c) && !isTopN {
		requested *= float64(s.shardsOfEveryKey())
	}
	switch {
	case c.Complexity() == wire.PerKey:
		return max(1, keysPerNode)
	case c.ReadsAll():
		return max(1, elements)
	case c.Writes() || !c.TakesCount():
		return 1
	case !c.HasKeys():
		return min(requested, max(1, keysPerNode))
	case elements > 0:
		return min(requested, elements)
	}
	return requested
}

// Polls reports whether the workload consists of workers that wait for a lock. Their attempts are a
// cost and not useful work.
func (s *Spec) Polls() bool {
	return s.Purpose == PurposeLock && s.Workers > 0 && !s.Kind.Info().Periodic
}

// meanOverMix returns the mean of f over the workload's commands, weighted by their shares. It
// returns 1 if the commands are not configurable.
func (s *Spec) meanOverMix(f func(wire.Command) float64) (mean float64) {
	if len(s.shares()) == 0 {
		return 1
	}
	for _, share := range s.shares() {
		c, _ := s.Lookup(share.Command)
		mean += float64(share.Share * f(c))
	}
	return mean
}
