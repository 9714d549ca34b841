package reports

import (
	"encoding/json"
	"io"
	"reflect"
	"slices"
	"strings"

	"hotslot/internal/text"
	"hotslot/reports/doc"
	"hotslot/result"
)

// Stories returns the stories in a playback: up to the given number of slowest
// operations, examples of redirected or rejected operations, and the failover if there
// was one.
func Stories(r *result.Playback, slowest int) (all []Story) {
	for i := range r.Operations {
		o := &r.Operations[i]
		if failedExample := o.Example && o.Hops[0].Reply != "OK"; i >= slowest && !failedExample {
			continue
		}
		story := OperationStory(o) // an example may duplicate one of the slowest operations
		if !slices.ContainsFunc(all, func(s Story) bool { return reflect.DeepEqual(s, story) }) {
			all = append(all, story)
		}
	}
	if f := FailoverStory(r); len(f.Steps) > 0 {
		all = append(all, f)
	}
	return all
}

// Trace returns a report with a table of steps for each story.
func Trace(stories []Story) *doc.Document {
	d := new(doc.Document)
	for _, s := range stories {
		table := text.Table{Headers: []string{"ELAPSED", "EVENT"}, KeepColumns: 2}
		for _, step := range s.Steps {
			table.Add(step.elapsed(), strings.TrimSpace(step.Title+" "+step.Text))
		}
		d.Add(doc.Block{Heading: s.Name, Table: table})
	}
	return d
}

// TraceJSON writes stories as one line of JSON that is safe to print.
func TraceJSON(w io.Writer, stories []Story) error {
	data, err := json.Marshal(stories)
	if err == nil {
		_, err = w.Write(append(result.EscapeJSON(data), '\n'))
	}
	return err
}
