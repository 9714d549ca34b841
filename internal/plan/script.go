package plan

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"hotslot/internal/quote"
	"hotslot/internal/scenario/schema"
	"hotslot/reports/text"
	"hotslot/sim/migration"
	"hotslot/sim/slots"
)

// The tools that a script can use to carry out a plan.
const (
	ToolAny     = "any"       // redis-cli --cluster if one call does it all, otherwise ToolSetSlot
	ToolSetSlot = "setslot"   // CLUSTER SETSLOT and MIGRATE, one slot at a time
	ToolValkey9 = "valkey-9"  // CLUSTER MIGRATESLOTS on the source
	ToolRedis84 = "redis-8.4" // CLUSTER MIGRATION IMPORT on the target
)

// Tools returns the values that [Plan.Script] accepts.
func Tools() []string { return []string{ToolAny, ToolSetSlot, ToolValkey9, ToolRedis84} }

// Script returns a bash script that carries out the plan with the given tool.
//
// Script returns an error if tool is unknown or the plan moves slots of a hypothetical cluster.
func (p *Plan) Script(tool string) (string, error) {
	if err := schema.CheckChoice("tool", tool, Tools()); err != nil {
		return "", fmt.Errorf("--tool: %w", err)
	}
	var b strings.Builder
	for _, line := range p.summary() {
		b.WriteString("# " + quote.Comment(line) + "\n")
	}
	if len(p.steps) == 0 {
		return b.String(), nil
	}
	if !p.topology.cluster.IsReal() {
		return "", errors.New("--format commands needs the addresses of a real cluster. Pass --nodes")
	}
	if tool == ToolAny && p.clusterArgs == nil {
		tool = ToolSetSlot
	}
	switch tool {
	case ToolAny:
		b.WriteString("redis-cli --cluster " + strings.Join(p.clusterArgs, " ") + "\n")
	case ToolSetSlot:
		p.writeSetSlot(&b)
	case ToolValkey9:
		b.WriteString("# Each command starts a migration. Run CLUSTER GETSLOTMIGRATIONS on the same node to " +
			"check its progress.\n")
		for _, s := range p.steps {
			fmt.Fprintf(&b, "%s CLUSTER MIGRATESLOTS SLOTSRANGE %s NODE %s\n",
				p.topology.shellCLI(s.source), s.rangeArgs(), p.topology.shellID(s.target))
		}
	case ToolRedis84:
		b.WriteString("# Each command starts a migration. Run CLUSTER MIGRATION STATUS ALL on the same node to " +
			"check its progress.\n")
		for _, s := range p.steps {
			fmt.Fprintf(&b, "%s CLUSTER MIGRATION IMPORT %s\n", p.topology.shellCLI(s.target), s.rangeArgs())
		}
	}
	return b.String(), nil
}

// moveFunction defines a bash function that moves one slot the way
// clusterManagerMoveSlot in redis-cli.c does.
//
// A node deletes the keys of a slot that it loses, so the slot changes owner only
// after the source has confirmed that it is empty. The loop also ends if listing
// the keys fails or makes no progress, as with a key that contains a newline.
//
// Errors from the final SETSLOT calls are ignored: the other nodes learn the new
// owner through gossip anyway, and a source that lost its last slot has become a
// replica and rejects the command.
//
// The function avoids mapfile, which the bash 3.2 of macOS lacks.
const moveFunction = `
set -e
node() { redis-cli -e -h "${HOST[$1]}" -p "${PORT[$1]}" "${@:2}"; }
move() { # SLOT FROM TO
  node "$3" CLUSTER SETSLOT "$1" IMPORTING "${ID[$2]}"
  node "$2" CLUSTER SETSLOT "$1" MIGRATING "${ID[$3]}"
  previous=
  while batch=$(node "$2" CLUSTER GETKEYSINSLOT "$1" 10) && [ -n "$batch" ] && [ "$batch" != "$previous" ]; do
    previous=$batch keys=()
    while IFS= read -r key; do keys+=("$key"); done <<<"$batch"
    node "$2" MIGRATE "${HOST[$3]}" "${PORT[$3]}" "" 0 60000 KEYS "${keys[@]}"
  done
  if [ "$(node "$2" CLUSTER COUNTKEYSINSLOT "$1")" != 0 ]; then
    echo "Slot $1 may still have keys on its source, so it was left open." \
      "To close it, run redis-cli --cluster fix." >&2
    exit 1
  fi
  node "$3" CLUSTER SETSLOT "$1" NODE "${ID[$3]}"
  node "$2" CLUSTER SETSLOT "$1" NODE "${ID[$3]}" || true
  for other in "${!ID[@]}"; do
    if [ "$other" != "$2" ] && [ "$other" != "$3" ]; then
      node "$other" CLUSTER SETSLOT "$1" NODE "${ID[$3]}" || true
    fi
  done
}
`

