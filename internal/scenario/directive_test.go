package scenario

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/gomodule/redigo/redis"

	"hotslot/internal/patch"
	"hotslot/internal/testutil/realserver"
)

func TestDirective(t *testing.T) {
	const sentinel = "cluster.kind=sentinel; cluster.primaries=1; "
	for changes, want := range map[string]string{
		"cluster.node_timeout=5s":                                 "cluster-node-timeout 5000",
		"node.replica_lazy_flush=true":                            "replica-lazy-flush yes",
		"node.repl_timeout=2500ms":                                "repl-timeout 3",
		"node.maxmemory=1GB":                                      "maxmemory 1000000000",
		"node.repl_backlog_size=0":                                "repl-backlog-size 1mb",
		"node.maxclients=0":                                       "maxclients 10000",
		"node.save=60 100":                                        "save 60 100",
		"node.client_output_buffer_limit_replica_soft=1GiB":       "client-output-buffer-limit replica 256mb 1gb 60",
		"client.cache.tracking_table_max_keys=5":                  "tracking-table-max-keys 5",
		sentinel + "cluster.down_after=5s":                        "sentinel down-after-milliseconds mymaster 5000",
		sentinel + "cluster.quorum=0":                             "sentinel monitor mymaster HOST PORT 2",
		"cluster.version=redis-4.0; node.min_replicas_to_write=1": "min-slaves-to-write 1",
		"cluster.version=redis-6.2; node.busy_reply_threshold=1s": "lua-time-limit 1000",
		"cluster.version=valkey-9; node.busy_reply_threshold=1s":  "busy-reply-threshold 1000",
		"node.cpu_limit=2":                                        "",
		"client.timeout=1s":                                       "",
	} {
		if got := settingsWith(t, changes).Directive(lastPath(changes)); got != want {
			t.Errorf("%s: got %q, want %q", changes, got, want)
		}
	}
	defaults := settingsWith(t, "seed=1")
	if save, flush := defaults.Directive(
		"node.save",
	), defaults.Directive(
		"node.replica_lazy_flush",
	); save != `save ""` ||
		flush != "" {
		t.Errorf("by default: got %q and %q", save, flush)
	}
}

// directivesOf returns the lines for all settings in s that have a directive, without repetitions.
func directivesOf(t *testing.T, s *Settings) (server, sentinel []string) {
	t.Helper()
	for _, setting := range slices.Concat(AllSettings()...) {
		path := patch.Path(setting.Path)
		if Tag(path, "directive") == "" || strings.Contains(setting.Path, "NAME") {
			continue
		}
		switch line := s.Directive(path); {
		case line == "":
			t.Errorf("%s has no line", path)
		case strings.HasPrefix(line, "sentinel "):
			sentinel = append(sentinel, line)
		case !slices.Contains(server, line):
			server = append(server, line)
		}
	}
	return server, sentinel
}

// switchesOff sets the switches whose defaults depend on the version.
const switchesOff = "node.lazyfree_lazy_eviction=false; node.lazyfree_lazy_user_del=false; " +
	"node.lazyfree_lazy_expire=false; node.lazyfree_lazy_user_flush=false; " +
	"node.repl_diskless_sync=false; node.replica_lazy_flush=false"

func TestEveryDirectiveHasLine(t *testing.T) { directivesOf(t, settingsWith(t, switchesOff)) }

// writeConfig returns the name of a new file with the given lines.
func writeConfig(t *testing.T, lines ...string) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "test.conf")
	if err := os.WriteFile(file, []byte(strings.Join(lines, "\n")+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

// The directives for the default settings leave a real server with its defaults, which shows that names, units and the
// order of values are right.
func TestDirectivesOnRealServers(t *testing.T) {
	notInAllVersions := []string{"cluster-manual-failover-timeout", "io-threads-do-reads", "prefetch-batch-max-size"}
	realserver.Each(t, func(t *testing.T, p realserver.Program) {
		plain := p.Start(
			t,
			"--tls-auth-clients",
			"no",
			"--lazyfree-lazy-eviction",
			"no",
			"--lazyfree-lazy-expire",
			"no",
			"--lazyfree-lazy-user-del",
			"no",
			"--lazyfree-lazy-user-flush",
			"no",
			"--repl-diskless-sync",
			"no",
			"--replica-lazy-flush",
			"no",
		)
		lines, _ := directivesOf(t, settingsWith(t, "cluster.version="+p.Version+"; "+switchesOff))
		lines = slices.DeleteFunc(lines, func(line string) bool {
			name := strings.Fields(line)[0]
			return slices.Contains(notInAllVersions, name) && plain.Text("config get "+name) == "[]"
		})
		configured := p.Start(t, "--include", writeConfig(t, lines...))
		for _, line := range lines {
			query := "config get " + strings.Fields(line)[0]
			if got, want := configured.Text(query), plain.Text(query); got != want || got == "[]" {
				t.Errorf("%s gives %s, want %s", line, got, want)
			}
		}
	})
}

func TestDirectivesOnRealSentinels(t *testing.T) {
	s := settingsWith(t, "cluster.kind=sentinel; cluster.primaries=1; cluster.sentinels=5; cluster.down_after=1.5s; "+
		"cluster.failover_timeout=1m; cluster.parallel_syncs=2; "+switchesOff)
	_, lines := directivesOf(t, s)
	realserver.Each(t, func(t *testing.T, p realserver.Program) {
		port := realserver.FreePort()
		text := strings.Replace(strings.Join(lines, "\n"), "HOST PORT", "127.0.0.1 "+p.Start(t).Port, 1)
		cmd := exec.Command(p.Server, writeConfig(t, "bind 127.0.0.1", "port "+port, text), "--sentinel")
		if err := cmd.Start(); err != nil {
			t.Fatal(err)
		}
		defer func() {
			_ = cmd.Process.Kill()
			_ = cmd.Wait() // returns an error because the process was killed
		}()
		var conn redis.Conn
		realserver.Eventually(t, "Sentinel to start", func() bool {
			var err error
			conn, err = redis.Dial("tcp", "127.0.0.1:"+port)
			return err == nil
		})
		defer conn.Close()
		got, err := redis.StringMap(conn.Do("SENTINEL", "MASTER", "mymaster"))
		for name, want := range map[string]string{
			"quorum": "3", "down-after-milliseconds": "1500", "failover-timeout": "60000", "parallel-syncs": "2",
		} {
			if got[name] != want {
				t.Errorf("%s is %q (%v), want %s", name, got[name], err, want)
			}
		}
	})
}
