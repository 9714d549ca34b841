package scenario

import (
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"hotslot/internal/patch"
	"hotslot/internal/system/confine"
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
	text, err := s.Export(result.PlainRun{Name: "a", Base: "now"})
	if err != nil {
		t.Fatal(err)
	}
	derived, err := Parse("elsewhere/b.toml", []byte(text), Options{})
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

// An error must not reveal what is in a file that is not the scenario's, nor whether an outside file exists.
func TestFilesThatAreNotTheScenarios(t *testing.T) {
	const secret = "DB_PASSWORD=correcthorsebattery\n"
	t.Chdir(t.TempDir())
	err := errors.Join(os.Mkdir("in", 0o755),
		os.WriteFile("outside.env", []byte(secret), 0o644), os.WriteFile("in/.env", []byte(secret), 0o644),
		os.Symlink("../outside.env", "in/link"), os.Symlink("../missing", "in/dangling"), os.Symlink("..", "in/up"),
		os.Symlink(".env", "in/linked.toml"), os.WriteFile("in/keys", []byte("correcthorse = 1"), 0o644))
	if err != nil {
		t.Skip(err)
	}
	const counter = "\nworkload.w = { kind = 'counter', key = 'k', rate = '1/s' }"
	loaders := map[string]func(file string) (*Scenario, error){
		"calibration": func(file string) (*Scenario, error) {
			return Parse("in/a.toml", []byte("calibration = '"+file+"'"+counter), Options{})
		},
		"recording": func(file string) (*Scenario, error) {
			return Parse("in/a.toml", []byte("workload.w = { kind = 'recorded', file = '"+file+"' }"), Options{})
		},
		"override in a lesson": func(file string) (*Scenario, error) {
			opts := Options{FS: confine.Dir("in"), Set: []string{"calibration=" + file}}
			return Parse("a.toml", []byte(counter), opts)
		},
	}
	for name, load := range loaders {
		for _, file := range []string{"../outside.env", "../missing", "link", "dangling", "up/outside.env", "up/no"} {
			if _, err := load(file); err == nil || !strings.Contains(err.Error(), "outside the scenario's directory") {
				t.Errorf("%s %s: got %v, want an error about the directory", name, file, err)
			}
		}
		for _, file := range []string{".env", "keys"} {
			if _, err := load(file); err == nil || strings.Contains(err.Error(), "correcthorse") {
				t.Errorf("%s %s: got %v, want an error that does not quote the file", name, file, err)
			}
		}
	}
	s, _ := Parse("in/a.toml", []byte(counter), Options{})
	outside := patch.Set("calibration", "../outside.env")
	for _, v := range []Variant{{Shared: outside}, {Base: "baseline", Patch: outside}} {
		// A patch may come from the scenario's own text, so it never has the rights of a flag.
		if got, err := s.Apply(
			v,
		); err == nil && got.Calibration.Text != "" ||
			strings.Contains(fmt.Sprint(err), "TOML") {
			t.Errorf("%+v has read the file: %v", v, err)
		}
	}
	if _, err := Read("in/linked.toml", Options{}); err == nil || strings.Contains(err.Error(), "correcthorse") {
		t.Errorf("a link to .env: got %v, want an error that does not quote the file", err)
	}
}

func TestFlagMayNameAnyCalibration(t *testing.T) {
	t.Chdir(t.TempDir())
	if err := os.WriteFile("m.toml", []byte("node.costs.speed = 0.5"), 0o644); err != nil {
		t.Fatal(err)
	}
	text := "workload.w = { kind = 'counter', key = 'k', rate = '1/s' }"
	if _, err := Parse("in/a.toml", []byte(text), Options{Set: []string{"calibration=m.toml"}}); err != nil {
		t.Error(err)
	}
}
