// Numbers look as in the text report: three digits, with the unit that suits them.
const units = {
  micros: [[-3, ' ns'], [0, ' µs'], [3, ' ms'], [6, ' s']],
  rate: [[0, ' /s'], [3, ' k/s'], [6, ' M/s']],
  count: [[0, '']],
};

const exponentOf = (x, digits) => Number(x.toExponential(digits - 1).split('e')[1]);

function decimal(x, last, unit) {
  const rounded = Math.round(x / 10 ** last) * 10 ** last;
  const [whole, rest] = (rounded / 10 ** unit).toFixed(Math.max(0, unit - last)).split('.');
  return (whole.length > 4 ? whole.replace(/\B(?=(\d{3})+$)/g, ',') : whole) + (rest ? '.' + rest : '');
}

function write(x, unit, like = x) {
  if (x == null || !Number.isFinite(x)) return '-';
  if (x === 0) return '0';
  const last = Number.isInteger(x) && Math.abs(x) < 1000 ? 0 : exponentOf(x, 3) - 2;
  const rounded = Math.abs(Number(like.toPrecision(3)));
  const [exponent, symbol] = units[unit].findLast(([e]) => rounded >= 10 ** e) || units[unit][0];
  return decimal(x, last, exponent) + symbol;
}

// microsAlike returns what writes some times in one unit, since 447 ms beside 368 µs look like a small difference. That is
// the unit of the longest, but not seconds for what is much shorter.
function microsAlike(times) {
  const known = times.filter(x => x > 0), longest = Math.max(...known), like = Math.min(...known) < 1e4 ? Math.min(longest, 9e5) : longest;
  return x => write(x, 'micros', like);
}

const micros = x => write(x, 'micros');
const rate = x => write(x, 'rate');
const count = x => write(x, 'count');
const short = text => text.replace(/(\.\d*?)0+(?=\D|$)/, '$1').replace(/\.(?=\D|$)/, ''); // without zeros at its end
const seconds = x => short(micros(x * 1e6));

function percent(share) {
  if (!Number.isFinite(share)) return '-';
  return share === 0 ? '0' : decimal(100 * share, clamp(exponentOf(100 * share, 2) - 1, -4, 0), 0) + '%';
}

// A scale maps values to places: evenly, or by their logarithm.
const linear = (low, high, from, to) => v => from + (clamp(v, low, high) - low) / (high - low) * (to - from);
const logarithmic = (low, high, from, to) => {
  const place = linear(Math.log10(low), Math.log10(high), from, to);
  return v => place(Math.log10(Math.max(v, low)));
};

// decadesAround returns the powers of ten from below the smallest to the largest value, and a limit above that.
function decadesAround(values) {
  const known = values.filter(v => v > 0);
  if (!known.length) return {low: 1, high: 10, ticks: []};
  const low = 10 ** Math.floor(Math.log10(Math.min(...known))), high = Math.max(10 * low, 1.3 * Math.max(...known)), ticks = [];
  for (let v = low; v <= high; v *= 10) ticks.push(v);
  return {low, high, ticks};
}
