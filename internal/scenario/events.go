package scenario

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"hotslot/internal/scenario/schema"
	"hotslot/internal/scenario/threshold"
	"hotslot/sim"
	"hotslot/sim/cache"
	"hotslot/sim/fault"
	"hotslot/sim/gossip"
	"hotslot/sim/migration"
	"hotslot/sim/operator"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// An eventTable holds the settings of an [event.NAME] table.
type eventTable struct {
	At     string           `toml:"at" class:"question/occasion" common:"true" bare:"s" about:"when the action runs, counted from the start of the warm-up: \"5s\", \"random(5s, 10s)\" or \"never\""`
	When   string           `toml:"when" class:"question/occasion" about:"condition that triggers the action, such as \"node.utilization.max > 80% for 2s\"; an alternative to at"`
	After  string           `toml:"after" class:"question/occasion" about:"event name or timeline entry type that triggers the action; an alternative to at; see simulate list timeline"`
	Of     string           `toml:"of" class:"question/occasion" about:"if after is a timeline entry type, only entries that follow this event trigger the action"`
	Delay  sim.Distribution `toml:"delay" class:"question/occasion" about:"time between the trigger (after or when) and the action; can be a distribution"`
	Every  sim.Distribution `toml:"every" about:"interval at which the action repeats; without at, it first runs after one interval; can be a distribution"`
	Repeat int              `toml:"repeat" range:"1 to 10000" about:"total number of times that an action with every runs; by default it repeats until the run ends"`
	Do     string           `toml:"do" common:"true" about:"action to perform, such as \"kill\" or \"reshard\"; see simulate list actions"`

	Node []fault.Selector `toml:"node" class:"question/occasion" common:"true" also:"nodes" about:"target of the action: \"primary 0\", \"replica 0.1\", \"primary of key foo\", \"busiest primary\", \"zone 1\", \"all\", or a list"`
	From []fault.Selector `toml:"from" about:"other side of a network fault (default: all other nodes, but not clients), or reshard sources (default: all primaries)"`
	To   []fault.Selector `toml:"to" about:"add-node, replicate: the primary to replicate; forget: the node to forget; drain: the target (default: all other primaries)"`

	For       sim.Distribution `toml:"for" common:"true" also:"duration, length" range:"above 0" about:"how long the action lasts (default: the rest of the run); for kill and crash-host, the time until restart; can be a distribution"`
	BlockTime sim.Distribution `toml:"block_time" about:"how long the node is blocked; for slow-disk, the time added to each fsync; can be a distribution"`
	Latency   sim.Distribution `toml:"latency" about:"added one-way latency; a distribution is sampled once each time the event occurs"`
	Direction string           `toml:"direction" default:"both" choices:"both, one-way" about:"which traffic is affected; \"one-way\" affects only traffic that the target nodes send to the other side"`
	Handover  bool             `toml:"handover" default:"true" about:"fail over to a replica before stopping a primary; if false, primaries are stopped while they serve traffic"`
	Downtime  sim.Distribution `toml:"downtime" default:"1s" range:"0s to 24h" about:"time from each node's shutdown until it starts again, before loading and resyncing; a distribution is sampled once per event"`
	Mode      string           `toml:"mode" default:"default" choices:"default, force, takeover" about:"CLUSTER FAILOVER option to use"`
	Async     *bool            `toml:"async" about:"true sends FLUSHALL ASYNC and false FLUSHALL SYNC; by default node.lazyfree_lazy_user_flush decides"`
	Feature   string           `toml:"feature" choices:"cache, coalescing, buffer" about:"client feature to turn on or off in all processes"`

	// The tagged fields of the event are the settings that need no conversion.
	fault.Event

	Key               string             `toml:"key" about:"selects the slot that contains this key, and for move-slots also those of its shards or copies; an alternative to slots"`
	Count             int                `toml:"count" range:"1 to 16384" about:"number of slots to migrate: in total for reshard, per new node for scale-out, at most for move-hot-slots"`
	Replicas          []fault.Selector   `toml:"replicas" about:"nodes that join as replicas of the new primaries, such as \"added 1\""`
	Weights           map[string]float64 `toml:"weights" upstream:"--cluster-weight" about:"relative node weights, such as { \"primary 0\" = 2 }; unlisted nodes have weight 1"`
	Threshold         float64            `toml:"threshold" default:"2" range:"0 to 100" upstream:"--cluster-threshold" about:"percentage by which a node's slot count may deviate from its target"`
	UseEmptyPrimaries bool               `toml:"use_empty_primaries" upstream:"--cluster-use-empty-masters" about:"also assign slots to primaries that have none"`
	Planner           string             `toml:"planner" default:"redis-cli" list:"planners" about:"algorithm that decides which slots move where"`
	By                string             `toml:"by" default:"cpu" list:"loads" about:"how node load is measured"`
	Tolerance         float64            `toml:"tolerance" range:"0 to 100" about:"percentage by which a node's load may exceed the mean"`

	Tool         string           `toml:"tool" default:"redis-cli" choices:"redis-cli, minimal, atomic" about:"migration method: redis-cli (key by key, as in 7.0), minimal (with fewer commands), or atomic (Valkey 9, Redis 8.4)"`
	BatchSize    int              `toml:"batch_size" default:"10" range:"1 to 100000" upstream:"--cluster-pipeline" about:"keys per MIGRATE command"`
	Timeout      time.Duration    `toml:"timeout" default:"1m" range:"1ms to 24h" bare:"ms" upstream:"--cluster-timeout" about:"timeout of each MIGRATE command"`
	ReplyTimeout time.Duration    `toml:"reply_timeout" range:"1ms to 24h" about:"how long the migration tool waits for a reply; no limit by default"`
	Replace      bool             `toml:"replace" upstream:"--cluster-replace" about:"overwrite keys that already exist on the target"`
	Parallel     int              `toml:"parallel" default:"1" range:"1 to 1000" about:"number of slots migrated concurrently"`
	Pause        sim.Distribution `toml:"pause" range:"0s to 24h" about:"pause after each batch of keys or, in a rolling restart, after each node has recovered; can be a distribution"`
}

