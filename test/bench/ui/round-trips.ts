/** Times the actions of the UI in Chromium, on a saved connection to three members with TLS and a login. */
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Page } from '@playwright/test';
import { errorMessage } from '#base/errors.ts';
import { Access } from '#remote/access.ts';
import { EtcdConnection } from '#remote/connection.ts';
import { Authority } from '#remote/testing/certificates.ts';
import { enableAuth, etcdctl } from '#remote/testing/etcdctl.ts';
import { closeChromium, openChromium, openInBrowser, serve } from '../../e2e/hosts.ts';
import { removeDir, tempDir } from '../../support/tools.ts';
import { authority } from '../client/call.ts';
import { Cluster } from '../cluster.ts';
import { runCommand, STDOUT_FILE } from '../command.ts';
import { Relays } from '../relays.ts';
import { putKeys, putLeasedKeys, rangeOf } from '../remote/data.ts';
import type { RemotePlan } from '../remote/run.ts';
import { ACTION_DELAYS_MS, actionMeasurement, type Visit } from '../report/remote-tables.ts';
import { inTurn } from '../run.ts';
import { type Action, APP_KEYS, APP_LEASES, type Content, START } from './actions.ts';

const MEMBERS = 3;
/** This view reads nothing until a watch is started, so it leaves no data behind for the other views. */
const NEUTRAL_VIEW = 'watch';
/** The page is polled, because a MutationObserver would not see into the editor's shadow root. */
const POLL_MS = 5;
const TIMEOUT_MS = 30_000;

/** One build with its own data folder, which holds the saved connection. */
interface Installation {
  command: string;
  dir: string;
  variables: NodeJS.ProcessEnv;
  clusterId: string;
}

/** Times one visit of an action, and records it. */
type Recorder = (action: Action, visit: Visit, time: () => Promise<number>) => Promise<void>;

export async function runActions(plan: RemotePlan, actions: readonly Action[]): Promise<void> {
  const dir = tempDir();
  const relays = new Relays();
  const certificates = new Authority(dir);
  const { cert, key } = await certificates.sign('server', 'IP:127.0.0.1');
  // etcd's automatic certificates have P-521 keys, whose handshakes would dominate the calls that a follower forwards.
  const args = [
    ...['--cert-file', cert, '--key-file', key, '--peer-cert-file', cert, '--peer-key-file', key],
    ...['--peer-trusted-ca-file', certificates.ca],
  ];
  const engine = { ...plan.etcd, secure: true, args };
  const cluster = await Cluster.start(engine, MEMBERS, { clients: relays });
  const installations = new Map<string, Installation>();
  try {
    await fill(`https://${authority(await cluster.leader())}`, certificates.ca);
    for (const [name, command] of plan.builds) {
      installations.set(name, await install(command, cluster.clientUrls, certificates.ca));
    }
    for (let round = 0; round < plan.rounds; round++) {
      for (const delayMs of inTurn(ACTION_DELAYS_MS, round)) {
        relays.setSpeed({ roundTripMs: delayMs });
        for (const [name, installation] of inTurn([...installations], round)) {
          const record = recorderOf(plan, name, round, delayMs);
          if (actions.includes(START)) await record(START, 'first', () => timeStart(installation));
          const clicks = actions.filter((action) => action !== START);
          if (clicks.length > 0) await timeClicks(installation, clicks, delayMs, record);
        }
      }
    }
  } finally {
    await closeChromium();
    relays.close();
    await cluster.destroy();
    for (const folder of [{ dir }, ...installations.values()]) removeDir(folder.dir);
  }
}

function recorderOf(plan: RemotePlan, build: string, round: number, delayMs: number): Recorder {
  return async (action, visit, time) => {
    const measurement = actionMeasurement(action, visit, delayMs);
    const label = `round ${round + 1} ${measurement.id} ${build}`;
    try {
      const value = await time();
      plan.results.add(measurement, build, { value });
      plan.say(`${label}: ${value.toFixed(0)} ms`);
    } catch (error) {
      plan.results.add(measurement, build, { value: Number.NaN });
      plan.fail(`${label} failed: ${errorMessage(error)}`);
    }
  };
}

async function fill(url: string, ca: string): Promise<void> {
  const access = new Access({ tls: { ca: { kind: 'file', path: ca }, skipVerify: false } });
  const etcd = new EtcdConnection([url], { access, timeoutMs: TIMEOUT_MS });
  try {
    await putKeys(etcd, APP_KEYS);
    // Real clusters have been compacted, so History and Storage must find their oldest revision.
    const { header } = await etcd.range(rangeOf(APP_LEASES));
    await etcd.compact({ revision: header?.revision ?? 0, physical: true });
    await putLeasedKeys(etcd, APP_LEASES);
  } finally {
    etcd.dispose();
  }
  enableAuth((...args) => etcdctl('--endpoints', url, '--cacert', ca, ...args));
}

