package evidence

import (
	"bytes"
	"compress/gzip"
	"encoding/binary"
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"unicode/utf16"

	"hotslot/internal/testutil/dumps"
	"hotslot/sim/slots"
)

// importTexts writes each text to a file and imports them all. A text may start with
// a file name and "\x00".
func importTexts(t *testing.T, texts ...string) (*Evidence, error) {
	t.Helper()
	dir := dumps.WriteFiles(t, texts...)
	e, err := importPath(dir)
	if err != nil {
		err = fmt.Errorf("%s", strings.ReplaceAll(err.Error(), dir+string(filepath.Separator), ""))
	}
	return e, err
}

// importPath imports a file or directory.
func importPath(path string) (*Evidence, error) {
	e := New()
	if err := e.ReadPath(path); err != nil {
		return nil, err
	}
	return e, e.Resolve()
}

// The files in testdata/odd describe one cluster in the many ways that people paste
// it: with prompts, warnings, colors or Windows line endings, as JSON, and with host
// names or IPv6 addresses.
func TestTopologyFormats(t *testing.T) {
	files, _ := filepath.Glob("../importer/testdata/odd/*")
	want := slots.SingleOwner(2)
	for slot := range 13523 {
		want[slot] = 0
		if 5461 <= slot && slot <= 10922 {
			want[slot] = 1
		}
	}
	for _, file := range files {
		e, err := importPath(file)
		if filepath.Base(file) == "no-password.txt" {
			if err == nil || !strings.Contains(err.Error(), "no-password.txt:1: the server requires a password") {
				t.Errorf("%s: got %v", file, err)
			}
			continue
		}
		if err != nil {
			t.Error(err)
			continue
		}
		if len(e.Nodes) != 3 || *e.Owners() != *want {
			t.Errorf("%s: got %d nodes or the wrong slots", file, len(e.Nodes))
		}
		if n := e.Nodes[1]; n.Port != 7002 || n.Host != "127.0.0.1" && n.Host != "::1" {
			t.Errorf("%s: the second primary is %s", file, n.Address())
		}
		if name := filepath.Base(file); strings.HasPrefix(name, "cluster-nodes") && len(e.OpenSlots) != 1 {
			t.Errorf("%s: got open slots %v", file, e.OpenSlots)
		}
	}
}

// Malformed input gets a note, or an error if nothing else is usable.
func TestMalformedSources(t *testing.T) {
	id := strings.Repeat("a", 40)
	for want, text := range map[string]string{
		"no cluster found in 0. Save the output of redis-cli cluster nodes": "hello\n",
		`0:2: "16384" is not a slot (0 to 16383)`: "\n" + id +
			" h:1@2 master - 0 0 1 connected 0-16384\n",
		`0:1: slot range "9-3" is backward`: id +
			" h:1@2 master - 0 0 1 connected 9-3\n",
		"0:1: this CLUSTER NODES line is truncated": id + " h:1@2 mas",
		`0:1: "99999" is not a slot`: id +
			" h:1@2 master - 0 0 1 connected 9 [99999->-" + id + "]\n",
		"0:2: 10.0.0.2:6379 claims slots that belong to 10.0.0.1:6379": dumps.Member("1", "", "0-5") +
			dumps.Member("2", "", "5-9"),
		"0:8: cmdstat_get has no valid calls": strings.Replace(dumps.InfoPair("1", 10),
			"calls=1000", "calls=NaN", 1),
		"0:11: these counters imply 1e+08 ops/s":             dumps.InfoPair("1", 1e9),
		"0:1: this is not a text file. If it is an archive":  "nodes.txt\x00\x00\x00",
		"no cluster found: the sources describe no nodes":    strings.Repeat(" ", 1<<17),
		"0:3: invalid or incomplete JSON":                    "{\n\"a\": 1,\n?\n}",
		"0:1: invalid or incomplete JSON":                    `{"status":"success","data":{"result":[`,
		"0:1: CLUSTER SLOT-STATS: \"16384\" is not a slot":   "16384\nkey-count\n3\n",
		"0:1: the server requires a password. Run":           "NOAUTH Authentication required.\n",
		"0:1: An error occurred (ExpiredToken) when calling": "An error occurred (ExpiredToken) when calling x\n",
		"0:1: Prometheus returned an error: 1:3: parse error": `{"status":"error","error":"1:3: ` +
			`parse error"}`,
		"0:2: the query returned no series": "\n" +
			`{"status":"success","data":{"result":[]}}`,
		"0:1: the series have no metric names": `{"data":{"result":[{"metric":{"cmd":"get"},` +
			`"values":[[1797897600,"1"]]}]}}`,
	} {
		e, err := importTexts(t, "0\x00"+text)
		got := fmt.Sprint(err)
		if err == nil {
			got = strings.Join(e.Notes, "\n")
		}
		if !strings.Contains(got, want) {
			t.Errorf("%.200q: got %s, want %s", text, got, want)
		}
		// The same input does not keep other sources from being imported.
		if _, err := importTexts(t, "0\x00"+text, "1\x00"+dumps.InfoPair("7", 1000)); err != nil {
			t.Errorf("%.200q with INFO: %v", text, err)
		}
	}
}

