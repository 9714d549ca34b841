package fit

import (
	"math"
	"path/filepath"
	"reflect"
	"slices"
	"testing"
	"time"

	"hotslot/internal/live/evidence"
	"hotslot/internal/live/importer"
	"hotslot/internal/rule"
	"hotslot/internal/testutil/dumps"
	"hotslot/internal/testutil/tier"
	"hotslot/result"
	"hotslot/sim/wire"
)

// Each file in testdata/single is all that an operator has to offer. The expected numbers are quotients of its
// counters. The tests match text only where the importer has nothing else: for the headroom, notes and errors, and
// for the values that a diagnostic quotes.
var singleFiles = map[string]struct {
	calibrate bool // and expect the simulation to fit the measurements
	check     func(im *imported)
}{
	"active-time": {true, func(im *imported) {
		im.wantNear("CPU", im.BusiestNode().CPU(), 2304.0/7200) // not the 99% that includes busy waiting
		im.wantBetween("simulated CPU", im.Fit[0].SimulatedCPU, 0.295, 0.345)
		im.want("I/O threads", im.settings.Node.IOThreads, 4)
		im.wantBasis("number of I/O threads", importer.Measured)
		im.want("reason for no headroom", headroomGap(im.Draft), "")
		im.wantText("HEADROOM node-1 is the busiest node, at 32% CPU", "active time")
	}},
	"bare-prompt": {false, func(im *imported) { im.want("primaries", im.settings.Cluster.Primaries, 2) }},
	"bigkeys-alone": {false, func(im *imported) {
		im.want("big key", im.BigKeys["ladder:all"], evidence.BigKey{Type: "zset", Elements: 2_100_000})
		im.wantDiagnostics(rule.BigKey, "ladder:all is a zset of 2,100,000")
		im.want("keys", im.settings.Workloads[0].Count, 800_000)
	}},
	"bus-buffers": {true, func(im *imported) {
		im.wantDiagnostics(rule.ClusterBus, "node-1 has 3.09 GB")
		im.wantDiagnostics("memory-overhead")
		im.want("extra data", im.settings.Cluster.ExtraData, int64(0))
		_, isOverloaded := im.DescribeBacklog()
		im.want("overloaded", isOverloaded, true)
		im.want("symptom", im.scenario.Basis.Evidence.Symptoms[0].Rule, rule.ClusterBus)
		im.wantText("HEADROOM none", "3.1 GB is not data")
	}},
	"cluster-connections": {false, func(im *imported) {
		im.want("primaries", im.settings.Cluster.Primaries, 48)
		im.want("replicas", im.settings.Cluster.Topology().Replicas, 1)
		im.wantBasis("topology", importer.Estimated)
		im.wantNear("load", im.rate(), 48*5000)
	}},
	"cluster-setslot": {false, func(im *imported) {
		im.wantDiagnostics(rule.Migration, "node-1 has answered 64,000 CLUSTER SETSLOT commands at 11 µs")
		im.wantDiagnostics(rule.TopologyQueries)
	}},
	"commandstats-alone": {false, func(im *imported) {
		im.wantBasis("load", importer.Invented)
		im.wantTime("hgetall", 900)
		im.wantNear("share of HGETALL", im.share("hgetall"), 0.1)
	}},
	"failed-primary": {false, func(im *imported) {
		im.wantDiagnostics(
			rule.NoReplica,
			"primary 192.0.2.12:6379 has failed, so slots 5461-10922 are not served",
		)
		im.wantDiagnostics(rule.NodeDown, "replica 192.0.2.15:6379")
	}},
	"host-colon": {false, func(im *imported) {
		im.want("rates", im.OfferedRates(), map[string]float64{"get": 2500, "set": 500})
		im.wantText("!skipped")
	}},
	"hot-and-big-key": {false, func(im *imported) {
		im.want("symptoms", rulesOf(im.scenario.Basis.Symptoms), []result.Rule{rule.BigKey, rule.HotKey})
		dumps.WantMatches(im.t, im.String(), "!banner|followers")
	}},
	"hotkeys-cold": {false, func(im *imported) {
		im.want("keys", im.AssessKeys().Basis, importer.Unknown)
		im.wantDiagnostics(rule.HotKey)
		im.wantDiagnostics(rule.HotSlot, "^unknown")
		im.wantText("!banner")
	}},
	"idle-health-check": {false, func(im *imported) {
		im.wantBasis("load", importer.Invented)
		im.wantDiagnostics(rule.ConnectionStorm)
		im.want("differences", im.Differences, []string(nil))
	}},
	"idle-node": {false, func(im *imported) {
		im.wantBasis("load", importer.Invented)
		im.wantText("idle, with 7 client commands", "HEADROOM unknown", "!times this load", "!simulate capacity")
	}},
	"keys-blocks": {true, func(im *imported) {
		im.wantTime("keys", 30_000)
		im.wantTime("get", 2)
		im.wantDiagnostics(rule.SlowCommand, "KEYS .* 30 ms .* 30% of the time")
		im.wantBetween("P99", im.p99, 29_000, 31_000)
	}},
	"log-prefix": {false, func(im *imported) {
		im.wantNear("load", im.rate(), 2400)
		im.wantNear("CPU", im.BusiestNode().CPU(), 0.04)
		im.want("primaries", im.settings.Cluster.Primaries, 1)
	}},
	"manifest": {false, func(im *imported) {
		im.want("policy", im.settings.Node.MaxmemoryPolicy, "allkeys-lfu")
		im.wantText("read only 3 lines, as redis.conf.* manifest.* cluster.primaries, cluster.replicas.* " +
			"cluster.version.* node.cpu_limit")
	}},
	"many-keys": {true, func(im *imported) {
		im.want("keys", im.settings.Workloads[0].Count, 40_000_000)
		im.wantText("40,000,000 keys", "94% of maxmemory")
	}},
	"memkeys": {false, func(im *imported) {
		im.want("big keys", im.BigKeys, map[string]evidence.BigKey{
			"scores:season": {Type: "zset", Bytes: 240e6},
			"stock:levels":  {Type: "hash", Bytes: 88e6},
			"banner:spring": {Type: "string", Bytes: 1_310_720},
		})
		im.wantDiagnostics(
			rule.BigKey,
			"scores:season .* 240 MB",
			"stock:levels .* 88 MB",
			"banner:spring .* 1.31 MB",
		)
		im.wantText("!incomplete|read only")
	}},
	"module-as-get": {true, func(im *imported) {
		im.want("time of JSON.SET", im.settings.Node.Costs.CustomWrites["json.set"].Mean(), 40*time.Microsecond)
		im.wantNear("share of JSON.SET", im.share("json.set"), 0.6)
		im.wantDiagnostics(rule.SlowCommand, "FT.SEARCH .* 45 ms")
		im.wantBasis("commands", importer.Estimated) // Whether they write is a guess.
	}},
	"monitor-few-lines": {false, func(im *imported) {
		im.wantBasis("load", importer.Invented)
		im.wantDiagnostics(rule.HotKey)
		im.wantDiagnostics(rule.HotSlot, "^unknown")
		im.wantText("3 commands is too small")
	}},
	"plain-info": {false, func(im *imported) {
		im.wantNear("load", im.rate(), 12_000)
		im.wantNear("CPU", im.BusiestNode().CPU(), 0.45)
		im.wantBasis("peak load", importer.Unknown)
		im.wantBasis("commands", importer.Unknown)
		im.want("rate of GET", im.OfferedRates()["get"], 0.0)
		im.wantText("14,500") // the rate at the time of the sample
	}},
	"publish-left-out": {true, func(im *imported) {
		im.wantNear("load", im.rate(), 10_000)
		im.wantNear("share of PUBLISH", im.share("publish"), 0.9)
	}},
	"replicas-in-info": {false, func(im *imported) { im.want("replicas", im.settings.Cluster.Topology().Replicas, 2) }},
	"resident-memory": {false, func(im *imported) {
		im.wantText("8.24 GB is resident", "resident_excess = 4240000000 ")
	}},
	"scan-drops-llen": {true, func(im *imported) {
		im.wantNear("load", im.rate(), 20_500)
		im.wantNear("share of LLEN", im.share("llen"), 20_000.0/20_500)
	}},
	"script-counted-twice": {true, func(im *imported) {
		im.wantNear("load", im.rate(), 2100) // as many as there are socket reads, of 13,750 calls
		im.wantBasis("load", importer.Estimated)
		im.want("may be pipelined", im.BusiestNode().Load.AmbiguousShare > evidence.MaterialShare, true)
		im.want("pipelined", im.settings.Client.Pipelined, false)
		w := &im.settings.Workloads[0]
		im.want("script calls XADD", slices.Contains(w.Script, "xadd"), true)
		im.want("script time", w.ScriptTime, 60*time.Microsecond)
	}},
	"slow-write-averaged": {true, func(im *imported) {
		im.wantTime("get", 3)
		im.wantDiagnostics(rule.SlowCommand, "ZUNIONSTORE .* 10% of the time")
		im.wantBetween("P99", im.p99, 300_000, 600_000)
	}},
	"stray-line": {false, func(im *imported) { im.want("primaries", im.settings.Cluster.Primaries, 1) }},
}

