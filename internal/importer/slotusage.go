package importer

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"hotslot/sim/migration"
)

// SlotUsage returns the load on each slot. field is a CLUSTER SLOT-STATS field such
// as "cpu-usec", or "commands". A table written by the user takes precedence.
// Recordings come next, because they cover every slot and CLUSTER SLOT-STATS omits
// the time spent on I/O. SlotUsage returns an error if no source provides the field.
func (e *Evidence) SlotUsage(field string) (*migration.SlotUsage, error) {
	usage, names := new(migration.SlotUsage), map[string]bool{}
	for slot, fields := range e.SlotStats {
		usage[slot] = int64(fields[field])
		for name := range fields {
			names[name] = true
		}
	}
	recorded := len(e.Recordings) > 0 && (field == "commands" || field == "cpu-usec")
	switch {
	case e.slotTable != nil:
		return e.slotTable, e.slotTableErr
	case recorded && e.CoversAllPrimaries():
		return e.recordedUsage(field == "cpu-usec"), nil
	case field == "cpu-usec" && slices.ContainsFunc(e.Primaries(), e.undercountsSlots):
		return nil, errors.New(
			"the cpu-usec in CLUSTER SLOT-STATS explains less than half of the time in commandstats, as happens " +
				"with scripts on Valkey, so it may miss the hottest slots. Record 10 seconds of redis-cli " +
				"monitor on each primary")
	case names[field]:
		return usage, nil
	case recorded:
		return nil,
			errors.New("some primaries were not recorded. Record 10 seconds of redis-cli monitor on each primary")
	case len(names) == 0:
		return nil, fmt.Errorf(
			"no source reports %s per slot. Add CLUSTER SLOT-STATS or MONITOR output from each primary", field)
	case len(names) == 1:
		return nil, fmt.Errorf("this CLUSTER SLOT-STATS output has no %s. Set cluster-slot-stats-enabled yes", field)
	}
	return nil, fmt.Errorf("this server's CLUSTER SLOT-STATS output has %s, but no %s. Choose another metric with --by",
		strings.Join(slices.Sorted(maps.Keys(names)), ", "), field)
}

// recordedUsage returns the recorded commands per minute for each slot or, if cpu is
// set, the microseconds of CPU time per minute.
func (e *Evidence) recordedUsage(cpu bool) *migration.SlotUsage {
	usage := new(migration.SlotUsage)
	rates := e.slotRates()
	perCommand := 1.0
	if cpu {
		d := e.Draft(Options{})
		perCommand = cmp.Or(d.Costs.Request, 10) // the default matches the round-100k cost profile
		for _, w := range d.Workloads {
			for _, name := range slices.Sorted(maps.Keys(w.Calls)) {
				if usec := w.Calls[name] * d.modeledUsec(&w, name); w.slot() >= 0 {
					usage[w.slot()] += int64(60 * usec)
				} else {
					perCommand += usec / d.rate()
				}
			}
		}
	}
	for slot, rate := range rates {
		usage[slot] += int64(60 * rate * perCommand)
	}
	return usage
}

// slotRow matches a row of a slot table: a slot, a number and an optional comment.
var slotRow = regexp.MustCompile(`^(\d{1,5})[ ,;\t]+(-?[\d.]+)\s*(#.*)?$`)

// isSlotTable reports whether the first of lines, ignoring comments and an optional
// header, is a row of a slot table.
func isSlotTable(lines []string) bool {
	head := false
	for _, line := range lines {
		line = strings.TrimSpace(line)
		if line == "" || line[0] == '#' {
			continue
		}
		if slotRow.MatchString(line) || head || !strings.ContainsAny(line, " ,;\t") {
			return slotRow.MatchString(line)
		}
		head = true
	}
	return false
}

// parseSlotTable parses rows of a slot and its load, with an optional header and #
// comments.
func (r *reader) parseSlotTable(lines []string) error {
	r.recognized, r.evidence.slotTable = true, new(migration.SlotUsage)
	seen := map[int]bool{}
	for i, line := range lines {
		line = strings.TrimSpace(line)
		at, m := position{file: r.file, line: r.sectionStart.line + i}, slotRow.FindStringSubmatch(line)
		if m == nil && (line == "" || line[0] == '#' || len(seen) == 0) {
			continue
		} else if m == nil {
			return fmt.Errorf("%v: expected a slot and a number, such as 12699,4500", at)
		}
		slot, err := parseSlot(m[1])
		if err != nil {
			return fmt.Errorf("%v: %w", at, err)
		}
		n, err := strconv.ParseInt(m[2], 10, 64)
		switch {
		case err != nil || n < 0:
			return fmt.Errorf("%v: %q is not a non-negative integer", at, excerpt(m[2]))
		case seen[slot]:
			return fmt.Errorf("%v: slot %d occurs twice", at, slot)
		}
		r.evidence.slotTable[slot], seen[slot] = n, true
	}
	return nil
}
