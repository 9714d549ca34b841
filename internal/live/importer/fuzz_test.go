package importer

import (
	"errors"
	"fmt"
	"math"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"hotslot/internal/live/evidence"
	"hotslot/internal/scenario"
	"hotslot/internal/testutil/dumps"
	"hotslot/internal/testutil/tier"
)

// For any recorded commands and keys, the scenario is valid, has the recorded rate,
// and contains no values.
func TestAnyRecordingIsValid(t *testing.T) {
	tier.Slow(t)
	commands := []string{
		"GET K", "SET K V", "SET K V EX 5", "SET K V PX 1", "INCR K", "MGET K K K", "MSET K V K V", "DEL K K",
		"HGETALL K",
		"LPUSH K V", "LTRIM K 0 9", "EVAL V 2 K K V", "EVAL V 0 V", "RENAME K K", "SMOVE K K V", "BLPOP K K 0",
		"EXPIRE K 9", "PUBLISH K V",
		"SPUBLISH K V", "JSON.SET K . V", "XREAD STREAMS K K 0 0", "ZINCRBY K 1 V", "AUTH V", "SINTERSTORE K K K",
	}
	parts := []string{
		"user", ":", "#", "#", "{#}", "{a}", "{", "}", "%", "%d", `\x00`, `\x01`, `\xff`, `\"`, "00#", "a#bcdef",
	}
	rapid.Check(t, func(t *rapid.T) {
		text, at := dumps.Member("1", "", "0-8191")+dumps.Member("2", "", "8192-16383"), 0
		for range rapid.IntRange(1, 4).Draw(t, "kinds") {
			command := `"` + strings.ReplaceAll(rapid.SampledFrom(commands).Draw(t, "command"), " ", `" "`) + `"`
			key := strings.Join(rapid.SliceOfN(rapid.SampledFrom(parts), 0, 5).Draw(t, "key"), "")
			command = strings.NewReplacer(`"K"`, `"`+key+`"`, `"V"`, `"s3cr3t"`).Replace(command)
			gap, numbers := rapid.SampledFrom([]int{1000, 5}).Draw(t, "gap"), rapid.IntRange(1, 50).Draw(t, "numbers")
			for range 30 {
				at += gap
				text += fmt.Sprintf("1797982993.%06d [0 10.0.0.9:1] %s\n", at, command)
			}
			for i := 0; strings.Contains(text, "#"); i++ {
				text = strings.Replace(text, "#", fmt.Sprint(i*i%numbers), 1)
			}
		}
		e, opts := evidence.New(), Options{}
		if err := errors.Join(e.ReadFrom("a", strings.NewReader(text)), e.Resolve()); err != nil {
			t.Fatal(err)
		}
		opts.Anonymous = rapid.Bool().Draw(t, "anonymous")
		d := NewDraft(e, opts)
		file := d.String()
		if _, err := scenario.Parse("x", []byte(file), scenario.Options{}); err != nil ||
			strings.Contains(file, "s3cr3t") {
			t.Fatalf("%v\n%s", err, file)
		}
		if r := e.Recordings; len(r) > 0 && e.CoversAllPrimaries() &&
			math.Abs(recordedRate(e)*r[0].Span()-float64(len(r[0].Calls))) > 0.01 {
			t.Fatalf("not %d commands in %v s:\n%s", len(r[0].Calls), r[0].Span(), file)
		}
	})
}

// Counters that no real cluster could produce must not yield an invalid scenario.
func TestImplausibleNumbers(t *testing.T) {
	const huge = "9999999999999999999"
	seeds := dumps.FormatSeeds()
	for name, number := range map[string]string{
		"memtier":             "2",
		"redis-cli --latency": "0.21",
		"Prometheus query":    "90000",
	} {
		text := strings.Replace(seeds[name], number, huge, 1)
		e, err := importTexts(t, text, seeds["CLUSTER NODES"])
		if err == nil && !isValidScenario(NewDraft(e, Options{}).String()) {
			t.Errorf("%s: invalid scenario:\n%s", name, NewDraft(e, Options{}))
		}
	}
}
