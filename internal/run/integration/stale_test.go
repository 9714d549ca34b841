package integration

import "testing"

// A primary that was frozen and replaced returns stale data when it resumes. That
// counts as a stale read only if the client is still waiting for the reply.
func TestStaleReadsHaveReaders(t *testing.T) {
	checkThresholds(t, `
title = "x"
duration = "25s"
[cluster]
replicas = 1
node_timeout = "3s"
[client]
timeout = "500ms"
refresh_on_error = true
[workload.w]
kind = "keys"
keys = "k:%d"
count = 20_000
rate = "1k/s"
mix = { get = 0.5, set = 0.5 }
[event.f]
at = "5s"
do = "freeze"
node = "primary 0"
for = "15s"
[strategy.impatient]
[strategy.patient.client]
timeout = "0s"
[assertions]
impatient = ["stale.count == 0", "errors.count{kind: TIMEOUT} > 100"]
patient   = ["stale.count > 100"]
`)
}
