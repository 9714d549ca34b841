package result

import (
	"math"
	"slices"

	"hotslot/internal/patch"
)

// Evidence says how well a scenario is backed by measurements of a real cluster. The importer
// writes it to the scenario's [basis] table, and every answer about the scenario carries it.
type Evidence struct {
	Nodes    []NodeFit `json:"nodes,omitempty" toml:"nodes" advanced:"true" about:"load that was measured on each real node, and what the scenario reproduced when it was imported"`
	Inputs   []Input   `json:"inputs,omitempty" toml:"inputs" about:"parts of the scenario that were not measured; every verdict lists them"`
	Symptoms []Symptom `json:"symptoms,omitempty" toml:"symptoms" advanced:"true" about:"problems of the real cluster that the scenario does not reproduce; every verdict lists them"`
	Keys     []Symptom `json:"keys,omitempty" toml:"keys" advanced:"true" about:"hot and big keys of the real cluster that the scenario includes; every verdict lists them"`

	Stalls      []string `json:"stalls,omitempty" toml:"stalls" advanced:"true" about:"slow commands that were measured on the real cluster and that the scenario includes; every verdict lists them"`
	Differences []string `json:"differences,omitempty" toml:"differences" advanced:"true" about:"other measurements that the scenario did not reproduce, such as memory or network traffic; every verdict warns about them"`
}

// A NodeFit compares a real node with its simulated counterpart. A measurement is 0 if it is unknown.
type NodeFit struct {
	Node             string  `json:"node" toml:"node" required:"primary 0" about:"name of the node in the scenario, such as \"primary 0\""`
	Address          string  `json:"address" toml:"address" about:"name of the real node"`
	CPU              float64 `json:"cpu" toml:"cpu" range:"0 to 2" about:"measured CPU time of the main thread, as a share of a core"`
	SimulatedCPU     float64 `json:"simulated_cpu" toml:"simulated_cpu" range:"0 to 2" about:"simulated CPU time of the main thread; a verdict warns if it is more than 20% off"`
	Ops              float64 `json:"ops_per_s" toml:"ops" about:"measured commands per second from clients"`
	SimulatedOps     float64 `json:"simulated_ops_per_s" toml:"simulated_ops" about:"simulated commands per second from clients; a verdict warns if they are more than 20% off"`
	PerRead          float64 `json:"ops_per_read" toml:"per_read" about:"measured commands per socket read"`
	SimulatedPerRead float64 `json:"simulated_ops_per_read" toml:"simulated_per_read" about:"simulated commands per socket read"`
}

// fitTolerance is the relative error up to which a simulated value agrees with a measured one.
// Two measurements of one cluster differ by up to 15%.
const fitTolerance = 0.2

// CPUFits reports whether the simulated CPU time is within 20% of the measured one, or within 1% of a
// core, which is what an idle node may use. It returns true if there is no measurement.
func (n NodeFit) CPUFits() bool {
	return n.CPU == 0 || math.Abs(n.SimulatedCPU-n.CPU) <= fitTolerance*n.CPU ||
		max(n.CPU, n.SimulatedCPU) < 0.02 && math.Abs(n.SimulatedCPU-n.CPU) <= 0.01
}

// OpsFit reports whether the simulated throughput is within 20% of the measured one, or within
// 10 ops/s. It returns true if there is no measurement.
func (n NodeFit) OpsFit() bool {
	return n.Ops == 0 || math.Abs(n.SimulatedOps-n.Ops) <= max(fitTolerance*n.Ops, 10)
}

// Values of [Basis] that only an [Input] has.
const (
	Estimated Basis = "estimated" // derived from incomplete measurements
	Invented  Basis = "invented"  // unknown, and every verdict depends on it, as on the load
)

// An Input is a part of a scenario, such as its load, and the evidence for it.
type Input struct {
	Name   string `json:"name" toml:"name" required:"load" about:"what was not measured, such as \"load\""`
	Basis  Basis  `json:"basis" toml:"basis" required:"estimated" choices:"estimated, unknown, invented" about:"whether the scenario has an estimate or only a placeholder; while an input is invented, every verdict is inconclusive"`
	Detail string `json:"detail" toml:"detail" about:"where the value comes from, or why it is unknown"`
	Remedy string `json:"remedy,omitzero" toml:"remedy" about:"how to measure it, such as \"run redis-cli cluster nodes\""`
	Cases  []Case `json:"cases,omitempty" toml:"cases" about:"extremes that fit the measurements, starting with the scenario as written; run, advise and capacity simulate each one"`
}

// A Case is one possible value of an unknown [Input].
type Case struct {
	Name    string      `json:"name" toml:"name" required:"one key gets that load" about:"clause that describes the case, such as \"one key gets that load\""`
	Set     patch.Patch `json:"set,omitempty" toml:"set" about:"settings that make the scenario this case, as path=value; strategies apply on top of them"`
	Answers []Answer    `json:"answers,omitempty"` // empty if the case was not simulated
}

