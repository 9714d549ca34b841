package importer

import (
	"cmp"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"
)

const password = "not-a-real-password"

// call sends a command to the server at a port.
func call(port string, command ...string) string {
	out, _ := exec.Command("redis-cli", append([]string{"-p", port, "-a", password}, command...)...).Output()
	return string(out)
}

// await waits until the answer to a command has a text in it.
func await(t *testing.T, text, port string, command ...string) {
	t.Helper()
	for end := time.Now().Add(time.Minute); !strings.Contains(call(port, command...), text); {
		time.Sleep(50 * time.Millisecond)
		if time.Now().After(end) {
			t.Fatalf("no %s in the answer to %s: %s", text, command, call(port, command...))
		}
	}
}

// givenPorts are those that freePort has returned. Their servers may not listen yet.
var givenPorts sync.Map

// freePort returns a port that nobody listens on. It is below those that the kernel gives to outgoing connections.
func freePort() string {
	for {
		port := strconv.Itoa(20000 + rand.IntN(10000))
		if _, given := givenPorts.LoadOrStore(port, true); given {
			continue
		}
		if l, err := net.Listen("tcp", "127.0.0.1:"+port); err == nil {
			l.Close()
			return port
		}
	}
}

// cluster starts two primaries on loopback, and returns their ports.
func cluster(t *testing.T, server string) (ports []string) {
	var buses []string
	for i := range 2 {
		ports, buses = append(ports, freePort()), append(buses, freePort())
		c := exec.Command(server, "--bind", "127.0.0.1", "--port", ports[i], "--cluster-port", buses[i], "--cluster-enabled", "yes",
			"--cluster-node-timeout", "20000", "--save", "", "--dir", t.TempDir(), "--requirepass", password)
		if err := c.Start(); err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { c.Process.Kill(); c.Wait() })
		await(t, "PONG", ports[i], "ping")
		call(ports[i], "config", "set", "cluster-slot-stats-enabled", "yes")
		call(ports[i], "cluster", "addslotsrange", fmt.Sprint(8192*i), fmt.Sprint(8192*i+8191))
	}
	call(ports[1], "cluster", "meet", "127.0.0.1", ports[0], buses[0])
	for _, port := range ports {
		await(t, "cluster_state:ok", port, "cluster", "info")
		call(port, "config", "resetstat")
	}
	return ports
}

// A running cluster gets only the commands that were named before: its own statistics tell. REDIS_SERVERS lists the
// programs to try, which must be there; else it is redis-server, if that is installed.
func TestReadLive(t *testing.T) {
	servers := os.Getenv("REDIS_SERVERS")
	if _, err := exec.LookPath("redis-server"); servers == "" && (err != nil || testing.Short()) {
		t.Skip("needs redis-server, and some seconds")
	}
	for _, server := range strings.Fields(cmp.Or(servers, "redis-server")) {
		t.Run(filepath.Base(server), func(t *testing.T) {
			t.Parallel()
			importLive(t, cluster(t, server))
		})
	}
}

func importLive(t *testing.T, ports []string) {
	load := exec.Command("redis-cli", "-p", ports[0], "-a", password, "-r", "-1", "-i", "0.002", "incr", "views")
	if err := load.Start(); err != nil {
		t.Fatal(err)
	}
	defer func() { load.Process.Kill(); load.Wait() }()
	await(t, "cmdstat_incr", ports[0], "info", "commandstats")
	call(ports[0], "config", "resetstat")
	said := ""
	e, w := NewEvidence(), Watch{For: 600 * time.Millisecond, Say: func(command string) { said += strings.ToLower(command) + "\n" }}
	if !strings.Contains(call(ports[0], "config", "get", "cluster-slot-stats-enabled"), "enabled") {
		w.Monitor = time.Second // nothing else finds the hot slot
	}
	if err := errors.Join(e.ReadLive(t.Context(), "redis://:"+password+"@127.0.0.1:"+ports[1], w), e.Settle()); err != nil {
		t.Fatal(err)
	}
	d := e.Draft(options)
	text := said + d.String()
	says(t, text, "primaries = 2", `node_timeout = "20s"`, "slot 5383", "counters of the nodes", "each node> auth")
	if len(e.Pings) != 1 || !options.Valid(d.String()) || strings.Contains(text, password) || w.Monitor == 0 && strings.Contains(said, "monitor") {
		t.Errorf("pings %v, notes %q, in\n%s", e.Pings, e.Notes, text)
	}
	for _, port := range ports {
		stats := regexp.MustCompile(`cmdstat_(.+):calls=(\d+)`).FindAllStringSubmatch(call(port, "info", "commandstats"), -1)
		if len(stats) == 0 {
			t.Errorf("%s has no statistics", port)
		}
		for _, m := range stats {
			name, sent := strings.ReplaceAll(m[1], "|", " "), int(number(m[2]))
			named := strings.Count(said, port+"> "+name)
			ours := name == "incr" || name == "config resetstat" || name == "config get" && port == ports[0] && sent == 1
			if sent != named && !ours && name != "auth" && (name != "ping" || named == 0) {
				t.Errorf("%s got %s %d times, after\n%s", port, name, sent, said)
			}
		}
	}
	err := NewEvidence().ReadLive(t.Context(), "redis://:wrong@127.0.0.1:"+ports[0], w)
	if err == nil || !strings.Contains(err.Error(), "the server wants another password") {
		t.Errorf("with a wrong password: %v", err)
	}
}

