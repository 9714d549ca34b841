package bench

import (
	"bufio"
	"io"
	"strings"
	"testing"
	"testing/iotest"
	"time"
)

// skipReply must consume exactly one reply, however it is nested or divided among reads.
func TestSkipReply(t *testing.T) {
	for reply, wantErr := range map[string]string{
		"+OK\r\n":                  "",
		":-1\r\n":                  "",
		"$-1\r\n":                  "",
		"*-1\r\n":                  "",
		"*0\r\n":                   "",
		"$0\r\n\r\n":               "",
		"$8\r\n-ERR\r\n*1\r\n":     "",
		"*2\r\n-ERR no\r\n:1\r\n":  "",
		"-OOM no memory\r\n":       "OOM no memory",
		"%1\r\n":                   "the reply is not valid RESP2",
		"$x\r\n":                   "the reply is not valid RESP2",
		"*9223372036854775807\r\n": "the reply is not valid RESP2",
		"$9223372036854775807\r\n": "the reply is not valid RESP2",
		"*-2\r\n":                  "the reply is not valid RESP2",
		"\r\n":                     "the reply is not valid RESP2",

		"$100\r\n" + strings.Repeat("x", 100) + "\r\n":       "",
		"*3\r\n*2\r\n$1\r\na\r\n$-1\r\n*-1\r\n*1\r\n+OK\r\n": "",
	} {
		r := bufio.NewReaderSize(iotest.OneByteReader(strings.NewReader(reply+"next")), 32)
		gotErr := ""
		if err := skipReply(r); err != nil {
			gotErr = err.Error()
		}
		if rest, _ := io.ReadAll(r); gotErr != wantErr || string(rest) != "next" {
			t.Errorf("%q: error %q, and %q remains; want error %q", reply, gotErr, rest, wantErr)
		}
	}
	if err := skipReply(bufio.NewReader(strings.NewReader("*2\r\n$3\r\nab"))); err == nil {
		t.Error("a truncated reply is accepted")
	}
}

// Garbage would add pauses to the latency that the generator measures.
func TestSkipReplyDoesNotAllocate(t *testing.T) {
	reply := "*1000\r\n" + strings.Repeat("$16\r\n0123456789abcdef\r\n", 1000)
	text := strings.NewReader(reply)
	r := bufio.NewReader(text)
	if n := testing.AllocsPerRun(10, func() {
		text.Reset(reply)
		if err := skipReply(r); err != nil {
			t.Fatal(err)
		}
	}); n > 0 {
		t.Errorf("%v allocations for each reply", n)
	}
}

func TestReadTime(t *testing.T) {
	r := bufio.NewReader(strings.NewReader("*2\r\n$10\r\n1700000000\r\n$2\r\n25\r\n-NOPERM no\r\n"))
	if got, err := readTime(r); err != nil || !got.Equal(time.UnixMicro(1_700_000_000_000_025)) {
		t.Errorf("got %v, %v", got, err)
	}
	if _, err := readTime(r); err == nil || err.Error() != "NOPERM no" {
		t.Errorf("got %v, want the server's error", err)
	}
}
