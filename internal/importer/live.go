package importer

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/url"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"time"
)

// A Watch is how a live cluster is looked at. It only reads, by redis-cli or valkey-cli, which also know TLS.
type Watch struct {
	For     time.Duration        // between two INFOs
	Monitor time.Duration        // how long MONITOR runs at each primary; 0: it does not
	Say     func(command string) // is told each command before it is sent
	tool    string               // redis-cli or valkey-cli
	secret  []string             // environment with the password
	options []string             // --tls, --user
	given   map[string]string    // by address in CLUSTER NODES: the one to reach it by
}

// IsLive reports whether a source is a running server and no file.
func IsLive(source string) bool {
	return strings.HasPrefix(source, "redis://") || strings.HasPrefix(source, "rediss://")
}

// WithoutPassword returns a source as it may be shown.
func WithoutPassword(source string) string {
	scheme, rest, is := strings.Cut(source, "://")
	if at := strings.LastIndexByte(rest, '@'); is && IsLive(source) && at >= 0 {
		return scheme + "://" + rest[at+1:]
	}
	return source
}

// ReadLive asks a running cluster: one node for the others, and each of them for what it does.
func (e *Evidence) ReadLive(ctx context.Context, source string, w Watch) error {
	address, err := w.open(source)
	if err != nil {
		return err
	}
	if w.secret != nil || os.Getenv("REDISCLI_AUTH")+os.Getenv("VALKEYCLI_AUTH") != "" {
		w.Say("each node> AUTH, before each command")
	}
	if err := w.ask(ctx, e, address, "CLUSTER", "NODES"); err != nil {
		return err
	}
	w.given = map[string]string{}
	if n := e.byID(e.myself[address]); n != nil { // which may call itself by an address that only other nodes can reach
		w.given[n.Address()] = address
	}
	var all []string
	for _, n := range e.Nodes {
		if !n.Failed {
			all = append(all, n.Address())
		}
	}
	if len(all) == 0 { // no cluster, but one server
		all = []string{address}
	}
	// Servers before Redis 7.0 take one pattern, and none of these fits a password.
	for _, pattern := range []string{"cluster-*", "max*", "io-threads*", "repl-*", "min-replicas-*", "append*", "busy-*"} {
		if _, err := w.each(ctx, e, []string{address}, "CONFIG", "GET", pattern); err != nil {
			return err
		} else if e.lastError != "" { // managed services have no CONFIG
			break
		}
	}
	if err := w.ask(ctx, e, address, "CLIENT", "LIST"); err != nil {
		return err
	}
	told := len(all)
	if all, err = w.each(ctx, e, all, "INFO", "ALL"); err != nil {
		return err
	}
	if len(all) < told && e.lastError == "" {
		e.note("%d of %d nodes cannot be reached from here by the addresses in CLUSTER NODES. Run this where the application runs", told-len(all), told)
	}
	primaries := slices.DeleteFunc(slices.Clone(all), func(node string) bool {
		return slices.ContainsFunc(e.Nodes, func(n *Node) bool { return n.Replica && n.Address() == node })
	})
	if err := w.watch(ctx, e, all, primaries); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	if err := w.run(ctx, e, address, "PING, for a second", "--latency"); err != nil {
		e.note("%v", err)
	}
	return nil
}

// watch finds out what happens at the nodes for a while, with what their version has for it.
func (w *Watch) watch(ctx context.Context, e *Evidence, all, primaries []string) (err error) {
	for _, node := range primaries {
		if w.Monitor > 0 {
			if err := w.monitor(ctx, e, node); err != nil {
				if e.note("%v", err); ctx.Err() != nil {
					return ctx.Err()
				}
			}
		}
	}
	if w.Monitor > 0 { // which takes time of the nodes: the two INFOs must not have it between them
		if all, err = w.each(ctx, e, all, "INFO", "ALL"); err != nil {
			return err
		}
	}
	var tracking, sampling, counting []string
	seconds := strconv.Itoa(int(w.For.Seconds()) + 1)
	for _, node := range primaries {
		if e.since(node, "8.2", "8.0") {
			counting = append(counting, node)
		}
		if e.since(node, "", "9.2") {
			sampling = append(sampling, node)
		}
		if e.since(node, "8.6", "") {
			tracking = append(tracking, node)
		}
	}
	// A node refuses this while somebody else tracks its keys, whose results must stay.
	if tracking, err = w.each(ctx, e, tracking, "HOTKEYS", "START", "METRICS", "1", "CPU", "DURATION", seconds); err != nil {
		return err
	}
	select {
	case <-time.After(w.For):
	case <-ctx.Done():
		return ctx.Err()
	}
	for _, last := range []struct {
		nodes   []string
		command []string
	}{{all, []string{"INFO", "ALL"}}, {counting, []string{"CLUSTER", "SLOT-STATS", "ORDERBY", "CPU-USEC", "LIMIT", "100"}},
		{append(sampling, tracking...), []string{"HOTKEYS", "GET"}},
		{tracking, []string{"HOTKEYS", "STOP"}}, {tracking, []string{"HOTKEYS", "RESET"}}} {
		if _, err := w.each(ctx, e, last.nodes, last.command...); err != nil {
			return err
		}
	}
	return nil
}

