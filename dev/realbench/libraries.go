//go:build unix

package main

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"text/tabwriter"
	"time"

	"hotslot/dev/internal/validation"
	"hotslot/internal/live/evidence"
	"hotslot/internal/live/importer"
	"hotslot/internal/live/importer/fit"
	"hotslot/internal/run/experiment"
	"hotslot/internal/run/lab"
	"hotslot/internal/scenario"
	"hotslot/internal/search/advice"
	"hotslot/internal/search/capacity"
	"hotslot/reports"
	"hotslot/reports/doc"
	"hotslot/result"
	"hotslot/workloads"
)

// loadScript sends the load of the libraries. Its path is relative to the root of the repository.
const loadScript = "dev/realbench/libraries/load.js"

// libraries lists the situations in loadScript and goLoads, each named after its library.
var libraries = []string{"rate-limiter-flexible", "connect-redis", "bullmq", "ioredis", "redis_rate", "asynq"}

// purposes declares what the libraries' workloads are for, as their owner would, by the start of their names.
var purposes = map[string]workloads.Purpose{
	"bull":  workloads.PurposeQueue,
	"asynq": workloads.PurposeQueue,
	"rlflx": workloads.PurposeRateLimiter,
}

// matchLibraries returns the libraries that the -config flag selects, if any.
func matchLibraries(config string) []string {
	if name, ok := strings.CutPrefix(config, "libraries/"); ok && slices.Contains(libraries, name) {
		return []string{name}
	} else if config == "libraries" {
		return libraries
	}
	return nil
}

// maxUsefulRatio is the share of its CPU time that the busiest node may keep after a change that helps.
const maxUsefulRatio = 0.9

// checkLibraries imports a live cluster under the load of each library, with and without MONITOR. It
// applies each recommendation without a warning to a real cluster, and writes a table of the results. It returns an
// error if one cannot be applied or does not lower the CPU time of the busiest node. Only an import without MONITOR,
// which does not know the keys, may end without a recommendation.
func checkLibraries(ctx context.Context, o options, out io.Writer) error {
	table := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "LIBRARY\tMONITOR\tRECOMMENDATION\tMEASURED CPU\tRESULT")
	var failures error
	for _, library := range o.libraries {
		monitors := []time.Duration{0, 2 * time.Second}
		samples := make([]*evidence.Evidence, len(monitors))
		err := underLoad(ctx, o, library, nil, func(*cluster) (err error) {
			for i := 0; i < len(monitors) && err == nil; i++ {
				samples[i], err = evidence.ReadSources(ctx, []string{"redis://" + address(o.port)}, nil,
					evidence.LiveOptions{Interval: sampleTime, Monitor: monitors[i]})
			}
			return err
		})
		for i := 0; i < len(monitors) && err == nil; i++ {
			var row string
			if row, err = checkImport(ctx, o, library, samples[i]); errors.Is(err, errUseless) {
				failures, err = errors.Join(failures, fmt.Errorf("%s: %w", library, err)), nil
			}
			fmt.Fprintf(table, "%s\t%t\t%s\n", library, monitors[i] > 0, row)
		}
		if err != nil {
			return errors.Join(table.Flush(), fmt.Errorf("%s: %w", library, err))
		}
	}
	return errors.Join(table.Flush(), failures)
}

var errUseless = errors.New("no recommendation was shown to help")

// checkImport measures the first recommendation for an imported cluster that the load generator can apply.
// It returns the last cells of a row of the table, which name the recommendations that it had to skip.
func checkImport(ctx context.Context, o options, library string, e *evidence.Evidence) (row string, err error) {
	a, passing, err := adviseOn(ctx, e)
	if err == nil {
		err = reports.Advice(a, false).WriteText(os.Stderr, doc.Unwrapped, false)
	}
	var noAnswer error
	if len(e.Recordings) > 0 {
		noAnswer = errUseless
	}
	switch {
	case err != nil:
		return "", err
	case reports.DescribeMisfit(&a.Result.Scenario.Evidence) != "":
		return "none, because the fit fails", noAnswer
	case len(passing) == 0 && a.Result.Scenario.Evidence.IsAmbiguous():
		return "none, because it depends on the keys", noAnswer
	case len(passing) == 0:
		return "none that works", noAnswer
	}
	var skipped string
	for _, changed := range passing {
		row, err = measureChange(ctx, o, library, changed)
		if !errors.Is(err, errCannotApply) {
			return row + skipped, err
		}
		skipped += fmt.Sprintf("; skipped %s (%v)", changed.Name, err)
	}
	return "none\t\tcannot be tested" + skipped, errUseless
}

