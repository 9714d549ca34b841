package hotslot

import (
	"context"
	"iter"
	"slices"
	"time"

	"hotslot/internal/run/lab"
	"hotslot/internal/scenario"
	"hotslot/workloads/recording"
)

// An Operation is one command that an application sends.
type Operation struct {
	Command   string        // such as "GET", in any case
	Keys      []string      // real key names
	ValueSize int           // bytes read or written for each key; 0 if unknown
	Elements  uint32        // elements that the command reads, adds or removes; 0 for its default
	TTL       time.Duration // TTL that the command sets; 0 for none

	// At is the time since the first operation, which must not decrease. It
	// matters only to a workload of kind "recorded" that has no rate.
	At time.Duration
}

// Recordings supplies a scenario's traffic from Go code, so that a test can use
// the application's own functions to name keys. It maps the file setting of a
// workload of kind "application" or "recorded" to the operations that replace
// the file. Each sequence must be finite.
type Recordings map[string]iter.Seq[Operation]

// Load is like the function [Load], but uses r in place of files. It also returns
// an error if no workload uses one of the recordings, or if one is empty or has
// an invalid operation. Errors refer to the first operation as line 2.
func (r Recordings) Load(path string, overrides ...string) (*Scenario, error) {
	return fitted(scenario.Read(path, r.options(overrides)))
}

// Parse is like [Recordings.Load] but takes the contents of the scenario file.
func (r Recordings) Parse(name string, toml []byte, overrides ...string) (*Scenario, error) {
	return fitted(scenario.Parse(name, toml, r.options(overrides)))
}

// fitted returns the outcome of loading a scenario, with the speed that gives its measured CPU.
func fitted(s *scenario.Scenario, err error) (*Scenario, error) {
	if err != nil {
		return nil, err
	}
	if s, _, err = lab.New(lab.Options{}).FitSpeed(context.Background(), s); err != nil {
		return nil, err
	}
	return &Scenario{s}, nil
}

func (r Recordings) options(overrides []string) scenario.Options {
	opts := scenario.Options{Set: overrides, Recordings: map[string][]byte{}}
	for file, operations := range r {
		var calls []recording.Call
		for op := range operations {
			calls = append(calls, recording.Call{
				At:         op.At,
				Name:       op.Command,
				Keys:       slices.Clone(op.Keys), // The iterator may reuse the slice.
				ValueBytes: op.ValueSize,
				Count:      op.Elements,
				TTL:        op.TTL,
				RoundTrips: 1,
			})
		}
		opts.Recordings[file] = recording.EncodeCSV(calls)
	}
	return opts
}
