// Package result defines the outcome of a scenario as plain data, and its JSON
// encoding, hotslot.result/5. Every report is rendered from a [Result], so a saved
// result can be reported again without a new run.
//
// The JSON encoding of a Result is stable, but most of this package's Go API is not; see
// docs/reference/compatibility.md. A key is never renamed or removed. One may be added if its
// zero value is right for older results, which lack it.
//
// [Capacity], [Review], [Advice] and [Changes] describe the other JSON files that the simulate
// command writes. No public function computes them.
//
// A run is one strategy simulated with one seed. Unless stated otherwise, values are
// means over seeds, shares and utilizations range from 0 to 1, and times are in
// microseconds; a time whose JSON key ends in "_s" is in seconds. A float64
// field is always finite. A value that may be unknown, such as the time of an event
// that never happened, is a [Mean] or a [Number].
//
// The struct tag "seeds" says how a field is combined across seeds:
//
//   - no tag: floating-point values are averaged; integers, strings and booleans come
//     from the first seed
//   - "first": the first seed's value
//   - "some": the first nonzero value
//   - "nonzero": the mean of the nonzero values
//   - "sum" and "max": the sum and the maximum
//   - "by F": list entries with the same value in field F are combined with each other
//
// The struct tag "metric" names the threshold metric that supplies a field's value, so
// that each metric is computed in only one place.
package result

import (
	"cmp"
	"maps"
	"slices"
)

// Schema identifies the JSON format of a [Result].
const Schema = "hotslot.result/5"

// A Result is the outcome of running every strategy of a scenario with every seed.
type Result struct {
	Schema     string      `json:"schema"`
	Scenario   Scenario    `json:"scenario"`
	Seeds      []uint64    `json:"seeds"`      // seeds that finished under every strategy
	Order      []string    `json:"order"`      // names of the strategies as every report lists them, baseline first
	Strategies []Strategy  `json:"strategies"` // as the scenario declares them
	Indicator  Indicator   `json:"indicator,omitzero"`
	Assertions []Threshold `json:"assertions"` // checks of the model, which are not part of the SLO
	Simulated  Simulated   `json:"simulated"`
	// Unreported is the further work of the runs that have only tested doubts.
	Unreported     Simulated  `json:"-"`
	Partial        bool       `json:"partial"`    // interrupted before all seeds and cases finished
	Duration       float64    `json:"duration_s"` // measured time of each run, excluding the warm-up
	Warmup         float64    `json:"warmup_s"`
	Dumps          []Dump     `json:"dumps,omitempty"`
	SeedsRequested int        `json:"seeds_requested"`      // number of seeds requested
	Auto           *AutoSeeds `json:"auto_seeds,omitempty"` // nil if the number of seeds was fixed
	Baseline       int        `json:"baseline"`             // index of the baseline in Strategies
	Model          Model      `json:"model"`
	Currency       string     `json:"currency,omitzero"` // empty if the scenario has no prices

	Events []RunEvent `json:"-"` // events of every run, if requested; saved in a separate file

	// in a preview, the factor by which rates and queue lengths are scaled down
	SlowMotion float64 `json:"slow_motion,omitzero"`

	// Decision says why [Result.Lead] leads. It is nil unless another strategy improves on the baseline too.
	Decision *Decision `json:"decision,omitempty"`
}

// AutoSeeds explains the number of seeds when it was chosen automatically. Seeds are added
// until every threshold and comparison is decided or the maximum is reached. The
// confidence intervals account for this repeated testing.
type AutoSeeds struct {
	// thresholds and comparisons that were undecided before the last seeds were added
	LastUndecided []string `json:"last_undecided"`
	Undecided     []string `json:"undecided"` // those still undecided at the maximum number of seeds
}

