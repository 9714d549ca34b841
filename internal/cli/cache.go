package cli

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io"
	"os"
	"sync"

	"hotslot/internal/run/experiment"
	"hotslot/internal/system/outdir"
)

// cacheEnv is the environment variable that provides the default for --cache.
const cacheEnv = "HOTSLOT_CACHE"

func (f flagSet) addCache(dir *string) {
	f.add("cache", "cache results in `DIR` and rerun only what changed (default: $"+cacheEnv+")", storeIn(dir))
}

// openCache opens the result cache in dir, or in $HOTSLOT_CACHE if dir is empty. It
// returns nil if neither is set. Entries are keyed by a hash of the executable, so
// one build never reuses the results of another.
func (m *Main) openCache(dir string) (*experiment.Cache, error) {
	dir = cmp.Or(dir, m.Env(cacheEnv))
	if dir == "" {
		return nil, nil
	}
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return nil, fmt.Errorf("cannot use the cache: %w", err)
	}
	if err := outdir.CheckWritable(dir); err != nil {
		return nil, fmt.Errorf("cannot use the cache: %w", err)
	}
	program, err := executableHash()
	if err != nil {
		return nil, err
	}
	return &experiment.Cache{Dir: dir, Program: program}, nil
}

// executableHash returns a hash of the running program. It reads the file only once.
var executableHash = sync.OnceValues(func() (string, error) {
	program, err := os.Executable()
	if err != nil {
		return "", err
	}
	file, err := os.Open(program)
	if err != nil {
		return "", err
	}
	defer file.Close()
	sum := sha256.New()
	if _, err := io.Copy(sum, file); err != nil {
		return "", err
	}
	return hex.EncodeToString(sum.Sum(nil)), nil
})
