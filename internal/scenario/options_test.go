package scenario

import (
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"hotslot/internal/patch"
	"hotslot/internal/scenario/schema"
	"hotslot/internal/testutil/golden"
)

// settingsWith returns the settings of a small cluster with the given changes, which are separated by semicolons.
func settingsWith(t *testing.T, changes string) *Settings {
	t.Helper()
	const text = `cluster = { replicas = 1, zones = 2 }
workload.w = { kind = "keys", keys = "k:%d", rate = "1/s", mix = { get = 1 } }`
	s, err := Parse("test", []byte(text), Options{Set: strings.Split(changes, "; ")})
	if err != nil {
		t.Fatalf("%s: %v", changes, err)
	}
	return &s.Strategies[0].Settings
}

// lastPath returns the path of the last of the changes.
func lastPath(changes string) patch.Path {
	all := strings.Split(changes, "; ")
	path, _, _ := strings.Cut(all[len(all)-1], "=")
	return patch.Path(path)
}

func TestLibraryOption(t *testing.T) {
	for _, c := range []struct{ library, changes, want string }{
		{"go-redis", "client.timeout=500ms", "options.ReadTimeout = 500 * time.Millisecond"},
		{"go-redis", "client.timeout=0", "options.ReadTimeout = -1"},
		{"go-redis", "client.pool.wait_timeout=0", ""}, // 0 selects the default
		{"go-redis", "client.retry_backoff=1ms", "options.MinRetryBackoff = 500 * time.Microsecond"},
		{"go-redis", "client.max_attempts=0; client.retries=10", "options.MaxRedirects = 10"},
		{"go-redis", "client.retries=10; client.max_attempts=0", "options.MaxRedirects = 10"},
		{"go-redis", "client.retries=10; client.max_attempts=8", "options.MaxRedirects = 7"},
		{"go-redis", "client.max_attempts=8; client.retries=10", "options.MaxRedirects = 7"},
		{"go-redis", "client.retries=0", ""}, // it would also stop following redirections
		{"redis-py", "cluster.kind=sentinel; cluster.primaries=1; node.type=cache.m7g.large; client.read_from=replica",
			"# use a second client for reads, with the reader endpoint"},
		{"go-redis", "cluster.kind=sentinel; cluster.primaries=1; client.retries=0", "options.MaxRetries = -1"},
		{"go-redis", "proxy.pods=2; client.retries=2", "options.MaxRetries = 2"},
		{"go-redis", "client.read_from=replica; workload.w.read_from=any", "options.RouteRandomly = true"},
		{"go-redis", "client.read_from=az-affinity", ""},
		{"go-redis", "client.refresh_on.TIMEOUT=0s",
			"// call ReloadState(ctx) after a connection error, a timeout or CLUSTERDOWN, " +
				"in a hook added with OnNewNode"},
		{"go-redis", "client.refresh_on.MOVED=never", ""},
		{"go-redis", "client.pool.connect_retries=0", "options.DialerRetries = 1"},
		{"go-redis@9.7.3", "client.pool.connect_retries=2", ""},
		{"go-redis@9.7.3", "client.connections=20", "options.PoolSize = 20"},
		{"rueidis", "client.connections=4", "options.PipelineMultiplex = 2"},
		{"rueidis", "client.connections=3", ""},
		{"rueidis", "client.pipelined=false; client.connections=3", "options.BlockingPoolSize = 3"},
		{"ioredis", "client.retry_delays.MOVED=50ms", "options.retryDelayOnMoved = 50;"},
		{"ioredis", "client.retry_delays.MOVED=uniform(1ms, 99ms)", ""},
		{"ioredis", "client.retry_backoff_max=2s", ""}, // its delay cannot grow
		{"ioredis", `client.retry_on=["TRYAGAIN", "CONNECTION"]`, "options.retryDelayOnClusterDown = 0;"},
		{"node-redis", "client.refresh_on.CONNECTION=1s",
			"options.topologyRefreshOnReconnectionAttemptStrategy = 1000;"},
		{"node-redis@4", "client.refresh_on.CONNECTION=1s", ""},
		{"node-redis", "client.read_from=replica", ""},
		{"valkey-glide", "client.refresh_interval=5s", "options.periodicChecks = { duration_in_sec: 5 };"},
		{"valkey-glide", "client.refresh_interval=500ms", ""},
		{"redis-py", "client.timeout=500ms", "socket_timeout=0.5,"},
		{"redis-py", "client.refresh_on.MOVED=every 3rd", "reinitialize_steps=3,"},
		{"redis-py", "client.refresh_on.MOVED=every 3rd of a command", ""},
		{"redis-py", "client.retry_backoff=100ms", ""},
		{"redis-py", "client.cache.entries=100", ""},
		{"redis-py", "workload.w.cache.invalidate=tracking; workload.w.cache.entries=100",
			"protocol=3,\ncache_config=CacheConfig(max_size=100),"},
		{"redis-py", "proxy.pods=2; client.connections=3; client.pool.blocking=true",
			"# use a BlockingConnectionPool as the connection_pool\nmax_connections=3,\ntimeout=None,"},
		{"redis-py@4", "client.pool.blocking=true", ""},
		{"redis-py@4", "client.retries=19", "cluster_error_retry_attempts=4,"},
		{"jedis", "client.max_attempts=9; client.retries=8", "clientBuilder.maxAttempts(9);"},
		{"jedis", "client.timeout=1500us", ""},
		{"lettuce@6", "client.refresh_on.MOVED=0s",
			"clusterTopologyRefreshOptionsBuilder.enableAdaptiveRefreshTrigger(MOVED_REDIRECT);"},
		{"lettuce", "client.retries=3", ""},
		{"redisson", "client.retries=0", "serversConfig.setRetryAttempts(0);"},
		{"redisson", "node.io_threads=2", ""},
	} {
		s := settingsWith(t, "client.library="+c.library+"; "+c.changes)
		if got, ok := s.LibraryOption(lastPath(c.changes)); got != c.want || ok != (c.want != "") {
			t.Errorf("%s with %s: got %q, %v, want %q", c.library, c.changes, got, ok, c.want)
		}
	}
	if got, ok := settingsWith(t, "client.timeout=1s").LibraryOption("client.timeout"); ok {
		t.Errorf("without a library: got %q", got)
	}
}

