package validation

import (
	"io/fs"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"hotslot/internal/testutil/tier"
)

// sampledTables lists the tables whose cases take long to simulate. The sample has one case in stride, and a case is
// the rows that agree in their first keyColumns columns.
var sampledTables = []struct {
	set                string
	keyColumns, stride int
}{
	{mitigationSet, 1, 6},
	{librarySet, 2, 7},
	{lettuce.name, 3, 7},
	{redisson.name, 3, 7},
	{quotaSet, 8, 5},
}

// sampleOfShipped returns the shipped measurements in the full tier, and otherwise a sample of them.
func sampleOfShipped(t *testing.T) Data {
	t.Helper()
	names, _ := fs.Glob(Shipped(), "*.csv") // the pattern is valid
	nested, _ := fs.Glob(Shipped(), "*/*")  // likewise
	files := fstest.MapFS{}
	for _, name := range slices.Concat(names, nested) {
		data, err := fs.ReadFile(Shipped(), name)
		if err != nil {
			t.Fatal(err)
		}
		files[name] = &fstest.MapFile{Data: data}
	}
	designs := tier.Sample(t, Shipped().Designs(), 3)
	for _, d := range Shipped().Designs() {
		if !slices.Contains(designs, d) {
			delete(files, failoverPrefix+d.Name()+".csv")
		}
	}
	for _, table := range sampledTables {
		file := files[table.set+".csv"]
		file.Data = []byte(sampleRows(t, string(file.Data), table.keyColumns, table.stride))
	}
	return Data{files}
}

// sampleRows returns the header of a CSV file, and the rows of the cases in the sample.
func sampleRows(t *testing.T, csv string, keyColumns, stride int) string {
	t.Helper()
	caseOf := func(row string) string { return strings.Join(strings.Split(row, ",")[:keyColumns], ",") }
	header, body, _ := strings.Cut(csv, "\n")
	rows := slices.Collect(strings.Lines(body))
	var cases []string
	for _, row := range rows {
		if !slices.Contains(cases, caseOf(row)) {
			cases = append(cases, caseOf(row))
		}
	}
	cases = tier.Sample(t, cases, stride)
	rows = slices.DeleteFunc(rows, func(row string) bool { return !slices.Contains(cases, caseOf(row)) })
	return header + "\n" + strings.Join(rows, "")
}

// checkEachCase checks the report on the sample. Every distribution must agree with the measured one, and every
// value too, unless it is a known difference.
func checkEachCase(t *testing.T, r *Report) {
	t.Helper()
	if len(r.Comparisons) == 0 || len(r.Checks) == 0 {
		t.Errorf("the sample has %d comparisons and %d checks", len(r.Comparisons), len(r.Checks))
	}
	for _, c := range r.Comparisons {
		if c.Rejected() {
			t.Errorf("%s, %s: the distributions differ: D = %.3f, p = %.4f", c.Set, c.Quantity, c.D, c.P)
		}
	}
	for _, c := range r.Checks {
		if c.Rejected() && c.KnownCause == "" {
			t.Errorf("%s, %s: simulated %.4g, measured %.4g", c.Set, c.Quantity, c.Simulated, c.Measured)
		}
	}
}
