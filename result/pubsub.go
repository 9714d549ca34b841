package result

// PubSub describes the delivery of published messages. A message counts once for each
// subscriber of its channel.
type PubSub struct {
	Delivered float64 `json:"delivered_per_s"`
	P50       float64 `json:"p50_us"` // from publishing to reading; 0 if no message was read
	P99       float64 `json:"p99_us"`
	Lost      float64 `json:"lost"`
	LossRate  float64 `json:"loss_rate"` // share of all messages
	// messages still on their way at the end of the run
	Backlog float64 `json:"backlog"`
	// connections closed by client-output-buffer-limit
	Disconnected float64 `json:"disconnected"`
}

// MessageLossRate returns the share of published messages that subscribers never receive.
func (s *Strategy) MessageLossRate() float64 {
	if s.PubSub == nil {
		return 0
	}
	return s.PubSub.LossRate
}
