package scenario

import (
	"fmt"
	"slices"

	"hotslot/internal/patch"
)

const (
	// MeasuredCPUKey is the setting that holds [Scenario.MeasuredCPU].
	MeasuredCPUKey = "measured_cpu"
	// speedPath is the setting that is fitted to it.
	speedPath = "node.costs.speed"
)

// RefitProblem explains why two versions of a scenario cannot be compared if one has [MeasuredCPUKey].
const RefitProblem = "fitting each version to this CPU would hide a regression from compare. " +
	"Replace it with the " + speedPath + " that simulate check prints"

// checkMeasuredCPU rejects the uses of measured_cpu that leave no single speed to fit, and marks a fitted speed as
// measured unless the CPU is a guess.
func (l *loader) checkMeasuredCPU(opts Options) {
	s, v := l.scenario, l.root.get(MeasuredCPUKey)
	switch {
	case s.MeasuredCPU == 0:
	case opts.Compared:
		l.fail(v, "%s", RefitProblem)
	case s.input.variant.Shared.Touches(MeasuredCPUKey):
		l.fail(v, "the speed is fitted only once, so a case cannot change this. Change %s instead", speedPath)
	case s.input.isFitted && slices.Contains(s.Basis.Guessed, MeasuredCPUKey):
		s.Basis.Guessed = append(s.Basis.Guessed, speedPath)
	case s.input.isFitted:
		s.Basis.Measured = append(s.Basis.Measured, speedPath)
	case s.CalibrationFile != "":
		l.fail(v, "the calibration already gives the speed that would be fitted to this. Remove one of the two")
	case l.file.has(speedPath):
		l.fail(v, "%s is fitted to this, but the file sets it too. Remove one of the two", speedPath)
	}
}

// CheckFitted returns an error if s states a measured CPU that no speed has been fitted to. It must not be simulated
// then.
func (s *Scenario) CheckFitted() error {
	if s.MeasuredCPU > 0 && !s.input.isFitted {
		return s.MeasuredCPUError("this cannot be used here. Replace it with the %s that simulate check prints",
			speedPath)
	}
	return nil
}

// MeasuredCPUError returns [Errors] with a message about the measured_cpu setting, which s must have.
func (s *Scenario) MeasuredCPUError(format string, args ...any) error {
	v := s.trees[""].get(MeasuredCPUKey)
	return Errors{{File: v.file, Line: v.line, Path: MeasuredCPUKey, Msg: fmt.Sprintf(format, args...)}}
}

// WithoutOptions returns the scenario as its file describes it. It keeps only the options that say where the
// recordings are. Errors are those of [Parse].
func (s *Scenario) WithoutOptions() (*Scenario, error) {
	in := s.input
	in.options = in.options.forFiles()
	return in.load(s.binding)
}

// WithFittedSpeed returns s as if the top level of its file had the given node.costs.speed. The strategies and the
// options still apply on top of it. Errors are those of [Parse].
func (s *Scenario) WithFittedSpeed(speed float64) (*Scenario, error) {
	fitted, err := treeOf(MeasuredCPUKey, patch.Set(speedPath, speed))
	if err != nil {
		return nil, err
	}
	in := s.input
	in.root, in.isFitted = merge(in.root, fitted), true
	return in.load(s.binding)
}
