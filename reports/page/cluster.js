// The cluster as vessels: how full one is shows how busy the node's main thread is, and what waits for it piles up above
// the rim. Below are the slots of each node. Orange means: at its limit, or waiting for what is.
const full = 0.97;
const shardsMost = 24; // that are drawn; of more, those with faults and the busiest
const queueLeast = 100; // requests that wait, from which on there is room for a queue

class ClusterPicture {
  constructor(host, kill) {
    this.kill = kill;
    this.slots = el('canvas', {'aria-hidden': 'true'});
    this.drawing = el('div');
    this.legend = el('p', {class: 'small'});
    fill(host, this.drawing, this.slots, this.legend);
    this.host = host;
  }

  // show draws a run. The longest queue of all runs sets how many requests a square stands for.
  show(run, longestQueue) {
    this.run = run;
    const struck = new Set(run.recording?.events?.map(event => event.node));
    const shards = run.shards(), load = shard => Math.max(...[shard.primary, ...shard.replicas].map(i => struck.has(run.nodes[i].id) ? 2 : run.nodes[i].utilization));
    const busiest = [...shards].sort((a, b) => load(b) - load(a)).slice(0, shardsMost);
    this.shards = shards.filter(shard => busiest.includes(shard));
    this.layout(longestQueue, run.longestQueue());
    this.drawn = null;
    this.vessels = [];
    this.queuesDrawn = [];
    fill(this.drawing, picture(this.width, this.floor + (this.isWide() ? 2.2 : 3.4) * em(), null, this.axis(), this.shards.map((shard, i) => this.shard(shard, i))));
    this.describe(shards.length);
  }

  // layout leaves as much room above the rim as the queues of this run need.
  layout(longestQueue, own) {
    const width = this.width = widthOf(this.host), narrow = width < 560;
    this.left = narrow ? 0 : 3.6 * em();
    this.column = (width - this.left) / this.shards.length;
    this.gap = clamp(0.14 * this.column, 2, 36);
    this.inner = this.column - this.gap;
    const above = longestQueue < queueLeast ? 0 : Math.round(clamp(0.1 * width, 80, 150));
    const body = this.bodyOf(this.shards[0]);
    this.side = clamp(body / 22, 3, 7);
    this.pitch = this.side + clamp(0.3 * this.side, 1, 2);
    this.across = Math.max(1, Math.floor((body + this.pitch - this.side) / this.pitch));
    const squares = this.across * Math.floor(above / this.pitch);
    this.queues = above > 0;
    this.unit = 1;
    for (let i = 0; squares && this.unit * squares < longestQueue; i++) this.unit = [1, 2, 5][i % 3] * 10 ** Math.floor(i / 3);
    const rows = squares ? Math.ceil(Math.floor(own / this.unit) / this.across) : 0;
    this.rim = (rows ? rows * this.pitch + 8 : 0) + 1.5 * em();
    this.depth = Math.round(clamp(0.15 * width, 110, 210));
    this.floor = this.rim + this.depth;
  }

  isWide() { return this.shards.every(shard => this.bodyOf(shard) > 10 * em()); }
  replicaWidth() { return Math.min(24, this.inner / Math.max(9, ...this.shards.map(shard => 3 * shard.replicas.length))); }
  bodyOf(shard) { return this.inner - shard.replicas.length * 1.4 * this.replicaWidth(); }
  columnOf(i) { return this.left + i * this.column + this.gap / 2; }

  axis() {
    if (!this.left) return [];
    return [[1, '100%'], [0.5, '50%'], [0, '0']].map(([share, name]) => {
      const y = this.floor - share * this.depth;
      return el('g', {}, line(this.left - 4, y, this.width, y, {class: 'grid'}), el('text', {x: 0, y: y + 4, class: 'soft'}, name));
    });
  }

