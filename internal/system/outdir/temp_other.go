//go:build !unix

package outdir

import (
	"os"
	"time"
)

// markInUse does nothing, because Windows cannot lock a directory.
func markInUse(*os.File) {}

// isAbandoned reports whether f is older than any write or build can last.
func isAbandoned(f *os.File) bool {
	info, err := f.Stat()
	return err == nil && time.Since(info.ModTime()) > time.Hour
}