// The lines of several options can be pasted together: none is repeated, and none undoes another.
func TestOptionsCombine(t *testing.T) {
	const secondWorkload = `workload.other={ kind = "keys", keys = "other", rate = "1/s" }`
	for changes, want := range map[string][]string{
		"node-redis; client.when_disconnected=connect; client.retry_backoff=1s; client.retry_backoff_max=4s": {
			"options.defaults = { ...options.defaults, disableOfflineQueue: true };",
			"options.defaults = { ...options.defaults, socket: { ...options.defaults?.socket, " +
				"reconnectStrategy: n => Math.min(1000 * 2 ** n, 4000) } };",
		},
		"redis-py; client.timeout=1s; client.connections=20; client.pool.blocking=true": {
			"# arguments of the client or, if you pass it a connection_pool, of that pool",
			"socket_timeout=1,",
			"max_connections=20,",
			"# create the client with RedisCluster.from_url, or it ignores the class of the pool",
			"connection_pool_class=BlockingConnectionPool,",
			"timeout=None,",
		},
		"redis-py; node.io_threads=2": nil,
		// A cache takes a change to the application, which the library can still help with.
		"rueidis; client.timeout=1s; client.cache.entries=9; client.cache.invalidate=tracking; client.cache.ttl=5s": {
			"options.ConnWriteTimeout = 1 * time.Second",
			"// call DoCache instead of Do",
			"// pass 5 * time.Second to DoCache as the TTL",
		},
		"go-redis; workload.w.read_from=replica": {"options.ReadOnly = true"},
		"go-redis; workload.w.read_from=replica; client.connections=9; " + secondWorkload: {
			"options.PoolSize = 9",
			"// only for w; use a separate client if the others would be affected",
			"options.ReadOnly = true",
		},
		"redis-py; workload.w.read_from=replica; " + secondWorkload: {
			"# arguments of the client or, if you pass it a connection_pool, of that pool",
			"# only for w; use a separate client if the others would be affected",
			"load_balancing_strategy=LoadBalancingStrategy.RANDOM_REPLICA,",
		},
		"jedis; client.timeout=1s; client.deadline=3s": {
			"clientConfigBuilder.socketTimeoutMillis(1000);",
			"clientBuilder.maxTotalRetriesDuration(Duration.ofMillis(3000));",
		},
	} {
		var set patch.Patch
		for _, change := range strings.Split(changes, "; ")[1:] {
			set = set.Set(lastPath(change), 1)
		}
		got, lacking := settingsWith(t, "client.library="+changes).LibraryOptions(set, nil)
		if !slices.Equal(got, want) || lacking != nil {
			t.Errorf("%s:\ngot  %q, without %q\nwant %q", changes, got, lacking, want)
		}
	}
}

