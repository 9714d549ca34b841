//go:build !linux

package limits

func useHugePages() {}
