package importer

import (
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"testing"

	"hotslot/internal/testutil/dumps"
)

func TestUnsupportedFormats(t *testing.T) {
	for file, want := range map[string]string{
		"check.txt":           "--cluster check .* redis-cli cluster nodes instead",
		"shards.txt":          "CLUSTER SHARDS .* redis-cli cluster nodes instead",
		"shards-raw.txt":      "CLUSTER SHARDS",
		"shards.json":         "CLUSTER SHARDS",
		"slots.txt":           "CLUSTER SLOTS .* redis-cli cluster nodes instead",
		"slots-raw.txt":       "CLUSTER SLOTS",
		"cloudwatch.json":     "CloudWatch .* simulate init",
		"grafana.csv":         "CSV export .* curl",
		"redis-benchmark.csv": "memtier_benchmark",
	} {
		_, err := importTexts(t, dumps.ReadFile(t, "testdata/unsupported/"+file))
		dumps.WantMatches(t, fmt.Sprint(file, ": ", err), want)
	}
	if d := draftOf(t, dumps.ReadFile(t, "testdata/unsupported/slots.txt"), dumps.TwoShards); d.Notes != nil {
		t.Errorf("with CLUSTER NODES, got the notes %q", d.Notes)
	}
}

// The query in the guide yields the same scenario as a query for all metrics.
func TestDocumentedQuery(t *testing.T) {
	guide := dumps.ReadFile(t, "../../../docs/guides/import.md")
	query := regexp.MustCompile("^(" + regexp.MustCompile(`__name__=~"(.*)"`).FindStringSubmatch(guide)[1] + ")$")
	type series struct {
		Metric map[string]string
		Values json.RawMessage
	}
	var response struct{ Data struct{ Result []series } }
	all := dumps.ReadFile(t, "testdata/real/prometheus-all-metrics.json.gz")
	if err := json.Unmarshal([]byte(all), &response); err != nil {
		t.Fatal(err)
	}
	response.Data.Result = slices.DeleteFunc(response.Data.Result, func(s series) bool {
		return !query.MatchString(s.Metric["__name__"])
	})
	selected, err := json.Marshal(response)
	if err != nil {
		t.Fatal(err)
	}
	got, want := draftOf(t, string(selected)), draftOf(t, all)
	if got.String() != want.String() {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
	dumps.WantMatches(t, got.DescribeMemory()+got.String(), `4,40\d keys; .* of maxmemory`, "value_size")
}

// INFO shows that keys have TTLs, but not which commands set them.
func TestMissingTTLsAreReported(t *testing.T) {
	for expires, want := range map[int]string{0: "!TTLs", 100: "!TTLs", 900: "most real keys have a TTL"} {
		info := "# Server\nredis_version:7.0.15\nuptime_in_seconds:100\ntotal_commands_processed:100000\n" +
			fmt.Sprintf("# Keyspace\ndb0:keys=1000,expires=%d,avg_ttl=298783\n", expires)
		details := ""
		for _, input := range draftOf(t, info).Inputs() {
			details += input.Input + ": " + input.Detail + "\n"
		}
		dumps.WantMatches(t, details, want)
	}
}
