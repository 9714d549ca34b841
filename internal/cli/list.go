package cli

import (
	"fmt"
	"strings"

	"github.com/BurntSushi/toml"
	"github.com/spf13/cobra"

	"hotslot/internal/catalog"
	"hotslot/internal/measurement"
	"hotslot/internal/scenario"
	"hotslot/internal/scenario/schema"
	"hotslot/reports/text"
	"hotslot/scenarios"
	"hotslot/sim/cost"
	"hotslot/sim/versions"
	"hotslot/sim/wire"
	"hotslot/workloads"
	"hotslot/workloads/recording"
)

// A topic is an argument of the list command.
type topic struct {
	name, title string
	rows        func() ([][]string, error)
	alias       string // another accepted name
}

func topics() []topic {
	nameAlone := func(name string) []string { return []string{name} }
	return []topic{
		{"settings", "Scenario settings", settingsHint, ""},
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
			rowsOf(scenario.Kinds, func(k scenario.KindInfo) []string { return []string{string(k.Name), k.Description} }), ""},
		{"libraries", "Client libraries", rowsOf(scenario.Libraries, nameAlone), ""},
		{"curves", "Key popularity distributions", rowsOf(workloads.Curves, nameAlone), ""},
		{"presets", "Workload presets",
			rowsOf(workloads.Presets, func(p workloads.Preset) []string { return []string{p.Name, p.Description} }), ""},
		{"commands", "Simulated commands and the Redis commands they stand for", listCommands, "recorded"},
		{"metrics", "Metrics for thresholds", listMetrics, ""},
		{"rules", "Diagnostic rules that produce findings",
			rowsOf(measurement.Rules, func(r measurement.Rule) []string { return []string{r.Name, r.Description} }), ""},
		{"actions", "Actions that events can perform", rowsOf(scenario.Actions, func(a scenario.Action) []string {
			return []string{a.Name, a.Description + "; settings: " + strings.Join(a.Keys, ", ")}
		}), "events"},
		{"timeline", "Event types in the timeline", rowsOf(scenario.EventKinds, nameAlone), "kinds"},
	}
}

// rowsOf returns a function that converts each element of all() to a table row.
func rowsOf[T any](all func() []T, row func(T) []string) func() ([][]string, error) {
	return func() (rows [][]string, _ error) {
		for _, one := range all() {
			rows = append(rows, row(one))
		}
		return rows, nil
	}
}

func topicNames() (names []string) {
	for _, t := range topics() {
		names = append(names, t.name)
	}
	return names
}

func (m *Main) listCommand() *cobra.Command {
	var rows [][]string
	for _, t := range topics() {
		rows = append(rows, []string{"  " + t.name, t.title})
	}
	rows = append(rows, []string{"  schema", "JSON Schema of scenario files, for editors"})
	return &cobra.Command{
		Use:   "list [TOPIC]",
		Short: "List built-in scenarios, settings, metrics, actions and more",
		Long: `List the built-in scenarios and the names that you can use in a scenario file.

Topics:
` + text.Columns(rows) + `
"list settings" prints each setting with its default and description. Add a table
name, a setting name or a keyword to narrow the list. Settings that also exist in
redis.conf use the same name with "_" in place of "-"; where the name differs,
the Redis name follows in parentheses. You can search by either name.`,
		Example: `  simulate list scenarios
  simulate list metrics
  simulate list settings client.cache`,
		Args: argsBetween(0, 2),
		ValidArgsFunction: func(_ *cobra.Command, args []string, prefix string) ([]string, cobra.ShellCompDirective) {
			if len(args) > 0 {
				return nil, cobra.ShellCompDirectiveNoFileComp
			}
			return withPrefix(append(topicNames(), "schema"), prefix), cobra.ShellCompDirectiveNoFileComp
		},
		RunE: func(_ *cobra.Command, args []string) error {
			switch {
			case len(args) == 0:
				return m.listAll()
			case args[0] == "settings":
				return m.listSettings(strings.Join(args[1:], ""))
			case len(args) > 1:
				return fmt.Errorf("unexpected argument %q", args[1])
			case args[0] == "schema":
				return m.print(scenario.JSONSchema())
			}
			return m.list(args[0])
		},
	}
}

// list prints the rows of one topic.
func (m *Main) list(name string) error {
	for _, t := range topics() {
		if t.name == name || t.alias == name {
			rows, err := t.rows()
			if err != nil {
				return m.fail(err)
			}
			return m.print(text.Columns(rows))
		}
	}
	return schema.CheckChoice("topic", name, topicNames())
}

// listAll prints every topic under its title.
func (m *Main) listAll() error {
	var sections []string
	for _, t := range topics() {
		rows, err := t.rows()
		if err != nil {
			return m.fail(err)
		}
		for _, row := range rows {
			row[0] = "  " + row[0]
		}
		sections = append(sections, t.title+"\n"+text.Columns(rows))
	}
	return m.print(strings.Join(sections, "\n"))
}

// listScenarios lists the built-in scenarios with their titles.
func listScenarios() (rows [][]string, err error) {
	for _, name := range builtinNames() {
		var header struct{ Title string }
		if _, err := toml.DecodeFS(scenarios.FS, name+scenarioExt, &header); err != nil {
			return nil, err
		}
		rows = append(rows, []string{name, header.Title})
	}
	return rows, nil
}

// listNodeTypes lists the built-in node types with their main figures.
func listNodeTypes() ([][]string, error) { return catalog.Builtin().Table(), nil }

// listMetrics lists the metrics that thresholds can use, with their units and
// selectors.
func listMetrics() ([][]string, error) {
	var rows [][]string
	for _, m := range measurement.Metrics() {
		about := m.Description
		if m.Unit != measurement.Unitless {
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
		rows = append(rows, []string{m.Name, about})
	}
	return rows, nil
}

// listCommands lists the modeled commands with their complexity, followed by those that
// are not modeled and those that recordings skip.
func listCommands() ([][]string, error) {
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
		if about += ", " + c.Complexity().String(); c.TakesCount() {
			about += fmt.Sprintf("; count %d by default", c.Count(0))
		}
		rows = append(rows, []string{name, about})
	}
	return append(rows,
		[]string{"not modeled", strings.Join(strings.Fields(wire.UnmodeledCommands), ", ") +
			", and those of modules; declare them in node.costs.custom_reads or custom_writes"},
		[]string{"skipped", "in recordings: " + strings.Join(recording.Skipped(), ", ")}), nil
}
