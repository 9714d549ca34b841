// A Run is one strategy of the result, with what pictures ask of it. Its buckets are those of the series. It may have been
// simulated in slow motion.
class Run {
  constructor(result, strategy) {
    this.preview = result.slow_motion > 0;
    this.slower = result.slow_motion || 1; // than true, which queues make up for; short latencies are not known then
    this.strategy = strategy;
    this.name = strategy.name;
    this.nodes = strategy.nodes;
    this.series = strategy.series;
    this.recording = strategy.recording;
    this.buckets = this.series.throughput.length;
    this.measured = result.duration_s;
    this.middle = result.warmup_s + 0.5 * this.measured;
    this.length = Math.min(result.warmup_s + result.duration_s, this.buckets * this.series.bucket_s);
    const limit = result.thresholds.find(t => t.strategy === this.name && /^p99 *<=? *[\d.]+ *[a-zµ]+$/.test(t.expr));
    this.limit = limit ? limit.limit : null; // of the P99, that a threshold sets
    this.unclear = result.thresholds.filter(t => t.strategy === this.name && t.verdict === 'inconclusive').map(t => t.expr);
    this.marks = strategy.control ? strategy.control.marks : [];
  }

  bucketAt(seconds) { return clamp(Math.floor(seconds / this.series.bucket_s), 0, this.buckets - 1); }
  secondsAt(bucket) { return Math.min(this.length, (bucket + 0.5) * this.series.bucket_s); }

  // p99 goes by when operations began if that was recorded; null is unknown.
  p99(bucket) {
    const p99 = (this.recording || this.series).p99_us[bucket];
    return this.slower > 1 && p99 < 200 * this.slower ? null : p99;
  }

  // knowsP99 reports whether a preview tells the P99. Slow motion has long waits right, the start of a run only steady ones.
  knowsP99() { return !this.preview || (this.slower > 1) === this.strategy.overloaded; }

  // queue returns how many requests wait at a node. It shrinks and grows with each cycle of the event loop, so this is the
  // mean of the buckets around in which about as many wait.
  queue(node, bucket) {
    if (!this.recording) return 0;
    const queue = this.recording.queues[node], now = queue[bucket], near = queue.slice(Math.max(0, bucket - 4), bucket + 5).filter(q => q >= now / 2 && q <= 2 * now);
    return this.slower * sum(near) / near.length;
  }

  // replicaLoad returns the CPU of a replica over a tenth of a second. A full primary feeds it once in each cycle of that
  // length, so it is at 100% and idle by turns.
  replicaLoad(node, bucket) {
    const reach = Math.floor(0.05 / this.series.bucket_s), near = this.nodes[node].load.slice(Math.max(0, bucket - reach), bucket + reach + 1);
    return sum(near) / near.length;
  }

  // longestQueue returns how many requests wait at most at a primary and its replicas.
  longestQueue() {
    if (!this.recording) return 0;
    const {queues} = this.recording;
    return this.slower * Math.max(0, ...this.shards().map(({primary, replicas}) => Math.max(...queues[primary].map((q, i) => q + sum(replicas.map(node => queues[node][i]))))));
  }

  failing(bucket) {
    const failed = this.series.errors[bucket];
    return failed ? failed / (failed + this.series.throughput[bucket]) : 0;
  }

  // waiting returns how long a request waits that comes to a node now, in microseconds. If the run ends before
  // its answer, that is as long as the thread is busy with those before.
  waiting(node, bucket) {
    const known = this.recording.waits_ms[node][bucket];
    if (known >= 0) return 1000 * known;
    const {commands_per_s: served, load} = this.nodes[node], {measured_from: from, bucket_s: width} = this.series;
    const busy = width * sum(load.filter((_, i) => i >= from && this.recording.queues[node][i] > 0)); // a replica is busy without clients, too
    return served ? Number((this.queue(node, bucket) * busy / (this.slower * served * this.measured) * 1e6).toPrecision(2)) : 0;
  }

  // shares returns which shares of the operations were served, failed, and still wait when the run ends. Without a rate
  // that is offered, nobody knows what else there would have been.
  shares() {
    const {offered, throughput, errors} = this.strategy, served = offered ? Math.min(1, throughput.mean / offered) : null;
    const waiting = offered && errors.rate < 1 ? Math.max(0, 1 - served / (1 - errors.rate)) : 0;
    return {served, failed: errors.rate * (1 - waiting), waiting};
  }

  // busy says how busy the busiest node was: on average, or how long it was at its limit if that was for a part of the run.
  busy() {
    const {utilization} = this.busiest();
    let longest = 0;
    for (const {load} of this.nodes) {
      for (let i = 0, since = 0; i < load.length; i++) {
        if (load[i] <= full) since = i + 1;
        longest = Math.max(longest, (i + 1 - since) * this.series.bucket_s);
      }
    }
    return utilization < full && longest > 0.1 * this.length ? `100% for ${seconds(Number(longest.toPrecision(2)))}` : percent(utilization);
  }

  busiest(bucket) {
    const load = node => bucket == null ? node.utilization : node.load[bucket];
    return this.nodes.reduce((a, b) => load(b) > load(a) ? b : a, this.nodes[0]);
  }

  // trouble returns whether a node is 'down' or 'paused' at an instant; '' if it runs.
  trouble(id, seconds) {
    const last = this.recording?.events?.findLast(e => e.node === id && e.t_us <= seconds * 1e6);
    return {kill: 'down', lose: 'down', pause: 'paused'}[last?.kind] || '';
  }

  isDown(id, seconds) { return this.trouble(id, seconds) === 'down'; }

  // hotSlots returns the slots that take more than 2% of a main thread in a bucket, with their CPU.
  hotSlots(bucket) {
    const parts = this.recording?.hot_slots || [[]], at = this.secondsAt(bucket), {table} = this.owners(at);
    return parts[Math.min(parts.length - 1, Math.floor(at / this.length * parts.length))]
      .map(({slot, share}) => ({slot, cpu: share * this.nodes[table[slot]]?.load[bucket]})).filter(({cpu}) => cpu > 0.02);
  }

  // shards returns the primaries as they began, each with its replicas, by their places among the nodes.
  shards() {
    if (!this.grouped) {
      const at = new Map();
      this.grouped = [];
      this.nodes.forEach((node, i) => {
        const replica = /^replica (\d+)\./.exec(node.id);
        if (replica && at.has('primary ' + replica[1])) at.get('primary ' + replica[1]).replicas.push(i);
        else {
          const shard = {primary: i, replicas: []};
          at.set(node.id, shard);
          this.grouped.push(shard);
        }
      });
    }
    return this.grouped;
  }

  // slotCPU returns how much of a main thread the commands for each slot take.
  slotCPU() {
    if (!this.levels) {
      const coded = this.recording ? atob(this.recording.slot_cpu || '') : '';
      this.levels = Float32Array.from(coded, c => c === '\0' ? 0 : 2 ** (c.charCodeAt(0) - 24));
    }
    return this.levels;
  }

  // owners returns the owner of each slot at an instant, by its place among the nodes, and which of the changes it is.
  owners(seconds) {
    const changes = (this.recording && this.recording.owners) || [];
    let state = 0;
    while (state < changes.length && changes[state].s <= seconds) state++;
    if (!this.owned || this.owned.state !== state) {
      const place = new Map(this.nodes.map((node, i) => [node.id, i])), table = new Int16Array(16384).fill(-1);
      for (const c of changes.slice(0, state)) table.fill(place.get(c.node), c.first, c.last + 1);
      this.owned = {state, table};
    }
    return this.owned;
  }
}
