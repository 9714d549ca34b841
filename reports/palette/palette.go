// Package palette defines what color means in every chart, whether it is an image or part of an HTML report: blue
// meets the SLO, red misses it, and gray is undecided. Charts tell strategies apart by their labels.
//
// Unlike green, color-blind readers can tell blue from red. Each color has a contrast of at least 3:1 against
// its background.
package palette

import (
	"fmt"
	"image/color"

	"hotslot/result"
)

// A Color has a variant for a light and for a dark background.
type Color struct{ Light, Dark color.RGBA }

// Of returns the color for a verdict.
func Of(v result.Verdict) Color {
	switch v {
	case result.Pass:
		return Color{color.RGBA{0x00, 0x72, 0xb2, 0xff}, color.RGBA{0x3f, 0x9f, 0xe0, 0xff}}
	case result.Fail:
		return Color{color.RGBA{0xcc, 0x2b, 0x1d, 0xff}, color.RGBA{0xf2, 0x60, 0x4f, 0xff}}
	}
	return Color{color.RGBA{0x5c, 0x5b, 0x56, 0xff}, color.RGBA{0xa8, 0xa5, 0x9e, 0xff}}
}

// CSS formats c so that a browser picks the variant for its theme.
func (c Color) CSS() string { return fmt.Sprintf("light-dark(%s, %s)", hex(c.Light), hex(c.Dark)) }

func hex(c color.RGBA) string { return fmt.Sprintf("#%02x%02x%02x", c.R, c.G, c.B) }

// Series returns the color of the line with index i, in a chart whose lines cross too often to tell apart by their
// labels. None is red, which still means a miss. They repeat after five.
func Series(i int) color.RGBA {
	all := []color.RGBA{
		Of(result.Pass).Light, {0x00, 0x8a, 0x66, 0xff}, {0x8e, 0x4f, 0xb5, 0xff}, {0xb0, 0x7d, 0x00, 0xff},
		{0x1b, 0x1b, 0x19, 0xff},
	}
	return all[i%len(all)]
}
