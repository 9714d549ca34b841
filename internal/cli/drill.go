package cli

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"hotslot/internal/drill"
	"hotslot/internal/scenario/schema"
	"hotslot/internal/serve"
	"hotslot/reports/text"
)

func (m *Main) drillCommand() *cobra.Command {
	names := drill.Names(drill.Builtin())
	cmd := &cobra.Command{
		Use:   "drill [NAME]",
		Short: "Practice an incident with redis-cli",
		Long: `Start a simulated cluster that is in trouble, and find and fix the problem with
redis-cli or valkey-cli from another terminal. The drill shows P99 latency and
errors, gives hints, offers a menu of changes to the application, and ends with a
debrief once the SLO is met again.

Without NAME, you get a random drill and are not told which. NAME is the path of
your own drill's Markdown file, or one of:
  ` + strings.Join(names, ", ") + `

See 'simulate serve --help' for the commands that the nodes support.`,
		Example: `  simulate drill
  simulate drill hot-counter --seed 2 --log drill.jsonl
  simulate drill my-drills/checkout.md`,
		Args:      argsBetween(0, 1),
		ValidArgs: names,
	}
	f, seed := newSessionFlags(cmd), rand.Uint64N(1000)
	f.add("seed", "choose the keys, the nodes and, without NAME, the drill with seed `N` instead of at random",
		parseInto(&seed, parseSeed))
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		// The division keeps the variant independent of the drill.
		dir, name := drill.Builtin(), names[seed/7%uint64(len(names))]
		if len(args) > 0 {
			name = args[0]
		}
		path, isFile := strings.CutSuffix(name, ".md")
		f.File, f.Options.Seed = path+scenarioExt, &seed
		base := name
		if isFile {
			dir, base = os.DirFS(filepath.Dir(path)), filepath.Base(path)
		} else if err := schema.CheckChoice("drill", name, names); err != nil {
			return err
		}
		d, err := drill.Load(dir, base, seed)
		if err != nil {
			return inputError(err.Error())
		}
		s, err := d.Prepare(&f.Session)
		if err != nil {
			m.printScenarioErrors(err, f.File, false)
			return exitUsage
		}
		c := &drillConsole{Drill: d, out: text.DefusingWriter(m.Stdout)}
		f.options.OnSecond = c.onSecond
		return m.runSession(cmd.Context(), f, s, false, func(ctx context.Context, server *serve.Server) error {
			c.server = server
			c.brief(howToConnect(server, f))
			err := c.run(ctx, m.Stdin)
			c.debrief(commandLine("drill", name, "--seed", strconv.FormatUint(seed, 10)))
			return err
		})
	}
	return cmd
}

// A drillConsole talks to the user during a drill. Only the server's goroutine writes to out.
type drillConsole struct {
	*drill.Drill
	server *serve.Server
	out    io.Writer
	stop   context.CancelFunc

	last        serve.Status
	goodSeconds int // consecutive seconds that met the SLO
	hints       int // hints given
}

const drillHelp = `Here, type "hint" for a hint, "menu" to change the application, or "quit" to give up.`

func (c *drillConsole) brief(connect string) {
	fmt.Fprintf(c.out, "%s\n\nThe SLO is a P99 of at most %s with at most %s errors.\n%s\n%s\n\n", c.Page,
		text.Seconds(c.P99.Seconds()), text.Percent(c.ErrorRate), connect, drillHelp)
}

func (c *drillConsole) run(ctx context.Context, input io.Reader) error {
	ctx, c.stop = context.WithCancel(ctx)
	defer c.stop()
	go func() {
		for lines := bufio.NewScanner(input); lines.Scan(); {
			word := strings.ToLower(strings.TrimSpace(lines.Text()))
			if n, err := strconv.Atoi(word); err == nil && n >= 1 && n <= len(c.Changes) {
				c.Deploy(c.server, n-1)
				c.server.Do(func() { fmt.Fprintln(c.out, "Deployed:", c.Changes[n-1].Text) })
			} else {
				c.server.Do(func() { c.answer(word) })
			}
		}
	}()
	return c.server.Run(ctx)
}

func (c *drillConsole) answer(word string) {
	switch {
	case word == "hint" && c.hints < len(c.Hints):
		c.hints++
		fmt.Fprintf(c.out, "Hint %d of %d: %s\n", c.hints, len(c.Hints), c.Hints[c.hints-1])
	case word == "hint":
		fmt.Fprintln(c.out, `There are no more hints. Type "quit" to see the answer.`)
	case word == "menu":
		fmt.Fprintln(c.out, "Type a number to deploy a change to the application. It replaces any earlier change.")
		for i, change := range c.Changes {
			fmt.Fprintf(c.out, "  %d  %s\n", i+1, change.Text)
		}
	case word == "quit":
		c.stop()
	default:
		fmt.Fprintln(c.out, drillHelp)
	}
}

func (c *drillConsole) onSecond(s serve.Status) {
	verdict, wasGood := "SLO met", c.goodSeconds > 0
	c.goodSeconds++
	if !c.MeetsSLO(s) {
		verdict, c.goodSeconds = "SLO MISSED", 0
		if s.Failed == 0 && s.MisplacedKeys > 0 {
			verdict += ": " + text.Plural(s.MisplacedKeys, "key") + " lost or on the wrong node"
		}
	}
	c.last = s
	if s.At == time.Second || s.At%statusInterval == 0 || wasGood != (c.goodSeconds > 0) {
		fmt.Fprintf(c.out, "%v  %s\n", s, verdict)
	}
	if c.goodSeconds == drill.RecoverySeconds {
		c.stop()
	}
}

func (c *drillConsole) debrief(repeat string) {
	outcome := "NOT SOLVED"
	if c.goodSeconds >= drill.RecoverySeconds {
		outcome = "SOLVED"
	}
	fmt.Fprintf(c.out, "\n%s after %s, with %s.\n\nCAUSE\n%s\n\nWHAT YOU DID\n", outcome, serve.Clock(c.last.At),
		text.Plural(c.hints, "hint"), c.Cause)
	actions := c.server.Actions()
	for _, a := range actions {
		fmt.Fprintf(c.out, "%s  %s\n", serve.Clock(a.From), a.Text)
	}
	if len(actions) == 0 {
		fmt.Fprintln(c.out, "Nothing.")
	}
	fmt.Fprintf(c.out, "\nSHORTEST PATH\n%s\n\nRepeat this drill: %s\n", c.ShortestPath, repeat)
}
