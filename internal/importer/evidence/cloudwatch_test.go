package evidence

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"
)

// cloudWatch returns a day of get-metric-data output, newest value first, with a
// 55-minute gap. Each shard has one replica, and the load is five times higher at
// noon.
func cloudWatch(label func(node, metric string) (id, label string)) string {
	type result struct {
		ID         string `json:"Id"`
		Label      string
		Timestamps []string
		Values     []float64
		StatusCode string
	}
	var all struct {
		MetricDataResults []result
		Messages          []string
	}
	for _, node := range []string{"shop-0001-001", "shop-0001-002", "shop-0002-001", "shop-0002-002"} {
		replica := strings.HasSuffix(node, "2")
		for _, metric := range []string{
			"EngineCPUUtilization", "GetTypeCmds", "SetTypeCmds", "GetTypeCmdsLatency", "IsMaster",
		} {
			r := result{StatusCode: "Complete"}
			r.ID, r.Label = label(node, metric)
			for step := 287; step >= 0; step-- {
				if step >= 50 && step < 61 {
					continue
				}
				rate := 1000.0
				if step/12 == 12 {
					rate = 5000
				}
				value := map[string]float64{
					"EngineCPUUtilization": rate / 250,
					"GetTypeCmds":          rate * 240,
					"SetTypeCmds":          rate * 60,
					"GetTypeCmdsLatency":   3,
					"IsMaster":             1,
				}[metric]
				if replica && metric != "SetTypeCmds" {
					value = 0
				}
				r.Timestamps = append(r.Timestamps,
					time.Unix(1797897600+300*int64(step), 0).UTC().Format("2006-01-02T15:04:05+00:00"))
				r.Values = append(r.Values, value)
			}
			all.MetricDataResults = append(all.MetricDataResults, r)
		}
	}
	text, _ := json.MarshalIndent(all, "", "    ")
	return string(text)
}

func TestCloudWatch(t *testing.T) {
	for form, label := range map[string]func(node, metric string) (string, string){
		"both in the label": func(node, metric string) (string, string) { return "m1", node + " " + metric },
		"the metric as id":  func(node, metric string) (string, string) { return strings.ToLower(metric) + "_1", node },
	} {
		e, err := importTexts(t, cloudWatch(label))
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, n := range e.Nodes {
			l := n.Load
			got = append(got, fmt.Sprintf("%s %v %.0f%% %.0f %.0f %.6g",
				n.Hostname, n.Replica, 100*l.CPU, l.Calls["get"].Calls, l.Calls["set"].Calls,
				l.Calls["get"].Mean()))
		}
		want := "shop-0001-001 false 20% 4000 1000 3, shop-0002-001 false 20% 4000 1000 3, " +
			"shop-0001-002 true 0% 0 0 0, shop-0002-002 true 0% 0 0 0"
		if strings.Join(got, ", ") != want {
			t.Errorf("%s: got %s\nwant %s", form, strings.Join(got, ", "), want)
		}
		hist := e.History()
		if hist == nil || len(hist.Rates) != 24 || hist.Rates[12] != 10000 || hist.Rates[4] != 2000 {
			t.Errorf("%s: the day is %+v", form, hist)
		}
	}
	_, err := importTexts(t, cloudWatch(func(node, _ string) (string, string) { return "m1", node }))
	if err == nil || !strings.Contains(err.Error(), "no series is named after a known metric") {
		t.Errorf("without metrics: %v", err)
	}
}

// Every variant describes one node at 20% CPU serving 1,000 reads per second.
func TestCloudWatchQueryVariants(t *testing.T) {
	const (
		both    = `"2026-12-01T00:05:00Z", "2026-12-01T00:00:00Z"`
		python  = `"2026-12-01 00:05:00+00:00", "2026-12-01 00:00:00+00:00"`
		earlier = `1796082900, 1.7960826E9`
	)
	series := func(label, times string, value int) string {
		return fmt.Sprintf(`{"Id": "m", "Label": %q, "Timestamps": [%s], "Values": [%d, %[3]d]}`, label, times, value)
	}
	cpu, reads := series("EngineCPUUtilization Average", both, 20), series("GetTypeCmds Sum", both, 300_000)
	for form, all := range map[string][]string{
		"two statistics": {cpu, reads},
		"the other two":  {series("EngineCPUUtilization Sum", both, 100), series("GetTypeCmds Average", both, 60_000)},
		"also extremes": {series("EngineCPUUtilization Maximum", both, 90), cpu, reads,
			series("GetTypeCmds Minimum", both, 1)},
		"two periods": {series("EngineCPUUtilization Average 300", both, 20),
			series("GetTypeCmds Sum 3600", "1796083200", 3_600_000)},
		"two pages": {cpu, reads, series("EngineCPUUtilization Average", earlier, 20),
			series("GetTypeCmds Sum", earlier, 300_000)},
		"from Python": {cpu, series("GetTypeCmds Sum", python, 300_000)},
		"all dimensions": {series("AWS/ElastiCache shop-001 0001 EngineCPUUtilization", both, 20),
			series("shop-001 GetTypeCmds", both, 300_000)},
	} {
		e, err := importTexts(t, `{"MetricDataResults": [`+strings.Join(all, ",")+"]}")
		if err != nil {
			t.Errorf("%s: %v", form, err)
			continue
		}
		l := e.Nodes[0].Load
		if got := fmt.Sprintf("%d %.2f %.0f", len(e.Nodes), l.CPU, l.Rate()); got != "1 0.20 1000" {
			t.Errorf("%s: nodes, CPU and rate are %s", form, got)
		}
	}
	_, err := importTexts(t, `{"MetricDataResults": [`+series("GetTypeCmds", `"noon"`, 1)+"]}")
	if err == nil || !strings.Contains(err.Error(), "0:1: CloudWatch: a time") {
		t.Errorf("without times: %v", err)
	}
}
