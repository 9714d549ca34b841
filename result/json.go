package result

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strings"
	"unicode/utf8"
)

// Write writes one result as a JSON object, or several as an array. Numbers are
// rounded as by [Rounded], and unknown values are written as null.
func Write(w io.Writer, results ...*Result) error {
	rounded := make([]*Result, len(results))
	for i, r := range results {
		rounded[i] = Rounded(r)
		rounded[i].Schema = Schema
		rounded[i].fillLegacyKeys()
	}
	if len(rounded) == 1 {
		return Encode(w, rounded[0])
	}
	return Encode(w, rounded)
}

// Encode writes v as indented JSON, escaped as by [EscapeJSON]. It does not round
// numbers; pass v through [Rounded] first.
func Encode(w io.Writer, v any) error {
	var b bytes.Buffer
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	e.SetIndent("", "  ")
	if err := e.Encode(v); err != nil {
		return err
	}
	_, err := w.Write(EscapeJSON(b.Bytes()))
	return err
}

// unsafeInJSON matches what encoding/json leaves unescaped but is not safe to
// print: DEL, C1 controls, bidirectional controls, and the bracket that opens a
// CI logging command such as "##[error]".
var unsafeInJSON = regexp.MustCompile(
	`[\x{7f}-\x{9f}\x{61c}\x{200e}\x{200f}\x{202a}-\x{202e}\x{2066}-\x{2069}]|(?i:##(vso|teamcity)?)\[`)

// EscapeJSON makes the output of encoding/json safe to print to a terminal or a
// CI log. It only adds \u escapes inside strings, so the value is unchanged.
func EscapeJSON(data []byte) []byte {
	escaped := make([]byte, 0, len(data))
	for line := range bytes.Lines(data) {
		// Nearly all lines are plain ASCII, and skipping the regexp for them is seven times as fast.
		if bytes.ContainsFunc(line, func(r rune) bool { return r >= 0x7f || r == '#' }) {
			line = unsafeInJSON.ReplaceAllFunc(line, func(match []byte) []byte {
				r, size := utf8.DecodeLastRune(match)
				return fmt.Appendf(nil, `%s\u%04x`, match[:len(match)-size], r)
			})
		}
		escaped = append(escaped, line...)
	}
	return escaped
}

// Read is like [ReadAll], but returns an error unless there is exactly one result.
func Read(r io.Reader) (*Result, error) {
	results, err := ReadAll(r)
	if err != nil {
		return nil, err
	}
	if len(results) != 1 {
		return nil, fmt.Errorf("found %d results, expected one", len(results))
	}
	return results[0], nil
}

// ReadAll reads the output of [Write]: one result, or an array of at least one. It reads
// the results of earlier versions, but not those to which a later version has added keys.
//
// It returns an error if the input has another schema, has unknown keys, is
// followed by more data, or fails [Result.Validate]. It cannot detect an edit that
// leaves the result consistent.
func ReadAll(r io.Reader) ([]*Result, error) {
	d := json.NewDecoder(r)
	var value json.RawMessage
	if err := d.Decode(&value); err == io.EOF {
		return nil, errors.New("not a result: the input is empty")
	} else if err != nil {
		return nil, fmt.Errorf("not a result: %w", err)
	}
	if _, err := d.Token(); err != io.EOF {
		return nil, errors.New("damaged result: more data follows the first JSON value")
	}
	values := []json.RawMessage{value}
	if value[0] == '[' {
		values = nil
		if err := json.Unmarshal(value, &values); err != nil || len(values) == 0 {
			return nil, errors.New("not a result: the array is empty")
		}
	}
	results := make([]*Result, len(values))
	for i, v := range values {
		var err error
		if results[i], err = decode(v); err != nil {
			if len(values) > 1 {
				err = fmt.Errorf("result %d of %d: %w", i+1, len(values), err)
			}
			return nil, err
		}
	}
	return results, nil
}

func decode(data []byte) (*Result, error) {
	var header struct{ Schema string }
	if json.Unmarshal(data, &header) != nil || header.Schema != Schema {
		return nil, fmt.Errorf("not a result: the schema is %q, not %s", header.Schema, Schema)
	}
	r := new(Result)
	err := unmarshalStrict(data, r)
	if typeErr, ok := errors.AsType[*json.UnmarshalTypeError](err); ok {
		return nil, fmt.Errorf("damaged result: %s: unexpected %s", typeErr.Field, typeErr.Value)
	}
	if err != nil {
		return nil, fmt.Errorf("damaged result, or one that needs a newer version of hotslot: %s",
			strings.TrimPrefix(err.Error(), "json: "))
	}
	// Write never omits this list, and a result without it would appear to pass all
	// assertions.
	if r.Assertions == nil {
		return nil, errors.New("damaged result: assertions is missing")
	}
	r.convertLegacyKeys()
	if err := r.Validate(); err != nil {
		return nil, fmt.Errorf("damaged result: %w", err)
	}
	return r, nil
}

func unmarshalStrict(data []byte, v any) error {
	d := json.NewDecoder(bytes.NewReader(data))
	d.UseNumber() // keep large integers in Strategy.Changes exact
	d.DisallowUnknownFields()
	return d.Decode(v)
}
