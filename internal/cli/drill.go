package cli

import (
	"bufio"
	"context"
	"math/rand/v2"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"hotslot/internal/scenario/schema"
	"hotslot/internal/system/confine"
	"hotslot/internal/teach/drill"
	"hotslot/internal/teach/serve"
	"hotslot/internal/text"
)

func (m *Main) drillCommand() *cobra.Command {
	names := drill.Names(drill.Builtin())
	cmd := &cobra.Command{
		Use:   "drill [NAME]",
		Short: "Practice an incident with redis-cli",
		Long: `Start a simulated cluster that is in trouble, and find and fix the problem with
redis-cli or valkey-cli from another terminal. The drill shows P99 latency and
errors, gives hints, offers a menu of changes to deploy, and ends with a debrief
once the SLO is met again. A fix that loses data, or that was guessed, does not count.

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
			dir, base = confine.Dir(filepath.Dir(path)), filepath.Base(path)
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
		game := &drill.Game{Drill: d, Out: text.DefusingWriter(m.Stdout)}
		f.options.OnSecond = game.OnSecond
		return m.runSession(cmd.Context(), f, s, false, func(ctx context.Context, server *serve.Server) error {
			ctx, stop := context.WithCancel(ctx)
			defer stop()
			game.Server, game.Stop = server, stop
			game.Brief(howToConnect(server, f))
			go func() {
				for lines := bufio.NewScanner(m.Stdin); lines.Scan(); {
					game.Enter(lines.Text())
				}
			}()
			err := server.Run(ctx)
			game.Debrief(commandLine("drill", name, "--seed", strconv.FormatUint(seed, 10)))
			return err
		})
	}
	return cmd
}
