package reports

import (
	"fmt"

	"hotslot/internal/text"
	"hotslot/result"
)

// DescribeCulprit returns a clause that names what accounts for a large part of the busiest node's use of r, such as
// "the key product:0 is 50% of the traffic of primary 2". It returns "" if nothing stands out, if the run does not
// limit the memory or bandwidth that r asks about, or if c was decoded from JSON.
func DescribeCulprit(c *result.Check, r result.NodeResource) string {
	return describeCulprit(c.Strategy, c.Strategy.Culprit(r))
}

var useNouns = map[result.NodeResource]string{
	result.CPUResource:       "busy time",
	result.MemoryResource:    "data",
	result.BandwidthResource: "traffic",
}

// DescribeCeiling returns a clause such as "the hash tag {acme} is 66% of the busy time of its shard".
func DescribeCeiling(c *result.Culprit) string {
	return fmt.Sprintf("%s is %s of the %s of its shard", c.Name(), text.Percent(c.Share), useNouns[c.Resource])
}

func describeCulprit(s *result.Strategy, c *result.Culprit) string {
	if c == nil {
		return ""
	}
	return fmt.Sprintf("%s is %s of the %s of %s",
		c.Name(), text.Percent(c.Share), useNouns[c.Resource], s.Label(c.Node))
}
