package main

import (
	"context"

	"hotslot/internal/run/experiment"
)

// simulate runs c in the simulator, and reads the outcome from the INFO of its nodes. See [outcome.addInfo] for reads.
func simulate(c *testCase, reads []command) (o outcome, err error) {
	s, err := c.load()
	if err != nil {
		return o, err
	}
	cl, err := experiment.Assemble(s, nil)
	if err != nil {
		return o, err
	}
	for i, n := range cl.Nodes {
		n.EnableCommandStats()
		if i < primaries {
			o.Replication -= parseInfo(n.InfoSections(0, "replication"))["master_repl_offset"]
		}
	}
	if err := cl.Run(context.Background()); err != nil {
		return o, err
	}
	for i, n := range cl.Nodes {
		fields := parseInfo(n.InfoSections(cl.Sched.Now(), "all"))
		o.addInfo(i, fields, reads)
		o.Request += fields["total_net_input_bytes"] - fields["total_net_repl_input_bytes"]
		o.Reply += fields["total_net_output_bytes"] - fields["total_net_repl_output_bytes"]
		if i < primaries {
			o.Memory += fields["used_memory_dataset"]
		}
	}
	return o, nil
}