// since reports whether a node has a version of Redis or Valkey, or a newer one; "": no version has it.
func (e *Evidence) since(node, redis, valkey string) bool {
	for _, i := range e.infos {
		if i.server.file != node {
			continue
		}
		if is := i.server.Words["valkey_version"]; is != "" {
			return valkey != "" && !newer(valkey, is)
		}
		is := i.server.Words["redis_version"]
		return is != "" && redis != "" && !newer(redis, is)
	}
	return false
}

// open finds redis-cli and reads a URL such as redis://user:password@host:port.
func (w *Watch) open(source string) (address string, err error) {
	u, err := url.Parse(source)
	if err != nil || u.Hostname() == "" {
		return "", fmt.Errorf("%s is not a server. Write one such as redis://10.0.0.7:6379", WithoutPassword(source))
	}
	for _, tool := range []string{"redis-cli", "valkey-cli"} {
		if path, err := exec.LookPath(tool); err == nil && w.tool == "" {
			w.tool = path
		}
	}
	if w.tool == "" {
		return "", errors.New("neither redis-cli nor valkey-cli is installed here. Install one, or save their output where they are")
	}
	if u.Scheme == "rediss" {
		w.options = append(w.options, "--tls")
	}
	for _, option := range []string{"cacert", "cert", "key", "sni"} { // files of certificates, as redis-cli calls them
		if value := u.Query().Get(option); value != "" {
			w.options = append(w.options, "--"+option, value)
		}
	}
	if password, is := u.User.Password(); is {
		w.secret = []string{"REDISCLI_AUTH=" + password, "VALKEYCLI_AUTH=" + password}
	}
	if name := u.User.Username(); name != "" {
		w.options = append(w.options, "--user", name)
	}
	return u.Hostname() + ":" + cmp.Or(u.Port(), "6379"), nil
}

// patience is how long a node may take to answer.
const patience = 5 * time.Second

// ask sends a command to a node and reads the answer.
func (w *Watch) ask(ctx context.Context, e *Evidence, node string, command ...string) error {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	return w.run(ctx, e, node, strings.Join(command, " "), command...)
}

// each asks nodes, and returns those that answer without an error. Others are noted.
func (w *Watch) each(ctx context.Context, e *Evidence, nodes []string, command ...string) (live []string, err error) {
	for _, node := range nodes {
		switch err := w.ask(ctx, e, node, command...); {
		case ctx.Err() != nil:
			return nil, ctx.Err()
		case err != nil:
			e.note("%v", err)
		case e.lastError == "":
			live = append(live, node)
		case e.lastError != "NOPERM": // which has its note
			e.note("%s refuses %s. The import goes on without it", node, strings.Join(command[:2], " "))
		}
	}
	return live, nil
}

// monitor runs MONITOR at a node for a while.
func (w *Watch) monitor(ctx context.Context, e *Evidence, node string) error {
	watching, cancel := context.WithTimeout(ctx, w.Monitor)
	defer cancel()
	if err := w.run(watching, e, node, fmt.Sprintf("MONITOR for %v", w.Monitor), "MONITOR"); watching.Err() == nil {
		return err
	}
	return ctx.Err()
}

// run tells a command, runs redis-cli against a node, and reads what it prints as if that had been saved below a
// prompt.
func (w *Watch) run(ctx context.Context, e *Evidence, node, told string, args ...string) error {
	w.Say(node + "> " + told)
	at := cmp.Or(w.given[node], node)
	colon := strings.LastIndexByte(at, ':')
	args = slices.Concat([]string{"-h", strings.Trim(at[:colon], "[]"), "-p", at[colon+1:], "--no-auth-warning"}, w.options, args)
	c := exec.CommandContext(ctx, w.tool, args...)
	c.Env = append(os.Environ(), w.secret...)
	var errs bytes.Buffer
	c.Stderr = &errs
	out, err := c.StdoutPipe()
	if err != nil {
		return err
	}
	if err := c.Start(); err != nil {
		return err
	}
	e.lastError = ""
	reading := e.ReadFrom(node, io.MultiReader(strings.NewReader(node+"> \n"), out))
	if reading != nil {
		io.Copy(io.Discard, out) // so that redis-cli can end
	}
	err = c.Wait()
	switch text, _, _ := strings.Cut(strings.TrimSpace(errs.String()), "\n"); {
	case e.lastError == "NOAUTH":
		return fmt.Errorf("%s: the server wants another password. Set REDISCLI_AUTH, or write it into the URL", node)
	case err != nil && strings.Contains(text, "reset by peer") && !slices.Contains(w.options, "--tls"):
		return fmt.Errorf("%s: %s. If the server wants TLS, write rediss://", node, text)
	case err != nil && strings.Contains(text, "certificate"):
		return fmt.Errorf("%s: %s. Name the authority's certificate: rediss://%[1]s?cacert=FILE", node, text)
	case err != nil && ctx.Err() == context.DeadlineExceeded:
		return fmt.Errorf("%s: no answer within %v", node, patience)
	case err != nil && text != "":
		return fmt.Errorf("%s: %s", node, text)
	}
	return errors.Join(reading, err)
}
