package measurement

import (
	"fmt"

	"github.com/dustin/go-humanize/english"

	"hotslot/sim"
	"hotslot/sim/operator"
	"hotslot/sim/wire"
)

// migrationFailure returns why a migration failed; "" if it succeeded.
func (tl *timeline) migrationFailure(g *operator.Migration) string {
	switch {
	case succeeded(g):
		return ""
	case g.Reason != wire.NoReason:
		return fmt.Sprintf("the export failed (%s)", g.Reason)
	case g.Failures > 0:
		return tl.migrationErrorReply(g)
	case g.Refused != "":
		return g.Refused
	case len(g.Unfixed) > 0:
		return fmt.Sprintf("the tool does not know how to fix slot %d", g.Unfixed[0])
	case g.Ended == sim.Never && g.Moved == 0 && g.Waited > 0:
		return "it waited for its time until the run was over"
	case g.Ended == sim.Never:
		return "the run was over first"
	}
	return "it was stopped"
}

// migrationErrorReply returns the reply that ended a migration.
func (tl *timeline) migrationErrorReply(g *operator.Migration) string {
	a := &g.Failed
	text := a.Verdict.String()
	switch {
	case a.Refusal != wire.Accepted:
		text = a.Refusal.Text(g.At.First, nodeName(tl.cl, g.At.Target))
	case a.Verdict == wire.Connection:
		text = "the connection to a node was closed"
	case a.Verdict == wire.Timeout:
		text = "the tool has not waited any longer for the answer"
	case a.Verdict == wire.IOError:
		text = "IOERR error or timeout reading to target instance"
	case a.Remote:
		text = fmt.Sprintf("ERR Target instance replied with error: %s", a.Verdict)
	}
	source, which := nodeName(tl.cl, g.At.Source), fmt.Sprintf("slot %d", g.At.First)
	switch {
	case g.At.Last < g.At.First:
		return fmt.Sprintf("%s: %s", source, text)
	case g.At.Last > g.At.First:
		which = fmt.Sprintf("slots %d-%d", g.At.First, g.At.Last)
	case g.At.Target == g.At.Source:
		return fmt.Sprintf("%s at %s: %s", which, source, text)
	}
	return fmt.Sprintf("%s from %s to %s: %s", which, source, nodeName(tl.cl, g.At.Target), text)
}

// slotsText describes slots that are opened, closed or emptied one after another.
func (tl *timeline) slotsText(s *step) string {
	about := nodeName(tl.cl, s.first.About)
	switch s.first.Kind {
	case wire.EventSlotMigrating:
		return fmt.Sprintf("CLUSTER SETSLOT %s MIGRATING to %s", rangesOf(s.owned), about)
	case wire.EventSlotImporting:
		return fmt.Sprintf("CLUSTER SETSLOT %s IMPORTING from %s", rangesOf(s.owned), about)
	case wire.EventSlotStable:
		return fmt.Sprintf("slot %s is not open any more", rangesOf(s.owned))
	}
	return fmt.Sprintf("has sent %s of %s to %s", english.Plural(int(s.keys), "key", ""), english.Plural(s.times, "slot", ""), about)
}

// migrationFailureFor returns why the migration of an event failed.
func (tl *timeline) migrationFailureFor(event string) string {
	for _, g := range tl.cl.Operator.Migrations() {
		if g.Event == event {
			return tl.migrationFailure(g)
		}
	}
	return ""
}

// pluralIs returns a count with its noun and verb.
func pluralIs(n int, what string) string {
	if n == 1 {
		return english.Plural(n, what, "") + " is"
	}
	return english.Plural(n, what, "") + " are"
}
