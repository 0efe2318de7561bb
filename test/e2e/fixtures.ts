import { execFileSync } from 'node:child_process';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { test as base, expect, type Page } from '@playwright/test';
import { Etcd3 } from 'etcd3';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { TestClient } from '../support/client.ts';
import { ROOT, removeDir, startMember, type TestMember, tempDir } from '../support/cluster.ts';
import { inFull } from '../support/full.ts';
import { has } from '../support/programs/find.ts';
import { canLaunch, launchApp, type RunningApp } from './hosts.ts';
import { createDev, SharedApp } from './shared-app.ts';

export { expect };

/** Console errors that do not indicate a bug. */
const HARMLESS = [/favicon/, /net::ERR_CONNECTION_REFUSED/, /WebSocket connection to .* failed/];

type Where = 'a local cluster' | 'a remote etcd';

/** The cluster under test, with a client that writes to it from outside the app. */
interface Target {
  /** The client addresses, in etcdctl's format. */
  nodes: string[];
  client: TestClient;
  /** Set if the target is a remote etcd. */
  etcd?: TestMember;
}

interface Fixtures {
  /** Skips every test on a machine without a browser. */
  needsBrowser: undefined;
  app: RunningApp;
  dataDir: string;
  page: Page;
  where: Where;
  /** For `ownApp` tests: the app creates `dev` itself, with the election timeout that users get. */
  firstRun: boolean;
  target: Target;
  /** A third-party client connected to the target. */
  etcd3: Etcd3;
}

/** Pass as the second argument of a test that stops the app, changes `dev` permanently or needs revisions from 1. */
export const ownApp = { tag: '@own-app' };

/**
 * A test lists the fixtures that it needs, and they are ready when it starts:
 *
 *     test('a key is listed', async ({ page, target: { client } }) => {
 *       await client.put('/a', '1');
 *       await goTo(page, 'keys');
 *       await expect(page.getByTestId('key-row')).toHaveText(/a/);
 *     });
 *
 * `page` shows the app with its first cluster, `dev`, which has three nodes, a long election timeout and no keys.
 * A console error fails the test. Tests share the app (see shared-app.ts); `ownApp` gives a test its own.
 */
export const test = base.extend<Fixtures, { shared: SharedApp }>({
  needsBrowser: [
    // biome-ignore lint/correctness/noEmptyPattern: Playwright reads the names of what a fixture needs.
    async ({}, use, info) => {
      info.skip(!canLaunch(info.project.name), 'Chromium was not found');
      await use(undefined);
    },
    { auto: true },
  ],
  where: ['a local cluster', { option: true }],
  firstRun: [false, { option: true }],
  shared: [
    // biome-ignore lint/correctness/noEmptyPattern: Playwright reads the names of what a fixture needs.
    async ({}, use, { project }) => {
      const shared = new SharedApp(project.name);
      await use(shared);
      await shared.end();
    },
    { scope: 'worker' },
  ],
  dataDir: async ({ shared, firstRun }, use, { tags }) => {
    if (!tags.includes(ownApp.tag)) return use(shared.dataDir);
    const dataDir = tempDir();
    if (!firstRun) await createDev(dataDir);
    await use(dataDir);
    removeDir(dataDir);
  },
  app: async ({ dataDir, shared }, use, { project }) => {
    const isShared = dataDir === shared.dataDir;
    const app = isShared ? await shared.open() : await launchApp(project.name, dataDir);
    await use(app);
    await (isShared ? shared.leave(app) : app.close());
  },
  page: async ({ app: { page } }, use) => {
    const problems: string[] = [];
    page.on('pageerror', (error) => problems.push(error.message));
    page.on('console', (message) => {
      const text = `${message.text()} ${message.location().url}`;
      if (message.type() === 'error' && !HARMLESS.some((h) => h.test(text))) problems.push(text);
    });
    await healthy(page);
    await use(page);
    expect(problems).toEqual([]);
  },
  target: async ({ page, where }, use) => {
    const etcd = where === 'a remote etcd' ? await startMember('etcd') : undefined;
    if (etcd !== undefined) await addRemote(page, etcd.address);
    const nodes = etcd === undefined ? await endpoints(page) : [etcd.address];
    const client = new TestClient(`http://${nodes[0]}`);
    await use({ nodes, client, ...(etcd && { etcd }) });
    client.close();
    await etcd?.dispose();
  },
  etcd3: async ({ target }, use) => {
    const client = new Etcd3({ hosts: target.nodes.map((node) => `http://${node}`) });
    await use(client);
    client.close();
  },
});

