package wire

// A ProcessRange is a set of client processes with consecutive numbers.
type ProcessRange struct{ First, Count int }

// Contains reports whether a process is in r.
func (r ProcessRange) Contains(process int) bool {
	return r.First <= process && process < r.First+r.Count
}
