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
	scoreBytes       = 16 // a score of 10 digits, with its framing
	errorBytes       = 40 // an error reply, such as a MOVED redirect
	controlBytes     = 60 // a line of the replication protocol, or an empty TCP segment
)

// TypicalKeyLen is the default length of a key name in bytes.
const TypicalKeyLen = 20

// FieldNameLen is the length in bytes of the name of a field in a hash or a stream entry. The size of an element does
// not include it.
const FieldNameLen = 8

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

// sizes describes a command's size on the wire, excluding its name and keys.
type sizes struct {
	requestValues int64 // values per key in the request: 0 or 1
	replyValues   int64 // values per key in the reply: 0 or 1
	replyBytes    int64 // bytes in the reply, excluding values
	extraBytes    int64 // bytes of other arguments, such as a 10-byte field name, a TTL or a script digest
	elementBytes  int64 // bytes that accompany each element of the reply, such as its framing, score or ID
	listing       bool  // the elements of the reply are not stored values
}

// status returns the sizes of a command that has no value and gets a short reply. Here and
// below, extra is the size of its other arguments.
func status(extra int64) sizes { return sizes{replyBytes: statusBytes, extraBytes: extra} }

// sends returns the sizes of a command that sends values.
func sends(extra int64) sizes {
	return sizes{requestValues: 1, replyBytes: statusBytes, extraBytes: extra}
}

// returns builds the sizes of a command that receives values, each with the given overhead.
func returns(extra, each int64) sizes {
	return sizes{replyValues: 1, extraBytes: extra, elementBytes: each}
}

// lists returns the sizes of a command that receives items of a fixed size, such as key names.
func lists(extra, each int64) sizes {
	return sizes{replyValues: 1, extraBytes: extra, elementBytes: each, listing: true}
}

// SetReplyElements sets m.Size for a reply with n elements whose values total the given
// number of bytes. It does nothing if the reply to the command has no elements.
func (m *Message) SetReplyElements(n uint32, bytes int64) {
	s := &commands[m.Command].sizes
	if s.replyValues == 0 {
		return
	}
	if s.listing {
		bytes = 0
	}
	if m.ReturnsScores() {
		bytes += int64(n) * scoreBytes
	}
	m.Size = max(0, bytes+int64(n)*s.elementBytes-valueHeaderBytes)
}

// ReturnsScores reports whether the reply to m has a score for each element.
func (m *Message) ReturnsScores() bool {
	return m.Flags&FlagWithScores != 0 && m.Command.MayReturnScores()
}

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
	perKey := KeyBytes + int64(m.KeyLenDelta) + commands[m.Command].sizes.requestValues*(m.Size+valueHeaderBytes)
	if m.Command == EXEC { // Size covers whole commands, with key names of the typical length.
		perKey = max(0, m.Size+int64(m.KeyLenDelta))
	}
	bytes := commandBytes[m.Command] + int64(m.Keys)*perKey
	if m.Arg > 1 {
		bytes += m.repeatedBytes()
	}
	if m.Flags&FlagAsking != 0 {
		bytes += askingBytes
	}
	return bytes
}

// Sizes by which a server reads requests.
const (
	// ReadBufferBytes is the buffer space that Redis reserves for each read (PROTO_IOBUF_LEN).
	ReadBufferBytes = 16 << 10
	// BigArgBytes is the size from which an argument is read in one piece (PROTO_MBULK_BIG_ARG).
	BigArgBytes = 32 << 10
)

// SpansReads reports whether request m has so many small arguments that a server needs several reads for it, as for
// an MSET of 1,000 keys.
func (m *Message) SpansReads() bool { return (m.Keys > 1 || m.Arg > 1) && m.hasManySmallArguments() }

func (m *Message) hasManySmallArguments() bool {
	arguments := int64(m.Keys)
	if m.Arg > 1 && m.repeatedBytes() > 0 {
		arguments *= int64(m.Arg)
	}
	bytes := m.RequestBytes()
	return arguments > 1 && bytes > ReadBufferBytes && bytes < arguments*BigArgBytes && !m.Command.IsAdmin()
}

// repeatedBytes returns the size of the arguments that name the elements after the first,
// excluding their values.
func (m *Message) repeatedBytes() int64 {
	c := &commands[m.Command]
	if c.syntax.Count < CountArguments || c.syntax.Count > CountAfterGroup {
		return 0
	}
	return int64(m.Arg-1) * (c.sizes.extraBytes + c.sizes.requestValues*valueHeaderBytes)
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
