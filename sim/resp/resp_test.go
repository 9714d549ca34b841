package resp

import "testing"

// The expected texts are the output of redis-cli 7.0.15.
func TestFormat(t *testing.T) {
	reply := []any{[]any{int64(1), []any{"a\"\n\xff", nil}}, []any{}, OK, Error("ERR no")}
	const want = `1) 1) (integer) 1
   2) 1) "a\"\n\xff"
      2) (nil)
2) (empty array)
3) OK
4) (error) ERR no
`
	if got := Format(reply); got != want {
		t.Errorf("Format = \n%swant\n%s", got, want)
	}
	if got, want := FormatRaw(reply[:3]), "1\na\"\n\xff\n\n\nOK\n"; got != want {
		t.Errorf("FormatRaw = %q, want %q", got, want)
	}
}

func TestMatch(t *testing.T) {
	for _, tt := range []struct {
		pattern, s string
		want       bool
	}{
		{"*", "", true},
		{"", "a", false},
		{"a*", "a/b", true},
		{"*b*c", "abbbc", true},
		{"*b*c", "abcd", false},
		{"a?c", "abc", true},
		{"a?c", "ac", false},
		{"[a-c]x", "bx", true},
		{"[^a-c]x", "bx", false},
		{"[xy", "y", true},
		{`\*`, "*", true},
		{`\*`, "a", false},
		{"{t}:*", "{t}:1", true},
	} {
		if got := Match(tt.pattern, tt.s); got != tt.want {
			t.Errorf("Match(%q, %q) = %v", tt.pattern, tt.s, got)
		}
	}
}
