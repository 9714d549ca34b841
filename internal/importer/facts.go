package importer

import (
	"regexp"
	"strings"

	"hotslot/sim/wire"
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
	Name    string
	Share   float64 // of the execution time of its node; 0: unknown
	Rate    float64 // commands a second; 0: unknown
	Counter float64 // of an LFU policy, which grows with the root of the uses
	Tool    string
}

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
					r.HotKeys = append(r.HotKeys, HotKey{Name: words[i], Share: number(words[i+1]) / all, Tool: "HOTKEYS"})
				}
			}
			return nil
		}
	}
	return nil
}

// hotKeyRates reads HOTKEYS GET of Valkey: key, db and qps of each key.
func (r *reader) hotKeyRates(words []string) error {
	for i := 0; i+1 < len(words); i += 2 {
		switch words[i] {
		case "key":
			r.HotKeys = append(r.HotKeys, HotKey{Name: words[i+1], Tool: "HOTKEYS"})
		case "qps":
			r.HotKeys[len(r.HotKeys)-1].Rate = number(words[i+1])
		}
	}
	return nil
}

// A BigKey is the largest key of a type at a node, by redis-cli --bigkeys.
type BigKey struct {
	Type string
	Size int // elements; of a string, bytes
}

var (
	scanBiggest = regexp.MustCompile(`^Biggest +(string|hash|list|set|zset) found (?:so far )?['"]+(.*?)['"]+ has (\d{1,9}) (\w+)`)
	scanHot     = regexp.MustCompile(`^hot key found with counter: (\d+)\s+keyname: "?(.*?)"?$`)
)

// scanLine reads a line of what redis-cli finds in all keys.
func (r *reader) scanLine(line []byte) error {
	text := string(line)
	if m := scanHot.FindStringSubmatch(text); m != nil {
		r.HotKeys = append(r.HotKeys, HotKey{Name: unquote(`"` + m[2] + `"`), Counter: number(m[1]), Tool: "redis-cli --hotkeys"})
	}
	if m := scanBiggest.FindStringSubmatch(text); m != nil && (m[4] == "bytes") == (m[1] == "string") {
		r.BigKeys[m[2]] = BigKey{m[1], int(number(m[3]))}
	}
	return nil
}

// isSlowLog reports whether a reply begins as SLOWLOG GET does: a number, a time, a duration and a command.
func isSlowLog(w []string) bool {
	return len(w) > 3 && isNumber(w[0]) && isNumber(w[1]) && len(w[1]) == 10 && isNumber(w[2]) && !isNumber(w[3])
}

// slowLog reads SLOWLOG GET for the keys of commands that read a collection. Other arguments may be values.
func (r *reader) slowLog(words []string) error {
	for ; len(words) > 4; words = words[1:] {
		if name := strings.ToLower(words[3]); isSlowLog(words) && commandOf(name) == wire.HGETALL {
			r.SlowKeys[words[4]] = name
		}
	}
	return nil
}
