package drill

import (
	"bytes"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/gomodule/redigo/redis"

	"hotslot/internal/scenario"
	"hotslot/internal/teach/serve"
	"hotslot/internal/testutil/realserver"
	"hotslot/internal/testutil/servetest"
	"hotslot/internal/testutil/tier"
	"hotslot/result"
	"hotslot/sim/slots"
)

// A player works on a drill with a real client. It knows only what the client and the game show.
type player struct {
	*servetest.Cluster
	t    *testing.T
	game *Game
	cli  string

	screen bytes.Buffer
	isOver bool   // the game has asked to stop
	target string // the key, tag or slot that the player has found
}

func play(t *testing.T, name string, seed uint64) *player {
	d, err := Load(Builtin(), name, seed)
	if err != nil {
		t.Fatal(err)
	}
	session := &serve.Session{File: name + ".toml"}
	session.Options.Seed = &seed
	s, err := d.Prepare(session)
	if err != nil {
		t.Fatal(err)
	}
	p := &player{Cluster: servetest.Start(t, session, s, 0), t: t}
	p.game = &Game{Drill: d, Server: p.Server, Out: &p.screen, Stop: func() { p.isOver = true }}
	return p
}

// playWithCLI is like play, and gives each variant another of the real clients.
func playWithCLI(t *testing.T, name string, seed uint64) *player {
	programs := realserver.Programs(t)
	p := play(t, name, seed)
	p.cli = programs[int(seed)%len(programs)].CLI
	p.expectMissed("nothing")
	return p
}

// wait lets some seconds pass, unless the game ends first, and returns the last one.
func (p *player) wait(seconds int) (last serve.Status) {
	for ; seconds > 0 && !p.isOver; seconds-- {
		last = p.Observe(1)[0]
		p.game.OnSecond(last)
	}
	return last
}

// expectMissed waits for things to settle, and checks that the SLO is not met.
func (p *player) expectMissed(after string) {
	p.t.Helper()
	if s := p.wait(2); p.game.MeetsSLO(s) {
		p.t.Fatalf("the SLO is met after %s: %v", after, s)
	}
}

// expectResult gives the game time to end, and checks that the screen then matches a pattern.
func (p *player) expectResult(pattern string) {
	p.t.Helper()
	p.wait(RecoverySeconds + 2)
	p.Stop()
	p.game.Debrief("")
	if !regexp.MustCompile(pattern).Match(p.screen.Bytes()) {
		p.t.Fatalf("the screen does not match %s:\n%s", pattern, &p.screen)
	}
}

func (p *player) run(node int, format string, args ...any) string {
	p.t.Helper()
	out := p.Expect(p.cli, node, fmt.Sprintf(format, args...), "")
	if strings.HasPrefix(out, "ERR") {
		p.t.Fatalf("%s: %s", format, out)
	}
	return out
}

// outlier returns the primary for which measure is highest. A signal is clear only if that is at least
// three times as high as for the others.
func (p *player) outlier(measure func(node int) float64) int {
	p.t.Helper()
	values := []float64{measure(0), measure(1), measure(2)}
	if sorted := slices.Sorted(slices.Values(values)); sorted[2] <= 3*sorted[1] {
		p.t.Fatalf("no primary stands out: %v", values)
	}
	return slices.Index(values, slices.Max(values))
}

// highest returns the outlier of the number that follows a prefix in the reply to a command.
func (p *player) highest(command, prefix string) int {
	p.t.Helper()
	return p.outlier(func(node int) float64 {
		m := append(regexp.MustCompile(prefix+`([\d.]+)`).FindStringSubmatch(p.run(node, "%s", command)), "", "")
		x, _ := strconv.ParseFloat(m[1], 64)
		return x
	})
}

func (p *player) busiest() int { return p.highest("info stats", "instantaneous_ops_per_sec:") }

