package cli

import (
	"context"
	"errors"
	"io"
	"os"
	"testing"

	"hotslot/reports/page"
)

func TestLearnExport(t *testing.T) {
	inScratchDir(t)
	wantStatus(t, exitPassed, "learn --export mine")
	contains(t, "exported lesson", fileContent(t, "mine/04-counter.md"), "# The hot key")
	contains(t, "exported scenario", fileContent(t, "mine/counter.toml"), "page:view:count")

	write(t, "mine", "01-tags.md", "edited")
	if got := call("learn", "--export", "mine"); got.status == 0 || fileContent(t, "mine/01-tags.md") != "edited" {
		t.Errorf("a second export had exit status %d, or replaced an edited file", got.status)
	}
}

func TestLearnFromDirectory(t *testing.T) {
	inScratchDir(t)
	if err := os.Mkdir("mine", 0o777); err != nil {
		t.Fatal(err)
	}
	wantStatus(t, exitUsage, "learn missing --out site")
	wantStatus(t, exitUsage, "learn mine --out site")

	write(t, "mine", "a.toml", fileContent(t, "a.toml"))
	write(t, "mine", "1-a.md", "# My lesson\n\nIt takes {{p98}}.")
	got := call("learn", "mine", "--out", "site")
	if got.status != int(exitUsage) {
		t.Errorf("an unknown metric gave exit status %d, want %d", got.status, exitUsage)
	}
	contains(t, "error", got.err, "1-a.md:3: ")

	write(t, "mine", "1-a.md", "# My lesson\n\nThe key foo is in slot {{slot foo}}.")
	m := newMain()
	m.Engine = func(context.Context, io.Writer) (*page.Engine, error) { return nil, errors.New("no compiler") }
	if got = m.call(t.Context(), "learn", "mine", "--out", "site"); got.status != 0 {
		t.Fatalf("exit status %d: %s", got.status, got.err)
	}
	contains(t, "warning", got.err, "will not link to full reports", "no compiler")
	contains(t, "page", fileContent(t, "site/index.html"), "The key foo is in slot 12182.")
}

func TestLiveLessonsNeedTheEngine(t *testing.T) {
	for _, control := range []string{
		"add_primaries = 1",
		"[[slider]]\nlabel = 'Primaries'\nsetting = 'cluster.primaries'\nmin = 3\nmax = 4\nstep = 1\ninitial = 3",
	} {
		t.Chdir(t.TempDir())
		write(t, ".", "a.toml", "duration = '50ms'\n[workload.a]\nkind = 'keys'\nkeys = 'a:%d'\nrate = '1k/s'")
		write(t, ".", "1-a.md", "# My lesson\n\n```toml figure\ntype = 'load'\n", control, "\n```")
		m := newMain()
		m.Engine = func(context.Context, io.Writer) (*page.Engine, error) { return nil, errors.New("install Go") }
		got := m.call(t.Context(), "learn", ".", "--out", "site")
		if _, err := os.Stat("site/index.html"); got.status == 0 || err == nil {
			t.Errorf("without an engine, %q had exit status %d, or wrote the page", control, got.status)
		}
		contains(t, "error", got.err, "live controls", "install Go")

		m.Engine = func(context.Context, io.Writer) (*page.Engine, error) {
			return &page.Engine{Module: []byte("module"), Loader: "loader"}, nil
		}
		if got = m.call(t.Context(), "learn", ".", "--out", "site"); got.status != 0 {
			t.Errorf("with an engine, %q had exit status %d: %s", control, got.status, got.err)
		}
	}
}
