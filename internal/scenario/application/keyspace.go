package application

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"hotslot/result"
	"hotslot/sim"
	"hotslot/sim/wire"
	"hotslot/workloads"
	"hotslot/workloads/keypattern"
	"hotslot/workloads/recording"
)

// A Keyspace describes the keys of a pattern in production. Its rates are per second.
type Keyspace struct {
	// Spec has the count, sizes, type, TTL, popularity and purpose of the keys, and a typical name as its KeyPattern.
	workloads.Spec
	Pattern string

	OneOffShare float64 // keys per request that get a TTL and are not used again; 0 if the same keys recur
	OneOffRate  float64 // the rate of those keys

	CreationRate float64 // of keys that are left to expire; 0 if the test runs out of new ones

	Writes float64 // rate of the distinct keys that are written
	Growth result.Growth

	IsFilled  bool          // most values that the test misses are then written
	Reads     float64       // rate of the keys that are looked up
	HitRatio  float64       // share of those that exist in the test, which is too short for any to expire
	LostShare float64       // share that miss a key again, or miss one that is never filled; 0 if only a few do
	Lifetime  time.Duration // for how long a key is asked for, if its name contains the time; otherwise 0
	IsGuess   bool          // Count is not declared
}

// Keyspaces describes the keys of each pattern.
func (m *Model) Keyspaces() (all []Keyspace) {
	rate := func(n int) float64 { return m.RequestRate * float64(n) / m.Requests }
	for _, p := range m.Patterns {
		size := m.sizeOf(p)
		if p.valueBytes == 0 && p.Written > 0 {
			const number = 8 // The keys are written without a value, as INCR does.
			size.ValueSize = cmp.Or(m.Sizes[p.parent].ValueSize, number)
		}
		_, isDeclared := m.Sizes[p.Pattern]
		k := Keyspace{Pattern: p.Pattern, IsGuess: !isDeclared && !p.isOneKey(), Reads: rate(p.reads),
			HitRatio: float64(p.hits) / float64(max(1, p.reads))}
		k.Spec = workloads.Spec{KeyPattern: strings.Repeat("k", len(p.Keys[0].Name)), Count: size.Count,
			ValueSize: size.ValueSize, Elements: size.Elements, Type: p.collection, Popularity: size.Popularity,
			Purpose: cmp.Or(size.Purpose, m.Sizes[p.parent].Purpose)}
		k.Writes, k.Growth = rate(p.Written), p.Growth
		if p.ttl > 0 {
			k.TTL = sim.Constant(p.ttl)
		}
		if n := p.oneOffKeys; n >= keypattern.Many {
			k.OneOffShare, k.OneOffRate = float64(n)/m.Requests, rate(n)
		}
		if middle, last := p.created[1], p.created[2]; last >= keypattern.Many && 3*last >= 2*middle {
			k.CreationRate = rate(len(p.created) * last)
		}
		if lost := p.reads - p.hits - p.coldMisses; lost >= keypattern.Many {
			k.LostShare = float64(lost) / float64(p.reads)
		}
		k.IsFilled = 2*p.fills > p.reads-p.hits
		if 10*p.clockReads > 9*p.reads {
			k.Lifetime = time.Second
		}
		all = append(all, k)
	}
	return all
}

// lookups counts the reads of a pattern's keys.
type lookups struct {
	reads, hits int
	clockReads  int // of keys that are named after the current second
	coldMisses  int // first reads of keys that are filled later
	fills       int // writes of a key whose value was missed
}

// countLookups replays the commands to find out which reads find their keys. The first read of a key that is left from
// an earlier test counts as a miss that fills it, so that the result is the same as on an empty server.
// Flushes are ignored, because they either belong to the test or are reported by themselves.
func (s *Summary) countLookups() {
	exists, missed := map[string]bool{}, map[string]bool{}
	isUsed, isCold := map[string]bool{}, map[string]bool{}
	for _, c := range s.all {
		for _, call := range c.executed() {
			command := call.Command
			recorded, _ := wire.ParseCommand(call.Name) // differs from command if that is a substitute
			isRead := (command.ReturnsValues() || recorded == wire.EXISTS) && !command.IsLua() && !c.isStartup
			for i, key := range call.Keys {
				if isRead {
					s.patternOf[key].lookups.add(exists[key], call.Facts.Has(recording.ClockInKey))
					missed[key] = !exists[key] && command.ReturnsValues()
					isCold[key] = isCold[key] || !isUsed[key]
				}
				exists[key] = exists[key] || call.Facts.Has(recording.Existed)
				switch {
				case recorded.Renames() || recorded.Copies():
					exists[key] = i > 0 || recorded.Copies()
				case command.Deletes() || 0 < call.TTL && call.TTL < time.Millisecond: // as with EXPIRE key 0
					exists[key] = false
				case creates(call, i):
					if missed[key] {
						s.patternOf[key].fills++
					}
					exists[key], missed[key] = true, false
				}
				isUsed[key] = isUsed[key] || isRead || exists[key]
				if isCold[key] && exists[key] {
					s.patternOf[key].coldMisses++
					isCold[key] = false
				}
			}
		}
	}
}

func (l *lookups) add(isHit, hasClock bool) {
	l.reads++
	if isHit {
		l.hits++
	}
	if hasClock {
		l.clockReads++
	}
}

// countCreations counts the keys that each third of the test creates and leaves to expire. It leaves out those that
// are looked up first, as in a cache, because their names stand for things that already exist.
func (s *Summary) countCreations(states map[string]*keyState) {
	isUsed := map[string]bool{}
	for i, c := range s.commands {
		for _, call := range c.executed() {
			for j, key := range call.Keys {
				p, state := s.patternOf[key], states[key]
				if !isUsed[key] && creates(call, j) && state != nil && state.exists && state.expires {
					p.created[len(p.created)*i/len(s.commands)]++
				}
				isUsed[key] = true
			}
		}
	}
}

// countOneOffKeys returns the number of keys that are left to expire, if each key of p serves one request, as a nonce
// does. It returns 0 if keys recur, as those of users do: their number is then bounded, and the scenario declares it.
// Keys that no request uses, such as most of those that warm up a cache, do not hide that the others recur.
func (p *Pattern) countOneOffKeys(states map[string]*keyState, isServed map[string]bool) (n int) {
	type use struct{ key, command string }
	first, uses := map[use]int{}, map[use]int{}
	repeats := map[string]int{} // by key, the most calls of one command
	recurring := map[string]bool{}
	for i, c := range p.calls {
		for _, key := range c.Keys {
			u := use{key, c.Name}
			if uses[u] == 0 {
				first[u] = i
			}
			uses[u]++
			repeats[key] = max(repeats[key], uses[u])
			recurring[key] = recurring[key] || i-first[u] > len(p.calls)/4
		}
	}
	var counts []int
	for _, key := range p.Keys {
		if s := states[key.Name]; s != nil {
			counts = append(counts, repeats[key.Name])
			if s.exists && s.expires {
				n++
			}
		}
	}
	if n == 0 {
		return 0
	}
	slices.Sort(counts)
	// A request may send a command twice, to claim a key and to store the result. But then all requests do.
	const maxRepeats, maxRecurring = 2, 0.05
	typical := counts[len(counts)/2]
	served, again := 0, 0
	for _, key := range p.Keys {
		if states[key.Name] == nil {
			continue
		}
		if isServed[key.Name] {
			served++
		}
		if recurring[key.Name] || repeats[key.Name] > typical {
			again++
		}
	}
	if typical > maxRepeats || float64(again) > maxRecurring*float64(cmp.Or(served, len(counts))) {
		return 0
	}
	return n
}
