// Package text writes numbers, lists and tables as people read them: "370 µs", "145k ops/s", "88%". A table becomes text
// for a terminal or Markdown.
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

// A Unit is a quantity with the symbols of its powers of ten, smallest first.
type Unit []symbol

type symbol struct {
	exponent int
	text     string
}

// The units. Values are microseconds, operations per second, shares from 0 to 1, and bytes.
var (
	Micros         = Unit{{-3, " ns"}, {0, " µs"}, {3, " ms"}, {6, " s"}}
	Rate           = Unit{{0, " ops/s"}, {3, "k ops/s"}, {6, "M ops/s"}}
	PerSecond      = Unit{{0, "/s"}, {3, "k/s"}, {6, "M/s"}}
	Share          = Unit{{-2, "%"}}
	Bytes          = Unit{{0, " B"}, {3, " kB"}, {6, " MB"}, {9, " GB"}}
	BytesPerSecond = Unit{{0, " B/s"}, {3, " kB/s"}, {6, " MB/s"}, {9, " GB/s"}}
	Count          = Unit{{0, ""}}
)

// UnitOf returns the unit of a metric by its name in result.json.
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

// Unknown stands for a number that was not measured.
const Unknown = "-"

// Mean writes a mean in as many digits as are known: "145k ops/s".
func (u Unit) Mean(m result.Mean) string {
	if !Finite(m.Mean) {
		return Unknown
	}
	last := u.lastDigit(m)
	s := u.symbol(m, last)
	return decimal(m.Mean, last, s.exponent) + s.text
}

// Interval writes the confidence interval of a mean in its unit and digits: "[3.0, 3.2]"; "" if there is none.
func (u Unit) Interval(m result.Mean) string {
	if m.N < 2 || !Finite(m.Mean) || !Finite(m.Low) || !Finite(m.High) {
		return ""
	}
	last := u.lastDigit(m)
	s := u.symbol(m, last)
	return "[" + decimal(m.Low, last, s.exponent) + ", " + decimal(m.High, last, s.exponent) + "]"
}

// Number writes a number without an interval, in three digits.
func (u Unit) Number(v float64) string { return u.Mean(result.Mean{Mean: v, Low: v, High: v, N: 1}) }

// Short writes a number without zeros at its end: "10 s".
func (u Unit) Short(v float64) string {
	s := u.Number(v)
	suffix := strings.TrimLeft(s, "-0123456789,.")
	number := strings.TrimSuffix(s, suffix)
	if strings.Contains(number, ".") {
		number = strings.TrimRight(strings.TrimRight(number, "0"), ".")
	}
	return number + suffix
}

// symbol returns the largest symbol of which there is at least one. Zero has none.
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

// lastDigit returns the power of ten of the last digit that is known: the second one of half the interval, and never
// beyond the third one of the mean. Of a share just below 1, the digits that count are those of the rest.
func (u Unit) lastDigit(m result.Mean) int {
	if m.N < 2 && m.Mean == math.Trunc(m.Mean) && math.Abs(m.Mean) < 1000 {
		return 0 // a count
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

// Exponent returns the power of ten of the first digit of v, once v is rounded to so many digits. It reads the decimal
// representation because math.Log10 is not exact.
func Exponent(v float64, digits int) int {
	s := strconv.FormatFloat(v, 'e', digits-1, 64)
	e, _ := strconv.Atoi(s[strings.IndexByte(s, 'e')+1:])
	return e
}

// roundTo rounds v to a multiple of a power of ten.
func roundTo(v float64, last int) float64 {
	if last < 0 {
		return math.Round(v*math.Pow10(-last)) / math.Pow10(-last)
	}
	return math.Round(v/math.Pow10(last)) * math.Pow10(last)
}

// decimal writes v in units of a power of ten, down to the digit last.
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

// Money writes an amount: "$1,776", "150 EUR"; "" without a currency.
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

// Exactly writes a whole number to its last digit, and other numbers as Mean does.
func Exactly(m result.Mean) string {
	if m.Mean == math.Trunc(m.Mean) && m.Low == m.Mean && m.High == m.Mean && math.Abs(m.Mean) < 1e9 {
		return decimal(m.Mean, 0, 0)
	}
	return Count.Mean(m)
}

// Percent writes a share: whole percents from 10% on, two digits below.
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

// Ratio writes how many times as large something is: "1.59", "24".
func Ratio(v float64) string {
	if v < 10 {
		return strconv.FormatFloat(v, 'f', 2, 64)
	}
	return strconv.FormatFloat(v, 'f', 0, 64)
}

// Finite reports whether v is a number.
func Finite(v float64) bool { return !math.IsNaN(v) && !math.IsInf(v, 0) }
