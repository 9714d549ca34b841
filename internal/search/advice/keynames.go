package advice

import (
	"regexp"
	"slices"
	"strings"

	"hotslot/internal/scenario"
	"hotslot/result"
	"hotslot/sim/slots"
)

// A workload names its keys with a pattern, a list or, for a counter, a single name. The
// functions in this file hide the difference.

var (
	placeholder = regexp.MustCompile(`%[0-9]*[dtf]`)
	keyNumber   = regexp.MustCompile(`:?%[0-9]*d`) // with the separator before it
	keyIndex    = regexp.MustCompile(`%[0-9]*d`)
)

// keyNames returns the pattern, list or single name that defines the keys of w.
func keyNames(w *scenario.Workload) []string {
	switch {
	case w.KeyList != nil:
		return w.KeyList
	case w.Key+w.KeyPattern == "":
		return nil // a recording
	}
	return []string{w.Key + w.KeyPattern}
}

// renameKeys returns the setting that applies rename to each of keyNames(w).
func renameKeys(w *scenario.Workload, rename func(string) string) edit {
	names := slices.Clone(keyNames(w))
	for i, name := range names {
		names[i] = rename(name)
	}
	switch {
	case slices.Equal(names, keyNames(w)):
		return edit{}
	case w.KeyList != nil:
		return set("keys", names)
	case w.Key != "":
		return set("key", names[0])
	}
	return set("keys", names[0])
}

// numKeys returns the number of keys in w, not counting copies and shards.
func numKeys(w *scenario.Workload) int { return max(1, w.Count) * max(1, len(w.Fields)) }

// wideTag returns the hash tag of the culprit's keys, and the workloads that use it. It
// returns nil if there is no tag, or if the tag already differs for each key number.
func (p *problem) wideTag() (tag string, users []*scenario.Workload) {
	names := keyNames(p.culprit)
	if len(names) == 0 || !p.isCluster() {
		return "", nil
	}
	tag, ok := slots.Tag(names[max(0, slices.Index(names, p.cause.Name(result.KeyRef)))])
	if !ok || keyNumber.MatchString(tag) && p.culprit.Count > 1 {
		return "", nil
	}
	keys := 0
	for i := range p.Workloads {
		if w := &p.Workloads[i]; slices.ContainsFunc(keyNames(w), func(name string) bool { return hasTag(name, tag) }) {
			users = append(users, w)
			if w == p.culprit || !w.Overlaps(&p.culprit.Spec) {
				keys += numKeys(w)
			}
		}
	}
	if keys < 2 {
		return "", nil
	}
	return tag, users
}

// withoutTags returns name without the braces that would make a hash tag.
func withoutTags(name string) string { return strings.NewReplacer("{", "", "}", "").Replace(name) }

// groupsByNumber reports whether w has a key pattern, and each of its operations uses keys
// with the same number.
func groupsByNumber(w *scenario.Workload) bool {
	return w.Count > 1 && w.KeyPattern != "" && w.BatchSize() <= max(1, len(w.Fields))
}

// hasTag reports whether a key or key pattern has the given hash tag.
func hasTag(key, tag string) bool {
	own, ok := slots.Tag(key)
	return ok && own == tag
}
