package evidence_test

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	cryptorand "crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"fmt"
	"math/big"
	"math/rand/v2"
	"net"
	neturl "net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/gomodule/redigo/redis"

	"hotslot/internal/live/evidence"
	"hotslot/internal/live/importer"
	"hotslot/internal/scenario"
	"hotslot/internal/testutil/dumps"
	"hotslot/internal/testutil/tier"
)

const password = "not-a-real-password"

// forEachServer runs test with each program in $REDIS_SERVERS. If that is unset,
// it uses redis-server if installed, and skips the test otherwise.
func forEachServer(t *testing.T, test func(t *testing.T, program string)) {
	tier.Slow(t)
	programs := strings.Fields(os.Getenv("REDIS_SERVERS"))
	if len(programs) == 0 {
		if _, err := exec.LookPath("redis-server"); err != nil {
			t.Skip("needs redis-server or $REDIS_SERVERS")
		}
		programs = []string{"redis-server"}
	}
	t.Parallel()
	for _, program := range programs {
		t.Run(filepath.Base(program), func(t *testing.T) {
			t.Parallel()
			test(t, program)
		})
	}
}

// usedPorts holds the ports that freePort has returned. Their servers may not be listening yet.
var usedPorts sync.Map

// freePort returns an unused port below the kernel's ephemeral range.
func freePort() string {
	for {
		port := strconv.Itoa(20000 + rand.IntN(10000))
		if _, used := usedPorts.LoadOrStore(port, true); used {
			continue
		}
		if l, err := net.Listen("tcp", "127.0.0.1:"+port); err == nil {
			l.Close()
			return port
		}
	}
}

// writeCertificate writes a self-signed certificate and its key to one PEM file.
func writeCertificate(t *testing.T, dnsNames ...string) string {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), cryptorand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	template := &x509.Certificate{
		SerialNumber:          big.NewInt(1),
		Subject:               pkix.Name{CommonName: "test"},
		DNSNames:              dnsNames,
		NotBefore:             time.Now().Add(-time.Hour),
		NotAfter:              time.Now().Add(time.Hour),
		IsCA:                  true,
		BasicConstraintsValid: true,
	}
	cert, certErr := x509.CreateCertificate(cryptorand.Reader, template, template, key.Public(), key)
	der, keyErr := x509.MarshalPKCS8PrivateKey(key)
	file := filepath.Join(t.TempDir(), "cert.pem")
	text := append(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: cert}),
		pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: der})...)
	if err := errors.Join(certErr, keyErr, os.WriteFile(file, text, 0o600)); err != nil {
		t.Fatal(err)
	}
	return file
}

// A testNode is a real server with an administrator's connection to it.
type testNode struct {
	port, busPort string
	admin         redis.Conn
}

// call runs a command and returns the reply or error as text.
func (n *testNode) call(command string, args ...any) string {
	reply, err := n.admin.Do(command, args...)
	if err != nil {
		return err.Error()
	}
	return strings.Join(evidence.Flatten(nil, reply), "\n")
}

func eventually(t *testing.T, what string, done func() bool) {
	t.Helper()
	for end := time.Now().Add(time.Minute); !done(); time.Sleep(50 * time.Millisecond) {
		if time.Now().After(end) {
			t.Fatalf("timed out waiting for %s", what)
		}
	}
}

