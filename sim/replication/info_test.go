package replication

import (
	"os"
	"strings"
	"testing"
	"time"

	"hotslot/sim"
)

// The output must match that of real servers in the same state, apart from replication IDs,
// addresses and the extent of the backlog, which Redis trims in whole blocks.
func TestInfo(t *testing.T) {
	now := sim.Time(100 * time.Second)
	for file, prepare := range map[string]func(primary, replica *State) *State{
		"info_replication.txt": func(p, _ *State) *State {
			p.Offset, p.history.backlogStart = 1898410, 838040
			p.Replicas[0].state = waitStart
			return p
		},
		"info_replication_replica.txt": func(_, r *State) *State {
			r.Offset, r.history.backlogStart = 78, 78
			r.Link.LastIO = now.Add(-2 * time.Second)
			return r
		},
		"info_replication_down.txt": func(_, r *State) *State {
			r.Offset, r.history.backlogStart = 132, 78
			r.Link.state, r.Link.DownSince = toConnect, now.Add(-time.Second)
			return r
		},
	} {
		text, err := os.ReadFile("testdata/redis-7.0.15/" + file)
		if err != nil {
			t.Fatal(err)
		}
		env := newEnv()
		p, r := New(env, 0, 0), New(env, 1, 0)
		r.Join(p)
		s := prepare(p, r)
		got, want := strings.Split("# Replication\r\n"+s.Info(now), "\r\n"), strings.Split(string(text), "\r\n")
		if len(got) != len(want) {
			t.Fatalf("%s: %d lines, want %d:\n%s", file, len(got), len(want), s.Info(now))
		}
		for i := range want {
			if one, other := normalize(got[i]), normalize(want[i]); one != other {
				t.Errorf("%s: got %q, want %q", file, one, other)
			}
		}
	}
}

// A primary that has never had a replica has no backlog.
func TestNoBacklogWithoutReplicas(t *testing.T) {
	if info := New(newEnv(), 0, 0).Info(0); !strings.Contains(info, "repl_backlog_active:0") {
		t.Error(info)
	}
}

// normalize removes the parts of an INFO line that are expected to differ from a real
// server's.
func normalize(line string) string {
	name, value, _ := strings.Cut(line, ":")
	switch name {
	case "master_replid", "master_host", "master_port":
		return name + ":"
	case "slave0":
		return name + ":" + value[strings.Index(value, ",state"):]
	case "repl_backlog_first_byte_offset", "repl_backlog_histlen":
		if len(value) > 3 {
			return name + ":"
		}
	}
	return line
}
