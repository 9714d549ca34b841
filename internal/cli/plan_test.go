package cli

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"
)

// Node IDs of the primaries in testdata/cluster_nodes.txt, which came from Redis 7.0.15.
const (
	id1 = "1f9be2732176986a9c35ef96e13f2cabccd9ec2e"
	id2 = "f9c68a26d62686805e13a5da1e99631176b9a891"
	id3 = "986ce7ae4204fa14752810217a29d12bdae86dda"
)

const realNodes = "testdata/cluster_nodes.txt"

// expect fails the test unless the command succeeds and prints exactly want.
func expect(t *testing.T, want string, args ...string) {
	t.Helper()
	if got := call(args...); got.status != 0 || got.err != "" || got.out != want {
		t.Errorf("%v: exit status %d, stderr %q, results:\n%s\nwant:\n%s", args, got.status, got.err, got.out, want)
	}
}

// The expected plan is what redis-cli 7.0.15 does with three even primaries and an empty one.
func TestPlanRebalance(t *testing.T) {
	expect(t, `The plan moves 4096 of 16384 slots in 3 steps.

STEP  FROM       TO         SLOTS  RANGES
1     primary 1  primary 3  1366   5461-6826
2     primary 2  primary 3  1365   10923-12287
3     primary 0  primary 3  1365   0-1364

PRIMARY    SLOTS  AFTER
primary 0  5461   4096
primary 1  5462   4096
primary 2  5461   4096
primary 3  0      4096
`, "plan", "rebalance", "--primaries", "3", "--empty-primaries", "1", "--use-empty")
	expect(t, `No slots move: all primaries are within 2% of their share (--threshold).

PRIMARY          SLOTS  AFTER
127.0.0.1:17201  5461   5461
127.0.0.1:17203  5461   5461
127.0.0.1:17202  5462   5462
`, "plan", "rebalance", "--nodes", realNodes)
}

func TestPlanIsEndless(t *testing.T) {
	args := []string{"plan", "rebalance", "--planner", "redis-trib-4", "--weight", "3=0",

		"--slot-ranges", "0-5460", "--slot-ranges", "5461-10921", "--slot-ranges", "10922-16382",
		"--slot-ranges", "16383"}
	contains(t, "endless", call(args...).out, "redis-trib.rb would loop forever")
	got := call(append(args, "--format", "commands")...).out
	if strings.Contains(got, "redis-cli ") || !strings.HasPrefix(got, "# Redis 4's redis-trib.rb") {
		t.Errorf("commands:\n%s", got)
	}
}

func TestPlanDrain(t *testing.T) {
	contains(t, "drain", call("plan", "drain", "--nodes", realNodes, "--node", "127.0.0.1:17203").out,
		"127.0.0.1:17201  5461   8192\n", "127.0.0.1:17203  5461   0\n")
	contains(t, "drain of nothing", call("plan", "drain", "--primaries", "3", "--empty-primaries", "1",
		"--node", "3").out,
		"No slots move: primary 3 has no slots.\n")
}

// In this scenario a single key gets all of the load.
func TestPlanHottest(t *testing.T) {
	file := write(t, t.TempDir(), "x.toml", tiny)
	expect(t, `No slots move.
Slot 12699 alone has 100.0% of the load (cpu). A primary's fair share is 50.0%, so the slot's owner remains the `+
		`bottleneck.

PRIMARY    SLOTS  AFTER  LOAD    AFTER
primary 0  8192   8192   0.0%    0.0%
primary 1  8192   8192   100.0%  100.0%
`, "plan", "hottest", file)
	expect(t, `The plan moves 8191 of 16384 slots in 1 step.
Busiest primary: primary 1 100.0% -> primary 1 100.0% of the load (keys).
Slot 12699 alone has 100.0% of the load (keys). A primary's fair share is 50.0%, so the slot's owner remains `+
		`the bottleneck.

STEP  FROM       TO         SLOTS  LOAD  RANGES
1     primary 1  primary 0  8191   0.0%  8192-12698 12700-16383

PRIMARY    SLOTS  AFTER  LOAD    AFTER
primary 0  8192   16383  0.0%    0.0%
primary 1  8192   1      100.0%  100.0%
`, "plan", "isolate", file, "--slot", "12699", "--by", "keys")
	sharded := call("plan", "balance", file, "--strategy", "sharded", "--by", "commands", "--seed", "9")
	contains(t, "sharded", sharded.out, "PRIMARY    SLOTS  AFTER  LOAD   AFTER\n")
	if sharded.status != 0 || strings.Contains(sharded.out, "100.0%") {
		t.Errorf("sharded: exit status %d, results:\n%s", sharded.status, sharded.out)
	}
}

