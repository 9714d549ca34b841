//go:build ignore

// This program builds the browser engine and saves it in the given file. "go generate ./cmd/simulate" saves it
// where a build of simulate with the tag "release" embeds it.
package main

import (
	"context"
	"log"
	"os"

	_ "hotslot" // provides the engine's source code
	"hotslot/internal/engine/enginebuild"
	"hotslot/internal/engine/enginesource"
)

func main() {
	if len(os.Args) != 2 {
		log.Fatal("usage: go run generate_engine.go FILE")
	}
	archive, err := enginebuild.Build(context.Background(), enginesource.Provider.EngineSource())
	if err != nil {
		log.Fatal(err)
	}
	if err := os.WriteFile(os.Args[1], archive, 0o644); err != nil {
		log.Fatal(err)
	}
}
