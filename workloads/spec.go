package workloads

import (
	"cmp"
	"math"
	"slices"
	"time"

	"hotslot/sim"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
	"hotslot/workloads/recording"
)

// constantArrivals is the value of Spec.Arrivals that replaces the default Poisson process.
const constantArrivals = "constant"

// A Spec describes one workload. It corresponds to a [workload.NAME] table in a scenario
// file, and the struct tags document each setting. [KindInfo.Settings] lists those that a
// kind of workload accepts.
type Spec struct {
	Name string
	Kind Kind `toml:"kind" common:"true" list:"workloads" about:"type of workload; see simulate list workloads"`

	Purpose Purpose `toml:"purpose" class:"question/purpose" default-queue:"queue" choices:"cache, counter, rate-limiter, lock, session-store, leaderboard, queue" about:"what the keys are for, which decides whether they may be evicted and which fixes suit them; unknown by default, except for a queue"`

	// Key is the key of a counter. Other kinds name their keys with KeyPattern, in which %d
	// is the key number from 0 to Count-1 (%016d pads it to 16 digits), %t is the tag, %f
	// is the field and %% is a percent sign. KeyList replaces the pattern with a list of
	// literal names.
	Key        string     `toml:"key" common:"true" about:"name of the counter's key, such as \"page:view:count\""`
	KeyPattern string     `toml:"keys" common:"true" about:"key name template, such as \"product:%d\", where %d is a number, %t a tag and %f a field; or a list of key names"`
	KeyList    []string   // set if the keys setting is a list
	Count      int        `toml:"count" common:"true" default:"1" range:"1 to 100000000000" about:"number of values for %d, which runs from 0 to count-1; above a million keys, a sample is simulated if it suffices"`
	Sample     int        // how many of the Count keys to simulate; 0 simulates all of them
	Fields     []string   `toml:"fields" about:"values for %f, such as [\"name\", \"price\"]; every key number is combined with every field"`
	Tags       Tags       `toml:"tags" about:"values for %t: a number of tags, or a table of the settings below"`
	Popularity Popularity `toml:"popularity" class:"question/popularity" common:"true" also:"distribution" about:"key popularity distribution: \"uniform\" (the default), \"zipf(0.99)\", \"hot-key(0.6)\", or \"meta-kvcache\", which Meta measured"`
	Weights    []float64  `toml:"weights" class:"question/popularity" about:"relative popularity of each key in a list of keys, such as [5, 2, 1]; replaces popularity"`
	TagWeights []float64  `toml:"tag_weights" class:"question/popularity" about:"relative popularity of the values of %t, such as [5, 2, 10]; all remaining tags share the last weight; replaces popularity"`
	TagNames   []string   // replace the first values of %t
	// Distribution is the method that maps keys to primaries. It comes from the cluster's settings.
	Distribution    slots.Distribution
	WritePopularity *Popularity `toml:"write_popularity" class:"question/popularity" about:"key popularity distribution for writes; defaults to popularity"`

	Rate      float64          `toml:"rate" class:"question/rate" common:"true" unit:"/s" range-recorded:"above 0" also:"qps, ops, rps" about:"offered load of an open-loop workload, such as \"120k/s\"; set either rate or workers"`
	Arrivals  string           `toml:"arrivals" class:"question/schedule" default:"poisson" choices:"poisson, constant" about:"with rate, whether operations arrive at random (poisson) or at fixed intervals"`
	Steps     []Step           `toml:"steps" class:"question/schedule" about:"scheduled changes to rate, such as [{ at = \"5s\", rate = \"10k/s\" }]"`
	Ramp      *Ramp            `toml:"ramp" class:"question/schedule" about:"linear change from rate to another rate"`
	Clump     float64          `toml:"clump" default:"1" range:"1 to 4096" about:"with rate, mean number of operations that one process starts at the same instant; with client.pipelined, they share socket reads"`
	OnOff     *OnOff           `toml:"on_off" class:"question/schedule" about:"alternates between periods of traffic at rate and idle periods"`
	Workers   int              `toml:"workers" takes:"workers" range:"1 to 1000000" about:"number of closed-loop clients, each of which waits for a reply before its next operation; set either workers or rate"`
	ThinkTime sim.Distribution `toml:"think_time" about:"how long a worker pauses after each reply or pipeline; can be a distribution"`
	Pipeline  int              `toml:"pipeline" default:"1" range:"1 to 4096" about:"number of commands that a worker sends at once"`

	Mix              []Share          `toml:"mix" common:"true" about:"fraction of operations for each command, adding up to 1, such as { get = 0.9, set = 0.1 }; see simulate list commands"`
	ReadRate         float64          `toml:"read_rate" class:"question/rate" unit:"/s" about:"rate at which the counter's total is read, such as \"10/s\""`
	ValueSize        int64            `toml:"value_size" common:"true" default:"100B" unit:"bytes" range:"0 to 512MiB" about:"size of each value or, for collections, of each element"`
	ValueSizes       []SizeShare      `toml:"value_sizes" about:"weighted value sizes, such as [{ bytes = \"100B\", bytes_max = \"1KB\", weight = 9 }]"`
	StoredSize       int64            `toml:"stored_size" unit:"bytes" range:"0 to 4294966272" about:"total stored size of each key, for commands that read or write only part of the value"`
	Elements         int              `toml:"elements" range:"0 to 4294967295" about:"makes each key a collection with this many elements, under 4 GiB in total; 0 means a string"`
	Type             string           `toml:"type" choices:"hash, list, set, zset, stream" about:"collection type, hash by default; lists and streams grow and shrink unless grows is false, and may start empty"`
	Grows            *bool            `toml:"grows" about:"whether commands change the length of values; by default, a hash, set or zset changes only if it starts empty or loses members"`
	DistinctIntegers int              `toml:"distinct_integers" advanced:"true" range:"0 to 10000" about:"makes values integers with this many distinct values, so that nodes can use shared integer objects"`
	TTL              sim.Distribution `toml:"ttl" bare:"s" about:"TTL applied by SETEX, EXPIRE and scripts; by default, keys do not expire during the run; can be a distribution"`
	Command          string           `toml:"command" default-batch:"mget" default-burst:"set" about:"command that each operation runs, such as \"mset\" or \"del\"; a burst can also use \"publish\""`
	Size             int              `toml:"size" range-batch:"1 to 65535" range-burst:"1 to 200000000" about:"batch: keys per operation; burst: keys per burst"`
	Order            string           `toml:"order" default-batch:"random" choices:"random, given, shuffled" about:"how a batch picks its keys: by popularity (random), consecutively (given), or consecutively and then shuffled (shuffled)"`

	Counts          map[string]int `toml:"counts" about:"number of elements that a command reads, adds, removes, or keeps when it trims, such as { zrevrange = 10 }"`
	WithScores      bool           `toml:"with_scores" also:"withscores, scores" about:"ranges of a sorted set, such as ZREVRANGE, also return the scores (WITHSCORES), which takes several times as long"`
	Pages           map[string]int `toml:"pages" about:"number of times that an operation sends a command, one after another, such as { hscan = 30 }; its latency covers all of them"`
	MaxLength       int            `toml:"max_length" range:"0 to 1000000000" also:"maxlen" about:"number of entries to which XADD trims its stream (MAXLEN); 0 means no limit"`
	Script          []string       `toml:"script" also:"transaction, lua" about:"commands that EVAL, FCALL or EXEC runs for each key, such as [\"zadd\", \"zrange 10\"]; also \"del other\" (another key) and \"incr once\""`
	ScriptTime      time.Duration  `toml:"script_time" range:"0s to 1h" about:"measured execution time of the script or transaction; by default, the sum of its commands"`
	ScriptAbsentKey bool           `toml:"script_absent_key" advanced:"true" about:"the script also declares a key that never exists, such as a channel, so it gets TRYAGAIN during a migration"`
	// Custom holds the commands that the scenario declares, by lowercase name.
	Custom map[string]wire.Command

	Every sim.Distribution `toml:"every" range:"above 0" about:"interval between bursts; can be a distribution"`
	Over  sim.Distribution `toml:"over" about:"time over which each burst is spread; by default, it runs at full speed; can be a distribution"`

	RateLimit      float64 `toml:"rate_limit" unit:"/s" range:"above 0" also:"throttle" about:"limit over all clients, such as \"50k/s\"; with rate, further operations are refused; a burst is slowed to this many keys"`
	KeysPerCommand int     `toml:"keys_per_command" range:"1 to 65535" about:"number of keys that a burst puts in each multi-key command, such as MSET, or in each script or transaction; 1 by default"`

	BurstTag string `toml:"burst_tag" default-burst:"all" choices:"all, next, random" about:"values of %t that each burst uses: all (the default), the next in turn, or a random one, on which workloads agree"`

	Protocol       string           `toml:"protocol" default-queue:"list" choices:"list, reliable-list, sorted-set, stream, bullmq" about:"commands that add, take and finish a job; the default, list, uses LPUSH and BRPOP"`
	Consumers      int              `toml:"consumers" default-queue:"10" range:"1 to 100000" about:"number of consumers, 10 by default, divided evenly among the queues; each processes one job at a time"`
	ProcessingTime sim.Distribution `toml:"processing_time" about:"time that a consumer needs for each job; can be a distribution"`
	BlockTimeout   time.Duration    `toml:"block_timeout" about:"timeout of a consumer's blocking command, after which the consumer sends it again; 0 means no timeout"`
	ConsumerGroup  string           `toml:"consumer_group" about:"name of the consumers' group on a stream; each group receives every entry, and consumers in one group compete"`

	// Recording is the parsed and validated content of File. Its commands are replayed at
	// their recorded times, or at Rate if that is set.
	Recording *recording.Recording
	File      string            `toml:"file" about:"file of commands captured from a real server, relative to the scenario's directory"`
	Format    recording.Format  `toml:"format" choices:"monitor, csv" about:"file format, either redis-cli monitor output or CSV; detected automatically by default"`
	Commands  map[string]string `toml:"commands" about:"maps unknown commands to simulated ones or to \"skip\", such as { \"json.get\" = \"get\", \"bf.add\" = \"skip\" }"`
	Speed     float64           `toml:"speed" class:"question/rate" range:"0.000001 to 1000000" about:"replay speed, 1 by default; 2 replays twice as fast as recorded"`
	From      *time.Duration    `toml:"from" about:"burst: time of the first one (default: one interval, or the warm-up in a shorter run); recorded: offset at which the replay starts"`
	For       time.Duration     `toml:"for" range:"above 0" about:"length of the recording to replay; by default, the rest of the file"`
	Loop      bool              `toml:"loop" about:"restart the replay when it ends"`

	Requests    int                `toml:"requests" range:"1 to 1000000000" about:"number of application requests that the recorded test makes"`
	RequestRate float64            `toml:"request_rate" unit:"/s" range:"above 0" about:"application requests per second in production, such as \"5k/s\""`
	KeyPatterns map[string]Pattern `toml:"patterns" about:"key patterns in production, such as { \"cart:*\" = { count = 5000 } }; also popularity, purpose, elements, tag_count, value_size"`
	Startup     []string           `toml:"startup" about:"commands that are sent at start-up and so are not scaled to production, each with its key pattern, such as [\"HGETALL redirects\"]"`

	Shards      int   `toml:"shards" common:"true" default:"1" range:"1 to 4096" about:"number of keys that each key is split across, in all workloads that use it; a read of the whole value visits all of them"`
	ShardedKeys int   `toml:"sharded_keys" range:"0 to 50000000" about:"shard only this many keys, which are the hottest with zipf, hot-set and hot-key popularity; 0 shards all keys"`
	Spread      bool  `toml:"spread" about:"choose the suffixes of a key's shards so that they go to the primaries in turn, instead of numbering them from 0"`
	SameSlot    *bool `toml:"same_slot" about:"shards and copies keep their key's hash tag, unless this is false; true adds one or, in a batch, picks keys with the same %t"`
	Copies      int   `toml:"copies" default:"1" range:"1 to 4096" about:"number of copies of each key, in all workloads that use it; a read uses one copy and a write updates all of them"`
	CopiedKeys  int   `toml:"copied_keys" range:"0 to 50000000" about:"copy only this many keys, which are the hottest with zipf, hot-set and hot-key popularity; 0 copies all keys"`

	IndependentShards bool `toml:"independent_shards" about:"every operation uses only one of a key's shards, as in a rate limiter whose shards each enforce a share of the limit"`

	followed   *layout // see [Spec.Follow]; nil if the settings above decide
	stratified strata  // see [Family.Sample]; nil if one sample stands for all keys
}