const withOutage = `event.e={ at = "1s", do = "freeze", node = "primary 0" }; `

func TestNeedsOwnCode(t *testing.T) {
	for changes, want := range map[string]bool{
		"client.library=go-redis; client.refresh_on_error=true":                true,
		"client.library=go-redis; client.refresh_interval=5s":                  false,
		"client.library=go-redis@9.7; client.refresh_interval=5s":              true,
		"client.library=lettuce; client.refresh_on.TIMEOUT=0s":                 true,
		"client.library=lettuce@6.8; client.refresh_on.TIMEOUT=0s":             true,
		"client.library=lettuce; client.refresh_on.CONNECTION=0s":              false,
		"client.library=rueidis; client.retries=0":                             false,
		"client.library=rueidis; client.retries=3":                             true,
		"cluster.kind=sentinel; client.library=go-redis; client.read_from=any": false, // Its option has a comment.
		"client.timeout=1s": false,
	} {
		if got := settingsWith(t, changes).NeedsOwnCode(lastPath(changes)); got != want {
			t.Errorf("%s: got %v", changes, got)
		}
	}
}

func TestUntriedOptions(t *testing.T) {
	const sentinel = "cluster.kind=sentinel; "
	for changes, want := range map[string]bool{
		sentinel + withOutage + "client.library=ioredis; client.subscribe_to_sentinels=true": false,
		sentinel + withOutage + "client.library=go-redis; client.timeout=1s":                 false,
		sentinel + withOutage + "client.library=go-redis@9.7; client.timeout=1s":             true,
		sentinel + withOutage + "client.library=go-redis; client.pool.wait_timeout=1s":       true,
		sentinel + withOutage + "client.library=rueidis; client.timeout=1s":                  true,
		withOutage + "client.library=go-redis; client.timeout=1s":                            true,
		"client.library=go-redis; client.timeout=1s":                                         false,
	} {
		lines, _ := settingsWith(t, changes).LibraryOptions(patch.Set(lastPath(changes), 1), nil)
		if got := strings.Contains(lines[0], "not tried"); got != want {
			t.Errorf("%s: got %q", changes, lines)
		}
	}
}

