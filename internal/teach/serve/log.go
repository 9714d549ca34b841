package serve

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"math"
	"slices"
	"strconv"
	"time"

	"hotslot/internal/run/experiment"
	"hotslot/internal/run/lab"
	"hotslot/internal/scenario"
	"hotslot/internal/system/confine"
	"hotslot/result"
	"hotslot/sim"
	"hotslot/sim/cluster"
	"hotslot/sim/gateway"
	"hotslot/sim/resp"
)

// A log has one JSON object per line: the Session, then a record for each input, and last a record
// with the End.

// A Session holds everything that determines a run, apart from the inputs.
type Session struct {
	File    string           `json:"file"`     // path of the scenario
	Text    string           `json:"scenario"` // its contents
	Options scenario.Options `json:"options"`
	Gateway gateway.Config   `json:"gateway"`
}

// Load parses the session's scenario and reduces it to one strategy and one seed, without thresholds.
// It returns an error if the scenario is invalid or cannot be served.
func (s *Session) Load() (*scenario.Scenario, error) {
	loaded, err := scenario.Parse(s.File, []byte(s.Text), s.Options)
	if err != nil {
		return nil, err
	}
	if loaded, _, err = lab.New(lab.Options{}).FitSpeed(context.Background(), loaded); err != nil {
		return nil, err
	}
	// A client can ask for any key, and can migrate slots.
	variant := scenario.Variant{Base: loaded.Strategies[loaded.Baseline()].Name, PrefersAllKeys: true}
	if loaded, err = loaded.Apply(variant); err != nil {
		return nil, err
	}
	loaded.Seeds, loaded.AutoSeeds = 1, false
	if c := &loaded.Strategies[0].Settings.Cluster; !c.HasSlots() || !c.Gossip {
		return nil, fmt.Errorf("%s: only a Redis Cluster with cluster.gossip = true can be served", s.File)
	}
	return loaded, nil
}

type record struct {
	gateway.Input
	Words []byteString `json:"args,omitempty"` // Input.Args
	End   string       `json:"end,omitempty"`  // checksum of the run and of all replies
}

// A byteString is written with the escapes of a Go string, because an argument need not be valid UTF-8.
type byteString string

func (s byteString) MarshalText() ([]byte, error) {
	quoted := strconv.Quote(string(s))
	return []byte(quoted[1 : len(quoted)-1]), nil
}

func (s *byteString) UnmarshalText(text []byte) error {
	raw, err := strconv.Unquote(`"` + string(text) + `"`)
	*s = byteString(raw)
	return err
}

func convert[To, From ~string](list []From) (converted []To) {
	for _, s := range list {
		converted = append(converted, To(s))
	}
	return converted
}

// MaxLogBytes is the size of the log at which a session ends.
const MaxLogBytes = 256 << 20

// ErrLogFull indicates that a session ended because its log reached [MaxLogBytes].
// The log can still be replayed.
var ErrLogFull = errors.New("the log of outside commands has reached its limit of 256 MiB")

// ErrLogIncomplete is wrapped by the error for a log that could not be written, and so cannot be replayed.
var ErrLogIncomplete = errors.New("cannot write the log")

type logWriter struct {
	buffer *bufio.Writer // keeps the first write error until it is flushed
	bytes  int
}

// write appends a Session or a record.
func (l *logWriter) write(value any) {
	line, _ := json.Marshal(value) // Neither type can fail.
	_, _ = l.buffer.Write(append(line, '\n'))
	l.bytes += len(line) + 1
}

// A digest is a checksum of the replies that the gateway has sent.
type digest struct {
	sum     uint32
	scratch []byte
}

// add returns the encoded reply, which is valid until the next call.
func (d *digest) add(reply any, protocol int) []byte {
	d.scratch = encode(d.scratch[:0], reply, protocol)
	d.sum = crc32.Update(d.sum, crc32.IEEETable, d.scratch)
	return d.scratch
}

