package wire

import (
	"bufio"
	"encoding/csv"
	"fmt"
	"io"
	"math"
	"math/bits"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"
)

// isAccountedFor reports whether the table has a row for the named command or lists it as
// not modeled.
func isAccountedFor(name string) bool {
	_, ok := ParseCommand(name)
	return ok || slices.Contains(strings.Fields(ServerCommands+" "+UnmodeledCommands), strings.ToLower(name))
}

// The table must agree with the flags and key positions that real servers report.
func TestTableMatchesSavedCommandList(t *testing.T) {
	data, err := os.ReadFile("testdata/commands.txt")
	if err != nil {
		t.Fatal(err)
	}
	positions := map[KeyPosition]string{KeysNone: "0 0 0", KeysFirst: "1 1 1", KeysFirstTwo: "1 2 1", KeysAll: "1 -1 1",
		KeysAllButFirst: "2 -1 1", KeysAllButLast: "1 -2 1", KeysPairs: "1 -1 2"}
	// The flags of these commands depend on an option, a subcommand or a script.
	typicalUse := strings.Fields("sort georadius georadiusbymember xgroup publish exec eval evalsha fcall")
	for line := range strings.Lines(string(data)) {
		fields := strings.Fields(line)
		name, flags := fields[0], fields[4:]
		if name == "#" {
			continue
		}
		if !isAccountedFor(name) {
			t.Errorf("%s is neither in the table nor listed as not modeled", name)
		}
		c, ok := ParseCommand(name)
		if !ok || !c.RoutedBySlot() || c.IsAdmin() || slices.Contains(typicalUse, name) {
			continue
		}
		for flag, got := range map[string]bool{"write": c.Writes(), "denyoom": c.DenyOOM(), "blocking": c.Blocks()} {
			if got != slices.Contains(flags, flag) {
				t.Errorf("%v: %s is %v, but the server reports %v", c, flag, got, flags)
			}
		}
		want := strings.Join(fields[1:4], " ")
		if got := positions[c.Syntax().Keys]; got != want && !slices.Contains(flags, "movablekeys") {
			t.Errorf("%v: key positions are %q, want %q", c, got, want)
		}
	}
}

// Every command of the servers in $REDIS_SERVERS must be accounted for.
func TestTableMatchesRealServers(t *testing.T) {
	programs := strings.Fields(os.Getenv("REDIS_SERVERS"))
	if len(programs) == 0 {
		t.Skip("needs $REDIS_SERVERS")
	}
	for _, program := range programs {
		names := listCommands(t, program)
		if len(names) < 200 {
			t.Errorf("%s lists only %d commands", program, len(names))
		}
		for _, name := range names {
			if name, _, _ = strings.Cut(name, "|"); !isAccountedFor(name) {
				t.Errorf("%s: %s is neither in the table nor listed as not modeled", program, name)
			}
		}
	}
}

// listCommands starts a server and returns its reply to COMMAND LIST.
func listCommands(t *testing.T, program string) (names []string) {
	dir := t.TempDir()
	socket := filepath.Join(dir, "s")
	server := exec.Command(program, "--port", "0", "--unixsocket", socket, "--dir", dir, "--save", "")
	if err := server.Start(); err != nil {
		t.Fatal(err)
	}
	defer func() {
		_ = server.Process.Kill()
		_ = server.Wait() // returns an error because the process was killed
	}()
	conn, err := net.Dial("unix", socket)
	for deadline := time.Now().Add(10 * time.Second); err != nil && time.Now().Before(deadline); {
		time.Sleep(20 * time.Millisecond)
		conn, err = net.Dial("unix", socket)
	}
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	if _, err := io.WriteString(conn, "COMMAND LIST\r\nQUIT\r\n"); err != nil {
		t.Fatal(err)
	}
	for lines := bufio.NewScanner(conn); lines.Scan(); {
		if line := lines.Text(); !strings.ContainsAny(line[:1], "*$+") {
			names = append(names, line)
		}
	}
	return names
}

// The coefficients of otherCommands must reproduce the measurements on collections.
func TestCostsMatchMeasurements(t *testing.T) {
	f, err := os.Open("testdata/costs.csv")
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	rows, err := csv.NewReader(f).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	const unit = 382 // nanoseconds per reference GET; see otherCommands
	checked := map[Command]bool{}
	for _, row := range rows {
		c, ok := ParseCommand(row[1])
		var size, count uint32
		var gets float64
		_, err := fmt.Sscan(strings.Join(row[3:6], " "), &size, &count, &gets)
		if !ok || err != nil || row[0] != "redis-7.0.15" || c < numNamed || c.Complexity() > Ranged ||
			!c.TakesCount() && count > 1 || row[2] == "string" && row[3] == strconv.Itoa(100_000) {

			continue
		}
		cost := c.Cost()
		got := cost.Base + time.Duration(count-1)*cost.Element + time.Duration(bits.Len32(size/1024))*cost.Level
		// A larger set can measure as cheaper, which is noise that the fit ignores.
		if ratio := float64(got) / (gets * unit); ratio < 0.85 || ratio > 1.15 && size < 100_000 || math.IsNaN(ratio) {
			t.Errorf("%v with size %d and count %d costs %v, measured %.0f ns", c, size, count, got, gets*unit)
		}
		checked[c] = true
	}
	if len(checked) < 100 {
		t.Errorf("only %d commands were checked", len(checked))
	}
}
