package slots

// polynomial is the CRC-16/XMODEM polynomial, x^16 + x^12 + x^5 + 1. That CRC uses an initial
// value of 0, no reflection and no final XOR.
const polynomial = 0x1021

// crcTables[k] holds the CRC of each byte followed by k zero bytes. The tables let CRC16
// process four bytes at a time (slicing-by-4), which is twice as fast as the bytewise loop on
// a 20-byte key.
var crcTables = makeCRCTables()

func makeCRCTables() (tables [4][256]uint16) {
	for i := range 256 {
		crc := uint16(i) << 8
		for k := range tables {
			for range 8 {
				carry := crc >> 15
				crc = crc<<1 ^ carry*polynomial
			}
			tables[k][i] = crc
		}
	}
	return tables
}

// CRC16 returns the CRC-16/XMODEM checksum of s, as crc16 in crc16.c does.
func CRC16(s string) uint16 {
	var crc uint16
	for len(s) >= 4 {
		crc = crcTables[3][byte(crc>>8)^s[0]] ^ crcTables[2][byte(crc)^s[1]] ^
			crcTables[1][s[2]] ^ crcTables[0][s[3]]
		s = s[4:]
	}
	for i := range len(s) {
		crc = crc<<8 ^ crcTables[0][byte(crc>>8)^s[i]]
	}
	return crc
}
