package reports

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"hotslot/reports/text"
	"hotslot/result"
)

// nodeName matches a node name in a sentence. The name must start the sentence or follow
// a space, so that it does not match inside a key such as "db:primary 1".
var nodeName = regexp.MustCompile(`(^| )([Pp]rimary|[Rr]eplica) (\d+)(\.\d+)?\b`)

var gridTerms = strings.NewReplacer("add primaries", "add members or cores", " primaries", " threads",
	"other primary", "other thread", "one primary", "one thread", "each primary", "each thread",
	"mean primary", "mean thread", " its replicas", " its backups")

// inProductTerms rewrites a sentence in data grid terms if s simulates a data grid. Each
// partition thread of a grid member is modeled as a primary, and primaries are assigned
// to members round-robin.
func inProductTerms(s *result.Strategy, sentence string) string {
	if s.Members == 0 {
		return sentence
	}
	return gridTerms.Replace(nodeName.ReplaceAllStringFunc(sentence, func(name string) string {
		part := nodeName.FindStringSubmatch(name)
		primary, _ := strconv.Atoi(part[3]) // the pattern matches only digits
		msg := fmt.Sprintf("thread %d of member %d", primary/s.Members, primary%s.Members)
		if part[4] != "" {
			msg = "backup " + part[4][1:] + " of " + msg
		}
		if part[2] == text.Capitalize(part[2]) {
			msg = text.Capitalize(msg)
		}
		return part[1] + msg
	}))
}
