package result

import (
	"fmt"
	"slices"

	"hotslot/internal/patch"
	"hotslot/internal/resource"
)

// A Diagnostic is one thing that a diagnostic rule found in a strategy's runs: the cause of a
// problem, a symptom of that cause, or an observation.
//
// Message is for display only. Code that acts on a diagnostic uses the other fields.
type Diagnostic struct {
	Rule      Rule     `json:"rule"`
	Title     string   `json:"title"`              // the rule's short description, such as "a hot key"
	Principle string   `json:"principle,omitzero"` // explains this kind of problem to newcomers, in full sentences
	Area      Area     `json:"area,omitzero"`      // the part of the system that the rule is about
	Severity  Severity `json:"severity"`

	// Strains holds what the problem uses up, the main resource first. If the cause is unknown, it says where the harm
	// was measured.
	Strains []resource.Kind `json:"strains,omitempty"`

	// Weight orders the diagnostics of one severity, and ranges from 0 to 1. It is the share of
	// all operations that fail or remain unserved because of the diagnostic or, if they are only
	// slow, the share of their latency that it explains. A seed in which the rule found nothing
	// counts as 0.
	Weight float64 `json:"weight"`

	// IsSuspected marks one of [StrategyChanges.NewFindings] that may be new only by chance.
	IsSuspected bool `json:"suspected,omitzero"`

	CausedBy Rule   `json:"caused_by,omitzero"` // the rule of which this is a symptom, if any
	Seeds    int    `json:"seeds"`              // number of runs in which the rule found it
	Subjects []Ref  `json:"subjects"`           // the culprits, most important first, followed by where they are
	Period   Period `json:"period,omitzero"`    // zero if it applies to the whole run

	// Keys is set for a hash tag that fills a slot. It is the keys setting of its workload if the tag is constant,
	// as in "{cart}:%d", and otherwise the tag in braces.
	Keys string `json:"keys,omitzero"`

	// Trigger names the scenario event that set the problem off, if it has outlasted that event, as
	// when a short stall starts a retry storm.
	Trigger string `json:"trigger,omitzero"`

	Message string `json:"message"` // one clause, without a capital letter or a final period
	// Values holds the measurements that Message quotes, by name. Times are in microseconds. The
	// names [Utilization] and [Share] mean the same in every rule.
	Values map[string]float64 `json:"values,omitempty"`

	Settings []Contributor `json:"settings,omitempty"` // settings that make it possible or worse
	SLOs     []string      `json:"slos,omitempty"`     // missed SLOs that it explains, as in [Condition.Expr]

	// Draft replaces Message and Values in the diagnostics of a single run, until the seeds are merged.
	Draft []Span `json:"draft,omitempty"`
}

// A Span is part of a message: either text or, if it has a name, a measurement.
type Span struct {
	Text  string  `json:"text,omitzero"` // for a count, the noun in the singular
	Name  string  `json:"name,omitzero"`
	Unit  string  `json:"unit,omitzero"` // a [Threshold.Unit], "n", "whole" or "slots" for a count, "x" for a factor
	Value float64 `json:"value,omitzero"`
	Max   bool    `json:"max,omitzero"` // several runs are combined by their maximum rather than their mean
}

// Names of [Diagnostic.Values] that several rules use.
const (
	Utilization = "utilization" // utilization of the resource, from 0 to 1
	Share       = "share"       // the culprits' share of the resource's use, from 0 to 1
	Longest     = "longest"     // the longest time for which the culprits hold up a resource
)

// A Rule is the name of a diagnostic rule, such as "hot-key". "simulate list rules" prints them all.
type Rule string

// A Contributor is a setting that turns a trigger into an outage, determines its length, or
// multiplies the load.
type Contributor struct {
	Path    patch.Path `json:"path"`    // such as "cluster.node_timeout"
	Message string     `json:"message"` // one clause that gives its value and its effect; settings may share one
}

// An Area is a part of the simulated system.
type Area string

// Values of Area.
const (
	MainThread Area = "cpu"      // a node's main thread
	HostCPU    Area = "host-cpu" // a container's CPU limit, or a machine's cores
	Network    Area = "network"  // a network interface
	NodeMemory Area = "memory"   // a node's memory, including its output buffers
	Topology   Area = "topology" // which nodes are up, reachable and in sync
	Clients    Area = "clients"  // the application, its client library, the proxy and the database
)

