package integration

import (
	"encoding/csv"
	"fmt"
	"math"
	"os"
	"strconv"
	"strings"
	"testing"

	"gonum.org/v1/gonum/stat"

	"hotslot/internal/scenario/catalog"
	"hotslot/internal/testutil/tier"
	"hotslot/result"
)

// costMeasurements returns the rows of a CSV file in package cost, without the header.
func costMeasurements(t *testing.T, name string) [][]string {
	t.Helper()
	data, err := os.ReadFile("../../../sim/cost/testdata/" + name)
	if err != nil {
		t.Fatal(err)
	}
	r := csv.NewReader(strings.NewReader(string(data)))
	r.Comment = '#'
	rows, err := r.ReadAll()
	if err != nil || len(rows) < 2 {
		t.Fatalf("%s: read %d rows, err = %v", name, len(rows), err)
	}
	return rows[1:]
}

func costNumber(t *testing.T, s string) float64 {
	t.Helper()
	x, err := strconv.ParseFloat(s, 64)
	if err != nil {
		t.Fatal(err)
	}
	return x
}

// runOneShard simulates one primary with the given settings and one workload.
func runOneShard(t *testing.T, settings, workload string) *result.Strategy {
	t.Helper()
	text := fmt.Sprintf("title = 'x'\nseeds = 1\nwarmup = '10ms'\ncluster.primaries = 1\n%s\n"+
		"[workload.w]\nkind = 'keys'\nkeys = 'key:%%d'\n%s\n", settings, workload)
	return &run(t, parse(t, text), Options{}).Strategies[0]
}

// cpuPerOp returns the microseconds of main-thread time that a node spent per operation.
func cpuPerOp(s *result.Strategy, node int) float64 {
	return 1e6 * s.Nodes[node].Utilization / s.Throughput.Mean
}

func wantWithin(t *testing.T, name string, got, want, tolerance float64) {
	t.Helper()
	t.Logf("%s: got %.4g, want %.4g (%+.0f%%)", name, got, want, 100*(got/want-1))
	if !(math.Abs(got/want-1) <= tolerance) {
		t.Errorf("%s differs by more than %.0f%%", name, 100*tolerance)
	}
}

// On the machine that was measured, a lone GET took twice as long as in the profile and a
// pipelined one took the same. The test therefore compares ratios for lone requests and
// differences for pipelines.
func TestTLSCostOfGET(t *testing.T) {
	plain := map[string]float64{}
	for _, row := range costMeasurements(t, "tls.csv") {
		server, name, bytes, pipeline, us := row[0], row[1], row[2], row[3], costNumber(t, row[4])
		shape := fmt.Sprintf("value_size = '%sB'\npipeline = %s", bytes, pipeline)
		if name == "GET plain" {
			plain[shape] = us
		}
		if name != "GET over TLS" || server != "redis-7.0.15" {
			continue
		}
		cpu := func(tls bool) float64 {
			return cpuPerOp(runOneShard(t,
				fmt.Sprintf("duration = '50ms'\nnode = { costs = %q, tls = %v }", server, tls),
				"count = 100\nworkers = 1\n"+shape), 0)
		}
		label := fmt.Sprintf("%s bytes, pipeline %s", bytes, pipeline)
		if pipeline == "1" {
			wantWithin(t, label+", ratio", cpu(true)/cpu(false), us/plain[shape], 0.25)
		} else {
			wantWithin(t, label+", difference", cpu(true)-cpu(false), us-plain[shape], 0.25)
		}
	}
}

