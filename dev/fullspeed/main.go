// Fullspeed compares simulated P99 latencies with those of real servers at full speed. It reads the
// runs that the script named measure has recorded, and prints the table of errors in README.md.
//
// Usage, in this directory:
//
//	go run . [-data DIR] [-plot FILE] [-v]
package main

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"log"
	"os"
	"path/filepath"
	"slices"

	"hotslot/internal/metric"
	"hotslot/internal/run/experiment"
	"hotslot/internal/scenario"
	"hotslot/result"
)

func main() {
	dir := flag.String("data", "data", "read the measurements from this `directory`")
	image := flag.String("plot", "", "draw the predictions in this SVG or PNG `file`")
	verbose := flag.Bool("v", false, "also print each curve")
	flag.Parse()
	groups, err := readRecords(*dir)
	if err != nil {
		log.Fatal(err)
	}
	all, err := compare(groups, methods)
	if err == nil && *image != "" {
		err = drawPredictions(all, *image)
	}
	if err != nil {
		log.Fatal(err)
	}
	fmt.Print(table(all))
	if *verbose {
		fmt.Print(details(all))
	}
}

// A record is one line of runs.jsonl: the real runs of one scenario at one load, after one calibration.
type record struct {
	Server, Name, Rate, Calibration string
	Seed                            int // of the first run; identifies the round of measurements
	Factor                          float64
	Measured                        result.BenchRuns
}

// readRecords returns the records in dir, grouped by server and scenario.
func readRecords(dir string) (groups [][]record, err error) {
	file, err := os.Open(filepath.Join(dir, "runs.jsonl"))
	if err != nil {
		return nil, err
	}
	defer file.Close()
	for lines := json.NewDecoder(file); lines.More(); {
		var r record
		if err := lines.Decode(&r); err != nil {
			return nil, err
		}
		r.Calibration = filepath.Join(dir, r.Calibration)
		i := slices.IndexFunc(groups, func(g []record) bool { return g[0].Server == r.Server && g[0].Name == r.Name })
		if i < 0 {
			i = len(groups)
			groups = append(groups, nil)
		}
		groups[i] = append(groups[i], r)
	}
	return groups, nil
}

// A method is a way to predict the runs.
type method struct {
	name   string
	set    []string // overrides of the calibration
	ownCPU bool     // adjust the speed to the workload's CPU utilization at the lowest load, as an import does
}

var methods = []method{
	{name: "Calibrated on another workload"},
	{name: "The same, with the workload's own CPU time", ownCPU: true},
	{name: "Own CPU time, but no variability", ownCPU: true,
		set: []string{"node.costs.pause_rate=0/s", "node.costs.slow_share=0", "network.latency=50us"}},
}

// compare returns the predictions of each method, followed by those of one round of measurements for the others.
func compare(groups [][]record, methods []method) ([]comparison, error) {
	var all []comparison
	for _, m := range methods {
		c := comparison{name: m.name}
		for _, records := range groups {
			p, err := m.predict(records)
			if err != nil {
				return nil, err
			}
			c.predictions = append(c.predictions, p)
		}
		all = append(all, c)
	}
	repeated := comparison{name: "One round of real runs, as a prediction of the others"}
	for _, records := range groups {
		for _, first := range records {
			if first.Factor == records[0].Factor {
				repeated.predictions = append(repeated.predictions, predictFromRound(records, first.Seed))
			}
		}
	}
	return append(all, repeated), nil
}

func newPrediction(r record) prediction { return prediction{r.Server + " " + r.Name, curve{}, curve{}} }

func predictFromRound(records []record, seed int) prediction {
	p := newPrediction(records[0])
	for _, r := range records {
		if r.Seed == seed {
			p.predicted.add(r.Factor, r.Measured)
		} else {
			p.measured.add(r.Factor, r.Measured)
		}
	}
	return p
}

// predict simulates each record with the calibration that preceded it.
func (m method) predict(records []record) (p prediction, err error) {
	const seeds = 4
	p = newPrediction(records[0])
	set := m.set
	for _, r := range records {
		if m.ownCPU && r.Factor == records[0].Factor {
			if set, err = m.matchCPU(r); err != nil {
				return p, err
			}
		}
		_, simulated, err := r.simulate(seeds, set)
		if err != nil {
			return p, err
		}
		p.measured.add(r.Factor, r.Measured)
		for _, run := range simulated.Runs {
			p.predicted.add(r.Factor, result.BenchRuns{{P99: run.Values[result.MetricKey{ID: metric.P99}]}})
		}
	}
	return p, nil
}

// matchCPU returns the overrides of m, and a speed at which the mean CPU utilization is that of r.
func (m method) matchCPU(r record) ([]string, error) {
	set := m.set
	for range 2 { // Utilization is not quite proportional to the costs.
		// Short slow periods make one run show the mean.
		s, simulated, err := r.simulate(1, slices.Concat(set, []string{"node.costs.slow_time=1ms"}))
		if err != nil {
			return nil, err
		}
		speed := *s.Node.Costs.Speed * simulated.Utilization() / r.Measured.Median().CPU
		set = slices.Concat(m.set, []string{fmt.Sprintf("node.costs.speed=%.3f", speed)})
	}
	return set, nil
}

func (r record) simulate(seeds int, set []string) (*scenario.Settings, *result.Strategy, error) {
	set = append([]string{"calibration=" + r.Calibration, "workload.w.rate=" + r.Rate,
		"client.processes=1", "client.connections=200"}, set...)
	s, err := scenario.Read(filepath.Join("scenarios", r.Name+".toml"),
		scenario.Options{Set: set, Load: r.Factor, Seed: new(uint64(r.Seed * seeds)), Seeds: &seeds})
	if err != nil {
		return nil, nil, err
	}
	simulated, err := experiment.Run(context.Background(), s, experiment.Options{})
	if err != nil {
		return nil, nil, err
	}
	return &s.Strategies[0].Settings, &simulated.Strategies[0], nil
}
