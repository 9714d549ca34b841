package cli

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"

	"github.com/spf13/cobra"

	"hotslot/internal/system/confine"
	"hotslot/internal/system/outdir"
	"hotslot/internal/teach/lessons"
	"hotslot/reports/page"
)

func (m *Main) learnCommand() *cobra.Command {
	var out, export string
	cmd := &cobra.Command{
		Use:   "learn [LESSONS]",
		Short: "Open interactive lessons in the browser",
		Long: `Open short interactive lessons, a playground and diagnosis exercises about Redis
Cluster in the browser. Their pictures and numbers come from simulated runs. The
page is a single file that works offline.

LESSONS is a directory of your own lessons, written in Markdown, to use instead
of the built-in ones. Use --export to get the built-in lessons as a starting
point.

With --out, the page is written to a directory that any web server can host.`,
		Example: `  simulate learn
  simulate learn --export my-lessons
  simulate learn my-lessons --out site`,
		Args: argsBetween(0, 1),
		ValidArgsFunction: func(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
			return nil, cobra.ShellCompDirectiveFilterDirs
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			switch {
			case export != "" && (out != "" || len(args) > 0):
				return errors.New("--export only copies the built-in lessons. Use it without LESSONS and --out")
			case export != "":
				return m.exportLessons(export)
			case len(args) == 0:
				return m.learn(cmd.Context(), lessons.Builtin(), out)
			}
			if info, err := os.Stat(args[0]); err != nil || !info.IsDir() {
				return fmt.Errorf("%s is not a directory. Run 'simulate learn' without arguments "+
					"for the built-in lessons", args[0])
			}
			return m.learn(cmd.Context(), confine.Dir(args[0]), out)
		},
	}
	flagSet{cmd}.add("out", "write the page to `DIR` instead of opening it", storeIn(&out))
	flagSet{cmd}.add("export", "copy the built-in lessons to `DIR` for editing", storeIn(&export))
	return cmd
}

// exportLessons copies the built-in lessons to dir. It never overwrites a file.
func (m *Main) exportLessons(dir string) error {
	var files []outdir.NewFile
	err := fs.WalkDir(lessons.Builtin(), ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		data, err := fs.ReadFile(lessons.Builtin(), name)
		files = append(files, outdir.NewFile{Path: filepath.Join(dir, name), Data: data, Perm: 0o666})
		return err
	})
	if err == nil {
		err = outdir.Create(files...)
	}
	if errors.Is(err, fs.ErrExist) {
		return m.fail(fmt.Errorf("--export: %s already contains lessons. Choose a new directory", dir))
	} else if err != nil {
		return m.fail(fmt.Errorf("--export: %w", err))
	}
	fmt.Fprintln(m.Stderr, "copied the lessons to", dir)
	return nil
}

const lessonsFile = "index.html"

// learn writes the page for the lessons in source to dir. If dir is empty, it opens the
// page in a browser instead.
func (m *Main) learn(ctx context.Context, source fs.FS, dir string) (err error) {
	open := dir == ""
	if open {
		if dir, err = os.MkdirTemp("", "hotslot-"); err != nil {
			return m.fail(err)
		}
	}
	path := filepath.Join(dir, lessonsFile)
	if err := m.writeLessons(m.interruptible(ctx), source, outdir.Dir{Path: dir}); err != nil {
		if open {
			os.RemoveAll(dir)
		}
		return m.fail(err)
	}
	fmt.Fprintln(m.Stderr, "wrote the lessons to", path)
	if open {
		return m.openBrowser(path)
	}
	return nil
}

func (m *Main) writeLessons(ctx context.Context, source fs.FS, dir outdir.Dir) error {
	if err := dir.Check(lessonsFile); err != nil {
		return fmt.Errorf("--out: %w", err)
	}
	progress := m.newProgress("lessons", false)
	all, err := lessons.Build(ctx, source, progress.update)
	progress.clear()
	switch {
	case errors.As(err, new(*lessons.Error)), errors.Is(err, lessons.ErrNoLessons):
		return inputError(err.Error())
	case err != nil:
		return err
	}
	var engine *page.Engine
	var engineErr error
	if m.Engine != nil {
		engine, engineErr = m.Engine(ctx, m.Stderr)
	}
	if ctx.Err() != nil {
		return ctx.Err()
	}
	var html bytes.Buffer
	switch err := page.Lessons(&html, all, engine); {
	case errors.Is(err, page.ErrNeedsEngine) && engineErr != nil:
		return fmt.Errorf("%w: %w", err, engineErr)
	case err != nil:
		return err
	case engineErr != nil:
		m.warn("the lessons will not link to full reports, which need the simulator for the browser: %v", engineErr)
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