  shard(shard, i) {
    const {run, floor} = this, x = this.columnOf(i), body = this.bodyOf(shard), node = run.nodes[shard.primary];
    const wide = this.isWide(), named = this.inner > 5.5 * em();
    const group = el('g');
    const vessel = this.vessel(shard.primary, x, body, group);
    const queue = {shard, x, wide: body > 8 * em(), squares: el('path', {class: 'hot'}), wait: el('text', {x, class: 'hot-text strong'})};
    this.queuesDrawn.push(queue);
    vessel.percent = el('text', {x: wide ? x + body : x, y: floor + (wide ? 1.4 : 2.7) * em(), class: 'soft', 'text-anchor': wide ? 'end' : 'start'});
    vessel.key = wide && node.hottest_key_share > 0.2 ? [
      el('text', {x: x + 9, y: floor - 10 - 1.3 * em(), class: 'inside strong'}, cut(node.hottest_key, (body - 18) / (0.62 * em()))),
      el('text', {x: x + 9, y: floor - 10, class: 'inside'}, percent(node.hottest_key_share) + (body > 15 * em() ? ' of its commands' : '')),
    ] : [];
    group.append(queue.squares, queue.wait, vessel.percent, ...vessel.key,
      el('text', {x, y: floor + 1.4 * em(), class: 'strong'}, named ? node.id : node.id.replace(/^\D+/, '')));
    shard.replicas.forEach((replica, k) => {
      const width = this.replicaWidth();
      const left = x + body + (0.4 + 1.4 * k) * width;
      const role = this.vessel(replica, left, width, group, 'small').role = el('text', {x: left + width / 2, y: floor + 1.4 * em(), 'text-anchor': 'middle'});
      if (width > 0.8 * em()) group.append(role);
    });
    return group;
  }

  vessel(node, x, width, group, size = '') {
    const vessel = {node, x, width, level: el('rect', {x, width, class: 'work'}), hot: el('rect', {x, width, class: 'worked'}),
      wall: el('path', {d: `M${x} ${this.rim}V${this.floor}H${x + width}V${this.rim}`, class: 'wall ' + size}),
      dead: el('text', {x: x + width / 2, y: this.rim + this.depth / 2, class: 'strong', 'text-anchor': 'middle'})};
    const {id} = this.run.nodes[node];
    group.append(el('g', this.kill && {class: 'node', onclick: () => this.kill(id)}, el('title', {}, this.kill ? 'Kill ' + id : id),
      el('rect', {x, y: this.rim, width, height: this.depth, fill: 'transparent'}), vessel.level, vessel.hot, vessel.wall, vessel.dead));
    this.vessels.push(vessel);
    return vessel;
  }

  // draw shows a bucket.
  draw(bucket) {
    const {run, floor, depth} = this, at = run.secondsAt(bucket), owners = run.owners(at), hotSlots = run.hotSlots(bucket);
    for (const v of this.vessels) {
      const down = run.isDown(run.nodes[v.node].id, at), level = down ? 0 : clamp((v.role ? run.replicaLoad(v.node, bucket) : run.nodes[v.node].load[bucket]) || 0, 0, 1);
      const set = (rect, share) => { rect.setAttribute('y', floor - share * depth); rect.setAttribute('height', share * depth); };
      const hot = Math.min(level, sum(hotSlots.filter(({slot}) => owners.table[slot] === v.node).map(({cpu}) => cpu)));
      const trouble = run.trouble(run.nodes[v.node].id, at), owns = owners.table.includes(v.node);
      set(v.level, level);
      set(v.hot, hot);
      v.level.classList.toggle('full', level > full);
      v.hot.classList.toggle('full', level > full);
      v.wall.classList.toggle('down', down);
      v.wall.classList.toggle('small', owners.state > 0 && !owns);
      if (v.role) v.role.textContent = owns ? 'P' : 'R';
      v.role?.setAttribute('class', owns ? 'strong' : 'soft');
      v.dead.textContent = trouble && (v.width > 4 * em() ? trouble : '×');
      if (!v.percent) continue;
      v.percent.textContent = down || this.column < 3.4 * em() ? '' : percent(level);
      for (const text of v.key) text.classList.toggle('gone', hot * depth < 3.4 * em());
    }
    for (const queue of this.queuesDrawn) this.drawQueue(queue, bucket, at);
    const states = this.shards.map(shard => this.stateOf(shard, owners, bucket)), drawn = JSON.stringify([owners.state, hotSlots.map(({slot, cpu}) => [slot, cpu.toFixed(1)]), states]);
    if (drawn !== this.drawn) this.drawSlots(owners, hotSlots, states);
    this.drawn = drawn;
  }

