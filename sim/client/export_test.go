package client

// SetViews replaces the source of replies to topology queries.
func (c *Client) SetViews(views ClusterViews) { c.refresher.views = views }
