package schema

import (
	"errors"
	"fmt"
	"math"
	"regexp"
	"strconv"
	"strings"
	"time"

	"hotslot/sim"
)

// SizeUnits maps each size unit to its number of bytes.
var SizeUnits = map[string]float64{
	"B": 1, "KB": 1e3, "kB": 1e3, "MB": 1e6, "GB": 1e9, "TB": 1e12,
	"KiB": 1 << 10, "MiB": 1 << 20, "GiB": 1 << 30, "TiB": 1 << 40,
}

// redisUnits maps the case-insensitive units of redis.conf to their equivalents in
// SizeUnits.
var redisUnits = map[string]string{"k": "KB", "m": "MB", "g": "GB", "kb": "KiB", "mb": "MiB", "gb": "GiB"}

// BandwidthUnits maps each bandwidth unit to its number of bytes per second.
var BandwidthUnits = map[string]float64{
	"bit/s": 1. / 8, "kbit/s": 1e3 / 8, "Mbit/s": 1e6 / 8, "Gbit/s": 1e9 / 8,
	"B/s": 1, "KB/s": 1e3, "kB/s": 1e3, "MB/s": 1e6, "GB/s": 1e9, "KiB/s": 1 << 10, "MiB/s": 1 << 20, "GiB/s": 1 << 30,
}

var rateUnits = map[string]float64{
	"/s": 1, "k/s": 1e3, "M/s": 1e6, "/min": 1. / 60, "k/min": 1e3 / 60, "M/min": 1e6 / 60,
}

// MaxDuration is the longest duration that a setting or a flag can have: 100 years, which is about a third of the
// range of a [time.Duration].
const MaxDuration = 876_000 * time.Hour

// A quantity is a kind of value with a unit.
type quantity struct {
	what        string // its name, with examples
	units       map[string]float64
	least, most float64 // range of a value other than 0, in the base unit
	// the same two values as the user would write them
	leastText, mostText string
}

// A magnitudeError reports a value that is too large or too close to 0 to compute with. Its limit is that of the type
// of value, so it is not called a range. See [Setting.Explain].
type magnitudeError struct {
	value, limit string // as the user would write them
	isTooLarge   bool
}

func (e *magnitudeError) Error() string {
	if e.isTooLarge {
		return fmt.Sprintf("%s is too large. The limit is %s", e.value, e.limit)
	}
	return fmt.Sprintf("%s is too close to 0. The limit is %s", e.value, e.limit)
}

func tooLarge(data any, limit string) error { return &magnitudeError{Describe(data), limit, true} }

func tooSmall(data any, limit string) error { return &magnitudeError{Describe(data), limit, false} }

// The smallest values are those that do not round to 0, which often means "no limit". The highest rate is one
// operation per nanosecond, the resolution of simulated time.
var (
	sizes      = quantity{`size. For example: "200B" or "64KiB"`, SizeUnits, 1, maxBytes, "1B", "1048576TiB"}
	bandwidths = quantity{`bandwidth. For example: "10Gbit/s" or "125MB/s"`, BandwidthUnits, 1, 1e15,
		"1B/s", "1000000GB/s"}
	rates = quantity{`rate. For example: "10/s", "120k/s" or "90/min"`, rateUnits, 1e-9, MaxRate,
		"0.000000001/s", "1000M/s"}
	shares = quantity{`percentage or fraction. For example: "5%" or 0.05`, map[string]float64{"%": 0.01}, minNumber,
		1e4, "0.0000000000001%", "1000000%"}
	millicores = quantity{`number of cores. For example: "500m", 0.5 or 2`, map[string]float64{"": 1000, "m": 1}, 0,
		1e9, "0", "1000000"}
)

// MaxRate is the highest rate, in operations per second.
const MaxRate = 1e9

const maxBytes = 1 << 60

// The range of a number without a unit, other than 0. Products and quotients of several such numbers neither
// overflow nor become 0.
const (
	minNumber = 1e-15
	maxNumber = 1e15
)

// SplitNumber splits text such as "64 KiB" into a number and a unit. Digits may be
// grouped with "_", as in TOML.
func SplitNumber(text string) (number float64, unit string, ok bool) {
	end := 0
	for end < len(text) && strings.IndexByte("+-._0123456789", text[end]) >= 0 {
		end++
	}
	number, err := strconv.ParseFloat(strings.ReplaceAll(text[:end], "_", ""), 64)
	return number, strings.TrimSpace(text[end:]), err == nil
}

// parse parses a number followed by one of the units of q, and converts it to the base unit.
func (q quantity) parse(text string) (float64, error) {
	number, unit, ok := SplitNumber(text)
	factor, known := q.units[unit]
	x := number * factor
	switch {
	case !ok || !known || x < 0:
		return 0, fmt.Errorf("%q is not a %s", text, q.what)
	case x > q.most:
		return 0, tooLarge(text, q.mostText)
	case x < q.least && number != 0:
		return 0, tooSmall(text, q.leastText)
	}
	return x, nil
}

// durationSyntax matches a duration in Go syntax, whatever its magnitude.
var durationSyntax = regexp.MustCompile(`^\+?((\d+\.?\d*|\.\d+)([nuµμm]?s|m|h))+$`)

// formatNumber formats x without an exponent, which a value with a unit cannot have.
func formatNumber(x float64) string { return strconv.FormatFloat(x, 'f', -1, 64) }

