package workloads

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"time"

	"hotslot/sim"
	"hotslot/sim/wire"
	"hotslot/workloads/recording"
)

// KindRecorded replays [Spec.Recording].
const KindRecorded Kind = "recorded"

var recordedInfo = KindInfo{
	Name:        KindRecorded,
	Description: "a replay of traffic captured from a real server",
	Settings:    settings(rateSettings, splitSettings, "file format commands speed from for loop ttl"),
	Required:    map[string]string{"file": `"monitor.txt"`},
	behavior:    recordedKind{},
}

type recordedKind struct{ defaults }

func (recordedKind) validate(s *Spec) error {
	r := s.Recording
	switch {
	case r == nil:
		return errors.New("no recording was given")
	case s.Speed < 0 || s.Speed > 1e6:
		return fmt.Errorf("speed is %v: must be above 0 and at most a million", s.Speed)
	case s.fromOr(0) < 0 || s.fromOr(0) > r.Length:
		return fmt.Errorf("from = %v is outside the recording, which is %v long", s.fromOr(0), r.Length)
	case s.For < 0:
		return fmt.Errorf("for is %v: must be above 0", s.For)
	case s.Loop && s.Rate == 0 && s.loopLength() == 0:
		return errors.New("all commands in the recording have the same timestamp, so loop requires a rate")
	}
	return s.checkRates()
}

func (recordedKind) scale(s *Spec, factor float64) {
	if s.Rate == 0 {
		s.Speed = s.speed() * factor
		s.Loop = s.Loop || factor > 1 // a faster replay would otherwise end early
	}
}

func (recordedKind) prepare(w *Workload, primaries int, cache *Cache) (err error) {
	w.keys = cache.recordedKeys(recordingID{w.spec.Recording, w.spec.division(primaries)})
	w.recorded, err = w.spec.Recording.ContentsAt(w.spec.fromOr(0), w.spec.assumptions())
	return err
}

// assumptions returns what s says about the data from before its recording.
func (s *Spec) assumptions() recording.Assumptions {
	return recording.Assumptions{ValueBytes: uint32(s.ValueSize), StoredBytes: uint32(s.StoredSize),
		Elements: uint32(s.Elements), Grows: s.Grows}
}

// RecordedGrowth returns [recording.Recording.Growth] at the pace of the replay.
func (s *Spec) RecordedGrowth(horizon time.Duration) func(key int) recording.Growth {
	speed := s.speed()
	if s.Rate > 0 {
		speed = s.Rate * s.Recording.Length.Seconds() / float64(s.Recording.Commands)
	}
	return s.Recording.Growth(s.assumptions(), speed, horizon)
}

// Recorded returns what a key of a recording holds at the start of a run.
func (w *Workload) Recorded(key int) recording.Contents {
	c := w.recorded(key)
	c.Type = cmp.Or(c.Type, w.spec.Type)
	if !c.Resizes && (c.Type != "string" || !w.spec.Recording.HasSize(key)) {
		c.Bytes = max(c.Bytes, uint32(w.spec.StoredSize))
	}
	return c
}

func (recordedKind) loads(w *Workload, o sourceBase) []Load {
	r := newReplay(o, w.spec)
	load := w.scheduledLoad(o, r, r)
	load.Err = r.Err
	return []Load{load}
}

// A replay is the [Source] and [Schedule] for a recording, or for a time range within one.
// Unlike other sources it is sequential: Op and Keys always describe the command that the
// last call to Next advanced to.
type replay struct {
	sourceBase
	*recording.Player
	from, until     time.Duration // time range to replay
	loop            bool
	speed           float64
	elapsed         time.Duration // total length of the completed loops, in recording time
	loopLength      time.Duration // length of one loop, in recording time
	arrivals        *Arrivals     // nil to use the recorded timestamps
	collectionBytes uint32        // size of a whole collection, if it exceeds the value size
}

// newReplay returns a replay of spec.Recording.
func newReplay(o sourceBase, spec Spec) *replay {
	r := &replay{sourceBase: o, Player: spec.Recording.Play(spec.assumptions()), from: spec.fromOr(0),
		until: math.MaxInt64, loop: spec.Loop, speed: spec.speed(), loopLength: spec.loopLength()}
	if spec.For > 0 {
		r.until = spec.fromOr(0) + spec.For
	}
	if spec.Rate > 0 {
		r.arrivals = NewArrivals(spec, o.seed, o.load)
	}
	if stored := uint32(spec.StoredBytes()); stored > o.valueBytes {
		r.collectionBytes = stored
	}
	return r
}

