//go:build linux || darwin

package cli

import (
	"os"
	"syscall"
	"unsafe"
)

// columns returns how wide a terminal is; 0: the file is none.
func columns(f *os.File) int {
	var size struct{ rows, columns, width, height uint16 } // struct winsize of ioctl_tty(2)
	_, _, errno := syscall.Syscall(syscall.SYS_IOCTL, f.Fd(), syscall.TIOCGWINSZ, uintptr(unsafe.Pointer(&size)))
	if errno != 0 {
		return 0
	}
	return int(size.columns)
}
