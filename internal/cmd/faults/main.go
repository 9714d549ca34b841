// Faults prints generated problems whose answers are known.
package main

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"os"

	"hotslot/internal/validation/faults"
)

func main() {
	seed := flag.Uint64("seed", 1, "seed")
	kind := flag.String("kind", "", "kind of fault (default: chosen by the seed)")
	flag.Bool("print", false, "print the scenario")
	flag.Parse()
	c, err := faults.Generate(context.Background(), *seed, cmp.Or(*kind, faults.KindOf(*seed)))
	if err != nil {
		fmt.Fprintln(os.Stderr, "faults:", err)
		os.Exit(1)
	}
	fmt.Print(c)
}
