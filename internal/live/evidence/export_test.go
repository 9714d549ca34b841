package evidence

// These are for the tests in package evidence_test, which also draft scenarios from the evidence.
var (
	Flatten     = flatten
	ImportTexts = importTexts
	ParseCount  = parseCount
	TLSConfig   = TLSOptions.config
)

// NumInfoReplies returns the number of INFO replies that have been read.
func (e *Evidence) NumInfoReplies() int { return len(e.infos) }