// ParseDuration parses a non-negative duration in Go syntax or as printed in reports,
// such as "1.5ms" or "370 µs". It returns an error if the duration exceeds
// [MaxDuration], or is positive and below a nanosecond.
func ParseDuration(text string) (time.Duration, error) {
	compact := strings.ReplaceAll(text, " ", "")
	d, err := time.ParseDuration(compact)
	if days, unit, ok := SplitNumber(text); ok && unit == "d" && days >= 0 {
		hours := formatNumber(24*days) + "h"
		_, err := ParseDuration(hours)
		if e, ok := errors.AsType[*magnitudeError](err); ok {
			e.value = Describe(text)
			return 0, e
		}
		return 0, fmt.Errorf(`%q: the largest supported unit is hours. Write %q`, text, hours)
	}
	if name, _, called := strings.Cut(text, "("); called && shapes[name] != sim.ShapeConstant {
		return 0, fmt.Errorf(`%s(…) is not allowed here, because all runs must cover the same period. `+
			`Use a fixed duration such as "10s"`, name)
	}
	switch overflows := err != nil && durationSyntax.MatchString(compact); {
	case overflows, d > MaxDuration:
		return 0, tooLarge(text, fmt.Sprintf("%.0fh", MaxDuration.Hours()))
	case err == nil && d == 0 && strings.ContainsAny(text, "123456789"):
		return 0, tooSmall(text, "1ns")
	case err != nil || d < 0:
		return 0, fmt.Errorf(`%q is not a duration. For example: "10s" or "1.5ms"`, text)
	}
	return d, nil
}

// ParseSize parses a size such as "64KiB" and returns it in bytes.
func ParseSize(text string) (int64, error) {
	x, err := sizes.parse(text)
	number, unit, ok := SplitNumber(text)
	if own := redisUnits[strings.ToLower(unit)]; SizeUnits[unit] == 0 && ok && number >= 0 && own != "" {
		if _, err = sizes.parse(formatNumber(number) + own); err == nil {
			err = fmt.Errorf(`%q uses a redis.conf unit. Write "%s%s"`, text, formatNumber(number), own)
		}
	}
	return int64(math.Round(x)), err
}

// ParseBandwidth parses a bandwidth such as "10Gbit/s" and returns it in bytes per
// second.
func ParseBandwidth(text string) (int64, error) {
	x, err := bandwidths.parse(text)
	return int64(math.Round(x)), err
}

// ParseRate parses a rate such as "120k/s" and returns it in operations per second.
func ParseRate(text string) (float64, error) {
	return rates.parse(text)
}

// ParseShare parses a percentage such as "88%" and returns it as a fraction.
func ParseShare(text string) (float64, error) {
	return shares.parse(text)
}

// ParseCores parses a Kubernetes CPU quantity such as "500m" or "2" and returns it in
// cores.
func ParseCores(text string) (float64, error) {
	m, err := millicores.parse(text)
	return m / 1000, err
}

var shapes = map[string]sim.Shape{
	"exponential": sim.ShapeExponential,
	"uniform":     sim.ShapeUniform,
	"lognormal":   sim.ShapeLognormal,
	"shifted":     sim.ShapeShifted,
}

// ParseDistribution parses a constant duration or a distribution such as "uniform(1ms,
// 2ms)".
func ParseDistribution(text string) (sim.Distribution, error) {
	name, args, ok := ParseCall(text)
	if ok && args == nil {
		d, err := ParseDuration(name)
		return sim.Constant(d), err
	}
	d, numArgs := sim.Distribution{Shape: shapes[name]}, 2
	if d.Shape == sim.ShapeExponential {
		numArgs = 1
	}
	if !ok || d.Shape == sim.ShapeConstant || len(args) != numArgs {
		return d, fmt.Errorf(`%q is not a distribution. Write a duration, "exponential(mean)", "uniform(from, to)", `+
			`"lognormal(median, p99)" or "shifted(constant, mean)"`, text)
	}
	for i, field := range []*time.Duration{&d.A, &d.B}[:numArgs] {
		var err error
		if strings.Contains(args[i], "(") {
			return d, fmt.Errorf("%q nests one distribution in another. The arguments must be plain durations", text)
		}
		if *field, err = ParseDuration(args[i]); err != nil {
			return d, err
		}
	}
	switch {
	case d.Shape == sim.ShapeLognormal && d.A == 0:
		return d, fmt.Errorf("%q: the median must be greater than 0", text)
	case (d.Shape == sim.ShapeUniform || d.Shape == sim.ShapeLognormal) && d.B < d.A:
		return d, fmt.Errorf("%q: the second duration is less than the first. Swap them", text)
	case d.Mean() > MaxDuration:
		return d, tooLarge(text, fmt.Sprintf("a mean of %.0fh", MaxDuration.Hours()))
	}
	return d, nil
}

// ParseCall splits text such as "uniform(1ms, 2ms)" into a name and arguments. For a
// bare name, args is nil. ok is false if the closing parenthesis is missing.
func ParseCall(text string) (name string, args []string, ok bool) {
	name, rest, called := strings.Cut(strings.TrimSpace(text), "(")
	if !called {
		return name, nil, true
	}
	inside, closed := strings.CutSuffix(rest, ")")
	for arg := range strings.SplitSeq(inside, ",") {
		args = append(args, strings.TrimSpace(arg))
	}
	return strings.TrimSpace(name), args, closed
}
