package cli

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dustin/go-humanize/english"

	"hotslot/internal/scenario"
	"hotslot/internal/scenario/schema"
	"hotslot/sim"
	"hotslot/sim/cluster"
	"hotslot/sim/fault"
)

// checkDumps reports a dump that no node can answer under any strategy of a scenario.
func checkDumps(dumps []cluster.Dump, s *scenario.Scenario) error {
	for _, d := range dumps {
		why := ""
		for i := range s.Strategies {
			if why = unanswered(d, &s.Strategies[i].Settings); why == "" {
				break
			}
		}
		if why != "" {
			return fmt.Errorf("--dump: %s: %s", s.File, why)
		}
	}
	return nil
}

// unanswered says why there would be no answer to a dump; "" where there may be one.
func unanswered(d cluster.Dump, s *scenario.Settings) string {
	if end := s.Warmup + s.Duration; time.Duration(d.At) > end {
		return fmt.Sprintf("t=%v is after the end of the run (%v, warm-up included). Choose an earlier t",
			time.Duration(d.At), end)
	}
	if lacks := s.Lacks(d.Node); lacks != "" {
		return lacks
	}
	joins := d.Node.Kind == fault.AtAdded || d.Node.Kind == fault.AtAllAdded
	if n := fault.Added(s.Events); joins && d.Node.I >= n {
		return fmt.Sprintf("unknown node \"added %d\": the events add %s", d.Node.I, english.Plural(n, "node", "nodes"))
	}
	if strings.HasPrefix(d.What, "cluster ") && !s.Cluster.HasSlots() {
		return fmt.Sprintf(`without a cluster no node answers %q. Use "info replication"`, d.What)
	}
	return ""
}

// addDump adds a dump such as "t=12s,node=primary 1,what=cluster nodes", with or without quotes around the values.
func (f *runFlags) addDump(value string) error {
	const example = `Write one such as 't=12s,node=primary 1,what=cluster nodes'`
	given := map[string]string{}
	for part := range strings.SplitSeq(value, ",") {
		key, value, is := strings.Cut(strings.TrimSpace(part), "=")
		if !is || !slices.Contains([]string{"t", "node", "what"}, key) || given[key] != "" {
			return fmt.Errorf("cannot read %q. %s", part, example)
		}
		given[key] = strings.Trim(value, `"'`)
	}
	for _, key := range []string{"t", "node", "what"} {
		if given[key] == "" {
			return fmt.Errorf("%s is missing. %s", key, example)
		}
	}
	at, err := time.ParseDuration(given["t"])
	if err != nil || at < 0 {
		return fmt.Errorf("t=%s is not a time. %s", given["t"], example)
	}
	place, err := scenario.ParsePlace(given["node"])
	if err != nil {
		return err
	}
	switch place.Kind {
	case fault.AtClients, fault.AtClient, fault.AtSentinels, fault.AtSentinel, fault.AtProxy:
		return fmt.Errorf("%s is not a node. %s", given["node"], example)
	}
	what := given["what"]
	if what == "cluster slot-stats" { // Redis requires the rest
		what += " orderby cpu-usec limit 10"
	}
	if err := schema.Choose("command", what, cluster.Dumps()); err != nil {
		return err
	}
	f.dumps = append(f.dumps, cluster.Dump{At: sim.Time(at), Node: place, What: what})
	return nil
}
