package importer

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"

	"hotslot/internal/rule"
	"hotslot/internal/text"
	"hotslot/sim/slots"
	"hotslot/workloads/keypattern"
)

// Shares of the load, as in [call.weight].
const (
	minSlotShare  = 0.002 // from which a slot keeps its place; 33 times an even share
	hotShare      = 0.06  // from which a slot is reported as hot
	dominantShare = 0.8   // of a hot slot, from which one key is reported instead of the slot
)

// A busySlot is a slot whose load a source has measured.
type busySlot struct {
	slot     int
	share    float64 // of all commands
	key      string  // real name of its busiest key; "" if it is unknown
	isOneKey bool    // whether that key dominates the slot, in commands that have no other key
}

// place decides which calls stay in their slots: those of every slot that has a significant share of the
// commands, of their time or of their bytes, or that holds a big key.
func (d *Draft) place(all traffic) {
	const (
		minCalls    = 10  // fewer may be chance, unless the slot has ten times the minimum share
		minKeyShare = 0.1 // of its slot, from which a key is listed
	)
	transferred := func(c *call) float64 {
		if c.sizeBasis != Measured { // An estimate follows from the placement.
			return 0
		}
		return c.Bytes * max(float64(len(c.Keys)), valuesWritten(c))
	}
	rate, usec := all.rate(), max(all.perSecond(usecOf), 1)
	bytes := max(all.perSecond(transferred), defaultValueBytes*rate)
	for _, c := range all {
		// A slot can be the bottleneck by any of the three, so a rare command that is slow or large counts too.
		c.weight = c.Rate * max(1/rate, c.usec/usec, transferred(c)/bytes)
	}
	for rank, ofSlot := range heaviestFirst(groupBy(all.where(hasKeys), (*call).Slot)) {
		weight := ofSlot.weight()
		// Beyond the ten busiest slots, it takes more calls to be worth a place in the scenario.
		isCertain := len(ofSlot) >= min(max(minCalls, rank), 3*minCalls) || ofSlot[0].source != sourceMonitor
		matters := weight >= minSlotShare && isCertain || weight >= 10*minSlotShare
		keys := heaviestFirst(groupBy(ofSlot, byKey))
		// Keys that scripts use together, such as those of a queue, can only be moved or split together.
		isUnit := ofSlot.where(isScript).where((*call).isBatch).weight() > weight/2
		// A burst cannot weight its tags.
		needsOwnWorkload := weight >= hotShare || matters && hasBursts(ofSlot)
		for _, ofKey := range keys {
			_, tagged := slots.Tag(ofKey[0].Keys[0])
			standsOut := matters && !isUnit && !isMinorKey(ofKey, ofSlot) && ofKey.weight() >= minKeyShare*weight ||
				ofKey[0].isBig
			for _, c := range ofKey {
				c.isHot = weight >= hotShare
				switch {
				case standsOut && !c.isBatch():
					c.placement = listed
				case !matters || !tagged: // Without a hash tag, no pattern keeps keys in one slot, so they are spread.
				case needsOwnWorkload || !keypattern.HasVariableTag(c.pattern):
					c.placement = inTag
				default:
					c.placement = amongTags
				}
			}
		}
	}
}

// isMinorKey reports whether a recorded key has too few calls to be listed apart from its pattern.
func isMinorKey(ofKey, ofSlot traffic) bool {
	const minCalls, minShare = 50, 0.005
	isWholeTag := tagOf(ofKey[0].Keys[0]) != "" && len(ofKey) == len(ofSlot)
	return ofKey[0].source == sourceMonitor && len(ofKey) < minCalls && ofKey.weight() < minShare && !isWholeTag
}

// findBusySlots sets d.busySlots from calls that have been placed.
func (d *Draft) findBusySlots(all traffic) {
	rate := all.rate()
	measured := all.where(func(c *call) bool {
		return c.placement != spread && c.source != sourceExcess && c.source != sourceSlow
	})
	for _, ofSlot := range groupBy(measured, (*call).Slot) {
		top := heaviestFirst(groupBy(ofSlot, byKey))[0]
		alone := top.where(func(c *call) bool { return len(c.Keys) == 1 })
		d.busySlots = append(
			d.busySlots,
			busySlot{
				top[0].Slot(),
				ofSlot.rate() / rate,
				top[0].realKey(),
				alone.rate() >= dominantShare*ofSlot.rate(),
			},
		)
	}
	slices.SortStableFunc(d.busySlots, func(a, b busySlot) int { return cmp.Compare(b.share, a.share) })
}

