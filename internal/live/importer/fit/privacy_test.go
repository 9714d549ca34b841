package fit

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"hotslot/internal/live/evidence"
	"hotslot/internal/live/importer"
	"hotslot/internal/testutil/dumps"
	"hotslot/internal/testutil/tier"
	"hotslot/sim/slots"
)

// importOutput imports texts and returns the scenario and its draft, if there is one.
func importOutput(texts ...string) (string, *importer.Draft) {
	e := evidence.New()
	for _, text := range texts {
		if err := e.ReadFrom("input", strings.NewReader(text)); err != nil {
			return "", nil
		}
	}
	if err := e.Resolve(); err != nil {
		return "", nil
	}
	d := importer.NewDraft(e, importer.Options{})
	return d.String(), d
}

// No secret in a key, value, argument or client name reaches the scenario,
// whichever sources are combined.
func TestNoSecretsInOutput(t *testing.T) {
	counters := strings.ReplaceAll(dumps.InfoPair("1", 10_000), "cmdstat_get:calls=11000,",
		"cmdstat_hgetall:calls=20,usec=400000\ncmdstat_get:calls=11000,")
	for seed := range tier.Pick(t, 5, tier.Corpus(t, 25, 100)) {
		s := dumps.NewSecrets(seed)
		sources := s.SourcesWithSecrets()
		chosen := []string{sources[seed%len(sources)]}
		for _, source := range append(sources[1:], dumps.Member("1", "", "0-16383"), counters) {
			if s.IntN(2) == 0 {
				chosen = append(chosen, source)
			}
		}
		text, _ := importOutput(chosen...)
		s.CheckAbsent(t, text)
	}
}

// A secret in place of any word of any format is not quoted in the scenario. The exception is
// the name or address of a node, which the scenario is meant to show.
func TestNoSecretsFromDamagedInput(t *testing.T) {
	seeds, s := dumps.FormatSeeds(), dumps.NewSecrets(1)
	for _, name := range slices.Sorted(maps.Keys(seeds)) {
		t.Run(name, func(t *testing.T) {
			tier.Slow(t)
			for _, at := range regexp.MustCompile(`[\w.]+`).FindAllStringIndex(seeds[name], 100) {
				secret := s.Text(dumps.Lower+dumps.Upper+dumps.Digits, 32)
				text, d := importOutput(seeds[name][:at[0]] + secret + seeds[name][at[1]:])
				isAddress := func(n *evidence.Node) bool { return strings.Contains(n.Host+n.Hostname, secret) }
				s.Planted = []string{secret}
				if d != nil && !slices.ContainsFunc(d.Nodes, isAddress) {
					s.CheckAbsent(t, text)
				}
			}
		})
	}
}

// Keys that differ only in a random ID form one pattern, and a hot one keeps its slot.
func TestSessionKeys(t *testing.T) {
	s := dumps.NewSecrets(1)
	hot := "cart:" + s.Text(dumps.Base64URL, 32)
	stray := `"GET" "sess:wrbh-` + s.Text(dumps.Base64URL, 27) + `"` // its ID starts like a word
	commands := slices.Repeat([]string{stray}, 10)
	for range 500 {
		for _, key := range []string{
			"sess:" + s.Text(dumps.Base64URL, 32), "sess:{acme}:" + s.Text(dumps.Base64URL, 32), hot, hot,
		} {
			commands = append(commands, `"GET" `+strconv.Quote(key))
		}
	}
	text, d := importOutput(dumps.Member("1", "", "0-16383"), dumps.MonitorOutput("1", commands...))
	dumps.WantMatches(
		t,
		text,
		`"sess:%d" [^[]* rate = "25\d`, // including the stray key
		`"sess:\{key\d+\}:%d" [^[]* slots = \[11304\] [^[]* rate = "24\d`,
		"!wrbh|acme|"+hot,
	)
	if w := d.Workloads[0]; slots.Of(w.Keys[0]) != slots.Of(hot) || w.Rate() < 480 {
		t.Errorf("want 500 ops/s in slot %d, got %+v", slots.Of(hot), w)
	}
	dumps.WantContains(t, reportText(&Report{draft: d}, ""), "HOT KEY "+hot)
}