func (d *digest) end(cl *cluster.Cluster) record {
	return record{
		Input: gateway.Input{At: cl.Sched.Now()},
		End:   fmt.Sprintf("%016x%08x", cl.Sched.Fingerprint(), d.sum),
	}
}

// ErrBadLog is wrapped by the errors that Replay returns for a log that it cannot use.
var ErrBadLog = errors.New("cannot replay the log")

// A replayer feeds a log to a gateway. It implements [experiment.Outside] and [gateway.Output].
type replayer struct {
	gateway *gateway.Gateway
	digest  digest
	inputs  *json.Decoder
	end     record
	actions []Action

	violation error // the invariant that the run has violated, if any
}

func (r *replayer) Reply(_ int, reply any, protocol int) { r.digest.add(reply, protocol) }
func (r *replayer) Push(_ int, line resp.Status)         { r.digest.add(line, 2) }
func (r *replayer) Closed(int)                           {}

func (r *replayer) Configure(c *cluster.Config) {
	r.gateway.Configure(c)
	c.StopAt = r.end.At
	c.OnViolation = func(err error) { r.violation = err }
}

func (r *replayer) Drive(ctx context.Context, cl *cluster.Cluster) error {
	r.gateway.Attach(cl)
	for {
		var in record
		if err := cmp.Or(ctx.Err(), r.inputs.Decode(&in)); err != nil {
			return err
		}
		in.Args = convert[string](in.Words)
		if err := r.gateway.Apply(in.Input); err != nil {
			return err
		}
		if in.End == "" {
			continue
		}
		if r.digest.end(cl).End != in.End {
			return fmt.Errorf("%w: the run differs from the original. The log was edited, "+
				"or written by another version", ErrBadLog)
		}
		r.actions = summarize(r.gateway, cl)
		return nil
	}
}

// Replay repeats the session in a log as fast as possible and returns its result, with the user's actions
// on the timeline. It verifies that the run and every reply are the same as in the session. If the run
// violates an invariant of the simulator, Replay returns both the result and the violation.
//
// Traffic recordings are read from next to the scenario's original path, and never from elsewhere.
func Replay(ctx context.Context, log io.ReadSeeker) (*result.Result, error) {
	var session Session
	r := new(replayer)
	for range 2 { // The first pass finds the end of the run.
		if _, err := log.Seek(0, io.SeekStart); err != nil {
			return nil, err
		}
		r.inputs = json.NewDecoder(log)
		if err := r.inputs.Decode(&session); err != nil || session.Text == "" {
			return nil, fmt.Errorf("%w: it was not written by --log", ErrBadLog)
		}
		for r.end.End == "" {
			if err := r.inputs.Decode(&r.end); err != nil {
				return nil, fmt.Errorf("%w: it is incomplete", ErrBadLog)
			}
		}
	}
	session.Options.FS = confine.Below(".") // The log chooses the scenario's directory, and its flags too.
	s, err := session.Load()
	if err != nil {
		return nil, err
	}
	warmup := s.Strategies[0].Settings.Warmup
	if r.end.At <= sim.Time(warmup) {
		return nil, fmt.Errorf("%w: the session ended before anything was measured", ErrBadLog)
	}
	r.gateway = gateway.New(session.Gateway, r)
	res, err := experiment.Run(ctx, s, experiment.Options{Outside: r, Jobs: 1})
	if err != nil {
		return nil, err
	}
	res.Duration, res.Simulated.Seconds = (time.Duration(r.end.At) - warmup).Seconds(),
		time.Duration(r.end.At).Seconds()
	timeline := &res.Strategies[0].Timeline
	for _, a := range r.actions {
		*timeline = append(*timeline, result.Step{
			Seconds: (warmup + a.From).Seconds(),
			Until:   (warmup + a.To).Seconds(),
			Since:   result.Number(math.NaN()),
			Kind:    "action",
			Times:   1,
			Text:    "you: " + a.Text,
		})
	}
	slices.SortStableFunc(*timeline, func(a, b result.Step) int { return cmp.Compare(a.Seconds, b.Seconds) })
	return res, r.violation
}
