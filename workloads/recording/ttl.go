package recording

import (
	"math"
	"strconv"
	"time"

	"hotslot/sim/wire"
)

// noExpiry is the TTL of a command that removes one, such as PERSIST.
const noExpiry time.Duration = math.MaxInt64

// commandTTL returns the TTL that a command with syntax s sets, or 0 if it sets none. The now argument is
// the server's Unix time.
func commandTTL(s wire.Syntax, args [][]byte, now time.Duration) time.Duration {
	switch s.TTL {
	case wire.TTLNone:
		return 0
	case wire.TTLRemoved:
		return noExpiry
	case wire.TTLOption:
		return optionTTL(args[min(firstOption(s, args), len(args)):], now)
	}
	if len(args) < 2 {
		return 0
	}
	return parseExpiry(s.TTL, args[1], now)
}

// firstOption returns the index of the first argument after the keys and their values.
func firstOption(s wire.Syntax, args [][]byte) int {
	switch {
	case s.Keys == wire.KeysNumkeysPairs:
		return 1 + 2*max(0, intArg(args, 0))
	case s.Value == wire.ValueAfterKey:
		return 2
	}
	return 1
}

// optionTTL returns the TTL in a command's options, or 0 if there is none.
func optionTTL(options [][]byte, now time.Duration) time.Duration {
	for i, option := range options {
		var format wire.TTLPosition
		switch string(lower(option)) {
		case "persist":
			return noExpiry
		case "ex":
			format = wire.TTLSeconds
		case "px":
			format = wire.TTLMilliseconds
		case "exat":
			format = wire.TTLUnixSeconds
		case "pxat":
			format = wire.TTLUnixMilliseconds
		}
		if format != wire.TTLNone && i+1 < len(options) {
			return parseExpiry(format, options[i+1], now)
		}
	}
	return 0
}

// parseExpiry converts a number in the given format to a TTL. A key that expires immediately gets a TTL of 1 ns.
func parseExpiry(format wire.TTLPosition, number []byte, now time.Duration) time.Duration {
	n, err := strconv.ParseInt(string(number), 10, 64)
	if err != nil {
		return 0 // the server would have rejected the command
	}
	unit := time.Second
	if format == wire.TTLMilliseconds || format == wire.TTLUnixMilliseconds {
		unit = time.Millisecond
	}
	n = min(n, int64(math.MaxInt64/unit))
	if format == wire.TTLUnixSeconds || format == wire.TTLUnixMilliseconds {
		return max(1, time.Duration(n)*unit-now)
	}
	return max(1, time.Duration(n)*unit)
}

// lower converts word to ASCII lowercase in place and returns it.
func lower(word []byte) []byte {
	for i, b := range word {
		if 'A' <= b && b <= 'Z' {
			word[i] = b + 'a' - 'A'
		}
	}
	return word
}
