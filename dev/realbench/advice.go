//go:build unix

package main

import (
	"bytes"
	"context"
	"embed"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"sync"
	"text/tabwriter"
	"time"

	"hotslot/internal/run/experiment"
	"hotslot/internal/run/lab"
	"hotslot/internal/scenario"
	"hotslot/internal/search/advice"
	"hotslot/result"
	"hotslot/sim"
)

// situations holds scenarios whose first strategy has a problem. Any other strategies are changes
// to check in addition to the first suggestion.
//
//go:embed situations/*.toml
var situations embed.FS

// adviceOptions holds the flags of -config advice.
type adviceOptions struct {
	situations []string // paths in situations
	rounds     int
	cpu        float64 // limit on the sum of the simulated main thread utilizations
	tolerance  float64 // limit on the magnitude of [change.error]
}

// matchSituations returns the paths of the situations that the -config flag selects. It returns nil
// if one of the flag's patterns matches nothing.
func matchSituations(config string) (all []string) {
	if config == "advice" {
		config += "/*"
	}
	patterns, ok := strings.CutPrefix(config, "advice/")
	for pattern := range strings.SplitSeq(patterns, ",") {
		paths, _ := fs.Glob(situations, "situations/"+pattern+".toml") // a malformed pattern matches nothing
		if !ok || len(paths) == 0 {
			return nil
		}
		all = append(all, paths...)
	}
	return all
}

// A change is a strategy applied to a situation. Its arrays hold the values before and after.
type change struct {
	situation, strategy string
	suggested           bool // it is the first suggestion, and not a strategy of the file
	settings            [2]*scenario.Settings
	predicted, measured cpuChange

	// sendTime is the load generator's mean time to write one command. It decides whether
	// the requests of a batch reach a node together, and so share the cost of waking it up.
	sendTime [2]time.Duration
	// repredict sets predicted for a client that takes sendTime for each command.
	repredict func() error
}

// A cpuChange is the main thread utilization of the busiest node before and after a change.
type cpuChange [2]float64

func (c cpuChange) ratio() float64 { return c[1] / c[0] }

// error returns the error of the predicted ratio, relative to the measured one.
func (c *change) error() float64 { return c.predicted.ratio()/c.measured.ratio() - 1 }

// verdict returns "ok", or else how the prediction failed.
func (c *change) verdict(tolerance float64) string {
	switch {
	case (c.predicted.ratio() < 1) != (c.measured.ratio() < 1):
		return "wrong direction"
	case !(math.Abs(c.error()) <= tolerance): // also if nothing was measured
		return "out of tolerance"
	}
	return "ok"
}

// checkAdvice predicts and measures the changes for each situation, and writes a table of the
// results. It returns an error if any prediction fails.
func checkAdvice(ctx context.Context, o options, out io.Writer) error {
	var all []*change
	for _, file := range o.advice.situations { // The simulations finish first, so that they do not disturb the servers.
		fmt.Fprintf(os.Stderr, "simulating %s\n", file)
		changes, err := predict(ctx, file, o.advice.cpu)
		if err != nil {
			return fmt.Errorf("%s: %w", file, err)
		}
		all = append(all, changes...)
	}
	table := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "SITUATION\tCHANGE\tLOAD\tSEND TIME\tPREDICTED CPU\tRATIO\tMEASURED CPU\tRATIO\tERROR\tRESULT")
	failed := 0
	for _, c := range all {
		fmt.Fprintf(os.Stderr, "measuring %s with %s\n", c.situation, c.strategy)
		err := c.measure(ctx, o)
		if err == nil {
			err = c.repredict()
		}
		if err != nil {
			return errors.Join(table.Flush(), fmt.Errorf("%s with %s: %w", c.situation, c.strategy, err))
		}
		name, verdict := c.strategy, c.verdict(o.advice.tolerance)
		if !c.suggested {
			name += " (from the file)"
		}
		if verdict != "ok" {
			failed++
		}
		fmt.Fprintf(table, "%s\t%s\t1/%.0f\t%v\t",
			c.situation, name, 1/c.settings[0].LoadFactor(), c.sendTime)
		for _, cpu := range []cpuChange{c.predicted, c.measured} {
			fmt.Fprintf(table, "%.1f%% to %.1f%%\t%.2f\t", 100*cpu[0], 100*cpu[1], cpu.ratio())
		}
		fmt.Fprintf(table, "%+.0f%%\t%s\n", 100*c.error(), verdict)
	}
	if err := table.Flush(); err != nil || failed == 0 {
		return err
	}
	return fmt.Errorf("%d of %d predictions failed", failed, len(all))
}

