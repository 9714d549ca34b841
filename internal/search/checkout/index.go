package checkout

import (
	"io/fs"
	"path"
	"strings"
	"time"
)

// An index lists the files that Git tracks, and their directories, by their names from the top-level directory.
// A submodule is an empty directory.
type index map[string]*entry

// readIndex returns the contents of Git's index.
func readIndex(git git) (index, error) {
	lines, err := git("ls-files", "-z", "-t", "--stage", "--full-name", "--", ":/")
	if err != nil {
		return nil, err
	}
	types := map[string]fs.FileMode{"120000": fs.ModeSymlink, "160000": fs.ModeDir}
	x := index{".": {name: ".", mode: fs.ModeDir}}
	for line := range strings.SplitSeq(lines, "\x00") {
		if details, name, ok := strings.Cut(line, "\t"); ok {
			status, details, _ := strings.Cut(details, " ")
			mode, _, _ := strings.Cut(details, " ")
			x.add(name, types[mode])
			x[name].isSkipped = status == "S"
		}
	}
	return x, nil
}

// add adds a file and its directories, unless x has them. The name must be clean and local.
func (x index) add(name string, mode fs.FileMode) {
	if x[name] != nil {
		return
	}
	dir := path.Dir(name)
	x.add(dir, fs.ModeDir)
	x[name] = &entry{name: path.Base(name), mode: mode}
	x[dir].children = append(x[dir].children, fs.FileInfoToDirEntry(x[name]))
}

// An entry implements [fs.FileInfo] for a file in Git's index. It reports only the file's name and type.
type entry struct {
	name      string
	mode      fs.FileMode
	children  []fs.DirEntry
	isSkipped bool // Git leaves it out of the working tree, as in a sparse checkout
}

func (e *entry) Name() string       { return e.name }
func (e *entry) Mode() fs.FileMode  { return e.mode }
func (e *entry) IsDir() bool        { return e.mode.IsDir() }
func (e *entry) Size() int64        { return 0 }
func (e *entry) ModTime() time.Time { return time.Time{} }
func (e *entry) Sys() any           { return nil }

// isSubmodule reports whether e, which may be nil, is a submodule.
func (e *entry) isSubmodule() bool {
	return e != nil && e.IsDir() && e.children == nil && e.name != "."
}
