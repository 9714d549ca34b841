package cli

import (
	"context"
	"testing"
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
