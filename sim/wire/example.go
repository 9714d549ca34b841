package wire

// An Example is a typical call of a command, for real servers. The cost of the command is measured with it, a
// benchmark sends it, and it gives the size of a request.
// Its arguments are separated by spaces, and may include these placeholders:
//
//	KEY, KEY2              existing keys
//	COUNTER                a key that holds an integer
//	NEW                    a key that does not exist
//	VALUE                  a value
//	M                      an existing member, field or stream ID
//	FRESH                  a new member or field
//	SCORE                  a random score
//	N, LAST                the count, and the count minus 1
//	MAX, UPTO              the member and the score at which the first N remaining elements end
//	KEEP                   the number of elements after those
//	SECONDS, MILLISECONDS  the TTL
//
// Words in braces come last, and are repeated N times.
type Example struct {
	Args string
	// WorkloadArgs, if it is not empty, replaces Args in a workload. A measurement starts from fresh data and makes
	// every call do its full work, whereas a workload has to repeat its calls on the same keys.
	WorkloadArgs string
	// Data is what the keys hold if [Command.ValueType] is too general: a name from the TYPE command, "hll" or "geo".
	Data string

	exists     bool
	replicated string // the name and arguments that replicas get, if they differ; TIME is in Unix milliseconds
}

// noExample marks a command that has no Example.
var noExample Example

// example returns the Example with the given arguments.
func example(args string) Example { return Example{Args: args, exists: true} }

// outline returns the arguments of a command that has no Example, for their size. SHA1 is the digest of a script.
func outline(args string) Example { return Example{Args: args} }

// replicatedAs returns e for a command that Redis 7.0 and later replicate as another one.
func (e Example) replicatedAs(command string) Example {
	e.replicated = command
	return e
}

// on returns e with the given Data.
func (e Example) on(data string) Example {
	e.Data = data
	return e
}

// inWorkloads returns e with the given WorkloadArgs.
func (e Example) inWorkloads(args string) Example {
	e.WorkloadArgs = args
	return e
}
