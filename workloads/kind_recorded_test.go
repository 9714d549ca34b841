package workloads

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"hotslot/sim"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
	"hotslot/workloads/recording"
)

// record returns a recording made from the given CSV lines.
func record(t *testing.T, lines ...string) *recording.Recording {
	t.Helper()
	return recordColumns(t, "time,command,key,size", lines...)
}

// recordColumns is like record, but takes the CSV header.
func recordColumns(t *testing.T, header string, lines ...string) *recording.Recording {
	t.Helper()
	path := filepath.Join(t.TempDir(), "recording.csv")
	if err := os.WriteFile(path, []byte(header+"\n"+strings.Join(lines, "\n")+"\n"), 0o666); err != nil {
		t.Fatal(err)
	}
	r, err := recording.Read(path, "", nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// describeReplay replays up to limit operations and returns their times, commands, keys and
// sizes as text. Key IDs start at 100.
func describeReplay(t *testing.T, spec Spec, limit int) string {
	t.Helper()
	spec.Kind, spec.ValueSize = "recorded", 50
	load := build(t, spec).Loads(1, 3, 100)[0]
	var b strings.Builder
	for n := range limit {
		at := load.Arrivals.Next()
		if at == sim.Never {
			b.WriteString("end")
			break
		}
		var op wire.Op
		load.Source.Op(uint64(n), &op)
		if op.ID != wire.NewOpID(3, uint64(n)) {
			t.Errorf("operation %d has the wrong ID %x", n, op.ID)
		}
		keys := load.Source.Keys(op, nil)
		if int(op.Keys) != len(keys) || op.Keys == 1 && (wire.KeyRef{Key: op.Key, Slot: op.Slot}) != keys[0] {
			t.Errorf("operation %d has key %d, slot %d and key count %d, but Keys returns %v",
				n, op.Key, op.Slot, op.Keys, keys)
		}
		fmt.Fprintf(&b, "%v %v", time.Duration(at), op.Command)
		for _, k := range keys {
			fmt.Fprintf(&b, " %d", k.Key)
		}
		fmt.Fprintf(&b, " %dB, ", op.ValueBytes)
	}
	return b.String()
}

func TestReplay(t *testing.T) {
	r := record(t, "7,get,a,", "8,set,b,10", "9,mget,a b,", "11,get,b,")
	for _, tt := range []struct {
		name string
		spec Spec
		want string
	}{
		{"as recorded", Spec{}, "0s GET 100 50B, 1s SET 101 10B, 2s MGET 100 101 30B, 4s GET 101 10B, end"},
		{"faster", Spec{Speed: 2}, "0s GET 100 50B, 500ms SET 101 10B, 1s MGET 100 101 30B, 2s GET 101 10B, end"},
		{"time range", Spec{From: new(time.Second), For: 3 * time.Second}, "0s SET 101 10B, 1s MGET 100 101 30B, end"},
		{"from a time to the end", Spec{From: new(2500 * time.Millisecond)}, "1.5s GET 101 10B, end"},
		{"looped time range", Spec{From: new(time.Second), For: 2 * time.Second, Loop: true},
			"0s SET 101 10B, 1s MGET 100 101 30B, 2s SET 101 10B, 3s MGET 100 101 30B, 4s SET 101 10B, "},
		// The mean gap is 4s/3, so the second loop starts 1.333s after the last command.
		{"a loop", Spec{Loop: true}, "0s GET 100 50B, 1s SET 101 10B, 2s MGET 100 101 30B, 4s GET 101 10B, " +
			"5.333333333s GET 100 50B, "},
		{"at a rate", Spec{Rate: 10, Arrivals: "constant"},
			"100ms GET 100 50B, 200ms SET 101 10B, 300ms MGET 100 101 30B, 400ms GET 101 10B, end"},
		{"empty time range", Spec{From: new(2100 * time.Millisecond), For: time.Second, Loop: true}, "end"},
	} {
		tt.spec.Recording = r
		if got := describeReplay(t, tt.spec, 5); got != tt.want {
			t.Errorf("%s: got %s, want %s", tt.name, got, tt.want)
		}
	}
}

// The configured TTL applies only to commands that were recorded without one.
func TestRecordedTTLTakesPrecedence(t *testing.T) {
	r := recordColumns(t, "time,command,key,size,ttl", "1,setex,a,10,60", "2,setex,b,10,")
	spec := Spec{Kind: "recorded", Recording: r, ValueSize: 50, TTL: sim.Constant(time.Hour)}
	load := build(t, spec).Loads(1, 0, 0)[0]
	for n, want := range []time.Duration{time.Minute, time.Hour} {
		var op wire.Op
		load.Arrivals.Next()
		load.Source.Op(uint64(n), &op)
		if op.TTL != want {
			t.Errorf("operation %d has TTL %v, want %v", n, op.TTL, want)
		}
	}
}

func TestReplayValidation(t *testing.T) {
	r, atOnce := record(t, "1,get,a,", "3,get,a,"), record(t, "1,get,a,", "1,get,b,")
	for _, tt := range []struct {
		spec Spec
		want string // empty if the spec is valid
	}{
		{Spec{}, "no recording was given"},
		{Spec{Recording: r, From: new(3 * time.Second)}, "from = 3s is outside the recording, which is 2s long"},
		{Spec{Recording: r, Speed: -1}, "speed is -1"},
		{Spec{Recording: atOnce}, ""},
		{Spec{Recording: atOnce, Loop: true}, "loop requires a rate"},
		{Spec{Recording: atOnce, Loop: true, Rate: 5}, ""},
	} {
		tt.spec.Kind = "recorded"
		err := tt.spec.Validate()
		if (err == nil) != (tt.want == "") || err != nil && !strings.Contains(err.Error(), tt.want) {
			t.Errorf("%+v: got %v, want %q", tt.spec, err, tt.want)
		}
	}
}

// Recorded keys follow the cluster's key distribution, even when several distributions
// share one cache.
func TestRecordedKeysFollowDistribution(t *testing.T) {
	r := record(t, "1,get,foo,", "2,get,bar,", "3,get,{foo}bar,")
	cache := NewCache()
	for _, tt := range []struct {
		by        slots.Distribution
		primaries int
		want      []slots.Slot
	}{
		{slots.HashSlots, 3, []slots.Slot{12182, 5061, 12182}},
		{slots.Modula, 1, []slots.Slot{0, 0, 0}},
		{slots.HashSlots, 6, []slots.Slot{12182, 5061, 12182}},
	} {
		w, err := Build(Spec{Name: "w", Kind: "recorded", Recording: r, ValueSize: 50, Distribution: tt.by},
			tt.primaries, cache)
		if err != nil {
			t.Fatal(err)
		}
		if got := w.Keys().Slots; !slices.Equal(got, tt.want) {
			t.Errorf("distribution %d over %d primaries: slots %v, want %v", tt.by, tt.primaries, got, tt.want)
		}
	}
}
