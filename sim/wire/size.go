package wire

import (
	"cmp"
	"math"
	"strings"
)

// This file sizes every request, reply and replicated command. Package dev/counts compares them with real servers.

// The size of an element is the length of a member, or of the value of a field. These lengths in bytes are added to it.
const (
	// FieldNameLen is the length of the name of a field in a hash or a stream entry.
	FieldNameLen = 8
	scoreLen     = 6
	streamIDLen  = 15
)

// Approximate sizes of protocol elements, in bytes.
const (
	askingBytes      = 16 // the ASKING command
	arrayBytes       = 4  // the header of a short array
	valueHeaderBytes = 7  // the framing of a value of 10 to 99 bytes
	statusBytes      = 5  // +OK\r\n
	nilBytes         = 5  // $-1\r\n
	errorBytes       = 40 // an error reply, such as a MOVED redirect
	crossSlotBytes   = 56 // the CROSSSLOT error
	controlBytes     = 60 // a line of the replication protocol, or an empty TCP segment

	fieldBytes    = FieldNameLen + 6
	scoreBytes    = scoreLen + 6
	streamIDBytes = streamIDLen + 7
	entryBytes    = 2*arrayBytes + streamIDBytes + fieldBytes // a stream entry without its value
	cursorBytes   = arrayBytes + 8                            // the start of the reply to SCAN
)

// TypicalKeyLen is the default length of a key name in bytes.
const TypicalKeyLen = 20

// KeyBytes is the size of a key name of the default length in a command or a snapshot,
// including its RESP framing.
const KeyBytes = TypicalKeyLen + 7

// KeyNameBytes returns the size of a key name of the given length, including its RESP
// framing.
func KeyNameBytes(length int) int64 { return bulkBytes(length) }

// bulkBytes returns the size of a bulk string of the given length.
func bulkBytes(length int) int64 { return int64(len("$\r\n\r\n") + digits(length) + length) }

func digits(n int) int {
	count := 1
	for ; n >= 10; n /= 10 {
		count++
	}
	return count
}

// EncodedBytes returns the size of a real request, given its name and arguments.
func EncodedBytes(args [][]byte) int64 {
	sum := int64(len("*\r\n") + digits(len(args)))
	for _, arg := range args {
		sum += bulkBytes(len(arg))
	}
	return sum
}

// AddressBytes is the size of a Sentinel's message that gives the primary's address.
const AddressBytes = 120

// InvalidationBytes is the size of a RESP3 invalidation message for one tracked key.
const InvalidationBytes = 25 + KeyBytes

// A reply describes the size of the reply to a command, in bytes.
type reply struct {
	fixed    int32 // apart from its elements
	each     int32 // for each element, apart from its value; 0 if it has no elements
	values   bool  // the elements have stored values
	key      bool  // it repeats the name of its key
	isLength bool  // it also has the digits of [Message.Length]
}

// Replies without elements.
var (
	okay    = reply{fixed: statusBytes}
	boolean = integer(1) // or the number of keys or elements that were changed
	length  = reply{fixed: 3, isLength: true}
)

// integer returns a reply with a number that typically has the given digits.
func integer(digits int32) reply { return reply{fixed: digits + 3} }

// text returns a reply with a string of the given length that is not a stored value.
func text(length int) reply { return reply{fixed: int32(bulkBytes(length))} }

// value is a reply with one stored value.
var value = reply{each: valueHeaderBytes, values: true}

// values returns a reply with an array of stored values, each of which comes with the given further bytes.
func values(each int32) reply {
	return reply{fixed: arrayBytes, each: valueHeaderBytes + each, values: true}
}

// items returns a reply with an array of elements of the given size, such as names or scores.
func items(each int32) reply { return reply{fixed: arrayBytes, each: each} }

// plus returns r with further fixed bytes.
func (r reply) plus(bytes int32) reply {
	r.fixed += bytes
	return r
}

// withKey returns r with the name of its key.
func (r reply) withKey() reply {
	r.key = true
	return r
}

// A request describes the size of a command, in bytes.
type request struct {
	fixed     int32 // without its keys and values, for a count of 1
	repeated  int32 // for each further element that it names, apart from its value
	values    int32 // 1 if it has values or members, and otherwise 0
	minKeys   uint16
	isKeyless bool // the key of its message only selects a node
}

// newRequest measures a command that is written like an [Example], and that works on the given type of value.
func newRequest(command, valueType string) request {
	r, repeats := request{fixed: arrayBytes}, false
	for word := range strings.FieldsSeq(command) {
		repeats = repeats || word[0] == '{'
		bytes, isValue := argumentBytes(strings.Trim(word, "{[}"), valueType)
		if isValue {
			r.values = 1
		} else {
			r.fixed += bytes
		}
		if repeats {
			r.repeated += bytes
		}
	}
	return r
}

