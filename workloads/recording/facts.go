package recording

import (
	"bytes"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"hotslot/sim/slots"
)

// Facts is a set of facts about a call that its name and keys do not show.
type Facts uint8

// Values of Facts.
const (
	OtherDatabase Facts = 1 << iota // SELECT or COPY names a database other than 0
	OtherSlots                      // WATCH, or the BY or GET option of SORT, reaches keys in other slots
	SameSlot                        // the BY or GET option of SORT reaches keys only in the slot of its own key
	Existed                         // the keys that the call reads are left from before the recording
	ClockInKey                      // the name of a key contains the Unix time of the call, in seconds or finer
	WithScores                      // the call has the WITHSCORES option
)

// factNames holds the words of the facts column, by bit.
var factNames = []string{"other-database", "other-slots", "same-slot", "existed", "clock-in-key", "with-scores"}

// Has reports whether f includes any of the given facts.
func (f Facts) Has(facts Facts) bool { return f&facts != 0 }

// String returns the names of the facts, separated by spaces.
func (f Facts) String() string {
	var names []string
	for i, name := range factNames {
		if f.Has(1 << i) {
			names = append(names, name)
		}
	}
	return strings.Join(names, " ")
}

// parseFacts reverses [Facts.String].
func parseFacts(text []byte) (f Facts, err error) {
	for name := range strings.FieldsSeq(string(text)) {
		i := slices.Index(factNames, name)
		if i < 0 {
			return 0, fmt.Errorf("invalid fact %q; write any of %s", name, strings.Join(factNames, ", "))
		}
		f |= 1 << i
	}
	return f, nil
}

// argumentFacts returns the facts that the arguments of the named command show.
func argumentFacts(name string, args [][]byte) Facts {
	switch {
	case len(args) == 0:
	case name == "select" && intArg(args, 0) > 0:
		return OtherDatabase
	case name == "copy" && len(args) > 2:
		if i := optionIndex(args[2:], "db"); i >= 0 && intArg(args[2:], i+1) > 0 {
			return OtherDatabase
		}
	case name == "watch":
		if slices.ContainsFunc(args, func(key []byte) bool { return !inSameSlot(key, args[0]) }) {
			return OtherSlots
		}
	case name == "sort" || name == "sort_ro":
		return sortFacts(args[0], args[1:])
	}
	return 0
}

func inSameSlot(a, b []byte) bool { return slots.Of(string(a)) == slots.Of(string(b)) }

// sortFacts says which slots the options of a SORT reach, as sortCommandGeneric and patternHashSlot decide it.
func sortFacts(key []byte, options [][]byte) (f Facts) {
	for i := 0; i+1 < len(options); i++ {
		option, pattern := strings.ToLower(string(options[i])), options[i+1]
		if option != "by" && option != "get" && option != "store" {
			continue
		}
		i++
		throughTag, _, _ := bytes.Cut(pattern, []byte("}"))
		switch {
		case option == "store" || option == "by" && !bytes.Contains(pattern, []byte("*")): // BY nosort
		case string(pattern) == "#" || !bytes.ContainsAny(throughTag, `*?[\`) && inSameSlot(pattern, key):
			f |= SameSlot
		default:
			return OtherSlots
		}
	}
	return f
}

// hasClock reports whether key contains the second of the Unix time now, or the one before. A whole minute does not
// count, because it may be a time that was rounded.
func hasClock(key string, now time.Duration) bool {
	const earliest = 1e9 // A smaller number is found in keys by chance.
	for _, second := range []int64{int64(now / time.Second), int64(now/time.Second) - 1} {
		if second > earliest && second%60 != 0 && strings.Contains(key, strconv.FormatInt(second, 10)) {
			return true
		}
	}
	return false
}
