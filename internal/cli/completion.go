package cli

import (
	"context"
	"slices"
	"strings"

	"hotslot/internal/scenario/schema"
)

// completers are lines for the start file of a shell. Each shell asks
// "simulate complete" with the line so far in COMP_LINE, as bash does, and completes
// files by itself. Bash appends words of that line, which "--" keeps from being flags.
var completers = map[string]string{
	"bash": "complete -o default -C 'simulate complete --' simulate\n",
	"zsh": "autoload -U +X bashcompinit && bashcompinit\n" +
		"complete -o default -C 'simulate complete --' simulate\n",
	"fish": "complete -c simulate -a '(env COMP_LINE=(commandline -cp | string collect) simulate complete)'\n",
}

func (m *Main) completionVerb() *verb {
	return &verb{
		name: "completion", args: "SHELL", least: 1, most: 1,
		short: "Print what completes commands in bash, zsh or fish",
		long: `Print what completes commands and flags in a shell: bash, zsh or fish. Append it
to ~/.bashrc, ~/.zshrc or ~/.config/fish/config.fish.`,
		example: "  simulate completion bash",
		run: func(_ context.Context, args []string) error {
			if err := schema.Choose("shell", args[0], []string{"bash", "zsh", "fish"}); err != nil {
				return err
			}
			return m.print(completers[args[0]])
		},
	}
}

// completeVerb is what shells ask.
func (m *Main) completeVerb() *verb {
	return &verb{name: "complete", most: unlimited, run: func(context.Context, []string) error {
		return m.print(strings.Join(append(m.complete(m.Env("COMP_LINE")), ""), "\n"))
	}}
}

// engineVerb is what a release build calls: see the folder engine.
func (m *Main) engineVerb() *verb {
	return &verb{name: "engine", args: "DIR", least: 1, most: 1, run: func(_ context.Context, args []string) error {
		return buildEngine(args[0])
	}}
}

// complete returns what the last word of a line may become.
func (m *Main) complete(line string) (words []string) {
	typed := strings.Split(line, " ")
	if len(typed) < 2 {
		return nil // no shell asks
	}
	last := typed[len(typed)-1]
	v, rest := m.root().find(typed[1 : len(typed)-1])
	for _, w := range v.verbs {
		words = append(words, w.name)
	}
	for _, o := range v.options {
		if len(rest) > 0 && rest[len(rest)-1] == "--"+o.name {
			words = o.words
			break
		}
		words = append(words, "--"+o.name)
	}
	return slices.DeleteFunc(slices.Clone(words), func(w string) bool {
		return !strings.HasPrefix(w, last) || last == "" && w[0] == '-'
	})
}
