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

	"hotslot/internal/scenario"
	"hotslot/internal/validation"
	"hotslot/scenarios"
	"hotslot/sim"
	"hotslot/sim/cost"
	"hotslot/sim/fault"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
	"hotslot/workloads"
)

// A setup is a scenario that runs on real servers and clients in slow motion. DEBUG SLEEP
// blocks the main thread for as long as the scenario says that each command takes.
type setup struct {
	name string
	*scenario.Settings
	costs cost.Model
	seed  uint64

	sync.Mutex
	latencies []time.Duration // successful operations in the measurement window
	failed    int
}

// newSetup loads the named scenario from scenarios/measured.
func newSetup(name string, seed uint64) (*setup, error) {
	text, err := scenarios.FS.ReadFile("measured/" + name + ".toml")
	if err != nil {
		return nil, err
	}
	s, err := scenario.Parse(name, text, scenario.Options{})
	if err != nil {
		return nil, err
	}
	settings := &s.Strategies[0].Settings
	costs, err := settings.Node.Costs.Resolve()
	return &setup{name: name, Settings: settings, costs: costs, seed: seed}, err
}

// measureSetup runs a scenario once and appends its throughput and P99 to mitigations.csv.
func measureSetup(ctx context.Context, o options, name string) error {
	path, header := filepath.Join(o.out, "mitigations.csv"), []string{"setup", "throughput", "p99_ms"}
	if _, err := readRows(path, header); err != nil {
		return err
	}
	s, err := newSetup(name, uint64(time.Now().UnixNano()))
	if err != nil {
		return err
	}
	dir, err := os.MkdirTemp("", "measure")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	shape := s.Cluster.Topology()
	o.design = validation.Design{Primaries: shape.Primaries, Replicas: shape.Replicas, Timeout: s.Cluster.NodeTimeout}
	o.server = append(slices.Clip(o.server), "--enable-debug-command", "local") // Redis 7.0 and later need this for DEBUG SLEEP
	c, err := newCluster(ctx, o, dir)
	defer c.stop()
	if err != nil {
		return err
	}
	all := newClients(c, s.Settings)
	if err := s.fill(c); err != nil {
		return err
	}
	if all.overshoot, err = c.measureOvershoot(s.costs.Commands[wire.GET].Base); err != nil {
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

// fill creates every key of every workload.
func (s *setup) fill(c *cluster) error {
	owners, cache := slots.Even(c.Primaries), workloads.NewCache()
	for i := range s.Workloads {
		w, err := workloads.Build(s.Workloads[i].Spec, s.Cluster.Primaries, cache)
		if err != nil {
			return err
		}
		for key, slot := range w.Keys().Slots {
			if _, err := c.servers[owners[slot]].do("SET " + w.Keys().Name(key) + " 0"); err != nil {
				return err
			}
		}
	}
	return nil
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
	cache, start := workloads.NewCache(), time.Now().Add(time.Second)
	ctx, stop := context.WithDeadline(ctx, start.Add(s.Warmup+s.Duration))
	defer stop()
	for i := range s.Workloads {
		w, err := workloads.Build(s.Workloads[i].Spec, s.Cluster.Primaries, cache)
		if err != nil {
			return err
		}
		for _, load := range w.Loads(s.seed, i*workloads.MaxLoads, 0) {
			wg.Go(func() { s.runLoad(ctx, all, w.Keys(), &load, start) })
		}
	}
	var err error
	for _, e := range s.Events {
		sleepUntil(start.Add(time.Duration(e.When.At)))
		target := all.servers[e.Nodes[0].I]
		if e.Do == fault.DoKill {
			target.kill()
		} else {
			err = errors.Join(err, all.migrateSlot(int(e.Ranges[0].First), target))
		}
	}
	wg.Wait()
	if errors.Is(ctx.Err(), context.Canceled) {
		return fmt.Errorf("interrupted")
	}
	return err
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
func (s *setup) runLoad(ctx context.Context, all *clients, keys *workloads.Keys, load *workloads.Load, start time.Time) {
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
			err := p.runOperation(ctx, s.commands(&op, refs, keys), !op.Command.Writes())
			s.Lock()
			defer s.Unlock()
			if now := time.Now(); err != nil && ctx.Err() == nil {
				s.failed++
			} else if err == nil && now.After(start.Add(s.Warmup)) && now.Before(start.Add(s.Warmup+s.Duration)) {
				s.latencies = append(s.latencies, now.Sub(due))
			}
		})
	}
}

// commands splits an operation into one command per slot or, for single-key commands, one
// per key.
func (s *setup) commands(op *wire.Op, refs []wire.KeyRef, keys *workloads.Keys) (cmds []command) {
	cost := s.costs.Commands[op.Command]
	bySlot := map[slots.Slot]int{}
	for _, ref := range refs {
		name := keys.Name(int(ref.Key))
		if i, known := bySlot[ref.Slot]; known && op.Command.IsMultiKey() {
			cmds[i].text += " " + name
			cmds[i].hold += cost.Key
			continue
		}
		bySlot[ref.Slot] = len(cmds)
		text := op.Command.String() + " " + name
		if op.Command == wire.SET {
			text += " 0"
		}
		cmds = append(cmds, command{text: text, key: name, hold: cost.Base})
	}
	return cmds
}

// migrateSlot moves a slot to another server the way redis-cli does, ten keys at a time.
func (c *cluster) migrateSlot(slot int, to *server) error {
	from := c.servers[slots.Even(c.Primaries)[slot]]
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
	}
	for _, s := range append([]*server{to, from}, c.servers[:c.Primaries]...) {
		if _, err := s.do(fmt.Sprintf("CLUSTER SETSLOT %d NODE %s", slot, to.id)); err != nil {
			return err
		}
	}
	return nil
}
