package integration

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"hotslot/internal/scenario"
	"hotslot/internal/search/gate"
	"hotslot/internal/testutil/tier"
	"hotslot/result"
)

// A comparison lists every setting that alters a run. Otherwise the accept line of another one would cover its effects.
func TestEverySettingIsListedAsChanged(t *testing.T) {
	tier.Slow(t)
	for _, change := range effectiveChanges(t) {
		if last := change[1][len(change[1])-1]; !strings.HasPrefix(last, "seed") &&
			!strings.HasPrefix(last, "assertions.") {
			wantListed(t, change[0], change[1])
		}
	}
}

// The same holds for settings that can be tables or lists, whichever of their parts changes.
func TestEveryFormIsListedAsChanged(t *testing.T) {
	base := []string{"cluster.zones=2", "cluster.replicas=1", "client.cache.entries=9",
		`workload.w={kind="keys", keys="k:%d", count=200, rate="1k/s"}`}
	for path, forms := range map[string][]string{
		"network.latency": {`"200us"`, `"uniform(100us, 300us)"`, `"uniform(150us, 250us)"`,
			`{within="100us", between="1ms"}`, `{within="100us", between="2ms"}`, `{within="200us", between="2ms"}`},
		"network.zone_latency": {`[["50us", "1ms"], ["1ms", "50us"]]`, `[["50us", "2ms"], ["2ms", "50us"]]`},
		"client.refresh_on":    {`{MOVED="1s"}`, `{MOVED="2s"}`, `{MOVED="every 2nd"}`},
		"client.retry_delays":  {`{CLUSTERDOWN="1s"}`, `{CLUSTERDOWN="2s"}`},
		"node.costs":           {`{speed=2}`, `{commands={get="9us"}}`, `{commands={get="8us"}}`},
		"workload.w.mix":       {`{get=0.5, set=0.5}`, `{get=0.4, set=0.6}`},
		"workload.w.cache":     {`{entries=0}`, `{entries=5}`},
		"workload.w.ramp":      {`{to="2k/s", over="1s"}`, `{to="2k/s", over="2s"}`},
		"workload.w.steps":     {`[{at="1s", rate="2k/s"}]`, `[{at="1s", rate="3k/s"}]`},
	} {
		for i, form := range forms {
			after := append(slices.Clone(base), path+"="+form)
			wantListed(t, base, after)
			for _, earlier := range forms[:i] {
				wantListed(t, append(slices.Clone(base), path+"="+earlier), after)
			}
		}
	}
}

// wantListed checks that two versions still have different inputs once they are aligned, in either direction.
func wantListed(t *testing.T, one, other []string) {
	t.Helper()
	for _, versions := range [][2][]string{{one, other}, {other, one}} {
		var scenarios [2]*scenario.Scenario
		for i, pairs := range versions {
			s, err := parseSettings(pairs)
			if err != nil {
				t.Errorf("%q: %v", pairs, err)
				return
			}
			scenarios[i] = s
		}
		aligned, err := gate.Align(scenarios, [2]*result.Result{})
		if err != nil {
			t.Fatal(err)
		}
		values := [2]map[string]string{{}, {}}
		for i, s := range aligned {
			for _, in := range s.Inputs {
				values[i][in.Path] = in.Value
			}
		}
		if maps.Equal(values[0], values[1]) {
			t.Errorf("no change is listed from\n%q to\n%q", versions[0], versions[1])
		}
	}
}

// effectiveChanges returns the pairs before and after each change in [settingCasesFile] that alters a run.
func effectiveChanges(t *testing.T) (all [][2][]string) {
	cases, _ := readSettingCases(t)
	for _, c := range cases {
		if !c.unused {
			all = append(all, [2][]string{c.before, c.after()})
		}
	}
	return all
}
