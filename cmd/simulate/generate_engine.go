//go:build ignore

// This program builds the browser engine and saves it where the next build of
// simulate will embed it. Run it with "go generate ./cmd/simulate".
package main

import (
	"log"
	"os"

	_ "hotslot" // provides the engine's source code
	"hotslot/internal/enginebuild"
	"hotslot/internal/enginesource"
)

func main() {
	archive, err := enginebuild.Build(enginesource.Provider.EngineSource())
	if err != nil {
		log.Fatal(err)
	}
	if err := os.WriteFile("../../internal/enginebuild/prebuilt/engine.zip", archive, 0o644); err != nil {
		log.Fatal(err)
	}
}
