package main

import (
	"reflect"
	"testing"

	"hotslot/internal/testutil/realserver"
)

func TestRealServers(t *testing.T) {
	t.Parallel()
	realserver.Each(t, func(t *testing.T, p realserver.Program) {
		t.Parallel()
		cluster, err := startCluster(p)
		if err != nil {
			t.Fatal(err)
		}
		defer cluster.stop()
		t.Run("known counts", func(t *testing.T) { testKnownCounts(t, cluster) })
		t.Run("encodings", func(t *testing.T) { testEncodings(t, cluster, p.Version) })
		t.Run("sample", func(t *testing.T) { testSampleRepeats(t, cluster, p.Version) })
	})
}

// The tester's own commands leave no trace in an outcome, which is worked out by hand here.
func testKnownCounts(t *testing.T, cluster *realCluster) {
	g := generator{testCase: &testCase{readFrom: "replica", split: "per-slot"}}
	g.recordEach(words("SET a x"), words("MGET a b"), words("RENAME a b")) // Shard 2 has a, and shard 0 has b.
	r, err := cluster.record(g.testCase)
	if err != nil {
		t.Fatal(err)
	}
	want := outcome{
		Commands: [nodes]int64{2: 1, 3: 1, 5: 1}, Errors: map[string][nodes]int64{"CROSSSLOT": {2: 1}},
		Request: 27 + 2*21 + 30, Reply: 5 + 11 + 9 + 56, Replication: 27, Hits: 1, Misses: 1, Keys: 1,
		Memory: min(r.Memory, 500),
	}
	if !reflect.DeepEqual(r.outcome, want) {
		t.Errorf("got %+v, want %+v", r.outcome, want)
	}
}

// The generator's shapes are on the intended side of the server's limits.
func testEncodings(t *testing.T, cluster *realCluster, version string) {
	node := primaryOf("k")
	g := generator{Rand: newRand("")}
	for _, c := range parseCommands("get hget zscore llen scard") {
		if version == "redis-7.0" && c.isIn("llen scard") { // Their listpacks came with Redis 7.2.
			continue
		}
		for i := range 20 {
			g.isCompact = i%2 == 0
			s, k := g.shapeFor(c), key{name: "k"}
			cluster.doAll(node, k.fill(new(s.data()), 50)...)
			encoding := cluster.do(node, "OBJECT ENCODING k")
			cluster.flush(node)
			if s.dataType == "string" && s.valueSize == 100 { // Valkey 9.1 embeds it if the key is short.
				continue
			}
			if isCompact := encoding == "embstr" || encoding == "listpack"; isCompact != g.isCompact {
				t.Errorf("%+v has the encoding %s", s, encoding)
			}
		}
	}
}

// A real cluster still gives the outcomes with which TestSample compares the simulator.
func testSampleRepeats(t *testing.T, cluster *realCluster, version string) {
	compared := 0
	for _, recorded := range mustRead(t, "sample") {
		c, err := recorded.testCase()
		if err != nil {
			t.Fatal(err)
		}
		if c.version != version || c.expires { // A busy machine cannot keep to the times of short TTLs.
			continue
		}
		live, err := cluster.record(c)
		if err != nil {
			t.Fatal(err)
		}
		compared++
		for _, k := range kinds {
			if k.name == "memory" { // The tables of keys and TTLs may be in the middle of rehashing.
				k.noise += 32 * recorded.Keys
			}
			if !k.agrees(&live.outcome, &recorded.outcome) {
				t.Errorf("%s: %s is %s, but was recorded as %s",
					c.name, k.name, k.format(&live.outcome), k.format(&recorded.outcome))
			}
		}
	}
	if compared == 0 {
		t.Skip("the sample has no records of " + version)
	}
}
