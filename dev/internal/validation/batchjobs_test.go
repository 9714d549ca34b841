package validation

import (
	"fmt"
	"math"
	"slices"
	"testing"

	hotslot "hotslot/internal/run/experiment"
	"hotslot/internal/scenario"
	"hotslot/internal/testutil/published"
	"hotslot/internal/testutil/tier"
	"hotslot/result"
)

// A batchJob writes to one node as fast as it can, while 1,000 GETs per second are timed.
type batchJob struct {
	server                                   string
	workers, pipeline, keysPerCommand, bytes float64
}

// run simulates the job on a core of the given speed. The first workload of the result has the GETs.
func (j batchJob) run(t *testing.T, speed float64, duration string) *result.Strategy {
	t.Helper()
	command := "set"
	if j.keysPerCommand > 1 {
		command = "mset"
	}
	text := fmt.Sprintf(`
duration = %q
warmup = "0s"
cluster = { primaries = 1, version = %q }
node.costs.speed = %f
network.latency = "25us"
workload.gets = { kind = "keys", keys = "miss", value_size = "1B", rate = "1k/s" }
workload.job = { kind = "burst", keys = "{j}:%%06d", count = 4000, size = 10_000_000, every = "1h",
	command = %q, workers = %v, pipeline = %v, keys_per_command = %v, value_size = %v }
`, duration, j.server, speed, command, j.workers, j.pipeline, j.keysPerCommand, j.bytes)
	s, err := scenario.Parse("job.toml", []byte(text), scenario.Options{})
	if err != nil {
		t.Fatal(err)
	}
	r, err := hotslot.Run(t.Context(), s, hotslot.Options{})
	if err != nil {
		t.Fatal(err)
	}
	return &r.Strategies[0]
}

// The expected numbers are from total_reads_processed on Redis 7.0.15.
func TestReadsPerMSET(t *testing.T) {
	for job, want := range map[batchJob]float64{
		{"redis-7.0", 8, 1, 100, 100}:  1.01,
		{"redis-7.0", 8, 1, 1000, 100}: 6.91,
		{"redis-7.0", 1, 1, 4000, 100}: 25.21,
		{"redis-7.0", 4, 1, 500, 1000}: 27.24,
	} {
		s := job.run(t, 1, "200ms")
		got := (s.Nodes[0].SocketReads - s.Workloads[0].Throughput) / s.Workloads[1].Throughput
		if math.Abs(got/want-1) > 0.1 {
			t.Errorf("%+v: %.2f reads per command, want %v", job, got, want)
		}
	}
}

// Each row of batch_jobs.csv has the medians of five real runs of 1.5 s. Its calibrated_keys_per_s is what the
// simulator predicted after bench had calibrated it on random GETs and SETs, before that series.
// In the sample, every simulated value is within a factor of 2 of the real one, except for the known misses.
func TestPublishedBatchJobs(t *testing.T) {
	tier.Slow(t)
	data, err := Shipped().table("batch_jobs.csv")
	if err != nil {
		t.Fatal(err)
	}
	jobOf := func(row int) batchJob {
		return batchJob{data.text(row, "server"), data.number(row, "workers"), data.number(row, "pipeline"),
			data.number(row, "keys_per_command"), data.number(row, "bytes")}
	}
	const jobsPerSeries, referenceJob = 11, 4 // 8 workers with pipelines of 1,000
	atSpeedOne := jobOf(referenceJob).run(t, 1, "500ms").Workloads[1].Work
	rows, sample := make([]int, len(data.rows)), []int{0, 8, 14, 18, 32}
	for i := range rows {
		rows[i] = i
	}
	knownMisses := []string{
		"row 0 from calibrated_keys_per_s: keys_per_s",
		"row 8 from calibrated_keys_per_s: keys_per_s",
		"row 8 from calibrated_keys_per_s: p50_us",
		"row 0 from keys_per_s: p99_us",
		"row 8 from keys_per_s: p99_us",
	}
	for label, column := range map[string]string{
		"As calibrated by `bench`": "calibrated_keys_per_s",
		"Fitted to one real job":   "keys_per_s",
	} {
		near := map[string]int{}
		for _, row := range tier.Corpus(t, sample, rows) {
			speed := data.number(row-row%jobsPerSeries+referenceJob, column) / atSpeedOne
			s := jobOf(row).run(t, speed, "1500ms")
			gets := s.Workloads[0].Latency
			for measured, simulated := range map[string]float64{
				"keys_per_s": s.Workloads[1].Work, "p50_us": gets.P50, "p99_us": gets.P99.Mean,
			} {
				factor := simulated / data.number(row, measured)
				isNear := factor >= 0.5 && factor <= 2
				if isNear {
					near[measured]++
				}
				name := fmt.Sprintf("row %d from %s: %s", row, column, measured)
				if slices.Contains(sample, row) && isNear == slices.Contains(knownMisses, name) {
					t.Errorf("%s is %.2f times the real value, which does not agree with knownMisses", name, factor)
				}
				t.Logf("%s: %v: %s is %.2f times the real value", label, jobOf(row), measured, factor)
			}
		}
		if !tier.IsFull() {
			continue
		}
		published.Check(t, resultsPage,
			fmt.Sprintf("| %s | %d | %d | %d |", label, near["p99_us"], near["p50_us"], near["keys_per_s"]))
		if column == "keys_per_s" {
			published.Check(t, trustPage, fmt.Sprintf("fitted to one job | %d | %d |", near["p99_us"], len(data.rows)))
		}
	}
	if data.err != nil {
		t.Fatal(data.err)
	}
}