// hotSlots returns the slots that get at least hotShare of all commands, busiest first.
func (d *Draft) hotSlots() []busySlot {
	return slices.DeleteFunc(slices.Clone(d.busySlots), func(s busySlot) bool {
		return s.share < hotShare || d.IsLoadGuessed()
	})
}

// hotSpot describes the hottest key or slot, if there is one.
func (d *Draft) hotSpot(o *observations) {
	hot := d.hotSlots()
	if len(hot) == 0 {
		return
	}
	s := hot[0]
	cause, line := rule.HotSlot, fmt.Sprintf("%d, on %s", s.slot, d.ownerLabel(s.slot))
	if s.isOneKey && s.key != "" {
		cause, line = rule.HotKey, o.keyName(s.key)+" (slot "+line+")"
	}
	line += ": " + text.Percent(s.share) + " of all commands"
	if len(d.Recordings) == 0 || d.lacksReplicaKeys { // Only a recording counts the calls of each key.
		line += " (an estimate)"
	}
	if s.isOneKey && d.names.series[s.key] != "" {
		line += "; its name and slot change with time"
	}
	if s.isWideTag() {
		tag, standIn := d.describeKeysOf(s)
		if o.isPublic {
			tag = standIn
		}
		line += ", for the hash tag " + tag
	}
	if len(hot) > 1 {
		line += fmt.Sprintf("; %d slots get 6%% or more", len(hot))
	}
	o.add(cause, fact, "%s", line)
}

// describeNoHotSpot says how certain it is that no slot is hot.
func (d *Draft) describeNoHotSpot() string {
	switch keys := d.AssessKeys(); {
	case keys.Basis == Unknown:
		return "unknown. To find out, " + keys.Remedy
	case !d.CoversAllPrimaries():
		return "none on the recorded primaries. To check the rest, " + collectMonitor
	case d.lacksReplicaKeys:
		return "none found, but replicas also serve reads. To check those, " + collectReplicas
	}
	return "none: no slot gets 6% or more of all commands"
}

// SlotRows returns a table of the ten busiest slots that get at least 1% of the commands, or nil if
// there are none. It has the real names of keys, and is for the terminal only.
func (d *Draft) SlotRows() [][]string {
	const maxRows, minShare = 10, 0.01
	rows := [][]string{{"SLOT", "NODE", "COMMANDS", "KEY OR TAG", "STAND-IN"}}
	for _, s := range d.busySlots {
		row := []string{strconv.Itoa(s.slot), d.ownerLabel(s.slot), text.Percent(s.share), "unknown", "-"}
		if s.share < minShare || len(rows) > maxRows {
			break
		}
		if s.key != "" {
			row[3], row[4] = d.describeKeysOf(s)
		}
		rows = append(rows, row)
	}
	if len(rows) == 1 || d.IsLoadGuessed() {
		return nil
	}
	return rows
}

func (s busySlot) isWideTag() bool { return !s.isOneKey && tagOf(s.key) != "" }

// describeKeysOf returns the hash tag of s, or else its busiest key, for the terminal and for the scenario.
func (d *Draft) describeKeysOf(s busySlot) (name, standIn string) {
	if !s.isWideTag() {
		return d.realName(s.key), d.names.standIn(s.key)
	}
	standIn = "{" + tagOf(d.names.patternInSlot(s.key)) + "}"
	if d.Options.Anonymous {
		return standIn, standIn
	}
	return text.Key("{" + tagOf(s.key) + "}"), standIn
}

// ownerLabel returns the name of the primary that owns slot.
func (d *Draft) ownerLabel(slot int) string {
	if owner := d.Owners()[slot]; owner != slots.None {
		return d.Label(d.Primaries()[owner])
	}
	return "an unknown node"
}
