package sim_test

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"path/filepath"
	"strings"
	"testing"
)

// TestNoConcurrencyOrGlobalState checks the determinism rules that the linter
// cannot express. A run is a single goroutine, and concurrent runs must not
// affect each other through package variables.
func TestNoConcurrencyOrGlobalState(t *testing.T) {
	fset := token.NewFileSet()
	packages := map[string][]*ast.File{}
	for _, root := range []string{".", "../workloads"} {
		err := filepath.WalkDir(root, func(path string, _ fs.DirEntry, err error) error {
			if err != nil || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") {
				return err
			}
			file, err := parser.ParseFile(fset, path, nil, parser.SkipObjectResolution)
			packages[filepath.Dir(path)] = append(packages[filepath.Dir(path)], file)
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	for _, files := range packages {
		for _, v := range violations(fset, files) {
			t.Error(v)
		}
	}
}

func TestViolationsAreDetected(t *testing.T) {
	const source = `package p
var table = map[int][]int{}
func f(local int) {
	go f(0)
	_ = make(chan int)
	table[0][1]++
	clear(table)
	local = len(table)
}`
	fset := token.NewFileSet()
	file, err := parser.ParseFile(fset, "p.go", source, 0)
	if err != nil {
		t.Fatal(err)
	}
	if got := violations(fset, []*ast.File{file}); len(got) != 4 {
		t.Errorf("got %q, want one violation on each of lines 4 to 7", got)
	}
}

// violations lists the goroutines, channels and writes to package variables
// in the files of one package.
func violations(fset *token.FileSet, files []*ast.File) (found []string) {
	// Resolving the package's own names needs no imports, so errors are ignored.
	info := &types.Info{Uses: map[*ast.Ident]types.Object{}}
	pkg, _ := (&types.Config{Error: func(error) {}}).Check("p", fset, files, info)
	report := func(n ast.Node, what string) {
		found = append(found, fmt.Sprintf("%v: %s", fset.Position(n.Pos()), what))
	}
	checkWrites := func(targets ...ast.Expr) {
		for _, target := range targets {
			if object := info.Uses[rootIdent(target)]; object != nil && object.Parent() == pkg.Scope() {
				report(target, "write to package variable "+object.Name())
			}
		}
	}
	for _, file := range files {
		for n := range ast.Preorder(file) {
			switch n := n.(type) {
			case *ast.GoStmt, *ast.ChanType, *ast.SendStmt, *ast.SelectStmt:
				report(n, "goroutine or channel")
			case *ast.AssignStmt:
				checkWrites(n.Lhs...)
			case *ast.IncDecStmt:
				checkWrites(n.X)
			case *ast.CallExpr:
				if name := types.ExprString(n.Fun); name == "clear" || name == "copy" || name == "delete" {
					checkWrites(n.Args[0])
				}
			}
		}
	}
	return found
}

// rootIdent returns the variable that e is part of, such as a for a.b[i], or nil.
func rootIdent(e ast.Expr) *ast.Ident {
	switch e := ast.Unparen(e).(type) {
	case *ast.Ident:
		return e
	case *ast.SelectorExpr:
		return rootIdent(e.X)
	case *ast.IndexExpr:
		return rootIdent(e.X)
	case *ast.SliceExpr:
		return rootIdent(e.X)
	case *ast.StarExpr:
		return rootIdent(e.X)
	}
	return nil
}
