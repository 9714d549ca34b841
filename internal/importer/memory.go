package importer

import (
	"cmp"
	"slices"
	"sort"
	"strconv"
	"strings"

	"hotslot/result"
	"hotslot/sim/keyspace"
	"hotslot/sim/slots"
)

// parseMemoryStats parses a MEMORY STATS reply.
func (r *reader) parseMemoryStats(words []string) error {
	for i := 0; i+1 < len(words); i += 2 {
		switch {
		case strings.HasPrefix(words[i], "db.") && isDigits(words[i][len("db."):]):
			i-- // db.N is followed by nested fields, not by a value
		case words[i] == "keys.count":
			r.evidence.storedData.keys += parseCount(words[i+1])
		case words[i] == "dataset.bytes":
			r.evidence.storedData.bytes += parseCount(words[i+1])
		}
	}
	return nil
}

// significantBytes is the smallest data size that clearly exceeds a server's fixed overhead.
const significantBytes = 100e6

// A dataset is the size of the stored data.
type dataset struct{ keys, bytes float64 }

// shardSample returns the latest sample that shows the data of primary p, which may be
// from one of its replicas.
func (e *Evidence) shardSample(p *Node) *Sample {
	s := p.latest()
	for _, n := range e.Nodes {
		if !n.Replica || n.PrimaryID != p.ID || s.Numbers["keys"] > 0 {
			continue
		}
		if r := n.latest(); r.Numbers["keys"] > 0 || !s.has("used_memory") {
			s = r
		}
	}
	return s
}

// keyspaceSize returns the number of keys in the cluster, and a value size in bytes
// with which they take at most their measured memory. Each is 0 if unknown. Primaries
// without data are assumed to have as many keys per slot as the others.
func (e *Evidence) keyspaceSize() (count, valueBytes int) {
	const (
		keyBytes     = 50      // name and object header, which used_memory_dataset includes
		tableBytes   = 120     // hash table entries, slot index and TTL, which only used_memory includes
		startupBytes = 2 << 20 // memory of an empty server
	)
	all, covered := dataset{}, 0
	for _, p := range e.Primaries() {
		if n := e.shardSample(p).Numbers; n["keys"] > 0 {
			all.keys += n["keys"]
			bytes := cmp.Or(max(0, n["used_memory"]-startupBytes-tableBytes*n["keys"]), n["used_memory_dataset"],
				min(1, n["used_memory"]))
			// used_memory includes client and replication buffers
			all.bytes += min(bytes, cmp.Or(n["used_memory_dataset"], bytes))
			covered += p.slotCount()
		}
	}
	scale := slots.Count / float64(max(1, covered))
	if all.keys == 0 || covered == 0 {
		all, scale = dataset{cmp.Or(sum(e.shardKeys), e.storedData.keys, sum(e.scannedKeys)), e.storedData.bytes}, 1
	}
	if all.keys > 0 && all.bytes > 0 {
		valueBytes = largestValue(int64(min(all.bytes/all.keys-keyBytes, maxStoredSize)))
	}
	return int(min(all.keys*scale, maxStoredKeys)), valueBytes
}

// extrapolatesKeys reports whether the number of keys is known for only some primaries.
func (e *Evidence) extrapolatesKeys() bool {
	return len(e.Primaries()) > 1 && len(e.shardKeys) == 0 &&
		slices.ContainsFunc(e.Primaries(), func(p *Node) bool { return e.shardSample(p).Numbers["keys"] == 0 })
}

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
func (e *Evidence) fullestNode() *Node {
	if n, used := e.worstNode("used_memory"); used > 0 {
		return n
	}
	return nil
}

// correctMemory sets the extra data with which the fullest simulated node uses as much
// memory as the fullest real one. The simulation must have had no extra data, and at
// most calibrationKeys keys per workload.
func (d *Draft) correctMemory(sim *result.Strategy) {
	i := slices.IndexFunc(d.settings["node"], func(l entry) bool { return l.name == "maxmemory" })
	fullest := d.Evidence.fullestNode()
	if i < 0 || fullest == nil {
		return
	}
	limit, _ := strconv.ParseFloat(d.settings["node"][i].value, 64)
	used, all, kept := 0.0, 0, 0
	for _, n := range sim.Nodes {
		used = max(used, n.Memory)
	}
	for _, w := range d.Workloads {
		all, kept = all+w.Count, kept+min(w.Count, calibrationKeys)
	}
	used *= float64(all) / float64(max(1, kept))
	const ceiling, negligible = 0.98, 0.02 // the ceiling leaves room for client buffers
	switch extra := min(fullest.latest().Numbers["used_memory"], ceiling*limit) - used; {
	case extra > negligible*limit:
		d.extraData = int64(extra)
	case used > limit:
		d.settings["node"] = slices.Delete(d.settings["node"], i, i+1)
		d.Evidence.note("the simulated keys need more memory than the real ones, so the scenario omits maxmemory")
	}
}