// A Scenario identifies the scenario file that was run.
type Scenario struct {
	Title            string `json:"title"`
	File             string `json:"file"` // base name of the file
	Hash             string `json:"hash"` // hash of the file and any traffic that it replays
	Description      string `json:"description"`
	SimulatorVersion string `json:"simulator_version"` // hotslot version
	SLOLine          int    `json:"slo_line,omitzero"` // line of the file that states the SLO

	// Strategies lists every strategy of the scenario in order, including those
	// that were not selected to run.
	Strategies []Declaration `json:"strategies,omitempty"`

	// Settings lists the values that the file and the command line set, in file order.
	// It omits the title, the description, the seeds, the SLO, the assertions and the basis.
	Settings []Setting `json:"settings,omitempty"`

	// Accept holds the size of each change that a comparison accepts, as written, by [Approval.Name].
	Accept map[string]string `json:"accept,omitempty"`

	Evidence Evidence `json:"evidence,omitzero"` // zero unless the scenario was imported

	// The remaining fields let the HTML report rerun the scenario. They are set only if
	// the result has a [Playback].
	Text      string   `json:"text,omitempty"`      // content of the scenario file
	Arguments []string `json:"arguments,omitempty"` // arguments to "simulate run"
	WhatIf    WhatIf   `json:"-"`                   // not saved, because the report of a saved result has no simulator

	Files map[string]string `json:"files,omitempty"` // content of the replayed traffic files, by path
	// traffic files left out because they are too large or may contain user data
	OmittedFiles []string `json:"omitted_files,omitempty"`
}

// A WhatIf holds the options that the what-if runs of an HTML report start from, in the encoding that the
// browser engine reads. The report chooses the strategy and the number of seeds.
type WhatIf struct {
	File               string   `json:"file"`
	Set                []string `json:"set,omitempty"`         // path=value pairs
	SLO                []string `json:"slo,omitempty"`         // objectives to add
	Seed               *uint64  `json:"seed,string,omitempty"` // a string, because a JavaScript number is too small
	Load               float64  `json:"load,omitzero"`         // factor of the offered load; 0 means 1
	AllowExternalFiles bool     `json:"allow_external_files,omitzero"`
}

// A Declaration identifies a strategy within its scenario.
type Declaration struct {
	Name      string    `json:"name"`
	VariantOf string    `json:"variant_of,omitempty"` // the strategy that [vary] derived it from
	Varied    []Setting `json:"varied,omitempty"`     // the values that [vary] gave it
}

// A Setting is the path of a setting, such as "cluster.primaries", and its value as text.
type Setting struct {
	Path  string `json:"path"`
	Value string `json:"value"`
}

// LoadFlag is the path of the [Setting] that holds the factor by which the command line multiplies the load.
const LoadFlag = "--load"

// A Model summarizes the cluster that the baseline strategy simulates.
type Model struct {
	Version   string `json:"version"`
	Kind      string `json:"kind,omitempty"` // the cluster.kind setting; empty for Redis Cluster and data grids
	Primaries int    `json:"primaries"`
	// data grid members; each of their threads counts as a primary
	Members int `json:"members,omitzero"`
	// replicas per primary; the largest number if ReplicasVary is set
	Replicas     int    `json:"replicas"`
	ReplicasVary bool   `json:"replicas_vary,omitempty"` // some primaries have fewer replicas than others
	Costs        string `json:"cost_profile"`            // name of the CPU cost profile
	CostsChanged bool   `json:"costs_changed"`           // the scenario overrides part of the profile
	// availability zones; 0 if there is only one
	Zones int `json:"zones,omitzero"`
	// median one-way latency between the two zones that are farthest apart
	ZoneLatency float64 `json:"zone_latency_us,omitzero"`
	// the scenario does not state that latency; if Zones is 0, both fields describe a strategy that adds zones
	ZoneLatencyAssumed bool `json:"zone_latency_assumed,omitzero"`
	// base name of the file with the measured costs and variability; empty if they are assumed
	Calibration string `json:"calibration,omitempty"`
	// the profile was measured over loopback, which is faster than a network
	Loopback bool `json:"costs_over_loopback,omitempty"`
	TLS      bool `json:"tls,omitempty"` // connections are encrypted
	// maximum GET rate of one main thread; 0 if GET costs nothing
	GetsPerSecond float64 `json:"gets_per_s"`
}

// Simulated holds totals over all runs.
type Simulated struct {
	Operations uint64  `json:"operations"`
	Events     uint64  `json:"events"`
	Seconds    float64 `json:"time_s"`
}

