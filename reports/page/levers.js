// Levers are the controls of an experiment: a slider for all traffic, the sliders and switches that the recording names,
// a list for each other setting that strategies change, and the node to kill. Each has a path, the values that it can
// take, and the strategy's own value.
function leversOf(run, runs) {
  const traffic = {path: 'load', name: 'All traffic', value: 1, values: [0.1, 0.25, 0.33, 0.5, 0.67, 0.75, 0.8, 0.9, 1, 1.1, 1.2, 1.33, 1.5, 1.75, 2, 2.5, 3, 4], control: slider,
    text: times => `${times}×` + (run.strategy.offered ? ' = ' + rate(times * run.strategy.offered) : '')};
  const named = (run.recording?.levers || []).map(lever => lever.on ? {...lever, values: [0, 1], control: toggle, written: on => on ? lever.on : lever.off}
    : {...lever, values: stepsOf(lever), control: slider, text: {'/s': rate, s: seconds}[lever.unit] || count, written: value => value + (lever.unit || '')});
  const kill = {path: 'kill', name: 'Kill', value: '', values: ['', ...run.nodes.map(node => node.id)], control: list, text: id => id || 'no node'};
  const paths = new Set(runs.flatMap(other => Object.keys(other.strategy.changes)));
  const changed = [...paths].filter(path => !path.includes('[') && !named.some(lever => lever.path === path)).map(path => {
    const valueIn = ({strategy}) => JSON.stringify(strategy.changes[path]) ?? '', value = valueIn(run);
    return {path, name: path.replaceAll('.', '.\u200b'), value, values: [...new Set([value, ...runs.map(valueIn).filter(Boolean)])], control: list, further: true,
      text: written => written || 'as it is', written: String};
  });
  return [...(run.strategy.idle ? [] : [traffic]), ...named, kill, ...changed.filter(lever => lever.values.length > 1)];
}

// stepsOf returns the values that a slider goes through: evenly over small numbers, and by factors over large ones. Each
// step is another value, and the scenario's own is among them.
function stepsOf({low, high, unit, value}) {
  const even = high <= 24 && unit !== '/s', steps = even ? high - low : 100;
  const all = Array.from({length: steps + 1}, (_, i) => even ? low + i : Number((low * (high / low) ** (i / steps)).toPrecision(2)));
  return [...new Set([...all.map(v => unit === '/s' ? v : Math.round(v)), value])].sort((a, b) => a - b);
}

// The controls show a lever at a value, and call ask with the next one.
function slider({path, name, values, text}, value, ask) {
  const output = el('output', {for: path, 'aria-hidden': 'true'});
  const input = el('input', {type: 'range', id: path, min: 0, max: values.length - 1, value: values.filter(v => v < value).length});
  const say = now => input.setAttribute('aria-valuetext', output.textContent = text(now));
  say(value);
  input.oninput = () => {
    say(values[input.value]);
    ask(values[input.value]);
  };
  return el('p', {class: 'lever'}, el('label', {for: path}, name), output, input);
}

function toggle({path, name}, value, ask) {
  const input = el('input', {type: 'checkbox', id: path, checked: value === 1, onchange: () => ask(Number(input.checked))});
  return el('p', {class: 'lever'}, el('label', {}, input, ' ', name));
}

function list({path, name, values, text}, value, ask) {
  const input = el('select', {id: path, onchange: () => ask(input.value)}, values.map(v => el('option', {value: v, selected: v === value}, text(v))));
  return el('p', {class: 'lever'}, el('label', {for: path}, name), input);
}
