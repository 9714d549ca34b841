// Package e2e holds end-to-end tests of what users install: a release binary,
// the GitHub action and the GitLab template. It also connects real client
// libraries to a served cluster.
//
// The tests need more than Go, so they are behind the e2e build tag. Run them
// with "make e2e" and "make client-check".
package e2e
