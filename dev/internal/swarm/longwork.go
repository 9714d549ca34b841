package swarm

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"hotslot/internal/metric"
	"hotslot/internal/run/experiment"
	"hotslot/internal/scenario"
	"hotslot/internal/system/outdir"
	"hotslot/result"
)

// This file compares the answer from a stretch of long work, on a sample of the keys, with a run of all of it.
// Of the run under test, it judges only the verdict and the time of the work.

const (
	stretchShare  = 0.2 // of the work, which the duration of the run under test covers
	keysPerSample = 10
	timeTolerance = 0.25
)

// The rows of [Tally.LongWork].
const (
	wholeMisses = "Whole runs that clearly miss"
	lateMisses  = "Of those, only after the stretch"
	wholePasses = "Whole runs that clearly pass"
	falsePasses = "Passes where the whole run clearly misses"
	falseMisses = "Misses where the whole run clearly passes"
	verdicts    = "Stretches with a verdict"
	goodTimes   = "Projected times within 25%"

	completed = "whole runs that complete the work"
	brokenRun = "runs that ended with an error"
)

// LongWork returns what [Options.LongWork] has counted, as the rows of a Markdown table.
func (t Tally) LongWork() string {
	var b strings.Builder
	for _, row := range [][2]string{
		{wholeMisses, "scenarios"}, {lateMisses, wholeMisses}, {wholePasses, "scenarios"},
		{falsePasses, wholeMisses}, {falseMisses, wholePasses}, {verdicts, "scenarios"}, {goodTimes, completed},
	} {
		fmt.Fprintf(&b, "| %-41s | %3d of %3d |\n", row[0], t[row[0]], t[row[1]])
	}
	return b.String()
}

// LongWorkShortfalls describes the targets that the stretches do not meet.
func (t Tally) LongWorkShortfalls() (all []string) {
	if t[brokenRun] > 0 {
		all = append(all, "a run ended with an error")
	}
	if t[falsePasses] > 0 {
		all = append(all, "a stretch passes although the whole run clearly misses")
	}
	if 100*t[verdicts] < 80*t["scenarios"] {
		all = append(all, "fewer than 80% of the stretches have a verdict")
	}
	if 100*t[goodTimes] < 90*t[completed] {
		all = append(all, "fewer than 90% of the projected times are within 25%")
	}
	return all
}

// A wholeRun is the outcome of all of the work with all keys. Its times are in seconds.
type wholeRun struct {
	SLO               string  // as a TOML list
	Duration, Stretch float64 // of this run, and of the run under test
	Time              float64 // of the work; 0 if it failed
	Verdict           result.Verdict
	Miss              string // an objective that it clearly misses, if any
	IsLate            bool   // it clearly misses, but nothing does within the stretch
	ClearlyPasses     bool
}

// LongWorkFile returns the scenario file that [Options.LongWork] tests for o.Seed.
func LongWorkFile(ctx context.Context, o Options) (string, error) {
	l := newLongDraft(o.Seed)
	w, err := l.cachedWhole(ctx, o.Cache)
	return fmt.Sprintf("# The check samples key spaces above %d keys. The whole run has duration = \"%gs\".\n%s",
		l.keys/keysPerSample, w.Duration, l.judgedBy(w.SLO).lasting(w.Stretch)), err
}

// judgeLongWork checks the scenario for a seed. Any disagreement with the whole run is a failure.
func (o *Options) judgeLongWork(ctx context.Context, seed uint64, match *regexp.Regexp) (Tally, *Failure) {
	l := newLongDraft(seed)
	if !match.MatchString(l.String()) {
		return nil, nil
	}
	t := Tally{"scenarios": 1}
	found, err := l.checkStretch(ctx, o.Cache, t)
	if err != nil {
		t[brokenRun]++
		found = append(found, err.Error())
	}
	if found == nil {
		return t, nil
	}
	return t, &Failure{Seed: seed, Message: strings.Join(l.traits, ", ") + ": " + strings.Join(found, "; ")}
}