// measureChange runs the load of a library with and without a change, and returns the last cells of a row of the table.
func measureChange(ctx context.Context, o options, library string, changed *scenario.Strategy) (row string, err error) {
	// The speed of a shared core varies from second to second, so both clusters run at once.
	var cpu cpuChange
	err = underLoad(ctx, o, library, changed, func(after *cluster) error {
		o.port += len(after.servers)
		return underLoad(ctx, o, library, nil, func(before *cluster) (err error) {
			cpu, err = busiestCPU(ctx, before, after)
			return err
		})
	})
	if err != nil {
		return changed.Name, err
	}
	row = fmt.Sprintf("%s\t%.1f%% to %.1f%%\t", changed.Name, 100*cpu[0], 100*cpu[1])
	if cpu.ratio() > maxUsefulRatio {
		return row + "does not help", errUseless
	}
	return row + "ok", nil
}

// adviseOn does what the report of an import suggests: it asks for advice at a load somewhat above the
// maximum. It also returns the options that meet the SLO, in their order. If the keys are unknown, it leaves
// out those that rest on an assumption, because a real cluster cannot split or move a made-up key.
func adviseOn(ctx context.Context, e *evidence.Evidence) (*result.Advice, []*scenario.Strategy, error) {
	const beyondLimit = 1.2
	l := lab.New(lab.Options{})
	// Keep the busiest tenant's name, because the load generators use it to find that tenant's workloads.
	draft, load := importer.NewDraft(e, importer.Options{Keep: []string{"acme"}}), 1.0
	if _, err := fit.Calibrate(ctx, l, draft); err != nil {
		return nil, nil, err
	}
	read := func(strategy, pasted string) (*scenario.Scenario, error) {
		o := scenario.Options{Strategies: []string{strategy}}
		o.Load, o.Set = load, append(o.Set, "seeds=1", "duration=500ms", "warmup=100ms")
		// Cores that are five times slower saturate at a load that takes less time to simulate.
		o.Set = append(o.Set, "node.costs.speed=0.2", `slo=["p99 < 25ms", "errors.rate == 0"]`)
		for _, w := range draft.Workloads {
			if prefix, _, _ := strings.Cut(w.Name, "-"); purposes[prefix] != "" {
				o.Set = append(o.Set, fmt.Sprintf("workload.%s.purpose=%s", w.Name, purposes[prefix]))
			}
		}
		return scenario.Parse("imported.toml", []byte(draft.String()+"\n"+pasted), o)
	}
	imported, err := read("baseline", "")
	if err != nil {
		return nil, nil, err
	}
	searcher := capacity.NewSearcher(l, imported)
	most, err := searcher.MaxThroughput(ctx, capacity.Query{Fidelity: capacity.Estimated})
	if err != nil {
		return nil, nil, err
	}
	load = beyondLimit * float64(most.Factor[1])
	if imported, err = read("baseline", ""); err != nil {
		return nil, nil, err
	}
	a, err := advice.Find(ctx, l, imported, nil)
	if err != nil {
		return a, nil, err
	}
	var passing []*scenario.Strategy
	for _, m := range a.Mitigations {
		option := a.Result.Strategy(m.Name)
		if !option.SLO.IsMet() || m.RestsOnGuess {
			continue
		}
		s, err := read(m.Name, m.Settings)
		if err != nil {
			return nil, nil, err
		}
		passing = append(passing, &s.Strategies[0])
	}
	return a, passing, nil
}

