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

	"hotslot/internal/serve"
	"hotslot/internal/serve/servetest"
	"hotslot/internal/testutil/realserver"
	"hotslot/internal/testutil/tier"
	"hotslot/result"
)

// A player works on a drill with a real client. It knows only what the client and the menu show.
type player struct {
	*servetest.Cluster
	t     *testing.T
	drill *Drill
	cli   string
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
	return &player{Cluster: servetest.Start(t, session, s, 0), t: t, drill: d}
}

func (p *player) run(node int, format string, args ...any) string {
	p.t.Helper()
	out := p.Expect(p.cli, node, fmt.Sprintf(format, args...), "")
	if strings.HasPrefix(out, "ERR") {
		p.t.Fatalf("%s: %s", format, out)
	}
	return out
}

// highest returns the primary with the highest number after a prefix in its reply to a command.
func (p *player) highest(command, prefix string) int {
	var values []float64
	for node := range 3 {
		m := append(regexp.MustCompile(prefix+`([\d.]+)`).FindStringSubmatch(p.run(node, "%s", command)), "", "")
		x, _ := strconv.ParseFloat(m[1], 64)
		values = append(values, x)
	}
	return slices.Index(values, slices.Max(values))
}

func (p *player) busiest() int { return p.highest("info stats", "instantaneous_ops_per_sec:") }

// hotSlot returns the slot with the given rank on a node, counting from 0.
func (p *player) hotSlot(node, rank int) string {
	return strings.Fields(p.run(node, "cluster slot-stats orderby cpu-usec limit 5"))[9*rank]
}

func (p *player) moveSlot(slot string, from, to int) {
	source, target := p.run(from, "cluster myid"), p.run(to, "cluster myid")
	p.run(to, "cluster setslot %s importing %s", slot, source)
	p.run(from, "cluster setslot %s migrating %s", slot, target)
	p.run(from, `migrate 127.0.0.1 %s "" 0 5000 keys %s`,
		p.Port(to), p.run(from, "cluster getkeysinslot %s 5000", slot))
	p.run(to, "cluster setslot %s node %s", slot, target)
	p.run(from, "cluster setslot %s node %s", slot, target)
}

func (p *player) moveHottestSlot() {
	node := p.busiest()
	p.moveSlot(p.hotSlot(node, 0), node, (node+1)%3)
}

// found checks that the debrief names what the player has found.
func (p *player) found(pattern, output string) {
	p.t.Helper()
	if m := regexp.MustCompile(pattern).FindStringSubmatch(output); m == nil || !strings.Contains(p.drill.Cause, m[1]) {
		p.t.Fatalf("%s matches %q, which is not part of the cause:\n%s\n%.1000s", pattern, m, p.drill.Cause, output)
	}
}

func (p *player) foundTag(node int) {
	p.found(`(\{\w+\})`, p.run(node, "cluster getkeysinslot %s 20", p.hotSlot(node, 0)))
}

// expect waits for things to settle, and checks whether the drill counts as solved.
func (p *player) expect(solved bool, after string) {
	p.t.Helper()
	p.Observe(1)
	seconds := p.Observe(1)
	if solved {
		seconds = append(seconds, p.Observe(RecoverySeconds-1)...)
	}
	if slices.ContainsFunc(seconds, func(s serve.Status) bool { return p.drill.MeetsSLO(s) != solved }) {
		p.t.Fatalf("after %s, meeting the SLO should be %v: %v", after, solved, seconds)
	}
}

// solutions holds, for each drill, the investigation, a plausible wrong fix with redis-cli, and the right fix,
// which is either the start of a menu entry or a function. All other menu entries must fail.
var solutions = map[string]struct {
	investigate, wrong, right func(*player)
	menu                      string
}{
	"hot-counter": {
		menu:  "Split each counter into 16 keys in different",
		wrong: (*player).moveHottestSlot,
		investigate: func(p *player) {
			node := p.busiest()
			p.run(node, "config set maxmemory-policy allkeys-lfu")
			p.Observe(1)
			p.found(`hot key found with counter: \d+\s+keyname: "?([\w:]+)`, p.run(node, "--hotkeys"))
		},
	},
	"hash-tag": {menu: "Make the user ID", wrong: (*player).moveHottestSlot, investigate: func(p *player) {
		p.foundTag(p.busiest())
	}},
	"warm-slots": {
		investigate: func(p *player) { p.foundTag(p.busiest()) },
		wrong:       func(p *player) { p.run(0, "--cluster rebalance 127.0.0.1:%s", p.Port(0)) },
		right: func(p *player) {
			node := p.busiest()
			p.moveSlot(p.hotSlot(node, 0), node, (node+1)%3)
			p.moveSlot(p.hotSlot(node, 0), node, (node+2)%3)
		},
	},
	"big-key": {menu: "Read single settings",
		investigate: func(p *player) {
			node := p.highest("slowlog len", "")
			p.found(`hgetall\s+(\S+)`, p.run(node, "slowlog get 1"))
			p.found(`Biggest +hash found ['"]+([\w:]+)`, p.run(node, "--bigkeys"))
		},
		wrong: func(p *player) { p.run(3+p.highest("slowlog len", ""), "cluster failover") },
	},
	"batch-burst": {menu: "Make the background job spread", wrong: (*player).moveHottestSlot,
		investigate: func(p *player) { p.foundTag(p.highest("info commandstats", "cmdstat_set:calls=")) }},
	"interrupted-reshard": {
		investigate: func(p *player) {
			out, ok := p.CLI(p.cli, 0, "--cluster check 127.0.0.1:"+p.Port(0))
			if ok || !strings.Contains(out, "slots are open") {
				p.t.Fatalf("--cluster check finds no open slot:\n%s", out)
			}
		},
		wrong: func(p *player) {
			for node := range 3 {
				for _, m := range regexp.MustCompile(`\[(\d+)-[<>]`).
					FindAllStringSubmatch(p.run(node, "cluster nodes"), 1) {
					p.run(node, "cluster setslot %s stable", m[1])
				}
			}
		},
		right: func(p *player) { p.run(0, "--cluster fix 127.0.0.1:%s --cluster-yes", p.Port(0)) },
	},
}

// Each variant of each drill is played with one of the real clients. The first variant also gets the wrong fixes.
func TestSolve(t *testing.T) {
	tier.Slow(t)
	programs := realserver.Programs(t)
	for _, name := range Names(Builtin()) {
		for seed := range uint64(3) {
			t.Run(fmt.Sprint(name, "/", seed), func(t *testing.T) {
				t.Parallel()
				s := solutions[name]
				start := func() *player {
					p := play(t, name, seed)
					p.cli = programs[int(seed)%len(programs)].CLI
					p.expect(false, "nothing")
					return p
				}
				p := start()
				for i, c := range p.drill.Changes {
					if seed == 0 && (s.menu == "" || !strings.HasPrefix(c.Text, s.menu)) {
						p.drill.Deploy(p.Server, i)
						p.expect(false, c.Text)
					}
				}
				if seed == 0 {
					p.Stop()
					p = start()
					s.wrong(p)
					p.expect(false, "the wrong fix")
					p.Stop()
					p = start()
				}
				s.investigate(p)
				if s.right != nil {
					s.right(p)
				} else {
					p.drill.Deploy(p.Server, slices.IndexFunc(p.drill.Changes, func(c Change) bool {
						return strings.HasPrefix(c.Text, s.menu)
					}))
				}
				p.expect(true, "the right fix")
				if p.Stop(); seed == 0 && (name == "big-key" || name == "interrupted-reshard") {
					checkReplay(t, p.Log.Bytes())
				}
			})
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
