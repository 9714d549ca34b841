package workloads

import (
	"cmp"
	"math"
	"slices"
	"time"

	"hotslot/sim"
	"hotslot/sim/slots"
	"hotslot/workloads/recording"
)

// Values of Spec.Kind.
const (
	counterKind = "counter"
	keysKind    = "keys"
	batchKind   = "batch"
	burstKind   = "burst"

	recordedKind = "recorded"
)

// Values of Spec.Arrivals.
const (
	poissonArrivals  = "poisson" // the default
	constantArrivals = "constant"
)

// A Spec describes one workload. It corresponds to a [workload.NAME] table in a scenario
// file, and the struct tags document each setting and the kinds of workload that it applies
// to.
type Spec struct {
	Name string
	Kind string `toml:"kind" choices:"counter, keys, batch, burst, recorded, memtier" about:"kind of operations: \"counter\", \"keys\", \"batch\", \"burst\", \"recorded\" or \"memtier\""`

	// Key is the key of a counter. Other kinds name their keys with KeyPattern, in which %d
	// is the key number from 0 to Count-1 (%016d pads it to 16 digits), %t is the tag, %f
	// is the field and %% is a percent sign. KeyList replaces the pattern with a list of
	// literal names.
	Key        string     `toml:"key" only:"counter" about:"its key, such as \"page:view:count\""`
	KeyPattern string     `toml:"keys" only:"keys, batch, burst" about:"names of the keys: \"product:%d\", with %d: number, %t: tag, %f: field; or a list of names"`
	KeyList    []string   // set if the keys setting is a list
	Count      int        `toml:"count" default:"1" range:"1 to 100000000000" only:"keys, batch, burst" about:"%d is a number from 0 to count-1; above 50 million keys, a sample is simulated"`
	Sample     int        // simulate only this many key numbers as a sample; 0 simulates all
	Fields     []string   `toml:"fields" only:"keys, batch, burst" about:"values of %f, such as [\"name\", \"price\"]; each number has all of them"`
	Tags       Tags       `toml:"tags" only:"keys, batch, burst" about:"values of %t: a number of tags, or a table"`
	Popularity Popularity `toml:"popularity" only:"keys, batch" about:"how often each key is used: \"uniform\" (the default), \"zipf(0.99)\", \"hot-key(0.6)\" or one of simulate list curves"`
	// Distribution is the method that maps keys to primaries. It comes from the cluster's settings.
	Distribution    slots.Distribution
	WritePopularity *Popularity `toml:"write_popularity" only:"keys" about:"popularity for writes, if it differs"`

	Rate     float64          `toml:"rate" unit:"/s" range-recorded:"above 0" only:"counter, keys, batch, recorded" also:"qps, ops, rps" about:"offered load, such as \"120k/s\"; either rate or workers"`
	Arrivals string           `toml:"arrivals" default:"poisson" choices:"poisson, constant" only:"counter, keys, batch, recorded" about:"with rate: operations arrive at random (poisson) or evenly"`
	Steps    []Step           `toml:"steps" only:"counter, keys, batch, recorded" about:"with rate: changes of it, such as [{ at = \"5s\", rate = \"10k/s\" }]"`
	Ramp     *Ramp            `toml:"ramp" only:"counter, keys, batch, recorded" about:"with rate: a linear change to another rate"`
	OnOff    *OnOff           `toml:"on_off" only:"counter, keys, batch, recorded" about:"with rate: operations arrive and pause in turn"`
	Workers  int              `toml:"workers" range:"1 to 1000000" only:"counter, keys, batch" about:"clients that each wait for a reply before the next operation; either workers or rate"`
	Think    sim.Distribution `toml:"think_time" only:"counter, keys, batch" about:"with workers: pause after each reply, or a distribution"`
	Pipeline int              `toml:"pipeline" default:"1" range:"1 to 4096" only:"counter, keys, batch" about:"with workers: commands that each sends at once"`

	Mix        []Share          `toml:"mix" only:"keys" about:"shares of commands, which add up to 1, such as { get = 0.9, set = 0.1 }; see simulate list commands"`
	Reads      float64          `toml:"read_rate" unit:"/s" only:"counter" about:"rate of reads of the counter's total, such as \"10/s\""`
	ValueSize  int64            `toml:"value_size" default:"100B" unit:"bytes" range:"0 to 512MiB" about:"size of a value; of a collection, that of each element"`
	ValueSizes []SizeShare      `toml:"value_sizes" only:"keys" about:"sizes with weights, [{ bytes = \"100B\", bytes_max = \"1KB\", weight = 9 }]"`
	SortSizes  bool             `toml:"sort_sizes" only:"keys" about:"the higher a key's number, the larger its value; else at random"`
	StoredSize int64            `toml:"stored_size" unit:"bytes" range:"0 to 4294966272" about:"size of a key in its node, if commands read or write only a part of it"`
	Elements   int              `toml:"elements" range:"0 to 4294967295" about:"each key is a collection of this many elements, below 4 GiB in all; 0: a string"`
	Type       string           `toml:"type" choices:"hash, list, set, zset" about:"type of collections; lists grow by LPUSH, shrink by LPOP, and may start empty; else a hash"`
	Integers   int              `toml:"distinct_integers" range:"0 to 10000" about:"values are numbers, of which there are this many; nodes may share their objects"`
	TTL        sim.Distribution `toml:"ttl" only:"keys, batch, burst, recorded" bare:"s" about:"TTL of keys that SETEX, EXPIRE or a script sets, or a distribution; else they outlive the run"`
	Command    string           `toml:"command" default-batch:"mget" default-burst:"set" only:"batch, burst" about:"command of each operation, such as \"mset\" or \"del\"; of a burst also \"publish\""`
	Size       int              `toml:"size" range-batch:"1 to 4096" range-burst:"1 to 200000000" only:"batch, burst" about:"batch: keys of an operation; burst: operations of a burst"`
	Order      string           `toml:"order" default-batch:"random" choices:"random, given, shuffled" only:"batch" about:"keys by popularity (random), with consecutive numbers (given), or with these shuffled"`

	Every sim.Distribution `toml:"every" range:"above 0" only:"burst" about:"interval between bursts, or a distribution"`
	Over  sim.Distribution `toml:"over" only:"burst" about:"time over which the operations of a burst are spread, or a distribution; else all come at once"`

	// Recording is the parsed and validated content of File. Its commands are replayed at
	// their recorded times, or at Rate if that is set.
	Recording *recording.Recording
	File      string            `toml:"file" only:"recorded" about:"commands of a real server, as a path from the scenario's folder"`
	Format    recording.Format  `toml:"format" choices:"monitor, csv" only:"recorded" about:"format of the file, as redis-cli monitor prints it or CSV; else it is recognized"`
	Commands  map[string]string `toml:"commands" only:"recorded" about:"what unknown commands run as, or \"skip\": { \"json.get\" = \"get\", \"bf.add\" = \"skip\" }"`
	Speed     float64           `toml:"speed" range:"0.000001 to 1000000" only:"recorded" about:"speed of the replay; 2 is twice as fast as recorded; else 1"`
	From      *time.Duration    `toml:"from" only:"burst, recorded" about:"burst: time of the first one, else after every; recorded: start of the replay, from the first command on"`
	For       time.Duration     `toml:"for" range:"above 0" only:"recorded" about:"duration of the replay; else all that is left"`
	Loop      bool              `toml:"loop" only:"recorded" about:"the replay starts again after its end"`

	Shards   int  `toml:"shards" default:"1" range:"1 to 4096" only:"counter" about:"number of keys over which the counter is sharded"`
	KeepTag  bool `toml:"same_slot" only:"counter" about:"these keys share a hash tag, and so a slot"`
	Copies   int  `toml:"copies" default:"1" range:"1 to 4096" only:"keys, batch" about:"copies of each key; a read uses one of them, a write all"`
	CopyKeys int  `toml:"copied_keys" range:"0 to 50000000" only:"keys, batch" about:"with copies: only this many keys have them, the hottest under zipf, hot-set and hot-key; 0: all"`
}