// A Dump is a node's reply to an introspection command, taken from the first seed's
// run.
type Dump struct {
	Strategy string  `json:"strategy"`
	Seconds  float64 `json:"t_s"` // time since the start of the run
	Node     string  `json:"node"`
	Command  string  `json:"command"` // the command, such as "cluster nodes"
	Text     string  `json:"text"`
}

// A Strategy is the outcome of one strategy, combined over all seeds.
type Strategy struct {
	Name string `json:"name"`
	// what to do, as an imperative phrase such as "add three shards"; may be empty
	Description string `json:"description,omitzero"`
	// the verdict on the SLO that the scenario declares
	Expect Expectation `json:"expect,omitzero"`
	// settings that the strategy overrides, by path
	Changes map[string]any `json:"changes"`
	// the values that Changes overrides, where the scenario sets them
	Replaced map[string]any `json:"replaced,omitempty"`
	// what it takes to make each of the Changes, by path
	Takes map[string]Means `json:"takes,omitempty"`
	// the keys that are split or copied
	Layouts []Layout `json:"layouts,omitempty"`
	// the resources of the machines, with the Changes applied
	Hardware   Hardware   `json:"hardware,omitempty"`
	Throughput Mean       `json:"throughput"` // successful operations per second
	Latency    Latency    `json:"latency"`
	Breakdown  Breakdowns `json:"latency_breakdown"`
	Errors     Errors     `json:"errors"`
	Redirects  Redirects  `json:"redirects"`
	Workloads  []Workload `json:"workloads"`
	Nodes      []Node     `json:"nodes"`
	CPU        CPUUse     `json:"busiest_cpu,omitzero"` // see [Strategy.BusiestCPU]
	Slots      Slots      `json:"slots"`
	Cost       Cost       `json:"cost"`
	// at most one for each resource, on the node that uses the most of it
	Culprits []Culprit `json:"culprits,omitempty" seeds:"first"`
	// by severity, with causes before their symptoms, and then by weight
	Diagnostics []Diagnostic `json:"diagnostics" seeds:"first"`
	// RareDiagnostics are those that too few seeds have for them to be reported.
	RareDiagnostics []Diagnostic  `json:"-" seeds:"first"`
	Series          Series        `json:"series" seeds:"first"`
	Fingerprint     string        `json:"fingerprint"` // hash of all runs, as 16 hexadecimal digits
	Seeds           int           `json:"seeds_finished" seeds:"sum"`
	Runs            []SeedMetrics `json:"runs" seeds:"first"` // main metrics of each seed
	// ops/s sent by open-loop workloads; 0 if there are none
	Offered float64 `json:"offered_load"`
	// some seed did not keep up with the load, so the strategy misses "overloaded == 0"
	Overloaded bool `json:"overloaded"`
	// seeds in which latency or a queue grew until the run ended
	OverloadedSeeds int `json:"overloaded_seeds" seeds:"sum"`
	// from the first seed whose start affects its measured interval; nil if there is none
	Unsettled *Unsettled `json:"unsettled,omitempty" seeds:"some"`
	// ratios to the baseline; nil for the baseline itself
	Comparison    *Comparison     `json:"comparison"`
	Client        Client          `json:"client"`
	Proxy         Proxy           `json:"proxy,omitzero"`                // zero if there is no proxy
	PubSub        *PubSub         `json:"pubsub,omitempty"`              // nil if there are no subscribers
	Control       *Control        `json:"control_plane"`                 // nil if there were no cluster events
	Timeline      []Step          `json:"timeline" seeds:"first"`        // from the first seed's run
	Migrations    []Migration     `json:"migrations" seeds:"by Event"`   // in order of start time
	Uncovered     []Uncovered     `json:"uncovered_slots" seeds:"first"` // at the end of the first seed's run
	MisplacedKeys []MisplacedKeys `json:"misplaced_keys"`                // at the end of the run, summed over seeds
	FullResyncs   float64         `json:"full_resyncs,omitzero"`
	Idle          bool            `json:"idle,omitzero"`     // the strategy has no workload
	Slotless      bool            `json:"slotless,omitzero"` // keys are not distributed by hash slot
	// data grid members; each of their threads counts as a primary
	Members    int        `json:"members,omitzero"`
	Accounting Accounting `json:"accounting"`
	Peak       *Peak      `json:"peak,omitempty"` // nil unless the load has steps or a ramp
	Playback   *Playback  `json:"playback,omitempty" seeds:"some"`
	// Stretch is the part of a migration or a job that the figures describe, because it misses limits that the start
	// of that work does not. It is nil if they describe the start.
	Stretch *Stretch `json:"stretch,omitempty" seeds:"some"`
	// UnlimitedTraffic is the highest rate of any node in one direction for 100 ms, or 0 if bandwidth has a limit.
	UnlimitedTraffic float64 `json:"unlimited_traffic_bytes_per_s,omitzero"`
	// CPUAfterMigration is the utilization of the busiest main thread once the migrations are over, or 0.
	CPUAfterMigration float64 `json:"cpu_after_migration,omitzero" seeds:"nonzero"`
	// P99AfterMigration is the P99 latency at that time. It is 0 unless they were simulated as a whole.
	P99AfterMigration float64 `json:"p99_after_migration_us,omitzero" seeds:"nonzero"`
	// Projected lists the quantities of thresholds whose values are projected from such parts.
	Projected []Quantity `json:"projected,omitempty" seeds:"some"`

	// The remaining fields are set after the seeds have been combined.
	SLO       SLO        `json:"slo" seeds:"first"`
	Traffic   []Traffic  `json:"traffic,omitempty" seeds:"first"` // of the workloads of kind "application"
	Data      Data       `json:"data,omitzero" seeds:"first"`
	Question  Question   `json:"question,omitzero" seeds:"first"`
	TradeOffs []TradeOff `json:"trade_offs" seeds:"first"`
	Indicator Number     `json:"indicator" seeds:"first"` // see [Indicator]
	// Safeguards holds those that are in use, by the path of their setting.
	Safeguards map[string]Safeguard `json:"safeguards,omitempty" seeds:"first"`
	// OtherQuestion lists how the load, the faults or the measured period differ from the baseline's. A strategy
	// that asks another question is judged by the SLO, but improves on nothing.
	OtherQuestion []TradeOff `json:"other_question,omitempty" seeds:"first"`
	Caveats       Caveats    `json:"caveats,omitempty" seeds:"first"`
	// Improves reports whether the strategy meets an SLO that the baseline does not, is clearly closer
	// to it or, if both meet it, has a clearly better indicator or headroom that the baseline lacks. It is false
	// for a strategy that gives up a guarantee that the purpose of a workload needs.
	Improves bool `json:"improves,omitzero"`
	// AsksForLess names the workloads in an option of an [Advice] that leave out work which, according to a
	// caveat, they do not need.
	AsksForLess []string `json:"asks_for_less,omitempty"`
}

