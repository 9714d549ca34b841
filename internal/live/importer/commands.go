package importer

import (
	"strings"

	"hotslot/internal/live/evidence"
	"hotslot/sim/wire"
)

// declareCommands returns the name in the scenario for each command in all
// that is not built in. The commands that take the most time keep their own names.
func (d *Draft) declareCommands(all traffic) map[string]string {
	usec := map[string]float64{}
	for _, same := range groupBy(all, byName) {
		if name := same[0].Name; !evidence.IsBuiltIn(name) {
			usec[name] = same.rate() * max(1, d.meanUsec(name))
		}
	}
	declared, count := map[string]string{}, map[string]int{}
	for _, name := range evidence.SortedByValue(usec) {
		fallback := evidence.UnknownRead
		if evidence.Writes(name) {
			fallback = evidence.UnknownWrite
		}
		declared[name] = fallback
		if name != fallback && count[fallback] < wire.MaxCustom-1 && !strings.Contains(name, ":") {
			declared[name] = name
			count[fallback]++
		}
	}
	return declared
}
