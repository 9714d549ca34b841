// Site builds the project's web site: a front page, the documentation, the playground, the lessons and an
// interactive report of each example.
//
//	site [-simulate PROGRAM] [-zensical PROGRAM] [-release DIR] [-out DIR] [EXAMPLE...]
//
// Run it in the root of the repository, as "make site" does. Without arguments, it includes the reports of all
// examples. It only collects files: Zensical renders the Markdown and starts the search index, and the simulate
// command writes the lessons and the reports. All links are relative, so the site works at any path of a web server.
package main

import (
	"errors"
	"flag"
	"fmt"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/BurntSushi/toml"

	"hotslot/scenarios"
)

var (
	simulate = flag.String("simulate", "./simulate", "run this `program` for the lessons and the reports")
	zensical = flag.String("zensical", "zensical", "run this `program` to render the site")
	release  = flag.String("release", "", "offer the release that GoReleaser has built in this `directory`")
	out      = flag.String("out", "out/site", "write the site to this `directory`, which must not exist")
)

// home is the directory with the front page, the theme and the configuration.
const home = "dev/site"

// A site maps the path of each of Zensical's input files to its contents.
type site map[string]string

func main() {
	log.SetFlags(0)
	log.SetPrefix("site: ")
	flag.Parse()
	examples := flag.Args()
	if len(examples) == 0 {
		examples = scenarios.Examples()
	}
	if err := build(examples); err != nil {
		log.Fatal(err)
	}
	log.Printf("to see the site, run: python3 -m http.server -d %s", *out)
}

func build(examples []string) error {
	scratch, err := os.MkdirTemp("", "hotslot-site-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(scratch)

	s := site{}
	if err := s.addDocs("."); err != nil {
		return err
	}
	if err := s.addInteractivePages(examples, filepath.Join(scratch, "runs")); err != nil {
		return err
	}
	if err := s.addPlayground(filepath.Join(scratch, "bundle")); err != nil {
		return err
	}
	s.linkLessonsToGuides()
	if err := s.addSearchWorker(); err != nil {
		return err
	}
	if err := s.addArchives(); err != nil {
		return err
	}

	project := filepath.Join(scratch, "project")
	if err := s.writeProject(project); err != nil {
		return err
	}
	if _, err := run(*zensical, "build", "--strict", "-f", filepath.Join(project, "zensical.toml")); err != nil {
		return err
	}
	if err := os.CopyFS(*out, os.DirFS(filepath.Join(project, "site"))); err != nil {
		return err
	}
	if err := s.completeSearchIndex(*out); err != nil {
		return err
	}
	return os.Remove(filepath.Join(*out, "404.html")) // It works only at the root of a server.
}

// addArchives adds the source code of HEAD, and the release if there is one.
func (s site) addArchives() (err error) {
	s["hotslot.tar.gz"], err = run("git", "archive", "--format=tar.gz", "--prefix=hotslot/", "HEAD")
	if err != nil || *release == "" {
		return err
	}
	commit, err := run("git", "rev-parse", "HEAD")
	if err != nil {
		return err
	}
	if err := s.addDownloads(os.DirFS(*release), strings.TrimSpace(commit)); err != nil {
		return fmt.Errorf("the release in %s: %w", *release, err)
	}
	return nil
}

// writeProject writes a Zensical project to dir.
func (s site) writeProject(dir string) error {
	config, err := s.config()
	if err != nil {
		return err
	}
	err = errors.Join(
		writeFile(filepath.Join(dir, "zensical.toml"), string(config)),
		os.CopyFS(filepath.Join(dir, "theme"), os.DirFS(filepath.Join(home, "theme"))),
	)
	for name, contents := range s {
		err = errors.Join(err, writeFile(filepath.Join(dir, "docs", name), contents))
	}
	return err
}

// config returns zensical.toml, completed with the navigation and the latest version in the changelog.
func (s site) config() ([]byte, error) {
	var config map[string]map[string]any
	if _, err := toml.DecodeFile(filepath.Join(home, "zensical.toml"), &config); err != nil {
		return nil, err
	}
	version := regexp.MustCompile(`(?m)^## (\d\S+)`).FindStringSubmatch(s["CHANGELOG.md"])
	if version == nil {
		return nil, errors.New("CHANGELOG.md has no heading with a version")
	}
	config["project"]["extra"] = map[string]any{"release": version[1]}
	config["project"]["nav"] = s.navigation()
	return toml.Marshal(config)
}

// run runs a program and returns its output. It shows the program's messages only if it fails.
func run(program string, args ...string) (string, error) {
	log.Println(filepath.Base(program), args[0], args[1])
	output, err := exec.Command(program, args...).Output()
	if exit, ok := errors.AsType[*exec.ExitError](err); ok {
		return "", fmt.Errorf("%w\n%s%s", err, output, exit.Stderr)
	}
	return string(output), err
}

func writeFile(path, contents string) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o777); err != nil {
		return err
	}
	return os.WriteFile(path, []byte(contents), 0o666)
}