// A CPUUse is the utilization of one node's main thread.
type CPUUse struct {
	Node        string  `json:"node" seeds:"first"`
	Utilization float64 `json:"utilization"`
}

// A Peak holds the measurements of the period in which a load with steps or a ramp is within 5% of its highest rate.
type Peak struct {
	Period  Period  `json:"period" seeds:"first"`
	Offered float64 `json:"offered_load"` // in operations per second, without the bursts of jobs
	// operations per second that rate limits refuse, besides those
	Refusals   float64 `json:"rate_limited_per_s,omitzero"`
	Throughput Mean    `json:"throughput"`
	P99        Mean    `json:"p99_us"`
	CPU        float64 `json:"cpu"` // the metric cpu in that period
}

// Latency summarizes a latency distribution. Latency is measured from the time an
// operation was due to start, so it includes any wait in the client.
type Latency struct {
	Mean  float64      `json:"mean_us"`
	P50   float64      `json:"p50_us"`
	P90   float64      `json:"p90_us"`
	P95   float64      `json:"p95_us"`
	P99   Mean         `json:"p99_us"`
	P999  float64      `json:"p999_us"`
	Max   float64      `json:"max_us"`
	P9999 float64      `json:"p9999_us"`
	Curve []CurvePoint `json:"curve"` // more quantiles, for plots
	// In some seed, latency grew until the run ended, so the values depend on the length of the run.
	Rising bool `json:"rising,omitzero" seeds:"some"`
}