func TestNoServer(t *testing.T) {
	if _, err := exec.LookPath("redis-cli"); err != nil {
		t.Skip("redis-cli is not installed")
	}
	err := NewEvidence().ReadLive(t.Context(), "redis://127.0.0.1:1", Watch{Say: func(string) {}})
	if err == nil || !strings.Contains(err.Error(), "127.0.0.1:1: Could not connect") {
		t.Errorf("got %v", err)
	}
}

// redisCLI puts a redis-cli first in PATH whose answers depend on its arguments: the cases of a shell.
func redisCLI(t *testing.T, cases string) {
	t.Helper()
	dir := t.TempDir()
	if err := os.WriteFile(dir+"/redis-cli", []byte("#!/bin/sh\ncase \"$*\" in"+cases+"\nesac\n"), 0o755); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", dir+":"+os.Getenv("PATH"))
}

// A node that calls itself by an address of another network is asked where it answered. Newer versions are asked for
// hot slots and keys, and tracking ends with it.
func TestNewerServerElsewhere(t *testing.T) {
	redisCLI(t, `
*"localhost "*"CLUSTER NODES") printf '%s' '`+strings.Replace(member("1", "", "0-16383"), "master", "myself,master", 1)+`' ;;
*"localhost "*"INFO ALL") printf 'redis_version:8.8.0\nrun_id:1\ntcp_port:6379\n' ;;
*"localhost "*"HOTKEYS GET") printf 'tracking-active\n0\nall-commands-all-slots-us\n10\nby-cpu-time-us\nviews\n8\n\n' ;;
*"localhost "*) ;;
*) echo "Could not connect to $*" >&2; exit 1 ;;`)
	var said []string
	e := NewEvidence()
	err := e.ReadLive(t.Context(), "redis://localhost", Watch{For: time.Millisecond, Say: func(command string) { said = append(said, command) }})
	text := strings.Join(said, "\n")
	if err != nil || len(e.Notes) > 0 || len(e.HotKeys) != 1 || !strings.Contains(text, "CLUSTER SLOT-STATS") ||
		!strings.Contains(text, "HOTKEYS RESET") {
		t.Errorf("%v; notes %q, hot keys %v; sent\n%s", err, e.Notes, e.HotKeys, text)
	}
}

// A primary that is dead does not end the import, and a user is named whoever tells the password.
func TestMonitorOfDeadPrimary(t *testing.T) {
	redisCLI(t, `
*"--user alice"*NODES) printf '%s' '`+member("1", "", "0-8191")+member("2", "", "8192-16383")+`' ;;
*"10.0.0.2 "*) echo "Could not connect to Redis at 10.0.0.2:6379" >&2; exit 1 ;;
*"--user alice"*MONITOR) echo '1797982993.000000 [0 10.0.0.9:58776] "GET" "a"' ;;`)
	e := NewEvidence()
	err := e.ReadLive(t.Context(), "redis://alice@10.0.0.1", Watch{Monitor: 5 * time.Second, Say: func(string) {}})
	if err != nil || len(e.Nodes) != 2 || len(e.Recordings) != 1 || !strings.Contains(strings.Join(e.Notes, "\n"), "10.0.0.2:6379: Could not") {
		t.Errorf("%v; %d nodes, %d recordings, notes %q", err, len(e.Nodes), len(e.Recordings), e.Notes)
	}
}

// If somebody else tracks hot keys, that is neither stopped nor reset.
func TestTrackingOfOthers(t *testing.T) {
	redisCLI(t, `
*"INFO ALL") echo redis_version:8.8.0 ;;
*"HOTKEYS START"*) echo ERR hotkey tracking session already in progress; echo ;;`)
	said := ""
	err := NewEvidence().ReadLive(t.Context(), "redis://localhost", Watch{Say: func(command string) { said += command + "\n" }})
	if err != nil || strings.Count(said, "HOTKEYS") != 1 {
		t.Errorf("%v; sent\n%s", err, said)
	}
}
