package advice

import (
	"fmt"
	"slices"
	"time"

	"hotslot/internal/scenario"
	"hotslot/result"
	"hotslot/sim/wire"
	"hotslot/workloads"
)

// whenRepeated says what breaks if a command that has already run is sent again.
var whenRepeated = []struct {
	matches func(wire.Command) bool
	harm    string
}{
	{named("incr incrby incrbyfloat increx decr decrby hincrby hincrbyfloat zincrby"), "can count twice"},
	{named("lpush lpushx rpush rpushx linsert xadd append publish spublish"), "can add a duplicate"},
	{named("lpop rpop blpop brpop lmpop blmpop spop zpopmin zpopmax bzpopmin bzpopmax zmpop bzmpop getdel hgetdel"),
		"can lose what it took the first time"},
	{named("setnx msetnx hsetnx"), "can fail on the key that it has just set"},
	{named("eval evalsha fcall exec"), "can run twice"},
}

// repeatedWrite returns a caveat if e makes clients send more writes again whose reply was lost, and one of those
// writes is not safe to repeat. Otherwise it returns the zero value.
func (p *problem) repeatedWrite(e edit) result.Caveat {
	c := &p.Client
	retries, _ := e.patch.Get("client.retries").(int)
	attempts, limitsAttempts := e.patch.Get("client.max_attempts").(int)
	timeout, _ := e.patch.Get("client.timeout").(time.Duration)
	backoff, _ := e.patch.Get("client.retry_backoff").(time.Duration) // A later retry can reach the new primary.
	allowsMore := retries > c.Retries || limitsAttempts && (attempts == 0 || attempts > c.MaxAttempts) ||
		backoff > c.RetryBackoff || e.sets("client.retry_on") || e.sets("client.retry_reads_only")
	timesOutSooner := timeout > 0 && (c.Timeout == 0 || timeout < c.Timeout) &&
		slices.Contains(c.RetryOn, wire.Timeout.String())
	readsOnly := c.RetryReadsOnly != e.sets("client.retry_reads_only") // An edit only sets it to flip it.
	retriesWrites := max(retries, c.Retries) > 0 && !readsOnly
	if !retriesWrites || !allowsMore && !timesOutSooner {
		return result.Caveat{}
	}
	for i := range p.Workloads {
		if command, harm := unsafeToRepeat(&p.Workloads[i]); harm != "" {
			clause := fmt.Sprintf("a retried %s in %s %s", command, p.Workloads[i].Name, harm)
			return result.Caveat{Kind: result.DataRisk, Text: clause}
		}
	}
	return result.Caveat{}
}

// unsafeToRepeat returns a write of w that must not run twice, and what happens if it does.
func unsafeToRepeat(w *scenario.Workload) (command, harm string) {
	sent := w.Sent()
	switch {
	case w.Kind == workloads.KindCounter:
		sent = []wire.Command{wire.INCR}
	case w.Purpose == workloads.PurposeLock:
		return "request", "can fail on the lock that it has just taken"
	case !slices.ContainsFunc(w.Executed(), wire.Command.Writes) && !sends(w, wire.Command.Publishes):
		return "", ""
	}
	for _, kind := range whenRepeated {
		if i := slices.IndexFunc(sent, kind.matches); i >= 0 {
			return sent[i].String(), kind.harm
		}
	}
	return "", ""
}
