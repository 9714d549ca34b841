package livecluster

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"hotslot/internal/run/experiment"
	"hotslot/internal/scenario"
	"hotslot/internal/testutil/tier"
	"hotslot/reports/page/figure"
)

// The key {c}:0 and its neighbors are in slot 7365, which B owns. The key n:1 is on A.
const testScenario = `
cluster    = { primaries = 3, replicas = 1, node_timeout = "2s", version = "valkey-9.0" }
client     = { timeout = "500ms" }
workload.n = { kind = "keys", keys = "n:%d", count = 10, rate = "10/s", mix = { get = 1 } }
workload.c = { kind = "keys", keys = "{c}:%d", count = 2, rate = "0/s" }
event.move = { at = "1s", do = "move-slots", node = "primary 2", slots = "7365", batch_size = 1 }
`

var testSpec = Spec{Faults: true, Migrate: "move",
	Send: []string{"GET {c}:0", "GET {c}:1", "MGET {c}:0 {c}:1", "INCR n:1", "INCR {c}:0"}}

const redis7 = "cluster.version=redis-7.2"

func newFigure(spec Spec, set ...string) (*Figure, error) {
	s, err := scenario.Parse(
		"a.toml",
		[]byte(testScenario),
		scenario.Options{Set: append(Settings().Strings(), set...)},
	)
	if err != nil {
		return nil, err
	}
	return New(s, &spec)
}

func mustFigure(tb testing.TB, set ...string) *Figure {
	tb.Helper()
	f, err := newFigure(testSpec, set...)
	if err != nil {
		tb.Fatal(err)
	}
	return f
}

func play(tb testing.TB, f *Figure, req Request) *figure.Clip {
	tb.Helper()
	clip, err := f.Play(&req)
	if err != nil {
		tb.Fatalf("%v: %v", req, err)
	}
	return clip
}

// script parses actions such as "1s kill A, 2s send GET n:1".
func script(s string) (actions []figure.Action) {
	for line := range strings.SplitSeq(s, ", ") {
		words := append(strings.SplitN(line, " ", 3), "")
		at, _ := time.ParseDuration(words[0])
		actions = append(actions, figure.Action{At: at, Do: words[1], On: words[2]})
	}
	return actions
}

func transcript(clip *figure.Clip) string {
	var b strings.Builder
	for _, n := range clip.Notes {
		fmt.Fprintf(&b, "%.3f [%s] %s\n", n.At.Seconds(), n.Kind, n.Text)
		for _, part := range n.Parts {
			fmt.Fprintln(&b, "-", part.Text)
		}
	}
	return b.String()
}

