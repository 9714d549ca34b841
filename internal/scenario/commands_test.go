package scenario

import (
	"strings"
	"testing"
)

func TestCommandErrors(t *testing.T) {
	const workload = "[workload.w]\nkind = \"keys\"\nkeys = \"k\"\nrate = \"1/s\"\n"
	for text, want := range map[string]string{
		`mix = { "json.set" = 1 }`: `custom_writes = { "json.set" = "10us" }`,
		`mix = { vsim = 1 }`:       "VSIM is not modeled",
		`mix = { subscribe = 1 }`:  "Set subscribers",
		`mix = { multi = 1 }`:      `is one "exec"`,
		`consumer_group = "a"`:     "needs workers that send XREADGROUP",
		`mix = { flushall = 1 }`:   "FLUSHALL cannot be used here",
		`mix = { zrevrang = 1 }`:   `Did you mean "zrevrange"?`,
		`mix = { exec = 1 }`:       "EXEC needs the commands",
		`counts = { get = 3 }`:     "GET takes no count",
		`counts = { zrange = 3 }`:  "does not run ZRANGE",
		`max_length = 5`:           "only XADD takes it",
		`grows = true`:             "applies only to",
		`script = ["incr"]`:        "no command runs it",

		"mix = { eval = 1 }\nscript = [\"zrange ten\"]": "is not a command and its count",
		"mix = { zadd = 1 }\n[workload.q]\nkind = \"queue\"\n" +
			"keys = \"k\"\nrate = \"1/s\"": "ZADD would fail with WRONGTYPE",
		"mix = { eval = 1 }\nscript = [\"eval\"]":                                    "not modeled inside a script",
		"mix = { eval_ro = 1 }\nscript = [\"incr\"]":                                 "EVAL_RO may not write",
		"[node.costs]\ncustom_reads = { get = \"1us\" }":                             "GET is built in",
		"mix = { \"bf.add\" = 1 }\n[node.costs]\ncustom_writes.\"BF.ADD\" = \"1us\"": "",
	} {
		_, err := Parse("x.toml", []byte(workload+text+"\n"), Options{})
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got error %v, want %q", text, err, want)
		}
	}
}

func TestCommandNotes(t *testing.T) {
	const (
		a       = `workload.a = { kind = "keys", keys = ["k"], `
		b       = "\n" + `workload.b = { kind = "keys", keys = ["k"], `
		zset    = a + `rate = "1/s", type = "zset", elements = 50, mix = { zadd = 1 } }`
		readers = `workers = 1, mix = { xreadgroup = 1 }`
		writer  = "\n" + `workload.c = { kind = "keys", keys = ["k"], rate = "1/s", mix = { xadd = 1 } }`
	)
	for _, tt := range []struct{ text, want string }{
		{a + `rate = "1/s", type = "zset", elements = 5, mix = { get = 1 } }`, "GET works on a string"},
		{a + `rate = "1/s", value_size = "12KB", mix = { lcs = 1 } }`, "rejects LCS"},
		{a + `workers = 1, mix = { xread = 1 } }` + b + readers + " }" + writer, ""},
		{zset + b + `rate = "1/s", mix = { zunion = 1 } }`, ""},
		{zset + b + `rate = "1/s", type = "zset", elements = 9, mix = { zcard = 1 } }`,
			"start with 50 elements, not 9"},
		{zset + "\n" + `workload.b = { kind = "keys", keys = ["k", "l"], rate = "1/s" }`, ""},
		{a + readers + " }" + b + readers + " }", `Set consumer_group = "b"`},
		{a + readers + " }" + b + readers + `, consumer_group = "b" }` + writer, ""},
		{zset + "\n" + `cluster = { kind = "client-sharded", replicas = 1 }`, "cluster.replicas: has no effect"},
		{zset + "\n" + `cluster.kind = "client-sharded"`, ""},
	} {
		s, err := Parse("x.toml", []byte(tt.text+"\n"), Options{})
		if err != nil {
			t.Fatalf("%s: %v", tt.text, err)
		}
		if got := strings.Join(s.Notes(), "\n"); (got == "") != (tt.want == "") || !strings.Contains(got, tt.want) {
			t.Errorf("%s: got notes %q, want %q", tt.text, got, tt.want)
		}
	}
}
