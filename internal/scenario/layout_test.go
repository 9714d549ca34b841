package scenario

import (
	"fmt"
	"strings"
	"testing"

	"hotslot/workloads"
)

// Workload a states a layout. Each case wants the keys of b, or a part of the error.
func TestSharedLayouts(t *testing.T) {
	const (
		counter = `kind = "counter", key = "k:1"`
		one     = `kind = "keys", keys = "k:1"`
		three   = `kind = "keys", keys = "k:%d", count = 3`
		tagged  = `kind = "keys", keys = "{k}"`
		fields  = `kind = "keys", keys = "k:%d:%f", count = 2, fields = ["x", "y"]`
		field   = `kind = "keys", keys = "k:%d:y", count = 2`
		split   = ", shards = 2"
		copied  = ", copies = 2"
		other   = "error: it stores them in another way"
	)
	for _, tt := range []struct{ a, b, want string }{
		{counter + split, one, "k:1:0 k:1:1"},
		{counter + split, three, "k:0 k:1:0 k:1:1 k:2"},
		{counter + split, `kind = "keys", keys = ["a", "k:1", "k:01"]`, "a k:1:0 k:1:1 k:01"},
		{counter + split, `kind = "keys", keys = "k:%02d", count = 2`, "k:00 k:01"},
		{counter + split + ", same_slot = true", one, "{k:1}:0 {k:1}:1"},
		{`kind = "counter", key = "k:10"` + split, `kind = "keys", keys = "k:1%d", count = 2`, "k:10:0 k:10:1 k:11"},
		{three + split, counter, "k:1:0 k:1:1"},
		{three + split + ", sharded_keys = 1", counter, "k:1"},
		{three + copied + ", copied_keys = 1", `kind = "batch", keys = "k:%d", count = 2, size = 2`, "k:0:0 k:0:1 k:1"},
		{`kind = "keys", keys = "k:%d", count = 2` + copied, three, "k:0:0 k:0:1 k:1:0 k:1:1 k:2"},
		{`kind = "keys", keys = ["k:3", "k:1"]` + copied, `kind = "keys", keys = "k:%d", count = 5`,
			"k:0 k:1:0 k:1:1 k:2 k:3:0 k:3:1 k:4"},
		{fields + copied, field, "k:0:y:0 k:0:y:1 k:1:y:0 k:1:y:1"},
		{tagged + copied, tagged, "{k}:0 {k}:1"},
		{tagged + copied + ", same_slot = false", tagged, "{k#0} {k#1}"},
		{counter + split, one + ", mix.eval = 1, independent_shards = true", "k:1:0 k:1:1"},

		{counter + split, one + ", shards = 3", other},
		{counter + split, one + ", shards = 1", other},
		{counter + split, one + copied, other},
		{three + split, three + split + ", sharded_keys = 1", other},
		{tagged + copied, tagged + ", same_slot = false", other},
		{one + copied, counter, "error: INCR would change each copy differently"},
		{counter + split, one + ", mix.eval = 1", "error: its EVAL would see only one shard"},
		{field + copied, fields, "error: it has other fields as well"},
	} {
		const file = "workload.a = { rate = '1/s', %s }\nworkload.b = { rate = '1/s', %s }"
		s, err := Parse("f.toml", fmt.Appendf(nil, file, tt.a, tt.b), Options{})
		if reason, fails := strings.CutPrefix(tt.want, "error: "); fails || err != nil {
			if !strings.Contains(fmt.Sprint(err), "workload.b also uses keys of workload.a, but "+reason) {
				t.Errorf("%s | %s: got %v, want %s", tt.a, tt.b, err, tt.want)
			}
			continue
		}
		w, err := workloads.Build(s.Strategies[0].Settings.Workload("b").Spec, 3, workloads.NewCache())
		if err != nil {
			t.Fatal(err)
		}
		var names []string
		for i := range w.Keys().Len() {
			names = append(names, w.Keys().Name(i))
		}
		if got := strings.Join(names, " "); got != tt.want {
			t.Errorf("%s | %s: got %s, want %s", tt.a, tt.b, got, tt.want)
		}
	}
}