func TestNotes(t *testing.T) {
	const open = "1s migrate, 2s migrate" // One of the two keys has moved.
	for name, tt := range map[string]struct {
		actions   string
		want, not string // patterns for the transcript
		set       []string
	}{
		"failover": {"1s kill C",
			`\[pfail].*\[fail].*F wins with 2 votes.*\[recovery] The client reaches F`, "no-maj", nil},
		"replica": {"1s kill E", `\[fail]`, "election|promotion", nil},
		"shard":   {"1s kill A, 1.1s kill D", `\[fail].*A has no working replica`, "election", nil},
		"one at a time": {"1s kill A, 10s kill B",
			"D wins.*D votes for E.*E wins", "no-majority", nil},
		"no majority for FAIL": {"1s kill A, 1.1s isolate B", `\[no-majority] C`, `\[fail]|epoch`, nil},
		"majority restored":    {"1s kill A, 1.1s kill B, 9s restore B", "no-majority.*D wins", "E wins", nil},
		"isolated minority":    {"1s isolate A", "A cannot reach a majority", "no-majority", nil},
		"brief isolation":      {"1s isolate A, 1.5s restore A", `\[no-failover] A`, "pfail", nil},
		"late return":          {"1s isolate A, 9s restore A", `promotion.*\[demotion] A`, "no-failover|lost", nil},
		"both faults undone":   {"1s isolate A, 1.1s kill A, 1.2s restore A", `\[quick-restart] A`, "promotion", nil},
		"quick restart": {"1s kill A, 1.5s restore A",
			`without its data.*\[quick-restart] A.*\[empty-replica] D`, "no-failover|promotion", []string{redis7}},
		"quick restart with an AOF": {"1s kill A, 1.5s restore A",
			`from disk.*\[quick-restart] A`, "empty-replica", []string{redis7, "node.appendonly=true"}},
		"replica with nothing to lose": {"1s kill A, 1.1s kill D, 1.2s restore A, 1.3s restore D",
			"D cannot continue", "empty-replica", []string{redis7}},
		"restart after a failover": {"1s kill A, 9s restore A", `\[demotion] A`, "empty-replica|quick", nil},
		"no steady traffic": {"1s isolate A, 9s restore A, 20s send INCR n:1",
			`A replies MOVED.*D answers`, "recovery|client reload", []string{"workload.n.rate=0/s"}},
		"repeated clicks": {"1s kill A, 1.1s kill A, 1.2s restore A, 1.3s restore A",
			"restarts", "restarts(.|\n)*restarts", nil},
		"return to stale timers":    {"0.7s isolate A, 3.2s restore A", "", "no-majority", []string{redis7}},
		"return without a majority": {"1s kill A, 1.1s kill B, 9s restore B", "B answers again", "no-failover", nil},
		"second outage": {"1s kill A, 1.5s restore A, 2s kill A",
			`went away.\n(- 0\.\d.s to next|[^-]|$)`, "no-maj", nil},
		"early repair": {open + ", 3s kill C, 3.1s migrate, 3.2s restore C, 3.3s migrate",
			"left-open", `error(.|\n)*error|repair`, nil},
		"failure before any key": {"1s migrate, 2s kill B, 2.1s migrate, 2.2s restore B, 6s migrate",
			`before any key.*\[repair]`, "left-open|IMPORTING: F", nil},
		"target down at first": {"1s kill C, 1.1s migrate, 1.2s restore C, 5s migrate", "MIGRATING: B", "error", nil},
		"restarted replica": {"1s kill A, 1.1s kill D, 9s restore D",
			`\[no-election] D may not start an election. It has not been in sync`, "epoch", []string{redis7}},
		"lost write": {"1s isolate A, 1.2s send INCR n:1, 9s restore A",
			`\[unreplicated-write].*\[lost-write] A .* 1 acknowledged write`, "no-failover", nil},
		"safe write": {"1s send INCR n:1, 2s isolate A, 9s restore A", "demotion", "-write]", nil},
		"ASK": {open + ", 3s send GET {c}:0, 4s send GET {c}:1",
			`1 of the slot's 2 keys.*\[ASK] B`, `MOVED|slot map|\[ASK](.|\n)*\[ASK]`, nil},
		"MOVED": {open + ", 3s migrate, 4s migrate, 5s send GET {c}:0, 6s send GET {c}:0",
			`\[handover] SETSLOT NODE: C.*\[MOVED] B.*slot 7365 → C.*\[reply] C`, "ASK", nil},
		"TRYAGAIN":   {open + ", 3s send MGET {c}:0 {c}:1", `\[TRYAGAIN] B`, "answers", nil},
		"tool waits": {"1s migrate", "MIGRATING", "keys-moved", nil},
		"repair": {open + ", 3s kill C, 3.1s migrate, 3.2s migrate, 3.3s restore C, 7s migrate",
			`\[left-open].*restarts.*\[repair]`, `\[repair](.|\n)*restarts`, nil},
		"atomic": {"1s migrate, 2s send MGET {c}:0 {c}:1, 9s send GET {c}:0",
			`\[reply-during-copy] B.*\[handover].*\[MOVED]`, "ASK|TRYAGAIN|keys-moved",
			[]string{"event.move.tool=atomic", "workload.c.value_size=40kB", "node.slot_snapshot_rate=20kB/s"}},
	} {
		t.Run(name, func(t *testing.T) {
			got := transcript(play(t, mustFigure(t, tt.set...), Request{Actions: script(tt.actions)}))
			if !regexp.MustCompile("(?s)"+tt.want).MatchString(got) || regexp.MustCompile(tt.not).MatchString(got) {
				t.Errorf("the notes must match %q and not %q:\n%s", tt.want, tt.not, got)
			}
		})
	}
}

