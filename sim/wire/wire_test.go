package wire

import (
	"strings"
	"testing"
	"time"
	"unsafe"
)

func TestCommands(t *testing.T) {
	for c := range firstCustom {
		for _, name := range []string{c.String(), strings.ToLower(c.String())} {
			if got, ok := ParseCommand(name); !ok || got != c {
				t.Errorf("%q is command %d, %v; want %d", name, got, ok, c)
			}
		}
		if !c.HasKeys() && (c.Writes() || c.IsMultiKey()) {
			t.Errorf("%v has no keys but is marked as a write or multi-key command", c)
		}
	}
	if _, ok := ParseCommand("FLUSHALL"); ok {
		t.Error("ParseCommand accepted FLUSHALL, which is not modeled")
	}
}

func TestBytes(t *testing.T) {
	for _, tt := range []struct {
		m    Message
		want int64
	}{
		{Message{Command: GET, Keys: 1, Size: 100}, 13 + 27},
		{Message{Command: SET, Keys: 1, Size: 100}, 13 + 27 + 107},
		{Message{Command: MSET, Keys: 3, Size: 100}, 14 + 3*(27+107)},
		// a 2-byte key; the length prefix is still counted as two digits
		{Message{Command: GET, Keys: 1, KeyLenDelta: 2 - TypicalKeyLen}, 21 + 1},
		{Message{Command: PING}, 14},
		{Message{Kind: MsgReply, Command: GET, Keys: 1, Size: 100}, 107},
		{Message{Kind: MsgReply, Command: MGET, Keys: 3, Size: 100}, 4 + 3*107},
		{Message{Kind: MsgReply, Command: MSET, Keys: 3, Size: 100}, 5},
		{Message{Kind: MsgReply, Command: GET, Keys: 1, Size: 100, Status: Moved}, 40},
		{Message{Kind: MsgReply, Command: ClusterSlots, Size: 360}, 360},
		{Message{Kind: MsgReplicate, Command: SET, Keys: 1, Size: 1234}, 1234},
		{Message{Kind: MsgReply, Command: MGET, Keys: 1000, Size: 1 << 31}, 4 + 1000*(1<<31+7)},
	} {
		if got := tt.m.Bytes(); got != tt.want {
			t.Errorf("%v of kind %d, %v: %d bytes, want %d", tt.m.Command, tt.m.Kind, tt.m.Status, got, tt.want)
		}
	}
}

// Every command and attempt of an operation must have its own random draws.
func TestDraw(t *testing.T) {
	seen := map[uint64]Message{}
	for load := range 3 {
		for n := range uint64(20) {
			for part := range uint16(10) {
				for hops := range uint16(6) {
					m := Message{ID: NewOpID(load, n), Part: part, Hops: hops}
					for salt := range uint64(4) {
						if other, ok := seen[m.DrawIndex()^salt]; ok {
							t.Fatalf("%+v and %+v have the same draw index", m, other)
						}
						seen[m.DrawIndex()^salt] = m
					}
				}
			}
		}
	}
}

func TestOpID(t *testing.T) {
	if id := NewOpID(63, 1<<WorkloadShift-1); id.Workload() != 63 || id>>IDBits != 0 || NewOpID(5, 7).Workload() != 5 {
		t.Errorf("operation %d of load %d", id, id.Workload())
	}
}

// The full message of each status must begin with its error code.
func TestStatusText(t *testing.T) {
	for s := range NumStatuses {
		if text := s.Text(3999, "127.0.0.1:6381"); !strings.HasPrefix(text, s.String()) {
			t.Errorf("%v: %q", s, text)
		}
	}
	if got := Moved.Text(3999, "127.0.0.1:6381"); got != "MOVED 3999 127.0.0.1:6381" {
		t.Errorf("%q", got)
	}
}

// Each additional key and each byte of a value adds to the cost of a command.
func TestCost(t *testing.T) {
	c := Cost{Base: 1000, Key: 100, Byte: 500}
	for _, tt := range []struct {
		keys  uint16
		value uint32
		want  time.Duration
	}{{0, 0, 1000}, {1, 0, 1000}, {1, 7, 1003}, {3, 0, 1200}, {3, 100, 1350}, {2, 1 << 31, 1100 + 1<<31}} {
		if got := c.Of(&Message{Keys: tt.keys, Size: int64(tt.value)}); got != tt.want {
			t.Errorf("%d keys with %d bytes each cost %v, want %v", tt.keys, tt.value, got, tt.want)
		}
	}
}

// TailByte applies to each value separately, and only beyond its first 1,000 bytes.
func TestCostOfLargeValues(t *testing.T) {
	c := Cost{Byte: 500, TailByte: 100}
	for size, want := range map[int64]time.Duration{900: 3 * 450, 1000: 3 * 500, 3000: 3 * (500 + 200)} {
		if got := c.Of(&Message{Keys: 3, Size: size}); got != want {
			t.Errorf("3 keys with %d bytes each cost %v, want %v", size, got, want)
		}
	}
}

// Messages dominate the memory traffic of a run, so a third cache line would be costly.
func TestMessageFitsTwoCacheLines(t *testing.T) {
	if size := unsafe.Sizeof(Message{}); size > 128 {
		t.Errorf("Message is %d bytes, want at most 128", size)
	}
}
