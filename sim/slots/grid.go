package slots

import (
	"cmp"
	"encoding/binary"
	"math/bits"
	"slices"
	"strconv"
	"unicode/utf16"
)

// A grid is how a data grid divides keys: each is in a partition, each partition on a member, where thread partition
// mod threads executes all commands for it.
type grid struct {
	partitions int
	partition  func(key string) int
	assign     func(partitions, members int) []int // the member of each partition
}

var grids = map[Distribution]grid{
	Hazelcast: {271, hazelcastPartition, deal},
	Ignite:    {1024, ignitePartition, rendezvous},
}

// IsGrid reports whether keys are distributed as in a data grid.
func (d Distribution) IsGrid() bool { return grids[d].partitions > 0 }

// deal shuffles the partitions and gives them to members in turn, as Hazelcast's PartitionStateGenerator does.
func deal(partitions, members int) []int {
	order := make([]int, partitions)
	for p := range order {
		order[p] = p
	}
	slices.SortFunc(order, func(a, b int) int {
		return cmp.Compare(digest(strconv.Itoa(a)), digest(strconv.Itoa(b)))
	})
	of := make([]int, partitions)
	for turn, p := range order {
		of[p] = turn % members
	}
	return of
}

// rendezvous gives each partition to the member with the highest hash for it, as Ignite's RendezvousAffinityFunction
// does. The members' shares differ more than dealt ones, but a new member takes nothing but what becomes its own.
func rendezvous(partitions, members int) []int {
	of := make([]int, partitions)
	for p := range of {
		highest := uint32(0)
		for m := range members {
			if hash := digest(strconv.Itoa(m) + "/" + strconv.Itoa(p)); hash > highest {
				of[p], highest = m, hash
			}
		}
	}
	return of
}

// hazelcastPartition returns the partition of a string: its serialized form, length first, hashed by MurmurHash3.
func hazelcastPartition(key string) int {
	data := binary.BigEndian.AppendUint32(nil, uint32(len(key)))
	hash := int64(int32(murmur3(append(data, key...), 0x01000193)))
	return int(max(hash, -hash) % 271)
}

// ignitePartition returns the partition of a string, by Java's String.hashCode.
func ignitePartition(key string) int {
	hash := uint32(0)
	for _, unit := range utf16.Encode([]rune(key)) {
		hash = 31*hash + uint32(unit)
	}
	return int((hash ^ hash>>16) % 1024)
}

// murmur3 returns the 32-bit hash of Austin Appleby's MurmurHash3.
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