// A Severity says how much harm a diagnostic does.
type Severity int

// Values of Severity, least severe first. [Warning] and above are problems.
const (
	Info       Severity = iota // a fact about the run
	Suspicious                 // matches a rule of thumb, but does no harm at this load
	Minor                      // clients can notice it, but it violates nothing
	Warning                    // a resource is nearly exhausted, or much of the work is wasted
	Degraded                   // an SLO is missed, work piles up, or connections are dropped
	Failing                    // operations fail or are not served
	DataLoss                   // acknowledged data is lost
)

var severityNames = []string{"info", "suspicious", "minor", "warning", "degraded", "failing", "data-loss"}

// String returns the name of s, such as "warning".
func (s Severity) String() string { return severityNames[max(Info, min(s, DataLoss))] }

// MarshalText encodes s as its name.
func (s Severity) MarshalText() ([]byte, error) { return []byte(s.String()), nil }

// UnmarshalText decodes the name of a severity.
func (s *Severity) UnmarshalText(name []byte) error {
	i := slices.Index(severityNames, string(name))
	if i < 0 {
		return fmt.Errorf("unknown severity %q", name)
	}
	*s = Severity(i)
	return nil
}

// A Ref identifies something in a simulation.
type Ref struct {
	Kind RefKind `json:"kind"`
	// Name is the name by which a scenario refers to it, such as "primary 0", "slot 3219", "zone 1"
	// or "user:42". A hash tag has no braces.
	Name string `json:"name"`
	// ID is the index of a node in [Strategy.Nodes], or the number of a slot, zone, machine or client.
	ID int `json:"id,omitzero"`
}

// A RefKind says what a [Ref] identifies.
type RefKind string

// Values of RefKind.
const (
	NodeRef     RefKind = "node"
	KeyRef      RefKind = "key" // also a pub/sub channel
	SlotRef     RefKind = "slot"
	TagRef      RefKind = "tag"
	WorkloadRef RefKind = "workload"
	CommandRef  RefKind = "command"
	EventRef    RefKind = "event"
	ZoneRef     RefKind = "zone"
	MachineRef  RefKind = "machine"
	ClientRef   RefKind = "client" // one client process, or all of them
	ProxyRef    RefKind = "proxy"
	LoadRef     RefKind = "load"    // 90% of every workload's operations; only in a [Suspect]
	SettingRef  RefKind = "setting" // a setting, its value, or an input of an import; only in a [Doubt]
)

// Names returns the names of the given subjects.
func Names(subjects []Ref) (names []string) {
	for _, r := range subjects {
		names = append(names, r.Name)
	}
	return names
}

// Refs returns the subjects of the given kind, most important first. It accepts a nil receiver.
func (d *Diagnostic) Refs(kind RefKind) []Ref {
	if d == nil {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(d.Subjects), func(r Ref) bool { return r.Kind != kind })
}

// Name returns the name of the first subject of the given kind, or "" if there is none. It accepts
// a nil receiver.
func (d *Diagnostic) Name(kind RefKind) string {
	if all := d.Refs(kind); len(all) > 0 {
		return all[0].Name
	}
	return ""
}

// Cause returns the diagnostic that leads the report, or nil if clients notice nothing.
func (s *Strategy) Cause() *Diagnostic {
	if len(s.Diagnostics) == 0 || s.Diagnostics[0].Severity < Minor {
		return nil
	}
	return &s.Diagnostics[0]
}

// Problem returns the [Strategy.Cause] if it is at least a [Warning], and nil otherwise.
func (s *Strategy) Problem() *Diagnostic {
	if c := s.Cause(); c != nil && c.Severity >= Warning {
		return c
	}
	return nil
}

// Diagnostic returns the first diagnostic of any of the given rules that has at least the given
// severity, or nil.
func (s *Strategy) Diagnostic(least Severity, rules ...Rule) *Diagnostic {
	for i := range s.Diagnostics {
		if d := &s.Diagnostics[i]; d.Severity >= least && slices.Contains(rules, d.Rule) {
			return d
		}
	}
	return nil
}
