package cli

import (
	"context"
	"errors"
	"io"
	"runtime/debug"
	"strings"
	"syscall/js"

	"hotslot/internal/experiment"
	"hotslot/internal/scenario"
	"hotslot/reports"
	"hotslot/result"
)

// serve answers the web page that has loaded the command. It returns false if there is none: then the command
// runs as everywhere. The page has a function hotslotReady, which gets a function of three: the arguments, by what
// factor a preview may be smaller than the run, and what is called with the exit status, standard output and
// standard error.
func serve(m *Main) bool {
	ready := js.Global().Get("hotslotReady")
	if ready.Type() != js.TypeFunction {
		return false
	}
	m.Catch, m.Simulate, m.Content = nil, experiment.Repeatedly(), reports.Content
	debug.SetGCPercent(100) // somebody waits
	ready.Invoke(js.FuncOf(func(_ js.Value, given []js.Value) any {
		words, smaller, answer := make([]string, given[0].Length()), given[1].Float(), given[2]
		for i := range words {
			words[i] = given[0].Index(i).String()
		}
		go func() { // or reading a file would wait for the page, and that for this function
			var out, notes strings.Builder
			call := *m
			call.Stdout, call.Stderr = &out, &notes
			if smaller > 1 {
				call.Simulate = preview{m, smaller}.simulate
			}
			status := call.Run(context.Background(), words)
			answer.Invoke(status, out.String(), notes.String())
		}()
		return nil
	}))
	select {}
}

// A preview simulates runs that are some times smaller.
type preview struct {
	*Main
	smaller float64
}

func (p preview) simulate(ctx context.Context, s *scenario.Scenario, o experiment.Options) (*result.Result, error) {
	slower := experiment.Preview(s, p.smaller)
	r, err := p.Simulate(ctx, s, o)
	if r != nil {
		r.SlowMotion = slower
	}
	return r, err
}

// findEngine finds none: a page has it already.
func findEngine(io.Writer) (*reports.Engine, error) {
	return nil, errors.New("the simulator in a page makes none for others")
}

func buildEngine(string) error { return errors.ErrUnsupported }
