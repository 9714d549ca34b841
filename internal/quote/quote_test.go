package quote

import (
	"strings"
	"testing"

	"github.com/BurntSushi/toml"
)

var hostile = []string{
	"", "plain", "a b", "it's", `"\`, "$(touch x)", "`x`", "a\nb = 1", "\a\v\x7f\u0085", "\xff", "=ls", "~",
	"a.b", "]\n",
}

// Any text round-trips as a TOML key and as a value, and cannot break out of a comment.
func FuzzTOML(f *testing.F) {
	for _, text := range hostile {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		doc := TOMLKey(text) + " = " + TOML(text) + " # " + Comment(text) + "\n"
		var got map[string]string
		_, err := toml.Decode(doc, &got)
		if want := strings.ToValidUTF8(text, "\uFFFD"); err != nil || len(got) != 1 || got[want] != want {
			t.Errorf("decoding %q: got %q, %v", doc, got, err)
		}
	})
}

func TestTOMLLiterals(t *testing.T) {
	got := TOML([]string{"a", "\a"}) + " " + TOML([]int(nil)) + " " + TOML(true)
	if want := `["a", "\u0007"] [] true`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