// maxLatency is like redis-cli --latency for over a second, but on the simulated clock. It returns microseconds.
func (p *player) maxLatency(node int) (longest float64) {
	conn, err := redis.Dial("tcp", p.Addresses()[node])
	if err != nil {
		p.t.Fatal(err)
	}
	defer conn.Close()
	now := func() float64 {
		parts, err := redis.Float64s(conn.Do("time"))
		if err != nil {
			p.t.Fatal(err)
		}
		return 1e6*parts[0] + parts[1]
	}
	const pause = 10 * time.Millisecond
	for start, last := now(), 0.0; last < start+1.1e6; {
		before := now()
		p.Skip(pause)
		last = now()
		longest = max(longest, last-before-float64(pause.Microseconds()))
	}
	return longest
}

// worstSpike follows the instructions of LATENCY DOCTOR, and returns the longest slow command that it then reports,
// in milliseconds.
func (p *player) worstSpike(node int) (millis float64) {
	p.run(node, "%s", regexp.MustCompile(`CONFIG SET \S+ \d+`).FindString(p.run(node, "latency doctor")))
	p.Skip(1100 * time.Millisecond)
	if m := regexp.MustCompile(`command: .* worst took (\d+) ms`).
		FindStringSubmatch(p.run(node, "latency doctor")); m != nil {
		millis, _ = strconv.ParseFloat(m[1], 64)
	}
	return millis
}

// expectNoSpike checks the debrief's claim that LATENCY DOCTOR finds nothing on the node that has the problem.
func (p *player) expectNoSpike(node int) {
	if millis := p.worstSpike(node); millis > 0 || !strings.Contains(p.game.Cause, "LATENCY DOCTOR") {
		p.t.Errorf("LATENCY DOCTOR reports a spike of %.0f ms, and the debrief says:\n%s", millis, p.game.Cause)
	}
}

// hotSlots turns on a node's slot statistics, and returns its five hottest slots.
func (p *player) hotSlots(node int) (hottest []string) {
	p.run(node, "config set cluster-slot-stats-enabled yes")
	p.Skip(time.Second)
	for entry := range slices.Chunk(strings.Fields(p.run(node, "cluster slot-stats orderby cpu-usec limit 5")), 9) {
		hottest = append(hottest, entry[0])
	}
	return hottest
}

// shell runs the line of the shortest path that contains a word, while simulated time passes. The placeholders are
// pairs of names and values.
func (p *player) shell(word string, placeholders ...string) string {
	p.t.Helper()
	lines := commandLines(p.game.ShortestPath)
	line := lines[slices.IndexFunc(lines, func(line string) bool { return strings.Contains(line, word) })]
	defer repeatUntilStopped(func() { p.Skip(5 * time.Millisecond) })()
	return runShell(p.t, p.cli, line, placeholders...)
}

// beginMove opens a slot for a migration, and returns the names of its keys.
func (p *player) beginMove(slot string, from, to int) (keys string) {
	p.run(to, "cluster setslot %s importing %s", slot, p.run(from, "cluster myid"))
	p.run(from, "cluster setslot %s migrating %s", slot, p.run(to, "cluster myid"))
	return strings.Join(strings.Fields(p.run(from, "cluster getkeysinslot %s 5000", slot)), " ")
}

func (p *player) migrate(from, to int, options, keys string) {
	p.run(from, `migrate 127.0.0.1 %s "" 0 5000 %s keys %s`, p.Port(to), options, keys)
}

func (p *player) moveSlot(slot string, from, to int) {
	p.migrate(from, to, "", p.beginMove(slot, from, to))
	target := p.run(to, "cluster myid")
	p.run(to, "cluster setslot %s node %s", slot, target)
	p.run(from, "cluster setslot %s node %s", slot, target)
}

func (p *player) moveHottestSlot() {
	node := p.busiest()
	p.moveSlot(p.hotSlots(node)[0], node, (node+1)%3)
}

// found checks that the debrief names what the player has found, and makes that the target.
func (p *player) found(pattern, output string) {
	p.t.Helper()
	m := regexp.MustCompile(pattern).FindStringSubmatch(output)
	if m == nil || !strings.Contains(p.game.Cause, m[1]) {
		p.t.Fatalf("%s matches %q, which is not part of the cause:\n%s\n%.1000s", pattern, m, p.game.Cause, output)
	}
	p.target = m[1]
}

