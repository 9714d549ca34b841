package recording

import (
	"io"
	"slices"
	"time"

	"hotslot/sim/wire"
)

// A Player iterates over a recording for one run, tracking the size of each key's value.
// The embedded Command is the current command.
type Player struct {
	Command
	in          reader
	keys        *keyTable
	sizes       []uint32 // current value size of each key, or unknownSize
	defaultSize uint32   // size used for values whose size is unknown
	err         error
}

// A Command is one recorded command.
type Command struct {
	At         time.Duration // time since the first command in the recording
	Command    wire.Command
	Keys       []int         // key indexes; valid until the next call to Next
	ValueBytes uint32        // mean value size per key, in bytes
	Count      uint32        // see wire.Op.Count
	WithScores bool          // see wire.Op.WithScores
	TTL        time.Duration // TTL that the command sets, or 0
}

// Play returns a Player positioned before the first command. Values whose size was not
// recorded are assumed to be valueBytes long.
func (r *Recording) Play(valueBytes uint32) *Player {
	return &Player{in: r.reader(), keys: &r.keys, sizes: slices.Clone(r.sizes), defaultSize: valueBytes}
}

// Next advances to the next command. It returns false at the end of the recording or on an
// error, such as the file having changed since it was read. Use [Player.Err] to tell the
// two apart.
func (p *Player) Next() bool {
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
		key := p.keys.find(name)
		if key < 0 {
			p.err = p.in.withPosition(errChanged)
			return false
		}
		p.Keys = append(p.Keys, key)
	}
	p.ValueBytes = p.valueSize(e)
	p.Count = e.count
	p.WithScores = e.facts.Has(WithScores)
	p.TTL = e.ttl
	return true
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
		return e.value
	}
	sum := uint64(0)
	for _, key := range p.Keys {
		if size := p.sizes[key]; size != unknownSize {
			sum += uint64(size)
		} else {
			sum += uint64(p.defaultSize)
		}
	}
	return uint32(sum / uint64(len(p.Keys)))
}

// Restart moves back to before the first command. Keys keep their current value sizes.
func (p *Player) Restart() { p.in.restart() }

// Err returns the error that stopped [Player.Next], or nil if there was none.
func (p *Player) Err() error { return p.err }
