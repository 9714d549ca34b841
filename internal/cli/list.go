package cli

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/BurntSushi/toml"
	"github.com/spf13/cobra"

	"hotslot/internal/metric"
	"hotslot/internal/patch"
	"hotslot/internal/run/diagnosis"
	"hotslot/internal/scenario"
	"hotslot/internal/scenario/catalog"
	"hotslot/internal/scenario/schema"
	"hotslot/internal/scenario/threshold"
	"hotslot/internal/text"
	"hotslot/scenarios"
	"hotslot/sim/cost"
	"hotslot/sim/fault"
	"hotslot/sim/versions"
	"hotslot/sim/wire"
	"hotslot/workloads"
	"hotslot/workloads/recording"
)

// A topic is an argument of the list command.
type topic struct {
	name, title string
	sections    func(selection) ([]section, error)
	alias       string // another accepted name
}

// A selection says how much of a long topic to list. The zero value selects what most
// users need.
type selection struct {
	all     bool
	keyword string // if set, only the matching entries are listed, whether common or not
}

// isShort reports whether s selects only the common entries.
func (s selection) isShort() bool { return s == selection{} }

// includes reports whether s selects an entry, given the texts to search for the keyword.
func (s selection) includes(common bool, texts ...string) bool {
	if s.keyword != "" {
		return strings.Contains(strings.ToLower(strings.Join(texts, "\n")), strings.ToLower(s.keyword))
	}
	return s.all || common
}

// A section is a group of rows in a list.
type section struct {
	title string // optional
	rows  [][]string
	note  string // optional text after the rows
}

// formatSections formats the sections that are not empty, with their columns aligned.
func formatSections(sections []section) string {
	var rows [][]string
	for _, s := range sections {
		rows = append(rows, s.rows...)
	}
	lines := slices.Collect(strings.Lines(text.Columns(rows)))
	var blocks []string
	for _, s := range sections {
		block, indent := "", ""
		if s.title != "" && len(s.rows) > 0 {
			block, indent = s.title+"\n", "  "
		}
		for _, line := range lines[:len(s.rows)] {
			block += indent + line
		}
		lines = lines[len(s.rows):]
		block += s.note
		if block != "" {
			blocks = append(blocks, block)
		}
	}
	return strings.Join(blocks, "\n")
}

// moreNote returns the section that ends a short list and says how to see the rest.
func moreNote(topic string, total int, example string) section {
	return section{
		note: fmt.Sprintf("These are the common %s. Add --all to list all %d, or search them: "+
			"simulate list %[1]s %[3]s\n",
			topic, total, example),
	}
}

func nameAlone(name string) []string { return []string{name} }

func topics() []topic {
	wholeRow := func(row []string) []string { return row }
	return []topic{
		{"settings", "Scenario settings", listSettings, ""},
		{"scenarios", "Built-in scenarios", listScenarios, ""},
		{"profiles", "CPU cost profiles for nodes", rowsOf(cost.Profiles, func(name string) []string {
			_, about, _ := cost.Profile(name)
			return []string{name, about}
		}), ""},
		{"node-types", "Node types of managed services", listNodeTypes, "nodes"},
		{"versions", "Server versions and the releases they model", rowsOf(versions.Names, func(name string) []string {
			_, about, _ := versions.Lookup(name)
			return []string{name, about}
		}), ""},
		{"clusters", "Deployment types: Redis Cluster and its alternatives",
			rowsOf(scenario.Kinds, func(k scenario.KindInfo) []string {
				return []string{string(k.Name), k.Description}
			}), ""},
		{"libraries", "Client libraries, or the defaults of one", listLibraries, ""},
		{"workloads", "Kinds of workload", rowsOf(workloads.Kinds, func(k workloads.KindInfo) []string {
			return []string{string(k.Name), k.Description}
		}), ""},
		{"presets", "Workload presets",
			rowsOf(workloads.Presets, func(p workloads.Preset) []string {
				return []string{p.Name, p.Description}
			}), ""},
		{"commands", "Simulated commands and the Redis commands they stand for", rowsOf(commandRows, wholeRow),
			"recorded"},
		{"metrics", "Metrics for thresholds", listMetrics, ""},
		{"rules", "Diagnostic rules that produce findings",
			rowsOf(diagnosis.All, func(r *diagnosis.Rule) []string { return []string{string(r.Name), r.Doc} }), ""},
		{"actions", "Actions that events can perform", rowsOf(fault.Actions, func(a fault.Action) []string {
			return []string{string(a.Do), a.Description + "; settings: " + strings.Join(a.Settings, ", ")}
		}), "events"},
		{"timeline", "Event types in the timeline", rowsOf(threshold.EventKinds, nameAlone), "kinds"},
	}
}

