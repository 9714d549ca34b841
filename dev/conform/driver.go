package main

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"hotslot/sim/resp"
	"hotslot/sim/slots"
)

const (
	nodeTimeout  = 2 * time.Second
	stepGap      = 8 * time.Second        // after each step
	insertDelay  = 500 * time.Millisecond // between an action and the writes that follow it
	replyTimeout = 6 * time.Second
	firstPort    = 22000
	noReply      = "-NOREPLY"
)

// keySlots are the slots that start with the keys "a" and "b".
var keySlots = []int{100, 8000, 16000}

// A backend is a real or a simulated cluster.
type backend interface {
	// send sends commands to a node on one new connection, and returns their replies as text. An error
	// reply starts with "-".
	send(node int, commands ...string) []string
	// perform performs an action that corresponds to a scenario event.
	perform(d *driver, a action) error
	sleep(time.Duration)
	address(node int) (host string, port int)
}

// A status is the state of a node's process.
type status int

const (
	running status = iota
	stopped
	dead
)

// A driver applies actions to a backend, in the same way for real and simulated nodes.
type driver struct {
	backend
	status   []status      // by node
	ids      []string      // by node
	cutOff   []int         // one side of the current partition
	replies  []string      // the first word of each reply to half and cmd
	inserted []int         // the slots of the keys that insert has tried to write
	acks     map[int][]int // by slot, the nodes that acknowledged that write
}

// newDriver writes the initial keys to a cluster that has just formed, and lets them replicate.
func newDriver(b backend, s schedule) *driver {
	d := &driver{backend: b, acks: map[int][]int{}}
	for n := range s.shards() {
		d.register(n)
	}
	for p := range s.replicas {
		for _, slot := range keySlots {
			d.send(p, "SET "+key(slot, "a")+" x", "SET "+key(slot, "b")+" x")
		}
	}
	d.sleep(2 * nodeTimeout)
	return d
}

// register adds the next node, which must be running.
func (d *driver) register(node int) {
	d.status = append(d.status, running)
	d.ids = append(d.ids, d.call(node, "CLUSTER MYID"))
}

// tags returns a hash tag for each slot.
var tags = sync.OnceValue(func() map[int]int {
	bySlot := map[int]int{}
	for tag := 0; len(bySlot) < slots.Count; tag++ {
		bySlot[int(slots.Of(fmt.Sprint(tag)))] = tag
	}
	return bySlot
})

func key(slot int, name string) string { return fmt.Sprintf("{%d}%s", tags()[slot], name) }

func isError(reply string) bool { return strings.HasPrefix(reply, "-") }

// nodes returns the nodes that have the given status.
func (d *driver) nodes(want status) (nodes []int) {
	for n, s := range d.status {
		if s == want {
			nodes = append(nodes, n)
		}
	}
	return nodes
}

// primaries returns the running nodes that consider themselves primaries.
func (d *driver) primaries() []int {
	return slices.DeleteFunc(d.nodes(running), func(n int) bool {
		return !strings.HasPrefix(d.call(n, "ROLE"), "[master")
	})
}

var nodeReference = regexp.MustCompile(`@\d+`)

// call sends one command to a node, if it is running. In the command, @3 stands for the ID of node 3.
func (d *driver) call(node int, format string, args ...any) string {
	if d.status[node] != running {
		return noReply
	}
	command := nodeReference.ReplaceAllStringFunc(fmt.Sprintf(format, args...), func(ref string) string {
		if n := numbers(ref[1:])[0]; n < len(d.ids) {
			return d.ids[n]
		}
		return ref
	})
	return d.send(node, command)[0]
}

// step performs the actions of one step, and waits for stepGap.
func (d *driver) step(actions []action) error {
	for _, a := range actions {
		if err := d.act(a); err != nil {
			return fmt.Errorf("%s: %w", a, err)
		}
	}
	d.sleep(stepGap)
	return nil
}

func (d *driver) act(a action) error {
	switch a.verb() {
	case "wait":
	case "half":
		d.recordReplies(d.migrate(a.number(1), a.number(2), a.number(3), a[4])...)
	case "cmd":
		d.recordReplies(d.call(a.number(1), "%s", a[2:]))
	case "write":
		d.send(a.number(2), slices.Repeat([]string{"SET " + key(a.number(1), "a") + " x"}, a.number(3))...)
	case "insert":
		d.insert()
	default:
		d.track(a)
		return d.perform(d, a)
	}
	return nil
}

// track records what an action does to the processes and the network.
func (d *driver) track(a action) {
	switch a.verb() {
	case "kill":
		d.status[a.number(1)] = dead
	case "stop":
		d.status[a.number(1)] = stopped
	case "start", "restart", "cont":
		d.status[a.number(1)] = running
	case "partition":
		d.cutOff = numbers(a[1])
	case "heal":
		d.cutOff = nil
	}
}

func (d *driver) recordReplies(replies ...string) {
	for _, reply := range replies {
		word, _, _ := strings.Cut(reply, " ")
		d.replies = append(d.replies, word)
	}
}

// migrate sends one command of a slot migration for each letter, up to the first error, and returns the replies.
// The letters are i for IMPORTING, m for MIGRATING, a and b to MIGRATE that key, and t and s for SETSLOT NODE on the
// target and the source.
func (d *driver) migrate(slot, source, target int, letters string) (replies []string) {
	for _, letter := range letters {
		var reply string
		switch letter {
		case 'i':
			reply = d.call(target, "CLUSTER SETSLOT %d IMPORTING @%d", slot, source)
		case 'm':
			reply = d.call(source, "CLUSTER SETSLOT %d MIGRATING @%d", slot, target)
		case 't':
			reply = d.call(target, "CLUSTER SETSLOT %d NODE @%d", slot, target)
		case 's':
			reply = d.call(source, "CLUSTER SETSLOT %d NODE @%d", slot, target)
		default:
			host, port := d.address(target)
			reply = d.call(source, "MIGRATE %s %d %s 0 1000", host, port, key(slot, string(letter)))
		}
		replies = append(replies, reply)
		if isError(reply) {
			break
		}
	}
	return replies
}

// insertSlots returns the slots for a schedule's nth insert: an unused one near each of keySlots.
func insertSlots(n int) (all []int) {
	for _, slot := range keySlots {
		all = append(all, slot+10+n)
	}
	return all
}

// insert offers a new key in each of the next insertSlots to every running node. It does so before a
// fault in the same step can have been detected, which is when acknowledged writes get lost.
func (d *driver) insert() {
	d.sleep(insertDelay)
	for _, slot := range insertSlots(len(d.inserted) / len(keySlots)) {
		d.inserted = append(d.inserted, slot)
		for _, n := range d.nodes(running) {
			if reply := d.call(n, "SET %s x", key(slot, "a")); reply == "OK" {
				d.acks[slot] = append(d.acks[slot], n)
			}
		}
	}
}

// replyText formats the reply of a real or a simulated node.
func replyText(reply any) string {
	switch reply := reply.(type) {
	case nil:
		return "nil"
	case error, resp.Error:
		return fmt.Sprintf("-%s", reply)
	case []byte:
		return string(reply)
	case []any:
		var items []string
		for _, item := range reply {
			items = append(items, replyText(item))
		}
		return fmt.Sprint(items)
	}
	return fmt.Sprint(reply)
}
