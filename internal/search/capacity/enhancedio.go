package capacity

import (
	"context"
	"fmt"

	"hotslot/internal/patch"
	"hotslot/internal/run/lab"
	"hotslot/internal/scenario"
	"hotslot/internal/scenario/catalog"
	"hotslot/internal/text"
	"hotslot/result"
)

// SetIOSpeedup returns the patch that sets node.costs.io_speedup.
func SetIOSpeedup(speedup float64) patch.Patch {
	return patch.Set("node.costs.io_speedup", text.Round(speedup, 4))
}

// EnhancedIO returns what the catalog assumes about the enhanced I/O of a node. Its Worse describes
// node.IOSpeedup.Low. It returns nil if the gain is not an estimate.
func EnhancedIO(node *scenario.Node) *result.Assumption {
	io := node.IOSpeedup
	if node.Hardware == nil || io.Basis == catalog.Specified {
		return nil
	}
	gets := io.Gets(node.Costs)
	return &result.Assumption{
		Name: "Enhanced I/O",
		Value: fmt.Sprintf(
			"%s small GETs per second and node (range: %s)",
			text.Compact.Number(gets.Typical),
			gets.Range(),
		),
		Basis:  result.Published,
		Source: "estimated from " + io.Source.Title,
		URL:    io.Source.URL,
		Worse:  "enhanced I/O at the low end of its range",
	}
}

// checkEnhancedIO repeats the run at the answer c with the least gain from enhanced I/O, if that gain is an estimate.
func (o *Options) checkEnhancedIO(
	ctx context.Context, s *Searcher, strategy *scenario.Strategy, c *result.StrategyCapacity,
) (err error) {
	node := &strategy.Settings.Node
	q := o.query(strategy)
	switch {
	case o.Vary == "" && c.Factor[0] > 0:
		q.Load = float64(c.Factor[0])
	case o.Vary != "" && c.RequiredValue > 0:
		q = Range{Path: o.Vary}.at(q, c.RequiredValue)
	default:
		return nil
	}
	if c.EnhancedIO = EnhancedIO(node); c.EnhancedIO != nil {
		q.Patch = q.Patch.Merge(SetIOSpeedup(node.IOSpeedup.Low))
		c.EnhancedIO.Check, err = s.CheckNormal(ctx, q)
	}
	return lab.UnlessTooLarge(err)
}