// underLoad starts a cluster and the load of a library, and calls f. Both have the changes of the
// strategy, unless that is nil. The error is [errCannotApply] if the load generator rejects a change.
func underLoad(
	ctx context.Context, o options, library string, changed *scenario.Strategy, f func(*cluster) error,
) error {
	shape := scenario.Cluster{Primaries: 3, Replicas: []int{1}}
	changes := map[string]any{}
	if changed != nil {
		if err := experiment.PlaceSlots(&changed.Settings, workloads.NewCache()); err != nil {
			return err
		}
		shape = changed.Settings.Cluster
		for _, c := range changed.Changes {
			switch c.Path {
			case "cluster.primaries", "cluster.replicas", "cluster.slots", "cluster.balance", "cluster.isolate":
			default:
				changes[string(c.Path)] = c.Value
			}
		}
		for _, w := range changed.Settings.Workloads {
			if w.Cache != nil {
				changes["workload."+w.Name+".cache.ttl"] = w.Cache.TTL.Mean().Milliseconds()
			}
		}
	}
	argument, err := json.Marshal(changes)
	if err != nil {
		return err
	}
	dir, err := os.MkdirTemp("", "measure")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	topology := shape.Topology()
	o.design = validation.Design{Primaries: topology.Primaries, Replicas: topology.Replicas, Timeout: 4 * time.Second}
	c, err := newCluster(ctx, o, topology.Table(), dir)
	defer c.stop()
	for i := 0; i < len(c.servers) && err == nil; i++ {
		_, err = c.servers[i].doWithRetry(ctx, "CONFIG SET loglevel warning repl-ping-replica-period 1")
	}
	// A replica is listed only once it has received something, and clients do not look for it again.
	for i := 0; i < len(c.servers) && err == nil; i++ {
		err = c.servers[0].await(ctx, "CLUSTER SLOTS", c.servers[i].id)
	}
	if err != nil {
		return err
	}
	if load := goLoads[library]; load != nil {
		return load.run(ctx, address(o.port), shape.Primaries, changes, func() error { return f(c) })
	}
	// A client that waits for a core sends its requests in clumps, so it gets the servers' wrapper too.
	wrapper := o.server[:len(o.server)-1]
	command := slices.Concat(wrapper, []string{"node", loadScript, library, strconv.Itoa(o.port), string(argument)})
	node := exec.CommandContext(ctx, command[0], command[1:]...)
	node.Stderr = os.Stderr
	output, err := node.StdoutPipe()
	if err == nil {
		err = node.Start()
	}
	if err != nil {
		return err
	}
	status, _ := bufio.NewReader(output).ReadString('\n') // If there is none, Wait reports why.
	rejected, isRejected := strings.CutPrefix(strings.TrimSpace(status), "cannot apply ")
	if status == "ready\n" {
		time.Sleep(time.Second)
		err = f(c)
	}
	_ = node.Process.Kill() // it may have already exited
	exit := node.Wait()
	if isRejected {
		return fmt.Errorf("%w: %s", errCannotApply, rejected)
	}
	if node.ProcessState.Exited() {
		return fmt.Errorf("%s: %w", loadScript, exit)
	}
	return err
}

// sampleTime is the time between two samples of the servers' counters.
const sampleTime = 5 * time.Second

// busiestCPU returns the highest utilization of a main thread in each cluster over the next sampleTime.
func busiestCPU(ctx context.Context, before, after *cluster) (cpu cpuChange, err error) {
	used := [2][]float64{make([]float64, len(before.servers)), make([]float64, len(after.servers))}
	err = errors.Join(before.addCPU(ctx, used[0], -1), after.addCPU(ctx, used[1], -1))
	time.Sleep(sampleTime)
	err = errors.Join(err, before.addCPU(ctx, used[0], 1), after.addCPU(ctx, used[1], 1))
	return cpuChange{slices.Max(used[0]) / sampleTime.Seconds(), slices.Max(used[1]) / sampleTime.Seconds()}, err
}
