//go:build unix

package subprocess

import (
	"bufio"
	"context"
	"io"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"
)

func TestRunDoesNotWaitForDaemon(t *testing.T) {
	t.Parallel()
	for script, wantErr := range map[string]bool{"true": false, "false": true} {
		t.Run(script, func(t *testing.T) {
			t.Parallel()
			// The daemon runs until the test closes the pipe.
			daemonInput, w, err := os.Pipe()
			if err != nil {
				t.Fatal(err)
			}
			defer w.Close()
			defer daemonInput.Close()
			timeout := time.AfterFunc(20*time.Second, func() { w.Close() })
			var out strings.Builder
			cmd := exec.CommandContext(t.Context(), "sh", "-c", "cat <&3 & echo done >&2; "+script)
			cmd.Stderr, cmd.ExtraFiles = &out, []*os.File{daemonInput}
			if err := Run(cmd); (err != nil) != wantErr || out.String() != "done\n" {
				t.Errorf("got the error %v and the output %q", err, &out)
			}
			if !timeout.Stop() {
				t.Error("Run waited for the daemon")
			}
		})
	}
}

func TestCancelEndsChildren(t *testing.T) {
	t.Parallel()
	for _, script := range []string{
		"sleep 60 & echo started; wait",
		"(trap '' TERM; echo started; sleep 60) & wait",
		"trap '' TERM; sleep 60 & echo started; wait",
	} {
		r, w, err := os.Pipe()
		if err != nil {
			t.Fatal(err)
		}
		ctx, cancel := context.WithCancel(t.Context())
		go func() {
			_, _ = bufio.NewReader(r).ReadString('\n')
			cancel()
		}()
		cmd := exec.CommandContext(ctx, "sh", "-c", script)
		cmd.Stdout = w
		if err := Run(cmd); err == nil {
			t.Errorf("%s: no error", script)
		}
		// The pipe ends when the last process that has inherited it is gone.
		w.Close()
		_ = r.SetReadDeadline(time.Now().Add(20 * time.Second))
		if _, err := io.ReadAll(r); err != nil {
			t.Errorf("%s: a child is still running: %v", script, err)
		}
		r.Close()
	}
}
