package main

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"gonum.org/v1/plot/plotter"

	"hotslot/dev/internal/validation"
)

func TestWritePlots(t *testing.T) {
	r := &validation.Report{Comparisons: []validation.Comparison{
		{
			Set:       "first",
			Quantity:  "detection",
			Unit:      "ms",
			Measured:  []float64{1, 2, 3},
			Simulated: []float64{1, 2, 3},
			D:         0.25,
		},
		{Set: "first", Quantity: "election", Measured: []float64{1, 2, 3}},
		{Set: "second", Quantity: "recovery", Unit: "ms", Measured: []float64{1, 2, 3}, Simulated: []float64{11, 12}},
	}}
	dir := t.TempDir()
	if paths, err := writePlots(r, dir); err != nil || len(paths) != 4 {
		t.Fatalf("writePlots = %q, %v, want an SVG and a PNG for each of two sets", paths, err)
	}
	for name, counts := range map[string]map[string]int{
		"first.svg": {
			">detection<": 1,
			">election<":  1,
			">recovery<":  0,
			"D = 0.250":   1,
			">measured<":  2,
			">simulated<": 1,
		},
		"second.png": {"\x89PNG": 1},
	} {
		data, err := os.ReadFile(filepath.Join(dir, name))
		if err != nil {
			t.Fatal(err)
		}
		for text, want := range counts {
			if got := strings.Count(string(data), text); got != want {
				t.Errorf("%s contains %q %d times, want %d", name, text, got, want)
			}
		}
	}
}

func TestCumulativeDistribution(t *testing.T) {
	want := plotter.XYs{{X: 3, Y: 0}, {X: 3, Y: 0.5}, {X: 7, Y: 0.5}, {X: 7, Y: 1}}
	if got := cumulativeDistribution([]float64{7, 3}); !slices.Equal(got, want) {
		t.Errorf("cumulativeDistribution = %v, want %v", got, want)
	}
}