// StoredBytes returns the size of a key's stored value in bytes.
func (s *Spec) StoredBytes() int64 { return s.storedBytes(s.ValueSize) }

// storedBytes is like StoredBytes for a key whose value or elements have the given size.
func (s *Spec) storedBytes(valueSize int64) int64 {
	return max(s.StoredSize, int64(max(1, s.Elements))*valueSize)
}

// Scale returns a copy of s with its offered load multiplied by factor. It scales rates, their limit,
// the number of workers, the burst size and the replay speed. The keys and the sequence of
// operations do not change.
func (s Spec) Scale(factor float64) Spec {
	s.Rate *= factor
	s.ReadRate *= factor
	if s.IsThrottled() {
		s.RateLimit *= factor
	}
	s.Steps = slices.Clone(s.Steps)
	for i := range s.Steps {
		s.Steps[i].Rate *= factor
	}
	if s.Ramp != nil {
		ramp := *s.Ramp
		ramp.To *= factor
		s.Ramp = &ramp
	}
	if s.IsClosedLoop() {
		s.Workers = scaleCount(s.Workers, factor)
	}
	s.Kind.Info().scale(&s, factor)
	return s
}

// IsClosedLoop reports whether the workers determine the amount of load. That is not so for consumers, or for the
// workers of a burst, who share a fixed amount of work.
func (s *Spec) IsClosedLoop() bool {
	return s.Workers > 0 && s.ConsumerProtocol() == nil && !s.Kind.Info().Periodic
}

