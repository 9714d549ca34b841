package scenario

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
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
func (l *loader) applyCalibration(overrides []string) {
	setting := l.root.get(calibrationKey)
	for _, text := range overrides {
		if patch, err := parseOverride("--set", text); err == nil && patch.has(calibrationKey) {
			setting = patch.get(calibrationKey)
		}
	}
	if setting == nil {
		return
	}
	name, _ := setting.data.(string)
	if name == "" { // A value of another type is reported with the header.
		return
	}
	isFlag := setting != l.root.get(calibrationKey)
	c, err := l.recordings.readCalibration(name, isFlag)
	if errors.Is(err, fs.ErrNotExist) {
		l.fail(setting, "%s does not exist. Create it with simulate bench --calibrate", c.Path)
		return
	}
	if err != nil {
		l.failOnError(setting, err)
		return
	}
	measured, err := parseValue(c.Path, c.Text)
	if err != nil {
		l.failOnError(setting, err)
		return
	}
	for _, s := range flatten("", measured) {
		if s.Path != "network.latency" && !strings.HasPrefix(s.Path, "node.costs.") {
			l.fail(measured.at(s.Path), "a calibration holds only node.costs and network.latency. "+
				"Move this setting to the scenario")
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
	c.Path = filepath.FromSlash(name)
	c.Name = filepath.Base(c.Path)
	if !isFlag && !filepath.IsAbs(c.Path) {
		c.Path = filepath.Join(r.dir, c.Path)
	}
	if !isFlag && r.fsys == nil {
		if err := r.checkAllowed(c.Path); err != nil {
			return c, err
		}
	}
	var file fs.File
	if r.fsys != nil && !isFlag {
		file, err = r.fsys.Open(filepath.ToSlash(c.Path))
	} else {
		file, err = os.Open(c.Path)
	}
	if err != nil {
		return c, err
	}
	defer file.Close()
	data, err := io.ReadAll(io.LimitReader(file, maxFileBytes+1))
	c.Text = string(data)
	return c, err
}
