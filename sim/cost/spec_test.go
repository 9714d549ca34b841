package cost

import (
	"testing"
	"time"

	"hotslot/sim"
	"hotslot/sim/wire"
)

func TestResolve(t *testing.T) {
	us := func(n int) *time.Duration { d := time.Duration(n) * time.Microsecond; return &d }
	bytes := 0.5
	spec := Spec{
		Profile:      "round-100k",
		EventLoop:    us(1),
		Connection:   us(3),
		Command:      &sim.Distribution{A: *us(20)},
		ExtraKey:     us(4),
		PerByte:      &bytes,
		SaveConfig:   &sim.Distribution{A: *us(600)},
		CommandTime:  map[string]sim.Distribution{"eval": {A: time.Millisecond}},
		Distribution: "exponential",
	}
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
	if got := c.Commands[wire.MGET].Of(&wire.Message{Keys: 1, Size: 10_000}); got != *us(25) {
		t.Errorf("MGET of 10,000 bytes costs %v, want 20µs and 0.5 ns for each byte", got)
	}
	if got := c.Commands[wire.EVAL].Base; got != time.Millisecond {
		t.Errorf("EVAL costs %v", got)
	}
	twice := 2.0
	spec.Speed = &twice
	halved := wire.Cost{Base: *us(10), Key: *us(2), Byte: 250}
	fast, _ := spec.Resolve()
	if fast.Cycle != 500 || fast.Commands[wire.GET] != halved || fast.SaveConfig != c.SaveConfig ||
		fast.Shape != c.Shape {

		t.Errorf("on a core twice as fast, costs are %+v", fast)
	}
	for _, spec := range []Spec{
		{}, {Profile: "redis"}, {Profile: "round-100k", CommandTime: map[string]sim.Distribution{"zjoin": {}}},
	} {
		if _, err := spec.Resolve(); err == nil {
			t.Errorf("%+v resolved without an error", spec)
		}
	}
	for _, name := range Profiles() {
		resolved, err := Spec{Profile: name}.Resolve()
		if want, about, ok := Profile(name); err != nil || !ok || about == "" || resolved != want {
			t.Errorf("%s: %q, %v", name, about, err)
		}
	}
}

func TestSlowDown(t *testing.T) {
	spec := Spec{Profile: "redis-7.0.15"}
	spec.SlowDown(10)
	got, err := spec.Resolve()
	want := redis7015()
	if err != nil || got.Read != 10*want.Read || got.Cron != want.Cron || got.GossipEntry != want.GossipEntry {
		t.Errorf("Read = %v, Cron = %v, BusEntry = %v, err = %v; want only Read to be 10 times slower",
			got.Read, got.Cron, got.GossipEntry, err)
	}
}

// The time of EVAL applies to every script command that has no time of its own.
func TestEvalTimeAppliesToScripts(t *testing.T) {
	times := map[string]sim.Distribution{"EVAL": {A: time.Second}, "fcall_ro": {A: time.Millisecond}}
	c, err := Spec{Profile: "round-100k", CommandTime: times}.Resolve()
	if err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]time.Duration{
		"eval": time.Second, "evalsha": time.Second, "fcall": time.Second, "fcall_ro": time.Millisecond,
	} {
		if command, _ := wire.ParseCommand(name); c.Commands[command].Base != want {
			t.Errorf("%s takes %v, want %v", name, c.Commands[command].Base, want)
		}
	}
	if got := c.Commands[wire.EXEC].Base; got >= time.Millisecond {
		t.Errorf("EXEC takes %v, want the time from the profile", got)
	}
}