  // stateOf returns whether the slots of a shard are 'unserved', on a node that is 'full', or neither.
  stateOf({primary, replicas}, owners, bucket) {
    const {run} = this, owner = run.nodes[replicas.find(node => owners.table.includes(node)) ?? primary];
    return run.trouble(owner.id, run.secondsAt(bucket)) ? 'unserved' : owner.load[bucket] > full ? 'full' : '';
  }

  // drawQueue piles up what waits at a primary and its replicas, and says how long at the one with most.
  drawQueue({shard, x, wide, squares, wait}, bucket, at) {
    const {run} = this, up = [shard.primary, ...shard.replicas].filter(node => !run.isDown(run.nodes[node].id, at)), queues = up.map(node => run.queue(node, bucket));
    const n = this.queues ? Math.floor(sum(queues) / this.unit) : 0, longest = up[queues.indexOf(Math.max(...queues))];
    squares.setAttribute('d', this.squares(x, n));
    wait.setAttribute('y', this.rim - 8 - Math.ceil(n / this.across) * this.pitch);
    wait.textContent = n && run.waiting(longest, bucket) ? (wide ? 'wait ' : '') + short(micros(run.waiting(longest, bucket))) + (wide && longest !== shard.primary ? ' at ' + run.nodes[longest].id : '') : '';
  }

  squares(x, n) {
    let path = '';
    for (let k = 0; k < n; k++) {
      const left = x + (k % this.across) * this.pitch, top = this.rim - 3 - this.side - Math.floor(k / this.across) * this.pitch;
      path += `M${left.toFixed(1)} ${top.toFixed(1)}h${this.side}v${this.side}h${-this.side}z`;
    }
    return path;
  }

  // drawSlots draws whose the slots are, row by row, each node's below it; a hot one as a dot as large as its load.
  drawSlots(owners, hotSlots, states) {
    const {run, slots} = this, cpu = run.slotCPU(), height = Math.round(clamp(0.06 * this.width, 48, 90)), scale = devicePixelRatio || 1;
    slots.hidden = !cpu.length || !owners.state;
    if (slots.hidden) return;
    slots.width = this.width * scale;
    slots.height = height * scale;
    slots.style.width = this.width + 'px';
    const g = slots.getContext('2d');
    g.scale(scale, scale);
    g.font = `600 ${em()}px ${getComputedStyle(document.body).fontFamily}`;
    if (this.left) {
      g.fillStyle = color('soft');
      g.fillText('slots', 0, em());
    }
    const owned = this.shards.map(shard => this.slotsOf(shard, owners)), most = Math.max(1, ...owned.map(mine => mine.length));
    const columns = Math.ceil(Math.sqrt(most * this.inner / height)), cell = {columns, wide: this.inner / columns, tall: height / Math.ceil(most / columns)};
    owned.forEach((mine, i) => this.drawShardSlots(g, {x: this.columnOf(i), height, ...cell}, mine, hotSlots, states[i]));
  }

  slotsOf(shard, owners) {
    const mine = [];
    owners.table.forEach((owner, slot) => { if (owner === shard.primary || shard.replicas.includes(owner)) mine.push(slot); });
    return mine;
  }