const tagPattern = `(\{\w+\})`

// findHotTag follows both ways to a hot slot: the one for Redis 7, and slot statistics.
func (p *player) findHotTag() {
	node := p.busiest()
	p.found(tagPattern, p.shell("monitor", "PORT", p.Port(node)))
	p.found(tagPattern, p.run(node, "cluster getkeysinslot %s 20", p.hotSlots(node)[0]))
}

// openSlot returns the slot that is being migrated, with its source and its target.
func (p *player) openSlot() (slot string, source, target int) {
	for node := range 3 {
		if m := regexp.MustCompile(`\[(\d+)-([<>])`).FindStringSubmatch(p.run(node, "cluster nodes")); m == nil {
			continue
		} else if slot = m[1]; m[2] == ">" {
			source = node
		} else {
			target = node
		}
	}
	return slot, source, target
}

func deploy(entry string) func(*player) {
	return func(p *player) { p.game.Enter(entry + " " + p.target) }
}

// solutions holds, for each drill, the investigation that its hints describe, a plausible wrong fix with redis-cli,
// and the right fix.
var solutions = map[string]struct{ investigate, wrong, right func(*player) }{
	"hot-counter": {
		investigate: func(p *player) {
			node := p.busiest()
			p.expectNoSpike(node)
			p.Expect(p.cli, node, "info commandstats", "cmdstat_incr")
			p.Expect(p.cli, node, "config get maxmemory-policy", "noeviction")
			p.run(node, "config set maxmemory-policy volatile-lfu")
			p.Skip(time.Second)
			p.found(`hot key found with counter: \d+\s+keyname: "?([\w:]+)`, p.run(node, "--hotkeys"))
			p.Expect(p.cli, node, "object encoding "+p.target, "int")
		},
		wrong: (*player).moveHottestSlot,
		right: deploy("split"),
	},
	"hash-tag": {investigate: (*player).findHotTag, wrong: (*player).moveHottestSlot, right: deploy("tag-per-user")},
	"warm-slots": {
		investigate: (*player).findHotTag,
		wrong:       func(p *player) { p.run(0, "--cluster rebalance 127.0.0.1:%s", p.Port(0)) },
		right: func(p *player) {
			node := p.busiest()
			warm := p.hotSlots(node)
			p.moveSlot(warm[0], node, (node+1)%3)
			p.moveSlot(warm[1], node, (node+2)%3)
		},
	},
	"big-key": {
		investigate: func(p *player) {
			node := p.highest("slowlog len", "")
			if p.outlier(p.worstSpike) != node {
				p.t.Error("LATENCY DOCTOR and SLOWLOG disagree about the node")
			}
			p.found(`hgetall\s+(\S+)`, p.run(node, "slowlog get 1"))
			p.found(`Biggest +hash found ['"]+([\w:]+)`, p.run(node, "--bigkeys"))
			p.Expect(p.cli, node, "object encoding "+p.target, "hashtable")
		},
		wrong: func(p *player) { p.run(3+p.highest("slowlog len", ""), "cluster failover") },
		right: deploy("read-fields"),
	},
	"batch-burst": {
		investigate: func(p *player) {
			node := p.outlier(p.maxLatency)
			if micros := p.maxLatency(node); micros < 50_000 {
				p.t.Errorf("the burst delays a command by only %.0f µs", micros)
			}
			p.expectNoSpike(node)
			counts := p.shell("client list", "PORT", p.Port(node))
			job := regexp.MustCompile(`\b\d{3,} addr=(\S+)`).FindAllStringSubmatch(counts, -1)
			if len(job) != 1 {
				p.t.Fatalf("no address stands out:\n%s", counts)
			}
			p.found(tagPattern, p.shell("monitor", "PORT", p.Port(node), "HOST", job[0][1]))
		},
		wrong: func(p *player) {
			node := p.highest("info clients", "connected_clients:")
			p.moveSlot(p.hotSlots(node)[0], node, (node+1)%3)
		},
		right: deploy("pace"),
	},
	"interrupted-reshard": {
		investigate: func(p *player) {
			p.highest("info errorstats", "errorstat_ASK:count=")
			out, ok := p.CLI(p.cli, 0, "--cluster check 127.0.0.1:"+p.Port(0))
			if ok || !strings.Contains(out, "slots are open") {
				p.t.Fatalf("--cluster check finds no open slot:\n%s", out)
			}
		},
		wrong: func(p *player) {
			slot, source, target := p.openSlot()
			p.run(source, "cluster setslot %s stable", slot)
			p.run(target, "cluster setslot %s stable", slot)
		},
		right: func(p *player) { p.run(0, "--cluster fix 127.0.0.1:%s --cluster-yes", p.Port(0)) },
	},
}

