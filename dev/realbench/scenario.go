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
	"syscall"
	"time"

	"hotslot/dev/internal/validation"
	"hotslot/internal/experiment"
	"hotslot/internal/scenario"
	"hotslot/scenarios"
	"hotslot/sim"
	"hotslot/sim/cost"
	"hotslot/sim/fault"
	"hotslot/sim/wire"
	"hotslot/workloads"
)

// A setup is a strategy that runs on real servers and clients. If it gives its commands a time,
// it runs in slow motion: DEBUG SLEEP blocks the main thread for that long.
type setup struct {
	*scenario.Settings
	costs   cost.Model
	seed    uint64
	traffic []*workload // in the order of Settings.Workloads

	sync.Mutex
	latencies []time.Duration // successful operations in the measurement window
	failed    int
	lastErr   error // error of the last operation that failed
}

// measuredSettings loads the named scenario from scenarios/measured.
func measuredSettings(name string) (*scenario.Settings, error) {
	text, err := scenarios.FS.ReadFile("measured/" + name + ".toml")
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
	for i := range s.Workloads {
		w, err := newWorkload(&s.Workloads[i], s.Cluster.Primaries, cache)
		if err != nil {
			return nil, fmt.Errorf("workload %s: %w", s.Workloads[i].Name, err)
		}
		s.traffic = append(s.traffic, w)
	}
	return s, nil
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
	for _, w := range s.traffic {
		for key, slot := range w.Keys().Slots {
			if int(all.owners[slot]) == primary {
				commands = append(commands, w.data.fill(w.Keys().Name(key))...)
			}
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
	wg.Go(func() { s.play(ctx, all, start) })
	var err error
	for _, e := range s.Events {
		sleepUntil(start.Add(time.Duration(e.When.At)))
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
	return err
}

// play sends the operations of every workload from the given time on, and waits for all of them
// to finish.
func (s *setup) play(ctx context.Context, all *clients, start time.Time) {
	var wg sync.WaitGroup
	for i, w := range s.traffic {
		for _, load := range w.Loads(s.seed, i*workloads.MaxLoads, 0) {
			wg.Go(func() { s.runLoad(ctx, all, w, &load, start) })
		}
	}
	wg.Wait()
}

// sleepUntil sleeps until the given time, more precisely than time.Sleep.
func sleepUntil(until time.Time) {
	if d := time.Until(until); d > 0 {
		t := syscall.NsecToTimespec(int64(d))
		_ = syscall.Nanosleep(&t, nil) // being interrupted by a signal is harmless
	}
}

// runLoad starts each operation of a load at its arrival time, and waits for all of them to
// finish.
func (s *setup) runLoad(ctx context.Context, all *clients, w *workload, load *workloads.Load, start time.Time) {
	var wg sync.WaitGroup
	defer wg.Wait()
	for n := uint64(0); ctx.Err() == nil; n++ {
		at := load.Arrivals.Next()
		if at >= sim.Time(s.Warmup+s.Duration) {
			return
		}
		var op wire.Op
		load.Source.Op(n, &op)
		refs := []wire.KeyRef{{Key: op.Key, Slot: op.Slot}}
		if op.Keys > 1 {
			refs = load.Source.Keys(op, nil)
		}
		p, due := all.processes[rand.IntN(len(all.processes))], start.Add(time.Duration(at))
		sleepUntil(due)
		wg.Go(func() {
			err := p.runOperation(ctx, w.settings, &op, w.commands(&op, refs, s.costs.Commands[op.Command], n))
			s.Lock()
			defer s.Unlock()
			if now := time.Now(); err != nil && ctx.Err() == nil {
				s.failed, s.lastErr = s.failed+1, err
			} else if err == nil && now.After(start.Add(s.Warmup)) && now.Before(start.Add(s.Warmup+s.Duration)) {
				s.latencies = append(s.latencies, now.Sub(due))
			}
		})
	}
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
