package cli

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"hotslot/scenarios"
)

// templateNames are the scenarios that init writes.
var templateNames = []string{"capacity", "hot-key", "failover"}

func (m *Main) initVerb() *verb {
	name := templateNames[0]
	return &verb{
		name: "init", args: "FILE", least: 1, most: 1, short: "Write a scenario to begin with",
		long: `Write a scenario to begin with: a load that grows (capacity), a hot key and what
helps it (hot-key), or a primary that dies (failover). It does not overwrite a file.`,
		example: `  simulate init sessions.toml
  simulate init crash.toml --template failover`,
		options: []*option{{name: "template", value: "NAME", help: "what it is about", words: templateNames, set: word(&name)}},
		run: func(_ context.Context, args []string) error {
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
			return m.print("To run it: " + commandLine("run", file) + "\n")
		},
	}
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
