package evidence

import (
	"cmp"
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"hotslot/sim/slots"
)

// parseAddress parses an address such as "127.0.0.1:7000@17000,host.name". A node
// that does not know its own address omits the host, which then defaults to
// 127.0.0.1.
func parseAddress(text string) (host string, port int, err error) {
	address, _, _ := strings.Cut(text, "@")
	address, _, _ = strings.Cut(address, ",")
	colon := strings.LastIndexByte(address, ':')
	if port, err = strconv.Atoi(address[colon+1:]); colon < 0 || err != nil || port < 0 || port > 65535 {
		return "", 0, fmt.Errorf("%q is not HOST:PORT", Excerpt(address))
	}
	host = cmp.Or(address[:colon], "127.0.0.1")
	return host, port, checkHost(host)
}

// hostPattern matches host names and IPv4 and IPv6 addresses. It matches nothing
// that starts with a dash, which redis-cli would take for an option.
var hostPattern = regexp.MustCompile(`^(\[[\w:.%]+\]|[\w:][\w:.%-]*)$`)

func isValidHost(host string) bool { return len(host) <= 255 && hostPattern.MatchString(host) }

// checkHost returns an error if host is neither a valid host nor one of the
// placeholders "" and "?" that servers report for an unknown endpoint.
func checkHost(host string) error {
	if host != "" && host != "?" && !isValidHost(host) {
		return fmt.Errorf("%q is not a valid host name or IP address", Excerpt(host))
	}
	return nil
}

// checkID returns an error if id is not a cluster node ID.
func checkID(id string) error {
	if !isID(id) {
		return fmt.Errorf("%q is not a node ID (40 hexadecimal digits)", Excerpt(id))
	}
	return nil
}

func parseSlot(text string) (int, error) {
	n, err := strconv.Atoi(text)
	if err != nil || n < 0 || n >= slots.Count {
		return 0, fmt.Errorf("%q is not a slot (0 to %d)", Excerpt(text), slots.Count-1)
	}
	return n, nil
}
