package importer

import (
	"slices"
	"sort"
	"strconv"

	"hotslot/internal/importer/evidence"
	"hotslot/sim/keyspace"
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

// fullestNode returns the node that uses the most memory, or nil if no source shows it.
func (d *Draft) fullestNode() *evidence.Node {
	if n, used := d.worstNode("used_memory"); used > 0 {
		return n
	}
	return nil
}

// MatchMemory sets the extra data with which the fullest simulated node uses as much memory as
// the fullest real one. used is the bytes that the former uses without extra data. If that already
// exceeds maxmemory, MatchMemory removes the setting and adds a note. It does nothing unless the
// sources show both maxmemory and the memory in use.
func (d *Draft) MatchMemory(used float64) {
	i := slices.IndexFunc(d.settings["node"], func(l entry) bool { return l.name == "maxmemory" })
	fullest := d.fullestNode()
	if i < 0 || fullest == nil {
		return
	}
	limit, _ := strconv.ParseFloat(d.settings["node"][i].value, 64)
	const ceiling, negligible = 0.98, 0.02 // the ceiling leaves room for client buffers
	switch extra := min(fullest.Latest().Numbers["used_memory"], ceiling*limit) - used; {
	case extra > negligible*limit:
		d.extraData = int64(extra)
	case used > limit:
		d.settings["node"] = slices.Delete(d.settings["node"], i, i+1)
		d.AddNote("the simulated keys need more memory than the real ones, so the scenario omits maxmemory")
	}
}

// keyspaceSize returns the number of keys in the cluster, and a value size in bytes
// with which they take at most their measured memory. Each is 0 if unknown.
func (d *Draft) keyspaceSize() (count, valueBytes int) {
	const keyBytes = 50 // name and object header, which used_memory_dataset includes
	keys, bytesPerKey := d.DataSize()
	if bytesPerKey > 0 {
		valueBytes = largestValue(int64(min(bytesPerKey-keyBytes, maxStoredSize)))
	}
	return int(min(keys, maxStoredKeys)), valueBytes
}