// StoredBytes returns the size of a key's stored value in bytes.
func (s *Spec) StoredBytes() int64 {
	return max(s.ValueSize, s.StoredSize, int64(s.Elements)*s.ValueSize)
}

// Scale returns a copy of s with its offered load multiplied by factor. It scales rates,
// the number of workers, the burst size and the replay speed. The keys and the sequence of
// operations do not change.
func (s Spec) Scale(factor float64) Spec {
	s.Rate *= factor
	s.Reads *= factor
	s.Steps = slices.Clone(s.Steps)
	for i := range s.Steps {
		s.Steps[i].Rate *= factor
	}
	if s.Ramp != nil {
		ramp := *s.Ramp
		ramp.To *= factor
		s.Ramp = &ramp
	}
	scale := func(n int) int { return max(1, int(math.Round(float64(n)*factor))) }
	if s.Workers > 0 {
		s.Workers = scale(s.Workers)
	}
	if s.Kind == burstKind {
		s.Size = scale(s.Size)
	}
	if s.Kind == recordedKind && s.Rate == 0 {
		s.Speed = s.speed() * factor
		s.Loop = s.Loop || factor > 1 // a faster replay would otherwise end early
	}
	return s
}

// Tags defines the values of %t in a key pattern. Key number i gets tag i modulo the number
// of tags.
type Tags struct {
	Count      int    `toml:"count" range:"1 to 200000000" about:"%t is a number from 0 to count-1; tags = 16 is short for it"`
	Template   string `toml:"template" about:"%t is a text such as \"t%d\", with numbers that give each primary the same number of tags"`
	PerPrimary int    `toml:"per_primary" range:"1 to 4096" about:"number of tags for each primary; with template"`
}

