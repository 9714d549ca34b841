//go:build linux || darwin

package reports

import (
	"os"
	"syscall"
)

// lock waits until nobody else replaces the files of a folder. A lock ends with its process.
func lock(dir string) (unlock func() error, err error) {
	f, err := os.Open(dir)
	if err != nil {
		return nil, err
	}
	for syscall.Flock(int(f.Fd()), syscall.LOCK_EX) == syscall.EINTR { // a file system without locks is written without
	}
	return f.Close, nil
}
