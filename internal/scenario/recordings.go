package scenario

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"path/filepath"
	"slices"
	"testing/fstest"

	"hotslot/internal/scenario/application"
	"hotslot/internal/system/confine"
	"hotslot/workloads/recording"
)

// recordings caches the traffic recordings that a scenario replays, so that strategies
// share a single copy.
type recordings struct {
	dir       string            // the scenario's directory, against which relative paths are resolved
	fsys      fs.FS             // the files that the scenario may name
	flagFS    fs.FS             // the files that [Options.Set] may name
	supplied  map[string][]byte // see [Options.Recordings]
	cache     map[recordingKey]*recordingFile
	files     []*recordingFile // in the order they were read
	summaries map[summaryKey]*application.Summary
	readings  map[string]int // by path
}

type recordingKey struct {
	path     string
	format   recording.Format
	commands string // configured replacements for unknown commands
}

type recordingFile struct {
	*recording.Recording
	err error
}

func newRecordings(scenario string, opts Options) *recordings {
	r := &recordings{
		dir:       filepath.Dir(scenario),
		fsys:      confine.Anywhere{},
		flagFS:    confine.Anywhere{},
		supplied:  opts.Recordings,
		cache:     map[recordingKey]*recordingFile{},
		summaries: map[summaryKey]*application.Summary{},
		readings:  map[string]int{},
	}
	switch {
	case opts.FS != nil:
		r.fsys, r.flagFS = opts.FS, opts.FS
	case opts.NamedFiles != nil:
		r.fsys = opts.NamedFiles
	case !opts.AllowExternalFiles:
		r.fsys = confine.Below(r.dir)
	}
	return r
}

// clone returns a copy of r that shares the recordings, but can read others without affecting r.
func (r *recordings) clone() *recordings {
	c := *r
	c.cache, c.summaries, c.readings = maps.Clone(r.cache), maps.Clone(r.summaries), maps.Clone(r.readings)
	c.files = slices.Clip(r.files)
	return &c
}

// locate returns the path of a file that the scenario names.
func (r *recordings) locate(file string) string {
	if !filepath.IsAbs(file) {
		file = filepath.Join(r.dir, file)
	}
	return filepath.ToSlash(file)
}

// externalFileMessage is the error for a file that the scenario may not read.
const externalFileMessage = "the file is outside the scenario's directory. " +
	"Move it there, or pass --allow-external-files"

// read returns w's recording, reading and validating it on first use.
func (r *recordings) read(w *Workload) (*recording.Recording, error) {
	path := r.locate(w.File)
	name := recordingKey{path, w.Format, fmt.Sprint(w.Commands, w.Custom)}
	f, known := r.cache[name]
	if !known {
		if err := r.countReading(path); err != nil {
			return nil, err
		}
		f = new(recordingFile)
		if data, ok := r.supplied[w.File]; ok {
			base := filepath.Base(path)
			f.Recording, f.err = recording.ReadFS(fstest.MapFS{base: {Data: data}}, base, "", w.Commands, w.Custom)
		} else {
			f.Recording, f.err = recording.ReadFS(r.fsys, path, w.Format, w.Commands, w.Custom)
		}
		r.cache[name] = f
		r.files = append(r.files, f)
	}
	return f.Recording, f.err
}

// countReading returns an error if a recording has already been read too often. Each set of commands or patterns
// needs a pass of its own.
func (r *recordings) countReading(path string) error {
	const maxReadings = 16
	r.readings[path]++
	if r.readings[path] > maxReadings {
		return fmt.Errorf("the recording would be read more than %d times. Use the same commands, patterns and "+
			"requests in more strategies", maxReadings)
	}
	return nil
}

type summaryKey struct {
	*recording.Recording
	patterns string
}

// summarize returns the summary of a recording with the given declarations, computing it on first use.
func (r *recordings) summarize(
	file *recording.Recording,
	declared application.Declarations,
) (*application.Summary, error) {
	key := summaryKey{file, fmt.Sprintf("%#v", declared)}
	if r.summaries[key] == nil {
		if err := r.countReading(file.Path()); err != nil {
			return nil, err
		}
		calls, err := file.Calls()
		if err != nil {
			return nil, err
		}
		r.summaries[key] = application.Summarize(calls, declared)
	}
	return r.summaries[key], nil
}

// hash returns a hash of the scenario text and its recordings.
func (r *recordings) hash(scenario []byte) string {
	sum := sha256.New()
	sum.Write(scenario)
	for _, f := range r.files {
		if f.err == nil {
			sum.Write(f.Hash[:])
		}
	}
	return hex.EncodeToString(sum.Sum(nil)[:8])
}

// checkSuppliedRecordings rejects an entry of [Options.Recordings] that no workload uses.
func (l *loader) checkSuppliedRecordings() {
	for _, file := range slices.Sorted(maps.Keys(l.recordings.supplied)) {
		isUsed := slices.ContainsFunc(l.scenario.Strategies, func(s Strategy) bool {
			return slices.ContainsFunc(s.Settings.Recorded(), func(w Workload) bool { return w.File == file })
		})
		l.failIf(
			!isUsed && l.errs == nil,
			l.root.at("workload"),
			"no workload uses the supplied operations. Set file = %q in one",
			file,
		)
	}
}

// readRecording loads w's recording and reports any errors in it.
func (b *binder) readRecording(t *value, w *Workload) {
	b.failIf(t.has("rate") && t.has("speed"), t.at("speed"),
		"speed has no effect because rate replaces the recording's timestamps. Remove speed or rate")
	for _, name := range t.find("commands").table().keys {
		b.failIf(!recording.IsValidSubstitute(w.Commands[name]), t.find("commands").get(name),
			`unknown command %q. Use "skip" or a command from 'simulate list commands'`, w.Commands[name])
	}
	if b.hasErrors(t) {
		return
	}
	var err error
	var inFile *recording.Error
	var inLines recording.Errors
	switch w.Recording, err = b.recordings.read(w); {
	case errors.As(err, &inLines):
		for _, e := range inLines {
			b.errs = append(b.errs, Error{File: e.File, Line: e.Line, Msg: e.Msg})
		}
	case errors.As(err, &inFile):
		b.errs = append(b.errs, Error{File: inFile.File, Line: inFile.Line, Msg: inFile.Msg})
	case errors.Is(err, confine.ErrOutside):
		b.fail(t.at("file"), externalFileMessage)
	case errors.Is(err, fs.ErrNotExist):
		b.fail(t.at("file"), "%q does not exist in the scenario's directory, %s", w.File, b.recordings.dir)
	case err != nil:
		b.fail(t.at("file"), "%v", err)
	}
}