// busyFiles have so much load to simulate that only the slow tier calibrates them.
var busyFiles = []string{"active-time", "bus-buffers", "module-as-get", "publish-left-out", "scan-drops-llen"}

// refusedFiles holds the other files in testdata/single, with patterns for their errors.
var refusedFiles = map[string][]string{
	"dragonfly":       {"Dragonfly with 8 threads, which is not simulated"},
	"large-reply-log": {"sizes, not times.* COMMANDLOG GET 128 slow"},
	"memtier-table":   {`memtier_benchmark.* --json-out-file.* preset = "memtier"`, "!cluster nodes"},
}

func TestSingleFiles(t *testing.T) {
	files, _ := filepath.Glob("../testdata/single/*.txt")
	if tests := len(singleFiles) + len(refusedFiles); len(files) != tests {
		t.Errorf("%d files for %d tests", len(files), tests)
	}
	for name, tt := range singleFiles {
		t.Run(name, func(t *testing.T) {
			if slices.Contains(busyFiles, name) {
				tt.calibrate = tier.Pick(t, false, true)
			}
			im, err := importText(t, dumps.ReadFile(t, "../testdata/single/"+name+".txt"), tt.calibrate)
			if err != nil {
				t.Fatal(err)
			}
			if tt.calibrate {
				im.wantFit()
			}
			tt.check(im)
		})
	}
	for name, patterns := range refusedFiles {
		t.Run(name, func(t *testing.T) {
			_, err := importText(t, dumps.ReadFile(t, "../testdata/single/"+name+".txt"), false)
			if err == nil {
				t.Fatal("got no error")
			}
			dumps.WantMatches(t, err.Error(), patterns...)
		})
	}
}

