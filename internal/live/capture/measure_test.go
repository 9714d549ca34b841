package capture

import (
	"errors"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/gomodule/redigo/redis"

	"hotslot/internal/live/evidence"
	"hotslot/internal/testutil/realserver"
	"hotslot/workloads/recording"
)

// A feed is a connection that yields the given lines of MONITOR output, and then ends.
type feed struct {
	redis.ConnWithTimeout
	lines []string
}

func (f *feed) ReceiveWithTimeout(time.Duration) (any, error) {
	if len(f.lines) == 0 {
		return nil, io.EOF
	}
	line := f.lines[0]
	f.lines = f.lines[1:]
	return line, nil
}

var monitorLines = []string{
	`1.000000 [0 10.0.0.1:1] "get" "early"`,
	`2.000000 [0 10.0.0.9:1] "PING" "marker"`,
	`3.000000 [0 10.0.0.1:1] "evalsha" "abc" "1" "a"`,
	`3.000010 [0 lua] "incr" "a"`,
	`3.000020 [0 lua] "get" "a"`,
	`4.000000 [0 10.0.0.1:1] "set" "b" "value"`,
	`5.000000 [0 10.0.0.9:1] "PING" "marker"`,
	`6.000000 [0 10.0.0.1:1] "get" "late"`,
}

// A replica's MONITOR output includes the writes of its primary, which would otherwise count twice.
func TestCallsBetweenMarkers(t *testing.T) {
	for isReplica, want := range map[bool][]string{false: {"evalsha", "incr", "get", "set"}, true: {"evalsha", "get"}} {
		m := &monitor{isReplica: isReplica}
		if err := m.read(&feed{lines: monitorLines}, "marker"); err != nil {
			t.Fatal(err)
		}
		calls := m.calls()
		var names []string
		for _, c := range calls {
			names = append(names, c.Name)
			if c.InScript && c.At != calls[0].At {
				t.Errorf("%s is at %v, and its script at %v", c.Name, c.At, calls[0].At)
			}
		}
		if !slices.Equal(names, want) {
			t.Errorf("replica: %v: got %q, want %q", isReplica, names, want)
		}
	}
}

func TestOutputEndsBeforeMarker(t *testing.T) {
	if err := new(monitor).read(&feed{lines: monitorLines[:6]}, "marker"); !errors.Is(err, io.EOF) {
		t.Errorf("got %v, want EOF", err)
	}
}

func TestMarkExisting(t *testing.T) {
	m := &monitor{initialKeys: map[dbKey]bool{{"0", "a"}: true, {"0", "b"}: true, {"0", "c"}: true, {"0", "d"}: true}}
	steps := []struct {
		db, command string
		want        bool
	}{
		{"1", "get a", false}, // a key of another database
		{"0", "get a", true},
		{"0", "get a", false}, // Only the first use tells.
		{"0", "get new", false},
		{"0", "set b", false},
		{"0", "get b", false},     // The test has written it.
		{"0", "evalsha c", false}, // The calls of the script decide.
		{"0", "get c", true},
		{"0", "flushall", false},
		{"0", "get d", false},
	}
	var calls []recording.Call
	for _, s := range steps {
		words := strings.Fields(s.command)
		calls = append(calls, recording.Call{Database: s.db, Name: words[0], Keys: words[1:]})
	}
	m.markExisting(calls)
	for i, s := range steps {
		if got := calls[i].Facts.Has(recording.Existed); got != s.want {
			t.Errorf("call %d, %s: existed = %v, want %v", i, s.command, got, s.want)
		}
	}
}

func TestStatesOfWrittenKeys(t *testing.T) {
	type state struct {
		key      string
		elements uint32 // 0 if the key is gone
		ttl      time.Duration
	}
	realserver.Each(t, func(t *testing.T, p realserver.Program) {
		server := p.Start(t)
		server.Text("SET old 1")
		calls, err := Record(t.Context(), "redis://127.0.0.1:"+server.Port, evidence.LiveOptions{}, func() error {
			for _, command := range []string{"SET old 2", "GET read", "SET session x EX 3600", "RPUSH list a b",
				"RPUSH list c", "SET lock x", "DEL lock"} {
				server.Text(command)
			}
			return nil
		})
		var got []state
		for _, c := range calls {
			if c.Name == recording.State {
				got = append(got, state{c.Keys[0], c.Count, c.TTL.Round(time.Hour)})
			}
		}
		if want := []state{{"list", 3, 0}, {"lock", 0, 0}, {"session", 1, time.Hour}}; !slices.Equal(got, want) {
			t.Errorf("got %v and the error %v, want %v", got, err, want)
		}
	})
}
