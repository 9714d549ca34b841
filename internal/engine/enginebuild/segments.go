package enginebuild

import (
	"bytes"
	"encoding/binary"
	"slices"
)

// See https://webassembly.github.io/spec/core/binary/modules.html.
const (
	headerSize       = 8
	dataSection      = 11
	dataCountSection = 12
	segmentStart     = "\x00\x41" // an active segment of memory 0, and the i32.const of its address
	expressionEnd    = "\x0b"
)

// mergeSegments returns a valid WebAssembly module with its data segments merged into one. It returns the module
// unchanged if its code may refer to segments, or if one of them has no constant address.
//
// The Go linker leaves out runs of zeros by writing 100,000 segments. Their addresses compress much worse than the
// zeros do, so merging them makes a page about 230 kB smaller.
func mergeSegments(module []byte) []byte {
	r := bytes.NewBuffer(module)
	merged := slices.Clone(r.Next(headerSize))
	for r.Len() > 0 {
		id := r.Next(1)[0]
		section := r.Next(readInt(r))
		switch id {
		case dataCountSection:
			return module
		case dataSection:
			memory, ok := initialMemory(section)
			if !ok {
				return module
			}
			const oneSegmentAtZero = "\x01" + segmentStart + "\x00" + expressionEnd
			section = appendVector([]byte(oneSegmentAtZero), memory)
		}
		merged = appendVector(append(merged, id), section)
	}
	return merged
}

// initialMemory returns the memory that a data section describes, from address 0 to the end of its last segment.
func initialMemory(section []byte) (memory []byte, ok bool) {
	r := bytes.NewBuffer(section)
	for range readInt(r) {
		if string(r.Next(len(segmentStart))) != segmentStart {
			return nil, false
		}
		address := readInt(r)
		if string(r.Next(1)) != expressionEnd {
			return nil, false
		}
		data := r.Next(readInt(r))
		memory = append(memory, make([]byte, max(0, address+len(data)-len(memory)))...)
		copy(memory[address:], data)
	}
	return memory, true
}

// readInt reads a non-negative LEB128 integer.
func readInt(r *bytes.Buffer) int {
	n, _ := binary.ReadUvarint(r) // does not fail in a valid module
	return int(n)
}

// appendVector appends the length of data, and then data.
func appendVector(b, data []byte) []byte {
	return append(binary.AppendUvarint(b, uint64(len(data))), data...)
}
