package bench

import (
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"sync"
	"time"
)

// A drainer closes connections only after the server has closed its end. A command that has timed out may
// still be on its way until then, and could create a key after the others have been removed.
type drainer struct {
	timeout time.Duration // how long to wait for the server

	mu      sync.Mutex
	results []chan error // one for each connection that is closed or closing
}

// add starts to close conn. It does not block.
func (d *drainer) add(conn net.Conn) {
	result := make(chan error, 1)
	go func() { result <- d.drain(conn) }()
	d.mu.Lock()
	defer d.mu.Unlock()
	d.results = append(d.results, result)
}

// drain closes conn. It returns an error if the server has not closed or reset it in time.
func (d *drainer) drain(conn net.Conn) error {
	defer conn.Close()
	// If either of these calls fails, so does the read.
	_ = conn.SetDeadline(time.Now().Add(d.timeout))
	if half, ok := conn.(interface{ CloseWrite() error }); ok {
		_ = half.CloseWrite()
	}
	_, err := io.Copy(io.Discard, conn)
	if errors.Is(err, os.ErrDeadlineExceeded) {
		return fmt.Errorf("%s may still execute commands that it has not answered", conn.RemoteAddr())
	}
	return nil
}

// wait waits for the connections that have been closed since the last call, and returns the last error.
func (d *drainer) wait() (last error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, result := range d.results {
		if err := <-result; err != nil {
			last = err
		}
	}
	d.results = nil
	return last
}
