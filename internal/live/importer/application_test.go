package importer

import (
	"fmt"
	"math"
	"reflect"
	"slices"
	"strings"
	"testing"

	"hotslot/internal/scenario"
	"hotslot/workloads"
	"hotslot/workloads/recording"
)

// The same captured traffic gives the same model, whether it is imported or recorded as an application's test.
// Every key is used several times, so that the importer's estimates are exact.
func TestSameModelAsApplication(t *testing.T) {
	const requests, users = 2400, 800
	for name, tt := range map[string]struct {
		request  string // commands, separated by ";" or, within a pipeline, by "&"; # is the user
		patterns string
		want     []string // names of the workloads
	}{
		"mix": {
			`get app:cache:user:profile:#; get app:cache:user:profile:#; set app:cache:user:profile:# abc ex 60; ` +
				`set app:cache:user:profile:# abc; incr views`,
			`"app:cache:user:profile:*" = { count = 800 }`,
			[]string{"app-cache-user-profile", "views"},
		},
		"batches": {
			`mget cart:{#}:1 cart:{#}:2; set cart:{#}:1 abcd; msetnx cart:{#}:1 abcd cart:{#}:2 abcd`,
			`"cart:{*}:*" = { count = 1600 }`,
			[]string{"cart", "cart-mget", "cart-msetnx"},
		},
		"scripts": {
			`get lock:#; evalsha ab 1 lock:#; lua set lock:# abc ex 5; lua del lock:#; ` +
				`evalsha cd 1 feed:#; lua zrange feed:# 0 4; lua zadd feed:# 1 abc`,
			`"lock:*" = { count = 800 }, "feed:*" = { count = 800, elements = 50 }`,
			[]string{"feed-evalsha", "lock", "lock-evalsha"},
		},
		"pipelines": {
			`xadd events:# maxlen 50 * a bc & xrange events:# - + count 5 & xlen events:#; ` +
				`xlen events:# & xlen events:# & set session:# abc`,
			`"events:*" = { count = 800, elements = 50 }, "session:*" = { count = 800 }`,
			[]string{"events", "session"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			lines, trips := capture(tt.request, requests, users)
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
				`file = "test.csv", requests = %d, request_rate = "100/s", patterns = { %s } }`, requests, tt.patterns),
				scenario.Options{Recordings: map[string][]byte{"test.csv": recording.EncodeCSV(transcript.Calls)}})
			if err != nil {
				t.Fatal(err)
			}
			a, b := modelOf(imported), modelOf(recorded)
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
				usec += 1000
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

// modelOf returns the workloads of s in order of their names, without the name of their application.
func modelOf(s *scenario.Scenario) (all []model) {
	for _, w := range s.Strategies[0].Settings.Workloads {
		all = append(all, model{
			strings.TrimPrefix(w.Name, "test-"), w.Key, w.KeyPattern, w.Command, w.Kind,
			w.Count, w.Tags.Count, w.Size, w.MaxLength, w.SameSlot,
			math.Round(w.Rate), w.Clump, w.Mix, w.Script, w.Counts, w.TTL.String(),
		})
	}
	slices.SortFunc(all, func(a, b model) int { return strings.Compare(a.name, b.name) })
	return all
}
