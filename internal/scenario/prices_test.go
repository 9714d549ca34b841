package scenario

import (
	"math"
	"strings"
	"testing"
)

func TestPrices(t *testing.T) {
	p := Prices{Machine: "$0.2/h", CrossZoneTransfer: "$0.01/GB"}
	// 6 machines at $146 a month, and 1 MB/s, which is 2,628 GB a month.
	if amount, currency := p.PerMonth(6, 1e6); currency != "$" || math.Abs(amount-6*146-26.28) > 1e-6 {
		t.Errorf("got %v %s", amount, currency)
	}
	if amount, currency := (&Prices{Machine: "150 EUR/month"}).PerMonth(2, 1e6); currency != "EUR" || amount != 300 {
		t.Errorf("got %v %s", amount, currency)
	}
	for bad, want := range map[string]string{
		`machine = "0.2/h"`:                                  "is not a price",
		`machine = "$0.2"`:                                   "is not a price",
		`machine = "$0.2/GB"`:                                "per hour",
		`cross_zone_transfer = "$1/h"`:                       "per gigabyte",
		"machine = \"$0.2/h\"\nzone_transfer = \"1 EUR/GB\"": "different currencies",
	} {
		_, err := Parse("f.toml", []byte("[prices]\n"+bad), Options{})
		if err == nil || !strings.Contains(err.Error(), want) || !strings.Contains(err.Error(), "f.toml:") {
			t.Errorf("%s: %v, want %q", bad, err, want)
		}
	}
}