func (p *Plan) writeSetSlot(b *strings.Builder) {
	p.topology.writeNodeArrays(b)
	b.WriteString("# Run this with bash. It stops at a key whose name is empty or contains a newline or NUL byte." +
		moveFunction)
	for _, s := range p.steps {
		for _, r := range s.ranges {
			if r.First == r.Last {
				fmt.Fprintf(b, "move %d %d %d\n", r.First, s.source, s.target)
			} else {
				fmt.Fprintf(b, "for slot in {%d..%d}; do move $slot %d %d; done\n", r.First, r.Last, s.source, s.target)
			}
		}
	}
}

// rangeArgs returns the first and last slot of each range, separated by spaces.
func (s step) rangeArgs() string {
	var args []string
	for _, r := range s.ranges {
		args = append(args, fmt.Sprintf("%d %d", r.First, r.Last))
	}
	return strings.Join(args, " ")
}

// rebalanceArgs returns the shell-quoted arguments of redis-cli --cluster for r.
func (t *Topology) rebalanceArgs(r migration.RebalanceOptions) []string {
	first := t.cluster.Primaries[0]
	args := []string{"rebalance", text.ShellQuote(fmt.Sprintf("%s:%d", first.Host, first.Port))}
	if slices.ContainsFunc(r.Weights, func(w migration.Decimal) bool { return w != migration.One }) {
		args = append(args, "--cluster-weight")
	}
	for i, w := range r.Weights {
		if w != migration.One {
			args = append(args, t.shellID(slots.Owner(i))+"="+formatDecimal(w))
		}
	}
	if r.UseEmpty {
		args = append(args, "--cluster-use-empty-masters")
	}
	if r.Threshold != migration.DefaultThreshold {
		args = append(args, "--cluster-threshold", formatDecimal(r.Threshold))
	}
	return args
}

// Hosts and node IDs come from dumps, and the script runs next to production.
// The importer already rejects malformed ones, including any that look like an
// option. As a second line of defense, the methods below quote them.

// writeNodeArrays defines the bash arrays HOST, PORT and ID, indexed by primary.
func (t *Topology) writeNodeArrays(b *strings.Builder) {
	var hosts, ports, ids []string
	for _, p := range t.cluster.Primaries {
		hosts, ports, ids = append(hosts, p.Host), append(ports, strconv.Itoa(p.Port)), append(ids, p.ID)
	}
	fmt.Fprintf(b, "HOST=(%s)\nPORT=(%s)\nID=(%s)\n",
		quote.Command(hosts...), quote.Command(ports...), quote.Command(ids...))
}

// shellID returns the quoted node ID of a primary.
func (t *Topology) shellID(n slots.Owner) string { return text.ShellQuote(t.cluster.Primaries[n].ID) }

// shellCLI returns a redis-cli invocation that connects to a primary.
func (t *Topology) shellCLI(n slots.Owner) string {
	p := t.cluster.Primaries[n]
	return quote.Command("redis-cli", "-h", p.Host, "-p", strconv.Itoa(p.Port))
}
