//go:build unix

package outdir

import (
	"os"

	"golang.org/x/sys/unix"
)

// markInUse locks f until it is closed, which the kernel also does for a killed process.
func markInUse(f *os.File) {
	_ = unix.Flock(int(f.Fd()), unix.LOCK_EX) // On a file system without locks, isAbandoned fails too.
}

// isAbandoned reports whether no process has marked f as in use.
func isAbandoned(f *os.File) bool { return unix.Flock(int(f.Fd()), unix.LOCK_SH|unix.LOCK_NB) == nil }
