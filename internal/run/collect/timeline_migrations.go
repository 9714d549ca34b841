package collect

import (
	"fmt"

	"github.com/dustin/go-humanize/english"

	"hotslot/sim/operator"
	"hotslot/sim/wire"
)

// migrationFailure explains why g failed, or returns "" if it succeeded.
func (tl *timeline) migrationFailure(g *operator.Migration) string {
	switch {
	case succeeded(g):
		return ""
	case g.Reason != wire.NoReason:
		return fmt.Sprintf("the export failed (%s)", g.Reason)
	case g.Failures > 0:
		return tl.migrationErrorReply(g)
	case g.StopReason != "":
		return g.StopReason
	case len(g.Unfixed) > 0:
		return fmt.Sprintf("the tool cannot repair slot %d", g.Unfixed[0])
	case g.IsUnfinished():
		return "the run ended before it finished"
	}
	return "it was stopped"
}

// migrationErrorReply describes the error that ended g, and the slots and nodes involved.
func (tl *timeline) migrationErrorReply(g *operator.Migration) string {
	a := &g.FirstFailure
	text := a.Status.String()
	switch {
	case a.Refusal != wire.Accepted:
		text = a.Refusal.Text(g.At.First, NodeName(tl.cl, g.At.Target))
	case a.Status == wire.ConnectionError:
		text = "the connection to a node was closed"
	case a.Status == wire.Timeout:
		text = "the tool timed out waiting for a reply"
	case a.Status == wire.IOError:
		text = "IOERR error or timeout reading to target instance"
	case a.Remote:
		text = fmt.Sprintf("ERR Target instance replied with error: %s", a.Status)
	}
	source, which := NodeName(tl.cl, g.At.Source), fmt.Sprintf("slot %d", g.At.First)
	switch {
	case g.At.Last < g.At.First:
		return fmt.Sprintf("%s: %s", source, text)
	case g.At.Last > g.At.First:
		which = fmt.Sprintf("slots %d-%d", g.At.First, g.At.Last)
	case g.At.Target == g.At.Source:
		return fmt.Sprintf("%s at %s: %s", which, source, text)
	}
	return fmt.Sprintf("%s from %s to %s: %s", which, source, NodeName(tl.cl, g.At.Target), text)
}

// slotsText describes a step in which a series of slots is opened, closed or emptied.
func (tl *timeline) slotsText(s *step) string {
	about := NodeName(tl.cl, s.first.About)
	switch s.first.Kind {
	case wire.EventSlotMigrating:
		return fmt.Sprintf("CLUSTER SETSLOT %s MIGRATING to %s", formatRanges(s.slots), about)
	case wire.EventSlotImporting:
		return fmt.Sprintf("CLUSTER SETSLOT %s IMPORTING from %s", formatRanges(s.slots), about)
	case wire.EventSlotStable:
		return fmt.Sprintf("slot %s is stable again", formatRanges(s.slots))
	}
	return fmt.Sprintf("migrated %s in %s to %s", english.Plural(int(s.keys), "key", ""),
		english.Plural(s.times, "slot", ""), about)
}

// migrationFailureFor explains why the migration started by the named event failed.
func (tl *timeline) migrationFailureFor(event string) string {
	for _, g := range tl.cl.Operator.Migrations() {
		if g.Event == event {
			return tl.migrationFailure(g)
		}
	}
	return ""
}
