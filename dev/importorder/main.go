// Importorder checks the code against the map of packages in the architecture page.
//
//	importorder docs/design/architecture.md
//
// Run it in the root of the repository, as "make lint" does. The map consists of the table rows that name
// a layer and list its packages, such as "| Servers | `sim/node`, `sim/cost` |". Every package must be listed exactly
// once, and may import only the packages after it. Tests may import any package.
package main

import (
	"fmt"
	"go/parser"
	"go/token"
	"io/fs"
	"log"
	"maps"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
)

func main() {
	log.SetFlags(0)
	if len(os.Args) != 2 {
		log.Fatal("usage: importorder PAGE")
	}
	problems, err := check(os.DirFS("."), os.Args[1])
	if err != nil {
		log.Fatal(err)
	}
	if len(problems) > 0 {
		log.Fatalf("the code does not match %s:\n%s", os.Args[1], strings.Join(problems, "\n"))
	}
}

var (
	layerRow   = regexp.MustCompile("(?m)^\\| [^|\n]+ \\| `([a-z0-9/.`, ]+)` \\|$")
	moduleLine = regexp.MustCompile(`(?m)^module (\S+)`)
)

// check returns the differences between the packages in repo and the map in the given page.
func check(repo fs.FS, page string) (problems []string, err error) {
	text, err := fs.ReadFile(repo, page)
	if err != nil {
		return nil, err
	}
	imports, err := readImports(repo)
	if err != nil {
		return nil, err
	}
	var order []string
	for _, match := range layerRow.FindAllStringSubmatch(string(text), -1) {
		order = append(order, strings.Split(match[1], "`, `")...)
	}
	position := map[string]int{}
	for i, dir := range order {
		if _, exists := imports[dir]; !exists {
			problems = append(problems, dir+" is listed but is not a package. Remove it")
		}
		if _, repeated := position[dir]; repeated {
			problems = append(problems, dir+" is listed twice. Remove one")
		}
		position[dir] = i
	}
	for _, dir := range slices.Sorted(maps.Keys(imports)) {
		if _, listed := position[dir]; !listed {
			problems = append(problems, dir+" is not listed. Add it before the packages that it imports")
			continue
		}
		for _, imported := range slices.Sorted(maps.Keys(imports[dir])) {
			if i, listed := position[imported]; listed && i < position[dir] {
				problems = append(problems, fmt.Sprintf("%s: %s imports %s, which is listed before it",
					imports[dir][imported], dir, imported))
			}
		}
	}
	return problems, nil
}

// readImports returns, for the directory of each package, the directories that it imports and the
// position of one import of each. It ignores tests, and reads the files for all platforms.
func readImports(repo fs.FS) (map[string]map[string]token.Position, error) {
	goMod, err := fs.ReadFile(repo, "go.mod")
	if err != nil {
		return nil, err
	}
	module := moduleLine.FindSubmatch(goMod)
	if module == nil {
		return nil, fmt.Errorf("go.mod has no module line")
	}
	imports := map[string]map[string]token.Position{}
	files := token.NewFileSet()
	return imports, fs.WalkDir(repo, ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && slices.Contains([]string{".git", "testdata", "node_modules"}, entry.Name()):
			return fs.SkipDir
		case !strings.HasSuffix(name, ".go") || strings.HasSuffix(name, "_test.go"):
			return nil
		}
		source, err := fs.ReadFile(repo, name)
		if err != nil {
			return err
		}
		file, err := parser.ParseFile(files, name, source, parser.ImportsOnly)
		if err != nil {
			return err
		}
		dir := path.Dir(name)
		if imports[dir] == nil {
			imports[dir] = map[string]token.Position{}
		}
		for _, spec := range file.Imports {
			importPath := strings.Trim(spec.Path.Value, `"`)
			if imported, ok := strings.CutPrefix(importPath+"/", string(module[1])+"/"); ok {
				imports[dir][path.Clean(imported)] = files.Position(spec.Pos())
			}
		}
		return nil
	})
}