// An Answer is what a command concludes about one strategy in one [Case].
type Answer struct {
	Strategy string  `json:"strategy"`
	Verdict  Verdict `json:"verdict,omitzero"` // of its SLO; empty in a capacity search
	// of the problem or, in a capacity search, of the first bottleneck
	Cause   Rule     `json:"cause,omitzero"`
	Title   string   `json:"title,omitzero"`    // of the cause, as in [Diagnostic]
	Changes []string `json:"changes,omitempty"` // only for a mitigation; see [Mitigation.Changes]
	Caveats []string `json:"caveats,omitempty"` // likewise
	// from a capacity search, as a multiple of the scenario's load
	MaxLoad       float64 `json:"max_load,omitzero"`
	RequiredValue int     `json:"required_value,omitzero"` // see [StrategyCapacity.RequiredValue]
}

// A Symptom is a problem that was observed on the real cluster.
type Symptom struct {
	Rule    Rule   `json:"rule" toml:"rule" about:"diagnostic rule that describes the problem, such as \"node-down\""`
	Message string `json:"message" toml:"message" required:"One node was down." about:"what was observed"`
}

// Answers returns the verdict on each strategy, and the baseline's problem if it has one.
func (r *Result) Answers() (all []Answer) {
	for i := range r.Strategies {
		s := &r.Strategies[i]
		a := Answer{Strategy: s.Name, Verdict: s.SLO.Verdict}
		if cause := s.Problem(); cause != nil && i == r.Baseline {
			a.Cause, a.Title = cause.Rule, cause.Title
		}
		all = append(all, a)
	}
	return all
}

// Answers returns the capacity of each strategy.
func (c *Capacity) Answers() (all []Answer) {
	for _, s := range c.Strategies {
		a := Answer{Strategy: s.Name, RequiredValue: s.RequiredValue}
		if c.Vary == "" {
			a.MaxLoad = float64(s.Factor[0])
		}
		if cause := s.Limit.Cause(); cause != nil {
			a.Cause, a.Title = cause.Rule, cause.Title
		}
		all = append(all, a)
	}
	return all
}

// AskEachCase stores the answers to one question in every case. The scenario as written has the
// given answers, and ask is called with the settings of each other case. It returns the first
// error from ask, and then leaves that input's cases unanswered.
func (e *Evidence) AskEachCase(asWritten []Answer, ask func(set patch.Patch) ([]Answer, error)) (err error) {
	e.Inputs = slices.Clone(e.Inputs) // They are shared with the scenario.
	for i := range e.Inputs {
		cases := slices.Clone(e.Inputs[i].Cases)
		for j := range cases {
			cases[j].Answers = asWritten
			if len(cases[j].Set) == 0 {
				continue
			}
			if cases[j].Answers, err = ask(cases[j].Set); err != nil {
				return err
			}
		}
		e.Inputs[i].Cases = cases
	}
	return nil
}

// IsAnswered reports whether the input has cases and they have been simulated.
func (in Input) IsAnswered() bool { return len(in.Cases) > 0 && len(in.Cases[0].Answers) > 0 }

// Matters reports whether the input's cases lead to different answers. Capacities within 20% of each
// other count as the same.
func (in Input) Matters() bool {
	same := func(a, b Answer) bool {
		return a.Strategy == b.Strategy && a.Verdict == b.Verdict && a.Cause == b.Cause &&
			a.RequiredValue == b.RequiredValue &&
			math.Abs(a.MaxLoad-b.MaxLoad) <= fitTolerance*a.MaxLoad
	}
	return slices.ContainsFunc(in.Cases, func(c Case) bool {
		return !slices.EqualFunc(c.Answers, in.Cases[0].Answers, same)
	})
}

// Invented returns the names of the inputs that are [Invented], or nil if a verdict is possible.
func (e *Evidence) Invented() (names []string) {
	for _, in := range e.Inputs {
		if in.Basis == Invented {
			names = append(names, in.Name)
		}
	}
	return names
}

// IsAmbiguous reports whether the answer depends on an input that is unknown.
func (e *Evidence) IsAmbiguous() bool { return slices.ContainsFunc(e.Inputs, Input.Matters) }

// Misfits returns the nodes whose CPU time or throughput the scenario does not reproduce. It leaves
// out those that serve no clients and use less than half as much CPU as another node.
func (e *Evidence) Misfits() []NodeFit {
	return slices.DeleteFunc(slices.Clone(e.Nodes), func(n NodeFit) bool {
		isBusier := func(o NodeFit) bool { return o.CPU > 2*max(n.CPU, n.SimulatedCPU) }
		return n.CPUFits() && n.OpsFit() || n.Ops == 0 && slices.ContainsFunc(e.Nodes, isBusier)
	})
}
