package patch_test

import (
	"encoding/json"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/BurntSushi/toml"

	"hotslot/internal/patch"
)

func TestMergeReplacesWhatItTouches(t *testing.T) {
	p := patch.Set("client.cache.ttl", time.Second).Set("client.retries", 1).Set("client.retry_jitter", 1)
	got := p.Set("client.cache", patch.Set("entries", 5)).Set("client.retries", 2).Strings()
	want := []string{"client.retry_jitter=1", "client.cache={ entries = 5 }", "client.retries=2"}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	if p.Get("client.retries") != 1 || len(p) != 3 {
		t.Errorf("the original became %v", p)
	}
}

func TestKeys(t *testing.T) {
	for _, keys := range [][]string{{"cluster", "primaries"}, {"workload", `a.b "c"`, "rate"}, {"load"}} {
		if got := patch.Key(keys...).Keys(); !slices.Equal(got, keys) {
			t.Errorf("%q became %q", keys, got)
		}
	}
	if patch.Workload("a").Contains(patch.Workload("ab").Join("rate")) {
		t.Error("workload a contains workload ab")
	}
}

func TestTOMLDecodesToTheSameValues(t *testing.T) {
	const hostile = "x\"\n[y]\x07"
	type policy string
	text := patch.TOML(patch.Table{
		Path:     patch.Key("strategy", hostile),
		Comments: []string{hostile},
		Settings: patch.Set("keys", []string{hostile}).Set("ttl", 90*time.Second).Set("size", patch.Bytes(3<<20)).
			Set("rate", patch.Rate(0.5)).Set("from", policy("any")).Set("steps", []patch.Patch{patch.Set("at", 1)}),
	})
	var got map[string]any
	if _, err := toml.Decode(text, &got); err != nil {
		t.Fatalf("%v in\n%s", err, text)
	}
	want := map[string]any{"strategy": map[string]any{hostile: map[string]any{
		"keys": []any{hostile}, "ttl": "1m30s", "size": "3MiB", "rate": "0.5/s", "from": "any",
		"steps": []any{map[string]any{"at": int64(1)}},
	}}}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestJSONRoundTrip(t *testing.T) {
	p := patch.Set("a", "6").Set("b", 6).Set("c", "1 1").Set("d", patch.Default).Set("e", "true").Set("f", `x="`)
	p = append(p, patch.Change{Value: "not a change"})
	data, err := json.Marshal(p)
	var got patch.Patch
	if err == nil {
		err = json.Unmarshal(data, &got)
	}
	if err != nil || !got.Equal(p) {
		t.Errorf("%s became %v, %v", data, got, err)
	}
}

func TestParseRejects(t *testing.T) {
	for _, text := range []string{"a", "a=", `a="`, "a b=1", "=1", "a=1\nb=2", "a=\xff"} {
		if c, err := patch.Parse(text); err == nil {
			t.Errorf("%q became %v", text, c)
		}
	}
}

// The TOML library needs minutes and gigabytes for these, and a pull request can put them in a scenario.
func TestParseRejectsDeepNesting(t *testing.T) {
	const depth = 20_000
	for _, text := range []string{
		"a=" + strings.Repeat("{a=", depth) + "1" + strings.Repeat("}", depth),
		strings.Repeat("a.", depth) + "a=1",
		"a=[" + strings.Repeat("1,", 3*depth) + strings.Repeat("{a=", depth) + "1" + strings.Repeat("}", depth) + "]",
		"a={" + strings.Repeat("a.", depth) + "a=1}",
	} {
		if _, err := patch.Parse(text); err == nil || len(err.Error()) > 200 {
			t.Errorf("%.20s: got %.200v", text, err)
		}
	}
}
