package cli

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"hotslot/internal/scenario"
	"hotslot/internal/testutil/golden"
)

// guides returns the text of README.md and of each page in docs, by path.
func guides(t *testing.T) map[string]string {
	t.Helper()
	paths, _ := filepath.Glob("../../docs/*/*.md")
	texts := map[string]string{}
	for _, path := range append(paths, "../../README.md") {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		texts[path] = string(text)
	}
	return texts
}

// TestCommandsInGuides parses every command that a reader can copy from the guides.
func TestCommandsInGuides(t *testing.T) {
	commands := regexp.MustCompile("(?:^    |`|\\| |/)simulate ([^`#|>\n]+)")
	found := 0
	for path, text := range guides(t) {
		for line := range strings.Lines(text) {
			for _, command := range commands.FindAllStringSubmatch(line, -1) {
				found++
				v, rest := newMain().root().find(shellWords(strings.TrimSpace(command[1])))
				if len(rest) == 0 && v.run != nil || v.instead != "" {
					continue // the sentence is about the verb, or that reads its flags itself
				}
				args, err := v.parse(rest)
				if err != nil || v.run == nil && len(args) > 0 {
					t.Errorf("%s: simulate %s: %v %v", path, command[1], args, err)
				}
			}
		}
	}
	if found < 10 {
		t.Errorf("%d commands found", found)
	}
}

// TestScenariosInGuides checks every piece of a scenario in the guides. What it lacks is a workload at most.
func TestScenariosInGuides(t *testing.T) {
	blocks := regexp.MustCompile("(?s)```toml\n(.*?)```")
	for path, text := range guides(t) {
		for _, block := range blocks.FindAllStringSubmatch(text, -1) {
			_, err := scenario.Parse("../../scenarios/guide.toml", []byte(block[1]), scenario.Options{})
			if err != nil && !strings.Contains(err.Error(), "no workload. Add a table") {
				t.Errorf("%s: %v in\n%s", path, err, block[1])
			}
		}
	}
}

// The page of the command has the help of each verb.
func TestCommandPage(t *testing.T) {
	page := "# The command\n\nEach section is what `--help` prints.\n"
	var add func(line string, v *verb)
	add = func(line string, v *verb) {
		v.line = line
		page += "\n## " + line + "\n\n```text\n" + v.help() + "```\n"
		for _, below := range v.verbs {
			if below.short != "" && below.instead == "" {
				add(line+" "+below.name, below)
			}
		}
	}
	add("simulate", new(Main).root())
	golden.File(t, "../../docs/reference/cli.md", page)
}
