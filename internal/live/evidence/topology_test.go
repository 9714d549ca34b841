package evidence_test

import (
	"fmt"
	"strings"
	"testing"

	"hotslot/internal/live/evidence"
	"hotslot/internal/live/importer"
	"hotslot/internal/testutil/dumps"
)

// parseCluster returns the evidence in text, and the first error in its topology.
func parseCluster(text string) (*evidence.Evidence, error) {
	e := evidence.New()
	if err := e.ReadFrom("f", strings.NewReader(text)); err != nil {
		return nil, err
	}
	if err := e.Resolve(); err != nil {
		return nil, err
	}
	return e, e.TopologyErr
}

func TestCluster(t *testing.T) {
	c, err := parseCluster(dumps.NodesLine("a", "10.0.0.1:7000@17000", "master", "connected 0-99 200") +
		dumps.NodesLine("b", "::1:7001@17001,b.example", "slave", "connected") +
		dumps.NodesLine("c", ":7002@17002", "myself,master", "connected 300") +
		dumps.NodesLine("d", "10.0.0.4:7003", "master,fail?", "connected") + "\n" +
		dumps.NodesLine("e", ":0@0", "master,noaddr", "disconnected") +
		dumps.NodesLine("f", "10.0.0.5:7000@17000", "master,fail", "connected"))
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, p := range c.Primaries() {
		got = append(got, fmt.Sprintf("%s %s %s", p.Address(), p.ID[:1], p.Slots))
	}
	want := "10.0.0.1:7000 a [0-99 200]; 127.0.0.1:7002 c [300]; 10.0.0.4:7003 d []"
	if strings.Join(got, "; ") != want {
		t.Errorf("got %s, want %s", strings.Join(got, "; "), want)
	}
}

func TestClusterErrors(t *testing.T) {
	good := dumps.NodesLine("a", "h:1@2", "myself,master", "connected 0-16383")
	for want, text := range map[string]string{
		"f: no primary found":                dumps.NodesLine("a", "h:1@2", "myself,slave", "connected"),
		"no cluster found":                   "ERR This instance has cluster support disabled\n",
		"f:2: slot 5 already belongs to h:1": good + dumps.NodesLine("b", "h:2@2", "master", "connected 5"),
		`f:2: "5x" is not a slot`:            good + dumps.NodesLine("b", "h:2@2", "master", "connected 5x"),
		`f:2: "h:70000" is not HOST:PORT`:    good + dumps.NodesLine("b", "h:70000", "master", "connected"),
	} {
		if _, err := parseCluster(text); err == nil || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("got error %v, want %s", err, want)
		}
	}
}

func TestMalformedHostsAndIDsAreRejected(t *testing.T) {
	id := strings.Repeat("a", 40)
	hostFormats := []string{
		id + " BAD:1@2 master - 0 0 1 connected 0-16383\n",
		id + " h:1@2,BAD master - 0 0 1 connected 0-16383\n",
	}
	idFormats := []string{
		id + " h:1@2 slave BAD 0 0 1 connected\n",
		id + " h:1@2 master - 0 0 1 connected 0-16383 [5->-BAD]\n",
	}
	for want, formats := range map[string][]string{
		"is not a valid host name": hostFormats,
		"is not a node ID":         idFormats,
	} {
		for _, format := range formats {
			for _, bad := range []string{"$(touch${IFS}x)", "--eval", "a;b", "a`b`", "a'b", "a\x1b]0;b"} {
				text := strings.Replace(format, "BAD", bad, 1)
				_, err := parseCluster(text)
				if err == nil || !strings.HasPrefix(err.Error(), "f:") || !strings.Contains(err.Error(), want) {
					t.Errorf("%q: got %v, want %q with a position", text, err, want)
				}
				// An import goes on without the malformed value.
				if e, err := evidence.ImportTexts(t, text); err == nil &&
					strings.Contains(importer.NewDraft(e, importer.Options{}).String(), bad) {
					t.Errorf("%q: the scenario contains %q", text, bad)
				}
			}
		}
	}
}
