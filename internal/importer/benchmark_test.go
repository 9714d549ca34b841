package importer

import (
	"strings"
	"testing"

	"hotslot/internal/testutil/dumps"
)

// Without INFO, a benchmark gives the CPU speed, LATENCY HISTOGRAM gives the
// command mix, and MEMORY STATS gives the key count.
func TestWithoutInfo(t *testing.T) {
	const histogram = "get\ncalls\n17800\nhistogram_usec\n1\n17245\n2\n17765\n4\n17800\n" +
		"set\ncalls\n16273\nhistogram_usec\n1\n13949\n2\n15681\n4\n16273\n"
	for _, text := range map[string]string{
		"--csv": "Cluster has 2 master nodes:\n\nMaster 0: " + strings.Repeat("a", 40) + " 127.0.0.1:7001\n\n" +
			`"test","rps","avg_latency_ms"` + "\n" + `"GET","50000.00","0.335"` + "\n",
		"-q": "GET: 25000.00 requests per second, p50=0.207 msec\n",
		"summary": "====== GET ======\n  100000 requests completed in 4.00 seconds\n" +
			"  50 parallel clients\n\nSummary:\n" +
			"  throughput summary: 25000.00 requests per second\n",
		"memtier": "{\n \"ALL STATS\": {\n \"Totals\": {\"Count\": 51001, \"Ops/sec\": 25000}}}\n",
	} {
		scenario := validScenario(t, dumps.Member("1", "", "0-16383"), text, histogram,
			"peak.allocated\n8706056\ndb.0\n"+
				"overhead.hashtable.main\n881512\n"+
				"db.dict.rehashing.count\n0\nkeys.count\n10000\nkeys.bytes-per-key\n505\ndataset.bytes\n5000000\n")
		dumps.WantContains(t, scenario, "speed = 0.13", "count = 10000", "value_size = 438", "GET 522/s, SET 478/s")
	}
}
