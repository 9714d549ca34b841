// Package alias maps deprecated names to their replacements, so that scripts
// written before a rename keep working. It is the only place that lists the
// old names.
package alias

import "fmt"

// A Kind is a category of name that users type.
type Kind string

// Flag is a command-line flag. Flag names are given without the leading dashes.
const Flag Kind = "flag"

// A Rename records that a name was replaced.
type Rename struct {
	Kind Kind
	// Scope limits where the rename applies. For a flag it is the top-level
	// subcommand, such as "plan". An empty Scope applies everywhere.
	Scope    string
	Old, New string
}

var renames = []Rename{
	{Flag, "", "any-file", "allow-external-files"},
	{Flag, "", "keep", "slo"},
	{Flag, "capacity", "lose", "kill"},
	{Flag, "compare", "worse", "max-regression"},
	{Flag, "import", "anonymous", "anonymize"},
	{Flag, "import", "for", "interval"},
	{Flag, "init", "template", "from"},
	{Flag, "plan", "count", "max-moves"},
	{Flag, "plan", "empty", "empty-primaries"},
	{Flag, "plan", "load", "slot-stats"},
	{Flag, "plan", "slots-of", "slot-ranges"},
	{Flag, "plan", "via", "tool"},
	{Flag, "plan", "within", "tolerance"},
	{Flag, "validate", "config", "experiment"},
}

// All returns every rename. The caller must not modify the result.
func All() []Rename { return renames }

// Lookup returns the rename that applies to name in the given scope.
// It returns false if name is not deprecated there.
func Lookup(kind Kind, scope, name string) (Rename, bool) {
	for _, r := range renames {
		if r.Kind == kind && r.Old == name && (r.Scope == "" || r.Scope == scope) {
			return r, true
		}
	}
	return Rename{}, false
}

// Notice returns the one-line deprecation notice to show to the user.
func (r Rename) Notice() string {
	if r.Kind == Flag {
		return fmt.Sprintf("--%s is deprecated; use --%s instead", r.Old, r.New)
	}
	return fmt.Sprintf("the %s %q is deprecated; use %q instead", r.Kind, r.Old, r.New)
}