// A reader loads a situation with the given options.
type reader func(scenario.Options) (*scenario.Scenario, error)

// predict returns the changes to check for a situation, starting with the first suggestion that can be applied.
func predict(ctx context.Context, file string, cpu float64) ([]*change, error) {
	text, err := situations.ReadFile(file)
	if err != nil {
		return nil, err
	}
	read := func(o scenario.Options) (*scenario.Scenario, error) {
		o.Set = append(o.Set, "node.costs.pause_rate=0/s") // The measured CPU time does not include pauses.
		return scenario.Parse(file, text, o)
	}
	s, err := read(scenario.Options{})
	if err != nil {
		return nil, err
	}
	a, err := advice.Find(ctx, lab.New(lab.Options{}), s, nil)
	if err != nil {
		return nil, err
	}
	// Some changes, such as merging concurrent reads, have no effect at a load that one machine can generate.
	i := slices.IndexFunc(a.Mitigations, func(m result.Mitigation) bool {
		return a.Result.Strategy(m.Name).Improves &&
			!slices.ContainsFunc(m.Paths, func(path string) bool { return !playable.MatchString(path) })
	})
	if i < 0 {
		return nil, errors.New("advise recommends nothing that the load generator can apply")
	}
	first := a.Mitigations[i]
	if i > 0 {
		fmt.Fprintf(os.Stderr, "the load generator cannot apply %s; checking %s\n", a.Mitigations[0].Name, first.Name)
	}
	if !bytes.Contains(text, []byte("[strategy.")) { // The first strategy in a file replaces the default one.
		text = fmt.Append(text, "\n[strategy.baseline]")
	}
	text = fmt.Append(text, "\n", first.Settings)
	if s, err = read(scenario.Options{}); err != nil {
		return nil, err
	}
	var all []*change
	for _, after := range slices.Backward(s.Strategies[1:]) {
		if err := checkPlayable(after); err != nil {
			return nil, err
		}
		c := &change{
			situation: strings.TrimSuffix(path.Base(file), ".toml"),
			strategy:  after.Name,
			suggested: after.Name == first.Name,
		}
		pair := scenario.Options{Strategies: []string{s.Strategies[0].Name, after.Name}}
		if err := c.simulate(ctx, read, pair, cpu); err != nil {
			return nil, err
		}
		all = append(all, c)
	}
	return all, nil
}

// playable matches the settings that the load generator applies to real servers.
var playable = regexp.MustCompile(
	`^(cluster\.(primaries|replicas|slots|balance|isolate)|client\.(read_from|split|cache\.(entries|ttl|jitter))|` +
		`workload\.[^.]+\.(keys?|tags|same_slot|shards|spread|sharded_keys|copies|copied_keys|elements|` +
		`value_size|mix|counts|` +
		`read_from|cache\.(entries|ttl|jitter)|independent_shards|pages|split|flush_interval))\b`)

// checkPlayable returns an error if a strategy has a setting that the load generator would ignore.
func checkPlayable(s scenario.Strategy) error {
	for _, c := range s.Changes {
		if !playable.MatchString(string(c.Path)) {
			return fmt.Errorf("strategy %s: the load generator cannot apply %s", s.Name, c.Path)
		}
	}
	return nil
}

