package cli

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"hotslot/scenarios"
)

// templateNames are the scenarios that init writes.
var templateNames = []string{"capacity", "hot-key", "failover"}

func (m *Main) initCommand() *cobra.Command {
	name := templateNames[0]
	cmd := &cobra.Command{
		Use: "init FILE", Short: "Create a scenario from a template", Long: "Create a scenario from a template.",
		Example: "  simulate init sessions.toml", Args: argsBetween(1, 1),
		RunE: func(_ *cobra.Command, args []string) error {
			file := args[0]
			if filepath.Ext(file) != extension {
				return fmt.Errorf("%s is no scenario. Write %s%s", file, file, extension)
			}
			text, err := scenarios.FS.ReadFile("templates/" + name + extension)
			if err != nil {
				return m.fail(err)
			}
			if err := m.create(file, text); err != nil {
				return err
			}
			return m.print("To run it: " + commandLine("run", fileArg(file)) + "\n")
		},
	}
	flagSet{cmd}.add("from", "copy the template with this `NAME`", storeIn(&name))
	return cmd
}

// create writes a new file. It does not overwrite one.
func (m *Main) create(file string, text []byte) error {
	f, err := os.OpenFile(file, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o644)
	if errors.Is(err, fs.ErrExist) {
		return errExists(file)
	}
	if err == nil {
		_, err = f.Write(text)
		err = errors.Join(err, f.Close())
	}
	if err != nil {
		return m.fail(err)
	}
	return nil
}

func errExists(file string) error { return fmt.Errorf("%s exists. Choose another name", file) }