// argumentBytes returns the typical size of one word of an [Example], or 0 for a key. For a value or a member, it
// returns only the size of the framing.
func argumentBytes(word, valueType string) (bytes int32, isValue bool) {
	switch word {
	case "KEY", "KEY2", "COUNTER", "NEW":
		return 0, false
	case "VALUE":
		return valueHeaderBytes, true
	case "M", "FRESH", "MAX":
		switch valueType {
		case "hash":
			return fieldBytes, false
		case "stream":
			return streamIDBytes, false
		}
		return valueHeaderBytes, true
	}
	return int32(bulkBytes(cmp.Or(placeholderLens[word], len(word)))), false
}

// placeholderLens holds the typical lengths of the other placeholders.
var placeholderLens = map[string]int{"N": 2, "LAST": 2, "KEEP": 3, "SCORE": scoreLen, "UPTO": scoreLen, "SECONDS": 4,
	"MILLISECONDS": 7, "TIME": 13, "SHA1": 40}

// commandSizes holds what is needed to size the messages of a command, in one cache line.
type commandSizes struct {
	request    request
	reply      reply
	replicated request // zero if replicas get the request itself
}

var sizes = func() (all [NumCommands]commandSizes) {
	for c := range NumCommands {
		row, s := &commands[c], &all[c]
		s.reply = row.reply
		s.request = newRequest(row.name+" "+cmp.Or(row.example.WorkloadArgs, row.example.Args), row.valueType)
		s.request.isKeyless = c.RoutedBySlot() && !c.HasKeys() && !c.Publishes()
		if row.syntax.Value == ValueStored { // Message.Size is that of the reply, so a member gets a typical length.
			s.request.fixed += s.request.values * KeyBytes
			s.request.values = 0
		}
		if row.example.replicated != "" {
			s.replicated = newRequest(row.example.replicated, row.valueType)
		}
		if c.CombinesKeys() && (c.Writes() || row.syntax.Keys == KeysFirstTwo) {
			s.request.minKeys, s.replicated.minKeys = 2, 2
		}
	}
	return all
}()

// bytes returns the size of r with the keys, the count and the values of m.
func (r *request) bytes(m *Message) int64 {
	bytes := int64(r.fixed) + int64(m.Keys)*int64(r.values)*(m.Size+valueHeaderBytes)
	if !r.isKeyless {
		bytes += int64(max(m.Keys, r.minKeys)) * (KeyBytes + int64(m.KeyLenDelta))
	}
	if r.repeated > 0 {
		bytes += (m.namedElements() - 1) * int64(r.repeated)
	}
	return bytes
}

