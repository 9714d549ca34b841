package experiment

import (
	"math"
	"slices"
	"testing"

	"hotslot/result"
)

// searchAxis runs a search against a fake experiment. A trial passes if its position is
// <= holds, fails if its position is > fails, and is inconclusive otherwise. It returns
// the bounds that it found and the number of trials.
func searchAxis(a axis, begin, holds, fails float64, guess func(at float64) float64) (low, high *point, trials int) {
	var known []point
	for next := []float64{begin}; next != nil && len(known) < 100; next = a.next(known, 2) {
		for _, at := range next {
			p := point{at: at, verdict: result.Inconclusive, guess: guess(at)}
			if at <= holds {
				p.verdict = result.Pass
			} else if at > fails {
				p.verdict = result.Fail
			}
			known = append(known, p)
		}
	}
	low, _ = boundary(known, holdTests[0])
	_, high = boundary(known, holdTests[1])
	return low, high, len(known)
}

func TestSearchFindsTheHighestLoad(t *testing.T) {
	blind := func(float64) float64 { return 0 }
	for edge := 0.002; edge < 900; edge *= 1.7 {
		for _, test := range []struct {
			name  string
			fails float64
			guess func(float64) float64
			most  int // maximum number of trials
		}{
			{"blind", edge, blind, 16},
			{"by use", edge, func(float64) float64 { return edge * 1.002 }, 8},
			{"misled", edge, func(at float64) float64 { return at * 3 }, 25},
			{"inconclusive", edge * 1.1, blind, 30},
		} {
			low, high, trials := searchAxis(loadAxis(precision), 1, edge, test.fails, test.guess)
			if low == nil || high == nil || low.at > edge || low.at < edge*0.985 || high.at <= test.fails ||
				high.at > test.fails*1.015 {
				t.Errorf("%s: got %+v to %+v, want %v to %v", test.name, low, high, edge, test.fails)
			}
			if trials > test.most {
				t.Errorf("%s: %d trials for %v, want %d at most", test.name, trials, edge, test.most)
			}
		}
	}
}

func TestSearchEnds(t *testing.T) {
	blind := func(float64) float64 { return 0 }
	if low, high, _ := searchAxis(loadAxis(precision), 1, 0, 0, blind); low != nil || high == nil {
		t.Errorf("no load holds: got %v to %v", low, high)
	}
	if low, high, _ := searchAxis(loadAxis(precision), 1, math.Inf(1), math.Inf(1), blind); low == nil || high != nil {
		t.Errorf("all loads hold: got %v to %v", low, high)
	}
}

func TestSearchFindsTheSmallestValue(t *testing.T) {
	for needs := 2; needs <= 65; needs++ {
		low, high, trials := searchAxis(settingAxis(3, 64), -64, -float64(needs), -float64(needs),
			func(at float64) float64 { return math.Min(-1, -float64(needs)*0.9) })
		switch {
		case needs == 65 && low != nil, needs <= 64 && (low == nil || low.at != -float64(max(3, needs))):
			t.Errorf("found %v, want %d", low, needs)
		case needs > 3 && needs <= 64 && high.at != 1-float64(needs):
			t.Errorf("%v fails, want %d", high, needs-1)
		case trials > 12:
			t.Errorf("%d trials for %d", trials, needs)
		}
	}
}

// A larger value is not always better: hot slots can share a node in a larger cluster,
// and too many shards add work.
func TestSearchFindsValuesThatBisectionOverlooks(t *testing.T) {
	for _, test := range []struct {
		holds  []int
		spread spread
	}{{[]int{9, 16, 17, 40, 64}, uneven}, {[]int{23}, uneven}, {[]int{10, 11, 12, 13}, even}} {
		s := &search{axis: settingAxis(3, 64), question: &CapacityOptions{Vary: "n"}}
		for next := []float64{-64}; next != nil; next = s.nextValues(s.fullPoints, 2) {
			p := point{at: next[0], verdict: result.Fail, spread: test.spread}
			if slices.Contains(test.holds, int(-p.at)) {
				p.verdict = result.Pass
			}
			s.fullPoints = append(s.fullPoints, p)
		}
		if low, _ := boundary(s.relevant(s.fullPoints), holdTests[0]); low == nil || int(-low.at) != test.holds[0] {
			t.Errorf("with passing values %v, the search found %+v", test.holds, low)
		}
	}
}
