package evidence

import (
	"fmt"
	"testing"

	"hotslot/internal/testutil/dumps"
)

// Gaps and counter resets in monitoring data do not distort the load.
func TestHistoryWithGaps(t *testing.T) {
	var cpu, calls []string
	for i := range 289 {
		since := i
		if i >= 150 {
			since = i - 149
		}
		if i > 60 && i < 90 || i == 200 {
			continue
		}
		cpu = append(cpu, fmt.Sprintf(`[%d,"%v"]`, 1797897600+300*i, 30*since))
		calls = append(calls, fmt.Sprintf(`[%d,"%v"]`, 1797897600+300*i, 300_000*since))
	}
	e, err := importTexts(t, `{"data":{"result":[`+
		dumps.Series("redis_cpu_user_main_thread_seconds_total", "", "redis", "10.0.0.1:6379", cpu...)+","+
		dumps.Series("redis_commands_total", "get", "redis", "10.0.0.1:6379", calls...)+`]}}`)
	if err != nil {
		t.Fatal(err)
	}
	if rate := e.Nodes[0].Load.Rate(); rate < 999 || rate > 1001 {
		t.Errorf("got %v ops/s", rate)
	}
	if l := e.Nodes[0].Load; l == nil || l.CPU < 0.0999 || l.CPU > 0.1001 {
		t.Errorf("the load is %+v", l)
	}
}
