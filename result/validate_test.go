package result

import (
	"bytes"
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"reflect"
	"strconv"
	"strings"
	"testing"

	"hotslot/internal/metric"
)

// validResult returns a small result that passes validation.
func validResult() *Result {
	zeros := []float64{0, 0}
	return &Result{
		Seeds: []uint64{1}, SeedsRequested: 1,
		Assertions: []Threshold{
			{
				Strategy:  "a",
				Condition: Condition{Expr: "p99 < 1ms", Quantity: Quantity{Metric: metric.P99}, Op: Less},
				Verdict:   Fail,
			},
		},
		Strategies: []Strategy{{
			Name: "a", Seeds: 1, Runs: []SeedMetrics{{Seed: 1}}, Throughput: One(4960),
			Nodes: []Node{{ID: "primary 0", CPU: zeros}},
			Series: Series{
				Bucket:     1,
				Throughput: zeros,
				P99:        zeros,
				Errors:     zeros,
				Moved:      zeros,
				Ask:        zeros,
				TryAgain:   zeros,
			},
		}},
	}
}

func encode(t *testing.T, results ...*Result) string {
	t.Helper()
	var b bytes.Buffer
	if err := Write(&b, results...); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

func TestReadRejectsInconsistentResults(t *testing.T) {
	for want, damage := range map[string]func(*Result, *Strategy){
		"baseline is not":           func(r *Result, _ *Strategy) { r.Baseline = 5 },
		"no strategies":             func(r *Result, _ *Strategy) { r.Strategies = nil },
		"two strategies":            func(r *Result, s *Strategy) { r.Strategies = append(r.Strategies, *s) },
		"seeds_requested":           func(r *Result, _ *Strategy) { r.SeedsRequested = 2 },
		"assertions[0].verdict":     func(r *Result, _ *Strategy) { r.Assertions[0].Verdict = "fbil" },
		"one run for each seed":     func(_ *Result, s *Strategy) { s.Runs = nil },
		"strategies[0].throughput:": func(_ *Result, s *Strategy) { s.Throughput.Mean = 9960 },
		"latency is out of range":   func(_ *Result, s *Strategy) { s.Latency.P50 = -1 },
		"series: the lists differ":  func(_ *Result, s *Strategy) { s.Series.P99 = nil },
		"bucket_s":                  func(_ *Result, s *Strategy) { s.Series.Bucket = 0 },
		"first_measured_bucket":     func(_ *Result, s *Strategy) { s.Series.FirstMeasured = 3 },
		"cpu list of node":          func(_ *Result, s *Strategy) { s.Nodes[0].CPU = nil },
		"no hops": func(_ *Result, s *Strategy) {
			s.Playback = &Playback{Operations: []Operation{{}}}
		},
	} {
		r := validResult()
		damage(r, &r.Strategies[0])
		if _, err := Read(strings.NewReader(encode(t, r))); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got error %v, want one containing %q", err, want)
		}
	}
}

// A constant that is missing from its type's validate method would make valid
// results unreadable.
func TestEveryEnumeratedConstantIsValid(t *testing.T) {
	files, _ := filepath.Glob("*.go")
	checked := 0
	for _, name := range files {
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, 0)
		if err != nil {
			t.Fatal(err)
		}
		for node := range ast.Preorder(file) {
			spec, ok := node.(*ast.ValueSpec)
			if !ok || len(spec.Values) != 1 {
				continue
			}
			typ, isNamed := spec.Type.(*ast.Ident)
			literal, isLiteral := spec.Values[0].(*ast.BasicLit)
			if !isNamed || !isLiteral {
				continue
			}
			s, _ := strconv.Unquote(literal.Value)
			for _, v := range []validator{Verdict(s), TradeOffKind(s), Misplacement(s)} {
				if reflect.TypeOf(v).Name() != typ.Name {
					continue
				}
				checked++
				if err := v.validate(); err != nil {
					t.Errorf("%s: %v", spec.Names[0], err)
				}
			}
		}
	}
	if checked == 0 {
		t.Error("found no constants")
	}
}