// startCluster starts two primaries. If cert is not empty, they require mutual TLS.
func startCluster(t *testing.T, program, cert string) (nodes []*testNode) {
	for i := range 2 {
		n := &testNode{port: freePort(), busPort: freePort()}
		args := []string{"--bind", "127.0.0.1", "--cluster-port", n.busPort, "--cluster-enabled", "yes",
			"--cluster-node-timeout", "20000", "--save", "", "--dir", t.TempDir(), "--requirepass", password}
		options := []redis.DialOption{redis.DialPassword(password)}
		if cert == "" {
			args = append(args, "--port", n.port)
		} else {
			args = append(args, "--port", "0", "--tls-port", n.port, "--tls-cluster", "yes",
				"--tls-cert-file", cert, "--tls-key-file", cert, "--tls-ca-cert-file", cert)
			config, err := evidence.TLSConfig(evidence.TLSOptions{Cert: cert, Insecure: true})
			if err != nil {
				t.Fatal(err)
			}
			options = append(options, redis.DialUseTLS(true), redis.DialTLSConfig(config))
		}
		cmd := exec.Command(program, args...)
		if err := cmd.Start(); err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { cmd.Process.Kill(); cmd.Wait() })
		eventually(t, "the server to start", func() bool {
			var err error
			n.admin, err = redis.Dial("tcp", "127.0.0.1:"+n.port, options...)
			return err == nil
		})
		t.Cleanup(func() { n.admin.Close() })
		n.call("CONFIG", "SET", "cluster-slot-stats-enabled", "yes")
		n.call("CONFIG", "SET", "cluster-slot-stats-enabled", "cpu") // Redis 8.8 accepts "yes" only at startup
		n.call("CLUSTER", "ADDSLOTSRANGE", 8192*i, 8192*i+8191)
		nodes = append(nodes, n)
	}
	nodes[1].call("CLUSTER", "MEET", "127.0.0.1", nodes[0].port, nodes[0].busPort)
	for _, n := range nodes {
		eventually(t, "the cluster to form", func() bool {
			return strings.Contains(n.call("CLUSTER", "INFO"), "cluster_state:ok")
		})
	}
	return nodes
}

// sendLoad is an [evidence.LiveOptions.OnWait] that increments one key on n for at least 600 ms. The import
// waits for it, so every interval has the same number of calls, however busy the machine is.
func (n *testNode) sendLoad(string, time.Duration) (done func()) {
	for range 300 {
		n.call("INCR", "views")
		time.Sleep(2 * time.Millisecond)
	}
	return func() {}
}

// importLive runs ReadLive and also returns the commands that it announced.
func importLive(
	t *testing.T, url string, opts evidence.LiveOptions,
) (e *evidence.Evidence, announced string, err error) {
	t.Helper()
	e = evidence.New()
	opts.OnCommand = func(line string) { announced += line + "\n" }
	err = e.ReadLive(t.Context(), url, opts)
	if shown := fmt.Sprint(announced, e.Notes, err); strings.Contains(shown, password) {
		t.Errorf("the password appears in:\n%s", shown)
	}
	return e, announced, err
}

// The servers' own statistics must show exactly the commands that were announced.
func TestReadLive(t *testing.T) {
	forEachServer(t, func(t *testing.T, program string) {
		nodes := startCluster(t, program, "")
		opts := evidence.LiveOptions{Interval: 100 * time.Millisecond, OnWait: nodes[0].sendLoad}
		if nodes[0].call("CONFIG", "GET", "cluster-slot-stats-enabled") == "" {
			opts.Monitor = time.Second // the only way to find the hot slot on this version
		}
		for _, n := range nodes {
			n.call("CONFIG", "RESETSTAT")
		}
		nodes[0].call("INCR", "views") // so that the first sample lists its slot
		e, announced, err := importLive(t, "redis://:"+password+"@127.0.0.1:"+nodes[1].port, opts)
		if err := errors.Join(err, e.Resolve()); err != nil {
			t.Fatal(err)
		}
		text := importer.NewDraft(e, importer.Options{}).String()
		_, invalid := scenario.Parse("imported.toml", []byte(text), scenario.Options{})
		dumps.WantContains(t, text, "primaries = 2", `node_timeout = "20s"`, "slot 5383", "counters")
		if e.Pings.Calls > 0 || len(e.Notes) > 0 || invalid != nil || strings.Contains(text, password) {
			t.Errorf("pings %v, notes %q, scenario:\n%s", e.Pings, e.Notes, text)
		}
		for _, n := range e.MeasuredNodes() {
			if len(n.Samples) != 2 || strings.LastIndex(announced, "MONITOR") > strings.Index(announced, "INFO ALL") {
				t.Errorf("want two samples of %s, both after MONITOR, got:\n%s", n.Address(), announced)
			}
		}
		if opts.Monitor == 0 &&
			(strings.Contains(announced, "MONITOR") || strings.Count(announced, "AUTH") != len(nodes)) {
			t.Errorf("want one connection per node and no MONITOR, got:\n%s", announced)
		}
		for _, n := range nodes {
			stats := regexp.MustCompile(`cmdstat_(.+):calls=(\d+)`).
				FindAllStringSubmatch(n.call("INFO", "commandstats"), -1)
			if len(stats) == 0 {
				t.Errorf("%s has no statistics", n.port)
			}
			for _, m := range stats {
				name, received := strings.ToUpper(strings.ReplaceAll(m[1], "|", " ")), int(evidence.ParseCount(m[2]))
				want := strings.Count(announced, n.port+"> "+name)
				if received != want && name != "INCR" && name != "CONFIG RESETSTAT" {
					t.Errorf("%s received %s %d times, but the import announced:\n%s",
						n.port, name, received, announced)
				}
			}
		}
	})
}