// The trials with Sentinel used the options as they are printed, and include each one that is listed as tried.
func TestTriedOptions(t *testing.T) {
	data, err := os.ReadFile("../run/integration/testdata/sentinel.jsonl")
	if err != nil {
		t.Fatal(err)
	}
	used := map[string]bool{} // by release and setting
	for line := range strings.Lines(string(data)) {
		var trial struct {
			Configurations map[string]struct{ Settings, Options []string }
		}
		if err := json.Unmarshal([]byte(line), &trial); err != nil {
			t.Fatal(err)
		}
		for name, c := range trial.Configurations {
			library, _, _ := strings.Cut(name, "/")
			changes := "cluster.kind=sentinel; client.library=" + library
			var set patch.Patch
			for _, setting := range c.Settings {
				changes += "; " + strings.Replace(setting, " = ", "=", 1)
				set = set.Set(lastPath(changes), 1)
				used[libraryRelease(library)+" "+string(lastPath(changes))] = true
			}
			s := settingsWith(t, changes)
			lines, lacking := s.LibraryOptions(set, nil)
			isHeading := func(line string) bool { return line == s.optionsHeading() }
			lines, c.Options = slices.DeleteFunc(lines, isHeading), slices.DeleteFunc(c.Options, isHeading)
			if lacking == nil && !slices.Equal(lines, c.Options) {
				t.Errorf("%s was tried with %q, but the options are now %q", name, c.Options, lines)
			}
		}
	}
	for _, release := range libraries().table().keys {
		tried := libraryOptions().get(release).get("sentinel").table().text(triedKey)
		for term := range strings.FieldsSeq(strings.ReplaceAll(tried, ",", "")) {
			if setting, _, _ := strings.Cut(term, "="); !used[release+" client."+setting] {
				t.Errorf("%s: no trial has %s", release, setting)
			}
		}
	}
}

// A managed service has no Sentinels that a client could subscribe to.
func TestNoSubscriptionToManagedService(t *testing.T) {
	s := settingsWith(t, "cluster.kind=sentinel; node.type=cache.m7g.large; client.library=ioredis; "+
		"client.subscribe_to_sentinels=true")
	if option, ok := s.LibraryOption("client.subscribe_to_sentinels"); ok {
		t.Errorf("got %q", option)
	}
}

// An optionEntry is one line of options.txt.
type optionEntry struct {
	deployments string // "" for all
	key, option string
}

// optionEntries returns the entries that options.txt lists for a release, without those that it inherits.
func optionEntries(release string) (all []optionEntry) {
	for _, leaf := range libraryOptions().get(release).leaves() {
		keys := append([]string{""}, leaf.Path.Keys()...)
		if key := keys[len(keys)-1]; key != headingKey && key != triedKey && key != ownCodeKey {
			all = append(all, optionEntry{keys[len(keys)-2], key, leaf.Value.(string)})
		}
	}
	return all
}

// withLibrary returns settings with a library and client settings in the syntax of options.txt, or nil if one of
// those does not exist or has an invalid value. Unlike the loader, it accepts settings that need others.
func withLibrary(release, deployment string, terms ...string) *Settings {
	changes := patch.Set("library", release).Set("cache.entries", 100).
		Set("retry_backoff", "2s").Set("retry_backoff_max", "2s")
	for _, term := range slices.DeleteFunc(terms, func(term string) bool { return term == "" }) {
		if name, list, isList := strings.Cut(term, "=["); isList {
			changes = changes.Set(patch.Path(name), strings.Fields(strings.TrimSuffix(list, "]")))
			continue
		}
		change, _ := patch.Parse(term)
		changes = changes.Set(change.Path, change.Value)
	}
	tree, err := treeOf("test", changes)
	if err != nil {
		return nil
	}
	s, b := schema.Default[Settings](), binder{}
	s.Cluster.Kind, s.Client.UsesEndpoint = Kind(deployment), deployment == "managed"
	b.client(tree, &s.Client)
	if b.errs != nil {
		return nil
	}
	return &s
}

