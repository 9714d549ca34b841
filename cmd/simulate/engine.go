//go:build !release

package main

import (
	_ "hotslot" // provides the engine's source code
	"hotslot/internal/engine/enginebuild"
	"hotslot/internal/engine/enginesource"
)

var engine = enginebuild.Embedded{Source: enginesource.Provider.EngineSource()}
