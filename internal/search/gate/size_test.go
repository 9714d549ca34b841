package gate

import (
	"math"
	"math/rand/v2"
	"testing"

	"hotslot/internal/metric"
	"hotslot/result"
)

func TestSizeFormats(t *testing.T) {
	for want, s := range map[string]size{
		"70k keys":              {value: 70_000, unit: count("keys")},
		"1M keys":               {value: 999_700, unit: count("keys")},
		"1 command per request": {value: 1, unit: commandsPerRequest},
		"16.7h":                 {value: 60_000, unit: seconds},
		"2.5ms":                 {value: 2500, unit: microseconds},
		"5kB per key":           {value: 5000, unit: byteSize.per("key")},
		"7.39%":                 {value: 0.0739, unit: percent},
		"$1208/month":           {value: 1208.4, unit: metricUnit(&result.MetricChange{Currency: "$"})},
		"12 lost writes":        {value: 12, unit: metricUnit(&result.MetricChange{Metric: metric.LostWrites})},
	} {
		if got := s.String(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestHandwrittenSizes(t *testing.T) {
	ttl, keys := trafficSizes[result.TTLChanged], trafficSizes[result.WideTag].of(0, 70_000)
	for _, test := range []struct {
		size    size
		written string
		want    result.ApprovalState
	}{
		{ttl.of(60, 60_000), "17h", result.ApprovalGiven},
		{ttl.of(60, 60_000), "1000 min; nonces must outlive a shift", result.ApprovalGiven},
		{ttl.of(60, 60_000), "10h", result.ApprovalExceeded},
		{ttl.of(60, 60_000), "60000", result.ApprovalBadUnit},
		{ttl.of(60, 60_000), "60k keys", result.ApprovalBadUnit},
		{ttl.of(60, 5), "17h", result.ApprovalExceeded},
		{ttl.of(60, 0), "17h", result.ApprovalExceeded},
		{keys, "70_000 keys", result.ApprovalGiven},
		{keys, "70k", result.ApprovalBadUnit},
		{keys, "70kB", result.ApprovalBadUnit},
		{keys, "50k keys", result.ApprovalExceeded},
		{keys, "", result.ApprovalBadUnit},
	} {
		if got := test.size.judge(test.written); got != test.want {
			t.Errorf("%q for %v is %s, want %s", test.written, test.size, got, test.want)
		}
	}
}

func TestFindingSizeIgnoresWording(t *testing.T) {
	earlier, later := findingSize(
		&result.Diagnostic{Title: "no quorum"},
	), findingSize(
		&result.Diagnostic{Title: "other"},
	)
	if !earlier.covers(later) {
		t.Errorf("%q does not accept %q", earlier, later)
	}
}

// In every unit, a printed size covers the value that it stands for, and no value beyond the slack and the rounding.
func TestPrintedSizeCoversItself(t *testing.T) {
	units := []unit{microseconds, perSecond, percent, bytesPerSecond, metricUnit(&result.MetricChange{Currency: "EUR"})}
	for _, z := range trafficSizes {
		units = append(units, z.unit)
	}
	for _, z := range warningSizes {
		units = append(units, z.unit)
	}
	for _, row := range findingSizes {
		units = append(units, row.unit)
	}
	random := rand.New(rand.NewPCG(1, 2))
	values := []float64{1, 1.005, 59.97, 999.5, 999_500}
	for range 100 {
		values = append(values, math.Pow(10, 22*random.Float64()-8))
	}
	for _, u := range units {
		for i := 0; u.symbols != nil && i < len(values); i++ {
			for _, further := range []float64{0.01, -0.01, 0.1, -0.1} {
				s := size{value: values[i], unit: u, slack: math.Abs(further), falls: further < 0}
				line := s.String()
				if got := s.judge(line); got != result.ApprovalGiven {
					t.Fatalf("%q for %v is %s", line, s.value, got)
				}
				s.value *= 1 + further + math.Copysign(0.006, further)
				if got := s.judge(line); got != result.ApprovalExceeded {
					t.Fatalf("%q for %v is %s", line, s.value, got)
				}
			}
		}
	}
}

// The bytes in a finding about full memory are those of one key, which would make the change look harmless.
func TestSizeOfFullMemory(t *testing.T) {
	for effect, want := range map[string]string{"rejected": "12k rejections", "evicted": "12k evicted keys"} {
		d := &result.Diagnostic{Values: map[string]float64{"bytes": 984, effect: 12_000}}
		if got := findingSize(d).String(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
