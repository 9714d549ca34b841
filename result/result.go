// Package result is the outcome of a scenario as plain data: the JSON schema hotslot.result/1, which Write writes and
// Read reads back. All reports are made of it, so a result that was saved needs no new run.
//
// Keys may be added to the schema. None is renamed, removed or changed in meaning without a new name of the schema.
//
// Numbers are means over seeds. Shares and utilizations are 0 to 1, times microseconds unless the field says seconds.
// A plain number is always finite. What may be unknown, or may never have happened, is a Mean or a Number.
//
// The tags "seeds" say how results of one seed are combined. Without one, a float64 is averaged, and all else is taken
// from the first seed. "first" takes any value from there, "some" takes the first that is set, and "by F" joins entries
// of lists that are equal in the field F.
//
// The tag "metric" names the metric whose value a field is, so that each figure is computed in one place.
//
// It leaves out the events of the timeline of every run (Lines), which have a file of their own.
package result

// Schema names the format.
const Schema = "hotslot.result/1"

// A Result is the outcome of one scenario. It depends on the scenario and the seeds alone.
type Result struct {
	Schema     string      `json:"schema"`
	Scenario   Scenario    `json:"scenario"`
	Seeds      []uint64    `json:"seeds"` // that finished under every strategy
	Strategies []Strategy  `json:"strategies"`
	Thresholds []Threshold `json:"thresholds"`
	Simulated  Simulated   `json:"simulated"`
	Partial    bool        `json:"partial"`    // interrupted: not all seeds finished
	Duration   float64     `json:"duration_s"` // measured seconds of each run, after the warm-up
	Warmup     float64     `json:"warmup_s"`
	Dumps      []Dump      `json:"dumped,omitempty"`
	Wanted     int         `json:"seeds_wanted"`
	Auto       *Auto       `json:"seeds_auto,omitempty"` // nil: their number was given
	Baseline   int         `json:"baseline"`             // index of the strategy that the others are compared with
	Model      Model       `json:"model"`
	Currency   string      `json:"currency,omitzero"` // of prices; "" without any

	Lines []Line `json:"-"` // the timeline of every run, if it was asked for

	SlowMotion float64 `json:"slow_motion,omitzero"` // of a preview: rates and queues are so many times too small
}

// Auto says why an experiment that decides itself how many seeds it needs has no fewer, and no more. Its intervals hold
// however often one looks at them.
type Auto struct {
	Last []string `json:"last"` // thresholds and comparisons that fewer seeds left open
	Open []string `json:"open"` // those that the most seeds leave open
}

