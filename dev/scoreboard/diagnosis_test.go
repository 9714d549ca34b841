package main

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"hotslot/internal/rule"
	"hotslot/internal/testutil/published"
	"hotslot/internal/testutil/tier"
	"hotslot/result"
)

// TestDiagnosis requires the first line of the verdict to be right for 98% of the faults and 99%
// of the healthy clusters, never to be wrong twice about one kind of fault, and never to blame a decoy.
// It must be right for every case of the sample, which has each kind of fault once.
func TestDiagnosis(t *testing.T) {
	board := scoreShared(t, tier.Pick(t, 40, sharedCorpus(t)), CheckDiagnosis)
	for _, e := range board[:min(len(board), len(cycle))].Misses() {
		t.Error(e)
	}
	if !tier.IsFull() {
		return
	}
	healthy := slices.DeleteFunc(slices.Clone(board), func(e Entry) bool { return e.Kind != Healthy })
	misses := board.Misses()
	wasMissed := map[string]bool{}
	for _, e := range misses {
		t.Log(e)
		if e.Miss == blamesDecoy || wasMissed[e.Kind] {
			t.Fail()
		}
		wasMissed[e.Kind] = e.Kind != TwoFaults
	}
	if wrong := len(healthy.Misses()); wrong > len(healthy)/100 || len(misses)-wrong > (len(board)-len(healthy))/50 {
		t.Errorf("too many misses; to see one, run make scoreboard FLAGS='-seed SEED -seeds 1 -shrink 1'\n%v", board)
	}
}

// The score says nothing about a rule that no kind of fault accepts as its diagnosis, so the
// documentation must list those rules.
func TestPublishedCoverage(t *testing.T) {
	var expected, uncovered []string
	for _, k := range kinds {
		expected = append(expected, strings.Fields(k.rules)...)
	}
	rules := rule.Names()
	for _, rule := range rules {
		if !slices.Contains(expected, rule) {
			uncovered = append(uncovered, "`"+rule+"`")
		}
	}
	published.Check(t, "README.md",
		fmt.Sprintf("Of the %d rules, these %d are never the expected answer: %s.",
			len(rules), len(uncovered), strings.Join(uncovered, ", ")))
}

func TestJudge(t *testing.T) {
	hot := &Case{
		Decoys: []Subject{key("b:1")},
		Faults: []Fault{{Rules: []string{"hot-key"}, Culprits: []Culprit{{key("a:1")}, {key("a:2")}}}},
	}
	cause := func(rule result.Rule, severity result.Severity, keys ...string) *result.Diagnostic {
		d := &result.Diagnostic{Rule: rule, Severity: severity}
		for _, k := range keys {
			d.Subjects = append(d.Subjects, result.Ref{Kind: result.KeyRef, Name: k})
		}
		return d
	}
	for _, test := range []struct {
		c          *Case
		cause      *result.Diagnostic
		line, want string
	}{
		{hot, cause("hot-key", result.Failing, "a:1", "a:2"), "PROBLEM a:1 and a:2.", ""},
		{hot, cause("hot-key", result.Failing, "a:1", "a:2"), "PROBLEM a:1 and a:23.", "does not name key a:2"},
		{hot, cause("hot-key", result.Failing, "a:2"), "PROBLEM a:1 and a:2.", "does not name key a:1"},
		{hot, cause("hot-key", result.Failing, "a:1", "a:2"), "PROBLEM a:1 and a:2. B:1.", blamesDecoy},
		{hot, cause("hot-key", result.Failing, "a:1", "a:2", "b:1"), "PROBLEM a:1 and a:2.", blamesDecoy},
		{hot, cause("load", result.Failing, "a:1", "a:2"), "PROBLEM a:1 and a:2.", "leads with load"},
		{hot, cause("hot-key", result.Minor, "a:1", "a:2"), "RESULT a:1 and a:2.", "finds no cause"},
		{hot, nil, "PROBLEM", "finds no cause"},
		{&Case{}, nil, "RESULT", ""},
		{&Case{}, nil, "PROBLEM", "finds a problem"},
		{&Case{}, cause("load", result.Warning), "RESULT", "finds a problem"},
	} {
		if got := test.c.judge(test.cause, test.line); got != test.want {
			t.Errorf("%+v, %q: got %q, want %q", test.cause, test.line, got, test.want)
		}
	}
}

// The faults that a server's own statistics show survive a dump and an import. Without some of the
// sources, the verdict may have caveats instead, but it must not be wrong without one.
func TestRoundTrip(t *testing.T) {
	sample := []string{"hash-tag", Healthy, "big-value", "out-of-memory", "kill"}
	kinds := tier.Corpus(t, sample,
		[]string{Healthy, "hot-key-read", "hot-key-write", "hot-key-script", "warm-keys", "hash-tag", "warm-tags",
			"big-value", "big-collection", "long-script", "keys-command", "overload", "uneven-slots", "burst",
			"out-of-memory", "maxclients", "kill",
			"bandwidth-key", "tls-storm", "empty-restart", "no-quorum", "failover-forbidden", "lost-slots", "monitor",
			"flush", "hot-key-spike",
			"hot-channel", "few-consumers", "rare-refresh"})
	for _, kind := range tier.Pick(t, sample[:1], kinds) {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			c := generate(t, 1, kind)
			for _, check := range tier.Pick(t, []Check{CheckImport}, []Check{CheckImport, CheckPartialImport}) {
				if g, err := check(t.Context(), c); err != nil || g.Miss != "" {
					t.Error(Entry{c, g}, err)
				}
			}
		})
	}
}
