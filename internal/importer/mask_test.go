package importer

import (
	"encoding/base64"
	"fmt"
	"maps"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"hotslot/internal/testutil/tier"
	"hotslot/sim/slots"
)

// secrets generates the kinds of IDs that applications use, and remembers them.
type secrets struct {
	*rand.Rand
	planted []string
}

const (
	lower, upper, digits = "abcdefghijklmnopqrstuvwxyz", "ABCDEFGHIJKLMNOPQRSTUVWXYZ", "0123456789"
	hex, base64URL       = digits + "abcdef", lower + upper + digits + "-_"
)

func newSecrets(seed int) *secrets { return &secrets{Rand: rand.New(rand.NewPCG(uint64(seed), 0))} }

func (s *secrets) text(alphabet string, length int) string {
	b := make([]byte, length)
	for i := range b {
		b[i] = alphabet[s.IntN(len(alphabet))]
	}
	return string(b)
}

func (s *secrets) pick(choices ...string) string { return choices[s.IntN(len(choices))] }

// next returns a new secret of a random kind.
func (s *secrets) next() string {
	claims := base64.RawURLEncoding.EncodeToString(fmt.Appendf(nil, `{"sub":"%d","admin":true}`, s.Int()))
	id := s.pick(
		s.text(base64URL, 21+s.IntN(30)),
		s.text(lower+upper+"-_", 32), // base64url that happens to lack digits
		s.text(lower+upper+digits+"+/", 42)+"==",
		s.text(lower+digits, 32),
		s.text(lower, 32),
		s.text(upper+"234567", 26),
		s.text(hex, 12+s.IntN(53)),
		"1"+s.text(digits, 9+s.IntN(10)),
		strings.Join([]string{s.text(hex, 8), s.text(hex, 4), s.text(hex, 4), s.text(hex, 4), s.text(hex, 12)}, "-"),
		s.pick("maria.santos", "li_wei", "john+news")+s.text(digits, s.IntN(3))+"@"+
			s.pick("example.com", "mail.example.co.uk"),
		"eyJhbGciOiJIUzI1NiJ9."+claims+"."+s.text(base64URL, 43))
	s.planted = append(s.planted, id)
	return id
}

// key returns a key that contains a new secret.
func (s *secrets) key() string {
	return fmt.Sprintf(s.pick("%s", "sess:%s", "sess:{acme}:%s", "cart:{%s}:items", "{tenant-%s}", "token_%s_lock",
		"/users/%s/orders"), s.next())
}

// checkAbsent fails the test if text contains a long fragment of any secret, in either case.
func (s *secrets) checkAbsent(t *testing.T, text string) {
	t.Helper()
	const fragment = 10
	folded := strings.ToLower(text)
	for _, secret := range s.planted {
		for i := range len(secret) - fragment + 1 {
			if at := strings.Index(folded, strings.ToLower(secret[i:i+fragment])); at >= 0 {
				t.Fatalf("part of the secret %q is in %q", secret, folded[max(0, at-60):min(at+60, len(folded))])
			}
		}
	}
}

// Masking keeps a key's slot and length, and keeps different keys apart.
func TestMaskKeepsSlots(t *testing.T) {
	s, m, originals := newSecrets(1), masker{}, map[string]string{}
	for range tier.Pick(5000, 200_000) {
		key := s.key() + s.pick("", ":7", ":"+s.next())
		masked := m.mask(key)
		if slots.Of(masked) != slots.Of(key) || len(masked) != len(key) || m.mask(key) != masked {
			t.Fatalf("%q in slot %d became %q in slot %d", key, slots.Of(key), masked, slots.Of(masked))
		}
		if other, taken := originals[masked]; taken && other != key {
			t.Fatalf("both %q and %q became %q", key, other, masked)
		}
		originals[masked] = key
	}
}

// sourcesWithSecrets returns the output of each command that shows what applications send.
func (s *secrets) sourcesWithSecrets() []string {
	hot, big, tag, channel, renamed := s.key(), s.key(), s.next(), s.key(), s.text(hex, 40)
	s.planted = append(s.planted, renamed)
	var commands []string
	for i := range 30 {
		for _, words := range [][]string{
			{"GET", hot},
			{"INCR", hot},
			{"SET", s.key(), s.next(), "EX", "60"},
			{"HGETALL", big},
			{"MGET", "{" + tag + "}:a", "{" + tag + "}:b"},
			{"HSET", fmt.Sprintf("doc:%s:%d", tag, i), s.next(), s.next()},
			{"PUBLISH", channel, s.next()},
			{"EVAL", s.next(), "1", hot, s.next()},
			{"AUTH", s.next()},
			{renamed, tag},
			{"JSON.GET", big},
		} {

			commands = append(commands, `"`+strings.Join(words, `" "`)+`"`)
		}
	}
	commands = append(commands, `"SET" "`+s.next()) // malformed
	return []string{
		monitorOutput("1", commands...),
		"time,command,key,size\n" + fmt.Sprintf("0,GET,%s,\n1,SET,%[1]s,100\n2,SET,%[1]s,%s\n", s.key(), s.next()),
		fmt.Sprintf("12\n1797982331\n20000\nHGETALL\n%s\n10.0.0.9:1\n%s\n11\n1797982331\n20000\nSET\n"+
			"%s\n%s\n10.0.0.9:1\n\n", big, s.next(), hot, s.next()),
		fmt.Sprintf("hot key found with counter: 160\tkeyname: %q\n", hot),
		fmt.Sprintf("Biggest   hash found '%q' has 80000 fields\nBiggest string found '%s' has 9000000 bytes\n",
			big, s.key()),
		fmt.Sprintf("tracking-active\n0\nall-commands-all-slots-us\n10\nby-cpu-time-us\n%s\n9\n", hot),
		fmt.Sprintf(`[{"key":%q,"db":0,"qps":400}]`, hot),
		fmt.Sprintf("id=7 addr=10.0.0.9:60780 name=%s flags=N cmd=get user=%s lib-name=ioredis(%s) lib-ver=%s\n",
			s.next(), s.next(), s.next(), s.next()),
		fmt.Sprintf("NOPERM User %s has no permissions to access the '%s' key\n", s.next(), s.key()),
		fmt.Sprintf(`{"status":"error","error":"no series matches %s"}`, s.key()),
	}
}