func TestTLSCostOfHandshake(t *testing.T) {
	// busy returns the main-thread time that it takes to open 100 connections, in µs per connection.
	busy := func(tls string) float64 {
		const pools = "client = { processes = 100, cold_start = true, connections = 1, pool.connect_timeout = '1s' }"
		s := runOneShard(t, "duration = '1s'\n"+pools+"\nnode.costs.profile = 'redis-7.0.15'\n"+tls,
			"count = 100\nrate = '1k/s'\nsteps = [{ at = '0s', rate = '0/s' }, { at = '20ms', rate = '1k/s' }]")
		return 1e6 * s.Nodes[0].Utilization / 100
	}
	base := busy("node.tls = true\nnode.costs.tls_handshake = '0s'")
	rows, plain := costMeasurements(t, "tls.csv"), map[string]float64{}
	for _, row := range rows {
		if strings.HasSuffix(row[1], "; plain") {
			plain[row[0]] = costNumber(t, row[4])
		}
	}
	for _, row := range rows {
		server, name := row[0], row[1]
		if !strings.Contains(name, "; TLS") || strings.Contains(name, "P-384") { // The model has no P-384.
			continue
		}
		certificate := strings.ToLower(name[strings.LastIndexByte(name, ' ')+1:])
		got := busy(fmt.Sprintf("node.tls = true\nnode.tls_certificate = %q\nnode.tls_auth_clients = %v",
			certificate, strings.Contains(name, "client certificate")))
		wantWithin(t, server+", "+name, got-base, costNumber(t, row[4])-plain[server], 0.25)
	}
}

// Every byte of a write is decrypted by the primary, encrypted for the replica and decrypted
// there. It is not encrypted again for the append-only file.
func TestTLSCostOfWrites(t *testing.T) {
	cpu := func(tls bool, node int) float64 {
		settings := fmt.Sprintf("duration = '200ms'\ncluster.replicas = 1\nnode = { appendonly = true, tls = %v, "+
			"costs = { profile = 'redis-7.0.15', tls_connection = '0s', tls_byte_ns = 1 } }", tls)
		return cpuPerOp(runOneShard(t, settings, "count = 100\nrate = '2k/s'\nmix = { set = 1 }\nvalue_size = '10KB'"),
			node)
	}
	wantWithin(t, "primary", cpu(true, 0)-cpu(false, 0), 20, 0.1)
	wantWithin(t, "replica", cpu(true, 1)-cpu(false, 1), 10, 0.1)
}

// The costs of a busy node are set to those of the machine that was measured. The wake-up
// cost of the network profile must then account for the rest.
func TestCostFallsWithLoad(t *testing.T) {
	for _, row := range costMeasurements(t, "load.csv") {
		s := runOneShard(t,
			"duration = '500ms'\nnode.costs = { profile = 'network', event_loop = '5us', connection = '7.4us' }",
			fmt.Sprintf("count = 100\nrate = '%s/s'", row[0]))
		wantWithin(t, row[0]+" ops/s", cpuPerOp(s, 0), costNumber(t, row[1]), 0.2)
	}
}

func TestNetworkProfileMatchesPublishedThroughput(t *testing.T) {
	tier.Slow(t)
	for _, row := range costMeasurements(t, "published.csv") {
		s := runOneShard(t, fmt.Sprintf("duration = '60ms'\ncluster.version = %q\nclient.processes = %s\n"+
			"node = { costs = 'network', io_threads = %s }", row[1], row[5], row[2]),
			fmt.Sprintf("count = 200_000\nmix = { %s = 1 }\nvalue_size = '%sB'\nworkers = %s", row[3], row[4], row[5]))
		wantWithin(t, strings.Join(row[:4], " "), s.Throughput.Mean, costNumber(t, row[6]), 0.25)
	}
}

