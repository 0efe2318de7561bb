import { execFileSync } from 'node:child_process';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { test as base, expect, type Page } from '@playwright/test';
import { Etcd3 } from 'etcd3';
import { hasEtcd } from '../../src-main/remote/testing/etcd.ts';
import { TestClient } from '../support/client.ts';
import { ROOT, removeDir, startMember, type TestMember, tempDir } from '../support/cluster.ts';
import { inFull } from '../support/full.ts';
import { launchApp, type RunningApp } from './hosts.ts';
import { createDev, SharedApp } from './shared-app.ts';

export { expect };

/** What may be said on the console without being a defect. */
const HARMLESS = [/favicon/, /net::ERR_CONNECTION_REFUSED/, /WebSocket connection to .* failed/];

type Where = 'a local cluster' | 'a remote etcd';

/** A cluster to work on, and who writes to it from outside of the app. */
interface Target {
  /** Its client addresses, as etcdctl takes them. */
  nodes: string[];
  client: TestClient;
  /** Where it is a remote one. */
  etcd?: TestMember;
}

interface Fixtures {
  app: RunningApp;
  dataDir: string;
  page: Page;
  where: Where;
  /** For `ownApp` tests: the app creates `dev` itself, with the election timeout that users get. */
  firstRun: boolean;
  target: Target;
  /** Writes to the target, and is not ours. */
  etcd3: Etcd3;
}

/** For a test that ends the app, changes `dev` for good, or counts revisions from the first: its second argument. */
export const ownApp = { tag: '@own-app' };

/**
 * A test names what it needs, and has it when it begins:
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
 * The same tests with a `target` of either kind, for what the page does with an etcd of others in another way than with
 * its own nodes. That both answer the app alike is for the matrix to show.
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

/** Waits until the cluster on show serves; `degraded`: with an alarm, or a member down. */
export async function healthy(page: Page, health: Health = 'healthy'): Promise<void> {
  await expect(page.getByTestId('cluster-health')).toHaveAttribute('data-health', health, {
    timeout: 60_000,
  });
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

/** Until its code is loaded a view has no shortcuts. */
export async function goTo(page: Page, view: string): Promise<void> {
  await page.getByTestId(`nav-${view}`).click();
  const isThere = `:has([data-testid=nav-${view}][aria-current]):not(:has(.view[aria-busy=true]))`;
  await page.locator(`body${isThere}`).waitFor();
}

/** etcd takes 128 in one transaction. */
const PUTS_PER_TXN = 125;
const WRITERS = 16;

/** Writes many keys at once; `pairOf` tells the key and the value of each. */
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
      // While a leader is chosen it is refused.
      await expect(async () => client.txn({ success })).toPass();
    }
  };
  await Promise.all(Array.from({ length: WRITERS }, write));
}

/** What the menu of a node in the overview offers. */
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

/** What a copied command prints, to whom `raftdeck` is on PATH. Throws what it complains about. */
export function inShell(line: string, cwd: string = ROOT): string {
  const env = { ...process.env, PATH: `${join(ROOT, 'bin')}:${process.env.PATH}` };
  return execFileSync('bash', ['-c', line], { encoding: 'utf8', cwd, env });
}

/** What a copied program prints. It stands in the project, or it would not find its packages. */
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

/** What the page has copied, with no other permission than what the app gives it: only to look is the test's own. */
export async function copied(page: Page): Promise<string> {
  const origin = await page.evaluate<string>('location.origin');
  await page.context().grantPermissions(['clipboard-read', 'clipboard-write'], { origin });
  return page.evaluate('navigator.clipboard.readText()');
}

/** Copies what stands beside an action as code, and runs it in a folder. */
export async function runCode(
  page: Page,
  testid: string,
  language: Language,
  cwd?: string,
): Promise<string> {
  const code = page.getByTestId(testid);
  // To count does not wait.
  await expect(code).toBeVisible();
  const choice = code.getByRole('radio', { name: language });
  if ((await choice.count()) > 0) await choice.click();
  await code.getByRole('button').last().click();
  const text = await copied(page);
  return language === 'TypeScript' ? asProgram(text, testid, cwd) : inShell(text, cwd);
}

const SCREENS = join(ROOT, 'test-output', 'screens');

/** Keeps pictures of the page in both themes and at both sizes, for people to look at. `npm test` takes none. */
export async function screenshots(page: Page, name: string): Promise<void> {
  if (process.env.SCREENSHOTS === 'off') return;
  for (const theme of ['light', 'dark'] as const) {
    await page.emulateMedia({ colorScheme: theme });
    for (const [width, height] of [
      [1280, 800],
      [1920, 1080],
    ] as const) {
      await page.setViewportSize({ width, height });
      await page.screenshot({ path: join(SCREENS, `${name}-${theme}-${width}.png`) });
    }
  }
  await page.emulateMedia({ colorScheme: 'light' });
  await page.setViewportSize({ width: 1280, height: 800 });
}

/** A number as the page may write it: the apps that tests share get past revision 1,000. */
export const numberText = (n: number): RegExp =>
  new RegExp(`(?<!\\d)${String(n).replace(/\B(?=(\d{3})+$)/g, ',?')}(?!\\d)`);