  drawShardSlots(g, {x, height, columns, wide, tall}, mine, hotSlots, state) {
    const levels = this.run.slotCPU(), place = k => [x + k % columns * wide, Math.floor(k / columns) * tall];
    const write = (text, left, top, textAlign) => {
      Object.assign(g, {fillStyle: color('ink'), strokeStyle: color('paper'), lineWidth: 4, lineJoin: 'round', textAlign});
      if (this.inner > 9 * em()) for (const how of ['strokeText', 'fillText']) g[how](text, left, clamp(top + 4, em(), height - 3));
    };
    g.fillStyle = color(state === 'unserved' ? 'hot' : 'ink');
    mine.forEach((slot, k) => {
      g.globalAlpha = state === 'unserved' ? 0.4 : 0.09 + clamp(0.012 * (Math.log2(levels[slot]) + 19), 0, 0.28);
      g.fillRect(...place(k), wide, tall);
    });
    g.globalAlpha = 1;
    if (state === 'unserved') return mine.length && write('not served', x + this.inner / 2, height / 2, 'center');
    const hottest = hotSlots.reduce((a, b) => b.cpu > a.cpu ? b : a, hotSlots[0]);
    for (const {slot, cpu} of hotSlots.filter(hot => mine.includes(hot.slot))) {
      const [left, top] = place(mine.indexOf(slot)), radius = clamp(15 * Math.sqrt(cpu), 2, 20);
      const cx = clamp(left, x + radius, x + this.inner - radius), cy = clamp(top, radius, height - radius), right = cx > x + this.inner / 2;
      g.fillStyle = color(state === 'full' ? 'hot' : 'worked');
      g.beginPath();
      g.arc(cx, cy, radius, 0, 7);
      g.fill();
      if (slot === hottest.slot && cpu > 0.1) write('slot ' + slot, cx + (right ? -1 : 1) * (radius + 5), cy, right ? 'right' : 'left');
    }
  }

  describe(shards) {
    const {run} = this, square = name => el('i', {class: 'key ' + name}), queued = this.queues && run.recording && run.recording.queues.some(q => Math.max(...q) >= this.unit);
    fill(this.legend, "Each vessel is a server's main thread, filled as far as it is busy: ", square('worked'), 'with hot slots, ',
      square('hot'), 'at its limit', queued && `. A square above the rim is ${this.unit > 1 ? count(this.unit) + ' waiting requests' : 'a waiting request'}`, '. ',
      run.slotCPU().length > 0 && 'Below it is its share of the 16,384 slots; a dot is a hot one. ',
      this.shards.some(shard => shard.replicas.length) && 'R is a replica, P one that was promoted. ',
      shards > this.shards.length && `${this.shards.length} of ${shards} primaries are shown: those with faults, and the busiest.`);
  }

  // tell says what the picture shows.
  tell(bucket) {
    const {run} = this, at = run.secondsAt(bucket), failing = run.failing(bucket);
    const fact = ['down', 'paused'].map(trouble => {
      const ids = run.nodes.map(node => node.id).filter(id => run.trouble(id, at) === trouble);
      return ids.length > 0 && `${ids.length > 2 ? ids.length + ' nodes' : capital(ids.join(' and '))} ${ids.length > 1 ? 'are' : 'is'} ${trouble}. `;
    });
    if (failing > 0.005) return [fact, el('b', {}, percent(failing) + ' of the operations fail.')];
    const queues = run.nodes.map((_, i) => run.queue(i, bucket)), longest = queues.indexOf(Math.max(...queues)), node = run.nodes[longest];
    if (queues[longest] >= 10 && run.waiting(longest, bucket) >= 1000) {
      return [fact, el('b', {}, `${count(Math.round(queues[longest]))} requests wait at ${node.id}. `), `One that comes now waits up to ${short(micros(run.waiting(longest, bucket)))}. `,
        node.hottest_key_share > 0.2 && `${percent(node.hottest_key_share)} of its commands are for ${node.hottest_key}.`];
    }
    const busy = run.busiest(bucket);
    return [fact, run.recording && el('b', {}, 'No node has a long queue. '), busy && `The busiest main thread, of ${busy.id}, is at ${percent(busy.load[bucket])}.`];
  }
}
