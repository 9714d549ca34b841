package cli

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"hotslot/internal/scenario"
	"hotslot/internal/scenario/schema"
	"hotslot/internal/text"
	"hotslot/sim"
	"hotslot/sim/cluster"
	"hotslot/sim/fault"
)

// checkDumps returns an error if one of the dumps is impossible in every strategy of
// s.
func checkDumps(dumps []cluster.Dump, s *scenario.Scenario) error {
	for _, d := range dumps {
		why := ""
		for i := range s.Strategies {
			why = dumpProblem(d, &s.Strategies[i].Settings)
			if why == "" {
				break
			}
		}
		if why != "" {
			return fmt.Errorf("--dump: %s: %s", s.File, why)
		}
	}
	return nil
}

// dumpProblem returns the reason why d is impossible with settings s, or "" if it may
// succeed.
func dumpProblem(d cluster.Dump, s *scenario.Settings) string {
	if end := s.Warmup + s.Duration; time.Duration(d.At) > end {
		return fmt.Sprintf("t=%v is after the run ends at %v, including the warm-up. Use an earlier time",
			time.Duration(d.At), end)
	}
	if lacks := s.MissingTarget(d.Node); lacks != "" {
		return lacks
	}
	joins := d.Node.Kind == fault.AtAdded || d.Node.Kind == fault.AtAllAdded
	if n := fault.NumAddedNodes(s.Events); joins && d.Node.I >= n {
		return fmt.Sprintf("unknown node \"added %d\": the scenario's events add %s", d.Node.I, text.Plural(n, "node"))
	}
	if strings.HasPrefix(d.Command, "cluster ") && !s.Cluster.HasSlots() {
		return fmt.Sprintf(`%q requires cluster mode, which this scenario does not use. Try "info replication"`,
			d.Command)
	}
	return ""
}

// addDump parses a value of --dump, such as "t=12s,node=primary 1,what=cluster
// nodes". The values may be quoted.
func (f *runFlags) addDump(value string) error {
	const example = `Example: --dump 't=12s,node=primary 1,what=cluster nodes'`
	given := map[string]string{}
	for part := range strings.SplitSeq(value, ",") {
		key, value, ok := strings.Cut(strings.TrimSpace(part), "=")
		if !ok || !slices.Contains([]string{"t", "node", "what", "for"}, key) || given[key] != "" {
			return fmt.Errorf("unknown or repeated field %q. %s", part, example)
		}
		given[key] = strings.Trim(value, `"'`)
	}
	for _, key := range []string{"t", "node", "what"} {
		if given[key] == "" {
			return fmt.Errorf("the field %s= is missing. %s", key, example)
		}
	}
	at, err := schema.ParseDuration(given["t"])
	if err != nil {
		return fmt.Errorf("t=%s is not a duration. %s", given["t"], example)
	}
	place, err := scenario.ParseSelector(given["node"])
	if err != nil {
		return err
	}
	switch place.Kind {
	case fault.AtClients, fault.AtClient, fault.AtSentinels, fault.AtSentinel, fault.AtProxy:
		return fmt.Errorf("%s is not a node. %s", given["node"], example)
	}
	what := given["what"]
	if what == "cluster slot-stats" { // Redis requires these arguments
		what += " orderby cpu-usec limit 10"
	}
	if err := schema.CheckChoice("command", what, cluster.DumpCommands()); err != nil {
		return err
	}
	var length time.Duration
	if given["for"] != "" {
		if length, err = schema.ParseDuration(given["for"]); err != nil || length <= 0 || what != "monitor" {
			return errors.New("for= takes a duration and applies only to monitor. Example: " +
				"--dump 't=1s,node=all,what=monitor,for=200ms'")
		}
	}
	f.dumps = append(f.dumps, cluster.Dump{At: sim.Time(at), Node: place, Command: what, For: length})
	return nil
}
