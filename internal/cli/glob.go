package cli

import (
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/bmatcuk/doublestar/v4"
	"github.com/spf13/cobra"

	"hotslot/internal/live/evidence"
)

// withGlobs makes cmd expand patterns such as capacity/*.toml in its arguments, which the shells of Windows leave to
// the program.
func (m *Main) withGlobs(cmd *cobra.Command) *cobra.Command {
	run := cmd.RunE
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		expanded, err := expandGlobs(args)
		if err != nil {
			return m.fail(err)
		}
		return run(cmd, expanded)
	}
	return cmd
}

// expandGlobs replaces each argument that is a pattern and not the name of a file with the files that match it,
// in sorted order. As in a shell, a wildcard does not match a hidden file. It returns an error if a pattern
// matches nothing.
func expandGlobs(args []string) (expanded []string, err error) {
	for _, arg := range args {
		_, statErr := os.Lstat(arg)
		if statErr == nil || !strings.ContainsAny(arg, "*?[{") || strings.Contains(arg, "://") {
			expanded = append(expanded, arg)
			continue
		}
		matches, err := doublestar.FilepathGlob(arg, doublestar.WithNoHidden(), doublestar.WithNoFollow())
		mayBePassword := strings.Contains(arg, "@") || slices.ContainsFunc(args, evidence.IsLive)
		switch {
		case len(matches) == 0 && mayBePassword: // The command knows how to report it without quoting it.
			matches = []string{arg}
		case err != nil:
			return nil, inputError(
				fmt.Sprintf("%s is neither a file nor a valid pattern, such as capacity/*.toml", arg),
			)
		case len(matches) == 0:
			return nil, inputError("no file matches " + arg)
		}
		slices.Sort(matches)
		expanded = append(expanded, matches...)
	}
	return expanded, nil
}
