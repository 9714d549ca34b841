package integration

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"testing"

	"hotslot/internal/rule"
	"hotslot/internal/testutil/tier"
	"hotslot/result"
)

// A sentinelTrial is a run of real servers and clients by the harness in dev/realbench/sentinel.
type sentinelTrial struct {
	Name           string `json:"trial"`
	Signal         string
	DownAfter      int `json:"down_after"`
	Jobs           bool
	Seconds        int
	Configurations map[string]struct{ Settings []string } // by LIBRARY/NAME
	Clients        map[string]struct {                    // by LIBRARY/NAME/ROLE
		Outage     float64
		Recovered  bool
		FirstError *float64 `json:"first_error"`
	}
}

// scenario returns the trial for one of its clients, without a workload. It ends the given time after the fault.
func (trial *sentinelTrial) scenario(client string, seconds float64) string {
	library, _, _ := strings.Cut(client, "/")
	text := fmt.Sprintf(`duration = "%.1fs"
warmup = "1s"
cluster = { kind = "sentinel", version = "redis-7.0", replicas = 1, down_after = "%ds" }
client.processes = 1
client.library = %q
%s
`, seconds+1, trial.DownAfter, library, strings.Join(trial.Configurations[client].Settings, "\n"))
	if do := map[string]string{"SIGKILL": "kill", "SIGSTOP": "freeze"}[trial.Signal]; do != "" {
		text += fmt.Sprintf("event.e = { at = \"2s\", do = %q, node = \"primary 0\" }\n", do)
	}
	return text
}

// simulate repeats the trial for one of its clients, and ends the given time after the fault.
func (trial *sentinelTrial) simulate(t *testing.T, client string, seconds float64, seeds int) []result.Strategy {
	text := trial.scenario(client, seconds)
	rate := "10/s"
	if !trial.Jobs {
		rate = "0.0001/s"
	}
	return runSeeds(t, text+fmt.Sprintf(`workload.jobs = { kind = "queue", keys = "jobs", rate = %q, consumers = 1, `+
		`processing_time = "1ms", block_timeout = "4s" }`, rate), seeds)
}

// simulateProducer repeats the trial for one of its clients, without the consumer.
func (trial *sentinelTrial) simulateProducer(t *testing.T, client string, seeds int) []result.Strategy {
	const producer = `workload.jobs = { kind = "keys", keys = "jobs", rate = "10/s", mix = { lpush = 1 } }`
	return runSeeds(t, trial.scenario(client, float64(trial.Seconds))+producer, seeds)
}

func queueOf(s *result.Strategy) *result.Queue {
	i := slices.IndexFunc(s.Workloads, func(w result.Workload) bool { return w.Queue != nil })
	return s.Workloads[i].Queue
}

// sentinelMisses lists the outages that the model is known to get wrong. See dev/realbench/sentinel/README.md.
var sentinelMisses = []string{
	"frozen-15s.defaults.1 redis-py/no-timeout",
	"frozen-2s.advised.1 redis-py/more-retries",
	"frozen-2s.advised.1 redis-py/retries",
	"frozen.advised.1 go-redis/keep-pool-full",
	"frozen.advised.1 lettuce/subscribe-to-sentinels",
	"frozen.advised.1 redis-py/longer-pool-connect-timeout",
	"frozen.advised.1 redis-py/more-retries",
	"frozen.advised.2 go-redis/keep-pool-full",
	"frozen.defaults.1 redis-py/no-timeout",
	"frozen.defaults.2 redis-py/no-timeout",
	"killed.advised.1 go-redis/keep-pool-full",
	"killed.advised.1 lettuce/no-subscribe-to-sentinels",
	"killed.advised.2 go-redis/keep-pool-full",
	"killed.defaults.1 lettuce/plain",
}

// After a failover, the producer and the consumer of each client must recover if and only if the real ones did. The
// producer's outage must be within 3 s or 25% of the real one, and have errors if that had any.
func TestClientsOfSentinel(t *testing.T) {
	seeds, prefix := tier.Pick(t, 1, 5), tier.Pick(t, "frozen.", "")
	for _, trial := range readTrials[sentinelTrial](t, "sentinel.jsonl") {
		if trial.Signal == "" || trial.DownAfter > trial.Seconds || !strings.HasPrefix(trial.Name, prefix) {
			continue
		}
		for _, client := range slices.Sorted(maps.Keys(trial.Configurations)) {
			producer, consumer := trial.Clients[client+"/producer"], trial.Clients[client+"/consumer"]
			var times []float64
			var recoveries, stalls, failures int
			runs := trial.simulate(t, client, float64(trial.Seconds), seeds)
			for _, s := range runs {
				if q := queueOf(&s); !s.Accounting.Fault.Recovered || q.Depths[len(q.Depths)-1] > 20 {
					stalls++
				}
			}
			if producer.Recovered && !consumer.Recovered { // The consumer's outage would hide the producer's.
				runs = trial.simulateProducer(t, client, seeds)
			}
			for _, s := range runs {
				f := s.Accounting.Fault
				times = append(times, f.RecoveryS)
				if f.Recovered {
					recoveries++
				}
				if f.Failed > 0 {
					failures++
				}
			}
			slices.Sort(times)
			median, recovers, consumes := times[len(times)/2], 2*recoveries > len(runs), 2*stalls < len(runs)
			fails, reallyFails := 2*failures > len(runs), producer.FirstError != nil
			isClose := math.Abs(median-producer.Outage) <= max(3, producer.Outage/4) && (fails || !reallyFails)
			isRight := recovers == producer.Recovered && consumes == consumer.Recovered && (isClose || !recovers)
			report := t.Logf
			if !isRight && !slices.Contains(sentinelMisses, trial.Name+" "+client) {
				report = t.Errorf
			}
			report("%s %s: right %v: real %.1f s, recovers %v, consumes %v, fails %v; simulated %.1f s, %v, %v, %v",
				trial.Name, client, isRight, producer.Outage, producer.Recovered, consumer.Recovered, reallyFails,
				median, recovers, consumes, fails)
		}
	}
}

