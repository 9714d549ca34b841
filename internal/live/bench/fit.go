package bench

import (
	"math"
	"slices"
	"time"

	"gonum.org/v1/gonum/stat"

	"hotslot/internal/patch"
	"hotslot/internal/text"
	"hotslot/sim"
	"hotslot/sim/cost"
	"hotslot/sim/host"
	"hotslot/sim/wire"
)

// baseProfile supplies the relative costs of the commands, which a calibration scales.
const baseProfile = cost.Network

// minPause is the shortest delay, in seconds, that counts as a pause. Shorter ones are part of the mean costs.
const minPause = 200e-6

// A machine is the result of a calibration. Its CPU times are in seconds, and apply outside slow periods.
type machine struct {
	host.Variability
	speed                 float64
	eventLoop, connection float64
	wakeUp                float64
	latency               sim.Distribution
}

// duration converts seconds to a duration with three significant digits.
func duration(seconds float64) time.Duration {
	return time.Duration(math.Round(text.Round(seconds*1e9, 3)))
}

func quantile(p float64, values []float64) float64 {
	return stat.Quantile(p, stat.Empirical, slices.Sorted(slices.Values(values)), nil)
}

// lognormal returns the distribution with the given median and P99 in seconds.
func lognormal(median, p99 float64) sim.Distribution {
	return sim.Distribution{Shape: sim.ShapeLognormal, A: duration(median), B: duration(max(median, p99))}
}

// fit derives a machine from the observations. The modeled argument is the result of [Bench.modeledCost].
func (o *observations) fit(modeled float64) *machine {
	m := &machine{Variability: o.variability()}
	// A probe that runs as fast as it can does fewer operations in slow periods, and one with a fixed rate does not.
	meanSpeed := 1 - m.SlowShare + m.SlowShare/m.SlowFactor
	meanSlowdown := 1 - m.SlowShare + m.SlowShare*m.SlowFactor
	m.speed = modeled / (o.pipelined.cpuPerOp() * meanSpeed)

	// A lone request costs warm + cold × coldness. Two lengths of sleep give both unknowns.
	model, _, _ := cost.Profile(baseProfile)
	get := model.Commands[wire.GET].Base.Seconds() / m.speed
	serial, sparse := o.serial.cpuPerOp()*meanSpeed-get, o.sparse.cpuPerOp()/meanSlowdown-get
	parallel := max(1e-7, o.parallel.cpuPerOp()*meanSpeed-get)
	short, long := model.Coldness(o.serial.sleep()), model.Coldness(o.sparse.sleep())
	warm := parallel
	if long-short > 0.1 { // Over a slow network, the node sleeps as long in both probes.
		warm = max(parallel, serial-short*max(0, sparse-serial)/(long-short))
	}
	m.connection, m.eventLoop = parallel, warm-parallel
	m.wakeUp = min(100, max(0, sparse/warm-1)/max(long, 0.1))

	// The rest of a sparse GET's latency is two trips through the network, of which usually only one is slow.
	transit := func(p float64) float64 { return o.latency.Quantile(p).Seconds() - o.sparse.cpuPerOp() }
	oneWay := max(1e-6, transit(0.5)/2)
	m.latency = lognormal(oneWay, transit(0.98)-oneWay)
	return m
}

func (u usage) cpuPerOp() float64 { return u.cpuSeconds / u.ops }

// sleep returns the mean time for which the node is idle between two operations.
func (u usage) sleep() time.Duration { return duration((u.wallSeconds - u.cpuSeconds) / u.ops) }

// variability divides the times of the fixed command into pauses, slow periods and periods at full speed.
func (o *observations) variability() host.Variability {
	var levels, logPauses []float64 // the usual time in each round, and the logarithm of each pause
	running := 0.0
	for _, times := range o.work {
		level := quantile(0.5, times)
		levels = append(levels, level)
		for _, t := range times {
			if isPause(t, level) {
				logPauses = append(logPauses, math.Log(t-level))
				t = level
			}
			running += t
		}
	}
	v := slowPeriods(levels, o.roundTime)
	if len(logPauses) > 0 {
		const z99 = 2.326 // P99 of the standard normal distribution
		mean, deviation := stat.PopMeanStdDev(logPauses, nil)
		v.PauseRate = float64(len(logPauses)) / running
		v.PauseTime = lognormal(math.Exp(mean), math.Exp(mean+z99*deviation))
	}
	return v
}

