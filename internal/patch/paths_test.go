package patch_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"go/ast"
	"go/constant"
	"go/importer"
	"go/parser"
	"go/token"
	"go/types"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"hotslot/internal/metric"
	"hotslot/internal/scenario"
	"hotslot/internal/testutil/tier"
)

// Every setting that the product's code names exists. That covers each constant of type patch.Path, each key that the
// loader looks up, and each word in a string that starts like the path of a setting, as in an error message.
func TestSettingsInCodeExist(t *testing.T) {
	tier.Slow(t)
	known, checked := knownPaths(t), 0
	mention := regexp.MustCompile(
		`(?:^|[ (\x60"])((?:cluster|node|network|client|proxy|origin|prices)(?:\.[a-z][a-z_0-9]*)+)`,
	)
	files := token.NewFileSet()
	eachConstant(t, files, func(at token.Pos, text string, isPath bool) {
		var paths []string
		for _, match := range mention.FindAllStringSubmatch(text, -1) {
			if _, isMetric := metric.Lookup(match[1]); !isMetric && !strings.HasSuffix(match[1], ".toml") {
				paths = append(paths, match[1])
			}
		}
		if isPath && text != "" {
			paths = []string{text}
		}
		for _, path := range paths {
			checked++
			if table := path[:max(0, strings.LastIndex(path, "."))]; !known[path] && !known[table+".*"] {
				t.Errorf("%s: there is no setting %q", files.Position(at), path)
			}
		}
	})
	if checked < 1000 {
		t.Errorf("found only %d paths", checked)
	}
}

// A schemaNode is a part of the JSON Schema of scenarios.
type schemaNode map[string]any

// knownPaths returns the paths of all settings and tables, from the top level and from each table around them. A path
// that ends in ".*" stands for the entries of a setting that takes an inline table, such as commands.
func knownPaths(t *testing.T) map[string]bool {
	var root schemaNode
	if err := json.Unmarshal([]byte(scenario.JSONSchema()), &root); err != nil {
		t.Fatal(err)
	}
	known := map[string]bool{".": true, "reported_as": true, "trials": true} // the separator, and keys in libraries.txt
	var visit func(keys []string, node any)
	visit = func(keys []string, node any) {
		if alternatives, ok := node.([]any); ok {
			for _, one := range alternatives {
				visit(keys, one)
			}
		}
		fields, _ := node.(map[string]any)
		description, _ := fields["description"].(string)
		for from := range keys {
			path := strings.Join(keys[from:], ".")
			known[path] = true
			known[path+".*"] = known[path+".*"] || strings.Contains(description, "{ ") && !hasProperties(fields)
		}
		for name, inner := range fields {
			if name != "properties" && name != "definitions" {
				visit(keys, inner)
				continue
			}
			for key, setting := range inner.(map[string]any) {
				visit(append(slices.Clip(keys), key), setting)
			}
		}
	}
	visit(nil, map[string]any(root))
	return known
}

func hasProperties(node schemaNode) bool { return strings.Contains(fmt.Sprint(node), "properties:") }

// eachConstant type-checks the packages of the command, and calls f for each constant string in them.
func eachConstant(t *testing.T, files *token.FileSet, f func(at token.Pos, text string, isPath bool)) {
	type listed struct {
		ImportPath, Dir, Export string
		GoFiles                 []string
		Module                  struct{ Main bool }
	}
	out, err := exec.Command("go", "list", "-export", "-deps", "-json", "../cli").Output()
	if err != nil {
		t.Fatal(err)
	}
	all := map[string]listed{}
	for d := json.NewDecoder(bytes.NewReader(out)); d.More(); {
		var p listed
		if err := d.Decode(&p); err != nil {
			t.Fatal(err)
		}
		all[p.ImportPath] = p
	}
	config := types.Config{Importer: importer.ForCompiler(files, "gc", func(path string) (io.ReadCloser, error) {
		return os.Open(all[path].Export)
	})}
	for _, p := range all {
		if !p.Module.Main {
			continue
		}
		var parsed []*ast.File
		for _, name := range p.GoFiles {
			file, err := parser.ParseFile(files, filepath.Join(p.Dir, name), nil, parser.SkipObjectResolution)
			if err != nil {
				t.Fatal(err)
			}
			parsed = append(parsed, file)
		}
		info := &types.Info{Types: map[ast.Expr]types.TypeAndValue{}}
		if _, err := config.Check(p.ImportPath, files, parsed, info); err != nil {
			t.Fatal(err)
		}
		for _, file := range parsed {
			visitConstants(file, info, f)
		}
	}
}

func visitConstants(file *ast.File, info *types.Info, f func(at token.Pos, text string, isPath bool)) {
	lookedUp := map[ast.Expr]bool{}
	ast.Inspect(file, func(n ast.Node) bool {
		if call, ok := n.(*ast.CallExpr); ok && len(call.Args) == 1 {
			if method, ok := call.Fun.(*ast.SelectorExpr); ok && info.TypeOf(method.X) != nil {
				lookedUp[call.Args[0]] = strings.HasSuffix(info.TypeOf(method.X).String(), "/scenario.value") &&
					slices.Contains([]string{"at", "has", "get", "find"}, method.Sel.Name)
			}
		}
		e, _ := n.(ast.Expr)
		c := info.Types[e]
		if c.Value == nil || c.Value.Kind() != constant.String {
			return true
		}
		f(e.Pos(), constant.StringVal(c.Value), lookedUp[e] || strings.HasSuffix(c.Type.String(), "/patch.Path"))
		return false
	})
}
