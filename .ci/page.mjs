// Opens the pages in a browser and uses them. Called with the command simulate, and a folder that has
// node_modules with playwright-core and axe-core, counter.html, busy.html, recorded.html, monitor.html, hostile.html, capacity.html, sweep.html and lessons/index.html.
import assert from 'node:assert/strict';
import {execFileSync} from 'node:child_process';
import fs from 'node:fs';
import {createRequire} from 'node:module';
import path from 'node:path';
import {gunzipSync} from 'node:zlib';

const [simulate, folder] = process.argv.slice(2).map(name => path.resolve(name));
const require = createRequire(folder + '/');
const {chromium} = require('playwright-core'), axe = fs.readFileSync(require.resolve('axe-core/axe.min.js'), 'utf8');
const browser = await chromium.launch({executablePath: '/usr/bin/chromium', args: ['--no-sandbox', '--disable-gpu'], timeout: 120_000});

const complaints = [];

// open opens a page without a network. Whatever it complains of fails the test.
async function open(name, options = {}) {
  const context = await browser.newContext({viewport: {width: 1360, height: 950}, offline: true, ...options}), page = await context.newPage();
  page.setDefaultTimeout(120_000);
  page.on('pageerror', error => complaints.push(error.stack));
  page.on('dialog', dialog => { complaints.push('a dialog: ' + dialog.message()); dialog.dismiss(); });
  page.on('console', message => { if (message.type() === 'error') complaints.push(message.text()); });
  page.on('request', request => { if (!/^(file|blob|data):/.test(request.url())) complaints.push('it asks the network: ' + request.url()); });
  await page.goto('file://' + path.join(folder, name));
  await page.waitForFunction(() => document.documentElement.dataset.ready);
  return page;
}

