// Package importer drafts a scenario from the diagnostic output of a real Redis or Valkey
// cluster.
//
// An import has three steps, each in a package that imports only the earlier ones:
//
//  1. [evidence.ReadSources] reads dumps and live clusters into [evidence.Evidence].
//  2. [NewDraft] estimates the offered load and the CPU cost of commands, and returns a
//     [Draft] that formats itself as a TOML scenario. It runs no simulation.
//  3. [hotslot/internal/importer/fit.Calibrate] simulates the draft, adjusts it to match the
//     measurements, and reports on the fit.
//
// Two rules keep the draft honest. Every input of the scenario is marked as measured,
// estimated or unknown, in a [Basis] table that every later verdict quotes. And the sources
// are checked against each other and against the scenario as written, so that a misreading
// shows up as a contradiction.
//
// The importer does not model subscribers, blocked consumers, or how load shifts between nodes
// over a day.
package importer