// checkStretch runs the stretch, counts it in t, and describes how it disagrees with the whole run.
func (l *longDraft) checkStretch(ctx context.Context, cache string, t Tally) ([]string, error) {
	w, err := l.cachedWhole(ctx, cache)
	if err != nil {
		return nil, err
	}
	sample := scenario.Abridgment{KeysAbove: l.keys / keysPerSample}
	s, err := l.judgedBy(w.SLO).lasting(w.Stretch).runAbridged(ctx, underTest, sample)
	if err != nil {
		return nil, err
	}
	return w.compare(&s.SLO, workTime(s), t), nil
}

// compare counts the SLO and the projected seconds of a stretch in t, and describes how they disagree with w.
func (w *wholeRun) compare(slo *result.SLO, seconds float64, t Tally) (found []string) {
	isDecided := slo.Verdict == result.Pass || slo.Verdict == result.Fail
	isTimely := math.Abs(seconds/w.Time-1) <= timeTolerance
	for row, applies := range map[string]bool{
		wholeMisses: w.Miss != "", lateMisses: w.IsLate, wholePasses: w.ClearlyPasses,
		completed: w.Time > 0, verdicts: isDecided, goodTimes: isTimely,
	} {
		if applies {
			t[row]++
		}
	}
	switch {
	case slo.Verdict == result.Pass && w.Miss != "":
		t[falsePasses]++
		found = append(found, "FALSE PASS: the whole run misses "+w.Miss)
	case slo.Verdict == result.Fail && w.ClearlyPasses:
		t[falseMisses]++
		found = append(found, "false miss of "+slo.With(result.Fail)[0].Expr)
	case !isDecided:
		var doubts []result.DoubtKind
		for _, d := range slo.Doubts {
			doubts = append(doubts, d.Kind)
		}
		found = append(found, fmt.Sprintf("no verdict, with the doubts %v (whole run: %s)", doubts, w.Verdict))
	}
	if w.Time > 0 && !isTimely {
		found = append(found, fmt.Sprintf("takes %.1f s instead of %.1f s", seconds, w.Time))
	}
	return found
}

// cachedWhole is like runWhole, but keeps the outcome in dir, unless that is empty.
func (l *longDraft) cachedWhole(ctx context.Context, dir string) (w wholeRun, err error) {
	if dir == "" {
		return l.runWhole(ctx)
	}
	path := filepath.Join(
		dir,
		fmt.Sprintf("%.8x.json", sha256.Sum256(fmt.Append(nil, l.String(), l.pilotAssertions()))),
	)
	if saved, err := os.ReadFile(path); err == nil {
		err = json.Unmarshal(saved, &w)
		return w, err
	}
	w, err = l.runWhole(ctx)
	if err != nil {
		return w, err
	}
	saved, err := json.Marshal(w)
	if err := errors.Join(err, ctx.Err(), os.MkdirAll(dir, 0o777)); err != nil {
		return w, err
	}
	return w, outdir.Replace(path, saved)
}

// runWhole takes the limits and the length of the work from a pilot run. It then judges a run that ends soon after
// the work, so that little dilutes it.
func (l *longDraft) runWhole(ctx context.Context) (w wholeRun, err error) {
	const aftermath = 3 // seconds
	pilot, length, err := l.runPilot(ctx)
	if err != nil {
		return w, err
	}
	w = wholeRun{SLO: l.slo(pilot.Assertions), Duration: math.Ceil(length + aftermath)}
	d := l.judgedBy(w.SLO)
	whole, err := d.lasting(w.Duration).runAbridged(ctx, reference, scenario.Abridgment{AllKeys: true})
	if err != nil {
		return w, err
	}
	if seconds := workTime(whole); seconds > 0 {
		w.Time, length = seconds, min(length, seconds)
	}
	w.Stretch = math.Floor(10*stretchShare*length) / 10
	w.Verdict, w.Miss = whole.SLO.Verdict, clearMiss(&whole.SLO)
	w.ClearlyPasses = w.Verdict == result.Pass && !slices.ContainsFunc(whole.SLO.Thresholds, isNearLimit)
	if w.Miss == "" {
		return w, nil
	}
	start, err := d.lasting(w.Stretch).runAbridged(ctx, reference, scenario.Abridgment{AllKeys: true, IsExcerpt: true})
	if err != nil {
		return w, err
	}
	w.IsLate = worstMiss(start.SLO.Thresholds, func(metric.ID) float64 { return 1 }) == ""
	return w, nil
}

