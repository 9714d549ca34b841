package cli

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"

	"hotslot/sim/slots"
)

// primariesMax is how many primaries a scenario's cluster may have too.
const primariesMax = 1000

func (m *Main) slotVerb() *verb {
	primaries := 3
	return &verb{
		name: "slot", args: "KEY...", least: 1, most: unlimited, short: "Show the hash slot of a key",
		long: `Show the hash slot of each key, its hash tag if it has one, and the primary that
owns the slot in a cluster made by redis-cli --cluster create.`,
		example: `  simulate slot page:view:count '{user:7}:cart' '{user:7}:orders'
  simulate slot --primaries 5 -- -key-that-begins-with-a-dash`,
		options: []*option{primariesOption(&primaries)},
		run:     func(_ context.Context, keys []string) error { return m.slot(keys, primaries) },
	}
}

func primariesOption(to *int) *option {
	return &option{name: "primaries", value: "N", help: "primaries in the cluster (default 3)",
		set: parsed(to, number(1, primariesMax))}
}

func (m *Main) slot(keys []string, primaries int) error {
	owners := slots.Even(primaries)
	rows := [][]string{{"KEY", "SLOT", "TAG", "PRIMARY"}}
	for _, key := range keys {
		slot, shown := slots.Of(key), "-"
		if tag, ok := slots.Tag(key); ok {
			shown = printable(tag)
		}
		rows = append(rows, []string{printable(key), decimalOf(slot), shown, decimalOf(owners[slot])})
	}
	return m.print(table(rows))
}

func (m *Main) tagsVerb() *verb {
	template, primaries, perPrimary := "", 3, 1
	return &verb{
		name: "tags", short: "Find hash tags for each primary",
		long: `Find hash tags for each primary, to place copies or shards of a hot key: numbers
from 0 up are put into the template until every primary has enough tags. The same
arguments find the same tags everywhere.`,
		example: `  simulate tags --template 'routing:v1:%d' --primaries 5 --per-primary 4`,
		options: []*option{
			{name: "template", value: "TEXT", must: true, help: "text of the tags, with %d for the number", set: word(&template)},
			primariesOption(&primaries),
			{name: "per-primary", value: "N", help: "tags for each primary (default 1)",
				set: parsed(&perPrimary, number(1, slots.Count))},
		},
		run: func(context.Context, []string) error { return m.tags(template, primaries, perPrimary) },
	}
}

func (m *Main) tags(template string, primaries, perPrimary int) error {
	tags, tried, err := slots.Tags(template, slots.Even(primaries), primaries, perPrimary)
	if err != nil {
		return err
	}
	slices.SortStableFunc(tags, func(a, b slots.Found) int { return cmp.Compare(a.Owner, b.Owner) })
	rows := [][]string{{"PRIMARY", "SLOT", "TAG"}}
	for _, t := range tags {
		rows = append(rows, []string{decimalOf(t.Owner), decimalOf(t.Slot), printable(t.Tag)})
	}
	return m.print(fmt.Sprintf("%s\n%s tried, %d thrown away\n", table(rows),
		plural(tried, "number", "numbers"), tried-len(tags)))
}

func decimalOf[N ~uint16](n N) string { return strconv.Itoa(int(n)) }
