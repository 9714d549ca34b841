package reports

import (
	"strings"
	"testing"

	"hotslot/reports/doc"
	"hotslot/result"
)

// Code is never wrapped, however narrow the terminal is.
func TestCodeBlocks(t *testing.T) {
	m := result.Mitigation{
		Name: "fix", Library: "lib", Directives: []string{"hz 20", "sentinel parallel-syncs mymaster 2"},
		Options: []string{"options.ReadTimeout = 500 * time.Millisecond", "// call c()"},
	}
	const want = `For fix, in lib:
options.ReadTimeout = 500 * time.Millisecond
// call c()

For fix, in redis.conf:
hz 20

For fix, in sentinel.conf:
sentinel parallel-syncs mymaster 2
`
	var got strings.Builder
	d := doc.Document{Blocks: codeBlocks("", m)}
	if err := d.WriteText(&got, 30, false); err != nil || got.String() != want {
		t.Errorf("got %v and:\n%s\nwant:\n%s", err, &got, want)
	}
}
