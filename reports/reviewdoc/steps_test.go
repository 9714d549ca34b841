package reviewdoc

import (
	"strings"
	"testing"

	"hotslot/reports/doc"
	"hotslot/result"
)

func TestSteps(t *testing.T) {
	state := func(shards int, nodeType string, daily float64) result.ClusterState {
		return result.ClusterState{Design: result.Design{
			Kind:         "cluster",
			Shards:       shards,
			Replicas:     1,
			NodeType:     nodeType,
			IOThreads:    1,
			MonthlyCost:  daily * 730 / 24,
			Zones:        3,
			PrimaryZones: []int{0, 1, 2, 0, 1, 2}[:shards],
		}}
	}
	sample := &result.ReshardingSample{BatchSize: 1, Slots: 90, Seconds: [2]float64{600, 1200},
		Check: &result.Check{Load: 1, P99: 2000, SLO: result.SLO{Verdict: result.Pass}}}
	for _, test := range []struct {
		name, provider string
		steps          []result.TransitionStep
		want, not      []string
	}{
		{"self-hosted", "", []result.TransitionStep{
			{Kind: result.ClientStep, Changes: []result.Change{{Action: "refresh"}}, After: state(3, "big", 60),
				Library: "lettuce", Options: []string{"enable()"}},
			{Kind: result.ReshardingStep, After: state(6, "big", 120),
				Resharding: &result.Resharding{Slots: 8192, Bytes: 9e9, Sample: sample}},
			{Kind: result.MachineStep, After: state(6, "small", 60)},
		}, []string{
			"For step 1, in lettuce: enable()", "--cluster-use-empty-masters --cluster-pipeline 1.",
			"9 GB, in an estimated 10 to 20 minutes", "Leave 2 primaries in each zone", "P99 is 2 ms",
			"Until the next step, the nodes cost $120 per day", "3. Now, change the nodes from big to small.",
			"the time for step 3,",
		}, []string{"no option", "ranges below"}},
		{"partly supported", "", []result.TransitionStep{
			{Kind: result.ClientStep, Changes: []result.Change{{Action: "refresh"}}, After: state(3, "big", 60),
				Library: "jedis", Options: []string{"enable()"}, Lacking: []string{"client.a"}},
		}, []string{"in jedis: enable()", "no option in jedis for client.a"}, nil},
		{"restore", "ElastiCache", []result.TransitionStep{
			{Kind: result.NewClusterStep, After: state(2, "big", 40), NeedsDowntime: true,
				Procedure:  "takes a restore",
				SlotRanges: []string{"0-99, 200", "100-199" + strings.Repeat(", 201", 20)}},
		}, []string{
			"On ElastiCache, this needs downtime: it takes a restore.", "0-99, 200", "and 11 more in review.json",
			"no estimate of the time for step 1", "Leave the zones with 1, 1 and 0 primaries",
		}, []string{"estimated", "redis-cli"}},
	} {
		t.Run(test.name, func(t *testing.T) {
			steps := &result.Transition{Start: state(3, "big", 60), Steps: test.steps}
			v := &review{result.Rounded(&result.Review{
				Provider: test.provider,
				Currency: "$",
				Phases:   []result.Phase{{Month: 1, Demand: result.Demand{Load: 1, Data: 1}}},
				Today:    new(result.Cell),
				Plans:    []result.Plan{{Stages: []result.Stage{{Steps: steps}}}},
				Chosen:   new(0),
			})}
			var out strings.Builder
			d := doc.Document{Blocks: v.stepsSection()}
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
		return result.ClusterState{Design: result.Design{Kind: kind, Shards: 1, Replicas: replicas}}
	}
	for _, test := range []struct {
		kind   result.StepKind
		before result.ClusterState
		want   string
	}{
		{result.ModeStep, state("standalone", 1), "Clients must ask the Sentinels"},
		{result.ReplicasStep, state("sentinel", 2), "SENTINEL RESET"},
	} {
		m := move{
			TransitionStep: &result.TransitionStep{Kind: test.kind, After: state("sentinel", 1)},
			before:         &test.before,
		}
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
	missed := &result.Check{Load: 1, SLO: result.SLO{Verdict: result.Fail}}
	r := &result.Resharding{Sample: &result.ReshardingSample{Check: missed}}
	for missesAnyway, want := range map[bool]string{false: "so reshard when traffic is low", true: "with or without"} {
		if got := whileResharding(r, missesAnyway)[0]; !strings.Contains(got, want) {
			t.Errorf("%q is missing from: %s", want, got)
		}
	}
}

func TestReshardingIsNotBlamedForAShortRun(t *testing.T) {
	doubt := result.Doubt{Root: result.TimeRoot, Effect: result.Voids, Message: "the run ends too early"}
	open := &result.Check{Load: 1, SLO: result.SLO{Verdict: result.Inconclusive, Doubts: result.Doubts{doubt}}}
	got := whileResharding(&result.Resharding{Sample: &result.ReshardingSample{Check: open}}, false)[0]
	if want := "We saw no miss at the peak load, but the run ends too early."; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
