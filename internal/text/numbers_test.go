package text

import (
	"encoding/json"
	"os"
	"testing"
)

// The HTML report formats numbers in JavaScript, and its tests read the same file.
func TestCasesSharedWithPage(t *testing.T) {
	data, err := os.ReadFile("testdata/numbers.json")
	if err != nil {
		t.Fatal(err)
	}
	var cases map[string][]struct {
		Value float64
		Text  string
	}
	if err := json.Unmarshal(data, &cases); err != nil {
		t.Fatal(err)
	}
	for unit, format := range map[string]func(float64) string{
		"micros": Micros.Number, "rate": Rate.Number, "count": Count.Number, "percent": Percent,
	} {
		if len(cases[unit]) == 0 {
			t.Errorf("no cases for %s", unit)
		}
		for _, c := range cases[unit] {
			if got := format(c.Value); got != c.Text {
				t.Errorf("%s(%v) = %q, want %q", unit, c.Value, got, c.Text)
			}
		}
	}
}

func TestLongTimes(t *testing.T) {
	for micros, want := range map[float64]string{1190e6: "20 minutes", 86_400e6: "24 hours"} {
		if got := Micros.Short(micros); got != want {
			t.Errorf("Micros.Short(%v) = %q, want %q", micros, got, want)
		}
	}
}
