package measurement

import (
	"hotslot/result"
	"hotslot/sim/meter"
	"hotslot/sim/wire"
)

// calls sums up the commands that a node executed, and its evictions.
func (m *Run) calls(i int) (all []result.Call) {
	add := func(name string, l *meter.CallUsage, keyed, unasked bool) {
		if l.Count == 0 {
			return
		}
		work := l.Work.Seconds() + float64(l.Written*m.cl.Config.Costs.WriteByte)/1e12
		call := result.Call{Command: name, Internal: unasked, Rate: float64(l.Count) / m.duration(),
			CPU: min(1, work/m.duration()), Longest: micros(l.Longest)}
		if keyed {
			call.LongestKey = m.longestFor(i, l)
		}
		all = append(all, call)
	}
	l := m.usage(i)
	for c := range l.Calls {
		add(wire.Command(c).String(), &l.Calls[c], wire.Command(c).Keyed(), false)
	}
	add("eviction", &l.Evictions, true, true)
	return all
}

// longestFor returns the key of a node's slowest call of a command if it stands out: the call took far longer than the
// mean call, or most calls were for the key. If all calls take equally long it may be the node's hottest key.
func (m *Run) longestFor(i int, l *meter.CallUsage) string {
	const far = 1.5
	calls, hot := float64(l.Count), &m.hot.onNode[i]
	switch {
	case l.Keys != 1:
	case l.Longest.Seconds()*calls > far*l.Work.Seconds(), float64(m.commands(l.Key)) > calls/2:
		return m.cl.Config.Keys.Name(l.Key)
	case float64(hot.commands) > m.commandsOf(i)-float64(calls/2): // whatever the others are for
		return m.cl.Config.Keys.Name(hot.key)
	}
	return ""
}
