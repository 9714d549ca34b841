package integration

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	"hotslot/internal/rule"
	"hotslot/internal/testutil/tier"
	"hotslot/result"
)

// An addressTrial is a run of real servers and clients by the harness in dev/realbench/addresses.
type addressTrial struct {
	Name    string `json:"trial"` // CASE.SERVER.NUMBER
	Case    string
	Seconds float64
	Events  [][2]any // the time, and what the harness did
	Served  [][2]any // the time, and a 1 for each shard that serves from then on
	Final   []struct{ Link string }
	Clients map[string]struct {
		Outage    float64
		Recovered bool
	}
}

// readAddressTrials returns the trials, except those with reused addresses, new node IDs or no cluster-announce-ip.
func readAddressTrials(t *testing.T) []addressTrial {
	return slices.DeleteFunc(readTrials[addressTrial](t, "addresses.jsonl"), func(trial addressTrial) bool {
		return slices.Contains([]string{"swap", "primary-blank", "primary-unannounced"}, trial.Case)
	})
}

// readTrials decodes each line of a file in testdata.
func readTrials[T any](t *testing.T, file string) (trials []T) {
	data, err := os.ReadFile("testdata/" + file)
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(data)) {
		var trial T
		if err := json.Unmarshal([]byte(line), &trial); err != nil {
			t.Fatal(err)
		}
		trials = append(trials, trial)
	}
	return trials
}

func (trial *addressTrial) server() string { return strings.Split(trial.Name, ".")[1] }

// scenario returns a file that repeats the trial's events at their recorded times, 6 s after the clients have started.
// Like the harness, it writes to one slot of each shard.
func (trial *addressTrial) scenario() string {
	const start = 6
	version := map[string]string{"redis": "redis-7.0", "redis8": "redis-8.8", "valkey": "valkey-9.1"}[trial.server()]
	address := "new"
	if strings.HasSuffix(trial.Case, "-same") {
		address = "same"
	}
	text := fmt.Sprintf(`duration = "%.0fs"
warmup = "1s"
seeds = 5
cluster = { version = %q, primaries = 3, replicas = 1, node_timeout = "5s", restart_address = %q }
node.appendonly = true
client.processes = 1
workload.writes = { kind = "keys", keys = ["a", "b", "c"], rate = "25/s", mix.set = 1 }
`, trial.Seconds-2+start-1, version, address)
	pods := strings.NewReplacer("0", `"primary 0"`, "1", `"primary 1"`, "2", `"primary 2"`,
		"3", `"replica 0.0"`, "4", `"replica 1.0"`, "5", `"replica 2.0"`)
	for i, e := range trial.Events {
		at := e[0].(float64)
		var action string
		switch do, rest, _ := strings.Cut(e[1].(string), " "); do {
		case "stop": // It is followed by "stopped" and "started".
			at = trial.Events[i+1][0].(float64)
			action = fmt.Sprintf(`do = "kill", node = %s, for = "%.2fs"`,
				pods.Replace(rest), trial.Events[i+2][0].(float64)-at)
		case "failover":
			action = `do = "failover", node = ` + pods.Replace(strings.TrimPrefix(rest, "to "))
		case "meet":
			action = `do = "meet", node = "primary 0"`
		default:
			continue
		}
		text += fmt.Sprintf("event.e%d = { at = \"%.2fs\", %s }\n", i, start+at, action)
	}
	return text
}

// runSeeds returns the baseline's result for each of the first seeds.
func runSeeds(t *testing.T, text string, seeds int) (all []result.Strategy) {
	for seed := range uint64(seeds) {
		s := parse(t, text)
		s.Seed, s.Seeds = seed+1, 1
		all = append(all, run(t, s, Options{}).Strategies[0])
	}
	return all
}

// An endState is the state of the servers at the end of a trial.
type endState struct{ serves, hasUnlinkedReplica bool }