// Each variant of each drill is played with one of the real clients. The first variant also gets the wrong fix.
func TestSolve(t *testing.T) {
	tier.Slow(t)
	for _, name := range Names(Builtin()) {
		for seed := range uint64(3) {
			t.Run(fmt.Sprint(name, "/", seed), func(t *testing.T) {
				t.Parallel()
				s := solutions[name]
				if seed == 0 {
					p := playWithCLI(t, name, seed)
					s.wrong(p)
					p.expectMissed("the wrong fix")
					p.Stop()
				}
				p := playWithCLI(t, name, seed)
				s.investigate(p)
				s.right(p)
				p.expectResult(`\nSOLVED after .* 0 wrong deployments`)
				if seed == 0 && (name == "big-key" || name == "interrupted-reshard") {
					checkReplay(t, p.Log.Bytes())
				}
			})
		}
	}
}

// These shortcuts cost data, and all but the takeover bring latency and errors back within the SLO.
func TestDestructiveShortcuts(t *testing.T) {
	tier.Slow(t)
	const lost = `\nSLO met, but NOT SOLVED .*\n`
	for name, tt := range map[string]struct {
		drill    string
		shortcut func(*player)
		want     string
	}{
		"take a slot without MIGRATE": {"warm-slots", func(p *player) {
			source := p.busiest()
			for i, slot := range p.hotSlots(source)[:2] {
				target := (source + 1 + i) % 3
				p.run(target, "cluster setslot %s importing %s", slot, p.run(source, "cluster myid"))
				p.run(target, "cluster setslot %s node %s", slot, p.run(target, "cluster myid"))
			}
		}, lost + "You lost 100 keys"},
		"reassign a slot with ADDSLOTS": {"warm-slots", func(p *player) {
			source := p.busiest()
			for i, slot := range p.hotSlots(source)[:2] {
				for node := range 6 {
					p.run(node, "cluster delslots %s", slot)
				}
				p.run((source+1+i)%3, "cluster addslots %s", slot)
			}
			p.wait(8) // for the heartbeats
		}, `(?s)keys on the wrong node.*\nNOT SOLVED`},
		"delete stranded keys": {"interrupted-reshard", func(p *player) {
			slot, source, target := p.openSlot()
			p.run(source, "cluster setslot %s stable", slot)
			runShell(p.t, p.cli, `redis-cli -p PORT cluster getkeysinslot SLOT 2000 |
				while read key; do echo asking; echo "del $key"; done | redis-cli -p PORT`,
				"PORT", p.Port(target), "SLOT", slot)
			p.run(target, "cluster setslot %s stable", slot)
		}, lost + `You deleted or overwrote \d{3} keys`},
		"take over without waiting for replication": {"hot-counter", func(p *player) {
			p.run(3+p.busiest(), "cluster failover takeover")
		}, `\nNOT SOLVED .*\nYou lost acknowledged writes to`},
		"delete the big key": {"big-key", func(p *player) { p.run(0, "-c unlink geo:regions geo:regions") },
			lost + "You deleted or overwrote 1 key "},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := playWithCLI(t, tt.drill, 0)
			tt.shortcut(p)
			p.expectResult(tt.want)
		})
	}
}

