// Package figuresim simulates the figures and numbers of a lesson. Package lessons uses it
// to record them, and the browser engine to answer a reader who changes a figure.
package figuresim

import (
	"context"
	"fmt"
	"io/fs"

	"github.com/BurntSushi/toml"

	"hotslot/internal/run/lab"
	"hotslot/workloads"
)

// A Builder simulates variants of one lesson's scenario. It is not safe for concurrent use.
type Builder struct {
	ctx          context.Context
	dir          fs.FS
	file, source string
	options      lab.Options
	values       map[string]string // formatted metrics, by variant and expression
}

// NewBuilder returns a Builder for the scenario with the given file name and contents. The
// files that the scenario refers to are read from dir, or from disk if dir is nil.
func NewBuilder(ctx context.Context, dir fs.FS, file, source string, o lab.Options) *Builder {
	if o.Keys == nil {
		o.Keys = workloads.NewCache()
	}
	return &Builder{ctx, dir, file, source, o, map[string]string{}}
}

// Decode parses source, a TOML block of a lesson, into a new Spec. It returns an error if the
// block is malformed or has a key that Spec lacks.
func Decode[Spec any](source string) (*Spec, error) {
	spec := new(Spec)
	meta, err := toml.Decode(source, spec)
	if err != nil {
		return nil, err
	}
	if unknown := meta.Undecoded(); len(unknown) > 0 {
		return nil, fmt.Errorf("unknown key %q in this block", unknown[0].String())
	}
	return spec, nil
}