/**
 * Defines the same tests for a local and a remote `target`. Use it where the UI treats a remote etcd differently from
 * its own nodes; the matrix checks that both respond alike.
 */
export function onEachKind(title: string, define: () => void): void {
  for (const where of ['a local cluster', 'a remote etcd'] as const) {
    test.describe(`${title} ${where}`, where === 'a remote etcd' ? inFull : {}, () => {
      test.skip(where === 'a remote etcd' && !hasEtcd, 'etcd and etcdctl are not on PATH');
      test.use({ where });
      define();
    });
  }
}

type Health = 'healthy' | 'degraded';

/** Waits until the displayed cluster has this health. `degraded` means an alarm or a member that is down. */
export async function healthy(page: Page, health: Health = 'healthy'): Promise<void> {
  const status = page.getByTestId('cluster-health');
  try {
    await expect(status).toHaveAttribute('data-health', health, { timeout: 60_000 });
  } catch (cause) {
    const findings = await status.locator('[title]').getAttribute('title');
    throw new Error(`The cluster is not ${health}: ${findings}`, { cause });
  }
}

/** Adds a remote cluster to the app, and shows it. */
export async function addRemote(
  page: Page,
  endpoint: string,
  name = 'far',
  health: Health = 'healthy',
): Promise<void> {
  await page.getByTestId('add-cluster').click();
  await page.getByTestId('remote-connect').click();
  await page.getByTestId('connect-addresses').fill(endpoint);
  await page.getByTestId('connect-name').fill(name);
  await page.getByTestId('connect-save').click();
  await healthy(page, health);
}

/** Opens a view and waits for its code to load, because its shortcuts do not work before that. */
export async function goTo(page: Page, view: string): Promise<void> {
  if (view === 'compare') {
    // Compare is in the sidebar only while it is open.
    await page.getByTestId('open-palette').click();
    await page.getByTestId('palette-view-compare').click();
  } else await page.getByTestId(`nav-${view}`).click();
  const isThere = `:has([data-testid=nav-${view}][aria-current]):not(:has(.view[aria-busy=true]))`;
  await page.locator(`body${isThere}`).waitFor();
  // A click must not land on a row of the previous visit.
  if (view === 'history' || view === 'compare') {
    await page.getByTestId('view-updating').waitFor({ state: 'detached' });
  }
}

/** Returns the names of the views in the sidebar of a cluster with Raft, so that a test also covers a new view. */
export async function sidebarViews(page: Page): Promise<string[]> {
  await page.getByTestId('nav-raft').waitFor();
  return page
    .getByTestId(/^nav-/)
    .evaluateAll((links) => links.map((link) => link.dataset.testid?.slice('nav-'.length) ?? ''));
}

/** etcd allows 128 operations per transaction. */
const PUTS_PER_TXN = 125;
const WRITERS = 16;

/** Writes many keys concurrently. `pairOf` returns each key and value. */
export async function putMany(
  client: TestClient,
  count: number,
  pairOf: (i: number) => [string, string],
): Promise<void> {
  let at = 0;
  const write = async () => {
    while (at < count) {
      const first = at;
      at += PUTS_PER_TXN;
      const success = Array.from({ length: Math.min(PUTS_PER_TXN, count - first) }, (_, i) => {
        const [key, value] = pairOf(first + i);
        const put = { key: Buffer.from(key), value: Buffer.from(value) };
        return { request: { $case: 'requestPut' as const, value: put } };
      });
      // Writes are rejected during an election.
      await expect(async () => client.txn({ success })).toPass();
    }
  };
  await Promise.all(Array.from({ length: WRITERS }, write));
}