// MIGRATE COPY leaves a second copy of each key, which falls behind. Only keeping that copy loses data.
func TestSecondCopies(t *testing.T) {
	tier.Slow(t)
	const solved = `\nSOLVED after`
	for name, tt := range map[string]struct {
		resolve func(p *player, source, target int, keys string)
		want    string
	}{
		"replace the originals": {func(p *player, source, target int, keys string) {
			p.migrate(target, source, "replace", keys)
		}, `\nSLO met, but NOT SOLVED .*\nYou lost acknowledged writes to 50 keys`},
		"replace the copies": {func(p *player, source, target int, keys string) {
			p.migrate(source, target, "replace", keys)
			for _, node := range []int{target, source} {
				p.run(node, "cluster setslot %d node %s", slots.Of(keys), p.run(target, "cluster myid"))
			}
		}, solved},
		"delete the copies": {func(p *player, _, target int, keys string) {
			runShell(p.t, p.cli, "(echo asking; echo del KEYS) | redis-cli -p PORT",
				"KEYS", keys, "PORT", p.Port(target))
		}, solved},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := playWithCLI(t, "warm-slots", 0)
			source := p.busiest()
			target, warm := (source+1)%3, p.hotSlots(source)
			keys := p.beginMove(warm[0], source, target)
			p.migrate(source, target, "copy", keys)
			p.wait(1)
			tt.resolve(p, source, target, keys)
			p.moveSlot(warm[1], source, target)
			p.moveSlot(warm[2], source, (source+2)%3)
			p.expectResult(tt.want)
		})
	}
}

// A loss counts even if the player gives up before the next status line.
func TestLossBeforeQuitting(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	p := playWithCLI(t, "big-key", 0)
	p.run(0, "-c del product:1")
	p.game.Enter("quit")
	p.expectResult(`\nNOT SOLVED .*\nYou deleted or overwrote 1 key `)
}

func TestOverwriteBigKey(t *testing.T) {
	t.Parallel()
	p := playWithCLI(t, "big-key", 0)
	p.Expect(p.cli, 0, "-c incr geo:regions", "WRONGTYPE")
	p.Expect(p.cli, 0, "-c set geo:regions abc", "OK")
	p.Expect(p.cli, 0, "-c type geo:regions", "string")
	p.Expect(p.cli, 0, "-c hlen geo:regions", "WRONGTYPE")
	if got := p.run(0, "-c strlen geo:regions"); got != "3" {
		t.Errorf("the length is %s, want 3", got)
	}
	p.expectResult(`NOT SOLVED .*\nYou deleted or overwrote 1 key `)
}

func TestTyposAreNotDeployed(t *testing.T) {
	t.Parallel()
	p := play(t, "big-key", 0)
	for _, target := range []string{"geo:region", "16384", "-1", "product:1", "geo:regions"} {
		p.game.Enter("read-fields " + target)
	}
	p.expectResult(`(?s)(Nothing was deployed.*){3}\nSOLVED after .* 1 wrong deployment\.` +
		`.* read-fields product:1 \(wrong deployment\)\n\S+  read-fields geo:regions\n`)
}

func TestIsolateBigKey(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	p := playWithCLI(t, "big-key", 0)
	p.game.Enter("add-primary")
	p.wait(6) // All nodes have to learn of it.
	p.moveSlot(p.run(0, "cluster keyslot geo:regions"), p.highest("slowlog len", ""), 6)
	p.expectResult(`\nSOLVED after .* 0 wrong deployments`)
}

