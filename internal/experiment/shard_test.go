package experiment

import "testing"

func TestPartOfAnArray(t *testing.T) {
	for _, test := range []struct {
		value string
		env   map[string]string
		want  Shard
	}{
		{"3/20", nil, Shard{3, 20}},
		{"auto", map[string]string{"SLURM_ARRAY_TASK_ID": "7", "SLURM_ARRAY_TASK_MIN": "5", "SLURM_ARRAY_TASK_COUNT": "4"}, Shard{3, 4}},
		{"auto/20", map[string]string{"SLURM_ARRAY_TASK_ID": "17", "SLURM_ARRAY_TASK_MIN": "17", "SLURM_ARRAY_TASK_COUNT": "1"}, Shard{17, 20}},
		{"auto/20", map[string]string{"JOB_COMPLETION_INDEX": "0"}, Shard{1, 20}},
		{"auto", map[string]string{"AWS_BATCH_JOB_ARRAY_INDEX": "9", "AWS_BATCH_JOB_ARRAY_SIZE": "10"}, Shard{10, 10}},
		{"auto", map[string]string{"CI_NODE_INDEX": "2", "CI_NODE_TOTAL": "5"}, Shard{2, 5}},
		{"auto", nil, Shard{}}, {"auto", map[string]string{"JOB_COMPLETION_INDEX": "0"}, Shard{}},
		{"0/3", nil, Shard{}}, {"4/3", nil, Shard{}}, {"x", nil, Shard{}},
	} {
		got, err := ParseShard(test.value, func(name string) string { return test.env[name] })
		if (err != nil) != (test.want == Shard{}) || err == nil && got != test.want {
			t.Errorf("%s with %v: got %v, %v, want %v", test.value, test.env, got, err, test.want)
		}
	}
}
