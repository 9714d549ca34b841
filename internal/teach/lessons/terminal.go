package lessons

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"hotslot/internal/run/experiment"
	"hotslot/internal/scenario"
	"hotslot/internal/scenario/schema"
	"hotslot/internal/teach/lessons/figuresim"
	"hotslot/reports/page"
	"hotslot/sim"
	"hotslot/sim/cluster"
)

type terminalSpec struct {
	figuresim.Variant
	Label   string
	Command string
	Nodes   string        // a selector such as "primaries 0 to 2"
	At      time.Duration // the end of the run by default
	Grep    string        // regular expression that selects lines of the output
	Head    int           // maximum number of lines
}

func (b *builder) terminal(spec *terminalSpec) (*page.Terminal, error) {
	if err := schema.CheckChoice("command", spec.Command, cluster.DumpCommands()); err != nil {
		return nil, err
	}
	nodes, err := scenario.ParseSelector(cmp.Or(spec.Nodes, "primary 0"))
	if err != nil {
		return nil, err
	}
	grep, err := regexp.Compile(spec.Grep)
	if err != nil {
		return nil, fmt.Errorf("grep: %w", err)
	}
	s, err := b.runs.Load(spec.Variant)
	if err != nil {
		return nil, err
	}
	end := s.Strategies[0].Settings.Warmup + s.Strategies[0].Settings.Duration
	if spec.At < 0 || spec.At > end {
		return nil, fmt.Errorf("at: use a time between 0s and the end of the run at %v", end)
	}
	dump := cluster.Dump{At: sim.Time(cmp.Or(spec.At, end)), Node: nodes, Command: spec.Command}
	r, err := b.runs.Simulate(spec.Variant, experiment.Options{Dumps: []cluster.Dump{dump}}, nil, nil)
	if err != nil {
		return nil, err
	}

	terminal := &page.Terminal{Label: spec.Label}
	matches := 0
	for _, d := range r.Dumps {
		if strings.HasPrefix(d.Text, "ERR") {
			return nil, errors.New(d.Node + " replied: " + strings.TrimSpace(d.Text))
		}
		lines := strings.Split(strings.Trim(strings.ReplaceAll(d.Text, "\r", ""), "\n"), "\n")
		lines = slices.DeleteFunc(lines, func(line string) bool { return !grep.MatchString(line) })
		matches += len(lines)
		if spec.Head > 0 {
			lines = lines[:min(spec.Head, len(lines))]
		}
		terminal.Calls = append(terminal.Calls, page.TerminalCall{
			Node:    d.Node,
			Command: spec.commandLine(),
			Output:  strings.Join(lines, "\n"),
		})
	}
	if matches == 0 && spec.Grep != "" {
		return nil, fmt.Errorf("grep: no line of the output matches %q. Change it, or the time in at", spec.Grep)
	}
	return terminal, nil
}

// arrayReply matches the commands that reply with an array, which redis-cli formats only
// for a terminal.
var arrayReply = regexp.MustCompile(`^(slowlog|cluster (slot|shards))`)

// commandLine returns the shell command that gives the same output on a real node.
func (spec *terminalSpec) commandLine() string {
	line := "redis-cli " + spec.Command
	switch isPiped := spec.Grep != "" || spec.Head > 0; {
	case spec.Command == "hotkeys" || spec.Command == "bigkeys":
		line = "redis-cli --" + spec.Command
	case isPiped && arrayReply.MatchString(spec.Command):
		line = "redis-cli --no-raw " + spec.Command
	}
	if spec.Grep != "" {
		line += " | grep -E '" + spec.Grep + "'"
	}
	if spec.Head > 0 {
		line += fmt.Sprintf(" | head -%d", spec.Head)
	}
	return line
}
