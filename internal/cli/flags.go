package cli

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"hotslot/internal/live/evidence"
	"hotslot/internal/scenario"
	"hotslot/internal/scenario/schema"
)

// shorthands lists the one-letter forms of flags. A letter means the same in
// every command.
var shorthands = map[string]string{
	"duration": "d", "format": "f", "jobs": "j", "load": "l", "out": "o",
	"quiet": "q", "seeds": "n", "strategy": "s",
}

// noLimit is the upper bound of a count that has no natural maximum.
const noLimit = math.MaxInt32

// A flagSet defines the flags of one command and reports which of them were
// given. As in package flag, a back-quoted word in a usage string names the
// flag's value in the help.
type flagSet struct{ cmd *cobra.Command }

// A flagValue is a pflag.Value that remembers its arguments as they were typed,
// so that messages can repeat the command line.
type flagValue struct {
	set     func(string) error
	rawArgs []string
}

func (v *flagValue) Set(s string) error {
	if strings.Contains(s, redacted) {
		return fmt.Errorf("%s seems to hold a password. Give a URL as an argument, or a password in REDISCLI_AUTH", s)
	}
	v.rawArgs = append(v.rawArgs, s)
	return v.set(s)
}

func (v *flagValue) String() string { return strings.Join(v.rawArgs, ",") }
func (v *flagValue) Type() string   { return "string" }

// add defines a flag that calls set with each of its values.
func (f flagSet) add(name, usage string, set func(string) error) {
	f.cmd.Flags().VarP(&flagValue{set: set}, name, shorthands[name], usage)
	if strings.Contains(usage, "`DIR`") {
		f.cmd.MarkFlagDirname(name)
	} else if !strings.Contains(usage, "`FILE`") && !strings.Contains(usage, "`SOURCE`") {
		f.complete(name, cobra.NoFileCompletions)
	}
}

// addCompleted is like add, with a function that completes the flag's value.
func (f flagSet) addCompleted(name, usage string, set func(string) error, complete cobra.CompletionFunc) {
	f.cmd.Flags().VarP(&flagValue{set: set}, name, shorthands[name], usage)
	f.complete(name, complete)
}

func (f flagSet) complete(name string, complete cobra.CompletionFunc) {
	if err := f.cmd.RegisterFlagCompletionFunc(name, complete); err != nil {
		panic(err) // the flag was defined twice
	}
}

// addBool defines a flag that takes no value.
func (f flagSet) addBool(name, usage string, p *bool) {
	f.cmd.Flags().BoolVarP(p, name, shorthands[name], false, usage)
}

// addChoice defines a flag whose value is one of choices. The current value of
// *p is the default.
func (f flagSet) addChoice(name, usage string, p *string, choices []string) {
	usage = fmt.Sprintf("%s: %s (default %s)", usage, strings.Join(choices, ", "), *p)
	f.addCompleted(name, usage, func(s string) error {
		*p = s
		return schema.CheckChoice("value", s, choices)
	}, cobra.FixedCompletions(choices, cobra.ShellCompDirectiveNoFileComp))
}

// has reports whether the named flag was given.
func (f flagSet) has(name string) bool { return f.cmd.Flags().Changed(name) }

// given returns the command-line arguments that set the named flags.
func (f flagSet) given(names ...string) (args []string) {
	for _, name := range names {
		switch v := f.cmd.Flag(name).Value.(type) {
		case *flagValue:
			for _, s := range v.rawArgs {
				args = append(args, "--"+name, s)
			}
		default:
			if v.String() == "true" {
				args = append(args, "--"+name)
			}
		}
	}
	return args
}

// The following methods define flags that several commands share.

// scenarioFlags lists the flags of addScenarioOptions.
var scenarioFlags = []string{"strategy", "seed", "seeds", "duration", "load", "set", "slo", "allow-external-files"}

// addScenarioOptions defines the flags that override a scenario file.
func (f flagSet) addScenarioOptions(o *scenario.Options) {
	f.addStrategy("use only the strategies with these comma-separated `NAMES`", appendList(&o.Strategies))
	f.add("seeds", "run `N` seeds; 'auto' adds seeds until every verdict is conclusive", func(value string) error {
		o.AutoSeeds = value == "auto"
		if o.AutoSeeds {
			return nil
		}
		return parseOptional(&o.Seeds, intBetween(1, noLimit))(value)
	})
	f.addSLO(&o.SLO)
	f.addSingleRunOptions(o)
}

// addSingleRunOptions defines those flags of addScenarioOptions that also apply to a single run.
func (f flagSet) addSingleRunOptions(o *scenario.Options) {
	f.add("seed", "start with seed `N` instead of the scenario's first seed", parseOptional(&o.Seed, parseSeed))
	f.addDuration(o)
	f.addLoad(&o.Load)
	f.addSet(&o.Set)
	f.addAllowExternalFiles(&o.AllowExternalFiles)
}

func (f flagSet) addSeeds(p **int) {
	f.add("seeds", "run `N` seeds instead of the scenario's number", parseOptional(p, intBetween(1, noLimit)))
}

func (f flagSet) addDuration(o *scenario.Options) {
	f.add("duration", "measure for this much simulated `TIME`, such as 10s",
		parseOptional(&o.Duration, schema.ParseDuration))
}

func (f flagSet) addFormat(p *string, choices []string) {
	*p = choices[0]
	f.addChoice("format", "output `FORMAT`", p, choices)
}

