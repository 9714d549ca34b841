//go:build unix

package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"hotslot/dev/internal/validation"
	"hotslot/internal/live/bench/loadgen"
	"hotslot/internal/run/experiment"
	"hotslot/internal/scenario"
	"hotslot/sim/cost"
	"hotslot/sim/fault"
	"hotslot/sim/wire"
	"hotslot/testdata/scenarios/measured"
	"hotslot/workloads"
)

// A setup is a strategy that runs on real servers and clients. If it gives its commands a time,
// it runs in slow motion: DEBUG SLEEP blocks the main thread for that long.
type setup struct {
	*scenario.Settings
	costs   cost.Model
	seed    uint64
	traffic []*loadgen.Workload // in the order of Settings.Workloads

	sync.Mutex
	latencies []time.Duration // successful operations in the measurement window
	failed    int
	lastErr   error // error of the last operation that failed
}

// measuredSettings loads the named scenario from testdata/scenarios/measured.
func measuredSettings(name string) (*scenario.Settings, error) {
	text, err := measured.FS.ReadFile(name + ".toml")
	if err != nil {
		return nil, err
	}
	s, err := scenario.Parse(name, text, scenario.Options{})
	if err != nil {
		return nil, err
	}
	return &s.Strategies[0].Settings, nil
}

// newSetup returns the setup for a strategy's settings.
func newSetup(settings *scenario.Settings, seed uint64) (s *setup, err error) {
	s = &setup{Settings: settings, seed: seed}
	if s.costs, err = s.Node.Costs.Resolve(); err != nil {
		return nil, err
	}
	cache := workloads.NewCache()
	if err := experiment.PlaceSlots(settings, cache); err != nil {
		return nil, err
	}
	s.traffic, err = loadgen.Build(settings, "", cache)
	return s, err
}

// isSlowMotion reports whether the settings give their commands a time.
func isSlowMotion(s *scenario.Settings) bool { return len(s.Node.Costs.CommandTime) > 0 }

// start starts the cluster of s in dir, creates the keys, and returns the clients. Even on error
// it returns the clients, so that the caller can stop their cluster.
func (s *setup) start(ctx context.Context, o options, dir string) (*clients, error) {
	shape := s.Cluster.Topology()
	o.design = validation.Design{Primaries: shape.Primaries, Replicas: shape.Replicas, Timeout: s.Cluster.NodeTimeout}
	if isSlowMotion(s.Settings) { // Redis 7.0 and later need this for DEBUG SLEEP.
		o.server = append(slices.Clip(o.server), "--enable-debug-command", "local")
	}
	c, err := newCluster(ctx, o, shape.Table(), dir)
	all := newClients(c, s.Settings)
	for i := 0; i < len(c.servers) && err == nil; i++ { // Only failovers are measured from the log.
		_, err = c.servers[i].doWithRetry(ctx, "CONFIG SET loglevel warning")
	}
	for i := 0; i < c.Primaries && err == nil; i++ {
		err = s.fill(all, i)
	}
	if all.slowMotion && err == nil {
		all.overshoot, err = c.measureOvershoot(s.costs.Commands[wire.GET].Base)
	}
	return all, err
}

// measureSetup runs a scenario once and appends its throughput and P99 to mitigations.csv.
func measureSetup(ctx context.Context, o options, name string) error {
	path, header := filepath.Join(o.out, "mitigations.csv"), []string{"setup", "throughput", "p99_ms"}
	if _, err := readRows(path, header); err != nil {
		return err
	}
	settings, err := measuredSettings(name)
	if err != nil {
		return err
	}
	s, err := newSetup(settings, uint64(time.Now().UnixNano()))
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
	if err := s.run(ctx, all); err != nil {
		return err
	}
	slices.Sort(s.latencies)
	row := []string{name, fmt.Sprintf("%.1f", float64(len(s.latencies))/s.Duration.Seconds()), "0"}
	if n := len(s.latencies); n > 0 {
		row[2] = formatMillis(float64(s.latencies[n*99/100].Microseconds()) / 1000)
	}
	fmt.Fprintf(os.Stderr, "%s: %s ops/s, P99 %s ms, %d failed\n", name, row[1], row[2], s.failed)
	return appendRow(path, header, row)
}

// fill creates the keys of every workload that belong to a primary, and waits for its replicas.
func (s *setup) fill(all *clients, primary int) error {
	conn, err := all.dial(primary)
	if err != nil {
		return err
	}
	defer conn.Close()
	var commands [][]string
	for c := range loadgen.Fill(s.traffic, s.seed) {
		if int(all.owners[c.Slot]) == primary {
			commands = append(commands, c.Args)
		}
	}
	p := pipeline{conn: conn, replies: conn.replies}
	_, err = p.do(append(commands,
		[]string{"WAIT", strconv.Itoa(all.Replicas), fmt.Sprint(setupTimeout.Milliseconds())})...)
	return err
}