// scaleCount returns n times factor, rounded to a whole number that is at least 1.
func scaleCount(n int, factor float64) int { return max(1, int(math.Round(float64(n)*factor))) }

// Tags defines the values of %t in a key pattern. Key number i gets tag i modulo the number
// of tags.
type Tags struct {
	Count      int    `toml:"count" range:"1 to 200000000" about:"number of values for %t, which runs from 0 to count-1; tags = 16 is shorthand for this setting"`
	Template   string `toml:"template" about:"template for %t, such as \"t%d\"; the numbers are chosen so that every primary gets the same number of tags"`
	PerPrimary int    `toml:"per_primary" range:"1 to 4096" about:"number of tags per primary; used with template"`
}

// Popularity describes how accesses are distributed over the keys.
type Popularity struct {
	// Kind is "uniform" (the default), "zipf" (number 0 is the hottest), "scrambled-zipf",
	// "hot-set", "hot-key", "sequential" or [MeasuredCurve].
	Kind  string
	Theta float64 // zipf, scrambled-zipf: exponent, 0 to 5
	Hot   float64 // hot-set: fraction of keys that are hot, 0 to 1
	Share float64 // hot-set, hot-key: fraction of operations that go to the hot keys, 0 to 1
}

// A Share is the fraction of operations, from 0 to 1, that use one command.
type Share struct {
	Command string
	Share   float64
}

