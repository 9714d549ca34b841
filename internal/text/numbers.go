// Package text formats numbers, lists and tables in human-readable form, as in "370
// µs", "145k ops/s" and "88%". Tables can be written for a terminal or as Markdown.
// The package also sanitizes untrusted text before it is printed.
package text

import (
	"math"
	"math/big"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/dustin/go-humanize"

	"hotslot/result"
)

// A Unit lists the suffixes of a quantity by power of ten, smallest first.
type Unit []symbol

type symbol struct {
	exponent int
	text     string
}

// Symbols returns the power of ten and the suffix of each multiple of u, for the script of an HTML report.
func (u Unit) Symbols() (all [][2]any) {
	for _, s := range u {
		all = append(all, [2]any{s.exponent, s.text})
	}
	return all
}

// Units for formatting values. Micros takes microseconds, Rate takes operations per
// second, PerSecond takes any other events per second, and Share takes a fraction.
// Count and Compact take any plain number.
var (
	Micros         = Unit{{-3, " ns"}, {0, " µs"}, {3, " ms"}, {6, " s"}}
	Rate           = Unit{{0, " ops/s"}, {3, "k ops/s"}, {6, "M ops/s"}}
	PerSecond      = Unit{{0, "/s"}, {3, "k/s"}, {6, "M/s"}}
	Share          = Unit{{-2, "%"}}
	Bytes          = Unit{{0, " B"}, {3, " kB"}, {6, " MB"}, {9, " GB"}, {12, " TB"}}
	BytesPerSecond = Unit{{0, " B/s"}, {3, " kB/s"}, {6, " MB/s"}, {9, " GB/s"}}
	Count          = Unit{{0, ""}}
	Compact        = Unit{{0, ""}, {3, "k"}, {6, "M"}}
)

// UnitOf returns the Unit for a unit name used in result.json, such as "us". It returns
// Count for unknown names.
func UnitOf(name string) Unit {
	switch name {
	case "us":
		return Micros
	case "/s":
		return PerSecond
	case "%":
		return Share
	case "B":
		return Bytes
	case "B/s":
		return BytesPerSecond
	}
	return Count
}

// Unknown is shown in place of a value that was not measured.
const Unknown = "-"

// Mean formats m with up to three significant digits, as in "145k ops/s". It uses fewer
// if the confidence interval is wide, and more for a share close to 100%.
func (u Unit) Mean(m result.Mean) string {
	if !Finite(m.Mean) {
		return Unknown
	}
	if u.isLongTime(m.Mean) {
		return Span(m.Mean / 1e6)
	}
	last := u.lastDigit(m)
	s := u.symbol(m, last)
	return decimal(m.Mean, last, s.exponent) + s.text
}

// Interval formats the confidence interval of m with the same scale and precision as
// [Unit.Mean], as in "[3.0, 3.2]". It returns "" if m has no interval.
func (u Unit) Interval(m result.Mean) string {
	if m.N < 2 || !Finite(m.Mean) || !Finite(m.Low) || !Finite(m.High) {
		return ""
	}
	if u.isLongTime(m.Mean) {
		return "[" + Span(m.Low/1e6) + ", " + Span(m.High/1e6) + "]"
	}
	last := u.lastDigit(m)
	s := u.symbol(m, last)
	return "[" + decimal(m.Low, last, s.exponent) + ", " + decimal(m.High, last, s.exponent) + "]"
}

// Number formats v with three significant digits. Integers below 1000 are not padded
// with decimals.
func (u Unit) Number(v float64) string { return u.Mean(result.Mean{Mean: v, Low: v, High: v, N: 1}) }

// Short is like [Unit.Number] but drops trailing zeros after the decimal point, as in
// "10 s".
func (u Unit) Short(v float64) string {
	s := u.Number(v)
	suffix := strings.TrimLeft(s, "-0123456789,.")
	number := strings.TrimSuffix(s, suffix)
	if strings.Contains(number, ".") {
		number = strings.TrimRight(strings.TrimRight(number, "0"), ".")
	}
	return number + suffix
}

