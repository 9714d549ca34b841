package reports

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"hotslot/reports/text"
	"hotslot/result"
)

// nodeName finds the name of a node in a sentence, but not in the name of a key.
var nodeName = regexp.MustCompile(`(^| )([Pp]rimary|[Rr]eplica) (\d+)(\.\d+)?\b`)

var gridWords = strings.NewReplacer("add primaries", "add members or cores", " primaries", " threads",
	"other primary", "other thread", "one primary", "one thread", "each primary", "each thread",
	"mean primary", "mean thread", " its replicas", " its backups")

// spoken returns a sentence about a strategy in the words of its product. The primaries of a data grid are the threads
// of its members, which take turns.
func spoken(s *result.Strategy, sentence string) string {
	if s.Members == 0 {
		return sentence
	}
	return gridWords.Replace(nodeName.ReplaceAllStringFunc(sentence, func(name string) string {
		part := nodeName.FindStringSubmatch(name)
		primary, _ := strconv.Atoi(part[3]) // digits
		said := fmt.Sprintf("thread %d of member %d", primary/s.Members, primary%s.Members)
		if part[4] != "" {
			said = "backup " + part[4][1:] + " of " + said
		}
		if part[2] == text.Capital(part[2]) {
			said = text.Capital(said)
		}
		return part[1] + said
	}))
}