// A reply that is under way when its sender is killed still arrives, but the node has answered before it died.
func TestDeadNodeDoesNotAnswer(t *testing.T) {
	f, actions := mustFigure(t), script("1s send GET {c}:0")
	messages := play(t, f, Request{Actions: actions}).Messages
	isReadersReply := func(m figure.Message) bool { return m.Kind == "reply" && m.Label != "" }
	reply := messages[slices.IndexFunc(messages, isReadersReply)]
	actions = append(actions, figure.Action{At: (reply.Sent + reply.Arrived) / 2, Do: figure.Kill, On: reply.From})
	got := transcript(play(t, f, Request{Actions: actions}))
	if !regexp.MustCompile("B answers.*\n.*B is killed").MatchString(got) {
		t.Errorf("B must answer before it is killed:\n%s", got)
	}
}

// The figure must show the same failover as a scenario with the same fault, which involves none of its code.
func TestTimelineIsThatOfAScenario(t *testing.T) {
	set := append(Settings().Strings(), "duration=10s", "event.move.at=never",
		`event.crash={at="1s", do="kill", node="primary 0"}`)
	s, err := scenario.Parse("a.toml", []byte(testScenario), scenario.Options{Set: set})
	if err != nil {
		t.Fatal(err)
	}
	run, err := experiment.Start(s, "", s.Seed)
	if err == nil {
		_, err = run.Step(10 * time.Second)
	}
	if err != nil {
		t.Fatal(err)
	}
	first := map[string]time.Duration{}
	for _, e := range slices.Backward(run.Observe().Events) {
		first[e.Kind] = time.Duration(e.Micros) * time.Microsecond
	}
	notes := play(t, mustFigure(t), Request{Actions: script("1s kill A")}).Notes
	for kind, event := range map[string]string{"fail": "fail", "promotion": "election-won"} {
		i := slices.IndexFunc(notes, func(n figure.Note) bool { return n.Kind == kind })
		if i < 0 || (notes[i].At-first[event]).Abs() > time.Millisecond {
			t.Errorf("the scenario has %s at %v, but the figure has %v", event, first[event], notes)
		}
	}
}

// frameAt returns the state at the given time, without the time of its frame.
func frameAt(clip *figure.Clip, at time.Duration) (frame figure.Frame) {
	for _, f := range clip.Frames {
		if f.At <= at {
			frame = f
			frame.At = 0
		}
	}
	return frame
}

func TestTimerEndsInPFAIL(t *testing.T) {
	clip := play(t, mustFigure(t, redis7), Request{Actions: script("1s isolate A"), From: time.Second})
	badges := frameAt(clip, 2900*time.Millisecond).Nodes[2].Badges
	if len(badges) != 1 || badges[0].Text != "A: silent" || badges[0].Until-badges[0].From != 2*time.Second {
		t.Fatalf("C has the badges %v, want a timer of 2 s for A", badges)
	}
	const cron = 110 * time.Millisecond
	before, after := frameAt(clip, badges[0].Until).Nodes[2], frameAt(clip, badges[0].Until+cron).Nodes[2]
	if before.Badges[0].Kind != "silent" || after.Badges[0].Kind == "silent" {
		t.Errorf("when the timer ends, the badges change from %v to %v", before.Badges, after.Badges)
	}
}

func TestNodesHaveTheirOwnOpinions(t *testing.T) {
	f, actions := mustFigure(t), script("1s isolate A, 1.2s send INCR n:1")
	for observer, want := range map[string]string{
		"":  "primary primary n:1 = 1 n:1 = 0",
		"A": "primary replica n:1 = 1 n:1 = 0",
	} {
		frame := play(t, f, Request{Actions: actions, From: 9 * time.Second, Observer: observer}).Frames[0]
		a, d := frame.Nodes[0], frame.Nodes[3]
		if got := fmt.Sprint(a.Role, " ", d.Role, " ", a.Keys[0].Text, " ", d.Keys[0].Text); got != want {
			t.Errorf("observer %q: A and D are %q, want %q", observer, got, want)
		}
		if isListed := regexp.MustCompile(`\nD \S+ slave,fail\? A `).
			MatchString(frame.ClusterNodes); isListed != (observer != "") {
			t.Errorf("observer %q: CLUSTER NODES is %q", observer, frame.ClusterNodes)
		}
	}
}

func TestElectionIsInSlowMotion(t *testing.T) {
	var labels []string
	clip := play(t, mustFigure(t, redis7), Request{Actions: script("1s kill A"), From: 3 * time.Second})
	for _, m := range clip.Messages {
		if m.Label != "" && !slices.Contains(labels, m.Label) {
			labels = append(labels, m.Label)
		}
	}
	if want := []string{"A: PFAIL", "A: FAIL", "vote for me?", "yes", "D: epoch 7"}; !slices.Equal(labels, want) {
		t.Errorf("labels = %q, want %q", labels, want)
	}
}

