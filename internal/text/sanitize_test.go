package text

import (
	"os/exec"
	"strings"
	"testing"
)

func TestSanitizers(t *testing.T) {
	for _, test := range []struct {
		name     string
		sanitize func(string) string
		in, want string
	}{
		{"Clean", Clean, "a\x1b[2J\n\u009b\u202eb\xff", "a [2J   b\ufffd"},
		{"Clean", Clean, "x ##[error] ###vso[task] ##teamcity[y] ## z",
			"x # #[error] ## #vso[task] # #teamcity[y] ## z"},
		{"Defuse", Defuse, "::a\n \u00a0::b\r\n\tc::d\r::e\n:::f", ": :a\n \u00a0: :b\r\n\tc::d ::e\n: ::f"},
		{"Defuse", Defuse, "\x1b[1ma", " [1ma"},
		{"DefuseColored", DefuseColored, "\x1b[1ma\x1b[0m\x1b[2J\n::b", "\x1b[1ma\x1b[0m [2J\n: :b"},
		{"Escape", Escape, " ::error::[a](b)", `: :error::\[a\](b)`},
		{"CSVCell", CSVCell, "=cmd()\x1b[31m", "'=cmd() [31m"},
		{"CSVCell", CSVCell, "\t@a;+b", "' @a;'+b"},
		{"CSVCell", CSVCell, "suffix-x16", "suffix-x16"},
	} {
		if got := test.sanitize(test.in); got != test.want {
			t.Errorf("%s(%q) = %q, want %q", test.name, test.in, got, test.want)
		}
	}
}

func TestShellQuote(t *testing.T) {
	bash, err := exec.LookPath("bash")
	if err != nil {
		t.Skip(err)
	}
	for _, word := range []string{
		"", "a.toml", "a b", "it's", "$(id)`id`*~", "=ls", "a\n::error::'; id; '\\", "\x1b[2J7\xff", "##[é",
	} {
		quoted := ShellQuote(word)
		if Clean(quoted) != quoted {
			t.Errorf("ShellQuote(%q) = %q, which is not safe to print", word, quoted)
		}
		cmd := exec.Command(bash)
		cmd.Stdin = strings.NewReader("printf %s " + quoted) // On Windows, an argument would be quoted once more.
		if got, err := cmd.Output(); err != nil || string(got) != word {
			t.Errorf("bash reads %s as %q (%v), want %q", quoted, got, err, word)
		}
	}
}

func TestShellCommandSurvivesShell(t *testing.T) {
	if _, err := exec.LookPath("bash"); err != nil {
		t.Skip("needs bash")
	}
	hostile := []string{"", "a b", "it's", `"\`, "$(touch x)", "`x`", "a\nb", "\a\v\x7f\u0085", "\xff", "=ls", "~"}
	cmd := exec.Command("bash")
	cmd.Stdin = strings.NewReader(ShellCommand(append([]string{"printf", "%s|"}, hostile...)...))
	cmd.Dir = t.TempDir()
	out, err := cmd.Output()
	if want := strings.Join(hostile, "|") + "|"; err != nil || string(out) != want {
		t.Errorf("got %q, %v, want %q", out, err, want)
	}
}

func TestFileArg(t *testing.T) {
	if got := ShellCommand(FileArg("--out=x"), FileArg("a-b")); got != "./--out=x a-b" {
		t.Errorf("got %s", got)
	}
}
