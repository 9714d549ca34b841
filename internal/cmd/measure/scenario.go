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

// A setup is a scenario that real servers and clients play, in slow motion: DEBUG SLEEP holds a main thread for as long
// as the scenario says that a command takes.
type setup struct {
	name string
	*scenario.Settings
	costs cost.Model
	seed  uint64

	sync.Mutex
	latencies []time.Duration // of operations that ended well in the measured time
	failed    int
}

// newSetup reads a scenario of package measured. Repetitions have different seeds.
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

// measureSetup plays a scenario once, and adds its throughput and P99 to the file that simulate validate reads.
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
	shape := s.Cluster.Shape()
	o.design = validation.Design{Primaries: shape.Primaries, Replicas: shape.Replicas, Timeout: s.Cluster.NodeTimeout}
	o.server = append(slices.Clip(o.server), "--enable-debug-command", "local") // for DEBUG SLEEP; from Redis 7.0 on
	c, err := newCluster(ctx, o, dir)
	defer c.end()
	if err != nil {
		return err
	}
	all := newClients(c, s.Settings)
	if err := s.fill(c); err != nil {
		return err
	}
	if all.lag, err = c.lag(s.costs.Commands[wire.GET].Base); err != nil {
		return err
	}
	if err := s.play(ctx, all); err != nil {
		return err
	}
	slices.Sort(s.latencies)
	row := []string{name, fmt.Sprintf("%.1f", float64(len(s.latencies))/s.Duration.Seconds()), "0"}
	if n := len(s.latencies); n > 0 {
		row[2] = format(float64(s.latencies[n*99/100].Microseconds()) / 1000)
	}
	fmt.Fprintf(os.Stderr, "%s: %s operations per second, P99 %s ms, %d failed\n", name, row[1], row[2], s.failed)
	return add(path, header, row)
}

// fill writes all keys.
func (s *setup) fill(c *cluster) error {
	owners, cache := slots.Even(c.Primaries), workloads.NewCache()
	for i := range s.Workloads {
		w, err := workloads.Build(s.Workloads[i].Spec, s.Cluster.Primaries, cache)
		if err != nil {
			return err
		}
		for key, slot := range w.Keys().Slots {
			if _, err := c.servers[owners[slot]].ask("SET " + w.Keys().Name(key) + " 0"); err != nil {
				return err
			}
		}
	}
	return nil
}

// lag returns by how much a server sleeps longer than it is told, on average.
func (c *cluster) lag(hold time.Duration) (time.Duration, error) {
	const naps = 500
	s := c.servers[0]
	for range naps {
		if _, err := s.ask(fmt.Sprintf("DEBUG SLEEP %.6f", hold.Seconds())); err != nil {
			return 0, err
		}
	}
	stats, err := s.ask("INFO commandstats")
	if err != nil {
		return 0, err
	}
	_, own, _ := strings.Cut(stats, "cmdstat_debug:")
	_, mean, _ := strings.Cut(own, "usec_per_call=")
	mean, _, _ = strings.Cut(mean, ",")
	us, err := strconv.ParseFloat(mean, 64)
	return time.Duration(us*1000) - hold, err
}

// play begins all operations when they are due, and waits until the end.
func (s *setup) play(ctx context.Context, all *clients) error {
	var wg sync.WaitGroup
	cache, began := workloads.NewCache(), time.Now().Add(time.Second)
	ctx, stop := context.WithDeadline(ctx, began.Add(s.Warmup+s.Duration))
	defer stop()
	for i := range s.Workloads {
		w, err := workloads.Build(s.Workloads[i].Spec, s.Cluster.Primaries, cache)
		if err != nil {
			return err
		}
		for _, load := range w.Loads(s.seed, i*workloads.LoadsMax, 0) {
			wg.Go(func() { s.send(ctx, all, w.Keys(), &load, began) })
		}
	}
	var err error
	for _, e := range s.Events {
		wait(began.Add(time.Duration(e.When.At)))
		target := all.servers[e.Nodes[0].I]
		if e.Do == fault.DoKill {
			target.kill()
		} else {
			err = errors.Join(err, all.move(int(e.Ranges[0].First), target))
		}
	}
	wg.Wait()
	if errors.Is(ctx.Err(), context.Canceled) {
		return fmt.Errorf("interrupted")
	}
	return err
}

// wait sleeps until an instant, more exactly than time.Sleep.
func wait(until time.Time) {
	if d := time.Until(until); d > 0 {
		t := syscall.NsecToTimespec(int64(d))
		_ = syscall.Nanosleep(&t, nil) // a signal ends it early
	}
}

// send begins the operations of a load, and waits for their ends.
func (s *setup) send(ctx context.Context, all *clients, keys *workloads.Keys, load *workloads.Load, began time.Time) {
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
		p, due := all.all[rand.IntN(len(all.all))], began.Add(time.Duration(at))
		wait(due)
		wg.Go(func() {
			err := p.operate(ctx, s.commands(&op, refs, keys), !op.Command.Writes())
			s.Lock()
			defer s.Unlock()
			if now := time.Now(); err != nil && ctx.Err() == nil {
				s.failed++
			} else if err == nil && now.After(began.Add(s.Warmup)) && now.Before(began.Add(s.Warmup+s.Duration)) {
				s.latencies = append(s.latencies, now.Sub(due))
			}
		})
	}
}

// commands returns the commands of an operation: one for each slot, or for each key.
func (s *setup) commands(op *wire.Op, refs []wire.KeyRef, keys *workloads.Keys) (all []command) {
	cost := s.costs.Commands[op.Command]
	bySlot := map[slots.Slot]int{}
	for _, ref := range refs {
		name := keys.Name(int(ref.Key))
		if i, known := bySlot[ref.Slot]; known && op.Command.Multi() {
			all[i].text += " " + name
			all[i].hold += cost.Key
			continue
		}
		bySlot[ref.Slot] = len(all)
		text := op.Command.String() + " " + name
		if op.Command == wire.SET {
			text += " 0"
		}
		all = append(all, command{text: text, key: name, hold: cost.Base})
	}
	return all
}

// move moves a slot to another server as redis-cli does, ten keys at a time.
func (c *cluster) move(slot int, to *server) error {
	from := c.servers[slots.Even(c.Primaries)[slot]]
	if _, err := to.ask(fmt.Sprintf("CLUSTER SETSLOT %d IMPORTING %s", slot, from.id)); err != nil {
		return err
	}
	if _, err := from.ask(fmt.Sprintf("CLUSTER SETSLOT %d MIGRATING %s", slot, to.id)); err != nil {
		return err
	}
	for {
		keys, err := from.ask(fmt.Sprintf("CLUSTER GETKEYSINSLOT %d 10", slot))
		if err != nil {
			return err
		}
		if keys == "" {
			break
		}
		if _, err := from.ask(fmt.Sprintf(`MIGRATE 127.0.0.1 %d "" 0 60000 KEYS %s`, to.port, keys)); err != nil {
			return err
		}
	}
	for _, s := range append([]*server{to, from}, c.servers[:c.Primaries]...) {
		if _, err := s.ask(fmt.Sprintf("CLUSTER SETSLOT %d NODE %s", slot, to.id)); err != nil {
			return err
		}
	}
	return nil
}