// isLongTime reports whether v is a time of at least 1,000 s, which is hard to read in seconds.
func (u Unit) isLongTime(v float64) bool { return u[0] == Micros[0] && v >= 1e9 }

// symbol returns the largest symbol that keeps the scaled value at or above 1, or else
// the smallest. Zero has no symbol.
func (u Unit) symbol(m result.Mean, last int) symbol {
	v := roundTo(m.Mean, last)
	if v == 0 {
		v = roundTo(m.High, last)
	}
	if v == 0 {
		return symbol{}
	}
	chosen := u[0]
	for _, s := range u {
		if math.Abs(v) >= math.Pow10(s.exponent) {
			chosen = s
		}
	}
	return chosen
}

// lastDigit returns the power of ten of the last digit to print. That is the mean's
// third significant digit, or the second digit of the interval's half-width if that is
// coarser. A share just below 1 keeps two digits of its distance from 1.
func (u Unit) lastDigit(m result.Mean) int {
	if m.N < 2 && m.Mean == math.Trunc(m.Mean) && math.Abs(m.Mean) < 1000 {
		return 0 // small integers need no decimals
	}
	last := Exponent(m.Mean, 3) - 2
	if rest := 1 - m.Mean; u[0].exponent == -2 && rest > 1e-9 && rest < 0.01 {
		last = min(last, Exponent(rest, 2)-1)
	}
	if half := (m.High - m.Low) / 2; m.N > 1 && Finite(half) && half > 0 {
		last = max(last, Exponent(half, 2)-1)
	}
	return last
}

// Exponent returns the power of ten of v's leading digit after rounding v to the given
// number of significant digits. It parses the decimal representation because math.Log10
// is not exact.
func Exponent(v float64, digits int) int {
	s := strconv.FormatFloat(v, 'e', digits-1, 64)
	e, _ := strconv.Atoi(s[strings.IndexByte(s, 'e')+1:])
	return e
}

// roundTo rounds v to a multiple of 10^last.
func roundTo(v float64, last int) float64 {
	if last < 0 {
		return math.Round(v*math.Pow10(-last)) / math.Pow10(-last)
	}
	return math.Round(v/math.Pow10(last)) * math.Pow10(last)
}

// decimal rounds v to a multiple of 10^last and formats it in units of 10^unit.
func decimal(v float64, last, unit int) string {
	v = roundTo(v, last)
	if v == 0 {
		return "0"
	}
	return thousands(strconv.FormatFloat(v/math.Pow10(unit), 'f', max(0, unit-last), 64), 5)
}

// thousands adds separators to the decimal number s if its integer part has at
// least minDigits digits. The fraction keeps its trailing zeros.
func thousands(s string, minDigits int) string {
	whole, _, _ := strings.Cut(s, ".")
	n, ok := new(big.Int).SetString(whole, 10)
	if !ok || len(strings.TrimPrefix(whole, "-")) < minDigits {
		return s
	}
	return humanize.BigComma(n) + s[len(whole):]
}

// Money formats an amount, as in "$1,776" or "150 EUR". It returns "" if currency is
// empty.
func Money(currency string, amount float64) string {
	number := thousands(strconv.FormatFloat(amount, 'f', 0, 64), 4)
	switch {
	case currency == "":
		return ""
	case len(currency) == 3 && currency[0] < utf8.RuneSelf:
		return number + " " + currency
	}
	return currency + number
}

// Exact formats m with all its digits if it is the same integer in every run, and like
// Count.Mean otherwise.
func Exact(m result.Mean) string {
	if m.Mean == math.Trunc(m.Mean) && m.Low == m.Mean && m.High == m.Mean && math.Abs(m.Mean) < 1e9 {
		return decimal(m.Mean, 0, 0)
	}
	return Count.Mean(m)
}

// Percent formats a fraction as a percentage: a whole number from 10% up, and two
// significant digits below that.
func Percent(share float64) string {
	p := share * 100
	switch {
	case !Finite(p):
		return Unknown
	case p == 0:
		return "0"
	}
	return decimal(p, max(-4, min(0, Exponent(p, 2)-1)), 0) + "%"
}

