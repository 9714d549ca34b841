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

// SlotUsage returns how much each slot uses of a field of CLUSTER SLOT-STATS, such as "cpu-usec", or of "commands".
// Recordings come first: they count every slot, and CLUSTER SLOT-STATS leaves out the time for reading and replying.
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
	case e.table != nil:
		return e.table, e.tableErr
	case recorded && e.Watched():
		return e.recordedUsage(field == "cpu-usec"), nil
	case names[field]:
		return usage, nil
	case recorded:
		return nil, errors.New("some primaries were not recorded. Save 10 seconds of redis-cli monitor at each")
	case len(names) == 0:
		return nil, fmt.Errorf("no source tells the %s of slots. Add CLUSTER SLOT-STATS or MONITOR of each primary", field)
	case len(names) == 1:
		return nil, fmt.Errorf("this CLUSTER SLOT-STATS output has no %s. Set cluster-slot-stats-enabled yes", field)
	}
	return nil, fmt.Errorf("the CLUSTER SLOT-STATS of this server have %s, but no %s. Choose another quantity",
		strings.Join(slices.Sorted(maps.Keys(names)), ", "), field)
}

// recordedUsage returns the commands of each slot in a minute, or their microseconds.
func (e *Evidence) recordedUsage(cpu bool) *migration.SlotUsage {
	usage, rates, each := new(migration.SlotUsage), e.slotRates(), 1.0
	if cpu {
		d := e.Draft(Options{})
		each = cmp.Or(d.Costs.Request, 10) // as in the profile round-100k
		for _, w := range d.Workloads {
			for _, name := range slices.Sorted(maps.Keys(w.Calls)) {
				if usec := w.Calls[name] * d.usec(&w, name); w.slot() >= 0 {
					usage[w.slot()] += int64(60 * usec)
				} else {
					each += usec / d.rate()
				}
			}
		}
	}
	for slot, rate := range rates {
		usage[slot] += int64(60 * rate * each)
	}
	return usage
}

// slotRow is a line of a table of slots: a slot and a number, maybe with a comment.
var slotRow = regexp.MustCompile(`^(\d{1,5})[ ,;\t]+(-?[\d.]+)\s*(#.*)?$`)

// beginsSlotTable reports whether a file is a table of slots, by its first line beside comments and a head.
func beginsSlotTable(lines []string) bool {
	head := false
	for _, line := range lines {
		if line = strings.TrimSpace(line); line == "" || line[0] == '#' {
			continue
		}
		if slotRow.MatchString(line) || head || !strings.ContainsAny(line, " ,;\t") {
			return slotRow.MatchString(line)
		}
		head = true
	}
	return false
}

// slotTable reads lines of a slot and a number, maybe with a head and with comments after #.
func (r *reader) slotTable(lines []string) error {
	r.known, r.table = true, new(migration.SlotUsage)
	seen := map[int]bool{}
	for i, line := range lines {
		line = strings.TrimSpace(line)
		at, m := place{file: r.file, line: r.began.line + i}, slotRow.FindStringSubmatch(line)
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
			return fmt.Errorf("%v: %q is not a whole number from 0 up", at, m[2])
		case seen[slot]:
			return fmt.Errorf("%v: slot %d occurs twice", at, slot)
		}
		r.table[slot], seen[slot] = n, true
	}
	return nil
}
