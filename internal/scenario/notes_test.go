package scenario

import (
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
)

// Valid but ineffective settings produce a note that names the affected strategies.
func TestNotes(t *testing.T) {
	folder := t.TempDir()
	commands := "time,command,key\n0,get,a\n1,get,b\n4,get,a\n"
	if err := os.WriteFile(filepath.Join(folder, "four.csv"), []byte(commands), 0o666); err != nil {
		t.Fatal(err)
	}
	const load = "workload.w = { kind = \"counter\", key = \"k\", rate = \"1k/s\" }\n"
	const head = load + "warmup = \"1s\"\nduration = \"9s\"\n[cluster]\nreplicas = 1\nnode_timeout = \"2s\"\n"
	const played = "[workload.rec]\nkind = \"recorded\"\nfile = \"four.csv\"\n"
	const cached = "[client.cache]\nentries = 10\nwarm = false\n"
	const keys = "[workload.k]\nkind = \"keys\"\nkeys = \"k:%d\"\nrate = \"1/s\"\n"
	const kill = "[event.kill]\ndo = \"kill\"\nnode = \"primary 0\"\n"
	const whole = ". The run lasts 10s including warm-up"
	const over = "workload.rec: the recording ends after 4s, and the workload is idle from then on. " +
		"Set loop = true or shorten the duration" + whole
	const unseen = "event.kill: with cluster.node_timeout = 2s, the run ends before the failure is detected" + whole
	const batch = "[workload.k]\nkind = \"batch\"\nkeys = \"{k}:%d\"\ncount = 9\nrate = \"1/s\"\ncommand = \"mset\"\n"
	const queued = "queue_rate = \"5/s\"\n"
	const unbuffered = "workload.k: writes to several keys or copies are sent at once, because only " +
		"single-key writes are buffered"
	for text, want := range map[string][]string{
		batch + queued + "size = 2\n":                     {unbuffered},
		batch + queued + "size = 1\n":                     nil,
		batch + "size = 2\n":                              nil,
		keys + queued + "mix = { set = 1 }\ncopies = 2\n": {unbuffered},

		played:                        {over},
		played + "loop = true\n":      nil,
		played + "speed = 0.4\n":      nil,
		played + "rate = \"0.3/s\"\n": nil,
		played + "[strategy.a]\n[strategy.b]\nduration = \"3s\"\n": {over + " (applies to a)"},
		played + "[strategy]\na = {}\nb = {}\nc = {}\nd = {}\ne = {}\nf.duration = \"3s\"\n": {
			over + " (applies to a, b, c and 2 more)"},
		cached + "ttl = \"10s\"\n": {
			"client.cache.ttl: the TTL of 10s is longer than the run, so no entry expires" + whole},
		cached + "ttl = \"10s\"\ninvalidate = \"tracking\"\n": nil,
		cached + "ttl = \"9s\"\n":                             nil,
		"[network]\nlatency = \"5s\"\n": {
			"network.latency: the mean round trip takes 10s, so no reply arrives" + whole,
		},
		keys + "mix = { setex = 1 }\nttl = \"10s\"\nprefill = 0\n": {
			"workload.k.ttl: the TTL of 10s is longer than the run, so no key expires" + whole},
		keys + "mix = { setex = 1 }\nttl = \"10s\"\n": nil,
		keys + "mix = { lpush = 1 }\nelements = 3\n": {"workload.k: values keep their size, " +
			"because LPUSH works on a list. Set type = \"list\" to let them grow and shrink"},
		keys + "mix = { lpush = 1 }\ntype = \"list\"\n": nil,
		keys + "mix = { hget = 1 }\nelements = 3\n":     nil,
		kill + "at = \"8s\"\n":                          {unseen},
		kill + "at = \"7900ms\"\n":                      nil,
		kill + "at = \"8s\"\nfor = \"1s\"\n":            nil,
		kill + "at = \"never\"\n":                       nil,
		kill + "at = \"8s\"\n[strategy.a]\n" +
			"cluster.kind = \"standalone\"\n": {`cluster.node_timeout: has no effect without cluster.kind = "cluster"`},
	} {
		s, err := Parse(filepath.Join(folder, "notes.toml"), []byte(head+text), Options{})
		if err != nil {
			t.Errorf("%s%v", text, err)
			continue
		}
		if got := s.Notes(); !reflect.DeepEqual(got, want) {
			t.Errorf("%sgot  %q\nwant %q", text, got, want)
		}
	}
}

