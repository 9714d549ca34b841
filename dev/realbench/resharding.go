//go:build unix

package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"sync"
	"time"

	"hotslot/internal/testutil/realserver"
)

// measureResharding times one resharding that is mostly handovers of slots, and one that is mostly keys.
func measureResharding(ctx context.Context, o options) error {
	if err := timeResharding(ctx, o, "reshard-small-slots"); err != nil {
		return err
	}
	return timeResharding(ctx, o, "reshard-large-slots")
}

// timeResharding runs the named scenario with the server's own redis-cli, and appends the time to resharding.csv.
func timeResharding(ctx context.Context, o options, name string) error {
	path := filepath.Join(o.out, "resharding.csv")
	header := []string{"server", "scenario", "ping_us", "setslot_us", "seconds"}
	if _, err := readRows(path, header); err != nil {
		return err
	}
	program, err := realserver.Identify(o.server[len(o.server)-1])
	if err != nil {
		return err
	}
	settings, err := measuredSettings(name)
	if err != nil {
		return err
	}
	s, err := newSetup(settings, 1)
	if err != nil {
		return err
	}
	dir, err := os.MkdirTemp("", "measure")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	all, err := s.start(ctx, o, dir)
	defer all.stop()
	if err != nil {
		return err
	}
	row := []string{program.Version, name}
	// This SETSLOT changes nothing, but makes the server rewrite nodes.conf like any other.
	for _, command := range []string{"PING", "CLUSTER SETSLOT 0 STABLE"} {
		roundTrip, err := all.servers[0].medianRoundTrip(command)
		if err != nil {
			return err
		}
		row = append(row, fmt.Sprint(roundTrip.Microseconds()))
	}
	took, err := s.reshard(ctx, all, program.CLI)
	if err != nil {
		return err
	}
	fmt.Fprintf(os.Stderr, "%s: %.2f s, %d operations, %d failed\n", row[0], took.Seconds(), len(s.latencies), s.failed)
	return appendRow(path, header, append(row, fmt.Sprintf("%.2f", took.Seconds())))
}

// medianRoundTrip returns the median time until the reply to a command arrives.
func (s *server) medianRoundTrip(command string) (time.Duration, error) {
	times := make([]time.Duration, 500)
	for i := range times {
		start := time.Now()
		if _, err := s.do(command); err != nil {
			return 0, err
		}
		times[i] = time.Since(start)
	}
	slices.Sort(times)
	return times[len(times)/2], nil
}

// reshard returns how long the program cli takes for the scenario's event, under the scenario's load.
func (s *setup) reshard(ctx context.Context, all *clients, cli string) (time.Duration, error) {
	var wg sync.WaitGroup
	defer wg.Wait()
	ctx, stop := context.WithTimeout(ctx, s.Warmup+s.Duration) // The load must last as long as the resharding.
	defer stop()
	wg.Go(func() { _ = s.play(ctx, all, time.Now()) }) // It ends by being canceled.
	e := &s.Events[0]
	time.Sleep(time.Duration(e.When.At))
	target, start := all.servers[e.Nodes[0].I], time.Now()
	out, err := exec.CommandContext(ctx, cli, "--cluster", "reshard", address(target.port), "--cluster-yes",
		"--cluster-from", "all", "--cluster-to", target.id,
		"--cluster-slots", strconv.Itoa(e.Selection.Count)).CombinedOutput()
	if err != nil {
		return 0, fmt.Errorf("%s: %w: %s", cli, err, out[max(0, len(out)-500):])
	}
	return time.Since(start), nil
}
