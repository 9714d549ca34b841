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
	vanished []string // in the base, whether or not they match, but missing or replaced by a link since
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
// the working tree, or leads out of it. The base may be nil.
func Find(head, base *Tree, patterns []string) (*Change, error) {
	c := &Change{Head: head, Base: base}
	for _, pattern := range patterns {
		names, err := head.glob(Relative(pattern))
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
		names, err := c.Base.glob(Relative(pattern))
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
	all, err := c.Base.glob(path.Join(c.Base.top, "**/*"+scenario.Extension))
	if err != nil {
		return err
	}
	seen := map[string]bool{} // by the name from the top, because a file has several relative names
	for _, name := range c.files {
		seen[c.Head.fromTop(name)] = true
	}
	for _, name := range slices.Concat(c.earlier, all) {
		isNewLink := c.Head.firstLink(name) != "" && c.Base.firstLink(name) == ""
		if !seen[c.Base.fromTop(name)] && (c.Head.stat(name) != nil || isNewLink) {
			c.vanished = append(c.vanished, name)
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
// names of the scenarios that are no longer checked.
func (c *Change) Load(opts scenario.Options) (pairs []Pair, deleted []string) {
	for _, name := range c.files {
		pairs = append(pairs, Pair{After: c.Head.read(name, opts)})
	}
	if c.Base == nil {
		return pairs, nil
	}
	for i, name := range c.files {
		if !errors.Is(c.Base.stat(name), fs.ErrNotExist) {
			pairs[i].Before = c.Base.read(name, opts)
		} else if c.Base.isInSubmodule(name) {
			pairs[i].Before = &Version{File: name, Err: errors.New("it is in a submodule. Run the check there")}
		}
	}
	var gone []*Version
	for _, name := range c.vanished {
		gone = append(gone, c.Base.read(name, opts))
	}
	for _, v := range followRenames(pairs, gone) {
		// Other scenarios belong to another check, unless the change has replaced the patterns.
		if slices.Contains(c.earlier, v.File) || c.earlier == nil && v.Err == nil {
			deleted = append(deleted, v.File)
		}
	}
	return pairs, deleted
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
