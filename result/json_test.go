package result

import (
	"bytes"
	"flag"
	"math"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"hotslot/internal/metric"
	"hotslot/internal/patch"
)

var everyKeyFile = flag.String("every-key", "", "save a result that has every key in this `file`")

// Every field that reports use must survive a round trip through JSON.
func TestJSONRoundTrip(t *testing.T) {
	var r Result
	fill(reflect.ValueOf(&r).Elem())
	r.Schema, r.Events, r.Strategies[0].Playback.Trace = Schema, nil, nil
	r.Scenario.WhatIf = WhatIf{} // not saved
	r.Strategies[0].Latency.P99 = Mean{Mean: math.NaN(), Low: math.Inf(-1), High: math.Inf(1), N: 2}
	var first, second bytes.Buffer
	if err := Write(&first, &r); err != nil {
		t.Fatal(err)
	}
	if *everyKeyFile != "" {
		if err := os.WriteFile(*everyKeyFile, first.Bytes(), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	again := new(Result) // not a valid result, so Read would reject it
	if err := unmarshalStrict(first.Bytes(), again); err != nil {
		t.Fatal(err)
	}
	if err := Write(&second, again); err != nil {
		t.Fatal(err)
	}
	if first.String() != second.String() {
		t.Errorf("wrote\n%s\nand after reading\n%s", &first, &second)
	}
	want := Rounded(&r)
	want.fillLegacyKeys()
	again.Strategies[0].Latency.P99, want.Strategies[0].Latency.P99 = Mean{}, Mean{}
	again.Strategies[0].Changes, want.Strategies[0].Changes = nil, nil // integers come back as json.Number
	again.Strategies[0].Replaced, want.Strategies[0].Replaced = nil, nil
	if !reflect.DeepEqual(again, want) {
		t.Errorf("read %+v\nwant %+v", again, want)
	}
}

// Real results omit many keys, so each release also freezes one that has them all. It becomes
// unreadable if a key is removed, is renamed or changes its type.
func TestFrozenKeys(t *testing.T) {
	files, _ := filepath.Glob("../testdata/compatibility/*/every-key.json")
	if len(files) == 0 {
		t.Fatal("no frozen results")
	}
	for _, file := range files {
		data, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		if err := unmarshalStrict(data, new(Result)); err != nil {
			t.Errorf("%s: %v", file, err)
		}
	}
}

// fill recursively sets every encoded field of v to a nonzero value.
func fill(v reflect.Value) {
	if id, ok := v.Addr().Interface().(*metric.ID); ok {
		*id = metric.P99
		return
	}
	if c, ok := v.Addr().Interface().(*patch.Change); ok {
		*c = patch.Change{Path: "title", Value: "<a & b>"}
		return
	}
	switch v.Kind() {
	case reflect.Struct:
		for i := range v.NumField() {
			if v.Type().Field(i).Tag.Get("json") != "-" {
				fill(v.Field(i))
			}
		}
	case reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		fill(v.Elem())
	case reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 1, 1))
		fill(v.Index(0))
	case reflect.Array:
		for i := range v.Len() {
			fill(v.Index(i))
		}
	case reflect.Map:
		key, value := reflect.New(v.Type().Key()).Elem(), reflect.New(v.Type().Elem()).Elem()
		fill(key)
		fill(value)
		v.Set(reflect.MakeMap(v.Type()))
		v.SetMapIndex(key, value)
	case reflect.Float64:
		v.SetFloat(2.0 / 3)
	case reflect.Int, reflect.Int64:
		v.SetInt(int64(DataLoss)) // valid for any integer type
	case reflect.Uint64:
		v.SetUint(math.MaxUint64)
	case reflect.String:
		v.SetString("<a & b>")
	case reflect.Bool:
		v.SetBool(true)
	case reflect.Interface:
		v.Set(reflect.ValueOf(int64(math.MaxInt64)))
	}
}

func TestReadAllRejectsMalformedInput(t *testing.T) {
	valid := encode(t, validResult())
	for name, input := range map[string]string{
		"empty":           "",
		"empty array":     "[]",
		"empty object":    "{}",
		"null":            "null",
		"null element":    "[" + valid + ", null]",
		"other schema":    `{"schema": "hotslot.compare/2"}`,
		"truncated":       valid[:len(valid)/2],
		"concatenated":    valid + valid,
		"trailing text":   valid + "]",
		"misspelled key":  strings.Replace(valid, `"partial"`, `"partiel"`, 1),
		"wrong type":      strings.Replace(valid, `"baseline": 0`, `"baseline": "a"`, 1),
		"long interval":   strings.Replace(valid, `"ci95": [`, `"ci95": [1,`, 1),
		"null thresholds": strings.Replace(valid, `"simulated":`, `"assertions": null, "simulated":`, 1),
	} {
		if _, err := ReadAll(strings.NewReader(input)); err == nil {
			t.Errorf("%s: no error", name)
		}
	}
}

func TestArrayRoundTrip(t *testing.T) {
	second := validResult()
	second.Scenario.Title = "\u009b\u202e\x7f \\##[error] ##vso[task]"
	written := encode(t, validResult(), second)
	if strings.ContainsAny(written, "\u009b\u202e\x7f") || strings.Contains(written, "#[") ||
		strings.Contains(written, "vso[") {
		t.Errorf("the title is not escaped in %s", written)
	}
	results, err := ReadAll(strings.NewReader(written))
	if err != nil || len(results) != 2 || results[1].Scenario.Title != second.Scenario.Title {
		t.Fatalf("ReadAll returned %v, %v", results, err)
	}
	if _, err := Read(strings.NewReader(written)); err == nil {
		t.Error("Read accepted two results")
	}
}

func TestRounded(t *testing.T) {
	r := &Result{Strategies: []Strategy{{Changes: map[string]any{"steps": []any(nil)},
		Offered: 1.0 / 3, Errors: Errors{Kinds: map[string]float64{
			"TIMEOUT": 2.0 / 3}}}}}
	s := Rounded(r).Strategies[0]
	if s.Offered != 0.333333333 || s.Errors.Kinds["TIMEOUT"] != 0.666666667 || s.Nodes == nil ||
		s.Changes["steps"].([]any) == nil {
		t.Errorf("got %+v", s)
	}
	if r.Strategies[0].Offered != 1.0/3 || r.Strategies[0].Errors.Kinds["TIMEOUT"] != 2.0/3 {
		t.Error("the result itself was rounded")
	}
}
