package evidence

import "strings"

// Truncated output usually still parses, so the reader also checks that it ends as it should.

// trackScan records whether more of a key scan must follow the given line. The summary of --hotkeys may end
// after the number of keys. The others continue with the biggest keys, and then with the totals of each type.
func (r *reader) trackScan(line string) {
	switch {
	case strings.HasPrefix(line, "# Scanning the entire keyspace"):
		r.endScan()
		r.scan = &keyScanProgress{start: r.position, needsTotals: !strings.Contains(line, "hot keys")}
	case r.scan == nil:
	case scanTotal.MatchString(line):
		r.scan.hasSummary = true
	case strings.Contains(line, "% of keys"), strings.Contains(line, "Keys % Tot size"):
		r.scan.needsTotals = false
	}
}

// A keyScanProgress says how much of the output of a key scan has been read.
type keyScanProgress struct {
	start                   position
	hasSummary, needsTotals bool
}

// endScan adds a note if the current key scan is incomplete.
func (r *reader) endScan() {
	if r.scan != nil && (!r.scan.hasSummary || r.scan.needsTotals) {
		r.evidence.AddNote("%v: this key scan is incomplete, so bigger or hotter keys may exist. "+
			"Run it again, and save all of its output", r.scan.start)
	}
}

// trackInfo adds a note if a whole INFO reply starts at line before the previous one has ended. Such a reply starts
// with the sections Server and Clients, and Keyspace is the last one that an import needs. A whole reply whose
// Keyspace section is empty has no keys.
func (r *reader) trackInfo(line []byte) {
	switch string(line) {
	case "# Server":
		r.endInfo()
		r.infoProgress = infoProgress{start: r.position}
	case "# Clients":
		r.infoProgress.needsKeyspace = r.infoProgress.start.line > 0
	case "# Keyspace":
		if r.infoProgress.needsKeyspace && r.info != nil {
			r.info.sample.setKeys("db0", 0)
		}
		r.infoProgress = infoProgress{}
	}
}

// An infoProgress says how much of an INFO reply has been read.
type infoProgress struct {
	start         position
	needsKeyspace bool
}

func (r *reader) endInfo() {
	if r.infoProgress.needsKeyspace {
		r.evidence.AddNote("%v: this INFO output is incomplete, because it ends before its Keyspace section. "+
			"Save redis-cli info all again", r.infoProgress.start)
	}
}

// checkEnd adds a note if the input has ended too early. People often paste a short text without its last line
// break, so that counts only in a long one.
func (r *reader) checkEnd(lastLine []byte) {
	const minLines = 100
	notes := len(r.evidence.Notes)
	r.endScan()
	r.endInfo()
	last := strings.TrimSpace(string(lastLine))
	isCut := last != "" && !strings.ContainsAny(last[len(last)-1:], "]}`>$#") // JSON, a code fence or a prompt
	if isCut && r.recognized && r.line >= minLines && len(r.evidence.Notes) == notes {
		r.evidence.AddNote("%v: the last line has no end, so the file may be truncated. If so, save it again",
			r.position)
	}
}
