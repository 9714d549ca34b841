package keyspace

import (
	"fmt"
	"os"
	"testing"

	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// The output must match that of redis-cli --bigkeys on a real server with the same keys.
func TestBigKeys(t *testing.T) {
	want, err := os.ReadFile("testdata/redis-7.0.15/bigkeys.txt")
	if err != nil {
		t.Fatal(err)
	}
	db := New(&Keys{Dataset: Dataset{Count: 4, Values: []uint32{10, 20, 30, 700}, Elements: []uint32{0, 0, 0, 700},
		Names: func(key wire.Key) string {
			if key == 3 {
				return "tags"
			}
			return fmt.Sprintf("item:%d", key)
		}}}, 0, 0)
	if got := db.BigKeys(new(slots.Table), 0); got != string(want) {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}
