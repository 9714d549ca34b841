package node

import (
	"strings"
	"testing"
	"time"

	"github.com/gomodule/redigo/redis"

	"hotslot/internal/testutil/realserver"
	"hotslot/sim/cost"
	"hotslot/sim/wire"
)

func spelled(m wire.Message) []string {
	keys := []string{"a"}
	if m.Command.IsMultiKey() {
		keys = append(keys, "b")
	} else if m.Command.Syntax().Keys == wire.KeysNone {
		keys = nil
	}
	return (&Shared{Costs: new(cost.Model)}).spell(&m, keys)
}

func TestSpell(t *testing.T) {
	for _, tt := range []struct {
		m    wire.Message
		want string
	}{
		{wire.Message{Size: 9}, "get a"},
		{wire.Message{Size: 2}, "mset a xx b xx"},
		{wire.Message{Size: 3, TTL: time.Minute}, "setex a 60 xxx"},
		{wire.Message{TTL: time.Second}, "pexpire a 1000"},
		{wire.Message{Size: 4, Arg: 2}, "hset a 0 xx 1 xx"},
		{wire.Message{Arg: 100}, "zrevrange a 0 99"},
		{wire.Message{Arg: wire.All}, "lrange a 0 -1"},
		{wire.Message{Arg: 500}, "hscan a 0 count 500"},
		{wire.Message{TTL: 500 * time.Millisecond}, "brpop a b 0.5"},
		{wire.Message{Size: 1, Arg: 1000}, "xadd a maxlen 1000 * data x"},
	} {
		tt.m.Command, _ = wire.ParseCommand(strings.Fields(tt.want)[0])
		if got := strings.Join(spelled(tt.m), " "); got != tt.want {
			t.Errorf("got %q, want %q", got, tt.want)
		}
	}
}

// A real server finds the same keys in a made-up command as the simulator does.
func TestSpellMatchesRealServers(t *testing.T) {
	realserver.Each(t, func(t *testing.T, p realserver.Program) {
		server, checked := p.Start(t), 0
		for _, name := range wire.Names() {
			c, _ := wire.ParseCommand(name)
			if c.Syntax().Keys == wire.KeysNone || c.Publishes() {
				continue
			}
			args, want := spelled(wire.Message{Command: c, Size: 3, TTL: time.Second}), "[a]"
			if c.IsMultiKey() {
				want = "[a b]"
			}
			got := server.Text("command getkeys " + strings.Join(args, " "))
			if known, _ := redis.Values(server.Do("command", "info", args[0])); known[0] == nil {
				continue // This version lacks the command.
			}
			if checked++; got != want {
				t.Errorf("the keys of %q are %s, want %s", args, got, want)
			}
		}
		if checked < 150 {
			t.Errorf("only %d commands were checked", checked)
		}
	})
}
