package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"slices"

	"github.com/spf13/cobra"

	"hotslot/internal/live/capture"
	"hotslot/internal/live/evidence"
	"hotslot/internal/system/outdir"
	"hotslot/internal/system/subprocess"
	"hotslot/internal/text"
	"hotslot/workloads/recording"
)

func (m *Main) recordCommand() *cobra.Command {
	var live evidence.LiveOptions
	cmd := &cobra.Command{
		Use:   "record FILE URL COMMAND...",
		Short: "Run an application's test, and record what it sends to its test server",
		Long: `Run a test command, and write the commands that the server at URL receives
meanwhile to FILE. If the server is part of a cluster, every node is recorded.
A workload of kind "application" scales the recording to production. Write --
before the command.

The recording is a CSV file of command names, key names, sizes, TTLs, round trips and
connection numbers, followed by the length and TTL of each key that the test has
written. It holds no values and no passwords, but key names are recorded as they are,
including any tokens in them. Commands that set up connections are left out, except
SELECT of a database other than 0, and so are those that MONITOR hides, such as CONFIG.
The server must allow MONITOR, INFO and reads, and should start empty and have no other
clients.
The URL, the password and TLS work as in simulate import.

An earlier recording in FILE is removed first. If the test fails or sends no
command with a key, nothing is written and the exit status is 2.`,
		Example: `  simulate record traffic.csv redis://localhost:6379 -- go test -count=1 ./...
  simulate record traffic.csv redis://localhost:7000 -- pytest tests/traffic.py`,
		Args: argsBetween(3, noLimit),
		RunE: func(cmd *cobra.Command, args []string) error {
			if !evidence.IsLive(args[1]) {
				return errors.New("the second argument must be the URL of a server, such as redis://localhost:6379")
			}
			test := testCommand{args: args[2:], stdout: m.Stdout}
			if err := m.record(m.interruptible(cmd.Context()), args[0], args[1], test, live); err != nil {
				return m.fail(err)
			}
			return nil
		},
	}
	flagSet{cmd}.addConnectionFlags(&live)
	return cmd
}

// A testCommand is an application's test.
type testCommand struct {
	args   []string
	dir    string // empty for the working directory
	stdout io.Writer
}

func (m *Main) record(ctx context.Context, file, url string, command testCommand, live evidence.LiveOptions) error {
	if err := removeRecording(file); err != nil {
		return err
	}
	if err := outdir.CheckFile(file); err != nil {
		return err
	}
	m.outliveReader()
	calls, err := capture.Record(ctx, m.reveal(url), live, func() error {
		test := exec.CommandContext(ctx, command.args[0], m.revealAll(command.args[1:])...)
		test.Dir = command.dir
		test.Stdin, test.Stdout, test.Stderr = m.Stdin, command.stdout, m.Stderr
		if err := subprocess.Run(test); err != nil {
			return fmt.Errorf("the test command failed, so nothing was recorded: %w", err)
		}
		return nil
	})
	switch {
	case ctx.Err() != nil:
		return ctx.Err()
	case err != nil:
		return inputError(err.Error())
	case !slices.ContainsFunc(calls, func(c recording.Call) bool { return c.Keys != nil }):
		return inputError(fmt.Sprintf("the test sent no command with a key to %s. Check that it uses this server, "+
			"and that it is neither skipped nor cached (go test needs -count=1)", url))
	}
	if err := outdir.WriteFile(file, recording.EncodeCSV(calls)); err != nil {
		return err
	}
	commands, trips := 0, 0
	for _, c := range calls {
		trips += c.RoundTrips
		if !c.InScript && c.IsCommand() {
			commands++
		}
	}
	m.warn("recorded %s and %s in %s", text.Plural(commands, "command"), text.Plural(trips, "round trip"), file)
	return nil
}

// removeRecording removes an earlier recording, so that it cannot pass for that of a failed test. It
// returns an error if the file holds anything else.
func removeRecording(file string) error {
	info, err := os.Stat(file)
	if errors.Is(err, fs.ErrNotExist) || err == nil && !info.Mode().IsRegular() {
		return nil
	}
	data, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	if len(data) > 0 && !recording.IsEncoded(data) {
		return inputError(file + " exists, and simulate record did not write it. Remove it or choose another name")
	}
	return os.Remove(file)
}