// Most runs of each case must end in a state in which a real trial of that case and server ended.
func TestServersWithNewAddresses(t *testing.T) {
	seen, examples := map[string][]endState{}, map[string]addressTrial{}
	for _, trial := range readAddressTrials(t) {
		serves := trial.Served[len(trial.Served)-1][1] == "111"
		unlinked := slices.ContainsFunc(trial.Final, func(n struct{ Link string }) bool { return n.Link == "down" })
		key := trial.Case + "." + trial.server()
		seen[key] = append(seen[key], endState{serves, serves && unlinked})
		if _, ok := examples[key]; !ok {
			examples[key] = trial
		}
	}
	keys := slices.Sorted(maps.Keys(seen))
	for _, key := range tier.Pick(t, []string{"all.redis", "one-survivor.redis8", "one-survivor.valkey"}, keys) {
		trial := examples[key]
		var got []endState
		matches := 0
		// This client finds the nodes as soon as they serve, like the one with which the harness watches them.
		const watcher = `client.seed_nodes = "name"
client.timeout = "100ms"
client.refresh_interval = "250ms"`
		for _, s := range runSeeds(t, trial.scenario()+watcher, 5) {
			unlinked := slices.ContainsFunc(s.Diagnostics, func(d result.Diagnostic) bool {
				return d.Rule == rule.LostPeers && len(d.Settings) > 0 && d.Settings[0].Path == "cluster.version"
			})
			got = append(got, endState{s.Accounting.Fault.Recovered, unlinked})
			if slices.Contains(seen[key], got[len(got)-1]) {
				matches++
			}
		}
		t.Logf("%s: %d of %d", key, matches, len(got))
		if 2*matches < len(got) {
			t.Errorf("%s: the runs end in %+v, and the real trials in %+v", key, got, seen[key])
		}
	}
}

// trialClients has the settings of the harness's clients.
var trialClients = map[string]string{
	"redis-py": `client.library = "redis-py@8.1"`,
	"ioredis":  `client.library = "ioredis@6.0"`,
	"go-redis": `client.library = "go-redis@9.23"`,
	"lettuce6": `client.library = "lettuce@6.8"`,
	"lettuce7": `client.library = "lettuce@7.7"`,
	"lettuce6-refresh": `client.library = "lettuce@6.8"
client.refresh_interval = "5s"
client.refresh_on = { MOVED = "0s", ASK = "0s", CONNECTION = "400ms" }`,
}

// scenarioOf returns the trial's scenario with the settings of one of its clients.
func (trial *addressTrial) scenarioOf(client string) string {
	library, seeds, _ := strings.Cut(client, "/")
	text := trial.scenario() + trialClients[library]
	if seeds == "name" {
		text += "\nclient.seed_nodes = \"name\""
	}
	return text
}

func totalOutage(f *result.Fault) (seconds float64) {
	for _, o := range f.Outages {
		seconds += o.ToS - o.FromS
	}
	return seconds
}

func outageClass(seconds float64, recovered bool) string {
	switch {
	case !recovered:
		return "not recovered"
	case seconds < 20:
		return "under 20 s"
	}
	return "longer"
}

