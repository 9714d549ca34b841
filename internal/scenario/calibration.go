package scenario

import (
	"errors"
	"io/fs"
	"path/filepath"
	"strings"

	"hotslot/internal/patch"
	"hotslot/internal/system/confine"
)

// A Calibration is the file that the calibration setting names.
type Calibration struct {
	Name string // base name
	Path string // relative to the working directory, unless it is absolute
	Text string
}

// calibrationKey is the setting that names a [Calibration].
const calibrationKey = "calibration"

// applyCalibration reads the file that the scenario or its overrides name as their calibration. Its
// values replace the scenario's shared settings, and strategies and overrides apply on top of them.
func (l *loader) applyCalibration(opts Options) {
	setting, isFlag := l.root.get(calibrationKey), false
	for _, text := range opts.Set {
		if c, err := patch.Parse(text); err == nil && c.Path == calibrationKey {
			flag, _ := treeOf("--set", patch.Patch{c}) // Errors are reported when it is applied.
			setting, isFlag = flag.get(calibrationKey), true
		}
	}
	if setting == nil {
		return
	}
	name, _ := setting.data.(string)
	if name == "" { // A value of another type is reported with the header.
		return
	}
	c, err := l.recordings.readCalibration(name, isFlag)
	switch {
	case errors.Is(err, confine.ErrOutside):
		l.fail(setting, externalFileMessage)
		return
	case errors.Is(err, fs.ErrNotExist):
		l.fail(setting, "%s does not exist. Create it with simulate bench --calibrate", c.Path)
		return
	case err != nil:
		l.failOnError(setting, err)
		return
	}
	measured, err := parseValue(c.Path, c.Text)
	if invalid, ok := errors.AsType[Errors](err); ok {
		l.fail(setting, "%s:%d is not valid TOML. Name a file that simulate bench --calibrate wrote",
			c.Path, max(1, invalid[0].Line))
		return
	}
	for _, s := range flatten("", measured) { // The error names no setting, because the file could be a secret.
		if s.Path != "network.latency" && !strings.HasPrefix(s.Path, "node.costs.") {
			l.errs = append(l.errs, Error{File: c.Path, Line: measured.at(s.Path).line,
				Msg: "a calibration holds only node.costs and network.latency. Move this setting to the scenario"})
			return
		}
	}
	// One client cannot measure the latencies between zones, so a scenario that has them keeps them.
	if l.root.has("network.zone_latency") || l.root.has("network.latency.between") {
		measured = measured.filter(func(key string) bool { return key != "network" })
	}
	l.scenario.Calibration = c
	l.root = merge(l.root, measured)
	l.file = l.root
}

// readCalibration reads the named calibration. A name in the scenario is subject to the same
// rules as that of a recording, and one in a flag is relative to the working directory.
func (r *recordings) readCalibration(name string, isFlag bool) (c Calibration, err error) {
	c = Calibration{Name: filepath.Base(name), Path: r.locate(name)}
	fsys := r.fsys
	if isFlag {
		c.Path, fsys = filepath.ToSlash(name), r.flagFS
	}
	text, err := readText(fsys, c.Path)
	c.Text = string(text)
	return c, err
}
