//go:build e2e

package e2e

import (
	"bytes"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"debug/elf"
	"encoding/pem"
	"fmt"
	"math/big"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"
)

// maxPageSize is the size limit of a page with the engine embedded.
const maxPageSize = 6_900_000

// unpack extracts the one release archive that matches pattern, and returns the directory.
func unpack(t *testing.T, pattern string) string {
	t.Helper()
	archives, _ := filepath.Glob(filepath.Join(root(t), "dist", pattern))
	if len(archives) != 1 {
		t.Fatalf(`dist/%s matches %q, want one file; run "make e2e"`, pattern, archives)
	}
	dir := t.TempDir()
	mustShell(t, dir, `tar -xf "$ARCHIVE"`, "ARCHIVE="+archives[0])
	return dir
}

// releaseBinary returns the path of the binary from the release archive.
func releaseBinary(t *testing.T) string {
	t.Helper()
	return filepath.Join(unpack(t, "*.tar.gz"), "simulate")
}

// runRelease runs the release binary in dir with only the variables in env and an empty
// PATH, so that it can use neither Go nor redis-cli.
func runRelease(t *testing.T, dir, args string, env ...string) string {
	t.Helper()
	cmd := exec.Command(releaseBinary(t), strings.Fields(args)...)
	cmd.Dir, cmd.Env = dir, append([]string{"PATH="}, env...)
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("simulate %s: %v\n%s", args, err, out)
	}
	return string(out)
}

func TestReleaseIsSelfContained(t *testing.T) {
	dir := t.TempDir()
	if out := runRelease(t, dir, "version"); !strings.Contains(out, "snapshot") {
		t.Errorf("the version was not set at link time: %s", out)
	}
	if out := runRelease(t, dir, "list scenarios"); !strings.Contains(out, "hot-counter") {
		t.Errorf("hot-counter is not listed:\n%s", out)
	}
	runRelease(t, dir, "init mine.toml --from hot-counter")
	runRelease(t, dir, "run mine.toml --out out")
	runRelease(t, dir, "learn --out site")

	wantMatch(t, filepath.Join(dir, "out/throughput.svg"), "<svg")
	wantMatch(t, filepath.Join(dir, "out/p99.png"), "PNG")
	wantMatch(t, filepath.Join(dir, "out/report.md"), `!\[.*\]\(throughput\.`)
	for _, page := range []string{"out/report.html", "site/index.html"} {
		info, err := os.Stat(filepath.Join(dir, page))
		if err != nil {
			t.Fatal(err)
		}
		// A page without the engine is far smaller than a megabyte.
		if size := info.Size(); size < 1_000_000 || size > maxPageSize {
			t.Errorf("%s has %d bytes, want the engine and at most %d", page, size, maxPageSize)
		}
	}
}

func TestReleaseHasNoSourceCode(t *testing.T) {
	binary, err := os.ReadFile(releaseBinary(t))
	if err != nil {
		t.Fatal(err)
	}
	if bytes.Contains(binary, []byte("\npackage gossip\n")) {
		t.Error("the binary contains the simulator's source code")
	}
}

// TestImage runs the image's entry point without a container engine. The image has no libraries,
// so the binary must be static.
func TestImage(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("images are built only for Linux")
	}
	dir := unpack(t, "*.image.tar")
	binary := dir + mustShell(t, dir, `tar -xf "$(jq -r '.[0].Layers[0]' manifest.json)"
		jq -j '.config.Entrypoint[0]' "$(jq -r '.[0].Config' manifest.json)"`)
	program, err := elf.Open(binary)
	if err != nil {
		t.Fatal(err)
	}
	defer program.Close()
	if program.Section(".interp") != nil {
		t.Error("the binary is dynamically linked")
	}
	writeFile(t, dir, "my.toml", sessions)
	mustShell(
		t,
		dir,
		`for i in 0 1; do env -i JOB_COMPLETION_INDEX=$i "$BINARY" run my.toml --shard auto/2 --out parts; done
		"$BINARY" merge parts`,
		"BINARY="+binary,
	)
}

func TestReleaseImportsOverTLSWithACL(t *testing.T) {
	dir := t.TempDir()
	writeCertificate(t, dir)
	port, busPort := freePort(t), freePort(t)
	writeFile(t, dir, "redis.conf", fmt.Sprintf(`bind 127.0.0.1
port 0
tls-port %d
tls-cert-file cert.pem
tls-key-file key.pem
tls-ca-cert-file cert.pem
tls-auth-clients no
tls-cluster yes
cluster-enabled yes
cluster-port %d
save ""
user default off
user admin on >admin-secret ~* +@all
user importer on >importer-secret +info +cluster|nodes +config|get +client|list +slowlog|get
`, port, busPort))
	server := exec.Command("redis-server", "redis.conf")
	server.Dir = dir
	if err := server.Start(); err != nil {
		t.Fatal(err)
	}
	defer server.Wait()
	defer server.Process.Kill()
	mustShell(t, dir, fmt.Sprintf(`cli() { redis-cli -p %d --tls --cacert cert.pem --user admin "$@"; }
		await() { for _ in $(seq 200); do [[ $(cli "${@:2}") == *$1* ]] && return; sleep 0.1; done; false; }
		await PONG ping
		cli cluster addslotsrange 0 16383
		await cluster_state:ok cluster info
		cli -r 1000 set key value`, port), "REDISCLI_AUTH=admin-secret")

	out := runRelease(t, dir,
		fmt.Sprintf("import rediss://importer@127.0.0.1:%d --cacert cert.pem --interval 1s --out live.toml", port),
		"REDISCLI_AUTH=importer-secret")
	if strings.Contains(out, "importer-secret") {
		t.Errorf("the output contains the password:\n%s", out)
	}
	wantMatch(t, filepath.Join(dir, "live.toml"), `primaries += 1\b`)
	runRelease(t, dir, "check live.toml")
}

func freePort(t *testing.T) int {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	return l.Addr().(*net.TCPAddr).Port
}

// writeCertificate writes a self-signed certificate for 127.0.0.1 to cert.pem
// and its key to key.pem.
func writeCertificate(t *testing.T, dir string) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	template := &x509.Certificate{
		SerialNumber: big.NewInt(1),
		NotAfter:     time.Now().Add(time.Hour),
		IPAddresses:  []net.IP{net.IPv4(127, 0, 0, 1)},
	}
	cert, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	if err != nil {
		t.Fatal(err)
	}
	der, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		t.Fatal(err)
	}
	writeFile(t, dir, "cert.pem", string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: cert})))
	writeFile(t, dir, "key.pem", string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: der})))
}
