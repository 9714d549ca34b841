package experiment

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"sync/atomic"

	"hotslot/workloads"
)

// A Cache keeps the outcomes of runs in a folder, each in a file of its own. A run is taken from there if all that it
// depends on is the same: the program, every setting with its default, the content of recordings, and the seed. Another
// title, comment or limit of a threshold needs no new run, and of changed strategies only they are run.
//
// Several processes may use a folder at the same time: files appear as a whole. One that is broken counts as missing.
type Cache struct {
	Folder  string
	Program string       // a hash of its content, since a build need not have a version
	Found   atomic.Int64 // runs that the cache had
}

// path returns the file of a run.
func (c *Cache) path(p *plan, seed uint64, first bool, record *Focus) string {
	sum := sha256.New()
	fmt.Fprintln(sum, c.Program, seed, first)
	write(sum, reflect.ValueOf(record))
	write(sum, reflect.ValueOf(p.strategy.Settings))
	write(sum, reflect.ValueOf(p.wanted))
	return filepath.Join(c.Folder, hex.EncodeToString(sum.Sum(nil)[:16])+".json")
}

// write writes a value with all that it refers to. Of a recording it is the hash of the file.
func write(w io.Writer, v reflect.Value) {
	fmt.Fprint(w, v.Kind(), " ")
	switch v.Kind() {
	case reflect.Pointer, reflect.Interface:
		if v.IsNil() {
			return
		}
		if v.Type() == reflect.TypeOf(workloads.Spec{}.Recording) {
			v = v.Elem().FieldByName("Hash")
		} else {
			v = v.Elem()
		}
		write(w, v)
	case reflect.Func: // its address differs from process to process
	case reflect.Struct:
		for i := range v.NumField() {
			write(w, v.Field(i))
		}
	case reflect.Slice, reflect.Array:
		fmt.Fprint(w, v.Len(), " ")
		for i := range v.Len() {
			write(w, v.Index(i))
		}
	case reflect.Map:
		keys := v.MapKeys()
		slices.SortStableFunc(keys, func(a, b reflect.Value) int { return cmp.Compare(fmt.Sprint(a), fmt.Sprint(b)) })
		for _, key := range keys {
			write(w, key)
			write(w, v.MapIndex(key))
		}
	default:
		fmt.Fprintf(w, "%q ", fmt.Sprint(v))
	}
}

// load returns the outcome in a file; nil if there is none, or if its content is not what its first line says.
func (c *Cache) load(path string) *sample {
	text, err := os.ReadFile(path)
	sum, body, _ := strings.Cut(string(text), "\n")
	var r PartRun
	if err != nil || sum != hashOf(body) || json.Unmarshal([]byte(body), &r) != nil {
		return nil
	}
	c.Found.Add(1)
	return r.sample()
}

// save keeps an outcome. If it cannot, the run is made again the next time.
func (c *Cache) save(path string, s *sample) {
	body, err := json.Marshal(s.plain())
	if err != nil {
		return
	}
	file, err := os.CreateTemp(c.Folder, ".new-*")
	if err != nil {
		return
	}
	defer os.Remove(file.Name()) // unless it has got its name
	_, err = file.WriteString(hashOf(string(body)) + "\n" + string(body))
	err = errors.Join(err, file.Chmod(0o644)) // others share the folder
	if closed := file.Close(); err == nil && closed == nil {
		_ = os.Rename(file.Name(), path)
	}
}

func hashOf(text string) string {
	sum := sha256.Sum256([]byte(text))
	return hex.EncodeToString(sum[:])
}
