package text

import (
	"math"
	"slices"
	"strings"
	"testing"

	"hotslot/result"
)

func TestMean(t *testing.T) {
	one := func(v float64) result.Mean { return result.Mean{Mean: v, Low: v, High: v, N: 1} }
	many := func(v, low, high float64) result.Mean { return result.Mean{Mean: v, Low: low, High: high, N: 10} }
	for _, tt := range []struct {
		name     string
		unit     Unit
		mean     result.Mean
		want     string
		interval string
	}{
		{"one run: three digits", Micros, one(3141.59), "3.14 ms", ""},
		{"the unit follows the rounded value", Micros, one(999.96), "1.00 ms", ""},
		{"a whole number below 1000", Count, one(16), "16", ""},
		{"zero", Micros, one(0), "0", ""},
		{"a large number", Count, one(1_234_567), "1,230,000", ""},
		{"a share", Share, one(0.801), "80.1%", ""},
		{"a share just below 1", Share, many(0.99988, 0.99984, 0.99992), "99.988%", "[99.984, 99.992]"},
		{"a wide interval reduces the precision", Micros, many(3141.59, 1041.59, 5241.59), "3.1 ms", "[1.0, 5.2]"},
		{"a narrow interval keeps three digits", Rate, many(140_123, 140_120, 140_126), "140k ops/s", "[140, 140]"},
		{"not a number", Micros, one(math.NaN()), Unknown, ""},
		{"infinite", Rate, many(math.Inf(1), 0, math.Inf(1)), Unknown, ""},
	} {
		if got, interval := tt.unit.Mean(tt.mean), tt.unit.Interval(tt.mean); got != tt.want ||
			interval != tt.interval {
			t.Errorf("%s: %q %q, want %q %q", tt.name, got, interval, tt.want, tt.interval)
		}
	}
}

func TestHelpers(t *testing.T) {
	for got, want := range map[string]string{
		Percent(0.645):                   "65%",
		Percent(0.042):                   "4.2%",
		Percent(0.00034):                 "0.034%",
		Rate.Short(1500):                 "1.5k ops/s",
		PerSecond.Short(2000):            "2k/s",
		Micros.Short(1e7):                "10 s",
		Ratio(1.594) + " " + Ratio(23.9): "1.59 24",
		Plural(1, "primary"):             "1 primary",
		Plural(16.04, "primary"):         "16 primaries",
		List([]string{"a", "b", "c"}):    "a, b and c",
		Capitalize("µs"):                 "Μs",
		Clean("a\x1b[2J"):                "a [2J",
	} {
		if got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestWrap(t *testing.T) {
	for _, tt := range []struct {
		text  string
		width int
		want  []string
	}{
		{"a read", 6, []string{"a read"}},
		{"a read of page-views", 14, []string{"a read of", "page-views"}},
		{"after 15.2 ms on primary 0", 10, []string{"after", "15.2 ms on", "primary 0"}},
		{"one-two-three", 8, []string{"one-two-", "three"}},
		{"abcdefgh", 3, []string{"abc", "def", "gh"}},
		{"名前名前", 5, []string{"名前", "名前"}},
	} {
		if got := Wrap(tt.text, tt.width); !slices.Equal(got, tt.want) {
			t.Errorf("%q: got %q, want %q", tt.text, got, tt.want)
		}
	}
}

func TestTable(t *testing.T) {
	table := Table{Headers: []string{"NAME", "EMPTY", "COST"}}
	table.Add("名前", "", "one machine")
	table.Add("b*", "0", "two")
	table.DropEmpty()
	var text, markdown strings.Builder
	table.Text(&text, " ", 40, strings.ToLower)
	table.Markdown(&markdown)
	if want := " name  cost\n 名前  one machine\n b*    two\n"; text.String() != want {
		t.Errorf("text is\n%s\nwant\n%s", &text, want)
	}
	if want := "\n| NAME | COST |\n|---|---|\n| 名前 | one machine |\n| b\\* | two |\n"; markdown.String() != want {
		t.Errorf("Markdown is\n%s\nwant\n%s", &markdown, want)
	}
}

// A table that is too wide wraps its last column first and stays within the width.
func TestTableFits(t *testing.T) {
	table := Table{Headers: []string{"A LONG HEAD", "VALUE", "COST"}}
	table.Add("a-name-of-many-parts", "370 µs", strings.Repeat("word ", 20))
	var b strings.Builder
	table.Text(&b, "", 60, strings.ToUpper)
	for line := range strings.Lines(b.String()) {
		if w := Width(strings.TrimSpace(line)); w > 60 {
			t.Errorf("%d columns: %s", w, line)
		}
	}
	if !strings.Contains(b.String(), "a-name-of-many-parts  370 µs") {
		t.Errorf("wrapped a column other than the last:\n%s", &b)
	}
}

func TestMeasuredShare(t *testing.T) {
	for share, want := range map[float64]string{
		0: "0", 0.00001: "0.001%", 0.00123: "0.12%", 0.112: "11.2%", 0.9937: "99.4%", 0.99988: "99.99%", 1: "100%",
	} {
		if got := MeasuredShare(result.One(share)); got != want {
			t.Errorf("MeasuredShare(%v) = %q, want %q", share, got, want)
		}
	}
}
