package cli

import (
	"context"
	"errors"
	"io"
	"os"
	"os/signal"
	"runtime"
	"sync"
	"syscall"
	"time"

	"hotslot/internal/system/outdir"
)

// A signalHandler handles SIGINT, SIGTERM and SIGHUP for the whole process.
//
// Once a command has called catchInterrupt, the first signal only cancels its work, so that it can save and report
// what has finished. Any other signal ends the process, as soon as the files that are being written are complete.
type signalHandler struct {
	interrupted context.Context // canceled by the first signal that is caught
	interrupt   context.CancelFunc

	mu         sync.Mutex
	isCatching bool
}

// handleSignals installs the handler. It must be called only once.
func handleSignals() *signalHandler {
	h := new(signalHandler)
	h.interrupted, h.interrupt = context.WithCancel(context.Background())
	signals := make(chan os.Signal, 2)
	// A shell starts a background job with SIGINT ignored.
	ignoresInterrupt := signal.Ignored(os.Interrupt)
	if !signal.Ignored(syscall.SIGHUP) { // as under nohup
		signal.Notify(signals, syscall.SIGHUP)
	}
	signal.Notify(signals, os.Interrupt, syscall.SIGTERM)
	go func() {
		for s := range signals {
			if !h.catch(s) && (s != os.Interrupt || !ignoresInterrupt) {
				signal.Stop(signals)
				dieOf(s)
			}
		}
	}()
	return h
}

// catch reports whether the command goes on after the signal.
func (h *signalHandler) catch(s os.Signal) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	// When a terminal is closed, both the shell and the kernel send SIGHUP.
	isRepeated := h.interrupted.Err() != nil && s != syscall.SIGHUP
	if !h.isCatching || isRepeated {
		return false
	}
	h.interrupt()
	return true
}

// catchInterrupt implements [Main.CatchInterrupt].
func (h *signalHandler) catchInterrupt(parent context.Context) context.Context {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.isCatching = true
	ctx, cancel := context.WithCancel(parent)
	context.AfterFunc(h.interrupted, cancel)
	return ctx
}

// dieOf ends the process with a signal that is no longer handled, so that a shell also stops its script.
func dieOf(s os.Signal) {
	outdir.Shutdown()
	if self, err := os.FindProcess(os.Getpid()); err == nil && self.Signal(s) == nil { // Windows cannot send it.
		time.Sleep(time.Second) // Another thread may receive it.
	}
	os.Exit(int(exitInterrupted))
}

// ignoreBrokenPipe implements [Main.IgnoreBrokenPipe]. Unlike signal.Ignore, it does not affect child processes.
func ignoreBrokenPipe() { signal.Notify(make(chan os.Signal, 1), syscall.SIGPIPE) }

// outliveReader lets the command finish after the reader of its output, such as a pager, has ended.
func (m *Main) outliveReader() {
	if m.IgnoreBrokenPipe != nil {
		m.IgnoreBrokenPipe()
	}
}

// A pipeWriter discards its output once the reader of the pipe has ended.
type pipeWriter struct{ w io.Writer }

// Write implements io.Writer.
func (p pipeWriter) Write(data []byte) (int, error) {
	n, err := p.w.Write(data)
	if isBrokenPipe(err) {
		return len(data), nil
	}
	return n, err
}

// isBrokenPipe reports whether a write has failed because the pipe has no reader.
func isBrokenPipe(err error) bool {
	if runtime.GOOS == "windows" {
		const errorBrokenPipe, errorNoData = syscall.Errno(109), syscall.Errno(232)
		return errors.Is(err, errorBrokenPipe) || errors.Is(err, errorNoData)
	}
	return errors.Is(err, syscall.EPIPE)
}