// rowsOf returns the sections function of a topic that is short enough to list in full.
// Each element of all() becomes a row.
func rowsOf[T any](all func() []T, row func(T) []string) func(selection) ([]section, error) {
	return func(sel selection) ([]section, error) {
		var rows [][]string
		for _, one := range all() {
			if cells := row(one); sel.includes(true, cells...) {
				rows = append(rows, cells)
			}
		}
		return []section{{rows: rows}}, nil
	}
}

func topicNames() (names []string) {
	for _, t := range topics() {
		names = append(names, t.name)
	}
	return names
}

// topicTable returns the names of the topics and their titles, in two indented columns.
func topicTable() string {
	var rows [][]string
	for _, t := range topics() {
		rows = append(rows, []string{"  " + t.name, t.title})
	}
	return text.Columns(append(rows, []string{"  schema", "JSON Schema of scenario files, for editors"}))
}

func (m *Main) listCommand() *cobra.Command {
	var sel selection
	cmd := &cobra.Command{
		Use:   "list [TOPIC [KEYWORD]]",
		Short: "List built-in scenarios, settings, metrics, actions and more",
		Long: `List the built-in scenarios and the names that you can use in a scenario file.

Topics:
` + topicTable() + `
The lists of settings, scenarios and metrics show only what most people need.
Add --all to see everything, or a keyword to search the whole list.

You can search the settings by table, by name, or by their name in redis.conf.
The keyword "advanced" lists the constants of the model and the quirks of client
libraries, which may change in a minor release.`,
		Example: `  simulate list scenarios
  simulate list metrics --all
  simulate list libraries lettuce
  simulate list settings client.cache
  simulate list settings cluster-node-timeout`,
		Args: argsBetween(0, 2),
		ValidArgsFunction: func(_ *cobra.Command, args []string, prefix string) ([]string, cobra.ShellCompDirective) {
			if len(args) > 0 {
				return nil, cobra.ShellCompDirectiveNoFileComp
			}
			return withPrefix(append(topicNames(), "schema"), prefix), cobra.ShellCompDirectiveNoFileComp
		},
		RunE: func(_ *cobra.Command, args []string) error {
			switch {
			case len(args) == 0 && sel.all:
				return m.listEverything()
			case len(args) == 0:
				return m.print("Topics:\n" + topicTable() + "\nFor example: simulate list scenarios\n")
			case args[0] == "schema" && len(args) > 1:
				return fmt.Errorf("unexpected argument %q", args[1])
			case args[0] == "schema":
				return m.print(scenario.JSONSchema())
			}
			sel.keyword = strings.Join(args[1:], "")
			return m.list(args[0], sel)
		},
	}
	flagSet{cmd}.addBool("all", "list everything, not only the common entries", &sel.all)
	return cmd
}

// list prints the selected entries of one topic.
func (m *Main) list(name string, sel selection) error {
	for _, t := range topics() {
		if t.name != name && t.alias != name {
			continue
		}
		sections, err := t.sections(sel)
		if err != nil {
			return err
		}
		list := formatSections(sections)
		if list == "" {
			return fmt.Errorf("no %s match %q. Run 'simulate list %[1]s --all' to see them all", t.name, sel.keyword)
		}
		return m.print(list)
	}
	return schema.CheckChoice("topic", name, topicNames())
}

// listEverything prints every topic in full under its title.
func (m *Main) listEverything() error {
	var lists []string
	for _, t := range topics() {
		sections, err := t.sections(selection{all: true})
		if err != nil {
			return err
		}
		lists = append(lists, "# "+t.title+"\n\n"+formatSections(sections))
	}
	return m.print(strings.Join(lists, "\n"))
}

// listScenarios lists built-in scenarios with their titles, by directory. A short list
// has one row for each of the directories that are not common.
func listScenarios(sel selection) (sections []section, _ error) {
	names, others := builtinNames(), section{title: "Other directories"}
	for _, dir := range scenarios.Directories() {
		s, count := section{title: dir.Description}, 0
		for _, name := range names {
			if path.Dir(name) != dir.Name {
				continue
			}
			var header struct{ Title string }
			if _, err := toml.DecodeFS(scenarios.FS, name+scenarioExt, &header); err != nil {
				return nil, err
			}
			count++
			if sel.includes(dir.Common, name, header.Title) {
				s.rows = append(s.rows, []string{name, header.Title})
			}
		}
		sections = append(sections, s)
		if !dir.Common {
			others.rows = append(others.rows, []string{dir.Name + "/", fmt.Sprintf("%s (%d)", dir.Description, count)})
		}
	}
	if sel.isShort() {
		sections = append(sections, others, moreNote("scenarios", len(names), "lessons"))
	}
	return sections, nil
}

