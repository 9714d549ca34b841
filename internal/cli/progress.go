package cli

import (
	"fmt"
	"io"
	"log"
	"sync"
	"time"

	"github.com/schollz/progressbar/v3"

	"hotslot/internal/run/experiment"
	"hotslot/internal/run/lab"
	"hotslot/internal/text"
)

// A progress draws a progress bar with the elapsed and remaining time.
//
// Searches such as capacity and advise cannot know in advance how many runs they
// need. They work in rounds, and each round gets a new bar.
type progress struct {
	terminal io.Writer // nil if the bar is disabled
	title    string
	bar      *progressbar.ProgressBar // nil until the first update
	round    int
	done     int
	width    int // columns of the longest line that the bar has drawn
}

// newProgress returns a progress bar on standard error. It draws nothing if quiet
// is set or standard error is not a terminal.
func (m *Main) newProgress(title string, quiet bool) *progress {
	p := &progress{title: text.Key(title)}
	if m.StderrIsTerminal && !quiet {
		p.terminal = m.terminal
	}
	return p
}

// labOptions returns the options of a lab whose runs fit in memory, with a progress bar for each batch.
// Repeated batches are numbered as rounds.
func (m *Main) labOptions(title string, quiet bool, o experiment.Options) lab.Options {
	o.Progress = m.newProgress(title, quiet).update
	return lab.Options{
		Options:  o,
		Simulate: m.Simulate,
		MaxJobs:  m.maxJobs(title, quiet, o.Jobs),
	}
}

// showWait shows a progress bar that counts the seconds while waiting for d.
// The returned function erases it.
func (m *Main) showWait(title string, d time.Duration) (done func()) {
	p, seconds := m.newProgress(title, false), int(d/time.Second)
	p.update(0, seconds)
	stop := make(chan struct{})
	var wg sync.WaitGroup
	wg.Go(func() {
		defer p.clear()
		tick := time.Tick(time.Second)
		for elapsed := 1; ; elapsed++ {
			select {
			case <-tick:
				p.update(elapsed, seconds)
			case <-stop:
				return
			}
		}
	})
	return func() {
		close(stop)
		wg.Wait()
	}
}

// update shows that done of total steps have finished. If done is not greater
// than in the previous call, a new round has started. A total of 0 erases the bar.
func (p *progress) update(done, total int) {
	if total == 0 {
		p.clear()
	}
	if p.terminal == nil || total == 0 {
		return
	}
	if p.bar == nil || done <= p.done {
		p.clear()
		title := p.title
		p.round++
		if p.round > 1 {
			title = fmt.Sprintf("%s, round %d", title, p.round)
		}
		p.bar = progressbar.NewOptions(total,
			progressbar.OptionSetWriter(p.terminal),
			progressbar.OptionSetDescription(title),
			progressbar.OptionSetWidth(20),
			progressbar.OptionShowCount(),
			progressbar.OptionSetPredictTime(true),
			progressbar.OptionSetRenderBlankState(true))
	}
	p.done = done
	if total != p.bar.GetMax() { // the total grows when --seeds auto adds more seeds
		p.bar.ChangeMax(total)
	}
	if done < total { // never complete the bar, because it cannot be resumed if the total grows
		p.bar.Set(done)
	}
	p.width = max(p.width, text.Width(p.bar.String()))
}

// clear erases the bar so that a message can take its line.
func (p *progress) clear() {
	if p.bar != nil {
		fmt.Fprintf(p.terminal, "\r%*s\r", p.width, "") // On Windows, p.bar.Clear only moves the cursor.
		p.bar, p.width = nil, 0
	}
}

// logLongRuns returns a function for [experiment.Options.OnAdvance] that logs the time left of the runs that take long.
func logLongRuns(to *log.Logger) func(string, float64, time.Duration) {
	const long, interval = 5 * time.Second, 15 * time.Second
	var mu sync.Mutex
	var last time.Time
	return func(strategy string, share float64, elapsed time.Duration) {
		left := time.Duration(float64(elapsed) * (1 - share) / share)
		mu.Lock()
		defer mu.Unlock()
		if elapsed >= long && left >= long && time.Since(last) >= interval {
			last = time.Now()
			to.Printf("  simulating %s: %.0f%% done, about %v left", strategy, 100*share, left.Round(long))
		}
	}
}
