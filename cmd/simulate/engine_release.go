//go:build release

package main

import (
	_ "embed"

	"hotslot/internal/engine/enginebuild"
)

// engineArchive is written by "go generate ./cmd/simulate". A release has no source code to check it against,
// so that command must run right before the build, as it does in .goreleaser.yaml.
//
//go:embed engine.zip
var engineArchive []byte

var engine = enginebuild.Embedded{Archive: engineArchive}
