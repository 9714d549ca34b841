package cli

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"

	"github.com/spf13/cobra"

	"hotslot/internal/experiment"
	"hotslot/internal/lessons"
	"hotslot/internal/outdir"
	"hotslot/internal/request"
	"hotslot/internal/scenario"
	"hotslot/reports/page"
)

func (m *Main) learnCommand() *cobra.Command {
	var out string
	cmd := &cobra.Command{
		Use:   "learn",
		Short: "Open interactive lessons in the browser",
		Long: `Open short interactive lessons about Redis Cluster in the browser. Each lesson
asks you to predict an outcome, simulates it, and explains the result. The page
includes the simulator and works offline.

With --out, the page is written to a directory that any web server can host.`,
		Example: `  simulate learn
  simulate learn --out site`,
		Args:              argsBetween(0, 0),
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE:              func(cmd *cobra.Command, _ []string) error { return m.learn(cmd.Context(), out) },
	}
	flagSet{cmd}.add("out", "write the page to `DIR` instead of opening it", storeIn(&out))
	return cmd
}

func (m *Main) learn(ctx context.Context, dir string) (err error) {
	open := dir == ""
	if open {
		if dir, err = os.MkdirTemp("", "hotslot-"); err != nil {
			return m.fail(err)
		}
	}
	path := filepath.Join(dir, lessonsFile)
	if err := m.writeLessons(ctx, outdir.Dir{Path: dir}); err != nil {
		return m.fail(err)
	}
	fmt.Fprintln(m.Stderr, "wrote the lessons to", path)
	if open {
		return m.openBrowser(path)
	}
	return nil
}

const lessonsFile = "index.html"

// writeLessons writes the lessons page. The first lesson is simulated in advance so
// that the page has a result to show right away.
func (m *Main) writeLessons(ctx context.Context, dir outdir.Dir) error {
	if err := dir.Check(lessonsFile); err != nil {
		return fmt.Errorf("--out: %w", err)
	}
	engine, err := m.Engine(m.Stderr)
	if err != nil {
		return fmt.Errorf("the lessons need the interactive simulator: %w", err)
	}
	all := lessons.All()
	s, err := scenario.Parse(all[0].File, []byte(all[0].Text), scenario.Options{})
	if err != nil {
		return err
	}
	req := &request.Request{File: all[0].File, Record: true}
	r, err := req.Run(ctx, s, m.simulateWithProgress("first lesson", false), experiment.Options{})
	if err != nil {
		return err
	}
	var html bytes.Buffer
	if err := page.Report(&html, r, engine, all...); err != nil {
		return err
	}
	_, err = dir.Add([]outdir.File{{Name: lessonsFile, Data: html.Bytes()}})
	return err
}

// openBrowser opens path in the default browser. Failure is only a warning, because the
// path has already been printed.
func (m *Main) openBrowser(path string) error {
	opener := map[string]string{"darwin": "open", "windows": "explorer"}[runtime.GOOS]
	if opener == "" {
		opener = "xdg-open"
	}
	if err := exec.Command(opener, path).Start(); err != nil {
		fmt.Fprintln(m.Stderr, "could not open a browser:", err)
	}
	return nil
}
