package scenario

import (
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"hotslot/result"
)

func parseCalibrated(calibration, text string) (*Scenario, error) {
	files := fstest.MapFS{"m.toml": {Data: []byte(calibration)}}
	return Parse(
		"s.toml",
		[]byte("calibration = 'm.toml'\nworkload.w = { kind = 'counter', key = 'k', rate = '1/s' }\n"+text),
		Options{FS: files},
	)
}

func TestCalibrationPrecedence(t *testing.T) {
	s, err := parseCalibrated("node.costs.speed = 0.5\nnetwork.latency = '7us'",
		"node.costs.speed = 3\n[strategy.now]\n[strategy.faster]\nnode.costs.speed = 2")
	if err != nil {
		t.Fatal(err)
	}
	for strategy, want := range map[string]Written{"now": {"0.5", result.Measured}, "faster": {"2", result.Stated}} {
		if got, _ := s.Written(strategy, "node.costs.speed"); got != want {
			t.Errorf("%s: speed = %v, want %v", strategy, got, want)
		}
	}
	derived, err := s.Derive(result.PlainRun{Name: "a", Base: "now"})
	if err != nil {
		t.Fatal(err)
	}
	if derived.Calibration.Path != "" || derived.Strategies[0].Settings.Network.Latency.A != 7*time.Microsecond {
		t.Errorf("a derived scenario should hold the values, and not need the file:\n%s", derived.Text)
	}
}

func TestCalibrationErrors(t *testing.T) {
	for _, text := range []string{"\ncluster.primaries = 5", "\nnode.costs.slow_share = 2", "\n= 1"} {
		if _, err := parseCalibrated(text, ""); err == nil || !strings.Contains(err.Error(), "m.toml:2") {
			t.Errorf("%q: got %v, want an error at m.toml:2", text, err)
		}
	}
}