// At least 85% of the simulated outages must be in a class that was seen for their case and library, and
// none may be under 15 s if every real one took over 45 s. Only after all-meet did the kind of seed nodes matter.
func TestClientsWithNewAddresses(t *testing.T) {
	trials := readAddressTrials(t)
	group := func(trial *addressTrial, client string) string {
		if trial.Case != "all-meet" {
			client, _, _ = strings.Cut(client, "/")
		}
		return trial.Case + " " + client
	}
	classes, shortest := map[string][]string{}, map[string]float64{}
	for _, trial := range trials {
		for client, real := range trial.Clients {
			key := group(&trial, client)
			if classes[key] == nil || real.Outage < shortest[key] {
				shortest[key] = real.Outage
			}
			classes[key] = append(classes[key], outageClass(real.Outage, real.Recovered))
		}
	}
	var right, total int
	for _, trial := range trials {
		if strings.HasSuffix(trial.Case, "-same") || tier.Pick(t, trial.Name != "primary-fast.redis.c1", false) {
			continue
		}
		for _, client := range slices.Sorted(maps.Keys(trial.Clients)) {
			key, outages := group(&trial, client), ""
			for _, s := range runSeeds(t, trial.scenarioOf(client), tier.Pick(t, 1, 5)) {
				f := s.Accounting.Fault
				seconds := totalOutage(f)
				outages += fmt.Sprintf(" %.0f", seconds)
				if !f.Recovered {
					outages += "+"
				}
				total++
				if slices.Contains(classes[key], outageClass(seconds, f.Recovered)) {
					right++
				} else {
					outages += "(miss)"
				}
				if f.Recovered && f.RecoveryS < 15 && shortest[key] > 45 {
					t.Errorf("%s, %s: the outage lasts %.1f s, and every real one at least %.0f s",
						trial.Name, client, f.RecoveryS, shortest[key])
				}
			}
			t.Logf("%s, %s: real %v, simulated%s", trial.Name, client, trial.Clients[client], outages)
		}
	}
	t.Logf("%d of %d outages are in a class that was seen", right, total)
	if 100*right < 85*total {
		t.Errorf("only %d of %d outages are in a class that was seen", right, total)
	}
}

// These trials were made after the model was finished. Do not fit it to them. Each simulated outage is compared with
// the one real outage of its client, and the score must not fall below the published one.
func TestHeldOutAddressTrials(t *testing.T) {
	published := tier.Pick(t, 19, 97)
	var right, total int
	seeds := tier.Pick(t, 1, 5)
	for _, trial := range readTrials[addressTrial](t, "addresses_held_out.jsonl") {
		for _, client := range slices.Sorted(maps.Keys(trial.Clients)) {
			real, outages := trial.Clients[client], ""
			for _, s := range runSeeds(t, trial.scenarioOf(client), seeds) {
				f := s.Accounting.Fault
				class := outageClass(totalOutage(f), f.Recovered)
				outages += fmt.Sprintf(" %.0f s (%s)", totalOutage(f), class)
				total++
				if class == outageClass(real.Outage, real.Recovered) {
					right++
				}
			}
			t.Logf("%s, %s: real %v, simulated%s", trial.Name, client, real, outages)
		}
	}
	t.Logf("%d of %d outages are in the class of the real one", right, total)
	if right < published {
		t.Errorf("only %d of %d outages are in the class of the real one, want %d", right, total, published)
	}
}

const restartBase = `slo = ["recovery_time < 2s"]
cluster.replicas = 1
cluster.node_timeout = "5s"
node.appendonly = true
client.processes = 1
workload.w = { kind = "keys", keys = "k:%d", count = 300, rate = "50/s", mix.set = 1 }
`

// The leading cause and the stated assumption of a run in which nodes stop.
func TestCausesOfRestarts(t *testing.T) {
	const base = restartBase + "duration = \"40s\"\n"
	const (
		renews = "cluster.restart_address = \"new\"\n"
		gone   = "event.e = { at = \"2s\", do = \"kill\", node = \"primary 0\" }\n"
		one    = "event.e = { at = \"2s\", do = \"kill\", node = \"primary 0\", for = \"2s\" }\n"
		all    = "event.e = { at = \"2s\", do = \"kill\", node = \"all\", for = \"2s\" }\n"
		roll   = "event.e = { at = \"2s\", do = \"rolling-restart\", downtime = \"2s\", pause = \"2s\" }\n"
		meet   = "event.m = { at = \"5s\", do = \"meet\", node = \"primary 0\" }\n"
		blip   = "event.b = { at = \"38s\", do = \"freeze\", node = \"primary of key k:1\", for = \"1ms\" }\n"
	)
	for _, c := range []struct {
		file    string
		cause   result.Rule
		address result.RestartAddress
	}{
		{one + `client.library = "go-redis"`, rule.NodeDown, result.SameAddress},
		{renews + one + `client.library = "go-redis"`, rule.OldAddress, result.NewAddress},
		{renews + one + `client.library = "ioredis"`, rule.OldAddress, result.NewAddress}, // No operation fails.
		{renews + all + `client.library = "go-redis"`, rule.LostPeers, result.NewAddress},
		{roll + `client.library = "lettuce@6.8"`, rule.StaleSlotMap, result.SameAddress},
		{roll + blip + `client.library = "lettuce@6.8"`, rule.StaleSlotMap, result.SameAddress},
		{renews + all + meet + `client.library = "go-redis"`, rule.OldAddress, result.NewAddress},
		{gone + `client.library = "lettuce@7.7"`, rule.NodeDown, result.SameAddress},
	} {
		s := runSeeds(t, base+c.file, 1)[0]
		if s.Cause().Rule != c.cause || s.Accounting.Fault.RestartAddress != c.address {
			t.Errorf("%s\ngot %s with address %q, want %s with %q", c.file, s.Cause().Rule,
				s.Accounting.Fault.RestartAddress, c.cause, c.address)
		}
	}
}

