package scenario

import (
	"strings"
	"testing"
)

func TestCommandErrors(t *testing.T) {
	const workload = "[workload.w]\nkind = \"keys\"\nkeys = \"k\"\nrate = \"1/s\"\n"
	for text, want := range map[string]string{
		`mix = { "json.set" = 1 }`: `custom_writes = { "json.set" = "10us" }`,
		`mix = { lcs = 1 }`:        "LCS is not modeled",
		`mix = { flushall = 1 }`:   "FLUSHALL cannot be used here",
		`mix = { zrevrang = 1 }`:   `Did you mean "zrevrange"?`,
		`mix = { exec = 1 }`:       "EXEC needs the commands",
		`counts = { get = 3 }`:     "GET takes no count",
		`counts = { zrange = 3 }`:  "does not run ZRANGE",
		`max_length = 5`:           "only XADD takes it",
		`grows = true`:             "applies only to",
		`script = ["incr"]`:        "no command runs it",

		"mix = { eval = 1 }\nscript = [\"zrange ten\"]":                              "is not a command and its count",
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