// A consumer of an empty queue must fail if and only if the real one did. On a frozen primary that is not replaced,
// its first error must come within a second of the real one.
func TestTimeoutsOfBlockingCommands(t *testing.T) {
	for _, trial := range readTrials[sentinelTrial](t, "sentinel.jsonl") {
		if trial.Signal != "" && trial.DownAfter <= trial.Seconds {
			continue
		}
		for _, client := range slices.Sorted(maps.Keys(trial.Configurations)) {
			failsWithin := func(seconds float64) bool {
				return queueOf(&trial.simulate(t, client, seconds, 1)[0]).Errors > 0
			}
			first := trial.Clients[client+"/consumer"].FirstError
			isRight := failsWithin(float64(trial.Seconds)) == (first != nil)
			if isRight && first != nil && trial.Signal != "" {
				isRight = failsWithin(*first+1) && (*first < 2 || !failsWithin(*first-1))
			}
			if !isRight {
				t.Errorf("%s %s: the simulated consumer does not fail when the real one did", trial.Name, client)
			}
		}
	}
}

// The socket timeout of redis-py also applies to BRPOP. If it is the shorter one, idle consumers fail.
func TestTimeoutUnderBlockTimeout(t *testing.T) {
	const text = `duration = "20s"
cluster.kind = "standalone"
client = { library = "redis-py", timeout = %q }
[workload.mail]
kind = "queue"
keys = "mail:%%d"
rate = "2/s"
consumers = 40
processing_time = "50ms"
block_timeout = "1s"`
	for timeout, wantErrors := range map[string]bool{"500ms": true, "3s": false} {
		s := runSeeds(t, fmt.Sprintf(text, timeout), 1)[0]
		isBlamed := s.Cause() != nil && s.Cause().Rule == rule.ShortTimeout
		if errors := queueOf(&s).Errors; (errors > 0) != wantErrors || isBlamed != wantErrors {
			t.Errorf("with a timeout of %s, consumers get %v errors, and the cause is %+v", timeout, errors, s.Cause())
		}
	}
}

// With a killed primary, real ioredis 6.0.0 failed none of 159 commands by default. It failed 8, 24 and 36 with
// maxRetriesPerRequest set to 3, 1 and 0, and 44 with a backoff of at most 100 ms. Lettuce has no such limit.
func TestClientsOfSentinelStopWaiting(t *testing.T) {
	const text = `duration = "16s"
cluster = { kind = "sentinel", replicas = 1, down_after = "5s" }
client = { processes = 1, %s }
event.e = { at = "2s", do = "kill", node = "primary 0" }
workload.w = { kind = "keys", keys = "k:%%d", count = 100, rate = "10/s" }`
	for client, wantErrors := range map[string]bool{
		`library = "ioredis"`:                                 false,
		`library = "ioredis", retries = 3`:                    true,
		`library = "ioredis", retries = 1`:                    true,
		`library = "ioredis", retries = 0`:                    true,
		`library = "ioredis", retry_backoff_max = "100ms"`:    true,
		`library = "lettuce", subscribe_to_sentinels = false`: false,
	} {
		rate := runSeeds(t, fmt.Sprintf(text, client), 1)[0].Errors.Rate
		if (rate > 0) != wantErrors {
			t.Errorf("%s: the error rate is %v", client, rate)
		}
	}
}

// go-redis retries a timeout on an established connection, so a primary that stalls briefly runs a write twice.
func TestClientsOfSentinelRepeatWrites(t *testing.T) {
	const text = `duration = "5s"
slo = ["counter.repeated == 0"]
cluster = { kind = "sentinel", replicas = 1, down_after = "5s" }
client = { library = "go-redis", processes = 2, timeout = "200ms" }
event.e = { at = "2s", do = "freeze", node = "primary 0", for = "300ms" }
workload.w = { kind = "counter", key = "k", rate = "50/s" }`
	if s := runSeeds(t, text, 1)[0]; s.SLO.Verdict != result.Fail {
		t.Error("no increment was repeated")
	}
}

// A consumer of Jedis has no timeout, so it stays on a former primary unless that closes the connection.
func TestClientsOfSentinelLeaveConsumersBehind(t *testing.T) {
	const text = `duration = "30s"
cluster = { kind = "sentinel", replicas = 1, down_after = "5s" }
client = { library = %q, processes = 1 }
event.e = { at = "2s", do = %q, node = "primary 0" }
workload.jobs = { kind = "queue", keys = "jobs", rate = "10/s", consumers = 2, processing_time = "1ms" }`
	for _, test := range []struct {
		library, fault string
		want           bool
	}{
		{"jedis", "crash-host", false},
		{"jedis", "freeze", false},
		{"jedis", "kill", true},
		{"go-redis", "freeze", true},
	} {
		s := runSeeds(t, fmt.Sprintf(text, test.library, test.fault), 1)[0]
		if got := s.Accounting.Fault.Recovered; got != test.want {
			t.Errorf("%s, %s: recovered = %v, want %v", test.library, test.fault, got, test.want)
		}
	}
}
