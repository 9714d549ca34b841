package wire

// A Family is a group of Redis commands that do similar work. The simulator runs each of
// them as one modeled command with the same keys and value sizes.
type Family struct {
	As    Command // the modeled command
	Keys  KeyPosition
	Value ValuePosition
	Names string // lowercase command names, separated by white space
}

// A KeyPosition describes which arguments of a command are keys.
type KeyPosition uint8

// The key positions.
const (
	KeysFirst          KeyPosition = iota // the first argument
	KeysSecond                            // the second argument, after a subcommand
	KeysFirstTwo                          // the first two arguments
	KeysAll                               // all arguments
	KeysAllButFirst                       // all arguments except the first
	KeysPairs                             // the first argument of each key-value pair
	KeysNumkeysFirst                      // the first argument is numkeys, and the keys follow it
	KeysNumkeysSecond                     // the second argument is numkeys, and the keys follow it
	KeysDestAndNumkeys                    // a destination key, then numkeys and the source keys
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

// Families lists the commands that can be imported from recorded traffic. It omits
// administrative commands and those without keys, which put no load on any slot. It also
// includes the memcached commands found in published cache traces.
var Families = []Family{
	{GET, KeysFirst, ValueStored, "get getex gets"},
	{HGET, KeysFirst, ValueStored, `hget hmget hgetex hrandfield getrange substr lindex srandmember zrandmember
		dump`},
	{HGET, KeysFirst, ValueNone, `strlen getbit bitcount bitpos bitfield_ro ttl pttl expiretime pexpiretime
		type hexists hlen hstrlen httl hpttl hexpiretime hpexpiretime hscan llen lpos scard sismember smismember
		sscan zcard zcount zlexcount zmscore zrank zrevrank zscan zscore xlen xpending geodist geohash geopos`},
	{HGET, KeysStreams, ValueStored, "xread"},
	{HGETALL, KeysFirst, ValueStored, `hgetall hkeys hvals smembers lrange zrange zrangebylex zrangebyscore
		zrevrange zrevrangebylex zrevrangebyscore xrange xrevrange sort sort_ro geosearch georadius georadius_ro
		georadiusbymember georadiusbymember_ro`},
	{MGET, KeysAll, ValueStored, "mget sinter sunion sdiff"},
	{MGET, KeysAll, ValueNone, "exists touch pfcount"},
	{MGET, KeysFirstTwo, ValueStored, "lcs"},
	{MGET, KeysNumkeysFirst, ValueStored, "zinter zunion zdiff"},
	{MGET, KeysNumkeysFirst, ValueNone, "sintercard zintercard"},

	{SET, KeysFirst, ValueAfterKey, "set setnx getset append add replace cas prepend"},
	{SET, KeysFirst, ValueSecondAfterKey, "setrange restore"},
	{SETEX, KeysFirst, ValueSecondAfterKey, "setex psetex"},
	{INCR, KeysFirst, ValueNone, "incr incrby incrbyfloat setbit bitfield"},
	{DECR, KeysFirst, ValueNone, "decr decrby"},
	{EXPIRE, KeysFirst, ValueNone, `expire pexpire expireat pexpireat persist hexpire hpexpire hexpireat
		hpexpireat hpersist`},
	{DEL, KeysAll, ValueNone, "del delete"},
	{DEL, KeysFirst, ValueNone, "getdel"},
	{UNLINK, KeysAll, ValueNone, "unlink"},
	{HSET, KeysFirst, ValueRest, "hset hmset hsetnx hsetex sadd zadd geoadd pfadd xadd lset"},
	{HSET, KeysFirst, ValueNone, "hincrby hincrbyfloat xsetid"},
	{ZINCRBY, KeysFirst, ValueNone, "zincrby"},
	{HSET, KeysSecond, ValueNone, "xgroup"},
	{HDEL, KeysFirst, ValueNone, `hdel hgetdel srem spop zrem zpopmin zpopmax zremrangebylex zremrangebyrank
		zremrangebyscore xack xautoclaim xclaim xdel xtrim`},
	{HDEL, KeysStreams, ValueNone, "xreadgroup"},
	{LPUSH, KeysFirst, ValueRest, "lpush rpush lpushx rpushx linsert"},
	{LPOP, KeysFirst, ValueNone, "lpop rpop lrem ltrim blpop brpop bzpopmin bzpopmax"},
	{MSET, KeysPairs, ValuePairs, "mset msetnx"},
	{MSET, KeysAll, ValueNone, "pfmerge sdiffstore sinterstore sunionstore"},
	{MSET, KeysFirstTwo, ValueNone, "copy lmove rpoplpush blmove brpoplpush zrangestore geosearchstore"},
	{MSET, KeysAllButFirst, ValueNone, "bitop"},
	{RENAME, KeysFirstTwo, ValueNone, "rename renamenx"},
	{SMOVE, KeysFirstTwo, ValueNone, "smove"},
	{SMOVE, KeysNumkeysFirst, ValueNone, "lmpop zmpop"},
	{SMOVE, KeysNumkeysSecond, ValueNone, "blmpop bzmpop"},
	{MSET, KeysDestAndNumkeys, ValueNone, "zdiffstore zinterstore zunionstore"},
	{EVAL, KeysNumkeysSecond, ValueNotStored, "eval evalsha eval_ro evalsha_ro fcall fcall_ro"},
	{PUBLISH, KeysFirst, ValueNotStored, "publish"},
	{SPUBLISH, KeysFirst, ValueNotStored, "spublish"},
}
