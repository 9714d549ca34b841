//go:build ignore

// This program builds the browser engine and saves it where the next build of
// simulate will embed it. Run it with "go generate ./cmd/simulate".
package main

import (
	"log"
	"os"

	"hotslot"
	"hotslot/internal/enginebuild"
)

func main() {
	archive, err := enginebuild.Build(hotslot.EngineSource)
	if err != nil {
		log.Fatal(err)
	}
	if err := os.WriteFile("../../internal/enginebuild/prebuilt/engine.zip", archive, 0o644); err != nil {
		log.Fatal(err)
	}
}
