package workloads

import (
	"fmt"
	"sync"

	"hotslot/sim/slots"
	"hotslot/workloads/recording"
)

// A Cache holds the large, immutable tables that workloads need, so that all strategies and
// seeds can share them. It is safe for concurrent use by multiple goroutines.
type Cache struct {
	mu    sync.Mutex // held while building a table, since other callers usually need the same one
	keys  map[string]*Keys
	files map[recordingID]*Keys
	zipfs map[zipfParams]*zipf
}

// NewCache returns an empty cache.
func NewCache() *Cache {
	return &Cache{keys: make(map[string]*Keys), files: make(map[recordingID]*Keys),
		zipfs: make(map[zipfParams]*zipf)}
}

// namedKeys returns the key table for a naming scheme.
func (c *Cache) namedKeys(names naming) *Keys {
	return cached(c, c.keys, fmt.Sprintf("%#v", names), func() *Keys { return newKeys(names) })
}

// A recordingID identifies the key table of a recording under one distribution of keys to
// primaries.
type recordingID struct {
	*recording.Recording
	slots.Division
}

// recordedKeys returns the key table for a recording.
func (c *Cache) recordedKeys(r recordingID) *Keys {
	return cached(c, c.files, r, func() *Keys { return newKeys(listedNames(r.Names(), r.Division)) })
}

// zipfTable returns the table for a Zipf distribution.
func (c *Cache) zipfTable(params zipfParams) *zipf {
	return cached(c, c.zipfs, params, func() *zipf { return newZipf(params) })
}

func cached[K comparable, V any](c *Cache, values map[K]V, key K, build func() V) V {
	c.mu.Lock()
	defer c.mu.Unlock()
	v, ok := values[key]
	if !ok {
		v = build()
		values[key] = v
	}
	return v
}
