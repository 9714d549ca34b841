package importer

import (
	"fmt"
	"strings"

	"hotslot/internal/live/evidence"
	"hotslot/internal/rule"
	"hotslot/internal/text"
	"hotslot/result"
)

// DescribeLoad describes the rate of client commands.
func (d *Draft) DescribeLoad() string {
	if d.IsLoadGuessed() {
		return fmt.Sprintf("unknown: %s. The scenario has a placeholder of %s",
			d.load.Detail, text.Rate.Number(d.rate()))
	}
	line := text.Rate.Number(d.rate()) + ", " + d.load.Detail
	for _, n := range d.MeasuredNodes() {
		const minRate = 100 // INFO samples the current rate over only 1.6 seconds
		current, mean := n.Load.Last.Numbers["instantaneous_ops_per_sec"], n.Load.Processed
		if min(current, mean) > 0 && max(current, mean) >= minRate &&
			(isFarFrom(current, mean) || n.Load.Period == evidence.SinceStartup) {
			return fmt.Sprintf("%s. When INFO ran, %s was processing %s commands of all kinds per second, "+
				"against an average of %s", line, d.Label(n),
				text.Digits(current, 3), text.Digits(mean, 3))
		}
	}
	return line
}

// DescribeMemory describes the number of keys and the memory of the fullest node. It returns "" if
// no source shows either.
func (d *Draft) DescribeMemory() string {
	var parts []string
	if keys, _ := d.DataSize(); keys > 0 {
		parts = append(parts, text.Plural(int64(keys), "key"))
		if d.ExtrapolatesKeys() {
			parts[0] += " (an estimate, since INFO does not show every primary)"
		}
	}
	if n, used := d.worstNode("used_memory"); used > 0 {
		numbers := n.Latest().Numbers
		part := d.Label(n) + " uses " + text.Bytes.Short(used)
		if numbers["maxmemory"] > 0 {
			part += ", " + text.Percent(used/numbers["maxmemory"]) + " of maxmemory"
		}
		part += describeBuffers(n.Latest())
		if rss := numbers["used_memory_rss"]; rss > max(1.5*used, used+significantBytes) {
			part += ", but " + text.Bytes.Short(rss) + " is resident"
		}
		parts = append(parts, part)
	}
	if n, evicted := d.worstNode("evicted_keys"); evicted > 0 {
		parts = append(parts, d.Label(n)+" has evicted "+text.Plural(int64(evicted), "key")+" since startup")
	}
	return strings.Join(parts, "; ")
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
// scenario does not reproduce. The messages have the real names of keys, and are for the terminal only.
func (d *Draft) Diagnostics() []result.Diagnostic {
	all := d.observe(false)
	if len(d.hotSlots()) == 0 {
		all = append(all, result.Diagnostic{Rule: rule.HotSlot, Message: d.describeNoHotSpot()})
	}
	return all
}
