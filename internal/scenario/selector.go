package scenario

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"hotslot/internal/scenario/schema"
	"hotslot/sim/fault"
	"hotslot/sim/slots"
)

// selectorForms maps each selector syntax to its kind. N stands for a number.
var selectorForms = map[string]fault.SelectorKind{
	"all": fault.AtAll, "sentinels": fault.AtSentinels, "sentinel N": fault.AtSentinel,
	"primary N": fault.AtPrimary, "primaries N to N": fault.AtPrimaries,
	"replica N.N": fault.AtReplica, "replicas of primaries N to N": fault.AtReplicas,
	"primary of slot N": fault.AtPrimaryOfSlot, "replica of slot N": fault.AtReplicaOfSlot,
	"replica N of slot N": fault.AtReplicaOfSlot,
	"busiest primary":     fault.AtBusiest,
	"added N":             fault.AtAdded, "added N to N": fault.AtAllAdded,
	"machine N": fault.AtMachine, "zone N": fault.AtZone, "proxy N": fault.AtProxy,
	"client N": fault.AtClient, "clients in zone N": fault.AtClients, "clients": fault.AtClients,
}

var (
	digits     = regexp.MustCompile(`\b(0|[1-9]\d{0,8})\b`)
	ownProcess = regexp.MustCompile(`^client (0|[1-9]\d{0,8}) of (.+)$`)
)

// ParseSelector parses the target of an event or placement, such as "primary 0".
func ParseSelector(text string) (fault.Selector, error) {
	for _, role := range []string{"primary", "replica"} {
		if key, ok := strings.CutPrefix(text, role+" of key "); ok {
			return fault.Selector{Kind: selectorForms[role+" of slot N"], I: int(slots.Of(key)), Key: key}, nil
		}
	}
	var numbers [2]int
	for i, number := range digits.FindAllString(text, 2) {
		numbers[i], _ = strconv.Atoi(number) // at most nine digits, so it cannot fail
	}
	if m := ownProcess.FindStringSubmatch(text); m != nil { // J is set by [Settings.LocatedEvents].
		return fault.Selector{Kind: fault.AtClient, I: numbers[0], Key: m[2]}, nil
	}
	p := fault.Selector{I: numbers[0], J: numbers[1]}
	form := digits.ReplaceAllString(text, "N")
	kind, known := selectorForms[form]
	switch p.Kind = kind; {
	case !known || strings.Contains(text, "N"):
		return fault.Selector{}, fmt.Errorf(`unknown target %q. Examples: "primary 0", "primaries 0 to 9", `+
			`"replica 0.1", "added 0", "primary of key foo", "zone 1", "all"`, text)
	case form == "clients":
		p.I = -1 // all zones
	case form == "replica N of slot N":
		p.I, p.J = p.J, p.I
	}
	return p, nil
}

// placement decodes cluster.placement, which assigns nodes to machines or zones.
func (b *binder) placement(v *value, all *[]fault.PlacementOverride) {
	b.failIf(!isTable(v), v,
		`%s is not a table. For example: { "primaries 0 to 2" = "zone 1" }`, schema.Describe(v.data))
	*all = nil
	for _, nodes := range v.table().keys {
		text := ""
		where := v.get(nodes)
		before := len(b.errs)
		b.bind(where, &text)
		if len(b.errs) > before {
			continue
		}
		who, err1 := ParseSelector(nodes)
		at, err2 := ParseSelector(text)
		switch {
		case err1 != nil || !isStatic(who):
			b.fail(where,
				`%q does not name a fixed set of nodes. Examples: "primary 0", "primaries 0 to 2", `+
					`"replica 0.1", "added 0"`, nodes)
		case err2 != nil || at.Kind != fault.AtMachine && at.Kind != fault.AtZone:
			b.fail(where, `%q is not a machine or a zone. Examples: "zone 1", "machine 3"`, text)
		default:
			*all = append(*all, fault.PlacementOverride{Nodes: who, At: at})
		}
	}
}

// isStatic reports whether p selects the same nodes throughout a run.
func isStatic(p fault.Selector) bool {
	switch p.Kind {
	case fault.AtPrimary, fault.AtPrimaries, fault.AtReplica, fault.AtReplicas, fault.AtAdded,
		fault.AtAllAdded:
		return true
	}
	return false
}

// MissingTarget returns an error message if p refers to something that does not exist
// at the start of the run. It returns "" if the target exists or may be added later.
func (s *Settings) MissingTarget(p fault.Selector) string {
	c := &s.Cluster
	if c.Primaries < 1 {
		return "" // already reported for cluster.primaries
	}
	what, count, i, who := "", 0, p.I, "the cluster"
	switch p.Kind {
	case fault.AtPrimary:
		what, count = "primary", c.Primaries
	case fault.AtPrimaries, fault.AtReplicas:
		what, count, i = "primary", c.Primaries, p.J
	case fault.AtReplica:
		what, count = "primary", c.Primaries
		if p.I < c.Primaries {
			what, count, i, who = "replica", c.Replicas.Of(p.I), p.J, fmt.Sprintf("primary %d", p.I)
		}
	case fault.AtMachine:
		what, count = "machine", c.numMachines()
	case fault.AtSentinel, fault.AtSentinels:
		what, count = "sentinel", c.NumSentinels()
	case fault.AtClient:
		if p.Key != "" || s.AllProcesses() > s.Client.Processes {
			return s.missingProcess(p)
		}
		what, count = "client", s.Client.Processes
	case fault.AtProxy:
		what, count = "proxy", s.Proxy.Pods
	case fault.AtZone:
		what, count = "zone", max(1, c.Zones)
	case fault.AtPrimaryOfSlot, fault.AtReplicaOfSlot:
		what, count = "slot", slots.Count
	}
	switch {
	case what == "" || i < count:
		return ""
	case count == 0:
		return fmt.Sprintf("%s %d does not exist: %s has none", what, i, who)
	}
	return fmt.Sprintf("%s %d does not exist: %s has %d, numbered from 0", what, i, who, count)
}

// numMachines returns the number of machines at the start of the run.
func (c *Cluster) numMachines() int {
	if c.Machines > 0 {
		return c.Machines
	}
	return c.numNodes()
}

// numNodes returns the number of nodes at the start of the run.
func (c *Cluster) numNodes() (n int) {
	for i := range min(c.Primaries, maxPrimaries) {
		n += 1 + c.Replicas.Of(i)
	}
	return n
}
