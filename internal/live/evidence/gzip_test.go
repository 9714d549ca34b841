package evidence

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"strings"
	"testing"
)

func TestGzipBombIsRejected(t *testing.T) {
	var member bytes.Buffer
	w := gzip.NewWriter(&member)
	w.Write(bytes.Repeat([]byte("a"), 4<<20))
	w.Close()
	err := New().ReadFrom("bomb.gz", bytes.NewReader(bytes.Repeat(member.Bytes(), 1000)))
	if !strings.Contains(fmt.Sprint(err), "unpack it first") {
		t.Errorf("got the error %v", err)
	}
}