// Whatever the reader does, an action leaves the past as it was, and a moment looks the same in every clip.
func TestRandomActions(t *testing.T) {
	figures := []*Figure{mustFigure(t), mustFigure(t, redis7), mustFigure(t, "cluster.replicas=0"),
		mustFigure(t, "event.move.tool=atomic", "workload.c.value_size=40kB", "node.slot_snapshot_rate=20kB/s")}
	for seed := range tier.Pick[uint64](t, 4, 12) {
		f, random := figures[seed%4], rand.New(rand.NewPCG(seed, 0))
		var actions []figure.Action
		var at time.Duration
		for range 12 {
			at += time.Microsecond + time.Duration(random.Int64N(int64(4*time.Second)>>(5*random.IntN(3))))
			a := figure.Action{At: at, On: f.names[random.IntN(len(f.names))],
				Do: []string{"kill", "isolate", "restore", "restore", "send", "migrate"}[random.IntN(6)]}
			if a.Do == "send" {
				a.On = testSpec.Send[random.IntN(len(testSpec.Send))]
			}
			actions = append(actions, a)
		}
		cut := 1 + random.IntN(len(actions)-1)
		moment := actions[cut].At - 1
		whole := play(t, f, Request{Actions: actions, From: moment})
		past := play(t, f, Request{Actions: actions[:cut], From: moment - 2*time.Second})
		if got, want := frameAt(whole, moment), frameAt(past, moment); !reflect.DeepEqual(got, want) {
			t.Errorf("seed %d: the actions from %v on change\n%v to\n%v", seed, actions[cut], want, got)
		}
		if text := transcript(whole); strings.Contains(text, "%!") || strings.Contains(text, "  ") {
			t.Errorf("seed %d: a note is incomplete:\n%s", seed, text)
		}
	}
}

// A primary that returns during its failover, or fails together with another node, must not confuse the notes.
func TestEveryFailoverIsToldInFull(t *testing.T) {
	f := mustFigure(t, redis7)
	step := tier.Pick(t, 800*time.Millisecond, 200*time.Millisecond)
	for at := 2 * time.Second; at < 6*time.Second; at += step {
		for _, actions := range []string{
			fmt.Sprintf("1s kill A, %v restore A", at),
			fmt.Sprintf("1s isolate A, %v restore A", at),
			fmt.Sprintf("%v kill E, 1.4s kill A", at/5),
		} {
			got := transcript(play(t, f, Request{Actions: script(actions)}))
			isComplete := regexp.MustCompile(`(?s)suspect A,.*\[promotion].*\[recovery]`).MatchString(got)
			if strings.Contains(got, "[promotion]") != isComplete || strings.Contains(got, "no-majority") {
				t.Errorf("%s:\n%s", actions, got)
			}
		}
	}
}

func TestWaitsAddUp(t *testing.T) {
	notes := play(t, mustFigure(t, redis7), Request{Actions: script("1s kill A")}).Notes
	note := notes[slices.IndexFunc(notes, func(n figure.Note) bool { return n.Kind == "recovery" })]
	var sum time.Duration
	for _, part := range note.Parts {
		sum += part.Length
	}
	if len(note.Parts) != 5 || note.Parts[1].Length != 2*time.Second || (sum-note.At+time.Second).Abs() > 100e6 {
		t.Errorf("the waits are %v, for a recovery at %v", note.Parts, note.At)
	}
}

func TestRepliesShowValues(t *testing.T) {
	var labels []string
	actions := script("1s send INCR n:1, 2s send INCR n:1, 3s send GET {c}:1")
	for _, m := range play(t, mustFigure(t), Request{Actions: actions}).Messages {
		if m.Kind == "reply" && m.Label != "" {
			labels = append(labels, m.Label)
		}
	}
	if want := []string{"1", "2", "value"}; !slices.Equal(labels, want) {
		t.Errorf("the replies are %q, want %q", labels, want)
	}
}