/** Saves the connection with its password, and uses it once. */
async function install(command: string, endpoints: string[], ca: string): Promise<Installation> {
  const dir = tempDir();
  const variables = { RAFTDECK_PASSPHRASE_FILE: join(dir, 'passphrase') };
  writeFileSync(variables.RAFTDECK_PASSPHRASE_FILE, 'the passphrase of a benchmark');
  const run = (...args: string[]) =>
    runCommand([process.execPath, command], { args }, dir, variables);
  const settings = ['--endpoints', endpoints.join(), '--cacert', ca, '--user', 'root:secret'];
  await run('connections', 'add', 'distant', ...settings, '--json');
  const { id }: { id: string } = JSON.parse(readFileSync(join(dir, STDOUT_FILE), 'utf8'));
  await run('keys', 'list', '--limit', '1');
  return { command, dir, variables, clusterId: id };
}

/** Starts the app, and opens its window on a view. The data folder is copied, because the app saves its watches. */
async function withWindow<T>(
  { command, dir, variables, clusterId }: Installation,
  view: string,
  work: (page: Page) => Promise<T>,
): Promise<T> {
  const dataDir = join(dir, 'copy');
  removeDir(dataDir);
  cpSync(join(dir, 'data'), dataDir, { recursive: true });
  const served = await serve(dataDir, command, variables);
  const stop = () => served.process.kill();
  process.once('exit', stop);
  try {
    const { page } = await openInBrowser(served);
    page.setDefaultTimeout(TIMEOUT_MS);
    // The first page exchanges the token for a cookie, and then loads the app.
    await page.waitForURL(({ search }) => search === '', { waitUntil: 'commit' });
    await page.evaluate(`location.hash = '#/c/${clusterId}/${view}'`);
    return await work(page).finally(() => page.context().close());
  } finally {
    await served.stop();
    process.off('exit', stop);
  }
}

async function timeStart(installation: Installation): Promise<number> {
  await openChromium();
  const startedAtMs = Date.now();
  return withWindow(installation, START.view, async (page) => {
    const shownAtMs = await page.evaluate<number>(shownAt(START.content));
    return shownAtMs - startedAtMs;
  });
}

/** Performs each action on an open connection, and then returns to each view from another one. */
function timeClicks(
  installation: Installation,
  actions: readonly Action[],
  delayMs: number,
  record: Recorder,
): Promise<void> {
  return withWindow(installation, NEUTRAL_VIEW, async (page) => {
    const linkTo = (view: string) => `[data-testid=nav-${view}]`;
    const open = async (view: string) => {
      await page.locator(linkTo(view)).click();
      await page.locator(`${linkTo(view)}[aria-current]`).waitFor();
    };
    const verdict = page.locator('[data-testid=cluster-health]:not([data-health=starting])');
    for (const action of actions) {
      await record(action, 'first', async () => {
        await verdict.waitFor();
        if (action.control !== undefined) await open(action.view);
        // The action must not benefit from a request that is already in flight.
        await sleep(delayMs);
        return timeClick(page, action.control ?? linkTo(action.view), action.content);
      });
    }
    for (const action of actions) {
      await record(action, 'return', async () => {
        await open(action.view === NEUTRAL_VIEW ? 'overview' : NEUTRAL_VIEW);
        return timeClick(page, linkTo(action.view), action.content);
      });
    }
  });
}

/** Returns the milliseconds from the press of the mouse button until the content is in the page. */
async function timeClick(page: Page, control: string, content: Content): Promise<number> {
  if (await page.evaluate(isShown(content))) throw new Error('the content was already shown');
  await page.evaluate(`void (window.clickMs = new Promise((resolve) => {
    const start = () => {
      const clickedAtMs = Date.now();
      resolve(${shownAt(content)}.then((shownAtMs) => shownAtMs - clickedAtMs));
    };
    addEventListener('pointerdown', start, { capture: true, once: true });
  }))`);
  await page.locator(control).click();
  return page.evaluate<number>('window.clickMs');
}

/** Returns a script that tests whether the content is in the page. */
function isShown({ selector, text = '' }: Content): string {
  return `[...document.querySelectorAll(${JSON.stringify(selector)})]
    .some((element) => (element.shadowRoot ?? element).textContent.includes(${JSON.stringify(text)}))`;
}

/** Returns a script that resolves with the time at which the content appears. */
function shownAt(content: Content): string {
  return `(async () => {
    const deadlineMs = Date.now() + ${TIMEOUT_MS};
    while (!${isShown(content)}) {
      if (Date.now() > deadlineMs) throw new Error('the content did not appear');
      await new Promise((resolve) => setTimeout(resolve, ${POLL_MS}));
    }
    return Date.now();
  })()`;
}
