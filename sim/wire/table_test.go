package wire

import (
	"cmp"
	"encoding/csv"
	"fmt"
	"math"
	"math/bits"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/gomodule/redigo/redis"

	"hotslot/internal/testutil/realserver"
)

// isAccountedFor reports whether the table has a row for the named command or lists it as
// not modeled.
func isAccountedFor(name string) bool {
	_, ok := ParseCommand(name)
	return ok || slices.Contains(strings.Fields(ServerCommands+" "+UnmodeledCommands), strings.ToLower(name))
}

// A recording would skip a command that workloads can send if it were still listed as not modeled.
func TestModeledCommandsAreNotListed(t *testing.T) {
	for name := range strings.FieldsSeq(ServerCommands + " " + UnmodeledCommands) {
		if c, ok := ParseCommand(name); ok && c.RoutedBySlot() && !c.IsAdmin() {
			t.Errorf("%v has a row, so remove it from ServerCommands and UnmodeledCommands", c)
		}
	}
}

// The columns of a row must agree with each other.
func TestRowsAreConsistent(t *testing.T) {
	for c := range firstCustom {
		since := c.Since()
		substitute, hasSubstitute := c.Substitute()
		if c.IsApplication() && !hasSubstitute && (since.Redis == never || since.Valkey == never) {
			t.Errorf("%v needs a substitute, because a server lacks it", c)
		}
		if hasSubstitute && since.Valkey == always.Valkey {
			t.Errorf("%v has the substitute %v, but is older than the fork", c, substitute)
		}
		if c.Syntax().TTL != TTLNone && !c.SetsTTL() && c != SET {
			t.Errorf("%v has a TTL argument, but lacks the flag setsTTL", c)
		}
		if c.ReadsOnePart() && c.Writes() || c.IsSplittable() && !c.IsMultiKey() {
			t.Errorf("%v is a partial write, or splits its only key", c)
		}
	}
}

// The table must agree with the flags and key positions that real servers report.
func TestTableMatchesSavedCommandList(t *testing.T) {
	data, err := os.ReadFile("testdata/commands.txt")
	if err != nil {
		t.Fatal(err)
	}
	positions := map[KeyPosition]string{KeysNone: "0 0 0", KeysFirst: "1 1 1", KeysFirstTwo: "1 2 1", KeysAll: "1 -1 1",
		KeysAllButFirst: "2 -1 1", KeysAllButLast: "1 -2 1", KeysPairs: "1 -1 2"}
	// The flags of these commands depend on a subcommand or a script.
	typicalUse := strings.Fields("xgroup publish exec eval evalsha fcall")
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
		inTable := map[string]bool{"write": c.NeedsPrimary(), "denyoom": c.DenyOOM(), "blocking": c.Blocks()}
		for flag, got := range inTable {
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

// Each row must name the releases that have its command.
func TestSinceMatchesSavedReleases(t *testing.T) {
	data, err := os.ReadFile("testdata/missing.txt")
	if err != nil {
		t.Fatal(err)
	}
	all, err := os.ReadFile("testdata/commands.txt")
	if err != nil {
		t.Fatal(err)
	}
	missing := map[string][]string{}
	for line := range strings.Lines(strings.ToLower(string(data))) {
		if fields := strings.Fields(line); fields[0] != "#" {
			missing[fields[0]] = append(missing[fields[0]], fields[1:]...)
		}
	}
	for release, names := range missing {
		for c := range firstCustom {
			name := strings.ToLower(c.String())
			isSubcommand := strings.Contains(name, " ")
			isNewer := c != INVALIDATE && !strings.Contains(string(all), "\n"+name+" ") // than all saved releases
			if got := c.Since().Includes(release); !isSubcommand && got == (isNewer || slices.Contains(names, name)) {
				t.Errorf("%s has %v: the table says %v", release, c, got)
			}
		}
	}
}

// The servers in $REDIS_SERVERS must have exactly the commands that the rows say, since the releases that the rows
// say, and their other commands must be accounted for.
func TestTableMatchesRealServers(t *testing.T) {
	realserver.Each(t, func(t *testing.T, p realserver.Program) {
		server := p.Start(t)
		names, err := redis.Strings(server.Do("COMMAND", "LIST"))
		if err != nil || len(names) < 200 {
			t.Fatalf("the server lists only %d commands: %v", len(names), err)
		}
		for _, name := range names {
			if name, _, _ = strings.Cut(name, "|"); !isAccountedFor(name) {
				t.Errorf("%s is neither in the table nor listed as not modeled", name)
			}
		}
		for c := range firstCustom {
			name := strings.ReplaceAll(strings.ToLower(c.String()), " ", "|")
			exists := slices.Contains(names, name)
			if got := c.Since().Includes(p.Version); got != exists && c != INVALIDATE {
				t.Errorf("the server has %v: the table says %v", c, got)
			}
			if !exists {
				continue
			}
			got, oldest := c.Since().Redis, "3.0"
			if strings.HasPrefix(p.Version, "valkey") {
				got, oldest = c.Since().Valkey, "7.2"
			}
			if want := max(oldest, documentedSince(t, server, name)); got != want {
				t.Errorf("%v was added in %s, but the table says %s", c, want, got)
			}
		}
	})
}

// documentedSince returns the major and minor number of the release that added a command, from COMMAND DOCS.
func documentedSince(t *testing.T, server *realserver.Server, name string) string {
	reply, err := redis.Values(server.Do("COMMAND", "DOCS", name))
	if err != nil {
		t.Fatal(err)
	}
	fields, _ := redis.Values(reply[1], nil)
	for pair := range slices.Chunk(fields, 2) {
		if key, _ := redis.String(pair[0], nil); key == "since" {
			release, _ := redis.String(pair[1], nil)
			return release[:strings.LastIndex(release, ".")]
		}
	}
	return ""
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
	const unit = float64(ReferenceGET)
	checked := map[Command]bool{}
	firstServer := map[string]string{} // by command; the cost is fitted to its measurements
	for _, row := range rows {
		c, ok := ParseCommand(row[1])
		firstServer[row[1]] = cmp.Or(firstServer[row[1]], row[0])
		// Valkey's times are not in the same unit: relative to its GET, its other commands are cheaper.
		isFitted := row[0] == firstServer[row[1]] && strings.HasPrefix(row[0], "redis")
		var size, count uint32
		var gets float64
		_, err := fmt.Sscan(strings.Join(row[3:6], " "), &size, &count, &gets)
		if !ok || err != nil || !isFitted || c < numNamed || c.Complexity() > Ranged ||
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
	for c := numNamed; c < firstCustom; c++ {
		if _, hasExample := c.Example(); hasExample && firstServer[c.String()] == "" {
			t.Errorf("%v has no measurements. Run: make realbench FLAGS='-config commands/%[1]v'", c)
		}
	}
	if len(checked) < 100 {
		t.Errorf("only %d commands were checked", len(checked))
	}
}