// A CurvePoint is one quantile of a latency distribution.
type CurvePoint struct {
	Quantile float64 `json:"quantile" seeds:"first"` // in [0, 1)
	Micros   float64 `json:"us"`
}

// Breakdowns holds the latency breakdown of all successful operations and of their
// slowest 1%.
type Breakdowns struct {
	All     Breakdown `json:"all"`
	Slowest Breakdown `json:"slowest_1pct"`
}

// A Breakdown divides mean latency into parts that add up to it.
type Breakdown struct {
	// waiting for a connection or for the client's CPU
	Client  float64 `json:"client_us"`
	Network float64 `json:"network_us"` // in transit
	// waiting for the main thread and for the end of its event loop iteration
	Queue     float64 `json:"queue_us"`
	Execution float64 `json:"execution_us"`      // executing the command
	Redirect  float64 `json:"redirect_us"`       // spent on redirects and retries
	Proxy     float64 `json:"proxy_us,omitzero"` // waiting for or being handled by the proxy
}

// Errors counts operations that failed or were never answered.
type Errors struct {
	Rate  float64            `json:"rate"`  // share of all operations
	Kinds map[string]float64 `json:"kinds"` // count by kind, such as "CLUSTERDOWN"
}

// Count returns the number of operations that failed or were never answered.
func (e *Errors) Count() (n float64) {
	for _, kind := range slices.Sorted(maps.Keys(e.Kinds)) {
		n += e.Kinds[kind]
	}
	return n
}

// Unanswered is the error kind for operations that have no reply when the run ends.
const Unanswered = "UNANSWERED"

// Redirects counts MOVED, ASK and TRYAGAIN replies.
type Redirects struct {
	Moved    float64 `json:"moved"`
	Ask      float64 `json:"ask"`
	TryAgain float64 `json:"tryagain"`
}

// A Workload is the outcome of one workload.
type Workload struct {
	Name             string  `json:"name"`
	Throughput       float64 `json:"throughput"`
	Latency          Latency `json:"latency"`
	Errors           Errors  `json:"errors"`
	Offered          float64 `json:"offered_load"`
	CommandsPerRead  float64 `json:"commands_per_read"` // 0 if the workload has no reads
	CommandsPerWrite float64 `json:"commands_per_write"`
	Work             float64 `json:"work_per_s"` // useful work, in a unit that depends on the workload
	// that unit if the keys are collections, such as "field"
	WorkUnit string `json:"work_unit,omitzero"`
	// work of one operation with each command, in that unit
	WorkByCommand map[string]float64 `json:"work_by_command,omitempty"`
	// share of the operations that its rate limit refuses; no other field counts them
	RateLimited float64 `json:"rate_limited,omitzero"`
	// that share in the period of [Strategy.Peak]
	RateLimitedAtPeak float64 `json:"rate_limited_at_peak,omitzero"`
	// share of the operations that clients refuse without asking a node
	Refused   float64 `json:"refused,omitzero"`
	StaleRate float64 `json:"stale_rate,omitzero"`                   // share of its reads that returned stale data
	StaleAge  float64 `json:"stale_age_us,omitzero" seeds:"nonzero"` // mean age of those
	// mean TTL that its commands set; 0 if there is none
	TTL   float64 `json:"ttl_s,omitzero" seeds:"first"`
	Queue *Queue  `json:"queue,omitempty"` // nil unless the workload has consumers
	Job   *Job    `json:"job,omitempty"`   // nil unless the workload comes in bursts

	Series *Series `json:"series,omitempty" seeds:"first"` // nil unless it is a job or the SLO names it
}

// A Job describes the bursts of a periodic workload, such as a batch job.
type Job struct {
	// Duration is the time that the longest burst took, or had taken when the run ended. It is 0 if no burst
	// fell in the measured time.
	Duration float64 `json:"duration_us"`
	// Unfinished is the share of the runs that ended in the middle of their first measured burst.
	Unfinished float64 `json:"unfinished,omitzero"`
	MeanRate   float64 `json:"mean_rate"` // operations per second, averaged over the interval between bursts
	// IsProjected means that only stretches were simulated, from which Duration is projected.
	IsProjected bool `json:"projected,omitzero" seeds:"some"`
}

