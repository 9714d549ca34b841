package experiment

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
)

// An envelope wraps the content of a part file or cache entry with a checksum. The
// checksum detects damage; it does not authenticate the writer.
type envelope struct {
	Kind    string          `json:"kind"`
	SHA256  string          `json:"sha256"` // checksum of Content
	Content json.RawMessage `json:"content"`
}

var errDamaged = errors.New("damaged")

// envelopeTag returns the bytes that every envelope of the given kind starts with.
func envelopeTag(kind string) string { return fmt.Sprintf(`{"kind":%q,`, kind) }

// seal encodes content in an envelope.
func seal(kind string, content any) ([]byte, error) {
	data, err := json.Marshal(content)
	if err != nil {
		return nil, err
	}
	return fmt.Appendf(nil, `%s"sha256":"%x","content":%s}`+"\n", envelopeTag(kind), sha256.Sum256(data), data), nil
}

// unseal decodes the output of seal into content. It returns errDamaged, leaving
// content unchanged, if data is not an intact envelope of the given kind.
func unseal(kind string, data []byte, content any) error {
	var e envelope
	if json.Unmarshal(data, &e) != nil || e.Kind != kind || e.SHA256 != fmt.Sprintf("%x", sha256.Sum256(e.Content)) {
		return errDamaged
	}
	return json.Unmarshal(e.Content, content)
}
