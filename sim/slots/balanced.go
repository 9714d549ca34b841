package slots

import (
	"cmp"
	"slices"
)

// Balanced returns a table that gives the primaries loads as equal as it can. The load argument has a
// non-negative entry for every slot, in any unit, and primaries must be at least 1.
//
// Hot slots go to the least loaded primary, heaviest first (Graham's longest processing time rule). The
// others fill the primaries up to a common level in contiguous ranges, in which the sampling errors of
// single slots cancel out.
func Balanced(load []int64, primaries int) *Table {
	const hotDivisor = 50 // a hot slot has more than 1/50 of the mean load of a primary
	var total int64
	for _, l := range load {
		total += l
	}
	var hot, cold []Slot
	var coldLoad int64
	// Idle slots count a little, so that they are divided as well.
	weight := func(slot Slot) int64 { return load[slot] + 1 + total/(100*Count) }
	for slot := range Slot(Count) {
		if load[slot] > max(total/int64(hotDivisor*primaries), 4*total/Count) {
			hot = append(hot, slot)
		} else {
			cold = append(cold, slot)
			coldLoad += weight(slot)
		}
	}

	owners := new(Table)
	loads := make([]int64, primaries)
	slices.SortStableFunc(hot, func(a, b Slot) int { return cmp.Compare(load[b], load[a]) })
	for _, slot := range hot {
		idlest := slices.Index(loads, slices.Min(loads))
		owners[slot] = Owner(idlest)
		loads[idlest] += load[slot]
	}

	level := fillLevel(loads, coldLoad)
	var room int64 // what one primary takes too much, the next takes less
	for primary := range primaries {
		room += max(0, level-loads[primary])
		for ; room > 0 && len(cold) > 0; cold = cold[1:] {
			owners[cold[0]] = Owner(primary)
			room -= weight(cold[0])
		}
	}
	return owners
}

// fillLevel returns the lowest level such that raising all smaller loads to it adds at least amount.
func fillLevel(loads []int64, amount int64) (level int64) {
	for i, load := range slices.Sorted(slices.Values(loads)) {
		if i > 0 && load >= level {
			break
		}
		amount += load
		level = (amount + int64(i)) / int64(i+1)
	}
	return level
}