// A setting is reported as unused only if it has no effect in any strategy.
func TestSettingsWithoutEffect(t *testing.T) {
	for _, test := range []struct{ setting, on string }{
		{"client.read_from = \"any\"", "cluster.replicas = 1"},
		{"proxy.workers = 2", "proxy.pods = 1"},
		{"client.pool.backoff = \"1s\"",
			"client = { connections = 1, pool = { keep_open = true, connect_timeout = \"1s\" } }"},
		{"cluster = { version = \"redis-7.0\", link_sendbuf_limit = \"1MB\" }", "cluster.version = \"redis-7.2\""},
		{"cluster.sentinels = 5", "cluster.kind = \"sentinel\""},
		{"cluster.version = \"redis-8.2\"\nnode = { io_threads = 2, prefetch_batch_max_size = 0, " +
			"costs = \"redis-7.0.15\" }", "node.costs.memory_access = \"470ns\""},
		{"node.tls_certificate = \"ecdsa-p256\"", "node.tls = true"},
		{"node.costs.tls_handshake = \"1ms\"", "node.tls = true"},
		{"node.costs.tls_connection = \"5us\"", "node.tls = true"},
		{"node.costs.tls_byte_ns = 1", "node.tls = true"},
		{"node.tls_auth_clients = true", "node.tls = true"},
		{"node.maxmemory_policy = \"allkeys-lru\"", "node.maxmemory = \"1GB\""},
		{"cluster = { version = \"redis-6.2\", allow_pubsubshard_when_down = false }",
			"cluster.version = \"redis-7.0\""},
		{"cluster = { kind = \"ignite\", version = \"valkey-9\" }", "cluster.kind = \"cluster\""},
		{"node.io_threads_do_reads = true", "node.io_threads = 4"},
		{"node.lfu_log_factor = 3", "node.maxmemory_policy = \"allkeys-lfu\""},
		{"node.lfu_decay_time = 3", "node.maxmemory_policy = \"allkeys-lfu\""},
		{"node.slot_snapshot_rate = \"1MB/s\"",
			"cluster.version = \"redis-8.4\"\nevent.e = { at = \"1s\", do = \"drain\", " +
				"node = \"primary 0\", tool = \"atomic\" }"},
	} {
		const workload = "\n[workload.w]\nkind = \"counter\"\nkey = \"k\"\nrate = \"1/s\"\n[strategy.as-it-is]\n"
		if notes := parse(t, test.setting+workload).Notes(); len(notes) != 1 {
			t.Errorf("%s: %q", test.setting, notes)
		}
		if notes := parse(t, test.setting+workload+"[strategy.on]\n"+test.on).Notes(); len(notes) != 0 {
			t.Errorf("%s with %s: %q", test.setting, test.on, notes)
		}
	}
}

// Keys default to lists if a workload pushes to them and none uses them as another
// type.
func TestInferredLists(t *testing.T) {
	const push = "[workload.push]\nkind = \"keys\"\nkeys = \"q:%d\"\nrate = \"1/s\"\nmix = { lpush = 1 }\n"
	const other = "[workload.other]\nkind = \"keys\"\nkeys = \"q:%d\"\nrate = \"1/s\"\n"
	for text, want := range map[string]string{
		push:                                "list",
		push + other + "mix = { lpop = 1 }": "list",
		push + other + "mix = { get = 1 }":  "",
		push + other + "mix = { hgetall = 1 }\ntype = \"hash\"": "",
		push + "stored_size = \"1KB\"":                          "",
	} {
		if got := parse(t, text).Strategies[0].Settings.Workloads[0].Type; got != want {
			t.Errorf("%s\nis of type %q, want %q", text, got, want)
		}
	}
}

