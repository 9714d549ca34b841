package result

// IsPartial reports whether the search was stopped before it had finished.
func (c *Capacity) IsPartial() bool { return c.Partial }

// IsPartial reports whether the search was stopped before it had tried all mitigations.
func (a *Advice) IsPartial() bool { return a.Partial }

// IsPartial reports whether either side of the comparison is from an interrupted run.
func (c *Changes) IsPartial() bool { return c.Partial }

// IsPartial reports whether a planned run was not measured or not simulated.
func (b *Bench) IsPartial() bool { return b.Partial }

// IsPartial reports whether the review was stopped before all its stages had finished.
func (r *Review) IsPartial() bool { return r.Partial }