// maxEvents is the maximum number of events in a scenario.
const maxEvents = 1000

// events decodes the events in file order, skipping those with errors.
func (b *binder) events(v *value, all *[]fault.Event) {
	b.failIf(!isTable(v), v, "%s is not a table. Define each one as [event.NAME]", schema.Describe(v.data))
	if !checkNamedTables[eventTable](b, v) {
		return
	}
	for _, name := range v.table().keys {
		before := len(b.errs)
		if e := b.event(name, v.get(name)); len(b.errs) == before {
			*all = append(*all, e)
		}
	}
}

// event decodes one event.
func (b *binder) event(name string, v *value) fault.Event {
	before := len(b.errs)
	b.checkName(v, name)
	t := schema.Default[eventTable]()
	b.table(v, &t, "")
	a := fault.Do(t.Do).Action()
	rolling := a.Do == fault.DoRollingRestart
	if rolling && t.Node == nil {
		t.Node = []fault.Selector{{Kind: fault.AtAll}}
	}
	switch {
	case !isTable(v):
	case t.Do == "":
		b.fail(v, `do is missing. For example: do = "kill"`)
	case a.Do == "":
		b.failOnError(v.at("do"), unknownAction(t.Do))
	default:
		for _, key := range v.table().keys {
			b.failIf(!acceptsSetting(a, key), v.get(key), "does not apply to action %q. Remove it", t.Do)
		}
		needed, _, _ := strings.Cut(a.Example, " ")
		b.failIf(needed != "" && !v.has(needed), v, "%s is missing. For example: %s", needed, a.Example)
		b.failIf(acceptsSetting(a, "node") && t.Node == nil && len(b.errs) == before, v,
			`node is missing. For example: node = "primary 0"`)
	}
	e := t.Event
	e.Name, e.Do = name, a.Do
	e.When = b.when(v, &t)
	e.Nodes, e.Others = t.Node, slices.Concat(t.From, t.To, t.Replicas)
	e.For, e.Duration = t.For.Mean(), t.BlockTime.Mean()+t.Latency.Mean()
	e.Random = t.random()
	e.OneWay = t.Direction == "one-way"
	switch t.Mode {
	case "force":
		e.Mode = gossip.FailoverForce
	case "takeover":
		e.Mode = gossip.FailoverTakeover
	}
	switch {
	case t.Async == nil:
	case *t.Async:
		e.Flush = wire.FlushAsync
	default:
		e.Flush = wire.FlushSync
	}
	switch t.Feature {
	case "coalescing":
		e.Feature = cache.FeatureCoalescing
	case "buffer":
		e.Feature = cache.FeatureBuffering
	}
	if rolling {
		e.Handover, e.Duration, e.Pace.Pause = t.Handover, t.Downtime.Mean(), t.Pause
		e.Random.Duration = t.Downtime
	}
	if e.Do.Has(fault.Migrates) {
		b.migration(v, &t, &e)
	}
	return e
}

// random returns the distributions that are sampled each time the event fires.
func (t *eventTable) random() fault.Random {
	drawn := func(d sim.Distribution) sim.Distribution {
		if d.Shape == sim.ShapeConstant {
			return sim.Distribution{}
		}
		return d
	}
	c := fault.Random{
		Delay:    drawn(t.Delay),
		For:      drawn(t.For),
		Duration: drawn(t.BlockTime),
		Every:    t.Every,
		MaxCount: t.Repeat,
	}
	if t.Latency != (sim.Distribution{}) {
		c.Duration = drawn(t.Latency)
	}
	return c
}

