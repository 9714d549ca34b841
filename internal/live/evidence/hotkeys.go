package evidence

import (
	"errors"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// parseSlotStats parses a CLUSTER SLOT-STATS reply, in which each slot number is
// followed by field names and values.
func (r *reader) parseSlotStats(words []string) error {
	slot := -1
	for i := 0; i < len(words); {
		if isDigits(words[i]) {
			at, err := parseSlot(words[i])
			if err != nil {
				return err
			}
			slot = at
			i++
			continue
		}
		if i+1 < len(words) && slot >= 0 {
			s := r.evidence.SlotStats[slot]
			if s == nil {
				s = map[string]float64{}
				r.evidence.SlotStats[slot] = s
			}
			s[words[i]] = parseCount(words[i+1])
		}
		i += 2
	}
	return nil
}

// A HotKey is a key reported by HOTKEYS or redis-cli --hotkeys.
type HotKey struct {
	Name    string
	Share   float64 // fraction of its node's execution time; 0 if unknown
	Rate    float64 // ops/s; 0 if unknown
	Counter float64 // LFU counter, which grows roughly with the square root of the access count
	Tool    string  // command that reported the key
}

func (e *Evidence) addHotKey(k HotKey) {
	// A later report replaces an earlier one, so that no key is counted twice.
	e.HotKeys = slices.DeleteFunc(e.HotKeys, func(o HotKey) bool { return o.Name == k.Name && o.Tool == k.Tool })
	e.HotKeys = append(e.HotKeys, k)
}

// parseHotKeys parses a Redis HOTKEYS GET reply, which lists keys by CPU time.
func (r *reader) parseHotKeys(words []string) error {
	all := 0.0
	for i := 0; i+1 < len(words); i++ {
		switch words[i] {
		case "all-commands-all-slots-us":
			all = parseCount(words[i+1])
		case "by-cpu-time-us":
			for i++; i+1 < len(words) && isDigits(words[i+1]); i += 2 {
				if all > 0 && len(r.evidence.HotKeys) < 10_000 {
					r.evidence.addHotKey(HotKey{Name: words[i], Share: parseCount(words[i+1]) / all, Tool: "HOTKEYS"})
				}
			}
			return nil
		}
	}
	return nil
}

// parseValkeyHotKeys parses a Valkey HOTKEYS GET reply, which has the fields key, db
// and qps for each key.
func (r *reader) parseValkeyHotKeys(words []string) error {
	for i := 0; i+1 < len(words); i += 2 {
		switch words[i] {
		case "key":
			r.evidence.addHotKey(HotKey{Name: words[i+1], Tool: "HOTKEYS"})
		case "qps":
			r.evidence.HotKeys[len(r.evidence.HotKeys)-1].Rate = parseCount(words[i+1])
		}
	}
	return nil
}

// isSlowLog reports whether w starts like a SLOWLOG GET reply: an entry ID, a
// timestamp, a duration and a command.
func isSlowLog(w []string) bool {
	return len(w) > 3 && isDigits(w[0]) && isDigits(w[1]) && len(w[1]) == 10 && isDigits(w[2]) && !isDigits(w[3])
}

// sizeLogName matches the types of Valkey's COMMANDLOG whose entries have bytes where those of SLOWLOG have
// microseconds. Nothing in the reply tells them apart.
var sizeLogName = regexp.MustCompile(`(?i)large[-_]re(ply|quest)`)

// slowLogName matches SLOWLOG, and the type of COMMANDLOG that has times.
var slowLogName = regexp.MustCompile(`(?i)slow[-_ ]?log|commandlog.*\bslow\b`)

// SlowCalls summarizes the SLOWLOG entries of one command.
type SlowCalls struct {
	Count       int     // number of entries
	LongestUsec float64 // execution time of the longest call
	Key         string  // first key of the longest call; "" if it is unknown
}

// parseSlowLog extracts the commands, times and first keys from a SLOWLOG GET reply. It ignores all
// other arguments, since they may be user data.
func (r *reader) parseSlowLog(words []string) error {
	if r.sectionStart.inSizeLog || sizeLogName.MatchString(filepath.Base(r.file)) {
		return errors.New("the logs of large requests and replies have sizes, not times, and are not supported. " +
			"Run COMMANDLOG GET 128 slow for slow commands, or valkey-cli --bigkeys for large values")
	}
	for ; len(words) > 3; words = words[1:] {
		name := strings.ToLower(words[3])
		if !isSlowLog(words) || IsApplicationCommand(name) && !IsBuiltIn(name) && !moduleCommand.MatchString(name) {
			continue
		}
		if slices.Contains(containerCommands, name) && len(words) > 4 && subcommand.MatchString(words[4]) {
			name += "|" + strings.ToLower(words[4])
		}
		calls, key := r.evidence.SlowLog[name], ""
		if IsScript(name) && len(words) > 6 && parseCount(words[5]) > 0 {
			key = words[6]
		} else if ReadsCollection(name) && len(words) > 4 {
			key = words[4]
			r.evidence.SlowKeys[key] = name
		}
		calls.Count++
		if parseCount(words[2]) > calls.LongestUsec {
			calls.LongestUsec, calls.Key = parseCount(words[2]), key
		}
		r.evidence.SlowLog[name] = calls
	}
	return nil
}

var (
	moduleCommand = regexp.MustCompile(`^[a-z]{1,10}\.[a-z_]{1,20}$`)
	subcommand    = regexp.MustCompile(`^[a-zA-Z-]{1,24}$`)
)
