package cli

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"hotslot/internal/scenario/schema"
)

// A verb is something that the command does, such as run, or a group of verbs, such as plan.
type verb struct {
	name        string
	line        string // how it is called: "simulate plan drain"; set by find
	args        string // as the usage shows them, such as "FILE..."
	least, most int    // how many arguments it takes
	short       string // what it does, in a line
	long        string
	example     string
	options     []*option
	verbs       []*verb
	run         func(ctx context.Context, args []string) error // nil: only its verbs do something
	instead     string                                         // how to call it, if it has flags of its own
}

// unlimited is the most arguments of a verb that takes any number.
const unlimited = 1 << 30

// An option is a flag of a verb, such as --seeds N.
type option struct {
	name  string
	value string // what follows it, as the help names it; "" if nothing does
	help  string
	set   func(value string) error
	words []string // the values to choose from, if there are only some
	must  bool     // the verb needs it
	given []string // the values on the command line
}

// errHelp is what parse returns if the user asks for help.
var errHelp = errors.New("help is asked for")

// find returns the verb that the first words name, and the words behind it.
func (v *verb) find(words []string) (*verb, []string) {
	for len(words) > 0 {
		i := slices.IndexFunc(v.verbs, func(w *verb) bool { return w.name == words[0] })
		if i < 0 {
			break
		}
		v.verbs[i].line = v.line + " " + words[0]
		v, words = v.verbs[i], words[1:]
	}
	return v, words
}

// parse sets the options among the words, where they may stand anywhere, and returns the arguments.
func (v *verb) parse(words []string) (args []string, err error) {
	for len(words) > 0 && words[0] != "--" {
		if len(words[0]) < 2 || words[0][0] != '-' {
			args, words = append(args, words[0]), words[1:]
		} else if words, err = v.parseOption(words); err != nil {
			return nil, err
		}
	}
	if len(words) > 0 {
		args = append(args, words[1:]...)
	}
	switch {
	case len(args) < v.least:
		return nil, fmt.Errorf("%s is missing", strings.Trim(v.args, ".[]"))
	case len(args) > v.most:
		return nil, fmt.Errorf("unexpected argument %q", args[v.most])
	}
	var missing []string
	for _, o := range v.options {
		if o.must && o.given == nil {
			missing = append(missing, "--"+o.name+" "+o.value)
		}
	}
	if missing != nil {
		return nil, fmt.Errorf("%s is missing", strings.Join(missing, " and "))
	}
	return args, nil
}

// parseOption sets the option that the first word names, and returns the words behind it and its value.
func (v *verb) parseOption(words []string) ([]string, error) {
	name, value, joined := strings.Cut(strings.TrimLeft(words[0], "-"), "=")
	words = words[1:]
	if name == "help" || name == "h" {
		return nil, errHelp
	}
	var names []string
	for _, o := range v.options {
		names = append(names, "--"+o.name)
	}
	i := slices.Index(names, "--"+name)
	if i < 0 {
		return nil, schema.Choose("flag", "--"+name, names)
	}
	o := v.options[i]
	switch {
	case o.value == "" && joined:
		return nil, fmt.Errorf("--%s takes no value", name)
	case o.value != "" && !joined && len(words) == 0:
		return nil, fmt.Errorf("--%s needs a value: %s", name, o.value)
	case o.value != "" && !joined:
		value, words = words[0], words[1:]
	}
	err := o.set(value)
	if o.words != nil {
		err = schema.Choose(strings.ToLower(o.value), value, o.words)
	}
	if err != nil {
		return nil, fmt.Errorf("--%s: %w", name, err)
	}
	o.given = append(o.given, value)
	return words, nil
}

// option returns the option of a name, which must be there.
func (v *verb) option(name string) *option {
	return v.options[slices.IndexFunc(v.options, func(o *option) bool { return o.name == name })]
}

// has reports whether an option was given.
func (v *verb) has(name string) bool { return v.option(name).given != nil }

// given returns options as they were given, to be written on a command line.
func (v *verb) given(names ...string) (words []string) {
	for _, name := range names {
		o := v.option(name)
		for _, value := range o.given {
			if words = append(words, "--"+name); o.value != "" {
				words = append(words, value)
			}
		}
	}
	return words
}

// help returns the text of --help.
func (v *verb) help() string {
	var commands, others, flags [][]string
	for _, w := range v.verbs {
		switch {
		case w.short == "": // only shells use it
		case w.instead != "":
			others = append(others, []string{"  " + w.instead, w.short})
		default:
			commands = append(commands, []string{"  " + w.name, w.short})
		}
	}
	for _, o := range v.options {
		head := strings.TrimRight("  --"+o.name+" "+o.value, " ")
		for line := range strings.SplitSeq(o.help, "\n") {
			flags = append(flags, []string{head, line})
			head = ""
		}
		if o.words != nil {
			flags[len(flags)-1][1] += ": " + strings.Join(o.words, ", ")
		}
		if o.must {
			flags[len(flags)-1][1] += " (required)"
		}
	}
	usage := v.line
	for _, part := range []struct {
		there bool
		text  string
	}{{v.verbs != nil, "COMMAND"}, {v.args != "", v.args}, {v.options != nil, "[FLAGS]"}} {
		if part.there {
			usage += " " + part.text
		}
	}
	text := fmt.Sprintf("%s\n\nUsage:\n  %s\n\nExamples:\n%s\n", v.long, usage, v.example)
	for _, part := range []struct {
		title string
		rows  [][]string
	}{{"Commands", commands}, {"For developers of hotslot", others}, {"Flags", flags}} {
		if part.rows != nil {
			text += fmt.Sprintf("\n%s:\n%s", part.title, table(part.rows))
		}
	}
	return text
}

// What sets an option: a switch, a text, each of several texts, a list with commas, a parsed value, an optional one.
func turnOn(to *bool) func(string) error { return func(string) error { *to = true; return nil } }

func word(to *string) func(string) error { return func(value string) error { *to = value; return nil } }

func each(to *[]string) func(string) error {
	return func(value string) error { *to = append(*to, value); return nil }
}

func list(to *[]string) func(string) error {
	return func(value string) error { *to = append(*to, strings.Split(value, ",")...); return nil }
}

func parsed[T any](to *T, parse func(string) (T, error)) func(string) error {
	return func(value string) (err error) { *to, err = parse(value); return err }
}

func optional[T any](to **T, parse func(string) (T, error)) func(string) error {
	return func(value string) error { *to = new(T); return parsed(*to, parse)(value) }
}

// number returns a parser of whole numbers within a range.
func number(least, most int) func(string) (int, error) {
	return func(value string) (int, error) {
		n, err := strconv.Atoi(value)
		if err != nil || n < least || n > most {
			return 0, fmt.Errorf("%s is not a whole number from %d to %d", value, least, most)
		}
		return n, nil
	}
}

func parseSeed(value string) (uint64, error) {
	n, err := strconv.ParseUint(value, 10, 64)
	if err != nil {
		err = fmt.Errorf("%s is not a whole number from 0 up", value)
	}
	return n, err
}

func parsePercent(value string) (float64, error) {
	x, err := strconv.ParseFloat(strings.TrimSuffix(value, "%"), 64)
	if err != nil || !(x >= 0 && x <= 100) {
		return 0, fmt.Errorf("%s is not a percentage from 0 to 100", value)
	}
	return x, nil
}
