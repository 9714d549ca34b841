package cli

import (
	"io/fs"
	"os"
	"slices"
	"strings"
	"testing"

	"hotslot/internal/testutil/realserver"
	"hotslot/internal/testutil/tier"
)

func wantNoPassword(t *testing.T, args ...string) outcome {
	t.Helper()
	got := call(args...)
	if strings.Contains(got.out+got.err, "hunter") {
		t.Errorf("%q shows the password:\n%s%s", args, got.out, got.err)
	}
	return got
}

func TestNoCommandShowsAPassword(t *testing.T) {
	t.Chdir(t.TempDir())
	write(t, ".", "s.toml", benchHeader, benchCounter)
	urls := strings.Split(strings.ReplaceAll(`redis://:hunter2@H
valkeys://ann:hunter2@H/0
REDIS://:hunter2@H
redis+sentinel://:hunter2@H,H/main
https://ann:hunter2@H
redis://hunter2@H
redis://:a@hunter2@H
redis://:hunter/hunter#hunter?hunter "%zz@H
redis://ann:hunter2
redis://H:hunter2
redis://H/hunter2
redis://H?password=a@hunter2
unix:///run/redis.sock?db=0&password=hunter2
 redis://:hunter2@H
redis:/:hunter2@H
redis//:hunter2@H
ann:hunter2@localhost
ann:hunter://2@H
hunter2@H
H,password=hunter2,ssl=True
REDISCLI_AUTH=hunter2
REDIS_URL=redis://:hunter2@H`, "@H", "@127.0.0.1:1"), "\n")
	for _, line := range []string{
		"?", "help ?", "s.toml ?", "run ?", "run ? --format github", "check s.toml ?", "compare s.toml ?", "report ?",
		"merge ?", "list ?", "learn ?", "version ?", "init ?", "init --from ?", "drill ?", "advise ?", "review ?",
		"import ?", "import s.toml --out=?", "import --timeout ?", "import -u?", "import --url=?",
		"import --insecure=?",
		"bench s.toml ?", "bench ? s.toml", "bench s.toml redis://127.0.0.1:1 ?", "run s.toml --out ?",
		"record t.csv ? true", "record ? redis://127.0.0.1:1 true", "run s.toml --set ?", "run s.toml -s ?",
	} {
		for _, url := range urls[:tier.Pick(t, 3, len(urls))] {
			args := strings.Fields(line)
			for i := range args {
				args[i] = strings.Replace(args[i], "?", strings.Replace(url, "//H", "//127.0.0.1:1", 1), 1)
			}
			wantNoPassword(t, args...)
		}
	}
	for _, line := range []string{
		"import redis://127.0.0.1:1 -a hunter2", "import -ahunter2", "import -phunter2", "import --password=hunter2",
		"s.toml --pass hunter2", "import redis://127.0.0.1:1 hunter2", "bench s.toml redis://127.0.0.1:1 hunter2",
		"import redis://:hunter hunter@localhost", "slot redis://:{hunter2}@h", "import hunter2@localhost",
		"run s.toml --out out --set title=redis://:hunter2@h",
	} {
		wantNoPassword(t, strings.Fields(line)...)
	}

	err := fs.WalkDir(os.DirFS("."), ".", func(path string, entry fs.DirEntry, err error) error {
		if strings.Contains(path, "hunter") || !entry.IsDir() && strings.Contains(fileContent(t, path), "hunter") {
			t.Errorf("the password is in %s", path)
		}
		return err
	})
	if err != nil {
		t.Error(err)
	}
}

func TestPasswordQuotedFromAFileIsHidden(t *testing.T) {
	for _, url := range []string{
		"redis://:hunter2@h", "redis://hunter2@h", "redis://hunter/2@h", "redis://USER@hunter2@h",
		"redis://h?password=hunter2", "redis://h?db=0&PASS=a@hunter2", `redis://h?password=a"hunter2`,
		"redis://:hunter?pass=2@h", "h:6379?password=hunter2",
		"redis://" + strings.Repeat("hunter2", 18) + "@h",
	} {
		got := wantNoPassword(t, "check", write(t, t.TempDir(), "s.toml", "cluster.kind = '"+url+"'"))
		contains(t, url, got.err, "cluster.kind", "REDACTED")
	}
}

func TestExampleURLsAreNotHidden(t *testing.T) {
	contains(t, "the help", call("import", "--help").out, "redis://USER@HOST:PORT", "rediss://importer@cache")
	contains(t, "the hint", call("import", "redis://h:port").err, "redis://[USER:PASSWORD@]HOST[:PORT]")
}

func TestOrdinaryArgumentsAreNotHidden(t *testing.T) {
	for _, args := range [][]string{
		{"import", "redis://10.0.0.7:6379/0", "rediss://[::1]:6379", write(t, t.TempDir(), "info@10.0.0.7:6379")},
		{"run", "--set", "node.tls_auth_clients=true", "--set", "workload.auth.keys=token:%d@eu", "--out", "job@2"},
		{"run", "--set", "title=See https://example.com/a?b", "--slo", "p99{workload: auth} <= 2ms"},
		{"slot", "user:ann@example.com"},
	} {
		if got := newMain().hidePasswords(args); !slices.Equal(got, args) {
			t.Errorf("%q became %q", args, got)
		}
	}
}

func TestPasswordsOnRealServers(t *testing.T) {
	realserver.Each(t, func(t *testing.T, p realserver.Program) {
		file := write(t, t.TempDir(), "s.toml", benchCounter, `cluster.kind = "standalone"`)
		server := p.Start(t)
		server.Text("config set requirepass hunter2")
		contains(t, "the hint", call("import", "redis://127.0.0.1:"+server.Port).err, "redis://USER@HOST")
		url := "valkey://:hunter2@127.0.0.1:" + server.Port
		wantBench(t, wantNoPassword(t, "bench", file, url, "--dry-run"), exitPassed)
		wantBench(t, wantNoPassword(t, "record", file+".csv", url, url), exitUsage, "the test command failed")

		// The reply to an unknown command repeats its arguments.
		server = p.Start(t, "--rename-command", "AUTH", "a", "--rename-command", "HELLO", "h")
		url = "redis://:hunter2@127.0.0.1:" + server.Port
		wantBench(t, wantNoPassword(t, "bench", file, url, "--dry-run"), exitPassed) // It needs no password.
		server.Text("config set requirepass hunter2")
		wantBench(t, wantNoPassword(t, "bench", file, url, "--dry-run"), exitUsage, "REDISCLI_AUTH")
	})
}
