//go:build !linux && !darwin

package cli

import "os"

// columns takes no file for a terminal, so there are no colors and no progress bar.
func columns(*os.File) int { return 0 }
