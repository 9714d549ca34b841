package integration

import "testing"

// If the clients and their node are in different zones, all traffic crosses zones.
// At $0.01/GB, 1 MB/s adds $26.28 to the monthly cost.
func TestBytesBetweenZones(t *testing.T) {
	checkThresholds(t, `
duration = "1s"
client   = { zones = [0] }
prices   = { machine = "$100/month", cross_zone_transfer = "$0.01/GB" }
[cluster]
primaries = 1
zones     = 2
placement = { "primary 0" = "zone 1" }
[workload.w]
kind  = "keys"
keys  = "k:%d"
count = 10
rate  = "10k/s"
[strategy.apart]
[strategy.together.cluster]
placement = { "primary 0" = "zone 0" }
[assertions]
apart    = ["bytes.cross_zone in [1.2MB/s, 1.4MB/s]", "cost in [131, 137]"]
together = ["bytes.cross_zone == 0", "cost == 100"]
`)
}
