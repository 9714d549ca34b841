package importer

import (
	"fmt"
	"slices"
	"strings"

	"hotslot/internal/diagnosis"
	"hotslot/internal/importer/evidence"
	"hotslot/reports/text"
	"hotslot/result"
	"hotslot/sim/slots"
)

// DescribeLoad describes the rate of client commands.
func (d *Draft) DescribeLoad() string {
	if d.IsLoadGuessed() {
		return fmt.Sprintf("unknown: %s. The scenario has a placeholder of %s",
			d.load.Detail, text.Rate.Number(d.rate()))
	}
	line := text.Rate.Number(d.rate()) + ", " + d.load.Detail
	inCluster := slices.ContainsFunc(d.Nodes, func(n *evidence.Node) bool { return n.Mode() == "cluster" })
	if !d.HasTopology() && d.Layout.Source == "" && (inCluster || len(d.Primaries()) > 1) {
		line += "; " + d.topology.Detail
	}
	for _, n := range d.MeasuredNodes() {
		if ratio := currentRatio(n.Load); ratio > 1.1 || ratio < 0.9 || isUnsteady(n.Load) {
			return fmt.Sprintf("%s. When INFO ran, %s was processing %s commands of all kinds per second, "+
				"against an average of %s", line, d.Label(n),
				text.Digits(n.Load.Last.Numbers["instantaneous_ops_per_sec"], 3), text.Digits(n.Load.Processed, 3))
		}
	}
	return line
}

// currentRatio returns the ratio of the instantaneous rate to the average since startup.
// It returns 1 for any other load, or if the ratio is unknown.
func currentRatio(l *evidence.Load) float64 {
	current, known := l.Last.Numbers["instantaneous_ops_per_sec"]
	if l.Period != evidence.SinceStartup || !known || l.Last.Processed() == 0 {
		return 1
	}
	return current * l.Seconds / l.Last.Processed()
}

// isUnsteady reports whether the rate at the end of an interval is far from its average.
// Either the load comes in bursts, or the samples do not belong together.
func isUnsteady(l *evidence.Load) bool {
	const minCurrent = 100 // INFO samples this rate over only 1.6 seconds
	current, known := l.Last.Numbers["instantaneous_ops_per_sec"]
	return l.Period == evidence.Interval && known && l.Processed > 0 && max(current, l.Processed) >= minCurrent &&
		isFarFrom(current, l.Processed)
}

// ThroughputBound returns a sentence with the limit that execution times alone put on a
// node's throughput, or "" if that limit is too high to matter.
func (d *Draft) ThroughputBound() string {
	// the cost of unidentified calls is a guess
	usec := d.executionUsec(evidence.UnknownRead, evidence.UnknownWrite) / d.rate()
	if usec < evidence.TypicalOverhead() || d.assessMix().Basis == Unknown {
		return ""
	}
	return fmt.Sprintf(". The listed commands take %s on average, and at that cost a node serves at most %s",
		FormatDuration(usec), text.Rate.Number(1e6/usec))
}

// DescribeMemory describes the number of keys and the memory of the fullest node. It returns "" if
// no source shows either.
func (d *Draft) DescribeMemory() string {
	var parts []string
	if keys, _ := d.keyspaceSize(); keys > 0 {
		parts = append(parts, text.Plural(keys, "key"))
		if d.ExtrapolatesKeys() {
			parts[0] += " (an estimate, since INFO does not show every primary)"
		}
	}
	if n := d.fullestNode(); n != nil {
		numbers := n.Latest().Numbers
		part := d.Label(n) + " uses " + text.Bytes.Short(numbers["used_memory"])
		if numbers["maxmemory"] > 0 {
			part += ", " + text.Percent(numbers["used_memory"]/numbers["maxmemory"]) + " of maxmemory"
		} else if total := numbers["total_system_memory"]; total > 0 && numbers["used_memory"]/total > 0.5 {
			part += ", " + text.Percent(numbers["used_memory"]/total) + " of the machine's memory"
			if n.Latest().Has("maxmemory") {
				part += ", with no maxmemory"
			}
		}
		parts = append(parts, part+describeResident(numbers))
	}
	if n, evicted := d.worstNode("evicted_keys"); evicted > 0 {
		parts = append(parts, d.Label(n)+" has evicted "+text.Plural(int64(evicted), "key")+" since startup")
	}
	return strings.Join(parts, "; ")
}

// describeResident returns a clause about resident memory that far exceeds used_memory, or ""
// if there is none. It names a cause only if INFO attributes most of the excess to it.
func describeResident(numbers map[string]float64) string {
	const maxRatio = 1.5
	used, rss := numbers["used_memory"], numbers["used_memory_rss"]
	if rss <= max(maxRatio*used, used+significantBytes) {
		return ""
	}
	clause := ", but " + text.Bytes.Short(rss) + " is resident"
	for _, c := range []struct{ field, cause string }{
		{"allocator_frag_bytes", "fragmentation"},
		{"allocator_rss_bytes", "free pages that the allocator holds"},
		{"rss_overhead_bytes", "outside the allocator"},
	} {
		if bytes := numbers[c.field]; bytes > (rss-used)/2 {
			return fmt.Sprintf("%s, of which %s is %s (%s)", clause, text.Bytes.Short(bytes), c.cause, c.field)
		}
	}
	if peak := numbers["used_memory_peak"]; peak-used > (rss-used)/2 {
		return clause + ", after a peak of " + text.Bytes.Short(peak)
	}
	return clause
}

// hotSpot describes the hot key or slot.
func (d *Draft) hotSpot() result.Diagnostic {
	hot := d.HotSpot
	share, owner := "its share of the load is unknown without INFO, so the scenario omits it", "owner unknown"
	if hot.Share > 0 {
		share = fmt.Sprintf("%.0f%% of all commands", 100*hot.Share)
	}
	if hot.Slot >= 0 && d.Owners()[hot.Slot] != slots.None {
		owner = "on " + d.Label(d.Primaries()[d.Owners()[hot.Slot]])
	}
	line := "none: no slot gets 6% or more of all commands"
	switch keys := d.AssessKeys(); {
	case hot.Key != "":
		return result.Diagnostic{
			Rule:    diagnosis.HotKey,
			Message: fmt.Sprintf("%s (slot %d, %s): %s", text.Key(hot.Key), hot.Slot, owner, share),
		}
	case hot.Slot >= 0 && len(d.Recordings) == 0:
		line = fmt.Sprintf("%d, %s: %s. To find its keys, %s", hot.Slot, owner, share, keys.Remedy)
	case hot.Slot >= 0:
		line = fmt.Sprintf("%d, %s: %s, spread over several keys", hot.Slot, owner, share)
	case keys.Basis == Unknown:
		line = "unknown. To find out, " + keys.Remedy
	case !d.CoversAllPrimaries():
		line = "none on the recorded primaries. To check the rest, " + collectMonitor
	}
	return result.Diagnostic{Rule: diagnosis.HotSlot, Message: line}
}

// FormatDuration formats a time in microseconds. Zero means that the time is unknown.
func FormatDuration(usec float64) string {
	if usec == 0 {
		return "unknown"
	}
	return text.Micros.Short(usec)
}

// Diagnostics returns what the sources show about the real cluster, with acute problems first and
// the hot key or slot last. A severity of [result.Warning] or more marks a problem that the
// scenario does not reproduce.
func (d *Draft) Diagnostics() []result.Diagnostic { return append(d.observe(), d.hotSpot()) }
