package advice

import (
	"path"
	"slices"
	"strings"
	"testing"

	"hotslot/internal/patch"
	"hotslot/internal/run/lab"
	"hotslot/internal/scenario"
	"hotslot/internal/scenario/diff"
	"hotslot/result"
)

// notAdjustable matches the settings that have no row, because they are assumptions of the model, or because the table
// of mitigations sizes them.
const notAdjustable = `client.library client.processes client.cpu_per_* client.initial_slot_map client.zones
	client.sampler.* cluster.kind cluster.distribution cluster.version cluster.primaries cluster.replicas cluster.slots
	cluster.restart_address cluster.balance cluster.isolate cluster.gossip cluster.machines cluster.zones
	cluster.placement cluster.sentinels node.max_*_per_cycle node.io_threads node.cpu_period node.cpu_burst
	node.client_output_buffer_limit_normal* node.client_output_buffer_limit_pubsub* node.client_output_*_soft_time
	node.maxmemory_policy node.lfu_* node.tracking_table_max_keys
	client.retries_limit_wait client.retry_reply_timeouts_only client.failing_timeout`

func TestEverySettingIsClassified(t *testing.T) {
	for _, s := range slices.Concat(scenario.AllSettings()...) {
		table, _, _ := strings.Cut(s.Path, ".")
		takes := scenario.Takes(patch.Path(s.Path))
		if !slices.Contains([]string{"client", "cluster", "node"}, table) ||
			takes != result.TakesClient && takes != result.TakesDeployment {
			continue
		}
		isListed := slices.ContainsFunc(strings.Fields(notAdjustable), func(pattern string) bool {
			matches, _ := path.Match(pattern, s.Path)
			return matches
		})
		if isListed == (diff.Lookup(patch.Path(s.Path)) != nil) {
			t.Errorf("%s must be in exactly one of adjustables and notAdjustable", s.Path)
		}
	}
}

// A value that the loader rejects would silently never be tried.
func TestEveryValueIsValid(t *testing.T) {
	s := reading("cluster = { version = 'valkey-9', replicas = 1 }\nclient.connections = 30\n" +
		"client.pool.connect_timeout = '1s'\n" + light).load(t)
	for _, row := range diff.Adjustables {
		for _, value := range row.Values {
			change := patch.Set(row.Path, value)
			if _, err := lab.NewTrial(s, scenario.Variant{Name: "x", Patch: change}); err != nil {
				t.Errorf("%s: %v", change.Strings(), err)
			}
		}
	}
}

// Users change their client library, which has no setting with a name such as client.stateless.
func TestClientChangesAreActions(t *testing.T) {
	for _, row := range diff.Adjustables {
		if row.Path.Keys()[0] != "client" {
			continue
		}
		values := row.Values
		if setting := scenario.Lookup(row.Path); values == nil && setting.Type == "bool" {
			values = []any{false, true}
		} else if values == nil {
			values = []any{strings.Trim(setting.Default, `"`)}
		}
		for _, to := range values {
			if got := (variation{path: row.Path, row: &row}).instruction(to); strings.Contains(got, "client.") {
				t.Errorf("%s = %v: %s", row.Path, to, got)
			}
		}
	}
}
