package checkout

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"

	"hotslot/internal/scenario"
	"hotslot/result"
)

// A Change is the working tree and its base, with the scenario files that are to be checked.
type Change struct {
	Head *Tree
	Base *Tree // nil if there is nothing to compare with

	files    []string // in the working tree
	earlier  []string // in the base, that match the patterns
	all      []string // in the base, that are named like scenarios
	vanished []string // in the base, whether or not they match, but missing or replaced by a link since
	filtered []string // like vanished, but never read, because they do not match and would need a filter
}

// A Version is a scenario file in one tree.
type Version struct {
	File     string
	Scenario *scenario.Scenario // nil if the file cannot be loaded
	Err      error              // why not

	ReadsRecording bool // the scenario names the recording of the test; see [Tree.AddTest]
}

// Approvals returns the accept lines of v, which may be nil or invalid.
func (v *Version) Approvals() scenario.Approvals {
	if v == nil || v.Scenario == nil {
		return nil
	}
	return v.Scenario.Accept
}

// A Pair holds both versions of a scenario. Before is nil for a new scenario.
type Pair struct{ Before, After *Version }

// Find returns the change to the files that match the patterns. It returns an error if a pattern matches nothing in
// the working tree, leads out of it, or matches a file that a sparse checkout omits. The base may be nil.
func Find(head, base *Tree, patterns []string) (*Change, error) {
	c := &Change{Head: head, Base: base}
	patterns = slices.Clone(patterns)
	for i, pattern := range patterns {
		patterns[i], _ = head.work.locate(pattern)
		if err := head.checkPresent(patterns[i]); err != nil {
			return nil, err
		}
		names, err := head.glob(patterns[i])
		if err != nil {
			return nil, err
		}
		if names == nil {
			return nil, fmt.Errorf("no file matches %s", pattern)
		}
		c.files = append(c.files, names...)
	}
	if base != nil {
		if err := c.findEarlier(patterns); err != nil {
			return nil, fmt.Errorf("in the base: %w", err)
		}
	}
	slices.Sort(c.files)
	c.files = slices.Compact(c.files)
	return c, nil
}

func (c *Change) findEarlier(patterns []string) error {
	for _, pattern := range patterns {
		names, err := c.Base.glob(pattern)
		if err != nil {
			return err
		}
		c.earlier = append(c.earlier, names...)
	}
	for _, name := range c.earlier {
		if c.Head.stat(name) == nil { // A link in place of a directory would hide the file from a wildcard.
			c.files = append(c.files, name)
		}
	}
	// A scenario may have come from anywhere, because the same change can edit the patterns.
	extensions := map[string]bool{scenario.Extension: true}
	for _, name := range c.files {
		extensions[path.Ext(name)] = true
	}
	for name, e := range c.Base.tracked {
		if !e.IsDir() && extensions[path.Ext(name)] {
			c.all = append(c.all, path.Join(c.Base.top, name))
		}
	}
	slices.Sort(c.all)
	seen := map[string]bool{} // by the name from the top, because a file has several relative names
	for _, name := range c.files {
		seen[c.Head.fromTop(name)] = true
	}
	for _, name := range slices.Concat(c.earlier, c.all) {
		isNewLink := c.Head.firstLink(name) != "" && c.Base.firstLink(name) == ""
		switch {
		case seen[c.Base.fromTop(name)], c.Head.stat(name) == nil && !isNewLink:
		case slices.Contains(c.earlier, name) || !c.Base.leadsToFilter(name):
			c.vanished = append(c.vanished, name)
		default:
			c.filtered = append(c.filtered, name)
		}
		seen[c.Base.fromTop(name)] = true
	}
	return nil
}

// BaseReadsRecording reports whether the earlier version of a scenario asks for the test's recording, which need not
// exist yet.
func (c *Change) BaseReadsRecording(opts scenario.Options) bool {
	return c.Base != nil && slices.ContainsFunc(slices.Concat(c.files, c.vanished), func(name string) bool {
		return c.Base.read(name, opts).ReadsRecording
	})
}

// Load loads both versions of every scenario in the working tree, in the order of their names. It also returns the
// names of the scenarios that are no longer checked. It returns an error if any part of the base that was needed
// since [Find] could not be read.
func (c *Change) Load(opts scenario.Options) (pairs []Pair, deleted []string, err error) {
	for _, name := range c.files {
		pairs = append(pairs, Pair{After: c.Head.read(name, opts)})
	}
	if c.Base == nil {
		return pairs, nil, nil
	}
	for i, name := range c.files {
		switch {
		case !errors.Is(c.Base.stat(name), fs.ErrNotExist):
			pairs[i].Before = c.Base.read(name, opts)
		case pairs[i].After.Err == nil:
			if j := slices.IndexFunc(c.all, c.Head.isSameFileAs(name)); j >= 0 {
				pairs[i].Before = c.Base.read(c.all[j], opts)
			}
		}
	}
	var gone []*Version
	for _, name := range c.vanished {
		gone = append(gone, c.Base.read(name, opts))
	}
	if failure := c.Base.failure.Load(); failure != nil {
		return nil, nil, fmt.Errorf("cannot read the base: %w", *failure)
	}
	for _, v := range followRenames(pairs, gone) {
		// Other scenarios belong to another check, unless the change has replaced the patterns.
		if slices.Contains(c.earlier, v.File) || c.earlier == nil && v.Err == nil {
			deleted = append(deleted, v.File)
		}
	}
	if c.earlier == nil { // Any of them may be the scenario that the earlier patterns matched.
		deleted = append(deleted, c.filtered...)
	}
	return pairs, deleted, nil
}

// minSimilarity is the share of its settings that a scenario must keep to count as renamed. Git asks the same of a
// file's bytes, which comments and formatting would change.
const minSimilarity = 0.5

// followRenames gives each new scenario the most similar of those that are gone, and returns the others.
func followRenames(pairs []Pair, gone []*Version) (deleted []*Version) {
	type rename struct {
		from       *Version
		to         *Pair
		similarity float64
	}
	var renames []rename
	for i, p := range pairs {
		for _, v := range gone {
			if p.Before == nil && p.After.Scenario != nil && v.Scenario != nil {
				renames = append(renames, rename{v, &pairs[i], similarity(v.Scenario.Inputs, p.After.Scenario.Inputs)})
			}
		}
	}
	slices.SortStableFunc(renames, func(a, b rename) int { return cmp.Compare(b.similarity, a.similarity) })
	for _, r := range renames {
		if i := slices.Index(gone, r.from); i >= 0 && r.to.Before == nil && r.similarity >= minSimilarity {
			r.to.Before = r.from
			gone = slices.Delete(gone, i, i+1)
		}
	}
	return gone
}

// similarity returns the share of the earlier settings that the later ones include, from 0 to 1. It ignores the
// tables that hold them, because workloads are often renamed along with their file.
func similarity(before, after []result.Setting) float64 {
	key := func(s result.Setting) [2]string { return [2]string{path.Ext("." + s.Path), s.Value} }
	later := map[[2]string]int{}
	for _, s := range after {
		later[key(s)]++
	}
	kept := 0
	for _, s := range before {
		if later[key(s)] > 0 {
			later[key(s)]--
			kept++
		}
	}
	return float64(kept) / float64(max(1, len(before)))
}
