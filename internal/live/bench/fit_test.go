package bench

import (
	"reflect"
	"testing"
	"time"

	"github.com/BurntSushi/toml"

	"hotslot/sim"
	"hotslot/sim/host"
)

// The file has the times of a core with a speed of 1, because the loader divides them by the speed.
func TestCalibrationFile(t *testing.T) {
	m := machine{speed: 2, eventLoop: 3e-6, connection: 4e-6, wakeUp: 1.5, latency: sim.Constant(time.Millisecond)}
	m.Variability = host.Variability{
		PauseRate: 0.5, PauseTime: sim.Constant(time.Second), SlowShare: 0.1, SlowFactor: 1.2, SlowTime: time.Minute,
	}
	text := m.format([]string{"host\nload = 2"}, true)
	var got map[string]any
	_, err := toml.Decode(text, &got)
	want := map[string]any{"network": map[string]any{"latency": "1ms"}, "node": map[string]any{"costs": map[string]any{
		"profile": baseProfile, "speed": 2.0, "event_loop": "6µs", "connection": "8µs", "wake_up": 1.5,
		"tls_connection": "0s", "tls_byte_ns": 0.0, "pause_rate": "0.5/s", "pause_time": "1s",
		"slow_share": 0.1, "slow_factor": 1.2, "slow_time": "1m0s",
	}}}
	if err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("got %v, %v from\n%s", got, err, text)
	}
}