// Only some reads are cached. Without a note, a workload with other reads would suggest that
// caching does not help.
func TestCacheWithoutGet(t *testing.T) {
	const head = "client.cache.entries = 10\n[workload.k]\nkeys = \"k:%d\"\ncount = 9\nrate = \"1/s\"\n"
	for text, notes := range map[string]int{
		`kind = "keys"`: 0,
		"kind = \"keys\"\nmix = { get = 0.5, hget = 0.5 }": 0,
		"kind = \"keys\"\nmix = { hgetall = 1 }":           0,
		"kind = \"keys\"\nmix = { hget = 1 }":              1,
		"kind = \"batch\"\ncommand = \"mget\"\nsize = 3":   0,
	} {
		s, err := Parse("cache.toml", []byte(head+text), Options{})
		if err != nil || len(s.Notes()) != notes {
			t.Errorf("%s: want %d notes: %v", text, notes, err)
		}
	}
}

func TestRedisSettingsInDataGrid(t *testing.T) {
	const file = "node.appendonly = true\n[workload.w]\nkind = \"counter\"\nkey = \"k\"\nrate = \"1/s\"\n" +
		"[strategy.redis]\n[strategy.grid]\ncluster.kind = \"hazelcast\""
	notes := parse(t, file).Notes()
	if len(notes) != 1 || !strings.HasSuffix(notes[0], "these settings (applies to grid)") {
		t.Errorf("got notes %q, want one for strategy grid", notes)
	}
}

// Script times that do not apply as written, and workers that cannot block, produce a note.
func TestCommandCaveats(t *testing.T) {
	const timed = "node.costs.commands = { eval = \"1ms\" }\n"
	const keys = "[workload.k]\nkind = \"keys\"\nkeys = \"k:%d\"\ncount = 9\n"
	const script = keys + "rate = \"1/s\"\nmix = { evalsha = 1 }\n"
	const jobs = "[workload.q]\npreset = \"bullmq\"\nrate = \"1/s\"\n"
	const xread = keys + "type = \"stream\"\nmix = { xread = 1 }\n"
	for _, test := range []struct{ with, without, want string }{
		{timed + script + "script = [\"incr\"]", timed + script, "does not apply"},
		{timed + script + "script_time = \"9us\"", script + "script_time = \"9us\"", "does not apply"},
		{timed + jobs, jobs, "added to every script"},
		{xread + "rate = \"1/s\"", xread + "workers = 9", "they return at once"},
	} {
		for text, want := range map[string]bool{test.with: true, test.without: false} {
			if notes := strings.Join(parse(t, text).Notes(), "\n"); strings.Contains(notes, test.want) != want {
				t.Errorf("%s\ngot notes %q; want %q in them: %v", text, notes, test.want, want)
			}
		}
	}
}

// Every pattern in a requirement matches a setting, so that renaming a setting cannot
// silently drop its note.
func TestRequirementsNameSettings(t *testing.T) {
	for _, r := range requirements {
		for _, pattern := range strings.Fields(r.settings) {
			one := requirement{prefix: r.prefix, settings: pattern}
			if !slices.ContainsFunc(slices.Concat(AllSettings()...),
				func(s Setting) bool { return one.covers(s.Path) }) {
				t.Errorf("%s%s matches no setting", r.prefix, pattern)
			}
		}
	}
}

// Settings with the same unmet requirement share a note, default values get none, and a
// strategy's own value is judged in that strategy alone.
func TestUnusedSettingNoteText(t *testing.T) {
	const file = `
workload.w = { kind = "counter", key = "k", rate = "1/s" }
node = { cpu_period = "50ms", cpu_burst = "1ms", repl_timeout = "60s" }
strategy.a.node = { tls = true, tls_auth_clients = true }
strategy.b.node.tls_auth_clients = true`
	want := []string{
		"node.cpu_period, node.cpu_burst: have no effect without a limit in node.cpu_limit",
		"strategy.b.node.tls_auth_clients: has no effect without node.tls = true",
	}
	if got := parse(t, file).Notes(); !slices.Equal(got, want) {
		t.Errorf("got  %q\nwant %q", got, want)
	}
}