// A Queue describes the consumers of a workload and the job queues that they serve.
type Queue struct {
	Throughput float64 `json:"jobs_per_s"`         // jobs that consumers take
	Offered    float64 `json:"offered_jobs_per_s"` // jobs that producers add
	Dropped    float64 `json:"dropped_jobs"`       // jobs that are trimmed or deleted unread
	DepthMean  float64 `json:"depth_mean"`         // jobs waiting in all of the queues
	DepthMax   float64 `json:"depth_max"`
	// at the end of equal periods of the first seed's run, including the warm-up
	Depths []float64 `json:"depths,omitempty" seeds:"first"`
	// time from adding a job until a consumer takes it
	WaitP50     float64 `json:"wait_p50_us"`
	WaitP99     float64 `json:"wait_p99_us"`
	Utilization float64 `json:"consumer_utilization"`
	Errors      float64 `json:"consumer_errors"`
}

// A Node holds the resource usage of one node.
type Node struct {
	ID          string  `json:"id"`                  // such as "primary 0" or "replica 0.1"
	Label       string  `json:"label,omitzero"`      // its name in the terms of a data grid; see [Strategy.Label]
	ReplicaOf   string  `json:"replica_of,omitzero"` // ID of its primary at the start of the run, if it had one
	Role        string  `json:"role"`                // "primary" or "replica", at the end of the run
	Utilization float64 `json:"utilization"`         // main thread utilization
	Down        float64 `json:"down_share,omitzero"` // share of the measured time in which the node is dead
	Commands    float64 `json:"commands_per_s"`
	SocketReads float64 `json:"socket_reads_per_s,omitzero"` // reads from clients; a pipeline needs only one
	QueueMean   float64 `json:"queue_mean"`                  // mean number of requests waiting or executing
	BytesIn     float64 `json:"bytes_in_per_s"`
	BytesOut    float64 `json:"bytes_out_per_s"`
	// utilization of the busier direction; 0 if bandwidth is unlimited
	NIC float64 `json:"nic_utilization"`
	// utilization of the machine's cores; 0 if they are unlimited
	Cores      float64   `json:"cores_utilization,omitzero"`
	HottestKey string    `json:"hottest_key"`
	KeyShare   float64   `json:"hottest_key_share"` // share of the node's commands that use HottestKey
	CPU        []float64 `json:"cpu" seeds:"first"` // main thread utilization in each bucket of the Series
	// memory used by keys at the end of the run; 0 if maxmemory is not set
	Memory float64 `json:"memory_bytes,omitzero"`
	// longest uninterrupted piece of work; 0 if all were under 50 µs
	LongestUs float64 `json:"longest_block_us" seeds:"max"`
	// longest time for which the main thread was never idle
	LongestBusyUs float64 `json:"longest_busy_us,omitzero"`
	Calls         []Call  `json:"calls" seeds:"by Command"` // sorted by CPU, highest first

	// MemoryFullS is when the data will reach maxmemory if it keeps growing as it does at the end
	// of the run, in seconds since the start of the run. It is 0 if the data fits or is not growing.
	MemoryFullS float64 `json:"memory_full_s,omitzero" seeds:"max"`
	// output buffers are still growing at the end of the run
	BuffersGrow bool `json:"buffers_grow,omitzero" seeds:"first"`

	// The remaining fields describe the limits of the host. They are 0 if the limit is not set.
	// share of time that the main thread lost to other threads on its machine
	CoreWait float64 `json:"core_wait,omitzero"`
	// CPU time of all threads as a share of node.cpu_limit
	Quota float64 `json:"cpu_limit_utilization,omitzero"`
	// share of time for which the CPU limit stopped the node
	ThrottledTime float64 `json:"throttled_time,omitzero"`
	// share of CFS periods in which the quota ran out
	ThrottledPeriods float64 `json:"throttled_periods,omitzero"`
	// share of the CPU time that threads other than the main thread used
	OtherThreads float64 `json:"other_threads_cpu_share,omitzero"`
	// BaselineLoad is the traffic in the busier direction as a multiple of the baseline
	// bandwidth, for a node that can burst. A value above 1 is not sustainable.
	BaselineLoad float64 `json:"baseline_bandwidth_load,omitzero"`
	// CreditRunsOutS is when the burst credit ran out, in seconds since the start of the run. A
	// time after the end of the run is extrapolated from BaselineLoad. It is 0 if the credit lasts.
	CreditRunsOutS float64 `json:"credit_runs_out_s,omitzero" seeds:"max"`
}

