package cli

import (
	"fmt"
	"runtime"
	"runtime/debug"

	"github.com/spf13/cobra"

	"hotslot/internal/run/experiment"
)

func (m *Main) versionCommand() *cobra.Command {
	return &cobra.Command{
		Use:               "version",
		Short:             "Print the version",
		Long:              "Print the version of hotslot, the commit it was built from, and the Go version.",
		Example:           "  simulate version",
		Args:              argsBetween(0, 0),
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE:              func(*cobra.Command, []string) error { return m.print(version() + "\n") },
	}
}

// version identifies this build, including the toolchain and platform.
func version() string {
	return fmt.Sprintf("%s, %s %s/%s", sourceVersion(), runtime.Version(), runtime.GOOS, runtime.GOARCH)
}

// sourceVersion identifies the source code of this build. Builds from the same source
// give the same results on every platform.
func sourceVersion() string {
	commit := "unknown"
	if info, ok := debug.ReadBuildInfo(); ok {
		for _, s := range info.Settings {
			switch {
			case s.Key == "vcs.revision":
				commit = s.Value
			case s.Key == "vcs.modified" && s.Value == "true":
				commit += " (modified)"
			}
		}
	}
	return fmt.Sprintf("hotslot %s, commit %s", experiment.Version(), commit)
}
