package reports

import (
	"strings"
	"testing"

	"hotslot/result"
)

func TestModelWithUnevenReplicas(t *testing.T) {
	m := &result.Model{Version: "redis-7.2", Primaries: 3, Replicas: 2, ReplicasVary: true}
	if got := model(&result.Result{Model: *m}); !strings.Contains(got, "3 primaries, up to 2 replicas each") {
		t.Errorf("got %q", got)
	}
}
