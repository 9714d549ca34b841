// Package lessons provides ten short lessons on Redis Cluster. Each has a
// scenario, a multiple-choice question and an explanation of the answer. The
// scenario's thresholds verify the answer.
package lessons

import (
	"hotslot/reports"
	"hotslot/scenarios"
)

// All returns the lessons in teaching order.
func All() []reports.Lesson {
	all := []reports.Lesson{
		{Name: "Slots and tags", File: "tags.toml",
			Question: "A cluster hashes each key to one of 16,384 slots; of a key with braces, only the part in them. Three servers, the " +
				"primaries, share the slots. They get 90,000 requests a second for {shop}:cart:1, {shop}:cart:2 and so on, and each takes " +
				"10 µs. How busy is the busiest primary?",
			Choices: []string{"30%", "45%", "90%"}, Answer: 2,
			Why: "All keys have the hash tag {shop}, so they share one slot. Its primary gets all commands: 90,000 × 10 µs are 0.9 s of " +
				"CPU in each second. Without the tag, each primary gets a third."},
		{Name: "One thread", File: "thread.toml",
			Question: "The server has 16 cores, and a command takes 10 µs. How many commands does it execute in a second?",
			Choices:  []string{"100,000", "150,000", "1,600,000"}, Answer: 0,
			Why: "One main thread executes all commands: 1 s / 10 µs = 100,000. The other cores do not help it. 50,000 requests more " +
				"wait with each second that passes."},
		{Name: "The hot counter", File: "counter.toml",
			Question: "A counter in one key is incremented 120,000 times a second (INCR). That is too slow. What helps?",
			Choices:  []string{"Three more primaries", "16 keys instead of one", "Either of them"}, Answer: 1,
			Why: "120,000 × 10 µs are 1.2 s of CPU in each second, more than one thread has. A key is in one slot, and a slot on one " +
				"primary, however many there are. 16 keys are in 16 slots: 7,500 INCR a second each. The price: 16 commands for each read " +
				"of the total."},
		{Name: "The hot key that is read", File: "reads.toml",
			Question: "One key gets 150,000 reads a second. What does not help?",
			Choices:  []string{"Reads from replicas, too", "Clients that cache it for 100 ms", "Three more primaries"}, Answer: 2,
			Why: "The key stays on one primary: 150,000 × 10 µs are 1.5 s of CPU in each second. With two replicas there are three copies, " +
				"each busy for 0.5 s. With a local cache, each of ten processes asks ten times a second: 100 reads are left."},
		{Name: "Batches", File: "batches.toml",
			Question: "A round trip takes 200 µs. How long does an MGET of 100 keys take if the client sends a command for each slot, one after " +
				"another?",
			Choices: []string{"0.2 ms", "2 ms", "20 ms"}, Answer: 2,
			Why: "100 keys are in about 100 slots, which takes 100 commands of 210 µs: 21 ms. More primaries do not change the number of slots. " +
				"If all commands are sent together, they share one round trip, and 34 of them wait for the same thread: about 0.5 ms."},
		{Name: "Replicas and old data", File: "stale.toml",
			Question: "A price changes every millisecond, and a write reaches the replica after a millisecond. How many of the replica's " +
				"answers are old?",
			Choices: []string{"1 in 1,000", "1 in 10", "More than half"}, Answer: 2,
			Why: "A read is right if no write began in the last millisecond. With one write a millisecond on average, the chance of that is 1/e = " +
				"37%. So 63% of the replica's answers are old, and half as many of all."},
		{Name: "A failover", File: "failover.toml",
			Question: "A primary dies. The node timeout is 2 s. For how long does nobody serve its keys?",
			Choices:  []string{"Less than 1 s", "2 s", "3 to 5 s"}, Answer: 2,
			Why: "After 2 s without a pong, each node marks it as PFAIL. Until a majority has reported that, it takes up to a second more. Then " +
				"the replica waits for 0.5 to 1 s before it asks for votes. Step through it below."},
		{Name: "A slot that moves", File: "moving.toml",
			Question: "A slot with 400 keys migrates to another primary, ten keys at a time. What do its clients notice?",
			Choices:  []string{"Errors until all keys have moved", "Some requests take twice as long", "Nothing at all"}, Answer: 1,
			Why: "If a key has left, the source replies ASK, and the client asks the target: two round trips of 200 µs instead of one. In the end " +
				"the source replies MOVED, once to each client. Look at such a request below."},
		{Name: "The stampede", File: "stampede.toml",
			Question: "A value is read 1,200 times a second, and a load from the database takes 10 ms. It expires. How many clients load it?",
			Choices:  []string{"1", "13", "1,200"}, Answer: 1,
			Why: "The first one misses, and so does everybody who comes before the value is back: 1 + 1,200 × 0.01 s = 13. With a lock, one " +
				"client loads it and the others wait."},
		{Name: "The retry storm", File: "retries.toml",
			Question: "A server had too much to do for 300 ms. Now it gets 70% of what it can serve. Clients time out after 50 ms and try up " +
				"to five times. Does it recover?",
			Choices: []string{"At once", "After a second", "Never"}, Answer: 2,
			Why: "70,000 operations × 5 attempts are 350,000 requests a second, for a thread that executes 100,000. So each waits longer than " +
				"50 ms, times out, and is tried again. The server works all the time for clients that have given up. Without retries, 70,000 a " +
				"second are less than it can do, and the queue ends."},
	}
	for i := range all {
		text, _ := scenarios.FS.ReadFile("lessons/" + all[i].File) // TestLessons fails if a file is missing
		all[i].File, all[i].Text = "lessons/"+all[i].File, string(text)
	}
	return all
}