// Without a diagnosis, no entry of the menu has an effect. With the right target, only the right entry works,
// and finding it by trying the others does not count.
func TestGuessing(t *testing.T) {
	for _, name := range tier.Pick(t, []string{"big-key"}, Names(Builtin())) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := play(t, name, 0)
			for i, entry := range Menu {
				for _, line := range []string{
					strconv.Itoa(i + 1), entry.Name, entry.Name + " product:1",
					fmt.Sprint(entry.Name, " ", slots.Of("product:2")),
				} {
					p.game.Enter(line)
				}
			}
			p.expectMissed("the whole menu")
			var fix Change
			for _, c := range p.game.Changes {
				if c.Right && c.Target != "" {
					fix = c
				} else {
					p.game.Enter(c.Do + " " + c.Target)
					p.expectMissed(c.Do)
				}
			}
			if fix.Target == "" { // The fix is not on the menu.
				p.expectResult(`\nNOT SOLVED`)
				return
			}
			p.game.Enter(fmt.Sprint(fix.Do, " ", slots.Of(fix.Target)))
			p.expectResult(`\nSLO met, but NOT SOLVED .* \d\d wrong deployments.\nYou tried changes`)
		})
	}
}

func TestAddPrimary(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	p := playWithCLI(t, "warm-slots", 0)
	p.game.Enter("add-primary")
	p.wait(6) // All nodes have to learn of it.
	p.expectMissed("adding a primary")
	node := p.busiest()
	for _, slot := range p.hotSlots(node)[:2] {
		p.moveSlot(slot, node, 6)
	}
	p.game.Enter("add-primary") // This must not restart the node.
	p.Expect(p.cli, 6, "dbsize", "10")
	p.expectResult(`\nSOLVED after .* 0 wrong deployments`)
	checkReplay(t, p.Log.Bytes())
}

// A drill starts with the same keys as its scenario has without the workloads of its changes.
func TestUndeployedKeysDoNotExist(t *testing.T) {
	tier.Slow(t)
	countKeys := func(c *servetest.Cluster) (keys int) {
		for _, address := range c.Addresses()[:3] {
			conn, err := redis.Dial("tcp", address)
			if err != nil {
				t.Fatal(err)
			}
			n, _ := redis.Int(conn.Do("dbsize"))
			keys += n
			conn.Close()
		}
		c.Stop()
		return keys
	}
	for _, name := range Names(Builtin()) {
		p := play(t, name, 0)
		session := &serve.Session{File: name + ".toml"}
		s, err := p.game.Prepare(session)
		if err != nil {
			t.Fatal(err)
		}
		settings := &s.Strategies[0].Settings
		settings.Workloads = slices.DeleteFunc(settings.Workloads, func(w scenario.Workload) bool {
			return slices.Contains(session.Gateway.Standby, w.Name)
		})
		if got, want := countKeys(p.Cluster), countKeys(servetest.Start(t, session, s, 0)); got != want || got == 0 {
			t.Errorf("%s starts with %d keys, want %d", name, got, want)
		}
	}
}

// checkReplay checks that two replays give the same bytes. Replay itself compares each with the session.
func checkReplay(t *testing.T, log []byte) {
	var results [2]bytes.Buffer
	for i := range results {
		r, err := serve.Replay(t.Context(), bytes.NewReader(log))
		if err == nil {
			err = result.Write(&results[i], r)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	if !bytes.Equal(results[0].Bytes(), results[1].Bytes()) || !strings.Contains(results[0].String(), "you: ") {
		t.Error("the replays differ, or their timeline lacks the user's actions")
	}
}

func TestLoadErrors(t *testing.T) {
	const sections = "## Page\np\n## Hints\n- h\n## Cause\nc\n## Shortest path\ns\n"
	for story, want := range map[string]string{
		sections:                                 "x.md: the file must start with settings",
		"+++\n+++\n" + sections:                  "the SLO is missing",
		"+++\np99 = '1ms'\np50 = 1\n+++\n":       "unknown setting p50",
		"+++\np99 = '1ms'\n+++\n## Page\np\n":    `"## Hints" is missing`,
		"+++\np99 = '1ms'\nvary.a = []\n+++\n":   "at least one replacement",
		"+++\np99 = '1ms'\nerror_rate = \n+++\n": "line 3",
	} {
		_, err := Load(fstest.MapFS{"x.md": {Data: []byte(story)}, "x.toml": {}}, "x", 1)
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %q", story, err, want)
		}
	}
}
