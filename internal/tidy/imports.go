package tidy

import (
	"go/ast"
	"path"
	"slices"
	"strconv"
	"strings"
)

// imports says which of our packages a package may import beside the standard
// library. A path that ends in /... takes in the package and all below it.
var imports = map[string][]string{
	"sim":             {},
	"sim/slots":       {},
	"sim/wire":        {"sim", "sim/slots"},
	"sim/metrics":     {"sim", "sim/wire", "sim/slots"},
	"sim/network":     {"sim", "sim/wire", "sim/slots"},
	"sim/gossip":      {"sim", "sim/wire", "sim/slots"},
	"sim/migration":   {"sim", "sim/wire", "sim/slots", "sim/replication"},
	"sim/replication": {"sim", "sim/wire", "sim/slots"},
	"sim/keyspace":    {"sim", "sim/wire", "sim/slots"},
	"sim/sentinel":    {"sim", "sim/wire", "sim/slots"},
	"sim/node": {"sim", "sim/wire", "sim/slots", "sim/network", "sim/gossip", "sim/migration", "sim/replication",
		"sim/keyspace", "sim/sentinel"},
	"sim/cache":  {"sim", "sim/wire", "sim/slots", "sim/network"},
	"sim/client": {"sim", "sim/wire", "sim/slots", "sim/network", "sim/cache", "sim/metrics"},
	"sim/proxy":  {"sim", "sim/wire", "sim/network", "sim/client", "sim/metrics"},
	"sim/checker": {"sim", "sim/wire", "sim/slots", "sim/network", "sim/gossip", "sim/keyspace", "sim/node",
		"sim/sentinel", "sim/client", "sim/proxy", "sim/metrics"},
	"sim/operator": {"sim", "sim/wire", "sim/slots", "sim/network", "sim/gossip", "sim/migration", "sim/keyspace",
		"sim/node", "sim/metrics", "sim/checker"},
	"sim/fault": {"sim", "sim/wire", "sim/slots", "sim/network", "sim/gossip", "sim/migration", "sim/node",
		"sim/client", "sim/proxy", "sim/operator", "sim/checker"},
	"sim/cluster": {"sim/..."},

	"workloads":            {"sim", "sim/wire", "sim/slots", "workloads/recording"},
	"workloads/recording":  {"sim", "sim/wire"},
	"importer":             {"sim/slots", "sim/wire", "sim/migration", "workloads/recording", "result"},
	"internal/measurement": {"sim/...", "workloads", "result"},
	"internal/schema":      {"sim"},
	"scenarios":            {"internal/schema", "sim/...", "workloads/...", "internal/measurement"},
	"internal/text":        {"result"},
	"result":               {},
	"diagnosis":            {"result"},
	"experiment":           {"sim/...", "workloads", "scenarios", "internal/measurement", "result", "diagnosis"},
	"advice":               {"sim/client", "sim/fault", "sim/gossip", "sim/wire", "workloads", "scenarios", "diagnosis", "result"},
	"reports":              {"result", "internal/text"},
	"reports/...":          {"result", "internal/text"},
	"lessons":              {"reports"},
	".":                    {"sim/...", "workloads/...", "scenarios", "experiment", "result"},
	"validation/swarm": {"sim/...", "internal/schema", "scenarios", "experiment", "result", "reports",
		"internal/measurement"},
	"scenarios/measured": {},
	"validation":         {"scenarios", "internal/schema", "scenarios/measured", "experiment", "result", "sim/..."},
	"validation/plots":   {"validation", "reports/...", "internal/text"},
	"cmd/...": {".", "advice", "sim/...", "workloads/...", "importer", "internal/measurement", "scenarios/...", "experiment", "result",
		"diagnosis", "reports/...", "lessons", "validation/...", "internal/schema", "internal/text"},

	"internal/...": {},
}

// modules says which packages may import somebody else's module.
var modules = map[string][]string{
	"github.com/BurntSushi/toml": {"scenarios"},
	"gonum.org/v1/gonum":         {"experiment", "validation"},
	"gonum.org/v1/plot":          {"reports/plots", "validation/plots"},
	"github.com/rivo/uniseg":     {"internal/text"},
	"golang.org/x/text":          {"importer"},
	"pgregory.net/rapid":         {"internal/mutate"},
}

// kernelUse is what the pure state machines may take of package sim: enough to
// say when and who, to draw by name and to keep values; not to send anything.
var kernelUse = []string{"Time", "Never", "ActorID", "Stream", "NewStream", "Below", "Mix", "Slab", "Bitset"}

// checkImports holds shipped files to the tables. Tests may import what they
// need: the real network and nodes are their doubles.
func checkImports(r *reporter, p *pkg) {
	allowed, known := allowedFor(p.dir)
	shipped := p.shipped()
	if !known && len(shipped) > 0 {
		r.report(shipped[0].syntax.Package, "imports", "package %s has no line in the import table", p.dir)
		return
	}
	for _, f := range shipped {
		for _, spec := range f.syntax.Imports {
			path := importPath(spec)
			own, isOwn := ownPackage(path)
			switch {
			case own == "internal/stable": // as if it were of the standard library
			case isOwn && !matches(allowed, own):
				r.report(spec.Pos(), "imports", "%s may not import %s", p.dir, path)
			case !isOwn && isModule(path) && !matches(home(path), p.dir):
				r.report(spec.Pos(), "imports", "%s may not import %s: that is for %q", p.dir, path, home(path))
			}
		}
	}
}

// allowedFor returns the line of the table for a package: its own, or that of the tree it is in.
func allowedFor(dir string) (allowed []string, known bool) {
	allowed, known = imports[dir]
	for ; !known && dir != "."; dir = path.Dir(dir) {
		allowed, known = imports[dir+"/..."]
	}
	return allowed, known
}

// ownPackage returns the directory of a package of this module.
func ownPackage(path string) (dir string, own bool) {
	if path == module {
		return ".", true
	}
	return strings.CutPrefix(path, module+"/")
}

// checkKernelUse keeps scheduler and chance out of the pure packages.
func checkKernelUse(r *reporter, p *pkg) {
	if !p.under("sim/gossip", "sim/migration", "sim/replication", "sim/keyspace", "sim/sentinel") {
		return
	}
	for _, f := range p.shipped() {
		r.reportUses(p, f, module+"/sim", "imports", "is not for a pure state machine",
			func(name string) bool { return !slices.Contains(kernelUse, name) })
	}
}

func importPath(spec *ast.ImportSpec) string {
	path, _ := strconv.Unquote(spec.Path.Value) // the parser has seen that it can be
	return path
}

// matches reports whether a list of imports takes in a path.
func matches(allowed []string, path string) bool {
	return slices.ContainsFunc(allowed, func(a string) bool {
		if tree, ok := strings.CutSuffix(a, "/..."); ok {
			return within(path, tree)
		}
		return path == a
	})
}

// home returns the packages that may import a module's package.
func home(path string) []string {
	for prefix, dirs := range modules {
		if within(path, prefix) {
			return dirs
		}
	}
	return nil
}

// isModule reports whether a package is not of the standard library: the first element of its path has a dot.
func isModule(path string) bool {
	first, _, _ := strings.Cut(path, "/")
	return strings.Contains(first, ".")
}

// within reports whether a path is that of a directory or lies below it.
func within(path, dir string) bool {
	return path == dir || strings.HasPrefix(path, dir+"/")
}
