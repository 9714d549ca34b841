package fit

import (
	"archive/zip"
	"encoding/json"
	"math"
	"os"
	"path/filepath"
	"testing"

	"hotslot/internal/live/evidence"
	"hotslot/internal/live/importer"
	"hotslot/internal/run/lab"
	"hotslot/internal/testutil/dumps"
	"hotslot/internal/testutil/tier"
)

// A truth is what the kernel and the load generator measured on a cluster in testdata/complete.
type truth struct {
	Utilization map[string]float64 // by address
	Mix         map[string]float64
	HotSlot     *struct{ Slot int } `json:"hot_slot"`
}

// unpack extracts the named cluster of testdata/complete.
func unpack(t *testing.T, name string) (dir string, want truth) {
	t.Helper()
	archive, err := zip.OpenReader("../testdata/complete/" + name + ".zip")
	if err != nil {
		t.Fatal(err)
	}
	defer archive.Close()
	dir = t.TempDir()
	if err := os.CopyFS(dir, archive); err != nil {
		t.Fatal(err)
	}
	var file struct{ Score truth }
	if err := json.Unmarshal([]byte(dumps.ReadFile(t, filepath.Join(dir, "truth.json"))), &file); err != nil {
		t.Fatal(err)
	}
	return dir, file.Score
}

// The scenario for a whole directory has the real mix, the real hot slot, and the real CPU time of every
// node within 20% or one point.
func TestCompleteDumps(t *testing.T) {
	tier.Slow(t)
	for _, name := range []string{"batches-lua", "half-moved", "hot-key", "mixed-types", "wide-tag"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir, want := unpack(t, name)
			e, err := evidence.ReadSources(t.Context(), []string{dir}, nil, evidence.LiveOptions{})
			if err != nil {
				t.Fatal(err)
			}
			d := importer.NewDraft(e, importer.Options{})
			r, err := Calibrate(t.Context(), lab.New(lab.Options{}), d)
			if err != nil {
				t.Fatal(err)
			}
			s := r.runWith(t).Strategies[0]
			simulated := map[string]float64{}
			for _, n := range s.Nodes {
				simulated[n.ID] = n.Utilization
			}
			if len(d.Nodes) != len(want.Utilization) {
				t.Errorf("got %d nodes, want %d", len(d.Nodes), len(want.Utilization))
			}
			for i, n := range d.Nodes {
				got, measured := simulated[d.SimulatorName(i)], want.Utilization[n.Address()]
				t.Logf("%s: simulated %.4f, measured %.4f", n.Address(), got, measured)
				if math.Abs(got-measured) > max(0.2*measured, 0.01) {
					t.Errorf("the CPU time of %s is off", n.Address())
				}
			}
			rates := d.OfferedRates()
			for command, share := range want.Mix {
				if got := rates[command] / evidence.Sum(rates); math.Abs(got-share) > 0.01 {
					t.Errorf("%s has a share of %.3f, want %.3f", command, got, share)
				}
			}
			hottest := s.Slots.Hottest[0]
			isHot := hottest.Share >= 0.06
			if isHot != (want.HotSlot != nil) || isHot && int(hottest.Slot) != want.HotSlot.Slot {
				t.Errorf("the hottest slot is %+v, want %+v", hottest, want.HotSlot)
			}
		})
	}
}
