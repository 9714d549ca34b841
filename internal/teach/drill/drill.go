// Package drill loads on-call drills. A drill is a scenario in which something is wrong, NAME.toml, and a
// Markdown file that tells its story, NAME.md. See docs/guides/drills.md for the format.
package drill

import (
	"embed"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/BurntSushi/toml"

	"hotslot/internal/scenario"
	"hotslot/internal/teach/serve"
)

//go:embed builtin
var builtin embed.FS

// Builtin returns the drills that ship with hotslot.
func Builtin() fs.FS {
	dir, _ := fs.Sub(builtin, "builtin") // The path is valid.
	return dir
}

// Names returns the names of the drills in dir, in order.
func Names(dir fs.FS) []string {
	names, _ := fs.Glob(dir, "*.md") // The pattern is valid.
	for i := range names {
		names[i] = strings.TrimSuffix(names[i], ".md")
	}
	return names
}

// A Drill is one variant of a drill.
type Drill struct {
	// The SLO, which must hold in each of RecoverySeconds consecutive seconds.
	P99       time.Duration `toml:"p99"`
	ErrorRate float64       `toml:"error_rate"` // fraction of operations

	Changes []Change `toml:"change"`

	// Vary maps a text in the two files to its replacements. Variant n uses entry n of every list.
	Vary map[string][]string `toml:"vary"`

	Page, Cause, ShortestPath string   `toml:"-"` // sections of the Markdown file
	Hints                     []string `toml:"-"`
	Scenario                  string   `toml:"-"` // contents of the scenario file
}

// A MenuEntry is a change that the player can deploy. All drills share one menu, so that it does not
// give away the cause.
type MenuEntry struct {
	Name   string
	Target string // what the player must name, such as "KEY"; empty if nothing
	Text   string

	// Set holds settings that the entry needs in every scenario, as for the --set flag. Start names
	// the events among them that it starts.
	Set, Start []string
}

//go:embed menu.toml
var menuFile string

// Menu lists the changes that the player can deploy.
var Menu = func() []MenuEntry {
	var file struct{ Entry []MenuEntry }
	if _, err := toml.Decode(menuFile, &file); err != nil {
		panic(err)
	}
	return file.Entry
}()

// menuEntry returns the entry with the given name, or nil if there is none.
func menuEntry(name string) *MenuEntry {
	if i := slices.IndexFunc(Menu, func(e MenuEntry) bool { return e.Name == name }); i >= 0 {
		return &Menu[i]
	}
	return nil
}

// A Change is the effect of a menu entry on a drill. It replaces some workloads with others, which send
// nothing until then. An entry has no effect on a target that the drill does not list.
type Change struct {
	Do     string   `toml:"do"`     // name of the MenuEntry
	Target string   `toml:"target"` // a key or hash tag, which stands for its slot
	Stop   []string `toml:"stop"`
	Start  []string `toml:"start"`
	Right  bool     `toml:"right"` // it is part of a solution, and does not count as a wrong deployment
}

// RecoverySeconds is how long the SLO must be met for a drill to be solved.
const RecoverySeconds = 5

// Load reads the variant of the named drill that seed selects. Its errors name the file at fault.
func Load(dir fs.FS, name string, seed uint64) (*Drill, error) {
	story, err := fs.ReadFile(dir, name+".md")
	if err != nil {
		return nil, err
	}
	settings, err := fs.ReadFile(dir, name+".toml")
	if err != nil {
		return nil, err
	}
	d, err := parse(string(story))
	if err != nil {
		return nil, fmt.Errorf("%s.md: %w", name, err)
	}
	var pairs []string
	for _, old := range slices.Sorted(maps.Keys(d.Vary)) {
		pairs = append(pairs, old, d.Vary[old][seed%uint64(len(d.Vary[old]))])
	}
	vary := strings.NewReplacer(pairs...).Replace
	d.Scenario, d.Page, d.Cause, d.ShortestPath = vary(string(settings)), vary(d.Page), vary(d.Cause),
		vary(d.ShortestPath)
	for i := range d.Hints {
		d.Hints[i] = vary(d.Hints[i])
	}
	for i := range d.Changes {
		d.Changes[i].Target = vary(d.Changes[i].Target)
	}
	return d, nil
}

func parse(story string) (*Drill, error) {
	parts := strings.SplitN(strings.ReplaceAll(story, "\r\n", "\n"), "+++\n", 3)
	if len(parts) < 3 || parts[0] != "" {
		return nil, errors.New("the file must start with settings between two lines of +++")
	}
	d := new(Drill)
	meta, err := toml.Decode("\n"+parts[1], d) // The line break keeps the line numbers right.
	switch {
	case err != nil:
		return nil, err
	case len(meta.Undecoded()) > 0:
		return nil, fmt.Errorf("unknown setting %s. Use p99, error_rate, vary and change", meta.Undecoded()[0])
	case d.P99 <= 0:
		return nil, errors.New(`the SLO is missing. For example: p99 = "5ms"`)
	}
	for old, list := range d.Vary {
		if len(list) == 0 || old == "" {
			return nil, errors.New("vary: each text needs at least one replacement")
		}
	}
	sections := map[string]string{}
	for _, section := range strings.Split("\n"+parts[2], "\n## ")[1:] {
		title, body, _ := strings.Cut(section, "\n")
		sections[strings.TrimSpace(title)] = strings.Trim(body, "\n")
	}
	for _, title := range []string{"Page", "Hints", "Cause", "Shortest path"} {
		if sections[title] == "" {
			return nil, fmt.Errorf(`the section "## %s" is missing`, title)
		}
	}
	d.Page = sections["Page"]
	d.Cause = sections["Cause"]
	d.ShortestPath = sections["Shortest path"]
	d.Hints = strings.Split("\n"+sections["Hints"], "\n- ")[1:]
	return d, nil
}

// Prepare fills in the scenario of session and loads it. It returns an error if the scenario is
// invalid, or if a change is not on the menu or names a workload that it cannot stop or start.
func (d *Drill) Prepare(session *serve.Session) (*scenario.Scenario, error) {
	session.Text = d.Scenario
	for _, entry := range Menu {
		session.Options.Set = append(session.Options.Set, entry.Set...)
	}
	s, err := session.Load()
	if err != nil {
		return nil, err
	}
	for _, c := range d.Changes {
		if menuEntry(c.Do) == nil {
			return nil, fmt.Errorf(`%s: the change %q is not on the menu. Type "menu" in any drill to see it`,
				session.File, c.Do)
		}
		session.Gateway.Standby = append(session.Gateway.Standby, c.Start...)
		for _, name := range slices.Concat(c.Stop, c.Start) {
			if !slices.ContainsFunc(s.Strategies[0].Settings.Workloads, func(w scenario.Workload) bool {
				return w.Name == name && w.Workers == 0 && !w.Kind.Info().HasConsumers
			}) {
				return nil, fmt.Errorf("%s: the change %q needs an open-loop workload named %q",
					session.File, c.Do, name)
			}
		}
	}
	return s, nil
}

// MeetsSLO reports whether one second was good enough. Hiding keys from the application is not a way
// to meet the SLO.
func (d *Drill) MeetsSLO(s serve.Status) bool {
	return s.Succeeded > 0 && s.P99 <= d.P99 && s.ErrorRate() <= d.ErrorRate && s.MisplacedKeys == 0
}
