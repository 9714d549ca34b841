package wire

// A Syntax describes the arguments of a command, so that it can be recognized in recorded
// traffic.
type Syntax struct {
	Keys      KeyPosition
	Value     ValuePosition
	Count     CountPosition
	Arguments uint8 // typical number of arguments other than keys, with a count of 1
	TTL       TTLPosition
	Growth    Growth
}

// noSyntax is the syntax of a command that is never recorded.
var noSyntax Syntax

// syntax returns the syntax of a command whose arguments include no TTL for its keys.
func syntax(keys KeyPosition, value ValuePosition, count CountPosition, arguments uint8) Syntax {
	return Syntax{Keys: keys, Value: value, Count: count, Arguments: arguments}
}

// withTTL returns s with the given position of the TTL.
func (s Syntax) withTTL(ttl TTLPosition) Syntax {
	s.TTL = ttl
	return s
}

// growing returns s with the given growth.
func (s Syntax) growing(g Growth) Syntax {
	s.Growth = g
	return s
}

// A Growth describes how the arguments of a command make a string longer.
type Growth uint8

// The kinds of growth. An offset is the argument after the key.
const (
	NoGrowth      Growth = iota
	ByValue              // the value is appended
	ToByteOffset         // the value is written at an offset
	ToBitOffset          // one bit is written at an offset
	ByCardinality        // the string is a HyperLogLog of the arguments
)

// A KeyPosition describes which arguments of a command are keys.
type KeyPosition uint8

// The key positions.
const (
	KeysNone           KeyPosition = iota // the command has no keys, or is never recorded
	KeysFirst                             // the first argument
	KeysSecond                            // the second argument, after a subcommand
	KeysFirstTwo                          // the first two arguments
	KeysAll                               // all arguments
	KeysAllButFirst                       // all arguments except the first
	KeysPairs                             // the first argument of each key-value pair
	KeysNumkeysFirst                      // the first argument is numkeys, and the keys follow it
	KeysNumkeysSecond                     // the second argument is numkeys, and the keys follow it
	KeysDestAndNumkeys                    // a destination key, then numkeys and the source keys
	KeysAllButLast                        // all arguments except the last, which is a timeout
	KeysNumkeysPairs                      // the first argument is numkeys, and key-value pairs follow it
	KeysStreams                           // the argument after STREAMS
)

// A ValuePosition describes the values that a command sends or receives.
type ValuePosition uint8

// The value positions.
const (
	ValueNone           ValuePosition = iota // no value is transferred
	ValueStored                              // the reply holds the stored values
	ValueAfterKey                            // the first argument after the last key
	ValueSecondAfterKey                      // the second argument after the last key
	ValueRest                                // all arguments after the last key
	ValuePairs                               // the second argument of each key-value pair
	ValueNotStored                           // all arguments after the last key, but they are not stored under the keys
)

// A CountPosition describes where a command's arguments give its count.
type CountPosition uint8

// The count positions.
const (
	CountNone       CountPosition = iota // the arguments do not include a count
	CountArguments                       // one element for each argument after the key
	CountPairs                           // one element for every two arguments after the key
	CountTriples                         // one element for every three arguments after the key
	CountAfterGroup                      // one element for each argument after the key and a group name
	CountAfterKey                        // the argument after the key, if there is one
	CountRange                           // a start and a stop index after the key, or a LIMIT
	CountOption                          // the value of COUNT, LIMIT, FIELDS or IDS
	CountMaxLen                          // the value of MAXLEN
)

// A TTLPosition describes where a command's arguments give the TTL of its keys.
type TTLPosition uint8

// The TTL positions.
const (
	TTLNone             TTLPosition = iota // the arguments do not include a TTL
	TTLOption                              // the option EX, PX, EXAT, PXAT or PERSIST, after the keys and their values
	TTLSeconds                             // the argument after the key, in seconds
	TTLMilliseconds                        // the argument after the key, in milliseconds
	TTLUnixSeconds                         // the argument after the key is the Unix time of the expiry, in seconds
	TTLUnixMilliseconds                    // the argument after the key is the Unix time of the expiry, in milliseconds
	TTLRemoved                             // the command always removes the TTL
)
