//go:build e2e

package e2e

import (
	"cmp"
	"context"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"hotslot/internal/teach/serve"
	"hotslot/internal/testutil/servetest"
)

// Each script in the clients directory connects to a served cluster with a library's default settings,
// writes and reads a key on every primary, and inspects a node. Run it with "make client-check".
func TestClientLibraries(t *testing.T) {
	session := &serve.Session{File: "clients.toml", Text: `duration = "10m"
cluster = { primaries = 3, replicas = 1 }
workload.w = { kind = "keys", keys = "k:%d", count = 100, rate = "100/s" }`}
	for _, version := range []string{"redis-7.0", "valkey-8.0"} {
		session.Options.Set = []string{"cluster.version=" + version}
		s, err := session.Load()
		if err != nil {
			t.Fatal(err)
		}
		port := servetest.Start(t, session, s, 1).Port(0)
		for script, interpreter := range map[string]string{
			"node-redis.js": "node",
			"glide.js":      "node",
			"redis-py.py":   cmp.Or(os.Getenv("PYTHON"), "python3"),
		} {
			t.Run(version+"/"+script, func(t *testing.T) {
				ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
				defer cancel()
				out, err := exec.CommandContext(ctx, interpreter, "clients/"+script, port).CombinedOutput()
				if err != nil || !strings.HasSuffix(string(out), "ok\n") {
					t.Errorf("%v\n%s", err, out)
				}
			})
		}
	}
}
