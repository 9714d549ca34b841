package slots

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// maxTries bounds the search in Tags. It allows about 256 candidates per slot, so that even a
// primary with a single slot gets plenty of tags.
const maxTries = 1 << 22

// FoundTag is a hash tag together with its slot and that slot's owner.
type FoundTag struct {
	Tag   string // without the braces; use it in a key as "{" + Tag + "}"
	Slot  Slot
	Owner Owner
}

// Tags finds perPrimary hash tags for each of the primaries numbered 0 to primaries-1. It
// substitutes 0, 1, 2, ... for the %d in template and keeps a candidate if the owner of its
// slot still needs tags. It returns the tags in the order found.
// The search is deterministic, so separate processes find the same tags.
//
// Tags returns an error if template does not contain exactly one %d or contains '}', if either
// count is not positive, if a primary owns no slots, or if about four million candidates are
// not enough.
func Tags(template string, table *Table, primaries, perPrimary int) (tags []FoundTag, err error) {
	before, after, err := cutTemplate(template)
	if err != nil {
		return nil, err
	}
	total, err := checkTagCounts(table, primaries, perPrimary)
	if err != nil {
		return nil, err
	}
	found := make([]int, primaries)
	for tried := 0; len(tags) < total; tried++ {
		if tried == maxTries {
			return nil, fmt.Errorf("tag template %q: only %d of %d tags found in %d tries",
				template, len(tags), total, tried)
		}
		tag := before + strconv.Itoa(tried) + after
		slot := Of(tag)
		owner := table[slot]
		if int(owner) >= primaries || found[owner] == perPrimary {
			continue
		}
		found[owner]++
		tags = append(tags, FoundTag{tag, slot, owner})
	}
	return tags, nil
}

// cutTemplate validates template and returns the text before and after its %d.
func cutTemplate(template string) (before, after string, err error) {
	before, after, _ = strings.Cut(template, "%d")
	switch {
	case strings.Count(template, "%d") != 1:
		return "", "", fmt.Errorf("tag template %q: %%d must occur once", template)
	case strings.Contains(template, "}"):
		return "", "", fmt.Errorf("tag template %q: must not contain '}'; write only the text between the braces",
			template)
	}
	return before, after, nil
}

// checkTagCounts returns the total number of tags requested, or an error if the request cannot
// be satisfied.
func checkTagCounts(table *Table, primaries, perPrimary int) (total int, err error) {
	switch {
	case primaries < 1 || perPrimary < 1:
		return 0, fmt.Errorf("the number of primaries (%d) and of tags per primary (%d) must be positive",
			primaries, perPrimary)
	case perPrimary > maxTries/primaries:
		return 0, fmt.Errorf("%d primaries with %d tags each need more than the search limit of %d tags",
			primaries, perPrimary, maxTries)
	}
	for owner := range primaries {
		if !slices.Contains(table[:], Owner(owner)) {
			return 0, fmt.Errorf("cannot find tags for primary %d: it owns no slots", owner)
		}
	}
	return primaries * perPrimary, nil
}
