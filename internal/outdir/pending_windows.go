package outdir

import (
	"crypto/rand"
	"os"
)

// A windowsFile stands in for renameio, which does not support Windows because a
// rename is not guaranteed to be atomic there.
type windowsFile struct {
	*os.File
	root       *os.Root
	temp, name string
}

func newPendingFile(root *os.Root, name string) (pendingFile, error) {
	temp := ".hotslot-" + rand.Text()
	f, err := root.OpenFile(temp, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o666)
	return &windowsFile{f, root, temp, name}, err
}

func (f *windowsFile) CloseAtomicallyReplace() error {
	if err := f.Close(); err != nil {
		return err
	}
	return f.root.Rename(f.temp, f.name)
}

func (f *windowsFile) Cleanup() error {
	_ = f.Close() // already closed if the file was renamed
	return f.root.Remove(f.temp)
}