// A Scenario says which file was run.
type Scenario struct {
	Title string `json:"title"`
	File  string `json:"file"` // base name
	Hash  string `json:"hash"`
	About string `json:"about"`
	By    string `json:"simulated_by"` // version of hotslot

	// Strategies lists every strategy of the scenario in order, including those
	// that were not selected to run.
	Strategies []Declaration `json:"strategies,omitempty"`

	// With a recording, the text of the file, and the arguments of the command that runs it.
	Text      string   `json:"text,omitempty"`
	Arguments []string `json:"arguments,omitempty"`

	Files  map[string]string `json:"files,omitempty"`  // recorded traffic that it replays, by path
	Absent []string          `json:"absent,omitempty"` // recorded traffic that is too large for that, or has values of users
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

// A Model says what the baseline simulates.
type Model struct {
	Version      string  `json:"version"`
	Kind         string  `json:"kind,omitempty"` // cluster.kind, if that is neither a cluster nor a data grid
	Primaries    int     `json:"primaries"`
	Members      int     `json:"members,omitzero"` // of a data grid, whose threads are the primaries
	Replicas     int     `json:"replicas"`         // of each primary
	Costs        string  `json:"costs"`            // name of the cost profile
	CostsChanged bool    `json:"costs_changed"`
	Loopback     bool    `json:"costs_over_loopback,omitempty"` // where a node does about twice what it does over a network
	Gets         float64 `json:"gets_per_s"`                    // that a node's main thread serves by these costs; 0 if they take no time
}

// Simulated sums up all runs.
type Simulated struct {
	Operations uint64  `json:"operations"`
	Events     uint64  `json:"events"`
	Seconds    float64 `json:"virtual_s"`
}

// A Dump is the output of an introspection command of a node, in the run of the first seed.
type Dump struct {
	Strategy string  `json:"strategy"`
	Seconds  float64 `json:"s"` // from the beginning of the run
	Node     string  `json:"node"`
	What     string  `json:"what"` // such as "cluster nodes"
	Text     string  `json:"text"`
}

// A Strategy is the outcome of one strategy.
type Strategy struct {
	Name            string          `json:"name"`
	Changes         map[string]any  `json:"changes"`                        // value by path of the setting
	Throughput      Mean            `json:"throughput" metric:"throughput"` // successful operations per second
	Latency         Latency         `json:"latency"`
	Breakdown       Breakdowns      `json:"blame"`
	Errors          Errors          `json:"errors"`
	Redirects       Redirects       `json:"redirects"`
	Workloads       []Workload      `json:"workloads"`
	Nodes           []Node          `json:"nodes"`
	Slots           Slots           `json:"slots"`
	Cost            Cost            `json:"bill"`
	Findings        []Finding       `json:"findings" seeds:"first"`
	Series          Series          `json:"series"`
	Fingerprint     string          `json:"fingerprint"` // of all its runs, 16 hexadecimal digits
	Seeds           int             `json:"seeds_finished" seeds:"sum"`
	Runs            []SeedFigure    `json:"runs" seeds:"first"`           // by seed
	Offered         float64         `json:"offered" metric:"offered"`     // operations per second that open workloads send; 0 without one
	Overloaded      bool            `json:"overloaded"`                   // with most seeds
	OverloadedSeeds int             `json:"overloaded_seeds" seeds:"sum"` // with which latency or a queue keeps growing until the run ends
	Comparison      *Comparison     `json:"against"`                      // with the baseline; nil for the baseline
	Client          Client          `json:"client"`
	Proxy           Proxy           `json:"proxy,omitzero"`              // all 0 without one
	Control         *Control        `json:"control"`                     // nil if the timeline is empty
	Timeline        []Step          `json:"timeline" seeds:"first"`      // of the first seed
	Migrations      []Migration     `json:"migrations" seeds:"by Event"` // in the order in which they began
	Uncovered       []Uncovered     `json:"uncovered" seeds:"first"`     // at the end of the run of the first seed
	MisplacedKeys   []MisplacedKeys `json:"keys_astray"`                 // at the end, summed over all seeds
	Idle            bool            `json:"idle,omitzero"`               // no workload
	Slotless        bool            `json:"slotless,omitzero"`
	Members         int             `json:"members,omitzero"` // of a data grid, whose threads are the primaries
	Diagnosis       Diagnosis       `json:"diagnosis" seeds:"first"`
	Recording       *Recording      `json:"recording,omitempty" seeds:"some"`
}

// Latency is the latency of operations, counted from when each was due to start.
type Latency struct {
	Mean  float64      `json:"mean_us"`
	P50   float64      `json:"p50_us"`
	P90   float64      `json:"p90_us"`
	P95   float64      `json:"p95_us"`
	P99   Mean         `json:"p99_us"`
	P999  float64      `json:"p999_us"`
	Max   float64      `json:"max_us"`
	P9999 float64      `json:"p9999_us"`
	Curve []CurvePoint `json:"curve"` // for plots
}

// A CurvePoint is one point of a latency distribution.
type CurvePoint struct {
	Quantile float64 `json:"quantile" seeds:"first"` // from 0 up to, but below 1
	Micros   float64 `json:"us"`
}

// Breakdowns split up the latency of all operations and of the slowest.
type Breakdowns struct {
	All     Breakdown `json:"all"`
	Slowest Breakdown `json:"slowest_1pct"`
}

// A Breakdown splits up the latency of a mean operation.
type Breakdown struct {
	Client     float64 `json:"client_us" metric:"blame.client"`           // waiting for a connection or the CPU of the process
	Network    float64 `json:"network_us" metric:"blame.network"`         //
	ServerWait float64 `json:"server_wait_us" metric:"blame.server_wait"` // waiting for the node's main thread, and for its cycle to end
	Execution  float64 `json:"execution_us" metric:"blame.execution"`     //
	Redirect   float64 `json:"redirect_us" metric:"blame.redirect"`       // earlier hops
	Proxy      float64 `json:"proxy_us,omitzero" metric:"blame.proxy"`    // waiting for a worker or a connection, and the worker's CPU
}

// Errors counts the operations that failed or were never answered.
type Errors struct {
	Rate  float64            `json:"rate" metric:"errors.rate"` // share of all operations
	Kinds map[string]float64 `json:"kinds"`                     // how many, by kind such as CLUSTERDOWN
}

// Unanswered is the kind of operations without a reply when the run ends.
const Unanswered = "UNANSWERED"

// Redirects counts redirections by reply.
type Redirects struct {
	Moved    float64 `json:"moved" metric:"moved.count"`
	Ask      float64 `json:"ask" metric:"ask.count"`
	TryAgain float64 `json:"tryagain" metric:"tryagain.count"`
}

// A Workload is the outcome of one workload.
type Workload struct {
	Name             string  `json:"name"`
	Throughput       float64 `json:"throughput" metric:"throughput"`
	Latency          Latency `json:"latency"`
	Errors           Errors  `json:"errors"`
	Offered          float64 `json:"offered" metric:"offered"`
	CommandsPerRead  float64 `json:"commands_per_read" metric:"commands_per_read"` // 0 if it does not read
	CommandsPerWrite float64 `json:"commands_per_write" metric:"commands_per_write"`
}

// A Node is what one node did.
type Node struct {
	ID          string    `json:"id"`          // such as "primary 0" or "replica 0.1"
	Role        string    `json:"role"`        // "primary" or "replica", at the end of the run
	Utilization float64   `json:"utilization"` // of the main thread
	Commands    float64   `json:"commands_per_s"`
	QueueMean   float64   `json:"queue_mean"` // requests waiting or in service
	BytesIn     float64   `json:"bytes_in_per_s"`
	BytesOut    float64   `json:"bytes_out_per_s"`
	NIC         float64   `json:"nic_utilization"`            // of the busier direction; 0 without a limit
	Cores       float64   `json:"cores_utilization,omitzero"` // of its machine, if it has a limited number
	HottestKey  string    `json:"hottest_key"`
	KeyShare    float64   `json:"hottest_key_share"`                    // of the node's commands
	CPU         []float64 `json:"load"`                                 // utilization by bucket of Series
	Memory      float64   `json:"memory_bytes,omitzero"`                // of its keys at the end; 0 without maxmemory
	Calls       []Call    `json:"calls" seeds:"by Command"`             // by CPU
	Background  []Work    `json:"background,omitempty" seeds:"by Name"` // part of CPU that no command caused
	Unnoticed   []float64 `json:"unnoticed_cpu,omitempty"`              // part of CPU that delayed no client
}

// A Call sums up the calls of one command on a node.
type Call struct {
	Command    string  `json:"command"` // such as "HGETALL", or "eviction"
	Rate       float64 `json:"per_s"`
	CPU        float64 `json:"busy"` // utilization of the main thread by execution and by writing the replies
	Longest    float64 `json:"longest_us" seeds:"max"`
	LongestKey string  `json:"longest_key"`       // "" without a key, or with several
	Internal   bool    `json:"internal,omitzero"` // no client sent it
}

// Work is something other than commands that kept a main thread busy, or blocked it.
type Work struct {
	Name    string         `json:"name"`                   // such as "the event backup"
	Kind    BottleneckKind `json:"kind"`                   // ByBackground, ByFork or ByDisk
	CPU     []float64      `json:"cpu"`                    // share of the time, by the buckets of Series
	Longest float64        `json:"longest_us" seeds:"max"` // at a stretch
}

// Slots are the hash slots that matter.
type Slots struct {
	Hottest []Slot `json:"hottest" seeds:"by Slot"` // hottest first, by the larger of the two shares
}

// A Slot is the usage of one hash slot.
type Slot struct {
	Slot     int     `json:"slot"`
	Share    float64 `json:"share"` // of all commands
	Node     string  `json:"node"`  // its owner at the end of the run
	CPUShare float64 `json:"cpu_share"`
	Keys     int     `json:"keys"`
	Key      string  `json:"key"`                // with the most commands
	CPU      float64 `json:"busy"`               // utilization of a main thread by its commands
	KeyShare float64 `json:"key_share,omitzero"` // of the slot's commands that are for Key
}

// Cost is the price of a strategy.
type Cost struct {
	CommandsPerOp   float64 `json:"commands_per_op" metric:"commands_per_op"`
	RoundTripsPerOp float64 `json:"round_trips_per_op" metric:"round_trips_per_op"`
	StaleRate       float64 `json:"stale_rate" metric:"stale.rate"` // share of reads that returned stale data
	LostWrites      float64 `json:"lost_writes"`
	BytesPerOp      Number  `json:"bytes_per_op" metric:"bytes_per_op"` // requests and replies
	StaleAge        float64 `json:"stale_age_us" metric:"stale.age"`    // mean age of stale reads
	Primaries       int     `json:"primaries"`
	Machines        int     `json:"machines"`
	StoredKeys      float64 `json:"stored_keys" metric:"stored_keys"`   // with copies and counter keys, without replicas
	CrossSlot       float64 `json:"crossslot" metric:"crossslot.count"` // operations refused with CROSSSLOT
	CachedKeys      float64 `json:"cached_keys,omitzero" metric:"cache.keys"`
	CachedBytes     float64 `json:"cached_bytes,omitzero" metric:"cache.bytes"`
	Invalidations   float64 `json:"invalidations_per_second,omitzero" metric:"invalidations"`
	OriginRate      float64 `json:"origin_per_second,omitzero"` // reads of the database behind the cache
	Evicted         float64 `json:"evicted_keys_per_second,omitzero"`
	MemoryNeeded    float64 `json:"memory_needed,omitzero" metric:"memory.needed"` // share of maxmemory; above 1 the keys do not fit
	IOThreads       int     `json:"io_threads,omitzero"`                           // of each node, beside its main thread
	Durability      int     `json:"durability,omitzero"`                           // 0: nothing is on disk; 1: snapshots; 2 to 4: AOF with appendfsync no, everysec, always
	Buffered        float64 `json:"withheld_us,omitzero" metric:"buffer.age.max"`  // longest time that a client buffered an acknowledged write
	Proxies         int     `json:"proxies,omitzero"`
	ZoneBytes       float64 `json:"zone_bytes_per_s,omitzero" metric:"bytes.between_zones"` // that leave a zone
	PricePerMonth   float64 `json:"price_per_month,omitzero"`                               // 0 without prices
}

// A Finding is a rule of thumb of operators that applies.
type Finding struct {
	Rule    string  `json:"rule"`    // such as "node-above-3x-mean"
	Subject string  `json:"subject"` // such as "primary 1", "slot 3219", "key page:view:count"
	Value   float64 `json:"value"`
	Text    string  `json:"text"` // one sentence
}

// A Series is what happened over time, in buckets from the beginning of the run, warm-up included.
type Series struct {
	Bucket     float64   `json:"bucket_s" seeds:"first"`
	Throughput []float64 `json:"throughput"`
	P99        []float64 `json:"p99_us"` // 0 in an empty bucket
	Errors     []float64 `json:"errors"` // failed operations per second
	Moved      []float64 `json:"moved"`  // redirections per second
	Ask        []float64 `json:"ask"`
	TryAgain   []float64 `json:"tryagain"`
	Measured   int       `json:"measured_from"` // index of the first bucket that is wholly after the warm-up
}

// A Comparison is a strategy's value divided by the baseline's, seed by seed: the geometric mean of the ratios. A ratio
// that no seed has is unknown.
type Comparison struct {
	With       string `json:"with"`
	Throughput Mean   `json:"throughput_ratio"`
	P99        Mean   `json:"p99_ratio"`
	P50        Mean   `json:"p50_ratio"`
}

// A Client is what the application processes spent.
type Client struct {
	Processes   int     `json:"processes"`
	Utilization float64 `json:"utilization" metric:"client.utilization"`         // of their cores; 0 if commands cost them nothing
	PoolWaits   float64 `json:"pool_waits" metric:"client.pool_waits"`           // share of commands that waited for a free connection
	OriginPeak  float64 `json:"origin_peak,omitzero"`                            // utilization of the database behind the cache in its busiest bucket
	Queued      float64 `json:"queued,omitzero"`                                 // acknowledged writes in growing queues at the end of the run
	HitRate     float64 `json:"cache_hit_rate,omitzero" metric:"cache.hit_rate"` // share of reads that a local cache serves
}

// A Proxy stands between the applications and the cluster.
type Proxy struct {
	Pods            int     `json:"pods"`
	Workers         int     `json:"workers"`                                         // of each pod
	Connections     float64 `json:"connections_per_node" metric:"proxy.connections"` // most to one node
	UtilizationMax  float64 `json:"utilization_max" metric:"proxy.utilization.max"`  // of the busiest worker
	UtilizationMean float64 `json:"utilization_mean" metric:"proxy.utilization.mean"`
}