// IDs stay out of the scenario whatever they look like, however popular they are, and however many keys
// each one has.
func TestPlantedIDs(t *testing.T) {
	templates := []string{"%s", "sess:%s", "cart:{%s}:items", "user:%s:doc:#", "{%s}:#", "app:v2:%s:#", "token_%s_lock",
		"/users/%s/orders/#", "%s:profile", "%s:doc:#", "cache.%s", "user%s", "doc:#:%s"}
	for seed := range tier.Pick(t, 5, 52) {
		s, template := dumps.NewSecrets(seed), templates[seed%len(templates)]
		word := func() (w string) {
			for range 3 + s.IntN(2) {
				w += s.Text("bdfgjkpvz", 1) + s.Text("aiou", 1)
			}
			return w
		}
		ids := make([]string, []int{2, 5, 40, 500}[s.IntN(4)])
		for i := range ids {
			ids[i] = []string{
				word(),
				word() + "-" + word(),
				word() + "." + word() + "@example.org",
				"Q" + s.Text(dumps.Base64URL, 2),
				s.Text(dumps.Lower, 6),
				"7" + s.Text(dumps.Digits, 7),
				fmt.Sprintf("203.0.%d.%d", s.IntN(3), s.IntN(256)),
				"2001:db8:" + s.Text("abcdef", 4) + "::" + s.Text(dumps.Hex, 4),
				"+1-415-555-" + s.Text(dumps.Digits, 4),
				"пользователь" + word(), s.Next(),
			}[seed%11]
		}
		key := func(id string) string {
			return strings.ReplaceAll(fmt.Sprintf(template, id), "#", strconv.Itoa(s.IntN(50)))
		}
		var commands []string
		for range 600 {
			id := ids[s.IntN(1+s.IntN(len(ids)))*s.IntN(2)]
			commands = append(commands, fmt.Sprintf(s.Pick(`"GET" "%s"`, `"EVALSHA" "ab" "1" "%s"`), key(id)))
		}
		text, _ := importOutput(dumps.MonitorOutput("1", commands...),
			"12\n1797982331\n20000\nHGETALL\n"+key(ids[1])+"\n10.0.0.9:1\n\n")
		dumps.WantContains(t, text, "# MONITOR")
		for _, id := range ids {
			if strings.Contains(text, id) {
				t.Fatalf("seed %d: %q is in\n%s", seed, id, text)
			}
		}
	}
}

// Names stay out of the scenario, wherever a command or a source has them. A single name that every key
// shares may look like a constant. The report then lists it, and an anonymous scenario does not have it.
func TestSharedNames(t *testing.T) {
	templates := []string{"@:#", "@_@smith_#", "@.#", "@-#", "/@/#", "app:@:#", "user:#:@", "{@}:#", "@:{#}", "@"}
	commands := []string{`"GET" "KEY"`, `"PUBLISH" "KEY" "@"`, `"EVAL" "return '@'" "1" "KEY" "@"`,
		`"FCALL" "@" "1" "KEY"`, `"HSET" "KEY" "@" "@"`, `"MGET" "KEY" "KEY0"`, `"JSON.GET" "KEY" "$.@"`,
		`"XREADGROUP" "GROUP" "@" "@" "STREAMS" "KEY" ">"`, `"SCAN" "0" "MATCH" "KEY*"`, `"CLIENT" "SETNAME" "@"`}
	const others = "id=1 addr=10.0.0.9:1 name=@ flags=N cmd=get user=@ lib-name=@\n" +
		"Biggest hash found 'KEY' has 50000 fields\nhot key found with counter: 200\tkeyname: \"KEY\"\n" +
		"$ redis-cli slowlog get\n12\n1797982331\n20000\nHGETALL\nKEY\n10.0.0.9:1\n@\n"
	for _, template := range tier.Pick(t, []string{"app:@:#", "{@}:#"}, templates) {
		for _, names := range [][]string{{"carol"}, {"Bob", "jo", "xq7"}} {
			fill := func(text string, i int) string {
				text = strings.ReplaceAll(text, "KEY", template)
				return strings.NewReplacer("@", names[i%len(names)], "#", strconv.Itoa(i)).Replace(text)
			}
			var recorded []string
			for i := range 600 {
				recorded = append(recorded, fill(commands[i%len(commands)], i))
			}
			text, d := importOutput(dumps.MonitorOutput("1", recorded...), fill(others, 0))
			if len(names) == 1 && !slices.Contains([]string{"{@}:#", "user:#:@", "@"}, template) {
				dumps.WantMatches(t, d.DescribeWords(), "kept from the keys: [^.]*carol")
				text = importer.NewDraft(d.Evidence, importer.Options{Anonymous: true}).String()
			}
			dumps.WantMatches(t, text, "# MONITOR", "in SLOWLOG", `!carol|smith|Bob|\bjo[^b]|xq7`)
		}
	}
}
