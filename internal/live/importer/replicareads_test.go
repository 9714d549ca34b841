package importer

import (
	"fmt"
	"math"
	"testing"

	"hotslot/internal/testutil/dumps"
)

// The first shard serves 6,000 GETs per second and the second 2,000, wherever clients send them.
func TestReplicaReadsStayInTheirShard(t *testing.T) {
	var commands []string
	for i := range 1000 {
		commands = append(commands, `"GET" "views"`, `"GET" "views"`, fmt.Sprintf(`"GET" "product:%d"`, i))
	}
	topology := dumps.Member("1", "", "0-8191") + dumps.Member("2", "", "8192-16383") +
		dumps.Member("3", "1", "") + dumps.Member("4", "2", "")
	for _, tt := range []struct {
		name      string
		gets      [4]int // by node, in ten seconds
		recording string
		want      Basis
	}{
		{"recorded primary", [4]int{30_000, 10_000, 30_000, 10_000}, dumps.MonitorOutput("1", commands...), Estimated},
		{"no recording", [4]int{30_000, 10_000, 30_000, 10_000}, "", Unknown},
		{"only replicas", [4]int{0, 0, 60_000, 20_000}, "", Unknown},
	} {
		t.Run(tt.name, func(t *testing.T) {
			texts := []string{topology + tt.recording}
			for i, gets := range tt.gets {
				texts = append(texts, dumps.InfoPair(fmt.Sprint(i+1), gets))
			}
			e, err := importTexts(t, texts...)
			if err != nil {
				t.Fatal(err)
			}
			d := NewDraft(e, Options{})
			for i, want := range []float64{6000, 2000} {
				got := sumOf(d.Workloads, func(w Workload) float64 { return w.Rate() * w.ShareOf(d.Primaries()[i]) })
				if math.Abs(got-want) > 20 {
					t.Errorf("shard %d gets %.0f ops/s, want %.0f", i, got, want)
				}
			}
			if a := d.AssessKeys(); a.Basis != tt.want || a.Remedy != collectReplicas {
				t.Errorf("got %+v, want %v keys and a request to record the replicas", a, tt.want)
			}
		})
	}
}
