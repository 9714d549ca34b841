package workloads

import (
	"fmt"
	"slices"
	"strings"

	"hotslot/sim/wire"
)

// A Kind is the name of a kind of workload, such as [KindBatch]. Each kind is defined in its own
// file, kind_NAME.go.
//
// Code that treats kinds differently should ask for the property that it depends on, with
// [Kind.Info] or [Kind.Accepts], so that it also handles the kinds that are added later.
type Kind string

// Kinds returns all kinds of workload, in the order in which they are documented.
func Kinds() []KindInfo { return slices.Clone(kinds) }

var kinds = []KindInfo{
	counterInfo,
	keysInfo,
	batchInfo,
	burstInfo,
	queueInfo,
	recordedInfo,
	applicationInfo,
}

// A KindInfo defines a kind of workload. Its properties are all false for a kind whose operations
// each use one key and arrive steadily.
type KindInfo struct {
	Name        Kind
	Description string // one line, for simulate list workloads and the reference page

	// Settings holds the keys that the kind accepts in a [workload.NAME] table. The loader rejects
	// all others. Some of them belong to the clients and not to [Spec].
	Settings []string
	// Required maps each setting that a scenario must give to an example value in TOML syntax.
	Required map[string]string

	Batched      bool // each operation uses [Spec.Size] keys
	Periodic     bool // operations come in bursts that end by themselves, with idle time in between
	HasConsumers bool // besides the operations that add jobs, [Spec.Consumers] clients take them

	behavior
}

// A behavior is the part of a kind that depends on the [Spec]. Each kind implements it with a type
// that embeds [defaults].
type behavior interface {
	// validate implements [Spec.Validate]. It must accept any spec without panicking.
	validate(s *Spec) error
	// shares returns the commands that the clients send, or nil if they are not configurable.
	shares(s *Spec) []Share
	// consumers returns the clients that block until there is a job.
	consumers(s *Spec) consumerPool
	// scale multiplies the load by factor, except for the rates and workers, which [Spec.Scale] handles.
	scale(s *Spec, factor float64)
	// prepare builds the tables of w, whose spec is valid. It must set w.keys.
	prepare(w *Workload, primaries int, cache *Cache) error
	// loads returns the loads of one run, at most [MaxLoads], numbered consecutively from o.load.
	// [Spec.Rate] applies to the first.
	loads(w *Workload, o sourceBase) []Load
	// addKeyRates implements [Workload.AddKeyRates].
	addKeyRates(w *Workload, rates []float64, opsPerSecond float64, match func(wire.Command) bool)
}

// Info returns the definition of k. For an unknown kind, it has no name, settings or properties.
func (k Kind) Info() KindInfo {
	for i := range kinds {
		if kinds[i].Name == k {
			return kinds[i]
		}
	}
	return KindInfo{behavior: defaults{}}
}

// IsValid reports whether k is one of [Kinds].
func (k Kind) IsValid() bool { return k.Info().Name != "" }

// Accepts reports whether a workload of kind k can have the setting with the given key, such as "pages".
func (k Kind) Accepts(setting string) bool { return slices.Contains(k.Info().Settings, setting) }

// Groups of settings that several kinds accept.
const (
	commonSettings = `kind purpose preset value_size stored_size elements type grows distinct_integers prefill
		wait_replicas flush_interval flush_count queue_rate processes zone read_from cache basis_name`
	patternSettings    = "keys count tags slots shards spread same_slot"
	rateSettings       = "rate rate_limit arrivals steps ramp on_off"
	workerSettings     = "workers think_time pipeline"
	commandSettings    = "ttl counts with_scores max_length script script_time script_absent_key"
	blockingSettings   = "block_timeout consumer_group"
	splitSettings      = "split chunk_size chunk_first"
	copySettings       = "copies copied_keys"
	tenantSettings     = "part_of share"
	subscriberSettings = `subscribers subscribed_patterns slow_subscribers slow_subscriber_rate resubscribe_delay
		subscriber_timeout`
)

// settings returns the keys in the space-separated groups, and those that every kind accepts.
func settings(groups ...string) []string {
	return strings.Fields(commonSettings + " " + strings.Join(groups, " "))
}

// defaults implements [behavior] for a workload that sends single-key commands to the keys of a
// pattern. Every kind overrides validate, and the other methods as needed.
type defaults struct{}

func (defaults) validate(s *Spec) error { return fmt.Errorf("unknown workload kind %q", s.Kind) }

func (defaults) shares(*Spec) []Share { return nil }

func (defaults) consumers(s *Spec) consumerPool { return s.blockingWorkers() }

func (defaults) scale(*Spec, float64) {}

func (defaults) prepare(w *Workload, primaries int, cache *Cache) error {
	s := &w.spec
	if err := w.nameKeys(primaries, cache); err != nil {
		return err
	}
	w.popularity = s.sampler(s.Popularity, cache)
	if s.WritePopularity != nil {
		w.writePopularity = s.sampler(*s.WritePopularity, cache)
	}
	w.mix = newMix(s)
	w.sizes = newSizes(*s)
	return nil
}

func (defaults) loads(w *Workload, o sourceBase) []Load {
	return []Load{w.newLoad(o, newKeyspace(o, w))}
}
