package tier

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestTiers(t *testing.T) {
	dir := t.TempDir()
	if err := os.Mkdir(filepath.Join(dir, "slow"), 0o755); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"a.toml", "notes.txt", "slow/b.toml"} {
		if err := os.WriteFile(filepath.Join(dir, name), nil, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	for _, test := range []struct{ slow, full, want string }{
		{"", "", "quick sample 1 4 a.toml"},
		{"1", "", "slow sample 1 4 a.toml b.toml"},
		{"", "1", "slow whole 1 2 3 4 5 a.toml b.toml"},
	} {
		t.Setenv("HOTSLOT_SLOW", test.slow)
		t.Setenv("HOTSLOT_FULL", test.full)
		got := []string{Pick(t, "quick", "slow"), Corpus(t, "sample", "whole")}
		got = append(got, Sample(t, strings.Fields("1 2 3 4 5"), 3)...)
		Files(t, dir, "*.toml", func(_ *testing.T, file string) { got = append(got, filepath.Base(file)) })
		if strings.Join(got, " ") != test.want {
			t.Errorf("HOTSLOT_SLOW=%s HOTSLOT_FULL=%s: got %q, want %q", test.slow, test.full, got, test.want)
		}
	}
}
