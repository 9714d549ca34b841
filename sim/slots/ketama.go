package slots

import (
	"cmp"
	"crypto/md5"
	"encoding/binary"
	"slices"
	"strconv"
)

// ketamaPoints is the number of points per server on the hash ring: 40 MD5 hashes of four
// points each, as in libketama, libmemcached and Twemproxy.
const ketamaPoints = 160

// A point is a position on the hash ring. Its server owns the hashes after the previous point,
// up to and including this one.
type point struct {
	hash   uint32
	server uint16
}

// A ring is a consistent hashing ring, sorted by hash.
type ring []point

// newRing returns a ring with the given number of points for each named server.
func newRing(names []string, points int) ring {
	var c ring
	for server, name := range names {
		for i := range (points + 3) / 4 {
			sum := md5.Sum([]byte(name + "-" + strconv.Itoa(i)))
			for part := range min(4, points-4*i) {
				c = append(c, point{binary.LittleEndian.Uint32(sum[4*part:]), uint16(server)})
			}
		}
	}
	slices.SortFunc(c, func(a, b point) int {
		return cmp.Or(cmp.Compare(a.hash, b.hash), cmp.Compare(a.server, b.server))
	})
	return c
}

// server returns the server of the first point at or after hash, wrapping around at the end of
// the ring.
func (c ring) server(hash uint32) uint16 {
	i, _ := slices.BinarySearchFunc(c, hash, func(p point, hash uint32) int { return cmp.Compare(p.hash, hash) })
	if i == len(c) {
		i = 0
	}
	return c[i].server
}

// digest returns the ketama hash of key: the first four bytes of its MD5 sum, in little-endian
// order.
func digest(key string) uint32 {
	var short [64]byte
	sum := md5.Sum(append(short[:0], key...))
	return binary.LittleEndian.Uint32(sum[:])
}