// Next advances to the next command and returns its start time, or sim.Never if there are
// no more.
func (r *replay) Next() sim.Time {
	if !r.advance() {
		return sim.Never
	}
	if r.arrivals != nil {
		return r.arrivals.Next()
	}
	return sim.Time(float64(r.elapsed+r.At-r.from) / r.speed)
}

// advance moves to the next command in the time range, looping if configured, and reports
// whether there is one.
func (r *replay) advance() bool {
	for restarted := false; ; restarted = true {
		for r.Player.Next() && r.At < r.until {
			if r.At >= r.from {
				return true
			}
		}
		if !r.loop || restarted || r.Err() != nil {
			return false
		}
		r.Restart()
		r.elapsed += r.loopLength
	}
}

// Op fills in the current command as operation n.
func (r *replay) Op(n uint64, op *wire.Op) {
	r.initOp(op, n, r.Command.Command, len(r.Player.Keys))
	op.ValueBytes, op.Count, op.TTL = r.ValueBytes, r.Count, r.TTL
	op.Length, op.WithScores = r.Length, r.WithScores
	if op.Command.ReadsAll() || op.Command.ReturnsValues() && op.Count == wire.All && r.spec.StoredSize > 0 {
		op.ValueBytes = max(r.ValueBytes, r.collectionBytes)
	} else if op.Command.ReturnsValues() && (op.Command.ValueType() != "hash" || !r.IsSized) {
		op.ValueBytes = r.spec.payload(op.Command, op.Count, r.ValueBytes)
	}
	if op.Keys == 1 {
		r.setKey(op, r.Player.Keys[0])
	}
	if r.RequestBytes > 0 {
		op.FitRequest(r.RequestBytes, r.keys.NameBytes)
	}
}

// Keys appends the keys of the current command to buf.
func (r *replay) Keys(_ wire.Op, buf []wire.KeyRef) []wire.KeyRef {
	for _, key := range r.Player.Keys {
		buf = append(buf, r.keyRef(key))
	}
	return buf
}

// speed returns the playback speed, which defaults to 1.
func (s Spec) speed() float64 {
	if s.Speed == 0 {
		return 1
	}
	return s.Speed
}

// loopLength returns the length of the replayed time range. If the range extends to the end
// of the recording, it includes one mean inter-arrival gap after the last command.
func (s Spec) loopLength() time.Duration {
	if s.For > 0 {
		return s.For
	}
	r := s.Recording
	return r.Length - s.fromOr(0) + r.Length/time.Duration(max(1, r.Commands-1))
}

// ReplayedCommands estimates how many commands are replayed in a run of the given length, erring on
// the high side. It returns 0 unless the workload is a recording played with its recorded
// timestamps.
func (s Spec) ReplayedCommands(length time.Duration) float64 {
	if s.Recording == nil || s.Rate > 0 {
		return 0
	}
	commands := float64(s.Recording.Commands)
	if !s.Loop {
		return commands
	}
	return commands * (1 + s.speed()*length.Seconds()/max(s.loopLength(), 1).Seconds())
}

// ReplayEnd estimates the time of the last replayed command. It returns 0 if the workload is not
// a recording or if it loops.
func (s Spec) ReplayEnd() time.Duration {
	if s.Loop {
		return 0
	}
	return s.ReplayLength()
}

// ReplayLength estimates the time that one pass through the recording takes. It returns 0 if there is none.
func (s Spec) ReplayLength() time.Duration {
	r := s.Recording
	if r == nil {
		return 0
	}
	length := r.Length - s.fromOr(0)
	if s.For > 0 {
		length = min(length, s.For)
	}
	if s.Rate > 0 { // The number of commands in a time range is unknown, so take them to be evenly spaced.
		share := float64(max(1, length)) / float64(max(1, r.Length))
		return time.Duration(share * float64(r.Commands) / s.Rate * float64(time.Second))
	}
	return time.Duration(float64(length) / s.speed())
}
