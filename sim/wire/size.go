package wire

import (
	"strconv"
	"strings"
)

// Approximate sizes of protocol elements, in bytes.
const (
	askingBytes      = 16 // the ASKING command
	valueHeaderBytes = 7  // the RESP framing of a value
	statusBytes      = 5  // +OK\r\n
	errorBytes       = 40 // an error reply, such as a MOVED redirect
	controlBytes     = 60 // a line of the replication protocol, or an empty TCP segment
)

// TypicalKeyLen is the default length of a key name in bytes.
const TypicalKeyLen = 20

// KeyBytes is the size of a key name of the default length in a command or a snapshot,
// including its RESP framing.
const KeyBytes = TypicalKeyLen + 7

// KeyNameBytes returns the size of a key name of the given length, including its RESP
// framing.
func KeyNameBytes(length int) int64 { return int64(length + len(strconv.Itoa(length)) + 5) }

// AddressBytes is the size of a Sentinel's message that gives the primary's address.
const AddressBytes = 120

// InvalidationBytes is the size of a RESP3 invalidation message for one tracked key.
const InvalidationBytes = 25 + KeyBytes

// Bytes returns the size of m on the wire.
func (m *Message) Bytes() int64 {
	switch m.Kind {
	case MsgRequest:
		return m.RequestBytes()
	case MsgReply:
		return m.ReplyBytes()
	case MsgReplicate, MsgBus, MsgSnapshot:
		return m.Size
	}
	return controlBytes
}

// ReplyBytes returns the size of the reply to the command.
func (m *Message) ReplyBytes() int64 {
	switch {
	case m.Status != OK:
		return errorBytes
	case m.Command.IsTopologyQuery():
		return m.Size
	}
	value := m.Size
	if m.Flags&FlagNil != 0 {
		value = 0 // m holds the size that the missing value would have had
	}
	s := &commands[m.Command].sizes
	return s.replyBytes + int64(m.Keys)*s.replyValues*(value+valueHeaderBytes)
}

// RequestBytes returns the size of the command as it was sent, even if m is now a reply.
func (m *Message) RequestBytes() int64 {
	payload := commands[m.Command].sizes.requestValues * (m.Size + valueHeaderBytes)
	bytes := commandBytes[m.Command] + int64(m.Keys)*(KeyBytes+int64(m.KeyLenDelta)+payload)
	if m.Flags&FlagAsking != 0 {
		bytes += askingBytes
	}
	return bytes
}

// commandBytes holds the size of each command without its keys and values.
var commandBytes = func() (sizes [NumCommands]int64) {
	for c := range commands {
		sizes[c] = 4 + commands[c].sizes.extraBytes
		for _, word := range strings.Fields(commands[c].name) {
			sizes[c] += int64(len("$3\r\n\r\n") + len(word) + len(word)/10)
		}
	}
	return sizes
}()