// Before Valkey 9 and Redis 8.4, more than one I/O thread does nothing for a pipeline. Both sources use Graviton4.
func TestPipelinesMatchPublishedThroughput(t *testing.T) {
	allRows := tier.Pick(t, false, true)
	for file, workload := range map[string]string{
		"published_pipelines.csv": "workers = 256\nvalue_sizes = [{ bytes = '1B', bytes_max = '1024B', weight = 1 }]",
		"published_lookahead.csv": "workers = 1600\nvalue_size = '512B'",
	} {
		for _, row := range costMeasurements(t, file) {
			version, command, pipeline, threads := row[0], row[1], row[2], row[3]
			isTypical := version == "valkey-8.1" && command == "get" && pipeline == "10" && len(threads) == 1
			if !isTypical && !allRows {
				continue
			}
			duration, tolerance := "50ms", 0.3
			switch pipeline {
			case "1":
				duration, tolerance = "20ms", 0.35 // A Unix socket costs less than the profile's network.
			case "50":
				duration = "150ms" // One event loop cycle takes over 10 ms.
			}
			s := runOneShard(t, fmt.Sprintf("duration = %q\ncluster.version = %q\nnetwork.latency = '10us'\n"+
				"node = { costs.speed = 1.23, io_threads = %s }", duration, version, threads),
				fmt.Sprintf("count = 200_000\nmix = { %s = 1 }\npipeline = %s\n%s", command, pipeline, workload))
			wantWithin(t, strings.Join(row[:4], " "), s.Throughput.Mean, costNumber(t, row[4]), tolerance)
		}
	}
}

// AWS reports over 1M requests per second for an r7g.4xlarge on ElastiCache 7.1. That is the high end of the range.
func TestLargeNodeReachesPublishedThroughput(t *testing.T) {
	const node = "duration = '30ms'\ncluster.version = 'redis-7.1'\nnode.type = 'cache.r7g.4xlarge'\n"
	throughput := func(settings string) float64 {
		return runOneShard(t, node+settings, "count = 10_000\nworkers = 500\nvalue_size = '100B'").Throughput.Mean
	}
	high := catalog.Builtin().Find("cache.r7g.4xlarge").IOSpeedup("redis-7.1").High
	wantWithin(t, "high end", throughput(fmt.Sprint("node.costs.io_speedup = ", high)), 1e6, 0.05)
	wantWithin(t, "typical", throughput(""), (180e3+1e6)/2, 0.05)
	if withTLS := throughput("node.tls = true"); withTLS < 300e3 {
		t.Errorf("%.0f ops/s with TLS, want enhanced I/O to take over most of the encryption", withTLS)
	}
}

func TestNetworkProfileMatchesPublishedTail(t *testing.T) {
	tier.Slow(t)
	var ratios []float64
	for _, row := range costMeasurements(t, "published_tail.csv") {
		s := runOneShard(t, "duration = '3s'\nclient.processes = "+row[2],
			fmt.Sprintf("count = 1000\nmix = { %s = 1 }\nvalue_size = '256B'\nworkers = %s", row[1], row[2]))
		wantWithin(t, row[0]+" "+row[1]+" P99", s.Latency.P99.Mean, costNumber(t, row[3]), 0.25)
		t.Logf("P99.9: got %.0f, published %s", s.Latency.P999, row[4])
		ratios = append(ratios, s.Latency.P999/costNumber(t, row[4]))
	}
	// The published P99.9 differs by a factor of 2.5 on one instance, so no model can match every row.
	wantWithin(t, "simulated over published P99.9", stat.GeometricMean(ratios, nil), 1, 0.15)
}

// The textbook profile spends 2 µs reading, 3 µs executing and 5 µs writing.
func TestRoundProfile(t *testing.T) {
	for _, test := range []struct {
		version, node, size string
		wantMicros          float64
	}{
		{"redis-7.2", "io_threads = 1", "1KB", 10},
		{"redis-7.2", "io_threads = 1", "41500B", 10 + 20},
		{"redis-7.2", "io_threads = 4", "1KB", 2 + 3 + 5.0/4},
		{"redis-7.2", "io_threads = 4, io_threads_do_reads = true", "1KB", 3 + 7.0/4},
		{"valkey-8.1", "io_threads = 2", "1KB", 7},
		{"valkey-8.1", "io_threads = 8", "1KB", 3},
	} {
		s := runOneShard(t, fmt.Sprintf("duration = '200ms'\ncluster.version = %q\nnode = { costs = 'round-100k', %s }",
			test.version, test.node),
			fmt.Sprintf("count = 100\nworkers = 200\nvalue_size = %q", test.size))
		wantWithin(t, fmt.Sprint(test.version, ", ", test.node, ", ", test.size), 1e6/s.Throughput.Mean,
			test.wantMicros, 0.05)
	}
}
