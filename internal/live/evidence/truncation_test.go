package evidence

import (
	"fmt"
	"strings"
	"testing"
)

func TestIncompleteKeyScanIsReported(t *testing.T) {
	const (
		big     = "# Scanning the entire keyspace to find biggest keys as well as\n"
		hot     = "# Scanning the entire keyspace to find hot keys as well as\n"
		found   = "[00.00%] Biggest string found so far '\"a\"' with 1 bytes\n"
		sampled = "Sampled 2 keys in the keyspace!\n"
		biggest = "Biggest string found '\"a\"' has 1 bytes\n"
		totals  = "2 strings with 2 bytes (100.00% of keys, avg size 1.00)\n"
		whole   = big + found + sampled + biggest + totals
	)
	for _, c := range []struct {
		text       string
		incomplete bool
	}{
		{whole + whole, false},
		{hot + sampled, false},
		{hot, true},
		{big + found, true},
		{big + found + whole, true},
		{big + sampled + biggest, true},
		{big + "[12.50%] " + sampled + biggest + totals, true},
	} {
		e := New()
		err := e.ReadFrom("scan", strings.NewReader(c.text))
		if err != nil || strings.Contains(fmt.Sprint(e.Notes), "scan:1: this key scan is incomplete") != c.incomplete {
			t.Errorf("got %v and %q, want incomplete = %v for:\n%s", err, e.Notes, c.incomplete, c.text)
		}
	}
}

func TestTruncatedOutputIsReported(t *testing.T) {
	const server, clients = "# Server\nredis_version:7.0.15\n", "# Clients\nconnected_clients:1\n"
	const info = server + clients + "# Keyspace\n"
	config := strings.Repeat("maxmemory\n1000\n", 60)
	for text, want := range map[string]string{
		info + info:              "[]",
		server:                   "[]",
		config:                   "[]",
		info + server + clients:  "dump:6: this INFO output is incomplete",
		server + clients + info:  "dump:1: this INFO output is incomplete",
		config + "maxclients\n1": "dump:122: the last line has no end",
	} {
		e := New()
		if err := e.ReadFrom(
			"dump",
			strings.NewReader(text),
		); err != nil ||
			!strings.Contains(fmt.Sprint(e.Notes), want) {
			t.Errorf("got %v and %q, want %s for:\n%s", err, e.Notes, want, text)
		}
	}
}
