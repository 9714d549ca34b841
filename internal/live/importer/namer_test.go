package importer

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"hotslot/internal/scenario"
	"hotslot/internal/testutil/dumps"
	"hotslot/sim/slots"
)

// An anonymized scenario contains no key name, host name or address, and its hot
// keys and hash tags stay in their slots.
func TestAnonymous(t *testing.T) {
	var commands []string
	for i := range 300 {
		commands = append(commands, `"INCR" "views:home"`, `"INCR" "views:home"`,
			fmt.Sprintf(`"GET" "shop:{tenant:42}:doc:%d"`, i),
			fmt.Sprintf(`"GET" "user\n%%:%d:mail"`, i), fmt.Sprintf(`"MGET" "invoice:{%d}:a1" "invoice:{%[1]d}:a2"`, i),
			fmt.Sprintf(`"MSET" "invoice:{%d}:a1" "x" "invoice:{%[1]d}:a2" "x"`, i), `"GET" "100% certain"`)
	}
	e, err := importTexts(t,
		strings.ReplaceAll(dumps.Member("1", "", "0-8191")+dumps.Member("2", "", "8192-16383"), ":6379@16379",
			":6379@16379,cache-1.shop"),
		dumps.MonitorOutput("1", commands...))
	if err != nil {
		t.Fatal(err)
	}
	d := NewDraft(e, Options{Anonymous: true})
	text := d.String()
	if _, err := scenario.Parse("x", []byte(text), scenario.Options{}); err != nil {
		t.Fatalf("%v\n%s", err, text)
	}
	for _, secret := range []string{
		"views", "home", "tenant", "doc", "user", "mail", "invoice", "certain", "10.0.0", "cache", "shop",
	} {
		if strings.Contains(text, secret) {
			t.Errorf("%q is in\n%s", secret, text)
		}
	}
	if !slices.ContainsFunc(
		d.Workloads,
		func(w Workload) bool { return slots.Of(w.Keys[0]) == slots.Of("views:home") },
	) {
		t.Errorf("the hot key has left its slot in\n%s", text)
	}
	patterns := map[string]int{}
	for _, w := range d.Workloads {
		patterns[w.Keys[0]]++
		if _, tagged := slots.Tag(w.Keys[0]); tagged && w.Size == 1 && slots.Of(w.Keys[0]) != slots.Of("{tenant:42}") {
			t.Errorf("%s is not in the slot of {tenant:42}", w.Keys[0])
		}
	}
	if len(patterns) != len(d.Workloads)-1 {
		t.Errorf("MGET and MSET use different keys: %v", patterns)
	}
}

// The name that Sentinel has for a primary is not in an anonymized scenario either.
func TestAnonymousSentinel(t *testing.T) {
	e, err := importTexts(t,
		"master0:name=billing,status=ok,slaves=1,sentinels=3\nmaster1:name=search,status=ok,slaves=1,sentinels=3\n")
	if err != nil {
		t.Fatal(err)
	}
	dumps.WantMatches(t, NewDraft(e, Options{Anonymous: true}).String(), `kind = "sentinel"`, "!billing")
}

// Two keys in one slot stay two keys.
func TestStandInsDiffer(t *testing.T) {
	a, b := inSlot("a*", 7), inSlot("b*", 7)
	n := newNamer(nil, Options{})
	if a, b = n.standIn(a), n.standIn(b); a == b || slots.Of(a) != 7 || slots.Of(b) != 7 {
		t.Errorf("got %s and %s", a, b)
	}
}

// A counter for each second is one hot key, and not ten cold ones.
func TestTimeBucketedKey(t *testing.T) {
	var commands []string
	for i := range 1000 {
		commands = append(commands, fmt.Sprintf(`"INCR" "hits:%d"`, 1_800_000_000+i/100),
			fmt.Sprintf(`"GET" "user:%d"`, i))
	}
	e, err := importTexts(t, dumps.MonitorOutput("1", commands...))
	if err != nil {
		t.Fatal(err)
	}
	d := NewDraft(e, Options{})
	dumps.WantMatches(t, d.Diagnostics()[0].Message,
		`^hits:\* .* 50% of all commands; its name and slot change with time`)
	dumps.WantMatches(t, d.String(), "!18000000")
}
