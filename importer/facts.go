package importer

import (
	"regexp"
	"slices"

	"hotslot/sim/slots"
)

// slotStats reads CLUSTER SLOT-STATS: a slot, then names and values.
func (r *reader) slotStats(words []string) error {
	slot := -1
	for i := 0; i < len(words); {
		if isNumber(words[i]) {
			at, err := parseSlot(words[i])
			if err != nil {
				return err
			}
			slot = at
			i++
			continue
		}
		if i+1 < len(words) && slot >= 0 {
			s := r.SlotStats[slot]
			if s == nil {
				s = map[string]float64{}
				r.SlotStats[slot] = s
			}
			s[words[i]] = number(words[i+1])
		}
		i += 2
	}
	return nil
}

// A HotKey is a key that a tool found hot.
type HotKey struct {
	Name  string
	Share float64 // of the execution time of its node; 0: unknown
	Tool  string
}

// Slot returns the slot of the key.
func (k HotKey) Slot() slots.Slot { return slots.Of(k.Name) }

// hotKeys reads HOTKEYS GET: names and values, among them a list of keys by time.
func (r *reader) hotKeys(words []string) error {
	all := 0.0
	for i := 0; i+1 < len(words); i++ {
		switch words[i] {
		case "all-commands-all-slots-us":
			all = number(words[i+1])
		case "by-cpu-time-us":
			for i++; i+1 < len(words) && isNumber(words[i+1]); i += 2 {
				if all > 0 && len(r.HotKeys) < 10_000 {
					r.HotKeys = append(r.HotKeys, HotKey{words[i], number(words[i+1]) / all, "HOTKEYS"})
				}
			}
			return nil
		}
	}
	return nil
}

// A Collection is the largest key of a type, by redis-cli --bigkeys.
type Collection struct {
	Biggest string
	Most    float64 // its elements; of strings, bytes
}

var (
	scanBiggest = regexp.MustCompile(`^Biggest +(\w+) found (?:so far )?['"]+(.*?)['"]+ has (\d+) (\w+)`)
	scanHot     = regexp.MustCompile(`^hot key found with counter: (\d+)\s+keyname: "?(.*?)"?$`)
)

// scanLine reads a line of what redis-cli finds in all keys.
func (r *reader) scanLine(line []byte) error {
	text := string(line)
	if m := scanHot.FindStringSubmatch(text); m != nil {
		r.HotKeys = append(r.HotKeys, HotKey{Name: m[2], Tool: "redis-cli --hotkeys"})
	}
	if m := scanBiggest.FindStringSubmatch(text); m != nil {
		if c := r.collection(m[1]); number(m[3]) > c.Most && (m[4] == "bytes") == (m[1] == "string") {
			c.Biggest, c.Most = m[2], number(m[3])
		}
	}
	return nil
}

func (r *reader) collection(kind string) *Collection {
	c := r.Types[kind]
	if c == nil {
		c = &Collection{}
		r.Types[kind] = c
	}
	return c
}

// settings are the settings that CONFIG GET may tell. All others, passwords among them, are never kept.
var settings = []string{"maxmemory", "maxmemory-policy", "maxmemory-samples", "io-threads", "io-threads-do-reads",
	"cluster-node-timeout", "cluster-require-full-coverage", "cluster-allow-reads-when-down", "cluster-migration-barrier",
	"cluster-replica-validity-factor", "lazyfree-lazy-eviction", "lazyfree-lazy-user-del", "repl-backlog-size",
	"min-replicas-to-write", "min-slaves-to-write", "hz", "tcp-backlog", "busy-reply-threshold", "port", "appendonly"}

// isConfig reports whether a reply consists of settings and their values.
func isConfig(w []string) bool {
	known := 0
	for i := 0; i < len(w); i += 2 {
		if slices.Contains(settings, w[i]) || w[i] == "requirepass" || w[i] == "masterauth" {
			known++
		}
	}
	return known > 0
}

// config reads CONFIG GET.
func (r *reader) config(words []string) error {
	for i := 0; i+1 < len(words); i += 2 {
		if name := words[i]; slices.Contains(settings, name) {
			if !slices.Contains(r.Config[name], words[i+1]) {
				r.Config[name] = append(r.Config[name], words[i+1])
			}
		}
	}
	return nil
}

// isSlowLog reports whether a reply begins as SLOWLOG GET does: a number, a time, a duration and a command.
func isSlowLog(w []string) bool {
	return len(w) > 3 && isNumber(w[0]) && isNumber(w[1]) && len(w[1]) == 10 && isNumber(w[2]) && !isNumber(w[3])
}
