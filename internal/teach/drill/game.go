package drill

import (
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"

	"hotslot/internal/teach/serve"
	"hotslot/internal/text"
	"hotslot/sim/slots"
)

// MaxWrongDeployments is the number of wrong deployments above which a fix counts as guessed.
const MaxWrongDeployments = 2

// A Game talks to the player during a drill and keeps the score. Set its exported fields before the
// server runs. While it runs, only the server's goroutine writes to Out.
type Game struct {
	*Drill
	Server *serve.Server
	Out    io.Writer
	Stop   func() // ends the session

	elapsed     time.Duration // at the latest status
	goodSeconds int           // consecutive seconds that met the SLO
	hints       int           // hints given
	wrong       []string      // descriptions of the wrong deployments
}

const help = `Here, type "hint" for a hint, "menu" for the changes that you can deploy, or "quit" to give up.`

// Brief prints the page, the SLO and the given instructions for connecting.
func (g *Game) Brief(connect string) {
	fmt.Fprintf(g.Out,
		"%s\n\nThe SLO is a P99 of at most %s with at most %s errors, and no data may be lost.\n%s\n%s\n\n",
		g.Page, text.Seconds(g.P99.Seconds()), text.Percent(g.ErrorRate), connect, help)
}

// Enter handles a line that the player has typed. It must not be called on the server's goroutine.
func (g *Game) Enter(line string) {
	word, target, _ := strings.Cut(strings.TrimSpace(line), " ")
	word, target = strings.ToLower(word), strings.Trim(target, ` "'`) // redis-cli prints keys in quotes.
	switch entry := menuEntry(word); {
	case entry == nil:
		g.Server.Do(func() { g.answer(word) })
	case (entry.Target == "") != (target == ""):
		g.Server.Do(func() { fmt.Fprintln(g.Out, "Nothing was deployed. Type:", entry.Name, entry.Target) })
	default:
		g.deploy(entry, target)
	}
}

// deploy applies a menu entry to a key, a hash tag or the number of a slot. Only the status lines show
// whether that had an effect.
func (g *Game) deploy(entry *MenuEntry, target string) {
	slot, isUsed := g.resolve(target)
	if target != "" && !isUsed {
		g.Server.Do(func() {
			fmt.Fprintf(g.Out, "Nothing was deployed. The application uses no key, hash tag or slot %q.\n", target)
		})
		return
	}
	var change Change
	for _, c := range g.Changes {
		if c.Do == entry.Name && slots.Of(c.Target) == slot {
			change = c
		}
	}
	description := strings.TrimSpace(entry.Name + " " + target)
	g.Server.Change(description, change.Stop, slices.Concat(change.Start, entry.Start))
	g.Server.Do(func() {
		if !change.Right {
			g.wrong = append(g.wrong, description)
		}
		fmt.Fprintln(g.Out, "Deployed:", description)
	})
}

// resolve returns the slot of a key, a hash tag or a slot number, and whether the application uses that target.
func (g *Game) resolve(target string) (slot slots.Slot, isUsed bool) {
	if n, err := strconv.Atoi(target); err == nil && 0 <= n && n < slots.Count {
		return slots.Slot(n), len(g.Server.ApplicationKeys(slots.Slot(n))) > 0
	}
	slot = slots.Of(target)
	return slot, slices.ContainsFunc(g.Server.ApplicationKeys(slot), func(key string) bool {
		return hashedPart(key) == hashedPart(target)
	})
}

// hashedPart returns the hash tag of key, or else the whole key.
func hashedPart(key string) string {
	if tag, hasTag := slots.Tag(key); hasTag {
		return tag
	}
	return key
}

func (g *Game) answer(word string) {
	switch {
	case word == "hint" && g.hints < len(g.Hints):
		g.hints++
		fmt.Fprintf(g.Out, "Hint %d of %d: %s\n", g.hints, len(g.Hints), g.Hints[g.hints-1])
	case word == "hint":
		fmt.Fprintln(g.Out, `There are no more hints. Type "quit" to see the answer.`)
	case word == "menu":
		fmt.Fprintf(g.Out,
			"Every drill has this menu, and some need none of it. Name the key, hash tag or slot that a "+
				"change applies to.\nWith more than %d wrong deployments, the drill is not solved.\n",
			MaxWrongDeployments)
		for _, entry := range Menu {
			fmt.Fprintf(g.Out, "  %-17s %s\n", entry.Name+" "+entry.Target, entry.Text)
		}
	case word == "quit":
		g.Stop()
	default:
		fmt.Fprintln(g.Out, help)
	}
}

// OnSecond prints the status, and stops the game once the SLO has held for [RecoverySeconds]. It is
// meant for [serve.Options].
func (g *Game) OnSecond(s serve.Status) {
	verdict, wasGood := "SLO met", g.goodSeconds > 0
	g.goodSeconds++
	if !g.MeetsSLO(s) {
		verdict, g.goodSeconds = "SLO MISSED", 0
		if s.Failed == 0 && s.MisplacedKeys > 0 {
			verdict += ": " + text.Plural(s.MisplacedKeys, "key") + " on the wrong node"
		}
	}
	g.elapsed = s.At
	if s.At == time.Second || s.At%serve.StatusInterval == 0 || wasGood != (g.goodSeconds > 0) {
		fmt.Fprintf(g.Out, "%v  %s\n", s, verdict)
	}
	if g.goodSeconds == RecoverySeconds {
		g.Stop()
	}
}

// Debrief prints the result and the answer, and then the command that repeats the drill. Call it once, after
// the server has stopped.
func (g *Game) Debrief(repeat string) {
	faults := describeLoss(g.Server.Loss())
	if len(g.wrong) > MaxWrongDeployments {
		faults += "You tried changes in production instead of finding the cause first.\n"
	}
	outcome := "SOLVED"
	if g.goodSeconds < RecoverySeconds {
		outcome = "NOT SOLVED"
	} else if faults != "" {
		outcome = "SLO met, but NOT SOLVED"
	}
	fmt.Fprintf(g.Out, "\n%s after %s, with %s and %s.\n%s\nCAUSE\n%s\n\nWHAT YOU DID\n",
		outcome, serve.Clock(g.elapsed),
		text.Plural(g.hints, "hint"), text.Plural(len(g.wrong), "wrong deployment"), faults, g.Cause)
	actions := g.Server.Actions()
	for _, a := range actions {
		if slices.Contains(g.wrong, a.Text) {
			a.Text += " (wrong deployment)"
		}
		fmt.Fprintf(g.Out, "%s  %s\n", serve.Clock(a.From), a.Text)
	}
	if len(actions) == 0 {
		fmt.Fprintln(g.Out, "Nothing.")
	}
	fmt.Fprintf(g.Out, "\nSHORTEST PATH\n%s\n\nRepeat this drill: %s\n", g.ShortestPath, repeat)
}

// describeLoss returns a line for each way in which data was lost.
func describeLoss(l serve.Loss) (lines string) {
	add := func(keys int, format string) {
		if keys > 0 {
			lines += fmt.Sprintf(format, text.Plural(keys, "key"))
		}
	}
	add(l.Deleted, "You deleted or overwrote %s of the application. That can end an emergency, but the data is gone.\n")
	add(l.Dropped, "You lost %s. A primary deletes the keys of a slot that it loses, so MIGRATE them first.\n")
	add(l.Outdated, "You lost acknowledged writes to %s. The node that now owns the slot does not have them.\n")
	return lines
}
