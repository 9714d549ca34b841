package node

import (
	"testing"
	"time"

	"hotslot/sim"
	"hotslot/sim/wire"
)

func TestResolve(t *testing.T) {
	us := func(n int) *time.Duration { d := time.Duration(n) * time.Microsecond; return &d }
	bytes := 0.5
	spec := CostSpec{Profile: "round-100k", Cycle: us(1), Connection: us(3), Command: &sim.Distribution{A: *us(20)}, Key: us(4), Byte: &bytes, Save: &sim.Distribution{A: *us(600)},
		CommandTime: map[string]sim.Distribution{"eval": {A: time.Millisecond}}, Distribution: "exponential"}
	c, err := spec.Resolve()
	if err != nil {
		t.Fatal(err)
	}
	if c.Cycle != *us(1) || c.Read+c.Write != *us(3) || c.Refuse != *us(20) || c.Shape != sim.ShapeExponential {
		t.Errorf("costs %+v", c)
	}
	if got, want := c.Commands[wire.GET], (wire.Cost{Base: *us(20), Key: *us(4), Byte: 500}); got != want {
		t.Errorf("GET costs %+v, want %+v", got, want)
	}
	if got := c.Commands[wire.EVAL].Base; got != time.Millisecond {
		t.Errorf("EVAL costs %v", got)
	}
	twice := 2.0
	spec.Speed = &twice
	halved := wire.Cost{Base: *us(10), Key: *us(2), Byte: 250}
	if fast, _ := spec.Resolve(); fast.Cycle != 500 || fast.Commands[wire.GET] != halved || fast.Save != c.Save ||
		fast.Shape != c.Shape {

		t.Errorf("on a core twice as fast, costs are %+v", fast)
	}
	for _, spec := range []CostSpec{
		{}, {Profile: "redis"}, {Profile: "round-100k", CommandTime: map[string]sim.Distribution{"zjoin": {}}},
	} {
		if _, err := spec.Resolve(); err == nil {
			t.Errorf("%+v is taken", spec)
		}
	}
	for _, name := range Profiles() {
		plain, err := CostSpec{Profile: name}.Resolve()
		if want, about, ok := Profile(name); err != nil || !ok || about == "" || plain != want {
			t.Errorf("%s: %q, %v", name, about, err)
		}
	}
}
