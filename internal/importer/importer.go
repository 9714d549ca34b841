// Package importer builds a scenario from the diagnostic output of a real Redis
// or Valkey cluster, such as CLUSTER NODES, INFO, MONITOR, and Prometheus or
// CloudWatch metrics. It can also query a running cluster.
//
// An import has three steps:
//
//  1. [ReadSources] recognizes each input by its content and merges all of them
//     into [Evidence]. Notes and errors name the file and line.
//  2. [Evidence.Draft] estimates the offered load and the CPU cost of commands,
//     and returns a [Draft] that formats itself as a TOML scenario.
//  3. [Draft.Calibrate] simulates the draft, adjusts its pipelining and costs to match the
//     measured socket reads and CPU time, and returns a [Report] on the fit.
//
// Four rules keep the result honest. A malformed line is skipped with a note and
// never ends the import. Every call that a node counted is in a ledger, as either
// simulated or left out. Every input of the scenario is marked as measured,
// estimated or unknown, in a [basis] table that every later verdict quotes. And
// the sources are checked against each other and against the scenario as written, so
// that a misreading shows up as a contradiction.
//
// The importer never stores values or passwords, and it masks the IDs in names as it
// reads them. It does not model subscribers, blocked consumers, or how load shifts
// between nodes over a day.
package importer

import (
	"context"
	"io"
)

// ReadSources reads every source and returns the resolved evidence. A source is
// a file, a directory, "-" for stdin, or a redis:// or rediss:// URL, which is
// sampled as live specifies.
func ReadSources(ctx context.Context, sources []string, stdin io.Reader, live LiveOptions) (*Evidence, error) {
	e := NewEvidence()
	for _, source := range sources {
		var err error
		switch {
		case source == "-":
			err = e.ReadFrom("standard input", stdin)
		case IsLive(source):
			err = e.ReadLive(ctx, source, live)
		default:
			err = e.ReadPath(source)
		}
		if err != nil {
			return nil, err
		}
	}
	if err := e.Resolve(); err != nil {
		return nil, err
	}
	return e, nil
}