// when decodes the settings that determine when an event fires.
func (b *binder) when(v *value, t *eventTable) fault.When {
	given := 0
	for _, text := range []string{t.At, t.After, t.When} {
		if text != "" {
			given++
		}
	}
	switch {
	case t.At == "never": // overrides after and when, so that a strategy can disable any event
		return fault.When{At: sim.Never}
	case given == 0 && !v.has("at") && !t.Every.IsZero() && !v.has("delay") && !v.has("of"):
		// a repeating event with no start time first fires after one interval
		return fault.When{At: sim.Time(t.Every.Mean())}
	case given == 0:
		b.failIf(isTable(v) && !v.has("at") && !v.has("after") && !v.has("when"), v,
			`at is missing. For example: at = "5s"`)
	case given > 1:
		b.fail(v.at("after"), "at, after and when are mutually exclusive. Keep only one")
	case t.After != "":
		return fault.When{At: sim.Time(t.Delay.Mean()), After: t.After, AfterEvent: t.Of}
	case t.When != "":
		alert, err := threshold.ParseAlert(t.When)
		b.failOnError(v.at("when"), err)
		return fault.When{At: sim.Time(t.Delay.Mean()), Alert: alert}
	}
	b.failIf(v.has("delay"), v.at("delay"), "has no effect without after. Remove it")
	b.failIf(v.has("of"), v.at("of"), "has no effect without after. Remove it")
	if t.At == "" {
		return fault.When{At: sim.Never}
	}
	name, args, ok := schema.ParseCall(t.At)
	if ok && (name == "random" || name == "uniform") && len(args) == 2 {
		from, err1 := schema.ParseDuration(args[0])
		until, err2 := schema.ParseDuration(args[1])
		if err1 == nil && err2 == nil && until >= from {
			return fault.When{At: sim.Time(from), Until: sim.Time(until)}
		}
	}
	if _, err := schema.ParseDistribution(t.At); err == nil {
		t.At = b.resolveDuration(v.get("at"), &schema.Setting{}).(string)
	}
	at, err := schema.ParseDuration(t.At)
	b.failIf(err != nil, v.at("at"), `%q is not a time. For example: "5s", "random(5s, 10s)" or "never"`, t.At)
	return fault.When{At: sim.Time(at)}
}

// migration decodes the slot selection, tool and pacing of a migration event.
func (b *binder) migration(v *value, t *eventTable, e *fault.Event) {
	b.failIf(t.Key != "" && t.Ranges != nil, v.at("key"), "slots is also set. Remove one of the two")
	b.failIf(acceptsSetting(e.Do.Action(), "key") && t.Key == "" && !v.has("slots"), v,
		`slots is missing. For example: slots = "0-5460" or key = "user:1"`)
	if t.Key != "" {
		e.Ranges = []slots.Range{{First: slots.Of(t.Key), Last: slots.Of(t.Key)}}
	}
	b.failIf(e.Do == fault.DoIsolateSlot && len(e.Ranges) > 0 && len(e.Ranges)+e.Ranges[0].Len() > 2, v.at("slots"),
		"only one slot can be isolated at a time. Specify a single slot")
	joins := func(p fault.Selector) bool { return p.Kind == fault.AtAdded || p.Kind == fault.AtAllAdded }
	for _, p := range e.Nodes {
		b.failIf(e.Do == fault.DoScaleOut && !joins(p), v.at("node"),
			`scale-out must target new nodes, such as "added 0" or "added 0 to 2"`)
	}

	algorithm, _ := migration.LookupAlgorithm(t.Planner)
	e.Selection = operator.Selection{
		Count:     t.Count,
		By:        operator.LoadMetric(t.By),
		Tolerance: migration.DecimalOf(t.Tolerance),
		Balancing: migration.RebalanceOptions{Algorithm: algorithm, Threshold: migration.DecimalOf(t.Threshold),
			UseEmpty: t.UseEmptyPrimaries || e.Do == fault.DoScaleOut},
	}
	maxWeight := float64(migration.MaxDecimal / migration.One)
	for _, name := range v.find("weights").table().keys {
		p, err := ParseSelector(name)
		at, weight := v.find("weights").get(name), t.Weights[name]
		b.failOnError(at, err)
		b.failIf(weight < 0 || weight > maxWeight, at, "%v is out of range (0 to %v)", weight, maxWeight)
		e.Weights = append(e.Weights, fault.Weight{Nodes: p, Weight: migration.DecimalOf(min(weight, maxWeight))})
	}

	e.Tool = migration.RedisCLI()
	e.Tool.Minimal, e.Tool.Atomic = t.Tool == "minimal", t.Tool == "atomic"
	e.Tool.Batch = t.BatchSize
	e.Tool.Timeout = t.Timeout
	e.Tool.ReplyTimeout = t.ReplyTimeout
	e.Tool.Replace = t.Replace
	e.Pace = operator.Pace{Parallel: t.Parallel, Pause: t.Pause}
}

// parseRanges parses slot ranges such as "0-5460, 7", or "none".
func parseRanges(text string) (all []slots.Range, err error) {
	if text == "none" {
		return nil, nil
	}
	for part := range strings.SplitSeq(text, ",") {
		first, last, two := strings.Cut(strings.TrimSpace(part), "-")
		if !two {
			last = first
		}
		a, err1 := strconv.Atoi(first)
		z, err2 := strconv.Atoi(last)
		if err1 != nil || err2 != nil || a < 0 || z < a || z >= slots.Count {
			return nil, fmt.Errorf(`%q is not a slot range. For example: "5461-10922"`,
				strings.TrimSpace(part))
		}
		all = append(all, slots.Range{First: slots.Slot(a), Last: slots.Slot(z)})
	}
	return all, nil
}
