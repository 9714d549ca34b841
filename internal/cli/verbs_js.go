package cli

// verbs returns those that a web page has a use for. It carries the code of them all.
func (m *Main) verbs() []*verb { return []*verb{m.runVerb(), m.traceVerb()} }
