package recording

import (
	"io"
	"time"

	"hotslot/sim/wire"
)

// A Player iterates over a recording for one run, tracking the size of each key's value.
// The embedded Command is the current command.
type Player struct {
	Command
	in        reader
	recording *Recording
	assumed   Assumptions
	sizes     []uint32       // current value size of each key, or unknownSize
	tallies   map[int]*tally // by key
	err       error
}

// A Command is one recorded command.
type Command struct {
	At           time.Duration // time since the first command in the recording
	Command      wire.Command
	Keys         []int         // key indexes; valid until the next call to Next
	ValueBytes   uint32        // mean value size per key, in bytes
	Count        uint32        // see wire.Op.Count
	IsSized      bool          // the line states ValueBytes
	RequestBytes int64         // size of the whole request, or 0 if it is unknown
	Length       uint32        // see wire.Op.Length
	WithScores   bool          // see wire.Op.WithScores
	TTL          time.Duration // TTL that the command sets, or 0
}

// Play returns a Player positioned before the first command.
func (r *Recording) Play(a Assumptions) *Player {
	p := &Player{in: r.reader(), recording: r, assumed: a, tallies: map[int]*tally{}}
	p.sizes = make([]uint32, len(r.usage))
	for key := range p.sizes {
		p.sizes[key] = r.usage[key].size
	}
	return p
}

// Next advances to the next command. It returns false at the end of the recording or on an
// error, such as the file having changed since it was read. Use [Player.Err] to tell the
// two apart.
func (p *Player) Next() bool {
	if !p.read() {
		return false
	}
	e := &p.in.entry
	p.follow(e)
	p.ValueBytes, p.IsSized = p.valueSize(e), e.value != unknownSize
	p.RequestBytes = e.requestBytes
	p.WithScores = e.facts.Has(WithScores)
	p.TTL = e.ttl
	return true
}

// read is like Next, but sets only the time, the command and its keys.
func (p *Player) read() bool {
	if p.err != nil {
		return false
	}
	if err := p.in.next(); err != nil {
		if err != io.EOF {
			p.err = err
		}
		return false
	}
	e := &p.in.entry
	p.At, p.Command.Command, p.Keys = e.at, e.as, p.Keys[:0]
	for _, name := range e.keys {
		key := p.recording.keys.find(name)
		if key < 0 {
			p.err = p.in.withPosition(errChanged)
			return false
		}
		p.Keys = append(p.Keys, key)
	}
	return true
}

// sentBytes returns the size of the values that e sends for each key.
func (p *Player) sentBytes(e *entry) uint32 {
	if e.value == unknownSize {
		return product(p.assumed.ValueBytes, e.elements())
	}
	return e.payload()
}

// valueSize returns the mean value size for e, and updates the sizes of the keys it stores
// to.
func (p *Player) valueSize(e *entry) uint32 {
	if size := e.storedSize(); size != unknownSize {
		for _, key := range p.Keys {
			p.sizes[key] = size
		}
	}
	if e.value != unknownSize {
		return e.payload()
	}
	total := uint64(0)
	for _, key := range p.Keys {
		switch t := p.tallies[key]; {
		case t != nil && (t.Type == "string" && !e.as.SendsValues() || e.as.ReadsAll()):
			total += uint64(t.Bytes)
		case p.sizes[key] != unknownSize:
			total += uint64(p.sizes[key])
		default:
			total += uint64(p.assumed.ValueBytes)
		}
	}
	if e.as.ReturnsSubstring() && e.rest != nil {
		total = min(total, uint64(rangeLength(e.rest)))
	}
	return uint32(total / uint64(len(p.Keys)))
}

// Restart moves back to before the first command. Keys keep their current value sizes.
func (p *Player) Restart() { p.in.restart() }

// Err returns the error that stopped [Player.Next], or nil if there was none.
func (p *Player) Err() error { return p.err }
