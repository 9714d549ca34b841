// Site builds a static web site with the lessons and an interactive report of each example.
//
//	site [-simulate PROGRAM] [-out DIR] [-lessons DIR] [SCENARIO...]
//
// Run it in the root of the repository, as "make site" does. Without arguments, it uses the examples of the
// gallery. The simulate command writes the lessons and the reports, and site adds a landing page and links back to
// it. All links are relative, so the site works at any path of any web server, and without one.
package main

import (
	"bytes"
	_ "embed"
	"flag"
	"fmt"
	"html/template"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"hotslot/result"
	"hotslot/scenarios"
)

var (
	simulate = flag.String("simulate", "./simulate", "run this `program`")
	out      = flag.String("out", "out/site", "write the site to this `directory`")
	lessons  = flag.String("lessons", "scenarios/lessons", "read the lessons from this `directory`")
)

//go:embed index.html
var landingPage string

// assets maps the files that the landing page refers to, to their sources.
var assets = map[string]string{
	"page.css":   "reports/page/bundle/page.css",
	"lesson.png": "docs/images/lesson.png",
}

// An example is a scenario as the landing page shows it. Its report is NAME.html.
type example struct {
	result.Scenario
	Name string
}

func main() {
	log.SetFlags(0)
	log.SetPrefix("site: ")
	flag.Parse()
	names := flag.Args()
	if len(names) == 0 {
		names = scenarios.Examples()
	}
	if err := build(names); err != nil {
		log.Fatal(err)
	}
	log.Printf("wrote %s", filepath.Join(*out, "index.html"))
}

func build(names []string) error {
	scratch, err := os.MkdirTemp("", "hotslot-site-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(scratch)

	if err := run("learn", *lessons, "--out", scratch); err != nil {
		return err
	}
	if err := addPage("learn.html", filepath.Join(scratch, "index.html")); err != nil {
		return err
	}
	var examples []example
	for _, name := range names {
		e, err := addExample(name, scratch)
		if err != nil {
			return err
		}
		examples = append(examples, e)
	}
	for name, source := range assets {
		data, err := os.ReadFile(source)
		if err != nil {
			return err
		}
		if err := write(name, data); err != nil {
			return err
		}
	}
	var index bytes.Buffer
	if err := template.Must(template.New("").Parse(landingPage)).Execute(&index, examples); err != nil {
		return err
	}
	return write("index.html", index.Bytes())
}

// addExample runs a scenario, given by its name or its path, and adds its report to the site.
func addExample(scenario, scratch string) (example, error) {
	name := strings.TrimSuffix(filepath.Base(scenario), ".toml")
	dir := filepath.Join(scratch, name)
	if err := run("run", scenario, "--interactive", "--out", dir); err != nil {
		return example{}, err
	}
	saved, err := os.ReadFile(filepath.Join(dir, "result.json"))
	if err != nil {
		return example{}, err
	}
	r, err := result.Read(bytes.NewReader(saved))
	if err != nil {
		return example{}, err
	}
	return example{r.Scenario, name}, addPage(name+".html", filepath.Join(dir, "report.html"))
}

// run runs the simulate command, and shows its output only if it fails.
func run(args ...string) error {
	log.Println("simulate", args[0], args[1])
	if output, err := exec.Command(*simulate, args...).CombinedOutput(); err != nil {
		return fmt.Errorf("%w\n%s", err, output)
	}
	return nil
}

// addPage copies a page of package reports/page to the site, and adds a link to the landing page to its toolbars.
// It fails if the page lacks the engine, about which the simulate command only warns.
func addPage(name, source string) error {
	const toolbar, emptyEngine = `<p class="toolbar">`, `id="engine"></script>`
	page, err := os.ReadFile(source)
	switch {
	case err != nil:
		return err
	case bytes.Contains(page, []byte(emptyEngine)):
		return fmt.Errorf("%s has no engine. To see why, run 'simulate learn'", name)
	}
	return write(name, bytes.ReplaceAll(page, []byte(toolbar), []byte(toolbar+`<a href="index.html">Home</a>`)))
}

func write(name string, data []byte) error {
	if err := os.MkdirAll(*out, 0o777); err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(*out, name), data, 0o666)
}