// clearMiss describes an objective that slo clearly misses, if any.
func clearMiss(slo *result.SLO) string { return worstMiss(slo.With(result.Fail), overallFactor) }

// isNearLimit reports whether t, which passes, could miss by chance.
func isNearLimit(t result.Threshold) bool { return excess(&t)*overallFactor(t.Quantity.Metric) > 1 }

// pilotAssertions returns an assertion that measures each goal. Its limit does not matter, and is the margin.
func (l *longDraft) pilotAssertions() (all []string) {
	for _, g := range l.goals {
		window := g.window
		if g.isFromStart {
			window = fmt.Sprintf(" from %ds to %ds", workStart, workStart+4)
		}
		all = append(
			all,
			fmt.Sprintf("%s%s%s > %g%s", g.metric, g.selector, window, g.margin, tightest[g.metric].suffix),
		)
	}
	return all
}

// runPilot runs l until its work has ended, and also returns after how many seconds that was.
func (l *longDraft) runPilot(ctx context.Context) (*result.Result, float64, error) {
	d := l.draft
	for _, assertion := range l.pilotAssertions() {
		d = d.withAssertion(assertion)
	}
	if l.isJob {
		d = d.set(inTable("workload.work", "every", "24h")...)
	}
	for duration := math.Ceil(1.8 * l.seconds); duration < 1000; duration *= 2 {
		r, err := d.lasting(duration).run(ctx, reference)
		if err != nil {
			return nil, 0, err
		}
		// A projected end is beyond the duration.
		if length := workEnd(&r.Strategies[0]) - workStart; length < duration-1 {
			return r, length, nil
		}
	}
	return nil, 0, errors.New("the work does not end")
}

// slo returns the goals as a TOML list, given their values in the pilot run.
func (l *longDraft) slo(pilot []result.Threshold) string {
	var all []string
	for i, g := range l.goals {
		if limit, ok := limitWithMargin(&pilot[i], g.margin); ok {
			all = append(all, fmt.Sprintf(`"%s%s%s %s"`, g.metric, g.selector, g.window, limit))
		}
	}
	return "[" + strings.Join(all, ", ") + "]"
}

// workTime returns the seconds that s reports for the work, or NaN.
func workTime(s *result.Strategy) float64 {
	if w := s.Workload("work"); w != nil && w.Job != nil {
		return w.Job.Duration / 1e6
	}
	if len(s.Migrations) == 0 {
		return math.NaN()
	}
	return s.Migrations[0].Duration.Mean / 1e6
}

// workEnd returns the second at which the work was completed or failed, or NaN.
func workEnd(s *result.Strategy) float64 {
	for _, step := range s.Timeline {
		if step.Kind == "migration-failed" {
			return step.Seconds
		}
	}
	if len(s.Migrations) > 0 {
		return s.Migrations[0].Start.Mean + workTime(s)
	}
	return workStart + workTime(s)
}

func (d draft) judgedBy(slo string) draft { return d.set(setting{"", "slo", slo}) }

func (d draft) lasting(seconds float64) draft {
	return d.set(inTable("", "duration", fmt.Sprintf("%gs", seconds))...)
}

// runAbridged returns the outcome of d with the given abridgment.
func (d draft) runAbridged(ctx context.Context, o experiment.Options, a scenario.Abridgment) (*result.Strategy, error) {
	s, err := d.parse("")
	if err != nil {
		return nil, err
	}
	s, err = s.Apply(scenario.Variant{Abridgment: a})
	if err != nil {
		return nil, err
	}
	r, err := experiment.Run(ctx, s, o)
	if err != nil {
		return nil, err
	}
	return &r.Strategies[0], nil
}