// measureOvershoot returns the mean time by which DEBUG SLEEP exceeds the requested
// duration.
func (c *cluster) measureOvershoot(hold time.Duration) (time.Duration, error) {
	const samples = 500
	s := c.servers[0]
	for range samples {
		if _, err := s.do(fmt.Sprintf("DEBUG SLEEP %.6f", hold.Seconds())); err != nil {
			return 0, err
		}
	}
	stats, err := s.do("INFO commandstats")
	if err != nil {
		return 0, err
	}
	_, debug, _ := strings.Cut(stats, "cmdstat_debug:")
	_, mean, _ := strings.Cut(debug, "usec_per_call=")
	mean, _, _ = strings.Cut(mean, ",")
	us, err := strconv.ParseFloat(mean, 64)
	return time.Duration(us*1000) - hold, err
}

// run generates the load, applies the scenario's events, and waits for the run to end.
func (s *setup) run(ctx context.Context, all *clients) error {
	var wg sync.WaitGroup
	start := time.Now().Add(time.Second)
	ctx, stop := context.WithDeadline(ctx, start.Add(s.Warmup+s.Duration))
	defer stop()
	var err, playErr error
	wg.Go(func() { playErr = s.play(ctx, all, start) })
	for _, e := range s.Events {
		time.Sleep(time.Until(start.Add(time.Duration(e.When.At))))
		target := all.servers[e.Nodes[0].I]
		if e.Do == fault.DoKill {
			target.kill()
		} else {
			err = errors.Join(err, all.migrateSlot(int(e.Ranges[0].First), target, 0))
		}
	}
	wg.Wait()
	if errors.Is(ctx.Err(), context.Canceled) {
		return fmt.Errorf("interrupted")
	}
	return errors.Join(err, playErr)
}

// play sends the operations of every workload from the given time on, and waits for all of them
// to finish.
func (s *setup) play(ctx context.Context, all *clients, start time.Time) error {
	var wg sync.WaitGroup
	defer wg.Wait()
	ops := loadgen.Operations(s.traffic, s.seed, s.Warmup+s.Duration)
	return loadgen.Play(ctx, ops, start, func(op *loadgen.Operation) {
		p, due := all.processes[rand.IntN(len(all.processes))], start.Add(op.Due)
		wg.Go(func() {
			err := p.runOperation(ctx, op.Workload.Settings, &op.Op, s.commands(op))
			s.Lock()
			defer s.Unlock()
			if now := time.Now(); err != nil && ctx.Err() == nil {
				s.failed, s.lastErr = s.failed+1, err
			} else if err == nil && now.After(start.Add(s.Warmup)) && now.Before(start.Add(s.Warmup+s.Duration)) {
				s.latencies = append(s.latencies, now.Sub(due))
			}
		})
	})
}

// commands returns the commands of op, each with its CPU time in the model.
func (s *setup) commands(op *loadgen.Operation) (all []command) {
	price := s.costs.Commands[op.Command]
	for _, c := range op.Commands() {
		all = append(all, command{args: c.Args, hold: price.Base + time.Duration(c.Keys-1)*price.Key})
	}
	return all
}

// migrateSlot moves a slot to another server the way redis-cli does, ten keys at a time, with a
// pause after each batch.
func (c *cluster) migrateSlot(slot int, to *server, pause time.Duration) error {
	from := c.servers[c.owners[slot]]
	if _, err := to.do(fmt.Sprintf("CLUSTER SETSLOT %d IMPORTING %s", slot, from.id)); err != nil {
		return err
	}
	if _, err := from.do(fmt.Sprintf("CLUSTER SETSLOT %d MIGRATING %s", slot, to.id)); err != nil {
		return err
	}
	for {
		keys, err := from.do(fmt.Sprintf("CLUSTER GETKEYSINSLOT %d 10", slot))
		if err != nil {
			return err
		}
		if keys == "" {
			break
		}
		if _, err := from.do(fmt.Sprintf(`MIGRATE 127.0.0.1 %d "" 0 60000 KEYS %s`, to.port, keys)); err != nil {
			return err
		}
		time.Sleep(pause)
	}
	for _, s := range append([]*server{to, from}, c.servers[:c.Primaries]...) {
		if _, err := s.do(fmt.Sprintf("CLUSTER SETSLOT %d NODE %s", slot, to.id)); err != nil {
			return err
		}
	}
	return nil
}
