package reports

import (
	"bufio"
	"encoding/json"
	"io"
	"strconv"

	"hotslot/result"
)

// Events writes the events in results as JSON Lines. Each object has the keys seed,
// strategy, t_us, node, kind and peer, followed by reason and event if they are set,
// and by any numeric fields of that kind of event. If there is more than one result,
// each object starts with a file key.
func Events(w io.Writer, results ...*result.Result) error {
	b := bufio.NewWriter(w)
	for _, r := range results {
		for i := range r.Events {
			file := ""
			if len(results) > 1 {
				file = r.Scenario.File
			}
			writeLine(b, file, &r.Events[i])
		}
	}
	return b.Flush()
}

// writeLine writes one event. Write errors are reported when b is flushed.
func writeLine(b *bufio.Writer, file string, l *result.RunEvent) {
	separator := byte('{')
	field := func(key string, value []byte) {
		b.WriteByte(separator)
		separator = ','
		b.WriteString(strconv.Quote(key) + ":")
		b.Write(value)
	}
	text := func(key, value string) {
		quoted, _ := json.Marshal(value) // encoding a string cannot fail
		field(key, result.EscapeJSON(quoted))
	}
	if file != "" {
		text("file", file)
	}
	field("seed", strconv.AppendUint(nil, l.Seed, 10))
	text("strategy", l.Strategy)
	field("t_us", strconv.AppendInt(nil, l.Micros, 10))
	text("node", l.Node)
	text("kind", l.Kind)
	text("peer", l.Peer)
	if l.Reason != "" {
		text("reason", l.Reason)
	}
	if l.Event != "" {
		text("event", l.Event)
	}
	for _, n := range l.Numbers {
		field(n.Name, strconv.AppendInt(nil, n.Value, 10))
	}
	b.WriteString("}\n")
}