func TestHint(t *testing.T) {
	task := Task{"Prevent it.", "no-failover", map[string]string{"promotion": "Be quicker."}}
	f, err := newFigure(Spec{Faults: true, Task: []Task{task}})
	if err != nil {
		t.Fatal(err)
	}
	late := play(t, f, Request{Actions: script("1s kill A, 9s restore A")})
	if len(late.Hints) != 1 || late.Hints[0].At < 3*time.Second || late.Hints[0].Task != 0 {
		t.Errorf("hints = %v, want one for the first task, at the promotion", late.Hints)
	}
	if done := play(t, f, Request{Actions: script("1s isolate A, 1.1s restore A, 5s kill B")}); len(done.Hints) > 0 {
		t.Errorf("hints = %v after the task is done", done.Hints)
	}
}

// The reader begins where the setup ends, and gets no credit for it.
func TestSetup(t *testing.T) {
	f, err := newFigure(Spec{Migrate: "move", Setup: script("100ms migrate, 200ms migrate"),
		Task:     []Task{{Text: "Move more.", Until: "all-keys-moved", Hints: map[string]string{"keys-moved": "No."}}},
		Solution: script("1s migrate")})
	if err != nil {
		t.Fatal(err)
	}
	c, still, err := f.Record()
	if err != nil {
		t.Fatal(err)
	}
	onTarget := still.Frames[0].Nodes[2].Keys
	if c.Start != still.Frames[0].At || onTarget[0].Present == onTarget[1].Present || len(still.Hints) > 0 {
		t.Errorf("the figure starts at %v with the hints %v, and the frame %+v", c.Start, still.Hints, still.Frames[0])
	}
}

func TestMistakes(t *testing.T) {
	task := func(until string) []Task { return []Task{{Text: "Do it.", Until: until}} }
	for _, tt := range []struct {
		spec Spec
		set  string
		want string
	}{
		{Spec{}, "cluster.primaries=4", "needs 3 primaries"},
		{Spec{}, "cluster.replicas=2", "0 or 1 replicas"},
		{Spec{}, "workload.n.rate=1M/s", "at most 50 requests per second"},
		{Spec{}, `workload.n={kind="keys", keys="n", count=1, rate="1M/s", mix={get=1}, cache={entries=9, ttl="1h"}}`,
			"at most 50 requests per second"},
		{Spec{Migrate: "move"}, "event.move.node=replica 0.0", "another primary"},
		{Spec{Solution: script("1s " + strings.Repeat("x", 999))}, "", "longer than 120 bytes"},
		{Spec{Migrate: "nothing"}, "", "needs an [event.nothing]"},
		{Spec{Migrate: "move"}, "event.move.node=primary 1", "another primary"},
		{Spec{Migrate: "move"}, "workload.c.count=7", "have 7 keys"},
		{Spec{Send: []string{"DEL n:1"}}, "", `must look like "GET key"`},
		{Spec{Send: []string{"GET x"}}, "", `no workload has the key "x"`},
		{Spec{Task: task("promoted")}, "", "promotion"},
		{Spec{Task: task("promotion"), Faults: true, Solution: script("1s kill D")}, "", "does not complete"},
		{Spec{Solution: script("1s kill A")}, "", "faults = true"},
		{Spec{Solution: script("1s migrate")}, "", "names an event"},
		{Spec{Solution: script("1s send GET n:1")}, "", "not among the commands"},
		{Spec{Faults: true, Solution: script("1s kill G")}, "", `"G"`},
		{Spec{Faults: true, Solution: script("1s freeze A")}, "", `"freeze"`},
		{Spec{Faults: true, Solution: script("2s kill A, 1s kill B")}, "", "later than 2s"},
		{Spec{Faults: true, Solution: script("11m kill A")}, "", "at most 10 minutes"},
	} {
		var set []string
		if tt.set != "" {
			set = []string{tt.set}
		}
		f, err := newFigure(tt.spec, set...)
		if err == nil {
			_, _, err = f.Record()
		}
		if err == nil || !strings.Contains(err.Error(), tt.want) {
			t.Errorf("%+v with %q: error = %v, want %q", tt.spec, tt.set, err, tt.want)
		}
	}
}

// BenchmarkPlay measures one action: a replay of 30 s with a failover, and a clip of its election.
func BenchmarkPlay(b *testing.B) {
	req := Request{Actions: script("1s kill A"), From: 3 * time.Second}
	var simulated time.Duration
	for b.Loop() {
		simulated += play(b, mustFigure(b), req).End
	}
	b.ReportMetric(simulated.Seconds()/b.Elapsed().Seconds(), "x-real-time")
}