// Every entry names real settings and valid values, and is the answer for some value of one of them.
func TestOptionEntries(t *testing.T) {
	if got, want := libraryOptions().table().keys, libraries().table().keys; !slices.Equal(got, want) {
		t.Errorf("there are options for %q, and profiles for %q", got, want)
	}
	for _, release := range libraries().table().keys {
		for _, e := range optionEntries(release) {
			deployments := strings.Split(cmp.Or(e.deployments, "cluster, sentinel, standalone"), ", ")
			if err := schema.CheckChoice("deployment", deployments[len(deployments)-1],
				[]string{"cluster", "sentinel", "standalone", "managed"}); err != nil {
				t.Errorf("%s: %v", release, err)
			}
			terms, condition, _ := strings.Cut(e.key, " if ")
			isUsed := e.option == ""
			for term := range strings.SplitSeq(terms, ", ") {
				setting, value, _ := strings.Cut(term, "=")
				values := []string{value}
				if value == "" {
					values = []string{"8", "2s", "50ms", "every 8th", "true", "none", "any"}
				}
				isValid := false
				for _, value := range values {
					for _, deployment := range deployments {
						if isValid && isUsed {
							break
						}
						s := withLibrary(release, deployment, setting+"="+value, condition)
						if s == nil {
							continue
						}
						got, _ := s.LibraryOption(patch.Path("client").Join(patch.Path(setting)))
						want, fits := s.expandOption(e.option, setting)
						isValid, isUsed = true, isUsed || fits && got == want
					}
				}
				if !isValid {
					t.Errorf("%s: %q is not a valid client setting", release, term)
				}
			}
			if !isUsed {
				t.Errorf("%s: the entry %q is never the answer", release, e.key)
			}
		}
	}
}

// The reference page is generated from options.txt. To regenerate it, run:
//
//	go test ./internal/scenario -run Page -rewrite
func TestLibrariesPage(t *testing.T) {
	var b strings.Builder
	b.WriteString(`# Client library options

This page shows how to apply a [client setting](settings.md#client) in each library that has a profile. Advice uses
the same table to state a fix in the terms of the scenario's library. If a setting or a value is not listed, the
library has no option for it. An older release lists only what differs from the newer one. To see the default
values of a library, run "simulate list libraries NAME".

Words in capitals, such as MILLISECONDS, stand for the setting's value. REPEATS is one limit on retries and
redirections together, and ATTEMPTS also counts the first attempt. If several rows match, one for your deployment takes
precedence, and otherwise the first. Clients of a proxy or of client-sharded servers count as standalone, and
"managed" is the endpoint of a managed service without cluster mode. For
valkey-glide, the names are those of the Node.js package.

In Go, JavaScript and Java, an option is a statement that changes the options or the builder from which you create
the client. In Python it is a keyword argument of the client or, if you pass the client a connection pool, of that pool.
`)
	names := map[string]string{
		"n": "N", "count": "N", "n+1": "N + 1", "rounds": "N / 5 + 1", "log2": "LOG2(N)", "repeats": "REPEATS",
		"attempts": "ATTEMPTS", "ms": "MILLISECONDS", "delay": "MILLISECONDS", "s": "SECONDS", "s/2": "SECONDS / 2",
		"seconds": "SECONDS", "go": "DURATION", "go/2": "DURATION / 2",
	}
	suffixes := map[string]string{"ms": "_MILLISECONDS", "s": "_SECONDS", "s/2": "_SECONDS / 2"}
	code := strings.NewReplacer(", ", "`, `", " if ", "` if `", "=", " = ")
	for _, release := range libraries().table().keys {
		fmt.Fprintf(&b, "\n## %s\n\n| Settings | Only for | Option |\n|---|---|---|\n", release)
		for _, e := range optionEntries(release) {
			option := "`" + os.Expand(e.option, func(placeholder string) string {
				if setting, format, isOther := strings.Cut(placeholder, ":"); isOther {
					return strings.ToUpper(string(patch.Path(setting).Base())) + suffixes[format]
				}
				return names[placeholder]
			}) + "`"
			option = strings.ReplaceAll(option, "\n", "`<br>`")
			if e.option == "" {
				option = "none"
			}
			fmt.Fprintf(&b, "| `%s` | %s | %s |\n", code.Replace(e.key), e.deployments, option)
		}
	}
	golden.File(t, "../../docs/reference/libraries.md", b.String())
}
