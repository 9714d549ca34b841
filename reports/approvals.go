package reports

import (
	"fmt"
	"slices"
	"strings"

	"hotslot/internal/text"
	"hotslot/reports/doc"
	"hotslot/result"
)

// linesToCommit returns the approvals and the declarations that the later scenario lacks, ready to paste.
// A warning gets its line only if warnings fail, or if the scenario has tried to accept it.
func linesToCommit(c *result.Changes) (blocks []doc.Block) {
	missesLimit := c.MissesLimit()
	if c.FailuresSkipped && missesLimit { // A line would also accept what those tests have yet to show.
		return []doc.Block{{Paragraph: doc.Line{Text: "A missed limit cannot be accepted. Meet it, or change it."}}}
	}
	var instructions []string
	lines := map[string][]string{} // by instruction
	add := func(instruction, code string) {
		if lines[instruction] == nil {
			instructions = append(instructions, instruction)
		}
		if !slices.Contains(lines[instruction], code) {
			lines[instruction] = append(lines[instruction], code)
		}
	}
	todo, file := "add", c.After.File
	isInconclusive := func(s result.StrategyChanges) bool { return len(s.MissesWith(result.StatusInconclusive)) > 0 }
	if missesLimit {
		todo = "meet or change the limit that is missed, and add"
	} else if slices.ContainsFunc(c.Strategies, isInconclusive) {
		todo = "resolve what is inconclusive, which no line can accept, and add"
	}
	const replace = " If the change is intended, replace the line with:"
	failures, atStartup := 0, 0
	for _, s := range c.Strategies {
		for _, t := range s.Traffic {
			if t.Kind == result.TestLength && t.Level == result.ChangeWarns {
				add("If the test makes this many requests, set in [workload."+t.Workload+"]:",
					fmt.Sprintf("requests = %.0f", t.After))
			}
			if t.Level == result.ChangeFails {
				failures++
			}
			if t.Level == result.ChangeFails && t.Startup != "" {
				atStartup++
				add("If this is sent only at start-up, declare that in [workload."+t.Workload+"]:", t.Startup)
			}
		}
	}
	isFutile := missesLimit && atStartup > 0 && atStartup == failures // An accept line would leave the limit missed.
	for _, a := range c.Approvals {
		switch isNeeded := !a.IsWarning || c.WarningsFail; {
		case a.State == result.ApprovalMissing && isNeeded && !isFutile:
			add("If this is intended, "+todo+" to the top of "+file+":", a.Line)
		case a.State == result.ApprovalStale && isNeeded:
			add("An accept line in "+file+" is left from an earlier change, so it does not cover this one."+replace,
				a.Line)
		case a.State == result.ApprovalBadUnit:
			add("An accept line in "+file+" needs a size with the right unit."+replace, a.Line)
		case a.State == result.ApprovalExceeded:
			add("This exceeds what "+file+" accepts."+replace, a.Line)
		}
	}
	for _, s := range c.Strategies {
		for _, t := range s.Traffic {
			if t.Kind == result.Undeclared && t.Level == result.ChangeWarns {
				add("Check these assumed sizes, and add them to [workload."+t.Workload+"]:", t.Subject)
			}
		}
	}
	for _, instruction := range instructions {
		blocks = append(blocks, doc.Block{Paragraph: doc.Line{Text: instruction},
			Code: strings.Join(lines[instruction], "\n") + "\n", Language: "toml"})
	}
	return blocks
}

// acceptedNote returns one line that lists the accepted changes, or nil if there are none.
func acceptedNote(approvals []result.Approval) []doc.Line {
	var changes []string
	for _, a := range approvals {
		if a.State == result.ApprovalGiven {
			changes = append(changes, describeApproval(a))
		}
	}
	if changes == nil {
		return nil
	}
	lead := text.Plural(len(changes), "accepted change")
	return []doc.Line{line("ACCEPTED", lead+": "+text.List(changes)+".")}
}

// describeApproval returns the name of an accepted change, with its size unless that only repeats the name.
func describeApproval(a result.Approval) string {
	if strings.HasPrefix(a.Name, a.Size+" ") {
		return text.Key(a.Name)
	}
	return text.Key(a.Name) + " (" + a.Size + ")"
}

// approvalNotes says which accept lines have an effect, and which have none.
func approvalNotes(c *result.Changes) []doc.Line {
	var lines []doc.Line
	if c.Status() <= result.StatusWarned { // Otherwise the first line lists them all.
		hasOwnNote := func(a result.Approval) bool { return a.IsListed }
		lines = acceptedNote(slices.DeleteFunc(slices.Clone(c.Approvals), hasOwnNote))
	}
	for _, name := range c.UnusedApprovals {
		lines = append(lines, line("NOTE", "the accept line for "+text.Key(name)+" matches no change."))
	}
	if n := len(c.OldApprovals); n > 0 {
		lines = append(lines, line("NOTE", text.Plural(n, "accept line")+" from earlier changes can be deleted."))
	}
	return lines
}