// A Step sets a new rate at a given time.
type Step struct {
	At   time.Duration `toml:"at" about:"time of the change, counted from the start of the warm-up"`
	Rate float64       `toml:"rate" unit:"/s" about:"new rate"`
}

// A Ramp changes the rate linearly.
type Ramp struct {
	To   float64          `toml:"to" unit:"/s" about:"rate at the end of the ramp"`
	From time.Duration    `toml:"from" about:"time at which the ramp starts"`
	Over sim.Distribution `toml:"over" range:"above 0" about:"duration of the ramp; can be a distribution"`
}

// OnOff alternates between periods with traffic and pauses. The workload's rate applies
// during the on periods.
type OnOff struct {
	On  sim.Distribution `toml:"on" range:"from 10us" about:"duration of each active period; can be a distribution"`
	Off sim.Distribution `toml:"off" about:"duration of each idle period; can be a distribution"`
}

// fromOr returns s.From, or fallback if it is not set.
func (s Spec) fromOr(fallback time.Duration) time.Duration {
	if s.From == nil {
		return fallback
	}
	return *s.From
}

// shards returns the number of shards per key, which defaults to 1.
func (s Spec) shards() int { return max(1, s.Shards) }

// count returns how many values of %d are simulated.
func (s Spec) count() int {
	if s.Key != "" { // A preset may have brought more keys.
		return 1
	}
	if len(s.KeyList) > 0 {
		return len(s.KeyList)
	}
	return max(1, cmp.Or(s.Sample, s.Count))
}

// fullCount is like count, but ignores the sample.
func (s Spec) fullCount() int {
	s.Sample = 0
	return s.count()
}

// division returns the mapping from keys to primaries. Cluster hash slots do not depend on
// the number of primaries.
func (s Spec) division(primaries int) slots.Division {
	if s.Distribution == slots.HashSlots {
		return slots.Division{}
	}
	return slots.Division{Primaries: primaries, By: s.Distribution}
}

// shares returns the command mix. It returns nil for counters and recordings, whose
// commands are not configurable.
func (s *Spec) shares() []Share { return s.Kind.Info().shares(s) }
