package cli

import (
	"cmp"
	"slices"

	"github.com/spf13/cobra"

	"hotslot/internal/text"
	"hotslot/sim/slots"
)

func (m *Main) tagsCommand() *cobra.Command {
	template, primaries, perPrimary := "", 0, 1
	cmd := &cobra.Command{
		Use:   "tags",
		Short: "Find hash tags that map to each primary",
		Long: `Find hash tags that map to each primary, so that you can spread the copies or
shards of a hot key evenly. The numbers 0, 1, 2 and so on are substituted into the
template until every primary has enough tags. The same arguments always give the
same tags.`,
		Example:           `  simulate tags --template 'routing:v1:%d' --primaries 5 --per-primary 4`,
		Args:              argsBetween(0, 0),
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE:              func(*cobra.Command, []string) error { return m.tags(template, primaries, perPrimary) },
	}
	flags := flagSet{cmd}
	flags.add("template", "build tags from this `TEXT`, with %d in place of the number", storeIn(&template))
	flags.addPrimaries(&primaries)
	flags.add("per-primary", "find `N` tags for each primary (default 1)",
		parseInto(&perPrimary, intBetween(1, slots.Count)))
	flags.require("template")
	return cmd
}

func (m *Main) tags(template string, primaries, perPrimary int) error {
	tags, err := slots.Tags(template, slots.Even(primaries), primaries, perPrimary)
	if err != nil {
		return err
	}
	slices.SortStableFunc(tags, func(a, b slots.FoundTag) int { return cmp.Compare(a.Owner, b.Owner) })
	rows := [][]string{{"PRIMARY", "SLOT", "TAG"}}
	for _, t := range tags {
		rows = append(rows, []string{itoa(t.Owner), itoa(t.Slot), text.Key(t.Tag)})
	}
	return m.print(text.Columns(rows))
}
