//go:build unix

package main

import (
	"bufio"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"hotslot/internal/live/bench/loadgen"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// The phase times are extracted from the logs of a real redis-server 7.0.15 failover.
func TestLog(t *testing.T) {
	text, err := os.ReadFile("testdata/failover.log")
	if err != nil {
		t.Fatal(err)
	}
	servers := map[string]string{} // log text by PID
	for line := range strings.Lines(string(text)) {
		pid, _, _ := strings.Cut(line, ":")
		servers[pid] += line
	}
	start, err := time.ParseInLocation(timeLayout, "18 Dec 2026 16:37:34.690", time.Local)
	if err != nil {
		t.Fatal(err)
	}
	l := failoverLog{start: start, victim: "1420849fb4ccdfb498c218837720bb0703a6d673"}
	for pid, text := range servers {
		l.parse(text, strings.HasPrefix(text, pid+":M"))
	}
	want := []string{"3374.0", "3455.0 3914.0 4424.0", "4725.0", "4766.0", "538", "5369.0", "5371.0", "5412.0"}
	if row := l.row(); !slices.Equal(row, want) {
		t.Errorf("row() = %q, want %q", row, want)
	}
	if row := (&failoverLog{}).row(); strings.Join(row, "") != "" {
		t.Errorf("empty log: row() = %q, want empty fields", row)
	}
}

// New sessions are appended to an existing file, but a file with a different header is
// rejected.
func TestSessions(t *testing.T) {
	path := filepath.Join(t.TempDir(), "new", "failover.csv")
	row := []string{"1.0", "1.0 2.0", "", "", "", "", "", ""}
	for want := 1; want <= 3; want++ {
		session, err := nextSession(path)
		if err != nil || session != want {
			t.Fatalf("session %d, want %d, %v", session, want, err)
		}
		for range 2 {
			if err := appendRow(path, columns, append([]string{strconv.Itoa(session)}, row...)); err != nil {
				t.Fatal(err)
			}
		}
	}
	text, err := os.ReadFile(path)
	if lines := strings.Split(string(text), "\n"); err != nil || len(lines) != 8 || lines[6] != "3,1.0,1.0 2.0,,,,,," {
		t.Errorf("%q, %v", text, err)
	}
	if err := os.WriteFile(path, []byte("trial,t_fail_ms\n1,2\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	if _, err := nextSession(path); err == nil || !strings.Contains(err.Error(), "not written by measure") {
		t.Errorf("file with a different header: got error %v", err)
	}
}

func TestFlags(t *testing.T) {
	o, err := parse(strings.Fields("-config 5x1_2000_stop -trials 3 -port 8000"))
	if err != nil || o.design.Primaries != 5 || !o.design.Pause || o.trials != 3 || o.port != 8000 {
		t.Errorf("%+v, %v", o, err)
	}
	for args, want := range map[string]string{
		"-config 3x1":            "3x1_2000",
		"-config 2x1_2000":       "three primaries",
		"-config 3x0_2000":       "a replica each",
		"-trials 0":              "at least one",
		"-port 55531":            "to 55530",
		"-port 80":               "from 1024",
		"4x2_3000":               "only flags",
		"-config bullmq":         "split-4",
		"-config advice/hot-*,x": "expected a name",
		"-rounds 0":              "above 0",
		"-config split-5":        "split-4",
		"-server x -trials y":    "invalid value",
	} {
		if _, err := parse(strings.Fields(args)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", args, err)
		}
	}
}

// Every mitigation scenario loads, and an MGET is split by slot with the right CPU cost.
func TestSetups(t *testing.T) {
	all := matchSetups("mitigations")
	if len(all) != 23 || !slices.Equal(matchSetups("split-4"), []string{"split-4"}) || matchSetups("3x1_2000") != nil {
		t.Errorf("unexpected mitigation setups %v", all)
	}
	for _, name := range all {
		settings, err := measuredSettings(name)
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		s, err := newSetup(settings, 1)
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		if name != "mget-per-slot" {
			continue
		}
		refs := []wire.KeyRef{{Key: 1, Slot: 7}, {Key: 2, Slot: 8}, {Key: 3, Slot: 7}}
		cost := s.costs.Commands[wire.MGET]
		want := []command{
			{[]string{"MGET", "row:1", "row:3"}, cost.Base + cost.Key},
			{[]string{"MGET", "row:2"}, cost.Base},
		}
		op := &loadgen.Operation{Op: wire.Op{Command: wire.MGET}, Workload: s.traffic[0], Refs: refs}
		if got := s.commands(op); !reflect.DeepEqual(got, want) {
			t.Errorf("%v, want %v", got, want)
		}
	}
}

// TestReplies checks the parsing of each reply type and of CLUSTER NODES output.
func TestReplies(t *testing.T) {
	from := bufio.NewReader(strings.NewReader("*2\r\n$2\r\nab\r\n:7\r\n-MOVED 1 127.0.0.1:7101\r\n$-1\r\n+OK\r\n"))
	for _, want := range []string{"ab 7", "MOVED 1 127.0.0.1:7101", "", "OK"} {
		got, err := readReply(from)
		if err != nil {
			got = err.Error()
		}
		if got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
	p := process{
		clients: &clients{cluster: &cluster{servers: []*server{{id: "a"}, {id: "b"}}}},
		table:   new(slots.Table),
	}
	p.parseNodes("a 127.0.0.1:7100@17100 myself - 0 0 1 connected 0-99 101\n" +
		"b 127.0.0.1:7101@17101 - - 0 0 2 connected 100\n")
	if p.table[99] != 0 || p.table[100] != 1 || p.table[101] != 0 {
		t.Errorf("slots 99 to 101 belong to %v", p.table[99:102])
	}
}