// MeasuredShare formats a share for an answer, as in "0.001%", "11.2%" or "99.4%". Unlike [Share], it has two
// significant digits below 1%, and one digit for the distance from 100%.
func MeasuredShare(m result.Mean) string {
	switch {
	case m.Mean < 0.01:
		return Share.Short(Round(m.Mean, 2))
	case m.Mean > 0.99 && m.Mean < 1:
		return Share.Short(1 - Round(1-m.Mean, 1))
	}
	return Share.Mean(m)
}

// Whole rounds the mean of a count over several runs. It keeps a mean below 1, which says that some runs have none.
func Whole(n float64) float64 {
	if n < 1 {
		return n
	}
	return math.Round(n)
}

// Ratio formats a factor with two decimals below 10, and none from 10 up: "1.59", "24".
func Ratio(v float64) string {
	if v < 10 {
		return strconv.FormatFloat(v, 'f', 2, 64)
	}
	return strconv.FormatFloat(v, 'f', 0, 64)
}

// Finite reports whether v is neither NaN nor infinite.
func Finite(v float64) bool { return !math.IsNaN(v) && !math.IsInf(v, 0) }

// Cost is like [Money], but says so if the amount excludes cross-zone transfer, as in
// "$1,535 + transfer".
func Cost(currency string, amount float64, excludesTransfer bool) string {
	if excludesTransfer {
		return Money(currency, amount) + " + transfer"
	}
	return Money(currency, amount)
}

// Seconds formats a time given in seconds, as in "250 ms" or "7.47 s".
func Seconds(s float64) string { return Micros.Short(s * 1e6) }

// Span is like [Seconds] but coarser, for periods that may be long. It uses the largest unit
// of which there are at least two, as in "2.1 s", "30 minutes" or "14 days".
func Span(seconds float64) string {
	const hour, day = 3600, 24 * 3600
	switch {
	case seconds >= 2*day:
		return Digits(seconds/day, 3) + " days"
	case seconds >= 2*hour:
		return Digits(seconds/hour, 2) + " hours"
	case seconds >= 120:
		return Digits(seconds/60, 2) + " minutes"
	case seconds >= 1:
		return Digits(seconds, 2) + " s"
	}
	return Seconds(seconds)
}

// Factor formats a multiple, as in "1.5x".
func Factor(f float64) string { return Count.Short(f) + "x" }

// Change formats a relative change, where 0 is none, as in "+12%" or "2.50x". It returns "new"
// if the change is not finite, because the old value was 0.
func Change(change float64) string {
	switch {
	case !Finite(change):
		return "new"
	case change >= 1000: // The old value was next to nothing.
		return "over 1000x"
	case change >= 1:
		return Ratio(1+change) + "x"
	case change < 0:
		return "-" + Percent(-change)
	}
	return "+" + Percent(change)
}

// Integer formats the whole part of n with all its digits, as in "1,234,567".
func Integer[T numeric](n T) string { return humanize.Comma(int64(n)) }

type numeric interface {
	~int | ~int64 | ~uint64 | ~float64
}

// Digits formats v with at most n significant digits, as in "29,800" or "0.73".
func Digits(v float64, n int) string { return humanize.Commaf(Round(v, n)) }

// Round rounds v to n significant digits. It returns v if v is not finite.
func Round(v float64, n int) float64 {
	if v == 0 || !Finite(v) {
		return v
	}
	return roundTo(v, Exponent(v, 17)+1-n)
}

// About marks a formatted value if it is projected rather than measured.
func About(isProjected bool, value string) string {
	if isProjected {
		return "about " + value
	}
	return value
}

// Qualify marks a formatted value unless it is measured in full.
func Qualify(c result.Timing, value string) string {
	if c == result.PartialTime && value != Unknown {
		return "over " + value
	}
	return About(c == result.ProjectedTime, value)
}