func TestPlanInterrupted(t *testing.T) {
	file := write(t, t.TempDir(), "x.toml", tiny)
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	if got := newMain().call(ctx, "plan", "hottest", file); got.status != int(exitInterrupted) || got.out != "" {
		t.Errorf("exit status %d, stdout %q", got.status, got.out)
	}
}

func TestPlanBalance(t *testing.T) {
	load := write(t, t.TempDir(), "load.csv", "slot,load\n0,45\n1,35 # busy\n\n9000,20\n")
	expect(t, `The plan moves 1 of 16384 slots in 1 step.
Busiest primary: primary 0 80.0% -> primary 1 55.0% of the load (cpu).

STEP  FROM       TO         SLOTS  LOAD   RANGES
1     primary 0  primary 1  1      35.0%  1

PRIMARY    SLOTS  AFTER  LOAD   AFTER
primary 0  8192   8191   80.0%  45.0%
primary 1  8192   8193   20.0%  55.0%
`, "plan", "balance", "--primaries", "2", "--slot-stats", load, "--tolerance", "20")
}

// Moves are grouped into one step per target, even if consecutive slots alternate between
// targets.
func TestPlanStepsByPair(t *testing.T) {
	var load strings.Builder
	for slot := range 8 {
		fmt.Fprintf(&load, "%d,10\n", slot)
	}
	file := write(t, t.TempDir(), "load.csv", load.String())
	contains(t, "balance", call("plan", "balance", "--primaries", "4", "--slot-stats", file).out,
		"The plan moves 6 of 16384 slots in 3 steps.",
		"1     primary 0  primary 1  2      25.0%  0 3\n")
}

func TestPlanRejectsShellCodeInDump(t *testing.T) {
	nodes := write(t, t.TempDir(), "nodes.txt", id1+" $(touch${IFS}x):1@2 myself,master - 0 0 1 connected 0-16383\n")
	got := call("plan", "drain", "--nodes", nodes, "--node", "1", "--format", "commands")
	contains(t, "the error", got.err, "nodes.txt:1: ", "is not a valid host name")
	if got.status != int(exitUsage) || got.out != "" {
		t.Errorf("exit status %d, output %q", got.status, got.out)
	}
}

func TestPlanCommands(t *testing.T) {
	load := write(t, t.TempDir(), "load.csv", "0,1\n1,50\n2,40\n3,30\n4,10\n")
	with := func(args ...string) string {
		t.Helper()
		got := call(append([]string{"plan"}, append(args, "--nodes", realNodes, "--format", "commands")...)...)
		if got.status != 0 {
			t.Error(got.err)
		}
		return got.out
	}
	contains(t, "rebalance", with("rebalance", "--weight", id3+"=2.5", "--threshold", "5", "--use-empty"),
		"redis-cli --cluster rebalance 127.0.0.1:17201 --cluster-weight "+id3+
			"=2.5 --cluster-use-empty-masters --cluster-threshold 5\n")
	contains(t, "drain", with("drain", "--node", id3),
		"redis-cli --cluster rebalance 127.0.0.1:17201 --cluster-weight "+id3+"=0\n")
	contains(t, "fair", with("drain", "--node", id3, "--planner", "fair"), "do move $slot 1 0; done\n",
		"do move $slot 1 2; done\n")

	hottest := []string{"hottest", "--slot-stats", load, "--max-moves", "2"}
	setslot := with(hottest...)
	contains(t, "hottest", setslot, "HOST=(127.0.0.1 127.0.0.1 127.0.0.1)\nPORT=(17201 17203 17202)\n"+
		"ID=("+id1+" "+id3+" "+id2+")\n", "\nmove 1 0 1\nmove 2 0 2\n")
	contains(t, "isolate", with("isolate", "--slot", "9", "--tool", "setslot"),
		"\nfor slot in {0..8}; do move $slot 0 1; done\n")
	contains(t, "Valkey", with(append(hottest, "--tool", "valkey-9")...),
		"\nredis-cli -h 127.0.0.1 -p 17201 CLUSTER MIGRATESLOTS SLOTSRANGE 1 1 NODE "+id3+"\n")
	contains(t, "Redis", with(append(hottest, "--tool", "redis-8.4")...),
		"\nredis-cli -h 127.0.0.1 -p 17203 CLUSTER MIGRATION IMPORT 1 1\n")
	if bash, err := exec.LookPath("bash"); err == nil {
		script := write(t, t.TempDir(), "move.sh", setslot)
		if out, err := exec.Command(bash, "-n", script).CombinedOutput(); err != nil {
			t.Errorf("the script: %v\n%s", err, out)
		}
	}
}

