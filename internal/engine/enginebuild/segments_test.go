package enginebuild

import (
	"cmp"
	"testing"
)

func TestMergeSegments(t *testing.T) {
	const (
		before   = "\x00asm\x01\x00\x00\x00" + "\x05\x03\x01\x00\x01" // one page of memory
		after    = "\x00\x02\x01x"                                    // a custom section
		segments = "\x0b\x0e\x02" + "\x00\x41\x05\x0b\x01c" + "\x00\x41\x01\x0b\x02ab"
	)
	for _, tt := range []struct{ name, data, want string }{
		{"out of order", segments, "\x0b\x0c\x01" + "\x00\x41\x00\x0b\x06\x00ab\x00\x00c"},
		{name: "counted", data: "\x0c\x01\x02" + segments},
		{name: "passive", data: "\x0b\x04\x01" + "\x01\x01a"},
	} {
		want := before + cmp.Or(tt.want, tt.data) + after
		if got := mergeSegments([]byte(before + tt.data + after)); string(got) != want {
			t.Errorf("%s: got %q, want %q", tt.name, got, want)
		}
	}
}