// Servers with the same port are distinguished by a heading, a file name or a
// prompt.
func TestMatchServersToNodes(t *testing.T) {
	line := func(digit, address, slots string) string {
		return strings.Repeat(digit, 40) + " " + address + "@16379 master - 0 0 1 connected " + slots + "\n"
	}
	info := func(run string) string { return "# Server\nredis_version:7.0.15\nrun_id:" + run + "\ntcp_port:6379\n" }
	e, err := importTexts(t, line("a", "10.0.0.1:6379", "0-99")+line("b", "10.0.0.2:6379", "100-200")+
		line("c", "10.0.0.3:6379", "201-16383")+
		line("d", "10.0.0.33:6379", ""),
		"== 10.0.0.2:6379 ==\n"+info("two"), "10.0.0.33.txt\x00"+info("four"),
		"x\x00redis-cli -h 10.0.0.1 info\n"+info("one"),
		"y\x0010.0.0.3:6379> info\n"+info("three"))
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, n := range e.Nodes {
		if n.Server != nil {
			got = append(got, n.runID)
		}
	}
	if strings.Join(got, " ") != "one two three four" {
		t.Errorf("got %v; %v", got, e.Notes)
	}
}

// PowerShell redirects output to files as UTF-16.
func TestUTF16(t *testing.T) {
	for _, order := range []binary.AppendByteOrder{binary.LittleEndian, binary.BigEndian} {
		text := ""
		for _, unit := range utf16.Encode([]rune("\ufeff🙂\n" + dumps.Member("1", "", "0-8191") +
			dumps.Member("2", "", "8192-16383"))) {
			text += string(order.AppendUint16(nil, unit))
		}
		if e, err := importTexts(t, "a\x00"+text); err != nil || len(e.Nodes) != 2 || e.Nodes[1].Host != "10.0.0.2" {
			t.Errorf("%v: %v", order, err)
		}
	}
}

// Dumps of two clusters are an error, but several dumps of one cluster are not.
func TestTwoClusters(t *testing.T) {
	one := dumps.Member("1", "", "0-8191")
	two := dumps.Member("2", "", "8192-16383")
	three := dumps.Member("3", "", "0-16383")
	if _, err := importTexts(t, one+two, two+one); err != nil {
		t.Error(err)
	}
	if _, err := importTexts(t, one, two); err != nil { // redis-cli cluster nodes | grep myself
		t.Error(err)
	}
	_, err := importTexts(t, one+two, "b\x00\n"+three)
	want := "b:2: 10.0.0.3:6379 is in a different cluster from 10.0.0.1:6379 in "
	if err == nil || !strings.HasPrefix(err.Error(), want) {
		t.Errorf("got %v, want %s", err, want)
	}
}

// A truncated gzip file is used up to the point where it ends.
func TestTruncatedGzip(t *testing.T) {
	var packed bytes.Buffer
	w := gzip.NewWriter(&packed)
	w.Write([]byte(dumps.Member("1", "", "0-16383")))
	w.Flush()
	w.Write(make([]byte, 1000))
	w.Close()
	e, err := importTexts(t, "a\x00"+packed.String()[:packed.Len()-20])
	if err != nil || len(e.Nodes) != 1 ||
		!strings.Contains(strings.Join(e.Notes, "\n"), "a:2: the compressed file is truncated") {
		t.Errorf("%v; notes %q", err, e.Notes)
	}
}

// JSON is recognized anywhere in a file.
func TestJSONAfterOtherOutput(t *testing.T) {
	series := func(name, cmd string) string {
		return fmt.Sprintf(
			`{"status":"success","data":{"result":[{"metric":{"__name__":%q,"cmd":%q,"instance":"10.0.0.1:6379"},`+
				`"values":[[1797900000,"10"],[1797900100,"20"]]}]}}`+"\n", name, cmd)
	}
	e, err := importTexts(t,
		dumps.Member("1", "", "0-16383")+"\n"+series("redis_cpu_user_main_thread_seconds_total", "")+
			series("redis_commands_total", "get")+`["maxmemory", "1024000"]`+"\n")
	if err != nil {
		t.Fatal(err)
	}
	l := e.Nodes[0].Load
	if l == nil || l.CPU != 0.1 || l.Calls["get"].Calls != 0.1 || len(e.Config["maxmemory"]) != 1 {
		t.Errorf("got %+v, settings %v", l, e.Config)
	}
}
