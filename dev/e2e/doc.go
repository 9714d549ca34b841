// Package e2e holds end-to-end tests of what users install: a release binary,
// the GitHub action and the GitLab template.
//
// The tests need more than Go, so they are behind the e2e build tag. Run them
// with "make e2e".
package e2e