// simulate sets the settings and the prediction of c, for the two strategies that pair selects.
//
// One machine cannot both offer and serve a load that saturates a node, so the load is halved until
// the nodes use at most cpu cores in total. A request costs more on a node that is often idle, so
// the prediction must be made at the same load as the measurement.
func (c *change) simulate(
	ctx context.Context, read reader, pair scenario.Options, cpu float64,
) error {
	const minLoad = 1.0 / 1024
	for pair.Load = 1; pair.Load >= minLoad; pair.Load /= 2 {
		total, err := c.simulateAt(ctx, read, pair)
		if err != nil {
			return err
		}
		if total <= cpu {
			c.repredict = func() error {
				_, err := c.simulateAt(ctx, read, pair)
				return err
			}
			return nil
		}
	}
	return fmt.Errorf("-cpu %g: the nodes use more than that at any load", cpu)
}

// simulateAt is like simulate for one load. It returns the cores that the nodes of the busier strategy use.
func (c *change) simulateAt(
	ctx context.Context, read reader, pair scenario.Options,
) (float64, error) {
	s, err := read(pair)
	if err != nil {
		return 0, err
	}
	for i, d := range c.sendTime {
		s.Strategies[i].Settings.Client.CPUPerCommand = sim.Constant(d)
	}
	r, err := experiment.Run(ctx, s, experiment.Options{})
	if err != nil {
		return 0, err
	}
	var total [2]float64
	for i := range c.settings {
		c.settings[i], c.predicted[i] = &s.Strategies[i].Settings, 0
		for _, n := range r.Strategies[i].Nodes {
			c.predicted[i], total[i] = max(c.predicted[i], n.Utilization), total[i]+n.Utilization
		}
	}
	return max(total[0], total[1]), nil
}

// roundTime is how long one cluster gets its load before the other one does.
const roundTime = 400 * time.Millisecond

// measure starts one real cluster with the change and one without, and sets c.measured. The speed
// of a shared core varies from second to second, so the load alternates between the two.
func (c *change) measure(ctx context.Context, o options) error {
	dir, err := os.MkdirTemp("", "measure")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	var (
		setups [2]*setup
		all    [2]*clients
		errs   [2]error
		wg     sync.WaitGroup
	)
	for i, settings := range c.settings {
		settings.Warmup, settings.Duration = 0, roundTime
		if setups[i], err = newSetup(settings, 0); err != nil {
			return err
		}
	}
	for i, s := range setups {
		own, shape := o, s.Cluster.Topology()
		wg.Go(func() { all[i], errs[i] = s.start(ctx, own, dir) })
		o.port += shape.InitialNodes()
	}
	wg.Wait()
	defer all[0].stop()
	defer all[1].stop()
	if err := errors.Join(errs[:]...); err != nil {
		return err
	}
	used := [2][]float64{make([]float64, len(all[0].servers)), make([]float64, len(all[1].servers))}
	for round := range 1 + o.advice.rounds {
		for i, s := range setups {
			s.seed = uint64(round)
			if err := s.playRound(ctx, all[i], used[i]); err != nil {
				return err
			}
			if round == 0 { // This round opens the connections.
				clear(used[i])
			}
			c.measured[i] = slices.Max(used[i]) / (float64(o.advice.rounds) * roundTime.Seconds())
		}
	}
	for i, side := range all {
		c.sendTime[i] = time.Duration(side.writeTime.Load() / max(1, side.written.Load())).Round(time.Microsecond)
	}
	return nil
}

// playRound sends all operations of s, however long that takes, and adds the CPU seconds of each
// server's main thread to used. It returns an error if an operation fails.
func (s *setup) playRound(ctx context.Context, all *clients, used []float64) error {
	if err := all.addCPU(ctx, used, -1); err != nil {
		return err
	}
	err := s.play(ctx, all, time.Now())
	return errors.Join(err, s.lastErr, ctx.Err(), all.addCPU(ctx, used, 1))
}

// addCPU adds the CPU seconds that each server's main thread has used so far to used, multiplied by sign.
func (c *cluster) addCPU(ctx context.Context, used []float64, sign float64) error {
	for i, server := range c.servers {
		info, err := server.doWithRetry(ctx, "INFO cpu")
		if err != nil {
			return err
		}
		used[i] += sign * mainThreadCPU(info)
	}
	return nil
}
