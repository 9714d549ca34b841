package result

import "slices"

// ChangesSchema names the format of Changes.
const ChangesSchema = "hotslot.compare/1"

// Changes are the differences between two results. Equal inputs have equal results, so each difference has a reason.
type Changes struct {
	Schema     string            `json:"schema"`
	Before     Scenario          `json:"before"`
	After      Scenario          `json:"after"`
	Worse      float64           `json:"worse_allowed"` // share by which a metric may be worse
	Duration   [2]float64        `json:"duration_s"`    // of each run, before and after
	Warmup     [2]float64        `json:"warmup_s"`
	Strategies []StrategyChanges `json:"strategies"` // that both have
	Added      []string          `json:"added"`      // strategies that only the second result has
	Removed    []string          `json:"removed"`
	Verdict    Verdict           `json:"verdict"` // fail if anything is worse than allowed, or a new finding does harm
}

// StrategyChanges are the differences of one strategy.
type StrategyChanges struct {
	Name        string         `json:"name"`
	Offered     [2]float64     `json:"offered"`      // operations per second that open workloads send, before and after
	Metrics     []MetricChange `json:"metrics"`      // all that are compared
	NewFindings []Finding      `json:"new_findings"` //
	Gone        []Finding      `json:"gone_findings"`
	Why         string         `json:"why"` // what limits it now; "" if that is the same or nothing, or no metric is worse

	Before *Strategy `json:"-"` // nil if it was read from JSON
	After  *Strategy `json:"-"`
}

// Fails reports whether a metric is worse than allowed, or a new finding does harm.
func (s *StrategyChanges) Fails() bool {
	return slices.ContainsFunc(s.NewFindings, s.harms) ||
		slices.ContainsFunc(s.Metrics, func(m MetricChange) bool { return !m.Allowed })
}

// harms reports whether a new finding is bad whatever the metrics say. A failover is as good or bad as its outage.
func (s *StrategyChanges) harms(f Finding) bool {
	switch f.Rule {
	case "failover", "manual-failover", "client-sampler", "long-cycle":
		return false
	case "evicts-keys":
		return !slices.ContainsFunc(s.Gone, func(gone Finding) bool { return gone.Rule == "out-of-memory" })
	}
	return true
}

// A MetricChange is the difference of one metric.
type MetricChange struct {
	Metric  string     `json:"metric"`
	Unit    string     `json:"unit"` // as that of a Threshold
	Before  Mean       `json:"before"`
	After   Mean       `json:"after"`
	Change  Number     `json:"change"` // relative; unknown if it was 0
	Verdict Difference `json:"verdict"`
	Allowed bool       `json:"allowed"` // not worse than allowed
}

// A Difference says which of two values is better.
type Difference string

// The differences.
const (
	IsBetter  Difference = "better"
	IsWorse   Difference = "worse"
	IsSame    Difference = "same"
	IsUnclear Difference = "unclear" // the seeds disagree
	IsOffered Difference = "offered" // throughput only: it follows the offered load, all of which is served
)

// A SeedFigure is what one seed came to, so that two results can be compared seed by seed.
type SeedFigure struct {
	Seed       uint64  `json:"seed"`
	Throughput float64 `json:"throughput"`
	P50        float64 `json:"p50_us"`
	P99        float64 `json:"p99_us"`
	Errors     float64 `json:"errors_rate"`
	CPU        float64 `json:"utilization_max"` // of the busiest primary
	LostWrites float64 `json:"lost_writes"`
	StaleRate  float64 `json:"stale_rate"`
	Outage     float64 `json:"outage_longest_us,omitzero"`
}
