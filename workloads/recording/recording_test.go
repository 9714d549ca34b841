package recording

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"hotslot/sim"
	"hotslot/sim/wire"
)

// writeFile writes text to a temporary file and returns its path.
func writeFile(t testing.TB, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "recording")
	if err := os.WriteFile(path, []byte(text), 0o666); err != nil {
		t.Fatal(err)
	}
	return path
}

// playAll reads the recording at path and returns it with a transcript of one line per
// command.
func playAll(t testing.TB, path string) (*Recording, string) {
	t.Helper()
	r, err := Read(path, "", nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	var b strings.Builder
	p := r.Play(Assumptions{ValueBytes: 100})
	for p.Next() {
		fmt.Fprintf(&b, "%v %v", p.At, p.Command.Command)
		for _, key := range p.Keys {
			fmt.Fprintf(&b, " %q", r.Names()[key])
		}
		fmt.Fprintf(&b, " %d\n", p.ValueBytes)
	}
	if p.Err() != nil {
		t.Fatal(p.Err())
	}
	return r, b.String()
}

// The test data is real redis-cli monitor output from Redis 7.0.15. It includes escaped key
// names and values.
func TestRealMonitorOutput(t *testing.T) {
	r, got := playAll(t, "testdata/monitor-7.0.15.txt")
	const want = `0s SET "user:1" 16
33.961ms GET "user:1" 16
60.319ms SET "k b" 7
86.533ms MGET "user:1" "user:2" "k b" 41
110.583ms MSET "a" "b" "c" 2
132.326ms EVAL "{t}1" "{t}2" 2
153.155ms EXPIRE "user:1" 0
175.129ms SETEX "s" 2
193.945ms SETEX "s2" 2
212.106ms SET "s3" 2
235.135ms DEL "a" "b" 0
278.73ms INCR "n" 0
303.867ms SET "n" 2
331.037ms HSET "h" 0
357.533ms HGETALL "h" 0
379.308ms ZADD "z" 1
404.489ms XADD "st" 0
431.985ms XREAD "st" 0
484.392ms GET "é" 100
535.077ms GET "a" 2
571.597ms PUBLISH "ch" 3
631.253ms EVALSHA "kk" 2
653.104ms GET "it's" 100
681.905ms SET "UP" 1
702.236ms GET "new\nline" 100
`
	if got != want {
		t.Errorf("got\n%swant\n%s", got, want)
	}
	if len(r.Substitutions) > 0 || r.Commands != 25 || r.Omitted != 7 || r.Format != Monitor {
		t.Errorf("got substitutions %v, %d commands, %d omitted lines, format %s",
			r.Substitutions, r.Commands, r.Omitted, r.Format)
	}
}

// Key positions and the write and denyoom flags must match what Redis 7.0.15 reports in
// COMMAND GETKEYS and COMMAND INFO.
func TestKeyPositionsMatchRedis(t *testing.T) {
	data, err := os.ReadFile("testdata/getkeys-7.0.15.txt")
	if err != nil {
		t.Fatal(err)
	}
	// These commands are simulated according to their typical use, which may not match
	// their flags.
	exempt := strings.Fields("getex sort georadius georadiusbymember xgroup eval evalsha fcall " +
		"eval_ro evalsha_ro fcall_ro")
	known := newCommands()
	for line := range strings.Lines(string(data)) {
		parts := strings.Split(strings.TrimSpace(line), " | ")
		args := bytes.Fields([]byte(parts[0]))
		c := known[string(args[0])]
		if slices.Contains(strings.Fields(wire.UnmodeledCommands), string(args[0])) {
			continue
		}
		if c == nil || c.skipped {
			t.Errorf("%s is unknown or skipped", args[0])
			continue
		}
		keys, _ := c.findKeys(args[1:], nil)
		if got := string(bytes.Join(keys, []byte{' '})); got != parts[1] {
			t.Errorf("%s: keys %q, want %q", parts[0], got, parts[1])
		}
		if slices.Contains(exempt, string(args[0])) {
			continue
		}
		if c.As.Writes() != strings.HasPrefix(parts[2], "write") ||
			c.As.DenyOOM() != strings.HasSuffix(parts[2], "denyoom") {
			t.Errorf("%s is simulated as %v, but Redis flags it as %s", args[0], c.As, parts[2])
		}
	}
}

func TestCSV(t *testing.T) {
	r, got := playAll(t, writeFile(t, "\ufeffsize,Key,ttl,command,time\r\n"+
		"10,a,,set,100.5\r\n"+
		",\"b,\"\"c\",60,GET,100.75\r\n"+
		",a,,get,100.750000001\r\n"+
		"\r\n"+
		",,,ping,101\r\n"+
		",a  d,,mget,101\r\n"+
		"30,d,,get,102\r\n"+
		",d,,get,102"))
	const want = `0s SET "a" 10
250ms GET "b,\"c" 100
250.000001ms GET "a" 10
500ms MGET "a" "d" 20
1.5s GET "d" 30
1.5s GET "d" 30
`
	if got != want || r.Format != CSV || r.Truncated {
		t.Errorf("format %s, truncated %v, got\n%swant\n%s", r.Format, r.Truncated, got, want)
	}
	if bytes, known := r.usage[2].size, r.HasSize(2); !known || bytes != 30 {
		t.Errorf("initial size of d = %d bytes, want 30", bytes)
	}
}

func TestErrors(t *testing.T) {
	const head = "time,command,key\n"
	for _, tt := range []struct{ text, want string }{
		{"", `1: missing column time: the first line must name the columns, such as time,command,key,size`},
		{"1.5,get,a\n", `1: missing column time: the first line must name`},
		{"time,key,time\n", `1: duplicate column time`},
		{head, ` the file has no commands with keys`},
		{head + "1,ping,\n", ` the file has no commands`},
		{head + "1,get,a\n2,jump,a\n", `3: unknown commands: "jump" (1x); write commands = { "jump" = "skip" } in`},
		{head + "soon,get,a\n", `2: invalid time "soon"; write seconds, such as 12.25`},
		{head + "1800000000000,get,a\n", `2: invalid time "1800000000000"`},
		{head + "1,get,a\n0.5,get,a\n",
			`3: the timestamp is 500ms earlier than the previous one; sort the lines by time`},
		{head + "1,get\n", `2: found 2 values for 3 columns`},
		{head + "1,get,a,b\n", `2: found more values than the 3 columns; quote any key`},
		{head + "1,get,\n", `2: missing key`},
		{head + "1,get,\"a\n", `2: missing closing quote`},
		{"time,command,key,size\n1,set,a,big\n", `2: invalid size "big"; write the value size in bytes`},
		{"OK\n1.5 [0 127.0.0.1:1] \"get\" \"a\"\nhello\n", `3: not valid MONITOR output; expected a line such as`},
		{"OK\n1.5 [0 127.0.0.1:1] \"get\" \"a\n", `2: not valid MONITOR output`},
		{"OK\n1.5 [0 127.0.0.1:1] \"mset\" \"a\"\n", `2: the command "mset" has too few arguments`},
	} {
		path := writeFile(t, tt.text)
		_, err := Read(path, "", nil, nil)
		if err == nil || !strings.HasPrefix(err.Error(), path+":"+tt.want) {
			t.Errorf("%q: got error %v, want %s", tt.text, err, tt.want)
		}
	}
	if _, err := Read(t.TempDir(), "", nil, nil); err == nil || !strings.Contains(err.Error(), "not a regular file") {
		t.Errorf("reading a directory: got error %v", err)
	}
}

// All errors are reported together, and unknown commands can be skipped or substituted.
func TestUnknownCommands(t *testing.T) {
	const text = "time,command,key,size\n1,get,a,\n2,JSON.GET,a,\n3,bf.add,a,\n4,json.get,b,\n" +
		"soon,get,a,\n5,get,a\n6,get,a,\n"
	path := writeFile(t, text)
	_, err := Read(path, "", nil, nil)
	want := path + `:3: unknown commands: "json.get" (2x), "bf.add" (1x); write commands = { "json.get" = "skip", ` +
		`"bf.add" = "skip" } in the workload, or replace "skip" with a similar command, such as "get"` + "\n" +
		path + ":6: invalid time \"soon\"; write seconds, such as 12.25\n" + path + ":7: found 3 values for 4 columns"
	if err == nil || err.Error() != want {
		t.Errorf("got\n%v\nwant\n%s", err, want)
	}
	path = writeFile(t, strings.Join(strings.SplitAfter(text, "\n")[:5], ""))
	r, err := Read(path, "", map[string]string{"JSON.GET": "HGETALL", "bf.add": Skip}, nil)
	if err != nil {
		t.Fatal(err)
	}
	substitutions := []Substitution{{"json.get", wire.HGETALL, 2}}
	if r.Commands != 3 || r.Omitted != 1 || !slices.Equal(r.Substitutions, substitutions) {
		t.Errorf("got %d commands, %d omitted lines, substitutions %v", r.Commands, r.Omitted, r.Substitutions)
	}
}

// Interrupting redis-cli can leave an incomplete last line.
func TestTruncatedLastLine(t *testing.T) {
	const line = "1.5 [0 127.0.0.1:1] \"set\" \"a\" \"12345\"\n"
	r, got := playAll(t, writeFile(t, "OK\n"+line+line[:len(line)-4]))
	if got != "0s SET \"a\" 5\n" || !r.Truncated || r.Commands != 1 {
		t.Errorf("got truncated %v and %d commands:\n%s", r.Truncated, r.Commands, got)
	}
}

// Both formats yield the same commands, including for binary key names and for lines that
// span two blocks.
func TestFormatsAgree(t *testing.T) {
	var monitor, csv, want strings.Builder
	monitor.WriteString("OK\n")
	csv.WriteString("time,command,key,size\n")
	draws := sim.NewStream(1, "test")
	for i := range uint64(20_000) {
		name := make([]byte, 1+draws.At(i)%20)
		for j := range name {
			if name[j] = byte(draws.Sub(j).At(i)); name[j] == '\n' || name[j] == '\r' {
				name[j] = 'n' // CSV fields cannot contain line breaks
			}
		}
		size := int(draws.At(i) >> 32 % 200)
		at := time.Duration(i) * 1001 * time.Microsecond
		fmt.Fprintf(&monitor, "%.6f [0 127.0.0.1:1] \"SET\" %s \"%s\"\n", 1+at.Seconds(), escaped(name),
			strings.Repeat("x", size))
		fmt.Fprintf(&csv, "%.6f,set,\"%s\",%d\n", at.Seconds(), strings.ReplaceAll(string(name), `"`, `""`), size)
		fmt.Fprintf(&want, "%v SET %q %d\n", at, name, size)
	}
	for _, text := range []string{monitor.String(), csv.String()} {
		if r, got := playAll(t, writeFile(t, text)); got != want.String() {
			t.Errorf("%s: the replayed commands differ from those written", r.Format)
		}
	}
}

// escaped quotes text the way Redis's sdscatrepr does.
func escaped(text []byte) string {
	b := []byte{'"'}
	for _, c := range text {
		switch i := strings.IndexByte("\n\r\t\a\b", c); {
		case c == '\\' || c == '"':
			b = append(b, '\\', c)
		case i >= 0:
			b = append(b, '\\', "nrtab"[i])
		case c < ' ' || c > '~':
			b = fmt.Appendf(b, `\x%02x`, c)
		default:
			b = append(b, c)
		}
	}
	return string(append(b, '"'))
}

// Modifying or removing the file after it was validated stops the replay with an error.
func TestFileChanges(t *testing.T) {
	path := writeFile(t, "time,command,key\n1,get,a\n")
	r, err := Read(path, "", nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte("time,command,key\n1,get,b\n2,get,a\n"), 0o666); err != nil {
		t.Fatal(err)
	}
	p := r.Play(Assumptions{})
	if p.Next() || !strings.Contains(fmt.Sprint(p.Err()), path+": the file has changed since it was checked") {
		t.Errorf("replaying a modified file: got error %v", p.Err())
	}
	if err := os.Remove(path); err != nil {
		t.Fatal(err)
	}
	if p := r.Play(Assumptions{}); p.Next() || !errors.As(p.Err(), new(*Error)) {
		t.Errorf("replaying a removed file: got error %v", p.Err())
	}
}

// writeLongRecording writes a recording with the given numbers of commands and distinct
// keys.
func writeLongRecording(t testing.TB, commands, keys int) string {
	var b strings.Builder
	b.WriteString("OK\n")
	for i := range commands {
		fmt.Fprintf(&b, "%d.5 [0 127.0.0.1:1] \"set\" \"key:%d\" \"value\"\n", i, i*7919%keys)
	}
	return writeFile(t, b.String())
}

// Neither validation nor replay allocates per line.
func TestMemoryGrowsWithKeys(t *testing.T) {
	path := writeLongRecording(t, 200_000, 100)
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	r, err := Read(path, "", nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	p, n := r.Play(Assumptions{}), 0
	for p.Next() {
		n++
	}
	runtime.ReadMemStats(&after)
	if n != 200_000 || after.TotalAlloc-before.TotalAlloc > 4<<20 || after.Mallocs-before.Mallocs > 5000 {
		t.Errorf("%d lines allocated %d bytes in %d allocations", n, after.TotalAlloc-before.TotalAlloc,
			after.Mallocs-before.Mallocs)
	}
}

// Names whose hashes have the same upper half still get different numbers.
func TestHashCollisions(t *testing.T) {
	first, collisions := map[uint64]string{}, 0
	for i := range 400_000 {
		name := fmt.Sprint("key:", i)
		half := hashName([]byte(name)) >> 32
		other, ok := first[half]
		if first[half] = name; !ok {
			continue
		}
		k := keyTable{cells: make([]uint64, 4)} // a tiny table makes collisions likely
		k.add([]byte(other))
		k.add([]byte(name))
		if k.find([]byte(other)) != 0 || k.find([]byte(name)) != 1 {
			t.Errorf("%s and %s have numbers %d and %d", other, name, k.find([]byte(other)), k.find([]byte(name)))
		}
		if k.hasCollisions {
			collisions++
		}
	}
	if collisions == 0 {
		t.Error("the test produced no collisions")
	}
}

// FuzzRead checks that any file is either rejected with a position or can be replayed in full.
func FuzzRead(f *testing.F) {
	monitor, err := os.ReadFile("testdata/monitor-7.0.15.txt")
	if err != nil {
		f.Fatal(err)
	}
	for lines := range slices.Chunk(strings.SplitAfter(string(monitor), "\n"), 8) {
		f.Add(strings.Join(lines, ""))
	}
	f.Add("time,command,key,size\n1,set,\"a\"\"b\",10\n2,mget,a b,\n")
	f.Add("time,command,key,size,ttl\r\n0.5,setex,a,10,60\r\n0.25,del,a,,\r\n")
	path := writeFile(f, "")
	f.Fuzz(func(t *testing.T, text string) {
		if err := os.WriteFile(path, []byte(text), 0o666); err != nil {
			t.Fatal(err)
		}
		r, err := Read(path, "", nil, nil)
		if err != nil {
			if !errors.As(err, new(*Error)) && !errors.As(err, new(Errors)) {
				t.Fatalf("error has no position: %v", err)
			}
			return
		}
		p, n, last := r.Play(Assumptions{ValueBytes: 100}), 0, time.Duration(0)
		for ; p.Next(); n++ {
			if p.At < last || len(p.Keys) == 0 {
				t.Fatalf("command %d at %v, after %v, with %d keys", n, p.At, last, len(p.Keys))
			}
			last = p.At
		}
		if p.Err() != nil || n != r.Commands || last != r.Length {
			t.Fatalf("%d of %d commands in %v of %v: %v", n, r.Commands, last, r.Length, p.Err())
		}
	})
}

func BenchmarkPlay(b *testing.B) {
	r, err := Read(writeLongRecording(b, 1_000_000, 100_000), "", nil, nil)
	if err != nil {
		b.Fatal(err)
	}
	p := r.Play(Assumptions{})
	for b.Loop() {
		if !p.Next() {
			p.Restart()
		}
	}
}
