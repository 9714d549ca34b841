package validation

import (
	"fmt"
	"strings"
)

// Text formats the report as plain-text tables.
func (r *Report) Text() string {
	var b strings.Builder
	if len(r.Comparisons) > 0 {
		fmt.Fprintf(&b, "%-19s%-23s%6s%8s%11s%11s%8s%9s  %s\n", "CONFIGURATION", "PHASE", "REAL", "SIMUL.",
			"MEDIAN", "SIMUL.", "D", "P", "VERDICT")
	}
	last := ""
	for i := range r.Comparisons {
		c := &r.Comparisons[i]
		fmt.Fprintf(&b, "%-19s%-23s%6d%8d%11s%11s%8.3f%9.4f  %s\n",
			blankIfRepeated(c.Set, &last), c.Quantity, len(c.Measured),
			len(c.Simulated), formatValue(median(c.Measured), c.Unit),
			formatValue(median(c.Simulated), c.Unit), c.D, c.P,
			verdict(c.Rejected()))
	}
	if len(r.Checks) > 0 {
		fmt.Fprintf(&b, "\n%-30s%-34s%11s%11s%10s  %s\n", "CONFIGURATION", "QUANTITY", "MEASURED", "SIMUL.", "ERROR",
			"VERDICT")
	}
	for i := range r.Checks {
		c := &r.Checks[i]
		fmt.Fprintf(&b, "%-30s%-34s%11.2f%11.2f%10s  %s\n",
			blankIfRepeated(c.Set, &last), c.Quantity, c.Measured, c.Simulated,
			c.relativeError(), c.verdict())
	}
	all := len(r.Comparisons) + len(r.Checks)
	fmt.Fprintf(&b, "\n%d of %d agree. Two samples are considered different if P is below %g.\n",
		all-r.Rejected(), all, Significance)
	known := r.knownDifferences()
	for _, c := range known {
		fmt.Fprintf(&b, "Known difference in %s: %s.\n", c.Set, c.KnownCause)
	}
	if r.Rejected() > len(known) && r.Passed() {
		fmt.Fprintf(&b, "With %d comparisons, up to %d can differ by chance even if the simulator is correct.\n",
			len(r.Comparisons), r.MaxFalseRejections())
	}
	return b.String()
}

// verdict says whether the check passed. It shows the measured range, if there is one.
func (c *Check) verdict() string {
	if c.Low < c.High {
		return fmt.Sprintf("%s (measured %.2f to %.2f)", verdict(c.Rejected()), c.Low, c.High)
	}
	return verdict(c.Rejected())
}

// relativeError formats the error of the simulated value as a percentage, or returns "" if
// the measured value is 0.
func (c *Check) relativeError() string {
	if c.Measured == 0 {
		return ""
	}
	return fmt.Sprintf("%.1f%%", 100*(c.Simulated/c.Measured-1))
}

// blankIfRepeated returns name, or "" if it is the same as in the previous row.
func blankIfRepeated(name string, last *string) string {
	if name == *last {
		return ""
	}
	*last = name
	return name
}

func formatValue(x float64, unit string) string {
	return strings.TrimSpace(fmt.Sprintf("%.0f %s", x, unit))
}

func verdict(rejected bool) string {
	if rejected {
		return "differs"
	}
	return "agrees"
}
