// Package enginesource gives the simulate command the source code of the browser engine.
//
// Only the root package can embed that code, because a go:embed directive cannot reach outside its
// directory. The root package registers it here to keep it out of the public API.
package enginesource

import "io/fs"

// Provider is set when the root package is initialized, and is nil in a program that does not import
// that package. It is an interface so that the linker can leave the files out of programs that
// never ask for them.
var Provider interface {
	// EngineSource returns the files, laid out like the root of the module.
	EngineSource() fs.FS
}