// rate returns the operations per second of the scenario.
func (im *imported) rate() (all float64) {
	for _, w := range im.settings.Workloads {
		all += w.Rate
	}
	return all
}

// share returns the share of the scenario's operations that send the named command.
func (im *imported) share(command string) (share float64) {
	for _, w := range im.settings.Workloads {
		for _, part := range w.Mix {
			if part.Command == command {
				share += part.Share * w.Rate / im.rate()
			}
		}
	}
	return share
}

func (im *imported) want(what string, got, want any) {
	im.t.Helper()
	if !reflect.DeepEqual(got, want) {
		im.t.Errorf("%s: got %#v, want %#v", what, got, want)
	}
}

func (im *imported) wantBetween(what string, got, low, high float64) {
	im.t.Helper()
	if !(low <= got && got <= high) {
		im.t.Errorf("%s: got %v, want %v to %v", what, got, low, high)
	}
}

// wantNear allows for the rounding of the scenario's numbers.
func (im *imported) wantNear(what string, got, want float64) {
	im.t.Helper()
	im.wantBetween(what, got, 0.998*want, 1.002*want)
}

// wantTime checks the execution time that the scenario gives to a built-in command, in microseconds.
func (im *imported) wantTime(command string, usec float64) {
	im.t.Helper()
	c, _ := wire.ParseCommand(command)
	got, _ := im.settings.Node.Costs.TimeOf(c)
	im.wantNear("time of "+command, 1e6*got.Mean().Seconds(), usec)
}

// wantBasis checks how well an input is known. The optional inputs are listed only if they are not measured.
func (im *imported) wantBasis(input string, want importer.Basis) {
	im.t.Helper()
	got := importer.Measured
	for _, a := range im.Inputs() {
		if a.Input == input {
			got = a.Basis
		}
	}
	im.want("basis of "+input, got.String(), want.String())
}

// wantFit checks that the costs are measured, and that the simulation reproduces the measurements.
func (im *imported) wantFit() {
	im.t.Helper()
	im.want("costs are fitted", im.CostsFitted && !im.IsLoadGuessed() && len(im.Fit) > 0, true)
	im.want("differences", im.Differences, []string(nil))
	for _, n := range im.Fit {
		isMeasured := n.CPU+n.Ops > 0
		if isMeasured && max(math.Abs(n.SimulatedCPU/n.CPU-1), math.Abs(n.SimulatedOps/n.Ops-1)) > 0.2 {
			im.t.Errorf("the simulation is more than 20%% off: %+v", n)
		}
	}
	im.wantText(fits)
}

// wantDiagnostics checks that a rule has one diagnostic for each pattern, in that order.
func (im *imported) wantDiagnostics(name result.Rule, patterns ...string) {
	im.t.Helper()
	all := slices.DeleteFunc(im.Diagnostics(), func(d result.Diagnostic) bool { return d.Rule != name })
	if len(all) != len(patterns) {
		im.t.Fatalf("%s has the diagnostics %+v, want %d", name, all, len(patterns))
	}
	for i, d := range all {
		dumps.WantMatches(im.t, d.Message, patterns[i])
	}
}

func (im *imported) wantText(patterns ...string) {
	im.t.Helper()
	dumps.WantMatches(im.t, im.text(), patterns...)
}
