package experiment

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"sync"
	"sync/atomic"

	"hotslot/internal/system/outdir"
	"hotslot/workloads"
)

// A Cache stores finished runs in a directory, one file per run. An entry is reused
// only if everything that the run depends on is unchanged: the program, every
// setting including defaults, the content of recorded traffic, the seed, and the
// metrics that thresholds need. Editing a title, a comment or a threshold's limit
// therefore reruns nothing, and editing one strategy reruns only that strategy.
//
// Several processes may share the directory. A damaged entry counts as a miss. The zero Cache keeps its entries in
// memory.
type Cache struct {
	Dir     string       // directory of the entries; it must exist
	Program string       // hash of the executable, because a build may have no version
	Peers   Peers        // if not nil, it holds the entries instead of Dir
	Hits    atomic.Int64 // number of cache hits

	entries sync.Map // without Dir and Peers, from a key to the content that its file would have
}

// Peers divides the runs among programs that share no memory, such as the workers of a web page. Each of them executes
// the whole experiment and gets its whole result, but simulates only the runs that fall to it. [Options.Jobs] must be
// at least the number of programs, because a run counts as a job while it waits for a peer.
type Peers interface {
	// Claim waits until a peer has simulated the run with the given key, and returns its entry. It returns nil if the
	// run falls to the caller, who must then call Finish. Concurrent runs call it concurrently.
	Claim(key string) []byte
	// Finish hands in the entry of a run. If the entry is nil, the run has failed, and falls to each peer in turn.
	Finish(key string, entry []byte)
}

// key returns the cache key of a run.
func (c *Cache) key(p *runSpec, seed uint64, first bool, focus *Focus) string {
	return Hash(c.Program, seed, first, focus, p.strategy.Settings, p.quantities, p.slos, p.longWork)
}

// Hash returns 32 hexadecimal digits that identify the values and everything that they refer to.
// It is the same in every process.
func Hash(values ...any) string {
	h := sha256.New()
	hashValue(h, reflect.ValueOf(values))
	return hex.EncodeToString(h.Sum(nil)[:16])
}

// hashValue writes an unambiguous encoding of v and everything that it refers to.
// Recorded traffic is represented by the hash of its file. String methods are
// bypassed because they may round.
func hashValue(w io.Writer, v reflect.Value) {
	fmt.Fprint(w, v.Kind(), " ")
	switch v.Kind() {
	case reflect.Pointer, reflect.Interface:
		if v.IsNil() {
			fmt.Fprint(w, "nil ")
			return
		}
		if v.Type() == reflect.TypeOf(workloads.Spec{}.Recording) {
			v = v.Elem().FieldByName("Hash")
		} else {
			v = v.Elem()
		}
		fmt.Fprint(w, v.Type(), " ")
		hashValue(w, v)
	case reflect.Func:
		// Skip functions, whose addresses differ between processes.
	case reflect.Struct:
		for i := range v.NumField() {
			hashValue(w, v.Field(i))
		}
	case reflect.Slice, reflect.Array:
		fmt.Fprint(w, v.Len(), " ")
		for i := range v.Len() {
			hashValue(w, v.Index(i))
		}
	case reflect.Map:
		fmt.Fprint(w, v.Len(), " ")
		keys := v.MapKeys()
		slices.SortStableFunc(keys, func(a, b reflect.Value) int { return cmp.Compare(fmt.Sprint(a), fmt.Sprint(b)) })
		for _, key := range keys {
			hashValue(w, key)
			hashValue(w, v.MapIndex(key))
		}
	default:
		fmt.Fprintf(w, "%#v ", v)
	}
}

// entryKind returns the envelope kind of a cache entry. It includes the key, so an
// entry that was copied to another name is rejected.
func entryKind(key string) string { return "hotslot.cache/2 " + key }

func (c *Cache) path(key string) string { return filepath.Join(c.Dir, key+".json") }

// load returns the cached run of p with the given key, or nil if the entry is
// missing or damaged.
func (c *Cache) load(key string, p *runSpec) *sample {
	var r PartRun
	data, err := c.read(key)
	if err != nil || unseal(entryKind(key), data, &r) != nil || len(r.Values) != len(p.quantities) {
		return nil
	}
	c.Hits.Add(1)
	return r.sample()
}

// save stores the outcome of a run that load has missed, which is nil if the run failed. Errors are ignored because
// they only cause a later miss.
func (c *Cache) save(key string, s *sample) {
	var data []byte
	if s != nil {
		data, _ = seal(entryKind(key), s.toPartRun())
	}
	switch {
	case c.Peers != nil:
		c.Peers.Finish(key, data)
	case data == nil:
	case c.Dir == "":
		c.entries.Store(key, data)
	default:
		_ = outdir.Replace(c.path(key), data)
	}
}

// read returns the content of an entry.
func (c *Cache) read(key string) ([]byte, error) {
	if c.Peers != nil {
		return c.Peers.Claim(key), nil
	}
	if c.Dir != "" {
		return readRegularFile(c.path(key))
	}
	if data, ok := c.entries.Load(key); ok {
		return data.([]byte), nil
	}
	return nil, os.ErrNotExist
}

// readRegularFile is like os.ReadFile but rejects pipes and devices, which could
// block forever.
func readRegularFile(path string) ([]byte, error) {
	if info, err := os.Stat(path); err == nil && !info.Mode().IsRegular() {
		return nil, fmt.Errorf("%s is not a regular file", path)
	}
	return os.ReadFile(path)
}