// CPUTime returns the CPU time of the main thread as a share of a core, given node.cpu_limit. Like INFO, and unlike
// Utilization, it leaves out the time for which that limit stops the node.
func (n *Node) CPUTime(limit float64) float64 {
	return cmp.Or(n.Quota*limit*(1-n.OtherThreads), n.Utilization)
}

// A Call summarizes the calls of one command on a node.
type Call struct {
	Command string  `json:"command"` // such as "HGETALL", or "eviction"
	Rate    float64 `json:"calls_per_s"`
	// main thread utilization from executing the command and writing its replies
	CPU        float64 `json:"cpu"`
	Longest    float64 `json:"longest_us" seeds:"max"` // duration of the slowest call
	LongestKey string  `json:"longest_key"`            // key of the slowest call; empty unless it had exactly one
	Internal   bool    `json:"internal,omitzero"`      // not sent by a client
}

// Slots holds per-slot statistics.
type Slots struct {
	Hottest []Slot `json:"hottest" seeds:"by Slot"` // sorted by the larger of Share and CPUShare, highest first
}

// A Slot holds the usage of one hash slot.
type Slot struct {
	Slot     int     `json:"slot"`
	Share    float64 `json:"share"`     // share of all commands
	Node     string  `json:"node"`      // owner at the end of the run
	CPUShare float64 `json:"cpu_share"` // share of all command CPU time
	Keys     int     `json:"keys"`
	Key      string  `json:"key"`                // the key with the most commands
	CPU      float64 `json:"cpu"`                // main thread utilization caused by the slot's commands
	KeyShare float64 `json:"key_share,omitzero"` // share of the slot's commands that use Key
}

// Cost holds the resources that a strategy uses and the guarantees that it gives up.
type Cost struct {
	CommandsPerOp   float64 `json:"commands_per_op"`
	RoundTripsPerOp float64 `json:"round_trips_per_op"`
	StaleRate       float64 `json:"stale_rate"` // share of reads that returned stale data
	LostWrites      float64 `json:"lost_writes"`
	BytesPerOp      Number  `json:"bytes_per_op"`                 // requests and replies
	StaleAge        float64 `json:"stale_age_us" seeds:"nonzero"` // mean age of stale reads
	Primaries       int     `json:"primaries"`
	Replicas        int     `json:"replicas,omitzero"` // lowest number of replicas that any primary starts with
	Machines        int     `json:"machines"`
	SharingNodes    int     `json:"sharing_nodes,omitzero"` // by how many the nodes outnumber the machines
	// includes key copies and split counters, but not replicas
	StoredKeys    float64 `json:"stored_keys"`
	CrossSlot     float64 `json:"crossslot"` // operations rejected with CROSSSLOT
	CachedKeys    float64 `json:"cached_keys,omitzero"`
	CachedBytes   float64 `json:"cached_bytes,omitzero"`
	Invalidations float64 `json:"invalidations_per_s,omitzero"`
	OriginRate    float64 `json:"origin_reads_per_s,omitzero"` // reads that reach the database behind the cache
	Evicted       float64 `json:"evicted_keys_per_s,omitzero"`
	// increments of counter workloads that were executed again
	RepeatedIncrements float64 `json:"repeated_increments,omitzero"`
	// share of maxmemory that the fullest primary needs; above 1, the keys do not fit
	MemoryNeeded float64 `json:"memory_needed,omitzero"`
	// per node, not counting the main thread
	IOThreads int `json:"io_threads,omitzero"`
	// 0: no persistence; 1: snapshots; 2, 3, 4: AOF with appendfsync no, everysec, always
	Durability int `json:"durability,omitzero"`
	// longest time that a client buffered an acknowledged write
	Buffered float64 `json:"buffer_age_max_us,omitzero"`
	Proxies  int     `json:"proxies,omitzero"`
	// traffic between availability zones
	ZoneBytes float64 `json:"cross_zone_bytes_per_s,omitzero"`
	// the part of ZoneBytes that is not between two nodes
	ClientZoneBytes float64 `json:"cross_zone_client_bytes_per_s,omitzero"`
	// Monthly.Total; 0 if the price of the nodes is unknown
	PricePerMonth float64 `json:"price_per_month,omitzero"`

	Monthly *MonthlyCost `json:"monthly,omitzero"` // nil if the scenario has neither prices nor a node type
}

