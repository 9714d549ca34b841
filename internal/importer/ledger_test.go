package importer

import (
	"cmp"
	"math"
	"strings"
	"testing"

	"pgregory.net/rapid"
)

// Whatever a node runs, every call is in the ledger, and the workloads have exactly the
// calls that the ledger lists as simulated.
func TestLedgerBalances(t *testing.T) {
	names := strings.Fields(
		`get set keys scan type llen publish evalsha hset multi exec ping info client|list xgroup|create
		json.set ft.search brpop hgetall lrange zunionstore replconf flushall`)
	rapid.Check(t, func(t *rapid.T) {
		a, want := nodeActivity{commands: map[string]Calls{"incr": {100, 1}}}, Calls{100, 100}
		for _, name := range rapid.SliceOfNDistinct(rapid.SampledFrom(names), 0, 10, rapid.ID).Draw(t, "names") {
			c := rapid.SampledFrom([]Calls{{1000, 2}, {100, 30}, {10, 200}, {1, 20_000}, {1.0 / 30, 300_000}}).
				Draw(t, name)
			a.commands[name], want = c, want.plus(Calls{c.Calls, c.Calls * c.Usec})
		}
		a.cpu, a.reads = 0.02+want.Usec/1e6, math.Ceil(want.Calls/rapid.Float64Range(1, 5).Draw(t, "depth"))
		e := NewEvidence()
		if err := cmp.Or(e.ReadFrom("a", strings.NewReader(a.samples(6379))), e.Resolve()); err != nil {
			t.Fatal(err)
		}
		d, got := e.Draft(Options{}), Calls{}
		offered := d.offeredRates()
		for _, entry := range e.ledger() {
			if got = got.plus(entry.Calls); entry.treatment == simulated {
				offered[entry.name] -= entry.Calls.Calls
			}
		}
		if math.Abs(got.Calls/want.Calls-1) > 1e-6 || math.Abs(got.Usec/want.Usec-1) > 1e-6 {
			t.Errorf("the ledger has %+v per second, want %+v", got, want)
		}
		for name, gap := range offered {
			if math.Abs(gap) > 1e-6 && !d.isLoadGuessed() { // a placeholder load is scaled
				t.Errorf("%s: the workloads and the ledger differ by %v ops/s", name, gap)
			}
		}
		if !isValidScenario(d.String()) {
			t.Errorf("invalid scenario:\n%s", d)
		}
	})
}

func TestTreatments(t *testing.T) {
	with := func(cpu, reads float64, commands map[string]Calls) string {
		commands["get"] = Calls{2000, 2}
		return nodeActivity{cpu: cpu, reads: reads, commands: commands}.samples(6379)
	}
	for _, tt := range []struct {
		name, text string
		calibrate  bool
		want       []string
	}{
		{"connection commands", with(0.12, 0, map[string]Calls{"auth": {2000, 2}, "select": {2000, 1}}), true,
			[]string{`FIT fails: the scenario leaves out 67% of the calls .*AUTH, SELECT`, `12% [34]\.\d% \(differs\)`,
				`name = "work" [^[]* basis = "unknown"`}},
		{"very rare stall", with(0.15, 0, map[string]Calls{"keys": {1.0 / 30, 3e6}}), false,
			[]string{"SLOW COMMAND KEYS .* once every 30 s, .* does not reproduce", "FIT fails: .*KEYS", "too rare"}},
		{"key scan", with(0.1, 0, map[string]Calls{"scan": {10, 20}, "type": {100, 1}, "llen": {1100, 1}}), false,
			[]string{`LOAD 3\.00k`, "LLEN [^A-Z]* 100 ops/s left out: a key scan"}},
		{"transactions", with(0.1, 3000, map[string]Calls{"multi": {1000, 1}, "exec": {1000, 9}, "incr": {1000, 2}}),
			true,
			[]string{`LOAD 3\.00k`, "EXEC - - .* part of a transaction", fits}},
		{"pipelines beside a cheap script", with(0.05, 300, map[string]Calls{"evalsha": {10, 20}}), false,
			[]string{`LOAD 2\.01k`, "pipelined = true"}},
		{"scripts before Redis 6",
			strings.ReplaceAll(with(0.2, 0, map[string]Calls{"eval": {900, 50}}), "total_reads", "x"), false,
			[]string{"up to 69% of the calls may come from scripts"}},
		{"wall time", with(0.06, 0, map[string]Calls{"zadd": {600, 476}}), true,
			[]string{`CORE CONTENTION .* 4\.8\d times`, "HEADROOM unknown", fits}},
		{"unexplained CPU", with(0.8, 0, map[string]Calls{}), false,
			[]string{"HEADROOM unknown", "FIT fails: .* which no command explains"}},
		{"CPU time of a forked child", nodeActivity{
			cpu:      0.00001,
			commands: map[string]Calls{"get": {2000, 2}, "del": {10, 9000}},
		}.sample(6379, 90_000), false,
			[]string{"forked child", "SLOW COMMAND DEL .* 9 ms", `get = "2us"`, "!CORE CONTENTION"}},
		{"impossible time", with(0.1, 0, map[string]Calls{"del": {10, 1e10}}), false,
			[]string{"time of del is impossible", `LOAD 2\.01k`, "!SLOW COMMAND"}},
	} {
		t.Run(tt.name, func(t *testing.T) { wantMatches(t, output(t, tt.text, tt.calibrate), tt.want...) })
	}
}
