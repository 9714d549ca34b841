package reports

import (
	"math"
	"slices"
	"testing"

	"hotslot/result"
)

func TestChooseView(t *testing.T) {
	const overloaded, minor = result.Failing, result.Minor
	for _, test := range []struct {
		name     string
		severity result.Severity
		cause    result.Area
		fault    *result.Fault
		want     result.Area
	}{
		{"no problem", minor, "", nil, ""},
		{"hot key", overloaded, result.MainThread, nil, result.MainThread},
		{"throttling within the SLO", minor, result.HostCPU, nil, result.HostCPU},
		{"survived fault", minor, "", &result.Fault{}, result.Topology},
		{"overload and a harmless fault", overloaded, result.MainThread, &result.Fault{}, result.MainThread},
		{"overload after a failover", overloaded, result.MainThread, &result.Fault{Failovers: 4}, result.Topology},
	} {
		s := &result.Strategy{
			Accounting: result.Accounting{Fault: test.fault},
		}
		if test.cause != "" {
			s.Diagnostics = []result.Diagnostic{{Area: test.cause, Severity: test.severity}}
		}
		if got := chooseView(s); got != test.want {
			t.Errorf("%s: view = %q, want %q", test.name, got, test.want)
		}
	}
}

func TestResourceChartsLeadWithTheBlamedNode(t *testing.T) {
	unknown := result.Number(math.NaN())
	s := &result.Strategy{
		Nodes: []result.Node{{ID: "a"}, {ID: "b"}, {ID: "c"}, {ID: "d"}},
		Diagnostics: []result.Diagnostic{
			{Area: result.Network, Severity: result.Failing, Subjects: []result.Ref{{Kind: result.NodeRef, Name: "b"}}},
		},
		Playback: &result.Playback{Resources: []result.Resource{
			{Kind: result.ResourceOutbound, Limit: 10, Values: [][]result.Number{{1}, {1}, {1}, {1}}},
			{Kind: result.ResourceInbound, Limit: 10, Values: [][]result.Number{{3}, {2}, {5}, {unknown, 9}}},
		}},
	}
	charts := resourceCharts(s)
	if len(charts) != 1 || charts[0].Title != "Inbound traffic" || charts[0].Omitted != 1 {
		t.Fatalf("charts = %+v, want one of inbound traffic that omits a node", charts)
	}
	var names []string
	for _, l := range charts[0].Lines {
		names = append(names, l.Name)
	}
	if want := []string{"b", "d", "c"}; !slices.Equal(names, want) {
		t.Errorf("lines = %v, want %v", names, want)
	}
}