func (f flagSet) addOut(p *string) {
	f.add("out", "also write charts and reports in every format to `DIR`", func(s string) error {
		if s == "" {
			return errors.New("the directory name is empty")
		}
		*p = s
		return nil
	})
}

func (f flagSet) addStrategy(usage string, set func(string) error) {
	f.addCompleted("strategy", usage, set, completeStrategies)
}

func (f flagSet) addSet(p *[]string) {
	f.addCompleted("set",
		"override a setting in every strategy, as `PATH=VALUE`, such as cluster.primaries=6 (repeatable)",
		appendTo(p), completeSettings)
}

func (f flagSet) addLoad(p *float64) {
	f.add("load", "multiply the offered load by `FACTOR`, such as 1.5", parseInto(p, parseFactor))
}

func (f flagSet) addSLO(p *[]string) {
	f.add("slo", "add a `LIMIT` to the SLO, such as 'p99 < 5ms' (repeatable)", appendTo(p))
}

func (f flagSet) addJobs(p *int) {
	f.add("jobs", "run `N` simulations in parallel (default: one per CPU core)", parseInto(p, intBetween(1, noLimit)))
}

func (f flagSet) addQuiet(p *bool) {
	f.addBool("quiet", "do not print progress or notes to standard error", p)
}

func (f flagSet) addAllowExternalFiles(p *bool) {
	f.addBool("allow-external-files", "let the scenario read recordings outside its own directory", p)
}

func storeIn(p *string) func(string) error {
	return func(s string) error { *p = s; return nil }
}

func appendTo(p *[]string) func(string) error {
	return func(s string) error { *p = append(*p, s); return nil }
}

// appendList appends each element of a comma-separated list.
func appendList(p *[]string) func(string) error {
	return func(s string) error { *p = append(*p, strings.Split(s, ",")...); return nil }
}

func parseInto[T any](p *T, parse func(string) (T, error)) func(string) error {
	return func(s string) (err error) { *p, err = parse(s); return err }
}

// parseOptional is like parseInto, but *p stays nil unless the flag is given.
func parseOptional[T any](p **T, parse func(string) (T, error)) func(string) error {
	return func(s string) error { *p = new(T); return parseInto(*p, parse)(s) }
}

// intBetween returns a parser for integers from lo to hi inclusive.
func intBetween(lo, hi int) func(string) (int, error) {
	return func(s string) (int, error) {
		n, err := strconv.Atoi(s)
		switch {
		case err == nil && lo <= n && n <= hi:
			return n, nil
		case hi == noLimit && n <= hi:
			return 0, fmt.Errorf("%q is not an integer of at least %d", s, lo)
		}
		return 0, fmt.Errorf("%q is not an integer from %d to %d", s, lo, hi)
	}
}

func parseSeed(s string) (uint64, error) {
	n, err := strconv.ParseUint(s, 10, 64)
	if err != nil {
		return 0, fmt.Errorf("%q is not a non-negative integer", s)
	}
	return n, nil
}

// parsePercent parses "5" or "5%" and returns 5.
func parsePercent(s string) (float64, error) {
	x, err := strconv.ParseFloat(strings.TrimSuffix(s, "%"), 64)
	if err != nil || !(x >= 0 && x <= 100) {
		return 0, fmt.Errorf("%q is not a percentage from 0 to 100", s)
	}
	return x, nil
}

// parseFactor parses a load multiplier such as "1.5" or "1.5x".
func parseFactor(s string) (float64, error) {
	x, err := strconv.ParseFloat(strings.TrimSuffix(s, "x"), 64)
	if err != nil || !(x >= 0.001 && x <= 1000) {
		return 0, fmt.Errorf("%q is not a factor from 0.001 to 1000", s)
	}
	return x, nil
}

// argsBetween returns a check that a command has from lo to hi arguments.
// The error for a missing argument names it as the usage line does.
func argsBetween(lo, hi int) cobra.PositionalArgs {
	return func(cmd *cobra.Command, args []string) error {
		switch {
		case len(args) < lo:
			return fmt.Errorf("missing %s argument", strings.TrimSuffix(strings.Fields(cmd.Use)[1+len(args)], "..."))
		case len(args) > hi && slices.ContainsFunc(args, evidence.IsLive):
			return errors.New("too many arguments. If one is a password, put it in REDISCLI_AUTH")
		case len(args) > hi:
			return fmt.Errorf("unexpected argument %q", args[hi])
		}
		return nil
	}
}

// explainFlagError rewords an error from pflag and suggests a spelling for an
// unknown flag.
func explainFlagError(cmd *cobra.Command, err error) error {
	if args := cmd.Flags().Args(); cmd.HasSubCommands() && len(args) > 0 {
		return unknownCommand(cmd, args[0]) // the flag belongs to a misspelled command
	}
	if e, ok := errors.AsType[*pflag.InvalidValueError](err); ok {
		return fmt.Errorf("--%s: %w", e.GetFlag().Name, e.Unwrap())
	}
	if e, ok := errors.AsType[*pflag.NotExistError](err); ok {
		if e.GetSpecifiedShortnames() != "" { // The rest of the argument may be a password.
			return fmt.Errorf("unknown shorthand flag -%s", e.GetSpecifiedName())
		}
		var names []string
		cmd.Flags().VisitAll(func(f *pflag.Flag) { names = append(names, "--"+f.Name) })
		return schema.CheckChoice("flag", "--"+e.GetSpecifiedName(), names)
	}
	return err
}
