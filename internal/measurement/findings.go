package measurement

import (
	"fmt"
	"slices"

	"hotslot/result"
	"hotslot/sim/slots"
)

// allFindings applies the rules of thumb of operators to the run.
func allFindings(r *Run) []result.Finding {
	found := findBusyNodes(r)
	seen := map[string]bool{}
	for _, f := range found {
		i, _ := nodeByName(r.cl, f.Subject)
		if hot, ok := findHotSlot(r, i); ok && !seen[hot.Subject] {
			seen[hot.Subject] = true
			found = append(found, hot)
		}
	}
	for i := range r.cl.Nodes {
		if share := r.hot.keyShare(i); share > 0.2 && r.hot.onNode[i].commands >= 1000 {
			name := r.cl.Config.Keys.Name(r.hot.onNode[i].key)
			found = append(found, finding("hot-key", "key "+name, share,
				"%.0f%% of the commands of %s are for the key %s", 100*share, r.cl.NodeName(i), name))
		}
	}
	return slices.Concat(findFailures(r), findEmptyRestart(r), findLongCycles(r),
		findBacklogs(r), findSkippedEvents(r), findRejectedCommands(r), found,
		findConnectionStorm(r), findRejectedClients(r), findTooFewReplicas(r), findMisses(r),
		findOversizedSlots(r), findBigKeys(r), findFanOut(r), findMemoryPressure(r), findSampledHotKey(r))
}

// finding returns a finding with the sentence that a format makes.
func finding(rule, subject string, value float64, format string, args ...any) result.Finding {
	return result.Finding{Rule: rule, Subject: subject, Value: value, Text: fmt.Sprintf(format, args...)}
}

// findHotSlot finds a slot that has more than a fifth of the commands of a busy node.
func findHotSlot(r *Run, node int) (result.Finding, bool) {
	if isSlotless(r.cl) {
		return result.Finding{}, false
	}
	slot, commands := r.hot.hottestSlot(node)
	all, who := r.nodes.shardCommands(node)
	share := ratio(commands, max(commands, all)) // while a slot changes hands, two nodes execute its commands
	if share <= 0.2 {
		return result.Finding{}, false
	}
	return finding("hot-slot", fmt.Sprintf("slot %d", slot), share, "slot %d has %.0f%% of the commands of %s",
		slot, 100*share, who), true
}

// findOversizedSlots finds slots with a hundred times the keys of the median slot, or all keys in very few slots.
func findOversizedSlots(r *Run) []result.Finding {
	const times, few, most = 100, 1000, 3
	var found []result.Finding
	if isSlotless(r.cl) || slices.Max(r.keys.inSlot) < few {
		return found
	}
	median, used := r.keys.medianPerSlot(), len(r.keys.nonEmptySlots())
	for slot, n := range r.keys.inSlot {
		if n < few || len(found) == most {
			continue
		}
		f := result.Finding{Subject: fmt.Sprintf("slot %d", slot)}
		switch {
		case n > times*median:
			f.Rule, f.Value = "oversized-slot", ratio(float64(n), float64(median))
			f.Text = fmt.Sprintf("slot %d holds %d keys, the median slot %d", slot, n, median) + hashTagHint(r, slots.Slot(slot))
		case used <= most:
			f.Rule, f.Value = "keys-in-few-slots", ratio(float64(n), float64(r.keys.stored))
			f.Text = fmt.Sprintf("slot %d holds %d of all %d keys", slot, n, r.keys.stored) + hashTagHint(r, slots.Slot(slot))
		default:
			continue
		}
		found = append(found, f)
	}
	return found
}

// hashTagHint says which hash tag put many keys into a slot; "" if none did.
func hashTagHint(r *Run, slot slots.Slot) string {
	for _, w := range r.clients.workloads {
		if i := slices.Index(w.Keys().Slots, slot); i >= 0 {
			if tag, is := slots.Tag(w.Keys().Name(i)); is {
				return fmt.Sprintf(": their hash tag is {%s}", tag)
			}
		}
	}
	return ""
}

// countFindings returns how many findings fit a selector.
func countFindings(r *Run, selector map[string]string) int {
	n := 0
	for _, f := range allFindings(r) {
		if (selector["rule"] == "" || selector["rule"] == f.Rule) &&
			(selector["subject"] == "" || selector["subject"] == f.Subject) {
			n++
		}
	}
	return n
}

// A Rule is a rule of thumb of operators that produces findings.
type Rule struct{ Name, Meaning string }

// Rules returns the rules of thumb that thresholds can name: findings{rule: hot-slot}.
func Rules() []Rule {
	return []Rule{
		{"hot-node", "a primary executes three times the commands of the mean primary"},
		{"cpu-imbalance", "a primary is above 80% CPU, the others are below half of that on average"},
		{"hot-slot", "more than a fifth of the commands of such a primary are for one slot"},
		{"hot-key", "more than a fifth of a node's commands are for one key"},
		{"connection-storm", "new connections take a tenth of a node's CPU or more"},
		{"maxclients", "a node refuses connections: it has as many clients as it accepts"},
		{"missing-keys", "a fifth of the reads or more are misses"},
		{"oversized-slot", "a slot has 100 times the keys of the median slot"},
		{"keys-in-few-slots", "at most three slots hold all keys"},
		{"big-key", "a value is larger than 1 MiB, or has 10,000 elements"},
		{"growing-list", "lists grow until the run ends"},
		{"batch-fan-out", "an operation takes ten commands or more"},
		{"client-sampler", "the hottest key by the samplers of the clients"},
		{"evictions", "a node evicted keys"},
		{"out-of-memory", "a node refused writes because its memory was full"},
		{"slow-readers", "a node disconnected clients that did not read their replies"},
		{"too-few-replicas", "at the end of the run a primary has fewer replicas than its writes wait for (WAIT)"},
		{"failover", "a replica replaced a primary that was down"},
		{"false-failover", "a replica replaced a primary that was alive"},
		{"manual-failover", "a manual failover"},
		{"cluster-down", "slots are unavailable at the end of the run"},
		{"lost-writes", "acknowledged writes were lost"},
		{"empty-restart", "keys are lost, and a primary restarted without its data before a replica replaced it"},
		{"resync-loop", "a replica needed three full resyncs or more"},
		{"unanswered", "operations are unanswered at the end of the run"},
		{"growing-queue", "queues of buffered writes grow until the run ends"},
		{"long-cycle", "an event loop cycle of an overloaded node takes a sixth of the run: throughput depends on where it ends"},
		{"missed-event", "an event of the scenario never happened"},
		{"rejected-command", "a node refused a command of an operator"},
	}
}

// RuleNames returns the names of all rules.
func RuleNames() (names []string) {
	for _, r := range Rules() {
		names = append(names, r.Name)
	}
	return names
}
