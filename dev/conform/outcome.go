package main

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"
)

// An outcome is the final state of a cluster. It maps a question to the answers of the running nodes, as in
// "state": "0,3 fail; 1,2,4,5 ok". Within an answer, n3 stands for the ID or address of node 3.
type outcome map[string]string

// The final state is observed several times, to see whether it has settled.
const (
	settleTime     = 6 * time.Second // in addition to the last stepGap
	observations   = 7
	observationGap = 650 * time.Millisecond
)

// differences returns the questions to which o and other have different answers, in order.
func (o outcome) differences(other outcome) []string {
	all := maps.Clone(o)
	maps.Copy(all, other)
	return slices.DeleteFunc(slices.Sorted(maps.Keys(all)), func(q string) bool { return o[q] == other[q] })
}

// finish waits for the cluster to settle. It returns the last observation, and whether all were the same.
func (d *driver) finish() (last outcome, settled bool) {
	d.sleep(settleTime)
	last, settled = d.observe(), true
	for range observations - 1 {
		d.sleep(observationGap)
		next := d.observe()
		settled = settled && maps.Equal(last, next)
		last = next
	}
	return last, settled
}

// observe questions every running node.
func (d *driver) observe() outcome {
	var pairs []string
	for n, id := range d.ids {
		host, port := d.address(n)
		pairs = append(pairs, id, fmt.Sprint("n", n), fmt.Sprint(host, ":", port), fmt.Sprint("n", n))
	}
	names := strings.NewReplacer(pairs...)

	nodes := map[string]map[string][]int{} // by question and answer
	for _, n := range d.nodes(running) {
		for question, answer := range d.ask(n, names) {
			if nodes[question] == nil {
				nodes[question] = map[string][]int{}
			}
			nodes[question][answer] = append(nodes[question][answer], n)
		}
	}
	o := outcome{"replies": strings.Join(d.replies, " ")}
	for question, byAnswer := range nodes {
		delete(byAnswer, "")
		var groups []string
		for answer, group := range byAnswer {
			groups = append(groups, commas(group)+" "+answer)
		}
		slices.Sort(groups)
		o[question] = strings.Join(groups, "; ")
	}
	for slot, acks := range d.acks {
		o[fmt.Sprint("acknowledged ", slot)] = commas(acks)
	}
	maps.DeleteFunc(o, func(_, answers string) bool { return answers == "" })
	return o
}

// A probe is a command whose reply is part of the answer to a question. Without a question, the reply is ignored.
type probe struct{ question, command string }

// probes returns the commands that show where keys are, and how a node routes requests for them.
func (d *driver) probes() (all []probe) {
	for _, slot := range slices.Concat(keySlots, d.inserted) {
		all = append(all, probe{fmt.Sprint("keys ", slot), fmt.Sprint("CLUSTER COUNTKEYSINSLOT ", slot)})
	}
	for _, slot := range keySlots {
		a, b := key(slot, "a"), key(slot, "b")
		all = append(all,
			probe{"", "READWRITE"},
			probe{fmt.Sprint("get ", slot), "GET " + a},
			probe{fmt.Sprint("get ", slot), "GET " + b},
			probe{"", "READONLY"},
			probe{fmt.Sprint("readonly ", slot), "GET " + a},
			probe{fmt.Sprint("readonly ", slot), "MGET " + a + " " + b},
			probe{"", "ASKING"},
			probe{fmt.Sprint("readonly ", slot), "MGET " + a + " " + b})
	}
	return all
}

var (
	clusterState = regexp.MustCompile(`cluster_state:(\w+)`)
	linkStatus   = regexp.MustCompile(`master_link_status:(\w+)`)
)

// ask returns one node's answers, by question.
func (d *driver) ask(node int, names *strings.Replacer) map[string]string {
	commands := []string{"CLUSTER NODES", "CLUSTER INFO", "INFO replication"}
	probes := d.probes()
	for _, p := range probes {
		commands = append(commands, p.command)
	}
	replies := d.send(node, commands...)
	state := clusterState.FindStringSubmatch(replies[1])
	if state == nil {
		return map[string]string{"state": replies[1]}
	}
	answers := parseNodes(names.Replace(replies[0]))
	answers["state"] = state[1]
	if link := linkStatus.FindStringSubmatch(replies[2]); link != nil {
		answers["link"] = link[1]
	}
	parts := map[string][]string{}
	for i, p := range probes {
		if reply := replies[3+i]; p.question != "" && reply != "0" {
			parts[p.question] = append(parts[p.question], names.Replace(reply))
		}
	}
	for question, list := range parts {
		if len(slices.Compact(slices.Clone(list))) == 1 {
			list = list[:1]
		}
		answers[question] = strings.Join(list, ", ")
	}
	return answers
}

// parseNodes extracts from CLUSTER NODES each node's role, slots and failure flags, the open slots, and the order of
// the configEpochs of the nodes that have slots. The epochs themselves depend on how often an election was retried.
func parseNodes(table string) map[string]string {
	answers := map[string]string{}
	byEpoch := map[int][]string{}
	var open []string
	for line := range strings.Lines(table) {
		fields := strings.Fields(line)
		name, flags := fields[0], strings.Split(fields[2], ",")
		if slices.Contains(flags, "handshake") {
			continue
		}
		words := []string{"replica of " + fields[3]}
		if slices.Contains(flags, "master") {
			words[0] = "primary"
		}
		for _, slot := range fields[8:] {
			if strings.HasPrefix(slot, "[") {
				open = append(open, slot)
			} else {
				words = append(words, slot)
			}
		}
		if epoch := numbers(fields[6])[0]; len(words) > 1 {
			byEpoch[epoch] = append(byEpoch[epoch], name)
		}
		for _, flag := range flags {
			if strings.Contains(flag, "fail") {
				words = append(words, flag)
			}
		}
		answers[name] = strings.Join(words, " ")
	}
	var order []string
	for _, epoch := range slices.Sorted(maps.Keys(byEpoch)) {
		slices.Sort(byEpoch[epoch])
		order = append(order, strings.Join(byEpoch[epoch], "="))
	}
	slices.Sort(open)
	answers["epochs"] = strings.Join(order, "<")
	answers["open"] = strings.Join(open, " ")
	return answers
}
