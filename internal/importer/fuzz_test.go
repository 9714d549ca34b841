package importer

import (
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"hotslot/internal/scenario"
)

// open returns the text of a file, compressed or not.
func open(t *testing.T, file string) string {
	t.Helper()
	f, err := os.Open(file)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	var in io.Reader = f
	if strings.HasSuffix(file, ".gz") {
		if in, err = gzip.NewReader(f); err != nil {
			t.Fatal(err)
		}
	}
	text, err := io.ReadAll(in)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// Whatever commands and keys were recorded, the scenario is valid, has their rate, and has no value.
func TestAnyRecordingIsValid(t *testing.T) {
	commands := []string{"GET K", "SET K V", "SET K V EX 5", "SET K V PX 1", "INCR K", "MGET K K K", "MSET K V K V", "DEL K K", "HGETALL K",
		"LPUSH K V", "LTRIM K 0 9", "EVAL V 2 K K V", "EVAL V 0 V", "RENAME K K", "SMOVE K K V", "BLPOP K K 0", "EXPIRE K 9", "PUBLISH K V",
		"SPUBLISH K V", "JSON.SET K . V", "XREAD STREAMS K K 0 0", "ZINCRBY K 1 V", "AUTH V", "SINTERSTORE K K K"}
	parts := []string{"user", ":", "#", "#", "{#}", "{a}", "{", "}", "%", "%d", `\x00`, `\x01`, `\xff`, `\"`, "00#", "a#bcdef"}
	rapid.Check(t, func(t *rapid.T) {
		text, at := member("1", "", "0-8191")+member("2", "", "8192-16383"), 0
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
		e, opts := NewEvidence(), options
		if err := errors.Join(e.ReadFrom("a", strings.NewReader(text)), e.Settle()); err != nil {
			t.Fatal(err)
		}
		opts.Anonymous = rapid.IntRange(0, 19).Draw(t, "anonymous") == 15 // which takes long
		d := e.Draft(opts)
		file := d.String()
		if _, err := scenario.Parse("x", []byte(file), scenario.Options{}); err != nil || strings.Contains(file, "s3cr3t") {
			t.Fatalf("%v\n%s", err, file)
		}
		if r := e.Recordings; len(r) > 0 && e.Watched() &&
			math.Abs(d.rate()*r[0].span()-float64(r[0].commands)) > 0.01 {
			t.Fatalf("not %d commands in %v s:\n%s", r[0].commands, r[0].span(), file)
		}
	})
}