// The ACL rules here are those in docs/guides/import.md.
func TestReadLiveWithTLSAndACL(t *testing.T) {
	forEachServer(t, func(t *testing.T, program string) {
		cert := writeCertificate(t, "localhost") // the nodes announce 127.0.0.1
		nodes := startCluster(t, program, cert)
		for _, n := range nodes {
			n.call("ACL", "SETUSER", "minimal", "on", ">"+password, "+info", "+cluster|nodes")
			n.call("ACL", "SETUSER", "full", "on", ">"+password, "+info", "+cluster|nodes", "+config|get",
				"+client|list", "+monitor")
			n.call("ACL", "SETUSER", "full", "+cluster|slot-stats") // fails on versions without the command
			n.call("ACL", "SETUSER", "full", "+hotkeys")            // likewise
			n.call("ACL", "SETUSER", "denied", "on", ">"+password, "+info")
		}
		url := func(user string) string { return "rediss://" + user + ":" + password + "@localhost:" + nodes[0].port }
		mutual := evidence.TLSOptions{CACert: cert, Cert: cert, Key: cert}

		for user, wantNotes := range map[string]bool{"minimal": true, "full": false} {
			e, _, err := importLive(t, url(user), evidence.LiveOptions{
				TLS:      mutual,
				Interval: 100 * time.Millisecond,
				Monitor:  800 * time.Millisecond,
				OnWait:   nodes[0].sendLoad,
			})
			if err := errors.Join(err, e.Resolve()); err != nil {
				t.Fatalf("%s: %v", user, err)
			}
			dumps.WantContains(t, importer.NewDraft(e, importer.Options{}).String(), "primaries = 2", "counters")
			if wantNotes {
				dumps.WantContains(t, strings.Join(e.Notes, "\n"), "needs +config|get", "needs +client|list",
					"needs +monitor")
			} else if len(e.Notes) > 0 || len(e.Recordings) != 1 {
				t.Errorf("%s: %d recordings, notes %q", user, len(e.Recordings), e.Notes)
			}
		}
		for _, tt := range []struct {
			url  string
			tls  evidence.TLSOptions
			is   error
			want string // "" if the import succeeds
		}{
			{url("minimal") + "?cacert=" + neturl.QueryEscape(cert) + "&cert=" + neturl.QueryEscape(cert),
				evidence.TLSOptions{}, nil, ""},
			{url("minimal"), evidence.TLSOptions{Cert: cert, Insecure: true}, nil, ""},
			{url("denied"), mutual, evidence.ErrPermission, "needs +cluster|nodes"},
			{url("nobody"), mutual, evidence.ErrAuth, "REDISCLI_AUTH"},
			{url("minimal"), evidence.TLSOptions{Cert: cert}, nil, "--cacert"},
			{url("minimal"), evidence.TLSOptions{CACert: cert}, nil, "--cert and --key"},
			{url("minimal"), evidence.TLSOptions{CACert: cert, Cert: cert, SNI: "other"}, nil, "--sni"},
			{"redis://localhost:" + nodes[0].port, evidence.TLSOptions{}, nil, "use rediss://"},
		} {
			e, _, err := importLive(t, tt.url, evidence.LiveOptions{TLS: tt.tls})
			if tt.want == "" && (err != nil || e.NumInfoReplies() != 4) || tt.is != nil && !errors.Is(err, tt.is) ||
				tt.want != "" &&
					(!errors.As(err, new(*evidence.NodeError)) || !strings.Contains(err.Error(), tt.want)) {
				t.Errorf("%s with %+v: got %v and %d INFO samples, want %q",
					tt.url, tt.tls, err, e.NumInfoReplies(), tt.want)
			}
		}
	})
}

