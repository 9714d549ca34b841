package result

import (
	"encoding/json"
	"errors"
	"math"
	"reflect"
	"strconv"
)

// A Mean is a mean over N seeds with its 95% confidence interval, Low to High.
// With one seed, Low and High equal Mean. An unknown mean is NaN.
type Mean struct {
	Mean, Low, High float64
	N               int
}

// One returns the Mean of a single value. It is unknown if v is not finite.
func One(v float64) Mean {
	if !finite(v) {
		return Mean{Mean: math.NaN(), Low: math.NaN(), High: math.NaN()}
	}
	return Mean{Mean: v, Low: v, High: v, N: 1}
}

type jsonMean struct {
	Mean Number   `json:"mean"`
	CI95 []Number `json:"ci95"`
	N    int      `json:"n"`
}

// MarshalJSON encodes m as an object with the keys "mean", "ci95" and "n".
func (m Mean) MarshalJSON() ([]byte, error) {
	return json.Marshal(jsonMean{Number(m.Mean), []Number{Number(m.Low), Number(m.High)}, m.N})
}

// UnmarshalJSON decodes the output of [Mean.MarshalJSON].
func (m *Mean) UnmarshalJSON(data []byte) error {
	var j jsonMean
	if err := unmarshalStrict(data, &j); err != nil {
		return err
	}
	if len(j.CI95) != 2 {
		return errors.New("ci95 must have two values")
	}
	*m = Mean{float64(j.Mean), float64(j.CI95[0]), float64(j.CI95[1]), j.N}
	return nil
}

// A Number is a value that may be unknown. An unknown Number is NaN or infinite
// in Go, and null in JSON.
type Number float64

// MarshalJSON encodes n, writing null if it is unknown.
func (n Number) MarshalJSON() ([]byte, error) {
	if !finite(float64(n)) {
		return []byte("null"), nil
	}
	return json.Marshal(float64(n))
}

// UnmarshalJSON decodes a number, or null as NaN.
func (n *Number) UnmarshalJSON(data []byte) error {
	v := math.NaN()
	err := json.Unmarshal(data, &v) // null leaves v unchanged
	*n = Number(v)
	return err
}

func finite(v float64) bool { return !math.IsNaN(v) && !math.IsInf(v, 0) }

// significantDigits is the precision of reported numbers. The last bits of a
// statistic can differ between architectures, because some fuse multiplication
// and addition. Nine digits hide that and still exceed the model's accuracy.
const significantDigits = 9

// Rounded returns a deep copy of r in which floating-point numbers have nine
// significant digits and nil slices and maps are empty. Reports are rendered from
// this copy so that they are identical on every architecture. Fields that are not
// part of the JSON are neither rounded nor deeply copied.
func Rounded[T any](r *T) *T {
	copied := *r
	round(reflect.ValueOf(&copied).Elem())
	return &copied
}

// round rounds the numbers in v in place. It first copies anything that v refers to.
func round(v reflect.Value) {
	switch v.Kind() {
	case reflect.Float64:
		if f := v.Float(); finite(f) && (f != math.Trunc(f) || math.Abs(f) >= 1e9) {
			short, _ := strconv.ParseFloat(strconv.FormatFloat(f, 'g', significantDigits, 64), 64)
			v.SetFloat(short)
		}
	case reflect.Interface: // a value in Strategy.Changes
		if !v.IsNil() {
			v.Set(roundedCopy(v.Elem()))
		}
	case reflect.Struct:
		for i := range v.NumField() {
			if v.Type().Field(i).Tag.Get("json") != "-" {
				round(v.Field(i))
			}
		}
	case reflect.Pointer:
		if !v.IsNil() {
			v.Set(roundedCopy(v.Elem()).Addr())
		}
	case reflect.Slice:
		all := reflect.MakeSlice(v.Type(), v.Len(), v.Len())
		reflect.Copy(all, v)
		v.Set(all)
		fallthrough
	case reflect.Array:
		if kind := v.Type().Elem().Kind(); kind < reflect.Float32 || kind == reflect.String { // nothing to round
			return
		}
		for i := range v.Len() {
			round(v.Index(i))
		}
	case reflect.Map:
		all := reflect.MakeMapWithSize(v.Type(), v.Len())
		for entries := v.MapRange(); entries.Next(); {
			all.SetMapIndex(entries.Key(), roundedCopy(entries.Value()))
		}
		v.Set(all)
	}
}

func roundedCopy(v reflect.Value) reflect.Value {
	to := reflect.New(v.Type()).Elem()
	to.Set(v)
	round(to)
	return to
}