// importOutput returns everything that an import of the texts shows, and the draft if there is one.
func importOutput(texts ...string) (string, *Draft) {
	e := NewEvidence()
	for _, text := range texts {
		if err := e.ReadFrom("input", strings.NewReader(text)); err != nil {
			return err.Error(), nil
		}
	}
	if err := e.Resolve(); err != nil {
		return err.Error(), nil
	}
	d := e.Draft(Options{})
	return strings.Join(e.Notes, "\n") + reportText(&Report{draft: d}, "") + d.String(), d
}

// No secret in a key, value, argument or client name reaches the scenario, the report, a note or
// an error, whichever sources are combined.
func TestNoSecretsInOutput(t *testing.T) {
	counters := strings.ReplaceAll(infoPair("1", 10_000), "cmdstat_get:calls=11000,",
		"cmdstat_hgetall:calls=20,usec=400000\ncmdstat_get:calls=11000,")
	for seed := range tier.Pick(10, 300) {
		s := newSecrets(seed)
		sources := s.sourcesWithSecrets()
		chosen := []string{sources[seed%len(sources)]}
		for _, source := range append(sources[1:], member("1", "", "0-16383"), counters) {
			if s.IntN(2) == 0 {
				chosen = append(chosen, source)
			}
		}
		text, _ := importOutput(chosen...)
		s.checkAbsent(t, text)
	}
}

// A secret in place of any word of any format is not quoted in a message. The exception is
// the name or address of a node, which the scenario is meant to show.
func TestNoSecretsInMessages(t *testing.T) {
	seeds, s := formatSeeds(), newSecrets(1)
	for _, name := range slices.Sorted(maps.Keys(seeds)) {
		t.Run(name, func(t *testing.T) {
			tier.Slow(t)
			for _, at := range regexp.MustCompile(`[\w.]+`).FindAllStringIndex(seeds[name], 100) {
				secret := s.text(lower+upper+digits, 32)
				text, d := importOutput(seeds[name][:at[0]] + secret + seeds[name][at[1]:])
				namesNode := name == "CloudWatch" && strings.Contains("a-001", seeds[name][at[0]:at[1]])
				isAddress := func(n *Node) bool { return strings.Contains(n.Host+n.Hostname, secret) }
				s.planted = []string{secret}
				if !namesNode && (d == nil || !slices.ContainsFunc(d.Evidence.Nodes, isAddress)) {
					s.checkAbsent(t, text)
				}
			}
		})
	}
}

// Keys that differ only in a random ID form one pattern, and a hot one keeps its slot.
func TestSessionKeys(t *testing.T) {
	s := newSecrets(1)
	hot := "cart:" + s.text(base64URL, 32)
	stray := `"GET" "sess:wrbh-` + s.text(base64URL, 27) + `"` // its ID starts like a word
	commands := slices.Repeat([]string{stray}, 10)
	for range 500 {
		for _, key := range []string{
			"sess:" + s.text(base64URL, 32), "sess:{acme}:" + s.text(base64URL, 32), hot, hot,
		} {
			commands = append(commands, `"GET" `+strconv.Quote(key))
		}
	}
	text, d := importOutput(member("1", "", "0-16383"), monitorOutput("1", commands...))
	rates := map[string]float64{}
	for _, w := range d.Workloads {
		rates[w.Keys[0]] += w.Rate()
	}
	masked := d.Evidence.ids.mask(hot)
	if min(rates["sess:%d"], rates["sess:{acme}:%d"], rates[masked]/2) < 240 || slots.Of(masked) != slots.Of(hot) {
		t.Errorf("want 250 ops/s each for two patterns and 500 for a key in slot %d, got %v", slots.Of(hot), rates)
	}
	wantMatches(t, text, `\[workload\.cart\] .* "cart:x+0\w{4}" # MONITOR; an ID is masked`, "!wrbh",
		`HOT KEY cart:x+0\w{4} \(slot \d+, on 10.0.0.1:6379\): 50% of all commands`)
}