const tests = {
  async 'is drawn within a second, and small'() {
    const page = await open('counter.html'), session = await page.context().newCDPSession(page);
    await session.send('Performance.enable', {timeDomain: 'threadTicks'}); // on a busy machine, a clock says nothing
    await page.reload();
    await page.waitForFunction(() => document.documentElement.dataset.ready);
    const {metrics} = await session.send('Performance.getMetrics'), busy = metrics.find(m => m.name === 'TaskDuration').value;
    assert.ok(busy > 0 && busy < 1, `it took ${busy} s of CPU time`);
    assert.ok(fs.statSync(path.join(folder, 'busy.html')).size < 5e6); // of seven strategies
    assert.ok(fs.statSync(path.join(folder, 'hostile.html')).size < 1e6);
  },

  async 'is accessible in both themes'() {
    for (const [name, colorScheme] of [['counter.html', 'light'], ['counter.html', 'dark'], ['capacity.html', 'light'], ['sweep.html', 'dark']]) {
      const page = await open(name, {colorScheme, bypassCSP: true});
      await page.addScriptTag({content: axe});
      const {violations} = await page.evaluate(() => axe.run({resultTypes: ['violations']}));
      assert.deepEqual(violations.map(v => `${name}, ${colorScheme}: ${v.id} at ${v.nodes[0].target}: ${v.nodes[0].failureSummary}`), []);
      await page.context().close();
    }
  },

  async 'fits narrow and wide windows'() {
    for (const width of [390, 820, 2560]) {
      const page = await open('counter.html', {viewport: {width, height: 900}});
      assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth), `at ${width} pixels something is wider than the window`);
      await page.context().close();
    }
  },

  async 'prints dark on white, whatever the theme'() {
    const page = await open('sweep.html', {colorScheme: 'dark'});
    await page.evaluate(() => addEventListener('beforeprint', () => { window.printed = color('ink'); }));
    await page.pdf();
    assert.deepEqual(await page.evaluate(() => [printed, color('ink')]), ['#1b1b19', '#e9e7e1']);
  },

  async 'writes numbers as the command does'() {
    const page = await open('counter.html');
    const wrong = await page.evaluate(async () => {
      const {strategies, result} = await unpacked(document.querySelector('#content').textContent).json();
      return strategies.rows.flatMap(row => {
        const s = result.strategies.find(candidate => candidate.name === row[0]), cell = head => row[strategies.heads.indexOf(head)];
        return [[cell('P50'), micros(s.latency.p50_us)], [cell('P99'), micros(s.latency.p99_us.mean)], [cell('THROUGHPUT'), rate(s.throughput.mean)]];
      }).filter(([go, here]) => go !== here);
    });
    assert.deepEqual(wrong, []);
  },

  async 'works by keyboard alone'() {
    const page = await open('counter.html'), now = () => page.locator('#clock').innerText();
    const before = await now();
    await page.locator('#time input').focus();
    await page.keyboard.press('ArrowRight');
    assert.notEqual(await now(), before);
    await page.locator('.pick').nth(1).focus();
    await page.keyboard.press('Enter');
    assert.equal(await page.locator('#shown').innerText(), 'six-primaries');
    assert.equal(await page.evaluate(() => document.activeElement.textContent), 'six-primaries');
    await page.selectOption('#strategy', 'baseline');
    assert.equal(await page.locator('#shown').textContent(), 'baseline');
    await page.locator('#time input').press('End');
    const playsFrom = await page.evaluate(() => {
      const play = document.querySelector('#play');
      play.click();
      play.click();
      return document.querySelector('#time input').value;
    });
    assert.equal(playsFrom, '0');
    await page.locator('#request .diagram').focus();
    await page.keyboard.press('ArrowDown');
    assert.match(await page.locator('#request .caption').innerText(), /waits .* for the main thread/);
  },

  async 'answers a slider, and gives the bytes of the command'() {
    const page = await open('counter.html');
    const shards = page.locator('.lever', {hasText: 'Keys for'}).locator('input');
    await shards.focus();
    await shards.press('PageUp');
    await page.waitForFunction(() => /RESULT/.test(document.querySelector('#effect').textContent));
    assert.match(await page.locator('#effect').innerText(), /RESULT It serves/);
    await page.fill('#key', 'page:view:count:1');
    await page.press('#key', 'Enter');
    await page.waitForFunction(() => [...document.querySelectorAll('#request option')].every(option => option.text.includes('count:1: ')));
    assert.match(page.url(), /#strategy=baseline&workload\.views\.shards=\d+/);
    const words = ['run', 'lessons/failover.toml', '--seeds=1', '--format=html', '--static'], text = fs.readFileSync(words[1], 'utf8');
    const answer = await page.evaluate(([all, files]) => thorough.run(all, files), [words, {[words[1]]: text}]);
    const made = execFileSync(simulate, words, {stdio: ['ignore', 'pipe', 'ignore'], maxBuffer: 1e9}).toString();
    assert.equal(answer.out, gunzipSync(Buffer.from(/id="content">([^<]*)</.exec(made)[1], 'base64')).toString());
  },

  async 'lets go of no slider that is held'() {
    const page = await open('counter.html'), lever = page.locator('.lever', {hasText: 'Keys for'}), slider = lever.locator('input');
    await slider.scrollIntoViewIfNeeded();
    const {x, y, width, height} = await slider.boundingBox(), values = [];
    await page.mouse.move(x + 8, y + height / 2); // its knob, at the lowest value
    await page.mouse.down();
    for (const to of [9, 11, 0.3 * width, 8, 0.5 * width]) { // back to the scenario's value in between
      await page.mouse.move(x + to, y + height / 2, {steps: 3});
      values.push(Number(await lever.locator('output').innerText()));
    }
    await page.mouse.up();
    assert.ok(values[2] > 1 && values[3] === 1 && values[4] > values[2], `dragged, it had the values ${values}`);
    await slider.press('Home');
    await slider.press('ArrowRight');
    assert.equal(await lever.locator('output').innerText(), '2');
  },

  async 'shows at once what happens if a node of a busy cluster is killed'() {
    const page = await open('busy.html');
    await page.waitForFunction(() => quick.worker && !quick.busy); // the tables of a million keys are built
    await page.evaluate(() => { // the whole run may replace the hint between two looks
      const hint = document.querySelector('#hint');
      new MutationObserver(() => window.hints += hint.textContent).observe(hint, {childList: true});
    });
    await page.selectOption('#kill', 'primary 0');
    await page.waitForFunction(() => /slow motion/.test(window.hints));
    await page.locator('#nodes text', {hasText: /^down$/}).waitFor(); // it plays on to there
  },

  async 'replays recorded traffic'() {
    const page = await open('recorded.html');
    await page.locator('.lever input[type=range]').first().press('PageUp');
    await page.waitForFunction(() => /It serves/.test(document.querySelector('#effect').textContent));
  },

  async 'names the command that answers if it lacks recorded traffic'() {
    const page = await open('monitor.html');
    await page.locator('.lever input[type=range]').first().press('PageUp');
    assert.match(await page.locator('#whatif').innerText(), /does not have the recorded traffic of \S*monitor[^]*simulate run \S+ --allow-external-files .*--load=/);
  },

  async 'shows an experiment of the address, and a changed scenario'() {
    const page = await open('counter.html#strategy=sixteen-keys&cluster.primaries=1&kill=nobody&load=x');
    await page.waitForFunction(() => /sixteen-keys, changed/.test(document.querySelector('#shown').textContent));
    await page.locator('#scenario summary').click();
    await page.fill('#text', 'title = "Mine"\nduration = "100ms"\n[workload.a]\nkind = "keys"\nrate = "1k/s"\nkyes = "a:%d"\n');
    await page.click('#run');
    await page.waitForFunction(() => /:6: /.test(document.querySelector('#said').textContent)); // the line with the mistake
    await page.fill('#text', 'title = "Mine"\nduration = "100ms"\n[workload.a]\nkind = "keys"\nrate = "1k/s"\nkeys = "a:%d"\n');
    await page.click('#run');
    await page.waitForFunction(() => document.querySelector('#title').textContent === 'Mine');
    await page.press('#load', 'End');
    await page.reload(); // the link has both the scenario and the slider
    await page.locator('#effect', {hasText: /It serves [34]\.\d+ k\/s/}).waitFor();
  },

  async 'shows hostile names as text'() {
    const page = await open('hostile.html');
    assert.match(await page.locator('#title').innerText(), /<img src=x onerror=alert\(1\)>/);
    assert.equal(await page.locator('img').count(), 0);
  },

  async 'teaches'() {
    const page = await open('lessons/index.html');
    assert.equal(await page.locator('#strategies').isVisible(), false);
    await page.click('#next');
    await page.click('#choices button:nth-child(3)');
    assert.match(await page.locator('#why').innerText(), /^No: 100,000\./);
    await page.locator('#strategies').waitFor(); // once it is simulated
    assert.match(await page.locator('#title').innerText(), /16 cores/);
    await page.reload();
    await page.locator('#question', {hasText: '16 cores'}).waitFor();
  },
};

let failed = 0;
for (const [name, test] of Object.entries(tests)) {
  const began = Date.now();
  try {
    await test();
    assert.deepEqual(complaints.splice(0), []);
    console.log(`ok: the page ${name} (${Date.now() - began} ms)`);
  } catch (error) {
    failed++;
    console.log(`FAIL: the page ${name}: ${error.stack}`, complaints.splice(0));
  }
  for (const context of browser.contexts()) await context.close(); // or their simulators would run on
}
await browser.close();
process.exit(failed ? 1 : 0);
