// Package scenarios holds the scenario files that ship with hotslot.
package scenarios

import "embed"

// FS contains every shipped scenario and the recordings they replay.
// Paths are relative to this directory, such as "hot-counter.toml" and
// "lessons/counter.toml".
//
//go:embed *.toml *.csv */*.toml
var FS embed.FS