// A Series holds metrics over time, in equal buckets that start at the beginning of the
// run and include the warm-up. In a [Result], it is from the run with the first of [Result.Seeds]: events
// happen at different times in each run, so a mean would show a course that no run took.
type Series struct {
	Bucket     float64   `json:"bucket_s"` // bucket width
	Throughput []float64 `json:"throughput"`
	P99        []float64 `json:"p99_us"` // 0 for a bucket without operations
	Errors     []float64 `json:"errors"` // failed operations per second
	Moved      []float64 `json:"moved"`  // MOVED replies per second; likewise for Ask and TryAgain
	Ask        []float64 `json:"ask"`
	TryAgain   []float64 `json:"tryagain"`
	// Offered counts the operations per second that are due to start. Results of version 1.0 lack it.
	Offered []float64 `json:"offered_load,omitempty"`
	// index of the first bucket that is entirely after the warm-up
	FirstMeasured int `json:"first_measured_bucket"`

	// The remaining fields are only in the series of a [Strategy].

	// Outages holds the periods of [Fault.Outages] in this run.
	Outages []Period `json:"outages,omitempty"`
	// Migrations holds the period of each [Migration] in this run, by the name of its event.
	Migrations map[string]Period `json:"migrations,omitempty"`
	// Saturation is the length of the longest period that reaches into each bucket and in which a main thread is
	// at least 90% busy. [Node.CPU] hides those that are shorter than a bucket. It is nil if none lasts 1 ms.
	// Like NIC, it is 0 during the warm-up.
	Saturation []float64 `json:"saturation_us,omitempty"`
	// NIC is the highest utilization of any node's network interface. It is nil if bandwidth is unlimited.
	NIC []float64 `json:"nic_utilization,omitempty"`
}

// A Comparison holds the ratios of a strategy's metrics to the baseline's. Each is the
// geometric mean of the per-seed ratios, and is unknown if no seed has two positive
// values.
type Comparison struct {
	Baseline   string `json:"baseline"` // name of the baseline
	Throughput Mean   `json:"throughput_ratio"`
	P99        Mean   `json:"p99_ratio"`
	P50        Mean   `json:"p50_ratio"`
}

// A Client holds the resource usage of the application processes.
type Client struct {
	Processes int `json:"processes"`
	// CPU utilization; 0 if commands cost the client no CPU
	Utilization float64 `json:"utilization"`
	// utilization of the busiest network interface, in its busier direction; 0 if bandwidth is unlimited
	NIC float64 `json:"nic_utilization,omitzero"`
	// share of commands that waited for a free connection
	PoolWaits float64 `json:"pool_waits"`
	// commands that were retried after an error or timeout
	Retries float64 `json:"retries,omitzero"`
	// peak utilization of the database behind the cache
	OriginPeak float64 `json:"origin_utilization_max,omitzero"`
	// acknowledged writes left in growing queues at the end of the run
	Queued float64 `json:"queued_writes,omitzero"`
	// share of reads served by a local cache
	HitRate float64 `json:"cache_hit_rate,omitzero"`
}

// A Proxy holds the resource usage of the proxy between the clients and the cluster.
type Proxy struct {
	Pods        int     `json:"pods"`
	Workers     int     `json:"workers"`              // worker threads per pod
	Connections float64 `json:"connections_per_node"` // most connections to any one node
	// utilization of the busiest worker
	UtilizationMax  float64 `json:"utilization_max"`
	UtilizationMean float64 `json:"utilization_mean"`
}
