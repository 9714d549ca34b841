package main

import (
	"strings"
	"testing"
	"testing/fstest"
)

const (
	macArchive = "hotslot_1.2.0-rc.1_darwin_arm64.tar.gz"
	image      = "hotslot_1.2.0-rc.1_linux_amd64.image.tar"
	hashOfABC  = "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad" // from FIPS 180-2
)

func smallRelease() fstest.MapFS {
	return fstest.MapFS{
		"metadata.json": {Data: []byte(`{"version": "1.2.0-rc.1", "commit": "c0ffee"}`)},
		"checksums.txt": {Data: []byte(hashOfABC + "  " + macArchive + "\n" + hashOfABC + "  " + image + "\n")},
		"config.yaml":   {},
		macArchive:      {Data: []byte("abc")},
		image:           {Data: []byte("abc")},
	}
}

func TestFrontPageOffersTheRelease(t *testing.T) {
	s := site{}
	if err := s.addDocs("../.."); err != nil {
		t.Fatal(err)
	}
	pages := len(s)
	if err := s.addDownloads(smallRelease(), "c0ffee"); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{
		"version 1.2.0-rc.1", "(download/checksums.txt)",
		"| macOS, ARM64 | [tar.gz](download/" + macArchive + ")",
		"| Container image, x86-64 | [image.tar](download/" + image + ")",
	} {
		if !strings.Contains(s[frontPage], want) {
			t.Errorf("the front page lacks %q", want)
		}
	}
	if added := len(s) - pages; added != 3 || s["download/"+macArchive] != "abc" {
		t.Errorf("%d files were added, want the archive, the image and their checksums", added)
	}
}

func TestBadReleaseIsNotOffered(t *testing.T) {
	for _, tt := range []struct{ file, contents, want string }{
		{macArchive, "abd", "does not match its checksum"},
		{"metadata.json", `{"commit": "decade"}`, "built from commit decade"},
		{"checksums.txt", "", "is not the checksum"},
		{"checksums.txt", hashOfABC + "  config.yaml", "is not the checksum"},
	} {
		dist := smallRelease()
		dist[tt.file].Data = []byte(tt.contents)
		err := site{}.addDownloads(dist, "c0ffee")
		if err == nil || !strings.Contains(err.Error(), tt.want) {
			t.Errorf("%s is %q: got the error %v, want %q", tt.file, tt.contents, err, tt.want)
		}
	}
}
