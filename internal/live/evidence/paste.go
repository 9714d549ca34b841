package evidence

import (
	"bytes"
	"regexp"
	"slices"
	"strings"
)

// This file undoes what terminals, logs, chat tools and Markdown add to output
// that passes through them.

var (
	ansiEscape  = regexp.MustCompile("\x1b\\[[0-9;]*[A-Za-z]")
	quoteMarker = regexp.MustCompile(`^\s*(>( |$))+`)
	codeFence   = regexp.MustCompile("^(```|~~~)\\w*$|^</?(pre|code|details)>$")

	// edgeMarkup matches Markdown and escaped line endings at either end of a line.
	edgeMarkup = regexp.MustCompile("^(`+|\\*\\*)|(`|\\*\\*|#015|\\^M|\\\\[rn]\"?|<br ?/?>|\\s)+$")

	// closingQuote matches the end of a string literal in JSON or source code.
	closingQuote = regexp.MustCompile("([\"'`][\\s,;+)\\]}]*)+$")

	// recordStart matches the start of a line of MONITOR or CLIENT LIST.
	recordStart = regexp.MustCompile(`\d{10}\.\d{6} \[\d+ \S+\] "|\bid=\d+ addr=`)
	// nodeStart matches the start of a line of CLUSTER NODES.
	nodeStart = regexp.MustCompile(`[0-9a-f]{40} \S*:\S+ (myself|master|slave|handshake|noaddr|noflags)\b`)
)

// stripQuoting removes colors, no-break spaces and the "> " of a quotation.
func stripQuoting(line []byte) []byte {
	line = ansiEscape.ReplaceAll(line, nil)
	line = bytes.ReplaceAll(line, []byte("\u00a0"), []byte(" "))
	return line[len(quoteMarker.Find(line)):]
}

// splitRecords returns the records of line-oriented output that a line holds,
// without log prefixes and markup. There are several if the line breaks of
// CLUSTER NODES were lost.
func splitRecords(line []byte) (records [][]byte) {
	if at := recordStart.FindIndex(line); at != nil {
		return [][]byte{line[at[0]:]}
	}
	starts := nodeStart.FindAllIndex(line, -1)
	if starts == nil {
		return [][]byte{stripEdges(line)}
	}
	for _, at := range slices.Backward(starts) {
		records = append(records, stripEdges(closingQuote.ReplaceAll(line[at[0]:], nil)))
		line = line[:at[0]]
	}
	slices.Reverse(records)
	return records
}

func stripEdges(line []byte) []byte { return bytes.TrimSpace(edgeMarkup.ReplaceAll(line, nil)) }

var firstElement = regexp.MustCompile(`^\s*1[)#~] `)

// splitReplies returns the array replies in a block of lines, without the prose
// around them. Only replies in terminal format can be told apart, by their
// numbering.
func splitReplies(block []string) (replies [][]string) {
	column := 0 // of the parenthesis after the outermost numbers
	for _, line := range block {
		at := strings.IndexAny(line, ")#~")
		if firstElement.MatchString(line) && (replies == nil || at <= column+1) {
			replies, column = append(replies, nil), at
		}
		if replies != nil && ttyPrefix.MatchString(line) {
			replies[len(replies)-1] = append(replies[len(replies)-1], line)
		}
	}
	if replies != nil {
		return replies
	}
	isProse := func(line string) bool {
		line = strings.TrimSpace(line)
		return line == "" || strings.Contains(line, " ") && !ttyPrefix.MatchString(line) || strings.HasSuffix(line, ":")
	}
	for len(block) > 1 && isProse(block[0]) {
		block = block[1:]
	}
	return [][]string{block}
}
