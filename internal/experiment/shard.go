package experiment

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
)

// A Shard says which part of some work one of several machines does. The zero value is all of it.
type Shard struct {
	Index int `json:"index"` // from 1 to Of
	Of    int `json:"of"`
}

// Has reports whether a shard has the i-th piece of work. It takes each n-th, so that all take about as long.
func (p Shard) Has(i int) bool { return p.Of == 0 || i%p.Of == p.Index-1 }

// PartFiles matches the names of the files that Save writes.
const PartFiles = "part-*-of-*.json"

// Save writes the outcome of a shard into a folder and returns its path. A job that is killed leaves no half of it.
func (p Shard) Save(folder string, outcome any) (string, error) {
	text, err := json.Marshal(outcome)
	if err != nil {
		return "", err
	}
	if err := os.MkdirAll(folder, 0o755); err != nil {
		return "", err
	}
	path := filepath.Join(folder, fmt.Sprintf("part-%d-of-%d.json", p.Index, p.Of))
	if err := os.WriteFile(path+".tmp", text, 0o644); err != nil {
		return "", err
	}
	return path, os.Rename(path+".tmp", path)
}

// An array names the variables in which an engine tells a job its number, that of the first one, and how many there
// are.
type array struct {
	index, first, count string
	from                int // number of the first one, if no variable tells
}

// arrays are the engines that are known.
var arrays = []array{
	{"SLURM_ARRAY_TASK_ID", "SLURM_ARRAY_TASK_MIN", "SLURM_ARRAY_TASK_COUNT", 1},
	{"JOB_COMPLETION_INDEX", "", "", 0}, // Kubernetes, whose jobs do not know how many they are
	{"AWS_BATCH_JOB_ARRAY_INDEX", "", "AWS_BATCH_JOB_ARRAY_SIZE", 0},
	{"CI_NODE_INDEX", "", "CI_NODE_TOTAL", 1}, // GitLab
	{"CIRCLE_NODE_INDEX", "", "CIRCLE_NODE_TOTAL", 0},
	{"BUILDKITE_PARALLEL_JOB", "", "BUILDKITE_PARALLEL_JOB_COUNT", 0},
}

// ParseShard parses 3/20, auto, or auto/20.
func ParseShard(value string, env func(string) string) (p Shard, err error) {
	index, of, _ := strings.Cut(value, "/")
	if index == "auto" {
		i := slices.IndexFunc(arrays, func(a array) bool { return env(a.index) != "" })
		if i < 0 {
			return p, fmt.Errorf("this is no job of an array that is known. Write its number, such as 3/20")
		}
		a := arrays[i]
		number, _ := strconv.Atoi(env(a.index))
		first, err := strconv.Atoi(env(a.first))
		if rerun := of != "" && of != env(a.count); err != nil || rerun { // of single parts
			first = a.from
		}
		index, of = strconv.Itoa(number-first+1), cmp.Or(of, env(a.count))
		if of == "" {
			return p, errors.New("the job does not know how many parts there are. Write their number, such as auto/20")
		}
	}
	p.Index, _ = strconv.Atoi(index)
	p.Of, _ = strconv.Atoi(of)
	if p.Index < 1 || p.Index > p.Of {
		return p, fmt.Errorf("%q is not a part. Write one such as 3/20, or auto/20", value)
	}
	return p, nil
}

// CheckShards names the parts that are missing or doubled. There must be one at least.
func CheckShards(parts []Shard) error {
	times := make([]int, max(0, parts[0].Of))
	for _, p := range parts {
		if p.Of != len(times) || p.Index < 1 || p.Index > p.Of {
			return fmt.Errorf("part %d is one of %d, and others are of %d. Delete the older ones", p.Index, p.Of, len(times))
		}
		times[p.Index-1]++
	}
	var missing, doubled []string
	for i, n := range times {
		if name := strconv.Itoa(i + 1); n == 0 {
			missing = append(missing, name)
		} else if n > 1 {
			doubled = append(doubled, name)
		}
	}
	switch {
	case missing != nil:
		return fmt.Errorf("of %d parts, these are missing: %s. Run them, such as with --shard %s/%[1]d", len(times),
			strings.Join(missing, ", "), missing[0])
	case doubled != nil:
		return fmt.Errorf("these parts are there twice: %s. Delete one of each", strings.Join(doubled, ", "))
	}
	return nil
}
