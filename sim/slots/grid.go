package slots

import (
	"cmp"
	"encoding/binary"
	"math/bits"
	"slices"
	"strconv"
	"unicode/utf16"
)

// A grid describes how a data grid distributes keys. Each key belongs to a partition and each
// partition to a member. On that member, thread number partition%threads executes all of the
// partition's commands.
type grid struct {
	partitions int
	partition  func(key string) int
	assign     func(partitions, members int) []int // returns the member that owns each partition
}

var grids = map[Distribution]grid{
	Hazelcast: {271, hazelcastPartition, shuffledRoundRobin},
	Ignite:    {1024, ignitePartition, rendezvous},
}

// IsGrid reports whether d is the distribution of a data grid (Hazelcast or Ignite).
func (d Distribution) IsGrid() bool { return grids[d].partitions > 0 }

// shuffledRoundRobin shuffles the partitions and assigns them to members round-robin, like
// Hazelcast's PartitionStateGenerator.
func shuffledRoundRobin(partitions, members int) []int {
	order := make([]int, partitions)
	for p := range order {
		order[p] = p
	}
	slices.SortFunc(order, func(a, b int) int {
		return cmp.Compare(digest(strconv.Itoa(a)), digest(strconv.Itoa(b)))
	})
	owners := make([]int, partitions)
	for i, p := range order {
		owners[p] = i % members
	}
	return owners
}

// rendezvous assigns each partition to the member with the highest hash for it, like Ignite's
// RendezvousAffinityFunction. The result is less even than round-robin, but adding a member
// moves partitions only to that member.
func rendezvous(partitions, members int) []int {
	owners := make([]int, partitions)
	for p := range owners {
		highest := uint32(0)
		for m := range members {
			if hash := digest(strconv.Itoa(m) + "/" + strconv.Itoa(p)); hash > highest {
				owners[p], highest = m, hash
			}
		}
	}
	return owners
}

// hazelcastPartition returns the partition of key, based on the MurmurHash3 of its
// length-prefixed serialized form.
func hazelcastPartition(key string) int {
	data := binary.BigEndian.AppendUint32(nil, uint32(len(key)))
	hash := int64(int32(murmur3(append(data, key...), 0x01000193)))
	return int(max(hash, -hash) % 271)
}

// ignitePartition returns the partition of key, based on Java's String.hashCode.
func ignitePartition(key string) int {
	hash := uint32(0)
	for _, unit := range utf16.Encode([]rune(key)) {
		hash = 31*hash + uint32(unit)
	}
	return int((hash ^ hash>>16) % 1024)
}

// murmur3 computes the 32-bit variant of Austin Appleby's MurmurHash3.
func murmur3(data []byte, seed uint32) uint32 {
	mix := func(k uint32) uint32 { return bits.RotateLeft32(k*0xcc9e2d51, 15) * 0x1b873593 }
	h, length := seed, uint32(len(data))
	for ; len(data) >= 4; data = data[4:] {
		h = bits.RotateLeft32(h^mix(binary.LittleEndian.Uint32(data)), 13)*5 + 0xe6546b64
	}
	tail := uint32(0)
	for i, b := range data {
		tail |= uint32(b) << (8 * i)
	}
	h ^= mix(tail) ^ length
	h = (h ^ h>>16) * 0x85ebca6b
	h = (h ^ h>>13) * 0xc2b2ae35
	return h ^ h>>16
}
