package hotslot

import (
	"embed"
	"io/fs"

	"hotslot/internal/engine/enginesource"
)

// engineSource holds the source code of the simulator that runs inside HTML
// reports. The simulate command compiles it to WebAssembly on first use, which
// guarantees that a report's what-if controls run the same code as the command
// that wrote the report.
//
//go:embed go.mod go.sum
//go:embed sim/*.go sim/*.s sim/*/*.go workloads/*.go workloads/*/*.go result/*.go
//go:embed reports/*.go reports/*/*.go reports/page/figure/*.go
//go:embed internal/*/*.go internal/run/*/*.go internal/system/*/*.go internal/teach/lessons/*/*.go
//go:embed internal/scenario/*.txt internal/scenario/*/*.go internal/scenario/catalog/*.toml
var engineSource embed.FS

type sourceProvider struct{}

func (sourceProvider) EngineSource() fs.FS { return engineSource }

func init() { enginesource.Provider = sourceProvider{} }