func TestPlanFromStandardInput(t *testing.T) {
	file, err := os.Open(realNodes)
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	m := newMain()
	m.Stdin = file
	got := m.call(context.Background(), "plan", "rebalance", "--nodes", "-")
	contains(t, "results", got.out, "127.0.0.1:17201  5461   5461\n")
}

func TestPlanBadUsage(t *testing.T) {
	dir := t.TempDir()
	file := write(t, dir, "tiny.toml", tiny)
	load := write(t, dir, "load.csv", "0,1\n5000,4\n0,2\n")
	few := write(t, dir, "few.csv", "0,1\n5000,9\n7000,1\n")
	three := []string{"--primaries", "3"}
	for _, tt := range []struct {
		args string
		more []string
		want string
	}{
		{"plan", nil, "Usage:\n  simulate plan [flags]\n"},
		{"plan rebalanse", nil, `unknown command "rebalanse". Did you mean "rebalance"?`},
		{"plan rebalance", nil, "no cluster specified"},
		{"plan rebalance --primaries 0", nil, "from 1 to 1000"},
		{"plan rebalance --empty-primaries -1", three, `--empty-primaries: "-1" is not`},
		{"plan rebalance --empty-primaries 998", three, "at most 1000 primaries"},
		{"plan rebalance a.toml b.toml", nil, `unexpected argument "b.toml"`},
		{"plan rebalance none.toml", nil, "none.toml does not exist"},
		{"plan rebalance --nodes none", nil, "none: no such file or directory"},
		{"plan rebalance --slot-ranges 0-16383", three, "use only one of"},
		{"plan rebalance --slot-ranges 0-16384", nil, `"16384" is not a slot`},
		{"plan rebalance --slot-ranges 5-0", nil, "is backward"},
		{"plan rebalance --slot-ranges 0-99 --slot-ranges 99", nil, "slot 99 already belongs to primary 0"},
		{"plan rebalance --slot-ranges 0-99", nil, "slot 100 has no owner"},
		{"plan rebalance --nodes " + realNodes + " --empty-primaries 1", nil, "cannot be used with --nodes"},
		{"plan rebalance --weight 3=1", three, `unknown primary "3". Available: primary 0, primary 1, primary 2`},
		{"plan rebalance --weight 1", three, "such as 'primary 0=2'"},
		{"plan rebalance --weight 1=-1", three, `"-1" is not a number from 0 to 1000000`},
		{"plan rebalance --weight 1=nan", three, `"nan" is not a number`},
		{"plan rebalance --weight 1=1 --weight 1=2", three, "primary 1 is listed twice"},
		{"plan rebalance --weight 0=0 --weight 1=0 --weight 2=0", three, "all participating nodes have weight 0"},
		{"plan rebalance --threshold 101", three, `--threshold: "101" is not a percentage from 0 to 100`},
		{"plan rebalance --planner fare", three, `Did you mean "fair"?`},
		{"plan drain --node 1 --format commands", three, "needs the addresses of a real cluster"},
		{"plan rebalance --tool setslot", three, "--tool requires --format commands"},
		{"plan rebalance --format comands", three, `Did you mean "commands"?`},
		{"plan rebalance --by keys", three, "--by requires a scenario file or --slot-stats"},
		{"plan rebalance --seed 3", three, "require a scenario file"},
		{"plan rebalance --strategy x", []string{file}, `x`},
		{"plan rebalance --nodes - --slot-stats -", nil, "cannot both read standard input"},
		{"plan drain --nodes " + realNodes + " --node x", nil, `"x". Available: 127.0.0.1:17201, `},
		{"plan drain", three, `"node" not set`},
		{"plan drain 127.0.0.1:17203 --nodes " + realNodes, nil, `"node" not set`},
		{"plan isolate 12699", three, `"slot" not set`},
		{"plan drain --node 4", three, "--node: unknown primary"},
		{"plan drain --node 0 --primaries 1", nil, "no node can receive the slots"},
		{"plan hottest", three, "the load on each slot is unknown"},
		{"plan hottest --max-moves 0", []string{file}, `--max-moves: "0" is not`},
		{"plan hottest --slot-stats " + load, three, load + ":3: slot 0 occurs twice"},
		{"plan balance --tolerance -1 --slot-stats " + few, three, `--tolerance: "-1" is not`},
		{"plan isolate", three, `"slot" not set`},
		{"plan isolate --slot 16384", three, "from 0 to 16383"},
		{"plan isolate --slot 1 --primaries 1", nil, "only one primary"},
	} {
		got := call(append(strings.Fields(tt.args), tt.more...)...)
		if got.status != int(exitUsage) || got.out != "" {
			t.Errorf("%s: exit status %d, stdout %q", tt.args, got.status, got.out)
		}
		contains(t, tt.args, got.err, tt.want)
	}
}
