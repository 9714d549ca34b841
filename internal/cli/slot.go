package cli

import (
	"strconv"

	"github.com/spf13/cobra"

	"hotslot/internal/text"
	"hotslot/sim/slots"
)

// maxPrimaries is the largest cluster size, the same as for scenarios.
const maxPrimaries = 1000

func (m *Main) slotCommand() *cobra.Command {
	var primaries int
	cmd := &cobra.Command{
		Use:   "slot KEY...",
		Short: "Show the hash slot of a key",
		Long: `Show each key's hash slot, its hash tag if it has one, and the primary that owns
the slot in a cluster created by "redis-cli --cluster create".`,
		Example: `  simulate slot page:view:count '{user:7}:cart' '{user:7}:orders'
  simulate slot --primaries 5 -- -key-that-starts-with-a-dash`,
		Args:              argsBetween(1, noLimit),
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE:              func(_ *cobra.Command, keys []string) error { return m.slot(keys, primaries) },
	}
	flagSet{cmd}.addPrimaries(&primaries)
	return cmd
}

func (f flagSet) addPrimaries(p *int) {
	*p = 3
	f.add("primaries", "assume a cluster with `N` primaries (default 3)", parseInto(p, intBetween(1, maxPrimaries)))
}

func (m *Main) slot(keys []string, primaries int) error {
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

func itoa[N ~uint16](n N) string { return strconv.Itoa(int(n)) }
