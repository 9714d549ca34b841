package evidence

import (
	"cmp"
	"slices"

	"hotslot/sim/slots"
)

// A Buffer is a part of a server's memory that holds no keys.
type Buffer int

// The kinds of buffer.
const (
	BusBuffers Buffer = iota
	ReplicaBuffers
	FullSyncBuffer
	MigrationBuffers
	AOFBuffer
	ReplicationBacklog
	ScriptCache
	ClientBuffers
	SharedReplies // values that unsent replies refer to; they are not copied, and so take no further memory
)

// bufferFields holds the INFO fields for each kind of buffer, which do not overlap; see getMemoryOverheadData.
// Where Redis and Valkey have different names, those of Redis come first.
var bufferFields = [...][]string{
	BusBuffers:     {"mem_cluster_links"},
	ReplicaBuffers: {"mem_clients_slaves"},
	FullSyncBuffer: {"mem_replica_full_sync_buffer", "mem_replicas_repl_buffer"},
	MigrationBuffers: {
		"mem_cluster_slot_migration_input_buffer", "mem_cluster_slot_migration_output_buffer",
		"mem_cluster_slot_import", "mem_cluster_slot_export",
	},
	AOFBuffer:          {"mem_aof_buffer"},
	ReplicationBacklog: {"mem_replication_backlog"},
	ScriptCache:        {"used_memory_scripts"},
	ClientBuffers:      {"mem_clients_normal"},
	SharedReplies:      {"mem_clients_normal_shared"},
}

// Buffered returns the bytes in the buffers of kind b, or 0 if they are unknown.
func (s *Sample) Buffered(b Buffer) (bytes float64) {
	for _, field := range bufferFields[b] {
		bytes += s.Numbers[field]
	}
	return bytes
}

const (
	tableBytes   = 120     // per key, for hash table entries, slot index and TTL, which only used_memory includes
	startupBytes = 2 << 20 // memory of an empty server
)

// HasNoKeys reports whether s is known to be from a server without keys.
func (s *Sample) HasNoKeys() bool { return s.Has("keys") && s.Numbers["keys"] == 0 }

// dataset returns used_memory_dataset, or 0 if it is unknown or has wrapped around. That happens on Valkey 9.1,
// whose mem_clients_normal includes the values that unsent replies only refer to.
func (s *Sample) dataset() float64 {
	bytes := s.Numbers["used_memory_dataset"]
	if bytes >= 1<<63 {
		return 0
	}
	return bytes
}

// DataMemory returns the bytes that the server would use without its buffers, or 0 if that is unknown. Not every
// source lists all buffers, so the result is also limited to what the keys and their tables can take.
func (s *Sample) DataMemory() float64 {
	const minKeyBytes = 24 // in used_memory_dataset
	bytes := s.Numbers["used_memory"]
	for b := range SharedReplies {
		if size := s.Buffered(b); size < bytes { // A larger one is out of date, or only refers to values.
			bytes -= size
		}
	}
	startup := max(startupBytes, s.Numbers["used_memory_startup"])
	switch dataset := s.dataset(); {
	case s.HasNoKeys():
		return min(bytes, startup)
	case dataset > 0:
		return min(bytes, startup+dataset+float64(tableBytes*cmp.Or(s.Numbers["keys"], dataset/minKeyBytes)))
	}
	return bytes
}

// ShardSample returns the latest sample that shows the data of primary p, which may be
// from one of its replicas.
func (e *Evidence) ShardSample(p *Node) *Sample {
	s := p.Latest()
	for _, n := range e.Nodes {
		if n.PrimaryID != p.ID || s.Numbers["keys"] > 0 {
			continue
		}
		if r := n.Latest(); r.Numbers["keys"] > 0 || !s.Has("used_memory") {
			s = r
		}
	}
	return s
}

// DataSize returns the number of keys in the cluster, and the mean bytes that a key takes with
// its name and value. Each is 0 if unknown. Primaries without data are assumed to have as many
// keys per slot as the others.
func (e *Evidence) DataSize() (keys, bytesPerKey float64) {
	totalBytes, covered := 0.0, 0
	for _, p := range e.Primaries() {
		s := e.ShardSample(p)
		if n := s.Numbers; n["keys"] > 0 {
			keys += n["keys"]
			data := s.DataMemory()
			estimate := cmp.Or(max(0, data-startupBytes-tableBytes*n["keys"]), min(1, data))
			totalBytes += min(cmp.Or(s.dataset(), estimate), cmp.Or(data, s.dataset()))
			covered += p.SlotCount()
		}
	}
	if covered == 0 {
		return Sum(e.scannedKeys), 0
	}
	return keys * (slots.Count / float64(covered)), totalBytes / keys
}

// TTLShare returns the fraction of the keys that have a TTL according to INFO, or 0 if it is unknown.
func (e *Evidence) TTLShare() float64 {
	var keys, expires float64
	for _, p := range e.Primaries() {
		n := e.ShardSample(p).Numbers
		keys += n["keys"]
		expires += min(n["expires"], n["keys"])
	}
	return expires / max(1, keys)
}

// ExtrapolatesKeys reports whether the number of keys is known for only some primaries.
func (e *Evidence) ExtrapolatesKeys() bool {
	return len(e.Primaries()) > 1 &&
		slices.ContainsFunc(e.Primaries(), func(p *Node) bool { return e.ShardSample(p).Numbers["keys"] == 0 })
}