/** Runs an action from a node's menu in the overview. */
export async function withNode(
  page: Page,
  node: string,
  action: 'kill' | 'stop' | 'pause',
): Promise<void> {
  await page.getByTestId(`node-menu-${node}`).click();
  await page.getByTestId(`menu-${action}`).click();
}

/** The client URLs of the first cluster, as its overview shows them. */
export async function endpoints(page: Page): Promise<string[]> {
  await goTo(page, 'overview');
  const text = await page.getByTestId('nodes').innerText();
  return [...text.matchAll(/127\.0\.0\.1:\d+/g)].map(([address]) => address);
}

/** Runs a copied command with `raftdeck` on PATH and returns its output. Throws with its stderr if it fails. */
export function inShell(line: string, cwd: string = ROOT): string {
  test.skip(line.includes('etcdctl ') && !has('etcdctl'), 'etcdctl was not found');
  const env = { ...process.env, PATH: `${join(ROOT, 'bin')}:${process.env.PATH}` };
  return execFileSync('bash', ['-c', line], { encoding: 'utf8', cwd, env });
}

/** Runs a copied program and returns its output. The file is inside the project so that its imports resolve. */
export function asProgram(source: string, name: string, cwd: string = ROOT): string {
  const folder = join(ROOT, 'test-output');
  mkdirSync(folder, { recursive: true });
  const file = join(folder, `${name}-${process.pid}.mjs`);
  writeFileSync(file, source);
  try {
    const said = execFileSync(process.execPath, [file], { encoding: 'utf8', timeout: 30_000, cwd });
    return stripVTControlCharacters(said);
  } finally {
    rmSync(file);
  }
}

export type Language = 'etcdctl' | 'raftdeck' | 'TypeScript';

/** Returns the clipboard text. The test grants permissions only for reading it, after the UI has copied. */
export async function copied(page: Page): Promise<string> {
  const origin = await page.evaluate<string>('location.origin');
  await page.context().grantPermissions(['clipboard-read', 'clipboard-write'], { origin });
  return page.evaluate('navigator.clipboard.readText()');
}

/** Copies the code snippet shown beside an action and runs it in `cwd`. */
export async function runCode(
  page: Page,
  testid: string,
  language: Language,
  cwd?: string,
): Promise<string> {
  await page.getByTestId(`${testid}-show`).click();
  const code = page.getByTestId(`${testid}-popover`);
  // `count()` does not wait.
  await expect(code).toBeVisible();
  const choice = code.getByRole('radio', { name: language });
  if ((await choice.count()) > 0) await choice.click();
  await code.getByRole('button').last().click();
  const text = await copied(page);
  await page.keyboard.press('Escape');
  await expect(code).toBeHidden();
  return language === 'TypeScript' ? asProgram(text, testid, cwd) : inShell(text, cwd);
}

const SCREENS = join(ROOT, 'test-output', 'screens');

/** Saves screenshots in both themes and both sizes for manual review. The gate takes none. */
export async function screenshots(page: Page, name: string): Promise<void> {
  if (process.env.SCREENSHOTS === 'off') return;
  for (const theme of ['light', 'dark'] as const) {
    await page.emulateMedia({ colorScheme: theme });
    for (const [width, height] of [
      [1000, 800],
      [1920, 1080],
    ] as const) {
      await page.setViewportSize({ width, height });
      await page.screenshot({ path: join(SCREENS, `${name}-${theme}-${width}.png`) });
    }
  }
  await page.emulateMedia({ colorScheme: 'light' });
  await page.setViewportSize({ width: 1280, height: 800 });
}

/** Matches a number with optional thousands separators, because shared apps get past revision 1,000. */
export const numberText = (n: number): RegExp =>
  new RegExp(`(?<!\\d)${String(n).replace(/\B(?=(\d{3})+$)/g, ',?')}(?!\\d)`);
