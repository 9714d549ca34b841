// Package importer drafts a scenario from the diagnostic output of a real Redis or Valkey
// cluster.
//
// An import has three steps, each in a package that imports only the earlier ones:
//
//  1. [evidence.ReadSources] reads dumps and live clusters into [evidence.Evidence].
//  2. [NewDraft] estimates the offered load and the CPU cost of commands, and returns a
//     [Draft] that formats itself as a TOML scenario. It runs no simulation.
//  3. [hotslot/internal/live/importer/fit.Calibrate] simulates the draft, adjusts it to match the
//     measurements, and reports on the fit.
//
// Every source of load becomes a list of calls (traffic.go, counters.go). The calls of each slot that
// matters stay in that slot (hotspot.go), and a distribution is fitted only to the rest (workloads.go).
// Package compiler turns the calls into workloads, as it does for the recording of a test.
// Data does not grow or fill a node (memory.go). Names of keys reach the scenario only through a namer
// (namer.go, redactor.go). Every input is marked as measured, estimated or unknown, in a [Basis] table that
// every later verdict quotes.
//
// The importer does not model subscribers, blocked consumers, migrations or changes in the load.
package importer
