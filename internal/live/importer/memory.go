package importer

import (
	"cmp"
	"math"
	"slices"
	"sort"

	"hotslot/internal/live/evidence"
	"hotslot/internal/text"
	"hotslot/sim/keyspace"
	"hotslot/sim/slots"
)

// significantBytes is the smallest data size that clearly exceeds a server's fixed overhead.
const significantBytes = 100e6

// largestValue returns the length of the longest string whose allocation fits in the
// given number of bytes, and at least 1.
func largestValue(bytes int64) int {
	const header = 10
	tooLarge := sort.Search(int(max(0, bytes))+1, func(size int) bool {
		return keyspace.AllocSize(int64(size)) > bytes
	})
	return max(1, tooLarge-1-header)
}

// Limits of a scenario.
const (
	maxStoredKeys = 100_000_000_000
	minKeyBytes   = 32
	maxValueBytes = 512 << 20
	maxNodeBytes  = 1 << 50
)

// minSpreadKeys is the number of keys that spread a load evenly over several primaries.
const minSpreadKeys = 1000

// fitData makes the workloads hold as many keys and bytes as the cluster. It lowers estimated key
// counts that exceed those totals, and gives what remains to rest. It reports whether that is a
// significant number of keys.
func (d *Draft) fitData(rest *Workload) bool {
	const keyBytes = 50 // name and object header, which used_memory_dataset includes
	keys, bytesPerKey := d.DataSize()
	if keys == 0 {
		rest.Count = 100 * minSpreadKeys
		return false
	}
	usedKeys, usedBytes := d.storedData()
	scale := min(1, keys/usedKeys, cmp.Or(keys*bytesPerKey, math.Inf(1))/usedBytes)
	for i, w := range d.Workloads {
		d.Workloads[i].Count = max(w.minCount, int(scale*float64(w.Count)))
	}
	usedKeys, usedBytes = d.storedData()
	rest.Count = int(min(max(keys-usedKeys, 2), maxStoredKeys))
	if len(d.Primaries()) > 1 {
		rest.Count = max(rest.Count, minSpreadKeys)
	}
	// With less data than this, fixed overhead would distort the memory per key.
	if bytes := keys*bytesPerKey - usedBytes; bytes > 0 && keys >= minSpreadKeys || bytes >= significantBytes {
		rest.StoredSize = float64(largestValue(int64(min(bytes/float64(rest.Count)-keyBytes, maxValueBytes))))
		// A key takes the larger of the two sizes, so a larger value, even the default one, would overfill the node.
		isTooLarge := rest.ValueSize > rest.StoredSize && rest.ValueSize*float64(rest.Count) > significantBytes
		isDefaultTooLarge := rest.ValueSize == 0 && rest.StoredSize < defaultValueBytes
		if isTooLarge || isDefaultTooLarge {
			rest.ValueSize, rest.sizeBasis = rest.StoredSize, Estimated
		}
	}
	return keys-usedKeys > max(minSpreadKeys, keys/4)
}

// storedData returns the number of keys in the workloads, and the size of their values.
func (d *Draft) storedData() (keys, bytes float64) {
	for i, w := range d.Workloads {
		if i == 0 || w.Keys[0] != d.Workloads[i-1].Keys[0] { // Workloads that share keys are adjacent.
			count := float64(w.Count)
			keys += count
			bytes += count * w.valueBytes()
		}
	}
	return keys, bytes
}

// valueBytes returns the size of the value of one key.
func (w *Workload) valueBytes() float64 {
	return max(w.StoredSize, w.ValueSize*float64(max(1, w.Elements)))
}

// MatchMemory adds the extra data with which the fullest simulated node uses as much memory as the
// fullest real one does without its buffers, but stays below maxmemory. used is the bytes that it uses
// without extra data. If that is already too much, MatchMemory removes maxmemory. It adds to d.Differences
// if the memory of a primary or the number of keys is significant, and more than twice the real one.
// slotShare is the largest share of the slots that a simulated primary owns.
func (d *Draft) MatchMemory(used, slotShare float64) {
	const ceiling, negligible = 0.95, 0.02 // the ceiling leaves room for buffers
	_, measured := d.worstSample((*evidence.Sample).DataMemory)
	limit := math.Inf(1)
	i := slices.IndexFunc(d.settings, func(s setting) bool { return s.path == "node.maxmemory" })
	if i >= 0 {
		bytes, _ := d.settings[i].value.(int64)
		limit = float64(bytes)
	}
	switch extra := min(measured, ceiling*limit) - used; {
	case extra > min(negligible*limit, significantBytes):
		d.extraData = int64(extra / slotShare) // The setting is a total for the cluster, which follows the slots.
	case used > ceiling*limit:
		d.settings = slices.Delete(d.settings, i, i+1)
		d.omitsMaxmemory = true
	}
	d.fullestData = used + slotShare*float64(d.extraData)
	for _, n := range d.Primaries() {
		// Every node has its part of the extra data, but only the fullest is known to have the used bytes.
		actual, needed := n.Latest().DataMemory(), slotShare*float64(d.extraData)
		if d.HasTopology() {
			needed = float64(d.extraData) * min(slotShare, float64(n.SlotCount())/slots.Count)
		}
		if actual > 0 && (needed > max(2*actual, significantBytes) || used > max(2*measured, significantBytes)) {
			d.addDifference("the real %s used %s of memory for its data, but a simulated node needs up to %s",
				d.Label(n), text.Bytes.Short(actual), text.Bytes.Short(used+needed))
			break
		}
	}
	keys, _ := d.DataSize()
	if simulated, _ := d.storedData(); keys > 0 && simulated > max(2*keys, 100*minSpreadKeys) {
		d.addDifference("the cluster had %s keys, but the scenario has %s", text.Integer(keys), text.Integer(simulated))
	}
}

// residentExcess returns the bytes with which the fullest simulated node is as large as the largest real process. That
// includes the real buffers, and data that the scenario lacks. It returns 0 if the excess is unknown or small.
func (d *Draft) residentExcess() int64 {
	const minBytes = 20e6 // An empty Valkey 9.1 has 13 MB.
	var resident, data float64
	for _, n := range d.Nodes {
		if s := n.Latest(); s.Has("used_memory_rss") && s.Has("used_memory") {
			resident = max(resident, s.Numbers["used_memory_rss"])
			data = max(data, s.DataMemory())
		}
	}
	excess := resident - min(data, cmp.Or(d.fullestData, data))
	if excess < minBytes {
		return 0
	}
	return int64(min(excess, maxNodeBytes))
}