// Popularity is the distribution of accesses over key numbers.
type Popularity struct {
	// Kind is "uniform" (the default), "zipf" (number 0 is the hottest), "scrambled-zipf",
	// "hot-set", "hot-key", "latest" (the last number is the hottest), "gaussian",
	// "sequential" or one of [Curves].
	Kind   string
	Theta  float64 // zipf, scrambled-zipf, latest: exponent, 0 to 5
	Hot    float64 // hot-set: fraction of keys that are hot, 0 to 1
	Share  float64 // hot-set, hot-key: fraction of operations that go to the hot keys, 0 to 1
	Median float64 // gaussian: hottest key number as a fraction of the keyspace, 0 to 1
	Stddev float64 // gaussian: standard deviation as a fraction of the keyspace
	Repeat int     // sequential: consecutive accesses to each number; 0 means 1
}

// A Share is the fraction of operations, from 0 to 1, that use one command.
type Share struct {
	Command string
	Share   float64
}

// A Step sets a new rate at a given time.
type Step struct {
	At   time.Duration `toml:"at" about:"time of the change, warm-up included"`
	Rate float64       `toml:"rate" unit:"/s" about:"rate from then on"`
}

// A Ramp changes the rate linearly.
type Ramp struct {
	To   float64          `toml:"to" unit:"/s" about:"rate at the end of the ramp"`
	From time.Duration    `toml:"from" about:"start of the ramp"`
	Over sim.Distribution `toml:"over" range:"above 0" about:"duration of the ramp, or a distribution"`
}

// OnOff alternates between periods with traffic and pauses. The workload's rate applies
// during the on periods.
type OnOff struct {
	On  sim.Distribution `toml:"on" range:"above 0" about:"duration of each period with operations, or a distribution"`
	Off sim.Distribution `toml:"off" about:"duration of each pause in between, or a distribution"`
}

// fromOr returns s.From, or fallback if it is not set.
func (s Spec) fromOr(fallback time.Duration) time.Duration {
	if s.From == nil {
		return fallback
	}
	return *s.From
}

// shards returns the number of counter shards, which defaults to 1.

func (s Spec) shards() int { return max(1, s.Shards) }

// count returns how many key numbers are simulated.
func (s Spec) count() int {
	if len(s.KeyList) > 0 {
		return len(s.KeyList)
	}
	return max(1, cmp.Or(s.Sample, s.Count))
}

// division returns the mapping from keys to primaries. Cluster hash slots do not depend on
// the number of primaries.
func (s Spec) division(primaries int) slots.Division {
	if s.Distribution == slots.HashSlots {
		return slots.Division{}
	}
	return slots.Division{Primaries: primaries, By: s.Distribution}
}

// popularity returns the key popularity. Bursts always access keys sequentially.
func (s Spec) popularity() Popularity {
	if s.Kind == burstKind {
		return Popularity{Kind: "sequential"}
	}
	return s.Popularity
}

// writePopularity returns the key popularity for writes.
func (s Spec) writePopularity() Popularity {
	if s.WritePopularity == nil {
		return s.Popularity
	}
	return *s.WritePopularity
}

// shares returns the command mix. It returns nil for counters and recordings, whose
// commands are not configurable.
func (s Spec) shares() []Share {
	switch s.Kind {
	case keysKind:
		return s.Mix
	case batchKind, burstKind:
		return []Share{{s.Command, 1}}
	}
	return nil
}
