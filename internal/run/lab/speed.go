package lab

import (
	"context"
	"math"

	"hotslot/internal/scenario"
	"hotslot/internal/text"
)

// A SpeedFit is the node.costs.speed at which a scenario has its measured CPU.
type SpeedFit struct {
	Speed      float64 // with three significant digits
	CPU        float64 // utilization of the busiest main thread at that speed
	Throughput float64 // in ops/s
}

// The range of a fitted speed. No processor is outside it, so the traffic would have to be wrong.
const slowestFit, fastestFit = 0.05, 20.0

// FitSpeed returns s with the speed at which the busiest node has [scenario.Scenario.MeasuredCPU]. If s states none,
// it returns s and a nil fit. The error is [scenario.Errors] if no speed gives that CPU, or else that of [Lab.Run].
//
// The fit is for the baseline of the file at its highest load, without events. It ignores the options that s was loaded
// with, because those ask what would happen on the same hardware.
func (l *Lab) FitSpeed(ctx context.Context, s *scenario.Scenario) (*scenario.Scenario, *SpeedFit, error) {
	const maxRuns, closeEnough, tolerance = 10, 0.005, 0.02 // The last two are shares of the target.
	target := s.MeasuredCPU
	if target == 0 {
		return s, nil, nil
	}
	file, err := s.WithoutOptions()
	if err != nil {
		return nil, nil, err
	}
	miss := func(f SpeedFit) float64 { return math.Abs(f.CPU-target) / target }
	var best, previous SpeedFit
	for run, speed := 0, 1.0; run < maxRuns && speed != previous.Speed && miss(best) > closeEnough; run++ {
		last, err := l.trySpeed(ctx, file, speed)
		if err != nil {
			return nil, nil, err
		}
		if run == 0 || miss(last) <= miss(best) {
			best = last
		}
		speed = nextSpeed(previous, last, target)
		previous = last
	}
	if miss(best) > tolerance {
		return nil, nil, s.MeasuredCPUError("no node.costs.speed from %v to %v gives the busiest node this CPU. "+
			"The closest is %s, at %s. Check the rates and the commands, or set the speed instead",
			slowestFit, fastestFit, text.Percent(best.CPU), text.Rate.Number(best.Throughput))
	}
	s, err = s.WithFittedSpeed(best.Speed)
	return s, &best, err
}

// nextSpeed returns the speed to try after two others, the first of which may be zero. It takes a step of the secant
// method on 1/speed. Utilization is not proportional to that, because a busier node serves more requests per cycle.
func nextSpeed(previous, last SpeedFit, target float64) float64 {
	const maxStep = 3 // A saturated node does not show how far off the speed is.
	cost, slope := 1/last.Speed, last.CPU*last.Speed
	if previous.Speed > 0 {
		if secant := (last.CPU - previous.CPU) / (cost - 1/previous.Speed); secant > 0 {
			slope = secant
		}
	}
	next := min(max(cost+(target-last.CPU)/slope, cost/maxStep), cost*maxStep)
	return text.Round(min(max(1/next, slowestFit), fastestFit), 3)
}

// trySpeed simulates the highest load of the baseline of s with the given speed.
func (l *Lab) trySpeed(ctx context.Context, s *scenario.Scenario, speed float64) (SpeedFit, error) {
	s, err := s.WithFittedSpeed(speed)
	if err != nil {
		return SpeedFit{}, err
	}
	t, err := l.busiestMoment(s)
	if err != nil {
		return SpeedFit{}, err
	}
	r, err := l.RunOne(ctx, t)
	if err != nil {
		return SpeedFit{}, err
	}
	run := &r.Strategies[0]
	fit := SpeedFit{Speed: speed, Throughput: run.Throughput.Mean}
	for i := range run.Nodes {
		fit.CPU = max(fit.CPU, run.Nodes[i].CPUTime(t.Settings().Node.CPULimit))
	}
	return fit, nil
}

// busiestMoment returns a short run of the baseline of s, without its events, that stays at the highest total rate.
// It is longer than that of [Lab.Shortened], to include the slow commands and the frequent jobs that a dashboard does.
func (l *Lab) busiestMoment(s *scenario.Scenario) (Trial, error) {
	const longer, mostOperations = 5, 500e3
	t, err := Version{Scenario: s}.healthy()
	if err != nil {
		return t, err
	}
	written := t.Settings()
	t.Limits, t.forecast = nil, t.forecast.AtPeak()
	needed := min(t.neededTime(), t.timeFor(mostOperations))
	if t, err = l.Shortened(t); err != nil {
		return t, err
	}
	d := min(written.Duration, max(longer*t.forecast.Duration, needed))
	t.forecast.Duration, t.forecast.Warmup = d, min(written.Warmup, d/2)
	t.variant.HeldAt, t.variant.WithoutRare = new(written.BusiestTime()), true
	return t, nil
}
