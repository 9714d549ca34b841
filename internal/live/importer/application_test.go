package importer

import (
	"fmt"
	"math"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"

	"hotslot/internal/scenario"
	"hotslot/internal/testutil/tier"
	"hotslot/workloads"
	"hotslot/workloads/recording"
)

// The same captured traffic gives the same model, whether it is imported or recorded as an application's test.
// Every key is used several times, so that the importer's estimates are exact.
func TestSameModelAsApplication(t *testing.T) {
	tier.Slow(t)
	for name, tt := range map[string]struct {
		request  string // commands, separated by ";" or, within a pipeline, by "&"; # is the user
		patterns string
		want     []string // names of the workloads
	}{
		"mix": {
			`get app:cache:user:profile:#; get app:cache:user:profile:#; set app:cache:user:profile:# abc ex 60; ` +
				`set app:cache:user:profile:# abc; incr views`,
			`"app:cache:user:profile:*" = { count = 200 }`,
			[]string{"app-cache-user-profile", "views"},
		},
		"batches": {
			`mget cart:{#}:1 cart:{#}:2; set cart:{#}:1 abcd; msetnx cart:{#}:1 abcd cart:{#}:2 abcd`,
			`"cart:{*}:*" = { count = 400 }`,
			[]string{"cart", "cart-mget", "cart-msetnx"},
		},
		"scripts": {
			`get lock:#; evalsha ab 1 lock:#; lua set lock:# abc ex 5; lua del lock:#; ` +
				`evalsha cd 1 feed:#; lua zrange feed:# 0 4; lua zadd feed:# 1 abc`,
			`"lock:*" = { count = 200 }, "feed:*" = { count = 200, elements = 50 }`,
			[]string{"feed-evalsha", "lock", "lock-evalsha"},
		},
		"script on two patterns": {
			`evalsha ab 2 q:{#}:wait q:{#}:meta; lua lpush q:{#}:wait v; lua hset q:{#}:meta f value ex tra`,
			`"q:{*}:meta" = { count = 200 }`,
			[]string{"q-meta-evalsha"},
		},
		"unused and undeclared keys": {
			`evalsha ab 3 a:{#}:1 a:{#}:2 a:{#}:3; lua get a:{#}:1; lua get a:{#}:2; ` +
				`evalsha cd 1 q:{#}:wait; lua hset q:{#}:job f v`,
			`"a:{*}:*" = { count = 400 }, "q:{*}:job" = { count = 200 }`,
			[]string{"a-evalsha", "q-job-evalsha"},
		},
		"counts": {
			`sadd s:# a b c d; hset h:# a 1 b 2 c 3; lpop l:# 20; eval x 1 e:#; lua incr e:#`,
			`"s:*" = { count = 200 }, "h:*" = { count = 200 }, "l:*" = { count = 200, elements = 50 }, ` +
				`"e:*" = { count = 200 }`,
			[]string{"e-evalsha", "h", "l", "s"},
		},
		"pipelines": {
			`xadd events:# maxlen 50 * a bc & xrange events:# - + count 5 & xlen events:#; ` +
				`xlen events:# & xlen events:# & set session:# abc`,
			`"events:*" = { count = 200, elements = 50 }, "session:*" = { count = 200 }`,
			[]string{"events", "session"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			a, b := bothModels(t, tt.request, tt.patterns, 200)
			if len(a) != len(tt.want) || len(b) != len(tt.want) {
				t.Fatalf("want the workloads %v, got\n%+v\n%+v", tt.want, a, b)
			}
			for i, name := range tt.want {
				if a[i].name != name || !reflect.DeepEqual(a[i], b[i]) {
					t.Errorf("%s:\nimported %+v\nrecorded %+v", name, a[i], b[i])
				}
			}
		})
	}
}

// A rare script with many keys stalls a node, so it keeps its size.
func TestRareLargeScript(t *testing.T) {
	large := "evalsha cd 300"
	for i := range 300 {
		large += fmt.Sprint(" q:{#}:", i)
	}
	lines, _ := capture(`evalsha ab 1 q:{#}:1`, 1000, 500)
	rare, _ := capture(large, 10, 10)
	got := draftOf(t, strings.Join(slices.Sorted(slices.Values(append(lines, rare...))), "\n")).Workloads
	if len(got) != 2 || got[0].Size != 1 || got[1].Size != 300 {
		t.Errorf("got %+v", got)
	}
}

