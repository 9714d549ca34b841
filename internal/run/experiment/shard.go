package experiment

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"hotslot/internal/system/outdir"
)

// A Shard selects the share of the work that one of several machines does. The zero
// value selects all of it.
type Shard struct {
	Index int `json:"index"` // from 1 to Count
	Count int `json:"of"`    // number of shards
}

// Has reports whether work item i, counting from 0, belongs to the shard. Items are
// dealt round-robin so that all shards take about the same time.
func (s Shard) Has(i int) bool { return s.Count == 0 || i%s.Count == s.Index-1 }

const partKind = "hotslot.part/3"

func (s Shard) fileName() string { return fmt.Sprintf("part-%d-of-%d.json", s.Index, s.Count) }

// Path returns the path of the shard's part file in dir.
func (s Shard) Path(dir outdir.Dir) string { return filepath.Join(dir.String(), s.fileName()) }

// CheckOutput verifies that [Shard.Save] can write to dir, and changes nothing.
func (s Shard) CheckOutput(dir outdir.Dir) error {
	return dir.CheckTagged(s.fileName(), envelopeTag(partKind))
}

// Save atomically writes content to the shard's part file in dir, as JSON with a
// checksum, and returns the path. It replaces an existing file only if that is a
// part file.
func (s Shard) Save(dir outdir.Dir, content any) (string, error) {
	data, err := seal(partKind, content)
	if err != nil {
		return "", err
	}
	return dir.WriteTagged(outdir.File{Name: s.fileName(), Data: data}, envelopeTag(partKind))
}

// LoadPart decodes a file written by [Shard.Save] into content. It returns an error
// if the file has been changed in any way that affects the content.
func LoadPart(path string, content any) error {
	data, err := readRegularFile(path)
	if err != nil {
		return err
	}
	if unseal(partKind, data, content) != nil {
		return fmt.Errorf("%s is damaged. Run this part again", path)
	}
	return nil
}

// FindParts returns the paths of the part files in dir and its direct subdirectories.
func FindParts(dir string) ([]string, error) { return outdir.Find(dir, "part-*-of-*.json") }

// A jobArray names the environment variables through which a batch system tells a
// job its position in a job array.
type jobArray struct {
	indexVar, firstVar, countVar string
	first                        int // index of the first job, if firstVar does not apply
}

var jobArrays = []jobArray{
	{"SLURM_ARRAY_TASK_ID", "SLURM_ARRAY_TASK_MIN", "SLURM_ARRAY_TASK_COUNT", 1},
	{"JOB_COMPLETION_INDEX", "", "", 0}, // Kubernetes does not provide the count
	{"AWS_BATCH_JOB_ARRAY_INDEX", "", "AWS_BATCH_JOB_ARRAY_SIZE", 0},
	{"CI_NODE_INDEX", "", "CI_NODE_TOTAL", 1}, // GitLab
	{"CIRCLE_NODE_INDEX", "", "CIRCLE_NODE_TOTAL", 0},
	{"BUILDKITE_PARALLEL_JOB", "", "BUILDKITE_PARALLEL_JOB_COUNT", 0},
}

// ParseShard parses a shard such as "3/20". With "auto" or "auto/20", it takes the
// index, and the count if none is given, from a batch system's environment variables.
func ParseShard(value string, env func(string) string) (Shard, error) {
	index, count, _ := strings.Cut(value, "/")
	if index == "auto" {
		i := slices.IndexFunc(jobArrays, func(a jobArray) bool { return env(a.indexVar) != "" })
		if i < 0 {
			return Shard{},
				errors.New("no job array was detected in the environment. Specify the part explicitly, such as 3/20")
		}
		a := jobArrays[i]
		number, err := strconv.Atoi(env(a.indexVar))
		if err != nil {
			return Shard{}, fmt.Errorf("%s is %q, which is not a number. Specify the part explicitly, such as 3/20",
				a.indexVar, env(a.indexVar))
		}
		// If the array is not as large as the count, only some parts are being
		// rerun, and the array's first index is not that of part 1.
		first, err := strconv.Atoi(env(a.firstVar))
		if rerun := count != "" && count != env(a.countVar); err != nil || rerun {
			first = a.first
		}
		index, count = strconv.Itoa(number-first+1), cmp.Or(count, env(a.countVar))
		if count == "" {
			return Shard{}, errors.New("the environment does not give the number of parts. Specify it, such as auto/20")
		}
	}
	k, indexErr := strconv.Atoi(index)
	n, countErr := strconv.Atoi(count)
	if indexErr != nil || countErr != nil || k < 1 || k > n {
		return Shard{}, fmt.Errorf("invalid part %q. Use the form 3/20 or auto/20", value)
	}
	return Shard{k, n}, nil
}

// CheckShards returns an error unless shards holds each shard of one split exactly
// once. The error lists the first few that are missing or duplicated.
func CheckShards(shards []Shard) error {
	if len(shards) == 0 {
		return errors.New("no parts found")
	}
	total := shards[0].Count
	counts := map[int]int{}
	var duplicated []int
	for _, s := range shards {
		if s.Count != total || s.Index < 1 || s.Index > s.Count {
			return fmt.Errorf("part %d is from a run with %d parts, but others are from a run with %d. "+
				"Delete the outdated parts", s.Index, s.Count, total)
		}
		counts[s.Index]++
		if counts[s.Index] == 2 {
			duplicated = append(duplicated, s.Index)
		}
	}
	var missing []int
	for i := 1; i <= total && len(missing) < maxListedShards; i++ {
		if counts[i] == 0 {
			missing = append(missing, i)
		}
	}
	switch {
	case missing != nil:
		return fmt.Errorf("some of the %d parts are missing: %s. Run each of them, for example with --shard %d/%[1]d",
			total,
			listShards(missing, total-len(counts)), missing[0])
	case duplicated != nil:
		slices.Sort(duplicated)
		return fmt.Errorf("duplicate parts: %s. Keep only one copy of each", listShards(duplicated, len(duplicated)))
	}
	return nil
}

const maxListedShards = 20

// listShards formats the first few of total shard indexes.
func listShards(indexes []int, total int) string {
	var listed []string
	for _, i := range indexes[:min(len(indexes), maxListedShards)] {
		listed = append(listed, strconv.Itoa(i))
	}
	if more := total - len(listed); more > 0 {
		return fmt.Sprintf("%s and %d more", strings.Join(listed, ", "), more)
	}
	return strings.Join(listed, ", ")
}