// fakeServer serves RESP on loopback, with TLS if config is not nil, and returns
// its address. reply maps a command to its raw reply; "" closes the connection.
func fakeServer(t *testing.T, config *tls.Config, reply func(command string) string) string {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	if config != nil {
		l = tls.NewListener(l, config)
	}
	t.Cleanup(func() { l.Close() })
	var mu sync.Mutex
	serve := func(conn net.Conn) {
		defer conn.Close()
		for in := redis.NewConn(conn, 0, 0); ; {
			words, err := redis.Strings(in.Receive())
			if err != nil {
				return
			}
			mu.Lock()
			text := reply(strings.Join(words, " "))
			mu.Unlock()
			if _, err := conn.Write([]byte(text)); err != nil || text == "" {
				return
			}
		}
	}
	go func() {
		for conn, err := l.Accept(); err == nil; conn, err = l.Accept() {
			go serve(conn)
		}
	}()
	return l.Addr().String()
}

// cannedReplies returns a handler that looks up each command in replies by prefix, and
// answers with an empty array if there is no match.
func cannedReplies(replies map[string]string) func(string) string {
	return func(command string) string {
		for prefix, reply := range replies {
			if strings.HasPrefix(command, prefix) {
				return reply
			}
		}
		return "*0\r\n"
	}
}

func bulk(s string) string { return fmt.Sprintf("$%d\r\n%s\r\n", len(s), s) }

// The seed node announces an unreachable address, so the import must keep using the
// one in the URL. The other primary is down, which produces a note rather than an error.
func TestReadLiveHotKeysAndUnreachableNodes(t *testing.T) {
	dead := "127.0.0.1:" + freePort()
	addr := fakeServer(t, nil, cannedReplies(map[string]string{
		"CLUSTER NODES": bulk(dumps.NodesLine("1", "192.0.2.1:6379", "myself,master", "connected 0-8191") +
			dumps.NodesLine("2", dead, "master", "connected 8192-16383")),
		"INFO": bulk("redis_version:8.8.0\r\nrun_id:1\r\ntcp_port:6379\r\n"),
		"HOTKEYS GET": "*1\r\n*6\r\n+tracking-active\r\n:0\r\n+all-commands-all-slots-us\r\n:10\r\n" +
			"+by-cpu-time-us\r\n*2\r\n+views\r\n:8\r\n",
		"MONITOR": "+OK\r\n+1797982993.000000 [0 10.0.0.9:58776] \"GET\" \"a\"\r\n",
	}))
	e, announced, err := importLive(t, "redis://"+addr, evidence.LiveOptions{Monitor: 300 * time.Millisecond})
	if err != nil || len(e.HotKeys) != 1 || len(e.Recordings) != 1 {
		t.Errorf("got %v, hot keys %v, %d recordings", err, e.HotKeys, len(e.Recordings))
	}
	dumps.WantContains(t, announced, "192.0.2.1:6379> CLUSTER SLOT-STATS", "HOTKEYS RESET")
	dumps.WantContains(t, strings.Join(e.Notes, "\n"), dead+": cannot connect", "a machine that can reach")
}

// A dump that is imported along with a live cluster must not affect which addresses the
// password is sent to.
func TestReadLiveIgnoresAddressesFromOtherSources(t *testing.T) {
	stranger := fakeServer(t, nil, func(command string) string {
		t.Errorf("a host from the dump received %q", command)
		return ""
	})
	seed := fakeServer(t, nil, cannedReplies(map[string]string{
		"CLUSTER NODES": bulk(dumps.NodesLine("1", "192.0.2.1:6379", "myself,master", "connected 0-8191") +
			dumps.NodesLine("2", "127.0.0.1:"+freePort(), "master", "connected 8192-16383")),
	}))
	for _, id := range []string{"2", "3"} { // the seed node lists node 2 at another address and does not list node 3
		e := evidence.New()
		if err := e.ReadFrom("dump",
			strings.NewReader(dumps.NodesLine(id, stranger, "master", "connected"))); err != nil {
			t.Fatal(err)
		}
		if err := e.ReadLive(t.Context(), "redis://:"+password+"@"+seed, evidence.LiveOptions{}); err != nil {
			t.Error(err)
		}
	}
}

func TestReadLiveLeavesOtherHotKeySessionsAlone(t *testing.T) {
	addr := fakeServer(t, nil, cannedReplies(map[string]string{
		"CLUSTER NODES": "-ERR This instance has cluster support disabled\r\n",
		"INFO":          bulk("redis_version:8.8.0\r\n"),
		"HOTKEYS START": "-ERR hotkey tracking session already in progress\r\n",
	}))
	_, announced, err := importLive(t, "redis://"+addr, evidence.LiveOptions{})
	if err != nil || strings.Count(announced, "HOTKEYS") != 1 {
		t.Errorf("got %v after:\n%s", err, announced)
	}
}

