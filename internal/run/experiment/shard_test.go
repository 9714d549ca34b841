package experiment

import (
	"math"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"hotslot/internal/system/outdir"
)

func TestParseShard(t *testing.T) {
	for _, test := range []struct {
		value string
		env   map[string]string
		want  Shard
	}{
		{"3/20", nil, Shard{3, 20}},
		{"auto", map[string]string{
			"SLURM_ARRAY_TASK_ID":    "7",
			"SLURM_ARRAY_TASK_MIN":   "5",
			"SLURM_ARRAY_TASK_COUNT": "4",
		}, Shard{3, 4}},
		{"auto/20", map[string]string{
			"SLURM_ARRAY_TASK_ID":    "17",
			"SLURM_ARRAY_TASK_MIN":   "17",
			"SLURM_ARRAY_TASK_COUNT": "1",
		}, Shard{17, 20}},
		{"auto/20", map[string]string{"JOB_COMPLETION_INDEX": "0"}, Shard{1, 20}},
		{"auto", map[string]string{"AWS_BATCH_JOB_ARRAY_INDEX": "9", "AWS_BATCH_JOB_ARRAY_SIZE": "10"}, Shard{10, 10}},
		{"auto", map[string]string{"CI_NODE_INDEX": "2", "CI_NODE_TOTAL": "5"}, Shard{2, 5}},
		{"auto", nil, Shard{}}, {"auto", map[string]string{"JOB_COMPLETION_INDEX": "0"}, Shard{}},
		{"0/3", nil, Shard{}}, {"4/3", nil, Shard{}}, {"x", nil, Shard{}}, {"1/99999999999999999999", nil, Shard{}},
		{"auto/2", map[string]string{"JOB_COMPLETION_INDEX": "x"}, Shard{}},
	} {
		got, err := ParseShard(test.value, func(name string) string { return test.env[name] })
		if (err != nil) != (test.want == Shard{}) || err == nil && got != test.want {
			t.Errorf("%s with %v: got %v, %v, want %v", test.value, test.env, got, err, test.want)
		}
	}
}

func TestCheckShards(t *testing.T) {
	for _, test := range []struct {
		shards []Shard
		want   string
	}{
		{nil, "no parts"},
		{[]Shard{{2, 3}}, "missing: 1, 3."},
		{[]Shard{{1, math.MaxInt}}, "20, 21 and " + strconv.Itoa(math.MaxInt-21) + " more."},
		{[]Shard{{1, 2}, {2, 2}, {1, 2}}, "duplicate parts: 1."},
		{[]Shard{{1, 2}, {2, 3}}, "others are from a run with 2"},
		{[]Shard{{1, -1}}, "a run with -1 parts"},
	} {
		if err := CheckShards(test.shards); err == nil || !strings.Contains(err.Error(), test.want) {
			t.Errorf("CheckShards(%v) = %v, want an error containing %q", test.shards, err, test.want)
		}
	}
}

func TestEveryChangedByteOfAPartIsDetected(t *testing.T) {
	dir, shard, want := outdir.Dir{Path: filepath.Join(t.TempDir(), "run[1]")}, Shard{1, 2}, []int{4960, 7}
	path, err := shard.Save(dir, want)
	if found, _ := FindParts(dir.Path); err != nil || !slices.Equal(found, []string{path}) {
		t.Fatalf("Save returned %q, %v, and FindParts returned %q", path, err, found)
	}
	var got []int
	if err := LoadPart(path, &got); err != nil || !slices.Equal(got, want) {
		t.Fatalf("LoadPart returned %v, %v, want %v", got, err, want)
	}
	intact, _ := os.ReadFile(path)
	for i := range intact {
		damaged := slices.Clone(intact)
		damaged[i] ^= 1
		if err := os.WriteFile(path, damaged, 0o666); err != nil {
			t.Fatal(err)
		}
		if LoadPart(path, &got) == nil {
			t.Errorf("LoadPart accepted %s", damaged)
		}
	}
}

func TestSaveReplacesOnlyParts(t *testing.T) {
	dir, shard := outdir.Dir{Path: t.TempDir()}, Shard{1, 1}
	tag := envelopeTag(partKind)
	for content, replaceable := range map[string]bool{`{"mine":1}`: false, tag + "damaged": true, tag[:5]: true} {
		if err := os.WriteFile(filepath.Join(dir.Path, shard.fileName()), []byte(content), 0o666); err != nil {
			t.Fatal(err)
		}
		checkErr := shard.CheckOutput(dir)
		if _, err := shard.Save(dir, 1); (err == nil) != replaceable || (checkErr == nil) != replaceable {
			t.Errorf("over %s: CheckOutput returned %v and Save returned %v", content, checkErr, err)
		}
	}
}