func TestConsumerAndSubscriberNotes(t *testing.T) {
	const reader = `workload.read = { kind = "keys", keys = "s", workers = 1, mix = { xread = 1 } }
workload.w = { kind = "keys", rate = "1/s", `
	for _, test := range []struct {
		workload, note string
		want           bool
	}{
		{`keys = "s", mix = { xadd = 1 }`, "never get a job", false},
		{`keys = "typo", mix = { xadd = 1 }`, "never get a job", true},
		{`keys = "s", mix = { xlen = 1 }`, "never get a job", true},
		{`keys = "c", mix = { publish = 1 }, subscribers = 2, slow_subscribers = 2`, "more than subscribers", false},
		{`keys = "c", mix = { publish = 1 }, subscribers = 2, slow_subscribers = 3`, "more than subscribers", true},
	} {
		s, err := Parse("f.toml", []byte(reader+test.workload+" }"), Options{})
		if err != nil {
			t.Fatal(err)
		}
		if got := strings.Join(s.Notes(), "\n"); strings.Contains(got, test.note) != test.want {
			t.Errorf("%s: got notes %q, want %q to appear = %t", test.workload, got, test.note, test.want)
		}
	}
}

// notesAbout returns the notes of a scenario with the given settings that start with a prefix.
func notesAbout(t *testing.T, prefix, settings string) string {
	t.Helper()
	const load = "workload.w = { kind = \"counter\", key = \"k\", rate = \"1/s\" }\n"
	notes := parse(t, load+strings.ReplaceAll(settings, "; ", "\n")).Notes()
	isOther := func(note string) bool { return !strings.HasPrefix(note, prefix) }
	return strings.Join(slices.DeleteFunc(notes, isOther), "\n")
}

func TestSettingsFixedByService(t *testing.T) {
	const managed = `node.type = "cache.r7g.large"; `
	for _, test := range []struct{ path, settings, want string }{
		{"node.io_threads", managed + `node.io_threads = 4`, "does not let you set"},
		{"node.io_threads", managed + `[strategy.a]; [strategy.b]; node.io_threads = 4`, "(applies to b)"},
		{"node.io_threads", managed + `node.io_threads = 1`, ""},
		{"node.io_threads", `node.io_threads = 4`, ""},
		{"node.maxclients", managed + `node.maxclients = 100_000`, "does not let you set"},
		{"node.maxclients", managed + `node.maxclients = 65_000`, ""},
		{"node.maxmemory", managed + `node.maxmemory = "1GB"`, ""},
		{"cluster.cores", managed + `cluster.cores = 16`, "does not let you set"},
		{"network.node_bandwidth", managed + `network.node_bandwidth = "1Gbit/s"`, "does not let you set"},
	} {
		got := notesAbout(t, test.path, test.settings)
		if !strings.Contains(got, test.want) || test.want == "" && got != "" {
			t.Errorf("%s: got the note %q, want %q", test.settings, got, test.want)
		}
	}
}

func TestJobNotes(t *testing.T) {
	const job = "[workload.job]\nkind = 'burst'\nkeys = 'row:%d'\nsize = 1000\nworkers = 1\nevery = '24h'\n"
	const rise = "[workload.api]\nkind = 'counter'\nkey = 'c'\nrate = '1/s'\nsteps = [{ at = '5s', rate = '9/s' }]\n"
	const rows = job + "count = 1000\n"
	for text, want := range map[string]string{
		job:         "uses the same key 1000 times",
		rows:        "",
		rows + rise: "before the load rises",
	} {
		s, err := Parse("notes.toml", []byte(text), Options{})
		if err != nil {
			t.Fatal(err)
		}
		if got := strings.Join(s.Notes(), "\n"); !strings.Contains(got, want) || want == "" && got != "" {
			t.Errorf("%s\ngot the notes %q, want %q", text, got, want)
		}
	}
}