// The recorded bytes of a command are divided among its elements.
func TestElementsAreCountedOnce(t *testing.T) {
	lines, _ := capture(`sadd s:# aaaaa bbbbb ccccc ddddd`, 200, 100)
	s, err := draftOf(t, strings.Join(lines, "\n")).Scenario()
	if err != nil {
		t.Fatal(err)
	}
	if w := s.Strategies[0].Settings.Workloads[0]; w.Counts["sadd"] != 4 || w.ValueSize != 5 || w.StoredSize != 20 {
		t.Errorf("got %v, with %d bytes in each element and %d in a key", w.Counts, w.ValueSize, w.StoredSize)
	}
}

// Random traffic gives the same model too. It stays clear of the differences that package compiler lists: the load is
// even, and the application declares the sizes that the importer can see.
func TestSameModelForRandomTraffic(t *testing.T) {
	const users = 600 // so that the slot of each has less than minSlotShare
	for seed := range tier.Pick(t, 1, tier.Corpus(t, 3, 10)) {
		request, patterns := randomRequest(rand.New(rand.NewPCG(uint64(seed), 0)), users)
		if a, b := bothModels(t, request, patterns, users); !reflect.DeepEqual(a, b) {
			t.Errorf("seed %d: %s\nimported %+v\nrecorded %+v", seed, request, a, b)
		}
	}
}

// randomRequest returns a request on a few families of keys, and the declarations of their patterns.
func randomRequest(r *rand.Rand, users int) (request, patterns string) {
	// K is a key, and L another one with the same tag and pattern. O has the same tag but another pattern.
	// N is a count, E a TTL, and V one or more elements.
	types := [][]string{
		{"get K", "set K abc", "set K abcde ex E", "setex K E abc", "set K abc nx px E000", "incr K", "getex K ex E"},
		{"hget K f", "hset K V V", "hmget K V", "hgetall K", "hincrby K f 1", "hdel K V"},
		{"lpush K V", "rpop K", "lpop K N", "lrange K 0 N", "ltrim K 0 N", "llen K"},
		{"sadd K V", "srem K V", "sismember K a", "smembers K", "spop K N"},
		{"zadd K 1 a 2 b", "zrange K 0 N", "zscore K a", "zrem K V", "zrangebyscore K 0 9 limit 0 N", "zpopmin K N"},
		{"xadd K * a b", "xadd K maxlen N * a b", "xrange K - + count N", "xtrim K maxlen N", "xlen K"},
		{"pfadd K V", "pfcount K"},
	}
	pick := func(all ...string) string { return all[r.IntN(len(all))] }
	var commands, declared []string
	for _, name := range []string{"cart", "feed", "lock"}[:1+r.IntN(3)] {
		kind := r.IntN(len(types))
		single := func() string {
			return strings.NewReplacer("N", fmt.Sprint(1+r.IntN(40)), "E", pick("1", "60", "3600"),
				"V", pick("a", "a bc", "a b c d e")).Replace(pick(append(types[kind], "expire K E", "exists K")...))
		}
		several := func(separator string) string {
			all := []string{single()}
			for range r.IntN(3) {
				all = append(all, single())
			}
			return strings.Join(all, separator)
		}
		script := func(keys string) string {
			return pick("eval", "evalsha", "fcall") + " ab " + keys + "; lua " + several("; lua ")
		}
		uses := []string{
			several(
				"; ",
			),
			several(" & "),
			"multi & " + several(" & ") + " & exec",
			script("1 K"),
			"expire K 0",
			"del K",
		}
		key, count := name+pick(":#", ":#:data", ":{#}", ":{#}:data", ":{#}:1"), users
		switch {
		case strings.HasSuffix(key, ":1"):
			count *= 2
			commands = append(commands, pick("exists K L", "unlink K L", script("2 K L")+"; lua exists L"))
			if kind == 0 {
				uses = append(uses, "mget K L", "mset K abc L abc")
			}
		case strings.Contains(key, "{"):
			// The script does more work on K, whichever key it names first.
			commands = append(commands, script(pick("2 O K", "2 K O"))+"; lua "+single()+"; lua "+
				pick("incr O", "expire O 5", "hset O f v"))
			uses = append(uses, "copy K O")
		}
		commands = append(commands, pick(uses...), pick(uses...))
		keys := strings.NewReplacer("K", key, "L", name+":{#}:2", "O", name+":{#}:meta")
		for i, c := range commands {
			commands[i] = keys.Replace(c)
		}
		declared = append(declared, fmt.Sprintf("%q = { count = %d, elements = 100 }",
			strings.NewReplacer("#", "*", ":1", ":*").Replace(key), count))
	}
	return strings.Join(commands, "; "), strings.Join(declared, ", ")
}

