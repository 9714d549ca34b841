package reviewdoc

import (
	"strings"
	"testing"

	"hotslot/reports/doc"
	"hotslot/result"
)

func TestSteps(t *testing.T) {
	state := func(shards int, nodeType string, memory float64) result.ClusterState {
		return result.ClusterState{Kind: "cluster", Shards: shards, Replicas: 1, NodeType: nodeType,
			Use: map[result.NodeResource]float64{result.MemoryResource: memory}}
	}
	sample := &result.ReshardingSample{BatchSize: 1, Slots: 90, Seconds: [2]float64{600, 1200},
		Check: &result.Check{Load: 1, P99: 2000, SLO: result.SLO{Verdict: result.Pass}}}
	for _, test := range []struct {
		name, provider string
		steps          []result.TransitionStep
		want, not      []string
	}{
		{"self-hosted", "", []result.TransitionStep{
			{Kind: result.ClientStep, Changes: []result.Change{{Action: "refresh"}}, After: state(3, "big", 0.6),
				Library: "lettuce", Options: []string{"enable()"}},
			{Kind: result.ReshardingStep, After: state(6, "big", 0.3),
				Resharding: &result.Resharding{Slots: 8192, Bytes: 9e9, Sample: sample}},
			{Kind: result.MachineStep, After: state(6, "small", 0.6)},
		}, []string{
			"For step 1, in lettuce: enable()", "--cluster-use-empty-masters --cluster-pipeline 1.",
			"9 GB move, in an estimated 10 to 20 minutes", "memory goes from 60% to 30%", "P99 is 2 ms (today 1 ms)",
			"3. Change the nodes from big to small (memory then at 60%).", "the time for step 3,",
		}, []string{"no option", "ranges below"}},
		{"partly supported", "", []result.TransitionStep{
			{Kind: result.ClientStep, Changes: []result.Change{{Action: "refresh"}}, After: state(3, "big", 0.6),
				Library: "jedis", Options: []string{"enable()"}, Lacking: []string{"client.a"}},
		}, []string{"in jedis: enable()", "(jedis has no option for client.a)"}, nil},
		{"restore", "ElastiCache", []result.TransitionStep{
			{Kind: result.NewClusterStep, After: state(2, "big", 0.9), NeedsDowntime: true,
				Procedure:  "takes a restore",
				SlotRanges: []string{"0-99, 200", "100-199" + strings.Repeat(", 201", 20)}},
		}, []string{
			"On ElastiCache, this needs downtime: it takes a restore.", "0-99, 200", "and 11 more in review.json",
			"no model of how ElastiCache carries out step 1",
		}, []string{"estimated", "redis-cli"}},
	} {
		t.Run(test.name, func(t *testing.T) {
			v := &review{Review: result.Rounded(&result.Review{
				Today:      result.Option{Checks: result.Checks{{P99: 1000}}},
				Transition: &result.Transition{Provider: test.provider, Start: state(3, "big", 0.6), Steps: test.steps},
			})}
			var out strings.Builder
			d := doc.Document{Blocks: append(v.transitionSection(), v.transitionLines())}
			if err := d.WriteText(&out, 1000, false); err != nil {
				t.Fatal(err)
			}
			got := strings.Join(strings.Fields(out.String()), " ")
			for _, want := range test.want {
				if !strings.Contains(got, want) {
					t.Errorf("%q is missing from: %s", want, got)
				}
			}
			for _, not := range test.not {
				if strings.Contains(got, not) {
					t.Errorf("%q is in: %s", not, got)
				}
			}
		})
	}
}

// A managed service does not expose Sentinels, so its steps must not mention them.
func TestSentinelsInSteps(t *testing.T) {
	state := func(kind string, replicas int) result.ClusterState {
		return result.ClusterState{Kind: kind, Shards: 1, Replicas: replicas}
	}
	for _, test := range []struct {
		kind   result.StepKind
		before result.ClusterState
		want   string
	}{
		{result.ModeStep, state("standalone", 1), "Clients must ask the Sentinels"},
		{result.ReplicasStep, state("sentinel", 2), "SENTINEL RESET"},
	} {
		m := move{&result.TransitionStep{Kind: test.kind, After: state("sentinel", 1)}, &test.before, ""}
		if got := m.instructions(); !strings.Contains(got, test.want) {
			t.Errorf("%q is missing from: %s", test.want, got)
		}
		m.provider = "ElastiCache"
		if got := m.action() + m.instructions(); strings.Contains(strings.ToLower(got), "sentinel") {
			t.Errorf("on a managed service: %s", got)
		}
	}
}

func TestReshardingIsNotBlamedForAnExistingMiss(t *testing.T) {
	missed := option(3, 0.5, 9000).Checks[0]
	missed.Load = 1
	r := &result.Resharding{Sample: &result.ReshardingSample{Check: missed}}
	for p99, want := range map[float64]string{800: "so reshard when traffic is low", 9000: "with or without"} {
		v := example()
		v.Today = option(3, 0.5, p99)
		if got := v.whileResharding(r); !strings.Contains(got, want) {
			t.Errorf("%q is missing from: %s", want, got)
		}
	}
}
