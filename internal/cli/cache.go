package cli

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io"
	"os"

	"hotslot/internal/experiment"
	"hotslot/internal/outdir"
)

// cacheVariable is the environment variable with the folder of the cache, if no flag names it.
const cacheVariable = "HOTSLOT_CACHE"

func (f flagSet) addCache(dir *string) {
	f.add("cache", "cache results in `DIR` and rerun only what changed (default: $"+cacheVariable+")", storeIn(dir))
}

// cacheIn returns the cache in a folder, or in the one that the environment names; nil without either.
func (m *Main) cacheIn(folder string) (*experiment.Cache, error) {
	folder = cmp.Or(folder, m.Env(cacheVariable))
	if folder == "" {
		return nil, nil
	}
	if err := os.MkdirAll(folder, 0o755); err != nil {
		return nil, fmt.Errorf("the cache: %w", err)
	}
	if err := outdir.CheckWritable(folder); err != nil {
		return nil, fmt.Errorf("the cache: %w", err)
	}
	program, err := os.Executable()
	if err != nil {
		return nil, err
	}
	file, err := os.Open(program)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	sum := sha256.New()
	if _, err := io.Copy(sum, file); err != nil {
		return nil, err
	}
	return &experiment.Cache{Folder: folder, Program: hex.EncodeToString(sum.Sum(nil))}, nil
}
