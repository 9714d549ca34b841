package fit

import (
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"hotslot/internal/importer"
	"hotslot/internal/importer/evidence"
	"hotslot/internal/testutil/dumps"
	"hotslot/internal/testutil/tier"
	"hotslot/sim/slots"
)

// importOutput imports texts and returns all user-visible output, along with the draft, if any.
func importOutput(texts ...string) (string, *importer.Draft) {
	e := evidence.New()
	for _, text := range texts {
		if err := e.ReadFrom("input", strings.NewReader(text)); err != nil {
			return err.Error(), nil
		}
	}
	if err := e.Resolve(); err != nil {
		return err.Error(), nil
	}
	d := importer.NewDraft(e, importer.Options{})
	return strings.Join(e.Notes, "\n") + reportText(&Report{draft: d}, "") + d.String(), d
}

// No secret in a key, value, argument or client name reaches the scenario, the report, a note or
// an error, whichever sources are combined.
func TestNoSecretsInOutput(t *testing.T) {
	counters := strings.ReplaceAll(dumps.InfoPair("1", 10_000), "cmdstat_get:calls=11000,",
		"cmdstat_hgetall:calls=20,usec=400000\ncmdstat_get:calls=11000,")
	for seed := range tier.Pick(10, 300) {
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

// A secret in place of any word of any format is not quoted in a message. The exception is
// the name or address of a node, which the scenario is meant to show.
func TestNoSecretsInMessages(t *testing.T) {
	seeds, s := dumps.FormatSeeds(), dumps.NewSecrets(1)
	for _, name := range slices.Sorted(maps.Keys(seeds)) {
		t.Run(name, func(t *testing.T) {
			tier.Slow(t)
			for _, at := range regexp.MustCompile(`[\w.]+`).FindAllStringIndex(seeds[name], 100) {
				secret := s.Text(dumps.Lower+dumps.Upper+dumps.Digits, 32)
				text, d := importOutput(seeds[name][:at[0]] + secret + seeds[name][at[1]:])
				namesNode := name == "CloudWatch" && strings.Contains("a-001", seeds[name][at[0]:at[1]])
				isAddress := func(n *evidence.Node) bool { return strings.Contains(n.Host+n.Hostname, secret) }
				s.Planted = []string{secret}
				if !namesNode && (d == nil || !slices.ContainsFunc(d.Nodes, isAddress)) {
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
	rates := map[string]float64{}
	for _, w := range d.Workloads {
		rates[w.Keys[0]] += w.Rate()
	}
	masked := d.HotSpot.Key
	if min(rates["sess:%d"], rates["sess:{acme}:%d"], rates[masked]/2) < 240 || slots.Of(masked) != slots.Of(hot) {
		t.Errorf("want 250 ops/s each for two patterns and 500 for a key in slot %d, got %v", slots.Of(hot), rates)
	}
	dumps.WantMatches(t, text, `\[workload\.cart\] .* "cart:x+0\w{4}" # MONITOR; an ID is masked`, "!wrbh",
		`HOT KEY cart:x+0\w{4} \(slot \d+, on 10.0.0.1:6379\): 50% of all commands`)
}
