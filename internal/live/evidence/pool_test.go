package evidence

import (
	"net"
	"os"
	"syscall"
	"testing"
)

func TestIsClosedOnWindows(t *testing.T) {
	for code, want := range map[syscall.Errno]bool{10053: true, 10054: true, 10060: false} {
		if got := isClosed(&net.OpError{Op: "read", Err: os.NewSyscallError("wsarecv", code)}); got != want {
			t.Errorf("isClosed(error %d) = %v, want %v", code, got, want)
		}
	}
}
