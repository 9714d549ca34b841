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
	KeysFirst    KeyPosition = iota // the first argument
	KeysSecond                      // the second argument, after a subcommand
	KeysFirstTwo                    // the first two arguments
	KeysAll                         // all arguments
	KeysAfterOne                    // all arguments except the first
	KeysPairs                       // the first argument of each key-value pair
	KeysCount1                      // the first argument is numkeys, and the keys follow it
	KeysCount2                      // the second argument is numkeys, and the keys follow it
	KeysStored                      // a destination key, then numkeys and the source keys
	KeysStreams                     // the argument after STREAMS
)

// A ValuePosition describes the values that a command sends or receives.
type ValuePosition uint8

// The value positions.
const (
	ValueNothing  ValuePosition = iota // no value is transferred
	ValueKept                          // the reply holds the stored values
	ValueArgument                      // the first argument after the last key
	ValueLater                         // the second argument after the last key
	ValueRest                          // all arguments after the last key
	ValueBetween                       // the second argument of each key-value pair
	ValueScript                        // all arguments after the last key, but they are not stored under the keys
)

// Families lists the commands that can be imported from recorded traffic. It omits
// administrative commands and those without keys, which put no load on any slot. It also
// includes the memcached commands found in published cache traces.
var Families = []Family{
	{GET, KeysFirst, ValueKept, "get getex gets"},
	{HGET, KeysFirst, ValueKept, `hget hmget hgetex hrandfield getrange substr lindex srandmember zrandmember
		dump`},
	{HGET, KeysFirst, ValueNothing, `strlen getbit bitcount bitpos bitfield_ro ttl pttl expiretime pexpiretime
		type hexists hlen hstrlen httl hpttl hexpiretime hpexpiretime hscan llen lpos scard sismember smismember
		sscan zcard zcount zlexcount zmscore zrank zrevrank zscan zscore xlen xpending geodist geohash geopos`},
	{HGET, KeysStreams, ValueKept, "xread"},
	{HGETALL, KeysFirst, ValueKept, `hgetall hkeys hvals smembers lrange zrange zrangebylex zrangebyscore
		zrevrange zrevrangebylex zrevrangebyscore xrange xrevrange sort sort_ro geosearch georadius georadius_ro
		georadiusbymember georadiusbymember_ro`},
	{MGET, KeysAll, ValueKept, "mget sinter sunion sdiff"},
	{MGET, KeysAll, ValueNothing, "exists touch pfcount"},
	{MGET, KeysFirstTwo, ValueKept, "lcs"},
	{MGET, KeysCount1, ValueKept, "zinter zunion zdiff"},
	{MGET, KeysCount1, ValueNothing, "sintercard zintercard"},

	{SET, KeysFirst, ValueArgument, "set setnx getset append add replace cas prepend"},
	{SET, KeysFirst, ValueLater, "setrange restore"},
	{SETEX, KeysFirst, ValueLater, "setex psetex"},
	{INCR, KeysFirst, ValueNothing, "incr incrby incrbyfloat setbit bitfield"},
	{DECR, KeysFirst, ValueNothing, "decr decrby"},
	{EXPIRE, KeysFirst, ValueNothing, `expire pexpire expireat pexpireat persist hexpire hpexpire hexpireat
		hpexpireat hpersist`},
	{DEL, KeysAll, ValueNothing, "del delete"},
	{DEL, KeysFirst, ValueNothing, "getdel"},
	{UNLINK, KeysAll, ValueNothing, "unlink"},
	{HSET, KeysFirst, ValueRest, "hset hmset hsetnx hsetex sadd zadd geoadd pfadd xadd lset"},
	{HSET, KeysFirst, ValueNothing, "hincrby hincrbyfloat xsetid"},
	{ZINCRBY, KeysFirst, ValueNothing, "zincrby"},
	{HSET, KeysSecond, ValueNothing, "xgroup"},
	{HDEL, KeysFirst, ValueNothing, `hdel hgetdel srem spop zrem zpopmin zpopmax zremrangebylex zremrangebyrank
		zremrangebyscore xack xautoclaim xclaim xdel xtrim`},
	{HDEL, KeysStreams, ValueNothing, "xreadgroup"},
	{LPUSH, KeysFirst, ValueRest, "lpush rpush lpushx rpushx linsert"},
	{LPOP, KeysFirst, ValueNothing, "lpop rpop lrem ltrim blpop brpop bzpopmin bzpopmax"},
	{MSET, KeysPairs, ValueBetween, "mset msetnx"},
	{MSET, KeysAll, ValueNothing, "pfmerge sdiffstore sinterstore sunionstore"},
	{MSET, KeysFirstTwo, ValueNothing, "copy lmove rpoplpush blmove brpoplpush zrangestore geosearchstore"},
	{MSET, KeysAfterOne, ValueNothing, "bitop"},
	{RENAME, KeysFirstTwo, ValueNothing, "rename renamenx"},
	{SMOVE, KeysFirstTwo, ValueNothing, "smove"},
	{SMOVE, KeysCount1, ValueNothing, "lmpop zmpop"},
	{SMOVE, KeysCount2, ValueNothing, "blmpop bzmpop"},
	{MSET, KeysStored, ValueNothing, "zdiffstore zinterstore zunionstore"},
	{EVAL, KeysCount2, ValueScript, "eval evalsha eval_ro evalsha_ro fcall fcall_ro"},
	{PUBLISH, KeysFirst, ValueScript, "publish"},
	{SPUBLISH, KeysFirst, ValueScript, "spublish"},
}
