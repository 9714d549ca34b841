package scenario

import (
	"cmp"
	"fmt"
	"regexp"
	"strconv"
)

// Prices holds the user's unit prices. Reports show costs only if a price is set.
type Prices struct {
	Machine           string `toml:"machine" about:"price of one machine, such as \"$0.206/h\" or \"150 EUR/month\"; adds a cost column to reports"`
	CrossZoneTransfer string `toml:"cross_zone_transfer" about:"price of data transfer between availability zones, such as \"$0.01/GB\""`
}

// hoursPerMonth is the average month length that cloud providers use for billing.
const hoursPerMonth = 730

// PerMonth returns the monthly cost of the given number of machines and rate of
// cross-zone traffic. It returns 0 and "" if no prices are set.
func (p *Prices) PerMonth(machines int, bytesPerSecond float64) (amount float64, currency string) {
	machine, _ := parsePrice(p.Machine)
	transfer, _ := parsePrice(p.CrossZoneTransfer)
	gigabytes := float64(bytesPerSecond*hoursPerMonth*3600) / 1e9
	return float64(machine.amount*float64(machines)) + float64(transfer.amount*gigabytes),
		cmp.Or(machine.currency, transfer.currency)
}

// A price is the cost of one machine-month or one gigabyte.
type price struct {
	amount   float64
	currency string
	per      string
}

var pricePattern = regexp.MustCompile(`^([^\d\s.]*) ?(\d+(?:\.\d+)?) ?([A-Za-z]*)/(h|month|GB)$`)

// prices checks that each price has the right unit and that both use the same
// currency.
func (l *loader) prices() {
	p := &l.scenario.Prices
	machine, err := parsePrice(p.Machine)
	l.failOnError(l.root.at("prices.machine"), err)
	transfer, err := parsePrice(p.CrossZoneTransfer)
	l.failOnError(l.root.at("prices.cross_zone_transfer"), err)
	l.failIf(machine.per == "GB", l.root.at("prices.machine"), "a machine price must be per hour (/h) or per month (/month)")
	l.failIf(transfer.per == "month", l.root.at("prices.cross_zone_transfer"), "a data transfer price must be per gigabyte (/GB)")
	l.failIf(machine.currency != transfer.currency && machine.per != "" && transfer.per != "",
		l.root.at("prices.cross_zone_transfer"), "the prices are in different currencies, %s and %s. Use the same one for both", machine.currency, transfer.currency)
}

func parsePrice(text string) (p price, err error) {
	if text == "" {
		return p, nil
	}
	parts := pricePattern.FindStringSubmatch(text)
	if parts == nil || (parts[1] == "") == (parts[3] == "") {
		return p, fmt.Errorf(`%q is not a price. For example: "$0.206/h", "150 EUR/month" or, for data transfer, "$0.01/GB"`, text)
	}
	p.amount, err = strconv.ParseFloat(parts[2], 64)
	if p.currency, p.per = parts[1]+parts[3], parts[4]; p.per == "h" {
		p.amount, p.per = p.amount*hoursPerMonth, "month"
	}
	return p, err
}
