package lab

import (
	"hash/crc32"
	"path/filepath"
	"testing"

	"hotslot/internal/scenario"
	"hotslot/internal/testutil/tier"
	"hotslot/result"
)

// Whatever a scenario states, each kind of run must be a valid variant of it.
func TestEveryKindOfRunIsValid(t *testing.T) {
	const sampleEvery = 8 // The quick tier has about one file in this many.
	for _, dir := range []string{"../../../scenarios", "../../../scenarios/guides", "../../../testdata/scenarios"} {
		tier.Files(t, dir, "*.toml", func(t *testing.T, file string) {
			if crc32.ChecksumIEEE([]byte(filepath.Base(file)))%sampleEvery != 0 {
				tier.Slow(t)
			}
			s, err := scenario.Read(file, scenario.Options{})
			if err != nil {
				t.Fatal(err)
			}
			for _, strategy := range s.Strategies {
				checkKinds(t, Version{s, scenario.Variant{Base: strategy.Name}})
			}
		})
	}
}

func checkKinds(t *testing.T, v Version) {
	plain, err := NewTrial(v.Scenario, v.Variant)
	if err != nil {
		t.Fatal(err)
	}
	healthy, err := v.healthy()
	if err != nil {
		t.Fatalf("%s without its events: %v", v.Base, err)
	}
	all := []Trial{plain.Normal(), plain.Normal().WithMargin(), plain.Lasting(3 * plain.Settings().Duration)}
	all = append(all, plain.ScaledDown(1000))
	if !plain.Settings().Cluster.BalancesLoad() { // That takes a pilot run.
		short, _ := New(Options{}).Shortened(healthy.Normal())
		all = append(all, short)
	}
	if !healthy.states("cluster.gossip") && healthy.Settings().Cluster.GridMembers() == 0 {
		for _, loss := range []result.Loss{result.PrimaryLoss, result.ZoneLoss, result.HostLoss} {
			runs, err := probes(healthy, loss)
			if err != nil {
				t.Errorf("%s, loss of a %s: %v", v.Base, loss, err)
			}
			all = append(all, runs...)
		}
	}
	for _, trial := range all {
		if _, err := trial.load(); err != nil {
			t.Errorf("%s, %s run: %v", v.Base, trial.kind, err)
		}
	}
}