// noiseWarning says why the observations may not be repeatable, or returns "". The limits are rules of thumb.
func (o *observations) noiseWarning() string {
	const maxPausedShare, maxSpread, minRounds = 0.02, 1.25, 20
	const remedy = ". Unless production is as noisy, stop other work on the machine and calibrate again"
	var levels []float64
	var paused, total float64
	for _, times := range o.work {
		level := quantile(0.5, times)
		levels = append(levels, level)
		for _, t := range times {
			total += t
			if isPause(t, level) {
				paused += t - level
			}
		}
	}
	switch spread := quantile(0.9, levels) / quantile(0.1, levels); {
	case paused > maxPausedShare*total:
		return "the calibration is noisy: the server was paused for " + text.Percent(
			paused/total,
		) + " of the time" + remedy
	case spread > maxSpread:
		return "the calibration is noisy: the server's speed varied by a factor of " + text.Digits(spread, 2) + remedy
	case len(levels) < minRounds:
		return "the calibration is too short to show how noisy the machine is. Raise --duration"
	}
	return ""
}

// isPause reports whether a command that usually takes level seconds was paused if it took t.
func isPause(t, level float64) bool { return t-level > max(minPause, 2*level) }

// slowPeriods fits two speeds to the times that the same work took at regular intervals.
func slowPeriods(levels []float64, interval time.Duration) host.Variability {
	v := host.Variability{SlowFactor: 1}
	// Split the times into the two groups that explain most of their variance (Otsu's method).
	sorted := slices.Sorted(slices.Values(levels))
	var best, slowFrom float64
	for i := 1; i < len(sorted); i++ {
		fast, slow := stat.Mean(sorted[:i], nil), stat.Mean(sorted[i:], nil)
		share := 1 - float64(i)/float64(len(sorted))
		explained := share * (1 - share) * (slow - fast) * (slow - fast)
		if sorted[i] > sorted[i-1] && explained > best {
			best, slowFrom = explained, sorted[i]
			v.SlowShare, v.SlowFactor = min(max(share, 0.001), 0.99), min(slow/fast, 100)
		}
	}
	if v.SlowShare == 0 {
		return v
	}
	changes := 0.0
	for i := 1; i < len(levels); i++ {
		if (levels[i] >= slowFrom) != (levels[i-1] >= slowFrom) {
			changes++
		}
	}
	// The correlation between two samples of such a core is exp(-interval / (SlowTime × (1 - SlowShare))).
	correlation := 1 - changes/float64(len(levels)-1)/(2*v.SlowShare*(1-v.SlowShare))
	v.SlowTime = min(time.Hour, duration(-interval.Seconds()/math.Log(max(0.05, correlation))/(1-v.SlowShare)))
	return v
}

// format returns m as a calibration file.
func (m *machine) format(header []string, usesTLS bool) string {
	costs := patch.Table{Path: "node.costs", IsAligned: true}
	costs.Comments = []string{"CPU times outside slow periods. The speed divides all of them, including the two below."}
	costs.Add("node.costs.profile", baseProfile, "")
	costs.Add("node.costs.speed", text.Round(m.speed, 3), "")
	costs.Add("node.costs.event_loop", duration(m.eventLoop*m.speed), "")
	costs.Add("node.costs.connection", duration(m.connection*m.speed), "")
	costs.Add("node.costs.wake_up", text.Round(m.wakeUp, 3), "")
	if usesTLS {
		costs.Add("node.costs.tls_connection", time.Duration(0), "the times above already include TLS")
		costs.Add("node.costs.tls_byte_ns", 0.0, "")
	}
	pauses := patch.Rate(text.Round(min(m.PauseRate, 10_000), 3))
	costs.Add("node.costs.pause_rate", pauses, "how often the core pauses")
	if m.PauseRate > 0 {
		costs.Add("node.costs.pause_time", m.PauseTime.String(), "")
	}
	costs.Add("node.costs.slow_share", text.Round(m.SlowShare, 3), "how much of the time it is slow")
	if m.SlowShare > 0 {
		costs.Add("node.costs.slow_factor", text.Round(m.SlowFactor, 3), "")
		costs.Add("node.costs.slow_time", m.SlowTime, "")
	}
	network := patch.Table{Path: "network"}
	network.Comments = []string{"One way, including the time in the client and in both kernels."}
	network.Add("network.latency", m.latency.String(), "")
	return patch.TOML(patch.Table{Comments: header}, costs, network)
}
