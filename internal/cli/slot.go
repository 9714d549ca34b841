package cli

import (
	"cmp"
	"errors"
	"slices"
	"strconv"

	"github.com/spf13/cobra"

	"hotslot/internal/text"
	"hotslot/sim/slots"
)

// maxPrimaries is the largest cluster size, the same as for scenarios.
const maxPrimaries = 1000

func (m *Main) slotCommand() *cobra.Command {
	template, primaries, perPrimary := "", 3, 1
	cmd := &cobra.Command{
		Use:   "slot KEY...",
		Short: "Show the hash slot of a key, or find hash tags for each primary",
		Long: `Show each key's hash slot, its hash tag if it has one, and the primary that owns
the slot in a cluster created by "redis-cli --cluster create".

With --tags instead of keys, find hash tags that map to each primary, so that you
can spread the copies or shards of a hot key evenly. The numbers 0, 1, 2 and so on
are substituted into the template until every primary has enough tags. The same
arguments always give the same tags.`,
		Example: `  simulate slot page:view:count '{user:7}:cart' '{user:7}:orders'
  simulate slot --primaries 5 -- -key-that-starts-with-a-dash
  simulate slot --tags 'routing:v1:%d' --primaries 5 --per-primary 4`,
		ValidArgsFunction: cobra.NoFileCompletions,
	}
	flags := flagSet{cmd}
	flags.add("primaries", "assume a cluster with `N` primaries (default 3)",
		parseInto(&primaries, intBetween(1, maxPrimaries)))
	flags.add("tags", "find hash tags that match `TEMPLATE`, which has %d in place of a number", storeIn(&template))
	flags.add("per-primary", "with --tags, find `N` tags for each primary (default 1)",
		parseInto(&perPrimary, intBetween(1, slots.Count)))
	cmd.Args = func(cmd *cobra.Command, keys []string) error {
		switch {
		case flags.has("tags") && len(keys) > 0:
			return errors.New("give either keys or --tags, not both")
		case flags.has("tags"):
			return nil
		case flags.has("per-primary"):
			return errors.New("--per-primary requires --tags, as in --tags 'routing:%d'")
		}
		return argsBetween(1, noLimit)(cmd, keys)
	}
	cmd.RunE = func(_ *cobra.Command, keys []string) error {
		if flags.has("tags") {
			return m.printTags(template, primaries, perPrimary)
		}
		return m.printSlots(keys, primaries)
	}
	return cmd
}

func (m *Main) printSlots(keys []string, primaries int) error {
	owners := slots.Even(primaries)
	rows := [][]string{{"KEY", "SLOT", "TAG", "PRIMARY"}}
	for _, key := range keys {
		slot, shown := slots.Of(m.reveal(key)), "-"
		if tag, ok := slots.Tag(key); ok {
			shown = text.Key(tag)
		}
		rows = append(rows, []string{text.Key(key), itoa(slot), shown, itoa(owners[slot])})
	}
	return m.print(text.Columns(rows))
}

func (m *Main) printTags(template string, primaries, perPrimary int) error {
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

func itoa[N ~uint16](n N) string { return strconv.Itoa(int(n)) }
