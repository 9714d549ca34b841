package advice

import (
	"fmt"
	"slices"
	"strings"

	"hotslot/internal/quote"
	"hotslot/internal/scenario"
)

// ownLines returns the lines of a strategy, for those that build upon it.
func ownLines(changes []scenario.Change) (lines []string) {
	for len(changes) > 0 {
		path, _, _ := strings.Cut(changes[0].Path, "[")
		n := 1
		for n < len(changes) && strings.HasPrefix(changes[n].Path, path+"[") {
			n++
		}
		lines = append(lines, path+" = "+whole(path, changes[:n]))
		changes = changes[n:]
	}
	return lines
}

// whole writes the value at a path as TOML. A list of tables is one value, of which each change is a part.
func whole(path string, changes []scenario.Change) string {
	if changes[0].Path == path {
		return quote.TOML(changes[0].Value)
	}
	var parts []string
	if strings.HasPrefix(changes[0].Path, path+".") {
		own := slices.Clone(changes)
		for i := range own {
			own[i].Path = strings.TrimPrefix(own[i].Path, path+".")
		}
		return "{ " + strings.Join(ownLines(own), ", ") + " }"
	}
	for len(changes) > 0 {
		index, _, _ := strings.Cut(strings.TrimPrefix(changes[0].Path, path), "]")
		element, n := path+index+"]", 1
		for n < len(changes) && strings.HasPrefix(changes[n].Path, element) {
			n++
		}
		parts = append(parts, whole(element, changes[:n]))
		changes = changes[n:]
	}
	return "[" + strings.Join(parts, ", ") + "]"
}

// table returns a strategy as TOML.
func table(name string, lines []string) string {
	return fmt.Sprintf("[%s]\n%s\n", quote.TOMLKey("strategy", name), strings.Join(append(lines, ""), "\n"))
}
