//go:build !windows

package outdir

import (
	"os"

	"github.com/google/renameio/v2"
)

func newPendingFile(root *os.Root, name string) (pendingFile, error) {
	return renameio.NewPendingFile(name, renameio.WithRoot(root),
		renameio.WithPermissions(0o666), renameio.WithExistingPermissions())
}
