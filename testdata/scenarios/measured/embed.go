// Package measured gives the developer tools the scenarios that they run on real clusters.
// It is not part of the simulate command.
package measured

import "embed"

// FS contains the experiments that were measured on real clusters, such as "split-4.toml".
//
//go:embed *.toml
var FS embed.FS
