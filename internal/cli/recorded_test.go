package cli

import (
	"context"
	"path/filepath"
	"slices"
	"testing"

	"hotslot/internal/scenario"
)

// What is in a recording, and which of its commands run as others, is told where a scenario is checked.
func TestCheckTellsOfRecordings(t *testing.T) {
	folder := t.TempDir()
	t.Chdir(folder)
	write(t, folder, "monitor.txt", `OK
1797487860.5 [0 127.0.0.1:39724] "zadd" "scores" "1" "Ann"
1797487861.0 [0 127.0.0.1:39724] "get" "user:1"
1797487861.5 [0 127.0.0.1:39724] "ping"
1797487862.0 [0 127.0.0.1:39724] "get" "user:1"
1797487862.5 [0 127.0.0.1:39724] "get" "us`)
	write(t, folder, "sale.toml", "[workload.sale]\nkind = \"recorded\"\nfile = \"monitor.txt\"\n"+
		"[strategy.a]\n[strategy.b.workload.sale]\nspeed = 2\n")
	got := newMain().call(context.Background(), "check", "sale.toml")
	const want = "sale.toml: valid: 2 strategies, 1 seed, 0 thresholds\n" +
		"  plays monitor.txt: 3 commands on 2 keys in 1.5s; 3 lines are left out; its last line is cut off; " +
		"zadd runs as HSET (1)\n" +
		"  note: workload.sale: the recording ends after 1.5s, and no commands follow. " +
		"Set loop = true, or a shorter duration. The run takes 11s, warm-up included (under a)\n" +
		"  note: workload.sale: the recording ends after 750ms, and no commands follow. " +
		"Set loop = true, or a shorter duration. The run takes 11s, warm-up included (under b)\n"
	if got.out != want || got.status != int(exitPassed) {
		t.Errorf("got %q and status %d, want %q", got.out, got.status, want)
	}
	const note = "sale.toml: note: workload.sale: the recording ends after 1.5s"
	contains(t, "notes of a run", newMain().call(context.Background(), "run", "sale.toml").err, note)
	if got := newMain().call(context.Background(), "run", "sale.toml", "--quiet"); got.err != "" {
		t.Errorf("quietly it says %q", got.err)
	}
}

// A page is sent to others, and what MONITOR prints holds the values of users.
func TestPageCarriesNoValues(t *testing.T) {
	folder := t.TempDir()
	write(t, folder, "monitor.txt", `OK
1797487860.5 [0 127.0.0.1:39724] "set" "user:1" "secret"
1797487861.0 [0 127.0.0.1:39724] "get" "user:1"
`)
	write(t, folder, "sale.csv", "time,command,key,size\n0,SET,user:1,6\n1,GET,user:1,6\n")
	file := write(t, folder, "sale.toml", "[workload.monitor]\nkind = \"recorded\"\nfile = \"monitor.txt\"\n"+
		"[workload.csv]\nkind = \"recorded\"\nfile = \"sale.csv\"\n")
	s, err := scenario.Read(file, scenario.Options{})
	if err != nil {
		t.Fatal(err)
	}
	files, absent := recorded(s)
	if len(files) != 1 || files[filepath.Join(folder, "sale.csv")] == "" || !slices.Equal(absent, []string{"monitor.txt"}) {
		t.Errorf("a page carries %q and not %q, want sale.csv alone", files, absent)
	}
}