// listLibraries lists the client libraries or, if the keyword names one, the settings that it implies.
func listLibraries(sel selection) ([]section, error) {
	release, defaults, withSentinel := scenario.LibraryDefaults(sel.keyword)
	if release == "" {
		return rowsOf(scenario.Libraries, nameAlone)(sel)
	}
	sections := []section{defaultsSection("Defaults of "+release, defaults)}
	if withSentinel != nil {
		sections = append(sections, defaultsSection("With Sentinel", withSentinel))
	}
	library, _, _ := strings.Cut(release, "@")
	note := "For the other settings, run: simulate list settings client\nReleases: " +
		strings.Join(scenario.LibraryReleases(library), ", ") + "\n"
	return append(sections, section{note: note}), nil
}

// defaultsSection lists the settings of a library's profile with their descriptions.
func defaultsSection(title string, defaults patch.Patch) section {
	s := section{title: title}
	var previous string
	for _, c := range defaults {
		row := []string{string(c.Path), patch.Literal(c.Value), ""}
		if setting := scenario.Lookup(c.Path); setting.Path != previous { // The keys of a table share its description.
			row[2], previous = setting.Description, setting.Path
		}
		s.rows = append(s.rows, row)
	}
	return s
}

const enhancedIONote = `GETs/s ranges from no gain from enhanced I/O to the provider's figure for its newest version.
Simulations assume at most half of that gain. See docs/reference/node-types.md for the sources.
`

// listNodeTypes lists the built-in node types with their main figures, and explains the notes of those that it lists.
func listNodeTypes(sel selection) ([]section, error) {
	types := catalog.Builtin()
	var rows [][]string
	var notes []string
	for i, row := range types.Table() {
		if !sel.includes(true, row...) {
			continue
		}
		rows = append(rows, row)
		if i == 0 { // the headings
			continue
		}
		switch t := types[i-1]; {
		case t.Retirement != nil:
			notes = append(notes, t.Retirement.String()+".\nSee "+t.Retirement.URL+"\n")
		case len(t.IOGains) > 0:
			notes = append(notes, enhancedIONote)
		}
	}
	return []section{{rows: rows}, {note: strings.Join(slices.Compact(notes), "\n")}}, nil
}

// listMetrics lists the metrics that thresholds can use, by group.
func listMetrics(sel selection) (sections []section, _ error) {
	all := metric.All()
	for i, id := range all {
		m := id.Info()
		if i == 0 || m.Group != all[i-1].Info().Group {
			sections = append(sections, section{title: m.Group})
		}
		if s := &sections[len(sections)-1]; sel.includes(m.Common, m.Name, m.Group, m.Description) {
			s.rows = append(s.rows, []string{m.Name, describeMetric(m)})
		}
	}
	if sel.isShort() {
		sections = append(sections, moreNote("metrics", len(all), "failover"))
	}
	return sections, nil
}

// describeMetric returns the description of m with its unit and selectors.
func describeMetric(m *metric.Info) string {
	about := m.Description
	if m.Unit != metric.Unitless {
		about += ", in " + string(m.Unit)
	}
	var restrictions []string
	for _, s := range m.Selectors {
		if s == m.RequiredSelector {
			s += " (required)"
		}
		restrictions = append(restrictions, s)
	}
	if len(restrictions) > 0 {
		about += "; select by " + strings.Join(restrictions, ", ")
	}
	if !m.AcceptsWindow() {
		about += "; whole run only"
	}
	return about
}

// commandRows lists the modeled commands with their complexity, followed by those that
// are not modeled and those that recordings skip.
func commandRows() [][]string {
	var rows [][]string
	for _, name := range wire.Names() {
		c, _ := wire.ParseCommand(name)
		if !c.RoutedBySlot() || c.IsAdmin() {
			continue
		}
		about := "read"
		switch {
		case !strings.EqualFold(name, c.String()):
			rows = append(rows, []string{name, "memcached; runs as " + c.String()})
			continue
		case c.Writes():
			about = "write"
		case c.Publishes():
			about = "publish"
		}
		about += ", " + c.Complexity().String()
		if c.TakesCount() {
			about += fmt.Sprintf("; count %d by default", c.Count(0))
		}
		if since := c.Since(); !since.Includes(versions.Names()[0]) {
			about += "; " + since.String()
		}
		rows = append(rows, []string{name, about})
	}
	return append(rows,
		[]string{"not modeled", strings.Join(strings.Fields(wire.UnmodeledCommands), ", ") +
			", and those of modules; declare them in node.costs.custom_reads or custom_writes"},
		[]string{"skipped", "in recordings: " + strings.Join(recording.Skipped(), ", ")})
}
