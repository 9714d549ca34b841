package plots

import (
	"hotslot/internal/text"
	"hotslot/result"
)

// ForBench returns charts of the measured and simulated throughput and P99 against the offered load.
func ForBench(b *result.Bench) []*Chart {
	if len(b.Strategies) == 0 {
		return nil
	}
	rateAxis := func(values []float64, ticks int) axis { return linearAxis(values, ticks, text.Compact.Short) }
	p99 := "P99 latency"
	if b.Workload != "" {
		p99 += " of " + b.Workload
	}
	return []*Chart{
		benchChart(b, "throughput-vs-load", "throughput in ops/s", rateAxis,
			func(r result.BenchRun) float64 { return r.Throughput }),
		benchChart(b, "p99-vs-load", p99, latencyAxis, func(r result.BenchRun) float64 { return r.P99 }),
	}
}

// benchChart draws one metric, with a panel for each strategy.
func benchChart(
	b *result.Bench, name, metric string, yAxis func([]float64, int) axis, value func(result.BenchRun) float64,
) *Chart {
	var curves []curve
	var lows []float64
	for _, s := range b.Strategies {
		measured := curve{name: "measured", note: s.Name, color: blue}
		simulated := curve{name: "simulated", note: s.Name, color: gray}
		for _, l := range s.Loads {
			median := l.Measured.Median()
			spread := result.Mean{Mean: value(median), Low: value(l.Measured.Quantile(0)),
				High: value(l.Measured.Quantile(1)), N: len(l.Measured)}
			lows = append(lows, spread.Low)
			measured.points = append(measured.points,
				curvePoint{x: median.Offered, y: spread, hollow: median.GeneratorFellBehind()})
			if len(l.Simulated) > 0 {
				simulated.points = append(simulated.points,
					curvePoint{x: median.Offered, y: result.One(value(l.Simulated.Median()))})
			}
		}
		curves = append(curves, measured, simulated)
	}
	c := newChart(name, "Measured and simulated "+metric, "Points are medians over the seeds, and bars span the "+
		"measured runs. At a hollow point, the load generator did not keep up.")
	xs, ys := curveValues(curves)
	x, y := linearAxis(xs, 6, text.Compact.Short), yAxis(append(ys, lows...), 6)
	for i := 0; i < len(curves); i += 2 {
		pair := curves[i : i+2]
		if len(pair[1].points) == 0 {
			pair = pair[:1]
		}
		drawCurves(c.figure, pair, x, y, "offered load (ops/s)")
	}
	return c.finish(b.Scenario.File + " · measured on " + b.Server)
}
