package checker

// CheckSentinels exposes the Sentinel invariants, so that tests can evaluate them in the
// middle of a run.
func (c *Checker) CheckSentinels() string { return c.checkSentinels() }
