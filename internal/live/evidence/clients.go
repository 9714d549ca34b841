package evidence

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
)

// HasLocalClients reports whether all clients connect over loopback.
func (e *Evidence) HasLocalClients() bool {
	addresses := slices.Collect(maps.Keys(e.Clients))
	for _, t := range e.Recordings {
		if _, address, ok := strings.Cut(t.lastClient, " "); ok { // the address follows the database number
			addresses = append(addresses, address)
		}
	}
	return len(addresses) > 0 && !slices.ContainsFunc(addresses, func(a string) bool {
		return !strings.HasPrefix(a, "127.") && !strings.HasPrefix(a, "[::1]")
	})
}

// LargeBuffer is the size in bytes from which a client's buffer is reported.
const LargeBuffer = 32 << 20

// parseClientLine parses a line of CLIENT LIST output.
func (r *reader) parseClientLine(line []byte) error {
	fields := map[string]string{}
	for _, word := range strings.Fields(string(line)) {
		name, value, _ := strings.Cut(word, "=")
		fields[name] = value
	}
	flags := fields["flags"]
	if strings.ContainsAny(flags, "SMO") || fields["cmd"] == "client|list" || fields["addr"] == "" {
		return nil
	}
	for _, name := range []string{"qbuf", "omem"} {
		if size := parseCount(fields[name]); size >= LargeBuffer {
			r.evidence.LargeBuffers[name] = append(r.evidence.LargeBuffers[name], size)
		}
	}
	host := fields["addr"][:max(0, strings.LastIndexByte(fields["addr"], ':'))]
	r.evidence.Clients[host+" "+fields["name"]] = true
	if library := fields["lib-name"]; library != "" {
		r.evidence.Libraries[library+" "+fields["lib-ver"]] += 1 + parseCount(fields["tot-cmds"])
	}
	return nil
}

var decimalNumber = regexp.MustCompile(`[\d.]+`)

// parseLatencyLine parses the output of redis-cli --latency: the minimum, maximum
// and mean round-trip times in milliseconds, then the number of samples.
func (r *reader) parseLatencyLine(line []byte) error {
	if n := decimalNumber.FindAllString(string(line), 4); len(n) == 4 {
		const maxMillis = 60_000
		if parseCount(n[2]) > maxMillis {
			return fmt.Errorf("%v: a mean round trip of %s ms is not plausible. Run redis-cli --latency again",
				r.position, Excerpt(n[2]))
		}
		r.evidence.Pings = r.evidence.Pings.Plus(Calls{1, parseCount(n[2]) * 1000}.ScaledBy(parseCount(n[3])))
	}
	return nil
}

var linkSpeedLine = regexp.MustCompile(`^\s*Speed: (\d{1,7})Mb/s$`)

// parseLinkSpeed parses the speed of a network interface in the output of ethtool. The slowest one counts.
func (r *reader) parseLinkSpeed(line []byte) error {
	speed := parseCount(string(linkSpeedLine.FindSubmatch(line)[1]))
	r.evidence.LinkSpeed = min(speed, cmp.Or(r.evidence.LinkSpeed, speed))
	return nil
}