// namedElements returns the count of a command that names each of its elements.
func (m *Message) namedElements() int64 {
	if m.Arg == All {
		return 1
	}
	return int64(m.Command.Count(m.Arg))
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

// RequestBytes returns the size of the command as it was sent, even if m is now a reply.
func (m *Message) RequestBytes() int64 {
	bytes := sizes[m.Command].request.bytes(m)
	if m.Arg > 0 || m.Flags&(FlagAsking|FlagWithScores) != 0 {
		bytes += m.optionBytes()
	}
	return bytes
}

// optionBytes returns the size of the parts of request m that the example of its command lacks.
func (m *Message) optionBytes() (bytes int64) {
	if m.Flags&FlagAsking != 0 {
		bytes += askingBytes
	}
	switch {
	case m.ReturnsScores():
		bytes += bulkBytes(len("WITHSCORES"))
	case m.Arg > 0 && m.Command.Trims() && m.Command.Adds():
		bytes += bulkBytes(len("MAXLEN")) + bulkBytes(len("~")) + bulkBytes(len("1000"))
	}
	return bytes
}

// FitRequest sets op.ExtraBytes so that its request has about the given size, if the names of its workload's keys have
// a mean length of keyLen.
func (op *Op) FitRequest(bytes int64, keyLen int) {
	delta := min(KeyNameBytes(keyLen)-KeyBytes, math.MaxInt16)
	m := Message{Command: op.Command, Keys: op.Keys, Arg: op.Count, Size: int64(op.ValueBytes),
		KeyLenDelta: int16(delta)}
	if op.WithScores {
		m.Flags = FlagWithScores
	}
	extra := (bytes - m.RequestBytes()) / int64(max(op.Keys, sizes[op.Command].request.minKeys))
	// The bytes travel as part of the keys' names, which cannot be shorter than nothing.
	op.ExtraBytes = int16(min(max(extra, -KeyBytes-delta), math.MaxInt16-max(0, delta)))
}

// ReplicatedBytes returns the size of write m in the replication stream. Redis rewrites the commands whose effect
// depends on the time or on chance.
func (m *Message) ReplicatedBytes() int64 {
	r := &sizes[m.Command].replicated
	if r.fixed == 0 {
		return m.RequestBytes()
	}
	return r.bytes(m) + m.optionBytes()
}

// ScriptBytes returns the [Op.ValueBytes] of c, a script or transaction that makes the given calls for each of its
// keys. A script gets the arguments of its calls, and a transaction consists of whole commands.
func (c Command) ScriptBytes(calls []Call, keys, keyLen int) int64 {
	key := KeyNameBytes(keyLen)
	sum := int64(-valueHeaderBytes) // The request has the framing of one value.
	if !c.IsLua() {
		sum -= key // It also has each key once.
	}
	for _, call := range calls {
		m := Message{Command: call.Command, Keys: 1, Arg: call.Count, Size: int64(call.ValueBytes)}
		bytes := m.RequestBytes() - KeyBytes
		if c.IsLua() {
			bytes -= arrayBytes + bulkBytes(len(call.Command.String()))
		} else {
			bytes += key
		}
		if call.Once {
			bytes /= int64(keys)
		}
		sum += bytes
	}
	return max(0, sum)
}

// ReplyBytes returns the size of the reply to the command.
func (m *Message) ReplyBytes() int64 {
	s := &sizes[m.Command]
	fixed, each := int64(s.reply.fixed), int64(s.reply.each)
	switch {
	case m.Status == CrossSlot:
		return crossSlotBytes
	case m.Status != OK:
		return errorBytes
	case m.Command.IsTopologyQuery():
		return m.Size
	case m.Command == EXEC:
		return fixed + int64(m.CopyID)
	case s.reply.isLength:
		return fixed + int64(digits(int(m.Length())))
	case each == 0:
		return fixed
	case s.answersEachArgument():
		return fixed + m.namedElements()*each
	case m.Command == MGET && m.Flags&FlagNil != 0:
		return fixed + nilBytes
	case m.Command == MGET:
		return fixed + int64(m.Keys)*(m.Size+each)
	case m.Flags&FlagNil != 0: // m holds the size that the missing value would have had.
		return cmp.Or(fixed, nilBytes)
	case s.reply.key:
		fixed += KeyBytes + int64(m.KeyLenDelta)
	}
	return fixed + m.Size + each
}

// answersEachArgument reports whether the reply has an item for each element that the request names.
func (s *commandSizes) answersEachArgument() bool { return !s.reply.values && s.request.repeated > 0 }

// SetReplyElements sets m.Size for a reply with n elements whose sizes total the given number of bytes. It does
// nothing if the size of the reply follows from the request. Until then, a reply has one element of m.Size bytes.
func (m *Message) SetReplyElements(n uint32, bytes int64) {
	s := &sizes[m.Command]
	if s.reply.each == 0 || s.answersEachArgument() {
		return
	}
	each := int64(s.reply.each)
	if !s.reply.values {
		bytes = 0
	} else if n > 0 {
		mean := bytes / int64(n)
		each += bulkBytes(int(mean)) - mean - valueHeaderBytes
	}
	if m.ReturnsScores() {
		each += scoreBytes
	}
	if m.Command.IteratesKeys() {
		each += int64(m.KeyLenDelta)
	}
	m.Size = max(0, bytes+int64(n)*each-int64(s.reply.each))
}

// AddReply adds the reply to one of its commands to that of transaction m.
func (m *Message) AddReply(call *Message) {
	m.CopyID = uint32(min(int64(m.CopyID)+int64(len("+QUEUED\r\n"))+call.ReplyBytes(), All))
}

// ElementOverhead returns the bytes that the reply to c has for each element, besides the element's size.
func (c Command) ElementOverhead() int { return int(sizes[c].reply.each) }

// ReturnsScores reports whether the reply to m has a score for each element.
func (m *Message) ReturnsScores() bool {
	return m.Flags&FlagWithScores != 0 && m.Command.MayReturnScores()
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
	if sizes[m.Command].request.repeated > 0 {
		arguments *= m.namedElements()
	}
	bytes := m.RequestBytes()
	return arguments > 1 && bytes > ReadBufferBytes && bytes < arguments*BigArgBytes && !m.Command.IsAdmin()
}