func TestReadLiveSaysHowToEnableSlotStats(t *testing.T) {
	addr := fakeServer(t, nil, cannedReplies(map[string]string{
		"CLUSTER NODES":      bulk(dumps.NodesLine("1", "192.0.2.1:6379", "myself,master", "connected 0-16383")),
		"INFO":               bulk("redis_version:8.8.0\r\nrun_id:1\r\ntcp_port:6379\r\n"),
		"CLUSTER SLOT-STATS": "-ERR Unrecognized sort metric for ORDERBY.\r\n",
	}))
	e, _, err := importLive(t, "redis://"+addr, evidence.LiveOptions{})
	if err != nil || len(e.Notes) != 1 || !strings.Contains(e.Notes[0], "cluster-slot-stats-enabled") {
		t.Errorf("got %v and the notes %q", err, e.Notes)
	}
}

func TestReadLiveReconnectsAfterIdleTimeout(t *testing.T) {
	infos := 0
	addr := fakeServer(t, nil, func(command string) string {
		if command == "INFO ALL" {
			if infos++; infos == 2 {
				return ""
			}
		}
		return cannedReplies(map[string]string{"INFO": bulk("redis_version:7.0.15\r\n")})(command)
	})
	if e, _, err := importLive(t, "redis://"+addr, evidence.LiveOptions{}); err != nil || e.NumInfoReplies() != 2 {
		t.Errorf("got %v and %d INFO samples", err, e.NumInfoReplies())
	}
}

func TestReadLivePasswordFromEnvironment(t *testing.T) {
	t.Setenv("REDISCLI_AUTH", password)
	received := make(chan string, 1)
	addr := fakeServer(t, nil, func(command string) string {
		if strings.HasPrefix(command, "AUTH") {
			received <- command
			return "-ERR unknown command " + command + "\r\n" // must not be shown
		}
		return "-NOAUTH Authentication required.\r\n"
	})
	_, _, err := importLive(t, "redis://alice@"+addr, evidence.LiveOptions{})
	if !errors.Is(err, evidence.ErrAuth) || <-received != "AUTH alice "+password {
		t.Errorf("got %v", err)
	}
}

func TestReadLiveVerifiesCertificateNames(t *testing.T) {
	for want, names := range map[string][]string{"<nil>": nil, "--sni": {"other.example"}} {
		cert := writeCertificate(t, names...)
		config, err := evidence.TLSConfig(evidence.TLSOptions{Cert: cert})
		if err != nil {
			t.Fatal(err)
		}
		url := "rediss://" + fakeServer(t, config, cannedReplies(nil))
		_, _, err = importLive(t, url, evidence.LiveOptions{TLS: evidence.TLSOptions{CACert: cert}})
		dumps.WantContains(t, fmt.Sprint(err), want)
		_, _, err = importLive(t, url, evidence.LiveOptions{TLS: evidence.TLSOptions{CACert: writeCertificate(t)}})
		if err == nil {
			t.Errorf("accepted a certificate for %v from another CA", names)
		}
	}
}

func TestReadLiveErrors(t *testing.T) {
	silent := fakeServer(t, nil, func(string) string { return "+" }) // never finishes its reply
	if _, _, err := importLive(t, "redis://"+silent,
		evidence.LiveOptions{Timeout: 50 * time.Millisecond}); !errors.Is(err,
		evidence.ErrTimeout) {
		t.Errorf("got %v, want a timeout", err)
	}
	for url, want := range map[string]string{
		"redis://127.0.0.1:" + freePort():        "cannot connect",
		"redis://:" + password + "@":             "not a valid server URL",
		"redis://" + password + ":1/x@localhost": "not a valid server URL",
		"redis://:%zz" + password + "@localhost": "not a valid server URL",
		"redis://localhost?cacert=ca.pem":        "need a TLS URL",
		"rediss://localhost?cacert=missing.pem":  "--cacert: open missing.pem",
	} {
		_, _, err := importLive(t, url, evidence.LiveOptions{})
		dumps.WantContains(t, fmt.Sprint(err), want)
	}
}
