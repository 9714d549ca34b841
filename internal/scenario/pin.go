package scenario

import (
	"fmt"
	"maps"
	"math/bits"
	"strconv"
	"strings"
	"sync"

	"hotslot/sim/slots"
)

// pinKeys changes the names of the keys of w so that they hash to w.Slots, whose value in the file is at.
// Changing the names keeps all users of a key in agreement on its slot, including real servers.
func (b *binder) pinKeys(at *value, w *Workload) {
	if len(w.Slots) == 0 || b.hasErrors(at) {
		return
	}
	hashed := w.KeyPattern
	tag, isTagged := slots.Tag(hashed)
	if isTagged {
		hashed = tag
	}
	standIns := func(before, after string, wanted ...int) []string {
		names, ok := b.standIns.find(before, after, wanted)
		b.failIf(!ok, at, "finding names for these slots would take too long. Use fewer slots or shorter keys")
		return names
	}
	switch names := max(1, len(w.KeyList)); {
	case isTagged && strings.Count(tag, "%") == 1 && strings.Contains(tag, "%t"):
		b.failIf(len(w.Slots) > w.Tags.Count, at, "needs a tag for each slot. Set tags = %d or more", len(w.Slots))
		before, after, _ := strings.Cut(tag, "%t")
		w.TagNames = standIns(before, after, w.Slots...)
	case strings.Contains(hashed, "%"):
		b.fail(at, "the keys %q are in many slots. Remove slots", w.KeyPattern)
	case len(w.Slots) != names:
		b.fail(at, "needs one slot for each name, but has %d for %d. Add or remove some", len(w.Slots), names)
	case w.Key != "":
		w.Key = pinned(w.Key, w.Slots[0], standIns)
	case w.KeyPattern != "":
		w.KeyPattern = pinned(w.KeyPattern, w.Slots[0], standIns)
	default:
		for i, name := range w.KeyList {
			w.KeyList[i] = pinned(name, w.Slots[i], standIns)
		}
	}
}

// pinned returns name if it hashes to slot, and otherwise adds a suffix to the part that is hashed.
// Reports remove the suffix with text.AsWritten.
func pinned(name string, slot int, standIns func(before, after string, wanted ...int) []string) string {
	if int(slots.Of(name)) == slot {
		return name
	}
	if tag, isTagged := slots.Tag(name); isTagged {
		return strings.Replace(name, "{"+tag, "{"+pinned(tag, slot, standIns), 1)
	}
	return name + "~" + standIns(name+"~", "", slot)[0]
}

// A standInCache remembers the results of [StandIns] for all strategies of a scenario, and limits their total work.
type standInCache struct {
	mu          sync.Mutex
	names       map[string][]string
	hashedBytes int64
}

// known returns a copy of the results so far.
func (c *standInCache) known() map[string][]string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return maps.Clone(c.names)
}

// find returns the result of StandIns, or empty names and false once the limit is exceeded.
func (c *standInCache) find(before, after string, wanted []int) ([]string, bool) {
	const maxHashedBytes = 2e9 // a few seconds, or about 2,000 keys
	c.mu.Lock()
	defer c.mu.Unlock()
	key := fmt.Sprintf("%q %q %v", before, after, wanted)
	if names, ok := c.names[key]; ok {
		return names, true
	}
	// Collecting n coupons takes about log n rounds, and each try has the overhead of about 50 bytes.
	c.hashedBytes += int64(bits.Len(uint(len(wanted)))) * slots.Count * int64(len(before)+len(after)+50)
	if c.hashedBytes > maxHashedBytes {
		return make([]string, len(wanted)), false
	}
	if c.names == nil {
		c.names = map[string][]string{}
	}
	c.names[key] = StandIns(before, after, wanted...)
	return c.names[key], true
}

// StandIns returns a name such as "key17470" for each slot, with which before+name+after hashes to that slot.
// The slots must be from 0 to 16383, and the surrounding text must have no hash tag.
func StandIns(before, after string, wanted ...int) []string {
	names := make([]string, len(wanted))
	missing := map[int][]int{} // indexes of names, by slot
	for i, slot := range wanted {
		missing[slot] = append(missing[slot], i)
	}
	for number := 0; len(missing) > 0; number++ {
		name := "key" + strconv.Itoa(number)
		slot := int(slots.Of(before + name + after))
		for _, i := range missing[slot] {
			names[i] = name
			delete(missing, slot)
		}
	}
	return names
}
