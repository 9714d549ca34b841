package importer

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"hotslot/internal/live/evidence"
)

// Each command is recorded 100 times, with a different number for #.
func TestPatterns(t *testing.T) {
	for _, tt := range []struct{ name, commands, want string }{
		{"words", "incr auction:lot:#:bids, get listing:SKU-#:photo", "auction:lot:*:bids listing:*:photo"},
		{"constant keys", "get lock:ledger, incr views:home", "lock:* views:home"},
		{"constant known from other keys", "get lock:ledger, incr ledger:#", "ledger:* lock:ledger"},
		{"names as IDs", "get presence:alice, set presence:bob, del users:name:jsmith", "presence:* users:name:*"},
		{"letters as tokens", "get session:qwhzkfjvbxnm, get token:QWHZKFJV:#", "session:* token:k1:*"},
		{"tenants with other IDs", "get shop:umbrella:#, get shop:hooli:a#", "shop:k1:* shop:k2:*"},
		{"plural", "get tenants:wayne:#", "tenants:k1:*"},
		{"camel case", "get tenant:acme:#, set export:AcmeCorp:#", "export:k1:* tenant:k2:*"},
		{"other suffixes", "get restaurant:#:menu, get courier:#:route", "courier:*:route restaurant:*:menu"},
		{"other commands", "get fare:#, hget seat:#", "fare:* seat:*"},
		{"other IDs", "get fare:#, get seat:A#", "fare:* seat:*"},
		{"full names", "get ann_lee_#, get bob_ray_#", "k1_k2_* k3_k4_*"},
		{"word in many tags", "get {patient:#}:vitals", "{patient:*}:vitals"},
		{"words or names", "get fare:#, get seat:#", "k1:* k2:*"},
		{"tenants", "get acme:fare:#, get globex:fare:#", "*:fare:*"},
		{"tenant with its own command", "mset acme:fare:#, get globex:fare:#", "k1:fare:* k2:fare:*"},
		{"tenant with its own keys", "get acme:fare:#, del acme:export, get globex:fare:#", "*:export *:fare:*"},
		{"tenant among IDs", "set quota:acme:extra:#, get quota:t#", "quota:* quota:*:extra:*"},
		{"only tenant", "get tenant:acme:fare:#", "tenant:k1:fare:*"},
		{"name from a tag", "get {acme}:fare:#, lpush exports:Acme-daily", "exports:* {*}:fare:*"},
		{"address", "get ann.lee@example.org, incr hits:example.org", "* hits:*"},
		{"a list among hashes", "hset mq:#, lpush mq:pending", "mq:* mq:pending"},
		{"a name among hashes", "hset mq:#, hset mq:carol", "mq:*"},
		{"two lists among hashes", "hset mq:#, lpush mq:ann, lpush mq:bob", "mq:*"},
		{"words among bare IDs", "get 9f#, lpush chores, set chores-done-9f#", "* chores chores-done-*"},
		{"words before an ID", "get c:web.pages.9f#", "c:web.pages.*"},
		{"a name with its own command", "lpush inbox:#, lrange inbox:alice", "inbox:*"},
		{"a tenant before an ID", "get app:tenant-acme-#", "app:k1*"},
		{"token", "get reset:xKqPzRtw", "reset:*"},
	} {
		var all traffic
		for command := range strings.SplitSeq(tt.commands, ", ") {
			for i := range 100 {
				words := strings.Fields(strings.ReplaceAll(command, "#", fmt.Sprint(i)))
				all = append(all, &call{Call: evidence.Call{Name: words[0], Keys: words[1:]}, source: sourceMonitor})
			}
		}
		patterns := slices.Compact(slices.Sorted(maps.Values(newNamer(all, Options{}).patterns)))
		if got := strings.Join(patterns, " "); got != tt.want {
			t.Errorf("%s: got %s, want %s", tt.name, got, tt.want)
		}
	}
}
