package scenario

import (
	"slices"
	"strings"
	"testing"
)

func TestLibraryReleases(t *testing.T) {
	for libName, want := range map[string][]string{
		"go-redis(,go1.24.0)": {"go-redis@9.23", "go-redis@9.7"},
		"Jedis":               {"jedis@8.0"},
		"GlideJava":           {"valkey-glide@2.5"},
		"redis-py-cluster":    nil,
		"":                    nil,
	} {
		if got := LibraryReleases(libName); !slices.Equal(got, want) {
			t.Errorf("%q has the profiles %q, want %q", libName, got, want)
		}
	}
}

func TestSentinelProfiles(t *testing.T) {
	for changes, want := range map[string]int{
		"client.library=redis-py":                                                   10,
		"client.library=redis-py; cluster.kind=sentinel":                            0,
		"client.library=redis-py@4.3; cluster.kind=sentinel":                        0,
		"client.library=redis-py; cluster.kind=sentinel; client.retries=2":          2,
		"client.library=redis-py; cluster.kind=sentinel; proxy.pods=1":              10,
		"client.library=redis-py; cluster.kind=sentinel; node.type=cache.m7g.large": 10,
		"client.library=jedis; cluster.kind=sentinel; node.type=cache.m7g.large":    0,
	} {
		if got := settingsWith(t, changes).Client.Retries; got != want {
			t.Errorf("%s: got %d retries, want %d", changes, got, want)
		}
	}
}

func TestLibraryNotes(t *testing.T) {
	const queue = `workload.q={ kind = "queue", keys = "q", rate = "1/s", block_timeout = "5s" }; `
	for changes, want := range map[string]string{
		withOutage + "cluster.kind=sentinel; client.library=rueidis": "Sentinel (we assume",
		withOutage + "cluster.kind=sentinel; client.library=jedis":   "",
		withOutage + "client.library=rueidis":                        "",
		queue + "client.library=redisson":                            `assume client.blocking_commands = "extended"`,
		queue + "client.library=redis-py":                            "consumers time out on an empty queue",
		queue + "client.library=redis-py; client.timeout=6s":         "",
		queue + "client.library=go-redis; client.timeout=1s":         "",
	} {
		s := settingsWith(t, changes)
		_, unmeasured := s.UnmeasuredUses()
		got := strings.Join(append(s.libraryNotes(), unmeasured...), "\n")
		if !strings.Contains(got, want) || want == "" && got != "" {
			t.Errorf("%s: got the notes %q, want %q", changes, got, want)
		}
	}
}