// A slow rollout replaces every address. Then a primary restarts, or the application does.
func TestSeedsAfterRollout(t *testing.T) {
	const base = restartBase + `duration = "260s"
cluster.restart_address = "new"
event.e = { at = "5s", do = "rolling-restart", downtime = "2s", pause = "20s" }
`
	lastOutage := func(file string) result.Outage {
		all := runSeeds(t, base+file, 1)[0].Accounting.Fault.Outages
		if len(all) == 0 || all[len(all)-1].ToS < 220 {
			return result.Outage{}
		}
		return all[len(all)-1]
	}
	const name = "\nclient.seed_nodes = \"name\""

	// Jedis 8.0.0 takes 12.04 s to reload the slot map with six silent seeds, and 0.04 s with a live one.
	const kill = `client.library = "jedis@8.0"
event.f = { at = "220s", do = "kill", node = "primary of key k:1", for = "2s" }`
	if o := lastOutage(kill); o.ToS-o.FromS < 12 || o.Ongoing {
		t.Errorf("with addresses, the outage is %+v, want one that ends after at least 12 s", o)
	}
	if o := lastOutage(kill + name); o.ToS-o.FromS > 10 {
		t.Errorf("with a name, the outage is %+v, want one under 10 s", o)
	}

	const deploy = `client.library = "ioredis@6.0"
event.f = { at = "220s", do = "crash-client", node = "clients" }`
	if o := lastOutage(deploy); !o.Ongoing {
		t.Errorf("with addresses, a restarted process has the outage %+v, want one without end", o)
	}
	if o := lastOutage(deploy + name); o.ToS > 0 {
		t.Errorf("with a name, a restarted process has the outage %+v, want none", o)
	}
}

// A replica that dials an old address protects nothing, in whichever seed that happens.
func TestUnlinkedReplicaIsNoProtection(t *testing.T) {
	s := run(t, parse(t, restartBase+`duration = "40s"
seeds = 4
cluster.restart_address = "new"
event.e = { at = "2s", do = "kill", node = "all", for = "2s" }
event.m = { at = "5s", do = "meet", node = "primary 0" }`), Options{}).Strategies[0]
	if s.Accounting.Fault.Unprotected == 0 {
		t.Error("every primary counts as protected")
	}
}

// Behind a proxy, it is the proxy that holds the slot map.
func TestOldAddressNamesProxySettings(t *testing.T) {
	s := runSeeds(t, restartBase+`duration = "30s"
cluster.restart_address = "new"
proxy.pods = 1
event.e = { at = "2s", do = "kill", node = "primary 0", for = "2s" }`, 1)[0]
	if c := s.Cause(); c.Rule != rule.OldAddress || c.Settings[0].Path != "proxy.refresh_interval" {
		t.Errorf("got %s with %+v, want old-address with proxy.refresh_interval", c.Rule, c.Settings)
	}
}
