package main

import (
	"os"
	"strings"
	"testing"
	"testing/fstest"

	"hotslot/internal/testutil/tier"
)

func TestRun(t *testing.T) {
	tier.Slow(t)
	const header = "t_first_pfail_ms,pfail_primaries_ms,t_fail_ms,t_election_sched_ms,election_delay_ms," +
		"t_election_start_ms,t_won_ms,t_state_ok_last_ms\n"
	t.Chdir(t.TempDir())
	// A file's name identifies the experiment.
	err := os.CopyFS(".", fstest.MapFS{
		"mine/failover_4x1_1000_stop.csv": {
			Data: []byte(header + "1200,1200 1210 1300,1400,1450,700,2200,2201,2250\n"),
		},
		"mine/notes.csv":              {Data: []byte("nothing\n")},
		"empty/failover_3x1_1000.csv": {Data: []byte(header)},
	})
	if err != nil {
		t.Fatal(err)
	}
	for _, test := range []struct {
		args   string
		status int
		want   []string
	}{
		{"-experiment partition_A -trials 20 -out plots", 0, []string{"minority refuses", "8 of 8 agree"}},
		{"-trials 2 -data mine", 0, []string{"4x1_1000_stop", "1300 ms", "11 of 11 agree"}},
		{"-trials 2 -data empty", 1, []string{"failover_3x1_1000.csv: no measurements"}},
		{"-trials 0", 2, []string{"at least 1"}},
		{"-experiment 3x1_200", 2, []string{`Did you mean "3x1_2000"?`}},
		{"-data none", 2, []string{"none has no measurements"}},
		{"all", 2, []string{"arguments are not allowed"}},
	} {
		var out strings.Builder
		status := run(t.Context(), strings.Fields(test.args), &out, &out)
		for _, want := range test.want {
			if status != test.status || !strings.Contains(out.String(), want) {
				t.Errorf("%s: got exit status %d and\n%s\nwant %d and %q", test.args, status, &out, test.status, want)
			}
		}
	}
	for _, name := range []string{"plots/partition_A.svg", "plots/partition_A.png"} {
		if _, err := os.Stat(name); err != nil {
			t.Error(err)
		}
	}
}
