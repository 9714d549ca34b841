package cache

import (
	"hotslot/sim"
	"hotslot/sim/wire"
)

// A store is the local cache of one process.
type store struct {
	capacity int
	index    table           // position of each reply in entries
	entries  sim.Slab[entry] // a circular list in LRU order; entry 0 is its sentinel
	sketch   *sketch         // nil unless the policy is TinyLFU
}

// An entry is a cached reply.
type entry struct {
	id      replyID
	copy    uint32 // handle of the value in the CopyTracker
	expires sim.Time

	newer, older uint32
}

func newStore(c *Config) *store {
	s := &store{capacity: c.Entries}
	s.entries.New()
	if c.Policy == TinyLFU {
		s.sketch = newSketch(c.Entries)
	}
	return s
}

// len returns the number of entries, including expired ones.
func (s *store) len() int { return s.index.count }

// get records an access to id and returns its entry, or nil if there is none.
// The entry may have expired. The pointer is valid until the store next changes.
func (s *store) get(id replyID) *entry {
	if s.sketch != nil {
		s.sketch.add(id)
	}
	i := s.index.get(id)
	if i == 0 {
		return nil
	}
	if s.entries.All[0].older != i {
		s.unlink(i)
		s.pushFront(i)
	}
	return &s.entries.All[i]
}

// put stores a copy under id if the policy admits it. It returns the copy that was
// replaced, evicted or rejected, or 0 if there is none.
func (s *store) put(now sim.Time, id replyID, expires sim.Time, copy uint32) (dropped uint32) {
	if i := s.index.get(id); i != 0 {
		e := &s.entries.All[i]
		dropped, e.copy, e.expires = e.copy, copy, expires
		return dropped
	}
	if s.len() >= s.capacity {
		victim := s.oldest()
		if s.sketch != nil && victim.expires > now && s.sketch.estimate(id) <= s.sketch.estimate(victim.id) {
			return copy
		}
		dropped = s.remove(victim.id)
	}
	i := s.entries.Add(entry{id: id, copy: copy, expires: expires})
	s.pushFront(i)
	s.index.set(id, i)
	return dropped
}

// remove deletes the entry for id and returns its copy, or 0 if there is none.
func (s *store) remove(id replyID) (dropped uint32) {
	i := s.index.get(id)
	if i == 0 {
		return 0
	}
	dropped = s.entries.All[i].copy
	s.unlink(i)
	s.index.remove(id)
	s.entries.Free(i)
	return dropped
}

// each calls f for every entry, starting with the most recently used.
func (s *store) each(f func(replyID)) {
	for i := s.entries.All[0].older; i != 0; i = s.entries.All[i].older {
		f(s.entries.All[i].id)
	}
}

// oldest returns the least recently used entry. The store must not be empty.
func (s *store) oldest() *entry { return &s.entries.All[s.entries.All[0].newer] }

// pushFront inserts entry i as the most recently used.
func (s *store) pushFront(i uint32) {
	front := s.entries.All[0].older
	s.entries.All[i].older, s.entries.All[i].newer = front, 0
	s.entries.All[front].newer, s.entries.All[0].older = i, i
}

func (s *store) unlink(i uint32) {
	e := &s.entries.All[i]
	s.entries.All[e.older].newer, s.entries.All[e.newer].older = e.newer, e.older
}

// A sketch is the count-min sketch with which TinyLFU estimates how often each
// key was accessed recently. All counters are halved periodically, so that old
// accesses fade.
type sketch struct {
	counters   []uint8 // sketchRows rows, one after another
	mask       uint64  // row width minus 1
	accesses   int     // number of recorded accesses; halved along with the counters
	sampleSize int     // access count at which the counters are halved
}

const (
	sketchRows   = 4
	sketchMemory = 10 // accesses for each entry of the cache, after which the counters are halved
	maxCount     = 15 // TinyLFU uses 4-bit counters
)

func newSketch(entries int) *sketch {
	width := 16
	for width < 4*entries {
		width *= 2
	}
	return &sketch{counters: make([]uint8, sketchRows*width), mask: uint64(width - 1),
		sampleSize: sketchMemory * entries}
}

// counter returns the counter for key in the given row.
func (s *sketch) counter(key wire.Key, row int) *uint8 {
	return &s.counters[uint64(row)*(s.mask+1)+sim.Mix(uint64(key)*sketchRows+uint64(row))&s.mask]
}

// add records an access. It increments only the key's smallest counters (conservative update).
func (s *sketch) add(key wire.Key) {
	least := s.estimate(key)
	for row := range sketchRows {
		if n := s.counter(key, row); *n == least && *n < maxCount {
			*n++
		}
	}
	s.accesses++
	if s.accesses >= s.sampleSize {
		s.accesses /= 2
		for i := range s.counters {
			s.counters[i] /= 2
		}
	}
}

// seed records the accesses that a key with the given share of all reads has on average. It does nothing
// if s is nil.
func (s *sketch) seed(key wire.Key, share float64) {
	for i := 0; s != nil && i < min(maxCount, 1+int(share*float64(s.sampleSize/2))); i++ {
		s.add(key)
	}
}

// estimate returns the approximate number of recent accesses to key.
func (s *sketch) estimate(key wire.Key) uint8 {
	least := uint8(maxCount)
	for row := range sketchRows {
		least = min(least, *s.counter(key, row))
	}
	return least
}

// An invalidationLog remembers when a process last received an invalidation for
// each key. If a read was sent before that time, its reply may be stale and must
// not be cached.
type invalidationLog struct{ ticks table }

// tickShift sets the log's resolution to 262 µs, so that 32 bits cover 13 days.
const tickShift = 18

func (l *invalidationLog) add(now sim.Time, key wire.Key) { l.ticks.set(key, uint32(now>>tickShift)+1) }

// invalidatedSince reports whether key was invalidated in or after the tick that contains t.
func (l *invalidationLog) invalidatedSince(t sim.Time, key wire.Key) bool {
	return l.ticks.get(key) >= uint32(t>>tickShift)+1
}
