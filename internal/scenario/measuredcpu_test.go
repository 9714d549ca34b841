package scenario

import (
	"errors"
	"math"
	"reflect"
	"testing"
	"testing/fstest"

	"hotslot/internal/patch"
	"hotslot/result"
)

const (
	measuredCPU = "measured_cpu = \"35%\"\n"
	onNodeType  = `node.type = "cache.r7g.large"
node_types = { slow = { speed = 0.5 }, fast = { speed = 1.5 } }
workload.w = { kind = "counter", key = "k", rate = "1k/s" }
`
)

func parseFitted(t *testing.T, text string, speed float64) *Scenario {
	t.Helper()
	s, err := Parse("a.toml", []byte(text), Options{})
	if err == nil && speed > 0 {
		s, err = s.WithFittedSpeed(speed)
	}
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func TestFittedSpeedIsLikeAWrittenOne(t *testing.T) {
	fitted := parseFitted(t, measuredCPU+onNodeType, 0.75)
	byHand := parseFitted(t, "node.costs.speed = 0.75\n"+onNodeType, 0)
	speeds := map[string]float64{}
	for _, nodeType := range []string{"cache.r7g.large", "cache.r7g.4xlarge", "slow", "fast"} {
		v := Variant{Base: "baseline", Patch: patch.Set("node.type", nodeType)}
		got, err := fitted.Apply(v)
		want, wantErr := byHand.Apply(v)
		if err := errors.Join(err, wantErr); err != nil {
			t.Fatal(err)
		}
		costs := got.Strategies[0].Settings.Node.Costs
		if !reflect.DeepEqual(costs, want.Strategies[0].Settings.Node.Costs) || got.CheckFitted() != nil {
			t.Errorf("%s: the costs differ from those of a written speed", nodeType)
		}
		speeds[nodeType] = *costs.Speed
		if w, _ := got.Written("baseline", "node.costs.speed"); w != (Written{"0.75", result.Measured}) {
			t.Errorf("%s: written as %+v", nodeType, w)
		}
	}
	if speeds["cache.r7g.large"] != 0.75 || math.Abs(speeds["fast"]/speeds["slow"]-3) > 1e-9 {
		t.Errorf("speeds = %v, want 0.75 on the measured type and the others in proportion", speeds)
	}
}

func TestSpeedFittedToAGuess(t *testing.T) {
	s := parseFitted(t, measuredCPU+onNodeType+`basis.guessed = ["measured_cpu"]`, 0.75)
	if w, _ := s.Written("baseline", "node.costs.speed"); w.Basis != result.Guessed {
		t.Errorf("written as %+v", w)
	}
}

func TestExportHasTheFittedSpeed(t *testing.T) {
	text, err := parseFitted(t, measuredCPU+onNodeType, 0.75).Export(result.PlainRun{Name: "today"})
	if err != nil {
		t.Fatal(err)
	}
	s := parseFitted(t, text, 0)
	if w, _ := s.Written("today", "node.costs.speed"); w.Value != "0.75" || s.MeasuredCPU != 0 {
		t.Errorf("exported as:\n%s", text)
	}
}

func TestMeasuredCPUErrors(t *testing.T) {
	files := fstest.MapFS{"c.toml": {Data: []byte("node.costs.speed = 2")}}
	for name, tt := range map[string]struct {
		text string
		opts Options
	}{
		"with a speed":       {text: measuredCPU + "node.costs.speed = 2\n"},
		"with a calibration": {measuredCPU + "calibration = \"c.toml\"\n", Options{FS: files}},
		"in a strategy":      {text: "strategy.s." + measuredCPU},
		"saturated":          {text: "measured_cpu = \"100%\"\n"},
		"compared":           {measuredCPU, Options{Compared: true}},
	} {
		_, err := Parse("a.toml", []byte(tt.text+onNodeType), tt.opts)
		if all, _ := errors.AsType[Errors](err); len(all) != 1 || all[0].Line != 1 {
			t.Errorf("%s: got %v, want one error in line 1", name, err)
		}
	}
	parseFitted(t, "measured_cpu = \"95%\"\n"+onNodeType, 0)
	s := parseFitted(t, measuredCPU+onNodeType, 0.75)
	if _, err := s.Apply(Variant{Shared: patch.Set("measured_cpu", 0.5)}); err == nil {
		t.Error("a variant changed the CPU that the speed was fitted to")
	}
}