// bothModels captures the given request twice for each user, and returns the model of its import and that of an
// application.
func bothModels(t *testing.T, request, patterns string, users int) (a, b []model) {
	t.Helper()
	requests := 2 * users
	lines, trips := capture(request, requests, users)
	imported, err := draftOf(t, strings.Join(lines, "\n")).Scenario()
	if err != nil {
		t.Fatal(err)
	}
	var transcript recording.Transcript
	for _, line := range lines {
		if err := transcript.Add([]byte(line)); err != nil {
			t.Fatal(err)
		}
	}
	transcript.AssignRoundTrips(trips, 0)
	recorded, err := scenario.Parse("app.toml", fmt.Appendf(nil, `workload.test = { kind = "application", `+
		`file = "test.csv", requests = %d, request_rate = "100/s", patterns = { %s } }`, requests, patterns),
		scenario.Options{Recordings: map[string][]byte{"test.csv": recording.EncodeCSV(transcript.Calls)}})
	if err != nil {
		t.Fatal(err)
	}
	// The importer measures up to the last command, and cannot see the pause that completes the last request.
	calls := transcript.Calls
	seen := (calls[len(calls)-1].At - calls[0].At).Seconds() / (float64(requests) / 100)
	return modelOf(imported, seen), modelOf(recorded, 1)
}

// capture returns the MONITOR output of 100 requests per second, and its number of round trips.
func capture(request string, requests, users int) (lines []string, trips int) {
	for i := range requests {
		usec := 10_000 * i
		for pipeline := range strings.SplitSeq(strings.ReplaceAll(request, "#", fmt.Sprint(1000+i%users)), "; ") {
			client := "10.0.0.9:5000"
			pipeline, inScript := strings.CutPrefix(pipeline, "lua ")
			if inScript {
				client = "lua"
			} else {
				usec += 300
				trips++
			}
			for command := range strings.SplitSeq(pipeline, " & ") {
				usec += 2
				lines = append(lines, fmt.Sprintf(`%d.%06d [0 %s] "%s"`,
					1797982993+usec/1e6, usec%1e6, client, strings.Join(strings.Fields(command), `" "`)))
			}
		}
	}
	return lines, trips
}

// A model holds the settings of a workload that follow from its traffic. It leaves out the sizes of values, which an
// application declares and the importer estimates.
type model struct {
	name, key, keys, command     string
	kind                         workloads.Kind
	count, tags, size, maxLength int
	sameSlot                     bool
	rate, clump                  float64
	mix                          []workloads.Share
	script                       []string
	counts                       map[string]int
	ttl                          string
}

// modelOf returns the workloads of s in order of their names, without the name of their application. It
// multiplies their rates by scale.
func modelOf(s *scenario.Scenario, scale float64) (all []model) {
	for _, w := range s.Strategies[0].Settings.Workloads {
		all = append(all, model{
			strings.TrimPrefix(w.Name, "test-"), w.Key, w.KeyPattern, w.Command, w.Kind,
			w.Count, w.Tags.Count, w.Size, w.MaxLength, w.BatchesByTag(),
			math.Round(scale * w.Rate), w.Clump, w.Mix, w.Script, w.Counts, w.TTL.String(),
		})
	}
	slices.SortFunc(all, func(a, b model) int { return strings.Compare(a.name, b.name) })
	return all
}
