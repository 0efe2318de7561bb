/** With several clusters present, an action reaches only the cluster and the keys that the user chose. */
import { copyFileSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Page } from '@playwright/test';
import { connectToApp } from '#hosts/control/client.ts';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { TestClient } from '../../support/client.ts';
import { addLearner, freeBasePort, startMember } from '../../support/cluster.ts';
import { inFull } from '../../support/full.ts';
import {
  addRemote,
  copied,
  expect,
  goTo,
  healthy,
  ownApp,
  screenshots,
  test,
} from '../fixtures.ts';
import { savedBy } from '../saved.ts';

type App = NonNullable<Awaited<ReturnType<typeof connectToApp>>>;

const TIMEOUTS = '/config/production/eu-west-1/checkout/timeouts.json';
const LOG_LEVEL = '/config/production/eu-west-1/checkout/log-level';

async function withApp<T>(dataDir: string, use: (app: App) => Promise<T>): Promise<T> {
  const app = await connectToApp(dataDir);
  if (app === null) throw new Error('the app is not running');
  try {
    return await use(app);
  } finally {
    app.close();
  }
}

/** Creates a running local cluster with one node, and returns a client for it. */
async function addLocal(dataDir: string, name: string): Promise<TestClient> {
  const { endpoints } = await withApp(dataDir, async (app) => {
    const input = { name, nodes: 1, basePort: await freeBasePort(2) } as const;
    const cluster = await app.call('clusters.createLocal', input);
    const clusterId = cluster.id;
    await app.call('clusters.start', { clusterId });
    await app.follow('cluster.overview', { clusterId }, (now) => now.cluster.health === 'healthy');
    return cluster;
  });
  return new TestClient(endpoints[0] ?? '');
}

async function keysOf(client: TestClient): Promise<Record<string, string>> {
  return Object.fromEntries(await client.local('/'));
}

/** Chooses "Back up now" for the open cluster, and returns the file. */
async function backUp(page: Page, folder: string): Promise<string> {
  await goTo(page, 'storage');
  await page.getByTestId('backup-open-schedule').click();
  await page.getByTestId('backup-folder').fill(folder);
  await page.keyboard.press('Escape');
  await page.getByTestId('backup-now').click();
  await expect(page.getByTestId('backup-state')).toContainText('The last good backup is');
  return join(folder, readdirSync(folder).find((name) => name.endsWith('.db')) ?? '');
}

/** Opens a snapshot from a cluster's Storage or, if `clusterId` is null, from the + button, and compares it. */
async function showWhatIsGone(page: Page, file: string, clusterId: string | null): Promise<void> {
  if (clusterId === null) {
    await page.getByTestId('add-cluster').click();
    await page.getByTestId('add-snapshot').click();
  } else {
    await page.getByTestId(`sidebar-${clusterId}`).click();
    await goTo(page, 'storage');
    await page.getByTestId('restore-open').click();
    await page.getByTestId('menu-restore-keys').click();
  }
  await page.getByTestId('snapshot-path').fill(file);
  await page.keyboard.press('Enter');
  await page.getByTestId('snapshot-gone').click();
}

async function restoreAll(page: Page, name: string): Promise<void> {
  await expect(page.getByTestId('compare-say')).toContainText(`1 key is gone from ${name} `);
  await page.getByTestId('compare-apply-right').click();
  await expect(page.getByTestId('dialog-cluster')).toHaveText(name);
  await expect(page.getByTestId('apply-run')).toHaveText('Restore 1 key');
  await expect(page.getByTestId('apply-other-origin')).toHaveCount(0);
  await page.getByTestId('apply-run').click();
  await expect(page.getByTestId('bulk-outcome')).toContainText('1 key restored');
  await page.getByTestId('apply-close').click();
}

test('every entry of the menu of a cluster that is not open changes only that cluster', {
  tag: [inFull.tag, ownApp.tag],
}, async ({ page, dataDir, target }) => {
  const id = (name: string) => page.getByTestId(name);
  page.setDefaultTimeout(30_000);
  const shop = await addLocal(dataDir, 'shop');
  await shop.put(TIMEOUTS, 'shop');
  await target.client.put(LOG_LEVEL, 'dev');
  const list = () => withApp(dataDir, (app) => app.call('clusters.list', {}));
  const summaryOf = async (clusterId: string) => (await list()).find((one) => one.id === clusterId);
  const expectShop = (state: Record<string, unknown>) =>
    expect.poll(() => summaryOf('shop')).toMatchObject(state);
  const stateOfDev = async () => ({
    summary: await summaryOf('dev'),
    keys: await keysOf(target.client),
  });
  const before = await stateOfDev();
  /** Confirms the open dialog, which must name the cluster. */
  const confirm = async (button: string) => {
    await expect(page.getByRole('dialog')).toContainText('shop');
    await id(button).click();
    await expect(id(button)).toBeHidden({ timeout: 60_000 });
  };

  /** What follows the click on each entry, in an order in which the menu offers them all. */
  const entries: Record<string, () => Promise<unknown>> = {
    'copy-endpoints': async () =>
      expect(await copied(page)).toBe((await summaryOf('shop'))?.endpoints.join(',')),
    connect: async () => {
      await expect(id('connection-code')).toContainText(
        (await summaryOf('shop'))?.endpoints[0] ?? '?',
      );
      await page.keyboard.press('Escape');
    },
    export: async () => {
      await expect(id('export-start')).toHaveText('Export 1 key');
      const { path } = await savedBy(page, () => id('export-start').click());
      expect(readFileSync(path, 'utf8')).toContain(TIMEOUTS);
      await page.keyboard.press('Escape');
    },
    backup: async () => {
      await id('backup-folder').fill(test.info().outputPath('backups'));
      await id('backup-dialog-now').click();
      await expect(id('backup-state')).toContainText(/shop[^/]*\.db/, { timeout: 30_000 });
    },
    'lease-expiry': () => expectShop({ isLeaseExpiryPaused: true }),
    'read-only': () => expectShop({ readOnly: true }),
    'allow-writing': async () => {
      await confirm('allow-writing-do');
      await expectShop({ readOnly: false });
    },
    guard: () => expectShop({ guarded: true }),
    unguard: async () => {
      await id('guard-name').fill('shop');
      await confirm('guard-do');
      await expectShop({ guarded: false });
    },
    look: async () => {
      await id('look-group').fill('Retail');
      await confirm('look-save');
      await expectShop({ group: 'Retail' });
    },
    clone: async () => {
      await confirm('clone-do');
      await expect.poll(() => summaryOf('shop-copy')).toMatchObject({ nodeCount: 1 });
    },
    'cluster-settings': async () => {
      await id('cluster-settings-quota').fill('1');
      await confirm('cluster-settings-do');
      await expectShop({ health: 'healthy', setup: { quotaBytes: 2 ** 30 } });
    },
    reset: async () => {
      await confirm('reset-do');
      await expect(async () => expect(await keysOf(shop)).toEqual({})).toPass();
    },
    'sample-start': () => expect.poll(async () => (await shop.local('/')).size).toBeGreaterThan(1),
    'sample-stop': () => expect.poll(() => keysOf(shop)).toEqual({}),
    stop: async () => {
      await confirm('stop-dialog-do');
      await expectShop({ health: 'stopped' });
    },
    start: () => expectShop({ health: 'healthy' }),
    secure: async () => {
      await confirm('secure-do');
      await expect(id('connection')).toContainText('shop');
      await page.keyboard.press('Escape');
      await expectShop({ certificates: expect.anything() });
    },
    'client-host': async () => {
      await id('client-host-text').fill('10.0.2.2=127.0.0.1');
      await confirm('client-host-do');
      await expect(id('connection')).toContainText('shop');
      await page.keyboard.press('Escape');
      await expectShop({ clientHost: expect.anything() });
    },
    remove: async () => {
      await confirm('remove-do');
      await expect.poll(() => summaryOf('shop')).toBeUndefined();
    },
  };

  const offered = new Set<string>();
  for (const [entry, finish] of Object.entries(entries)) {
    await test.step(entry, async () => {
      await id('sidebar-dev').click();
      await id('sidebar-shop').click({ button: 'right' });
      await expect(id(`menu-${entry}`)).toBeVisible();
      const items = page.getByRole('menuitem');
      for (const item of await items.evaluateAll((all) =>
        all.map(({ dataset }) => dataset.testid),
      )) {
        offered.add(`${item}`.slice('menu-'.length));
      }
      await id(`menu-${entry}`).click();
      await finish();
      expect(await stateOfDev()).toEqual(before);
    });
  }
  expect([...offered].sort(), 'each entry needs a step').toEqual(Object.keys(entries).sort());
  shop.close();
});

test(
  'a backup of a local cluster is restored into that cluster, beside a running dev',
  { tag: [inFull.tag, ownApp.tag] },
  async ({ page, dataDir, target }, info) => {
    const name = 'payments-staging';
    const own = await addLocal(dataDir, name);
    await target.client.put(LOG_LEVEL, 'dev');
    await own.put(TIMEOUTS, '{"connectMs":250,"requestMs":2000}');
    const saved = await keysOf(own);
    await page.getByTestId(`sidebar-${name}`).click();
    await healthy(page);
    const file = await backUp(page, info.outputPath('backups'));

    // The user starts from the cluster, or opens a file that its backup record names.
    for (const from of [name, null]) {
      await own.delete(TIMEOUTS);
      await showWhatIsGone(page, file, from);
      await restoreAll(page, name);
      expect(await keysOf(own)).toEqual(saved);
    }

    await showWhatIsGone(page, file, 'dev');
    const warning = `This snapshot came from ${name}, not from dev.`;
    await expect(page.getByTestId('compare-notice')).toHaveText(warning);
    await page.getByTestId('compare-row').click();
    await screenshots(page, 'compare-other-origin');
    await page.getByTestId('compare-apply-right').click();
    await expect(page.getByTestId('apply-other-origin')).toHaveText(warning);
    await screenshots(page, 'apply-other-origin');
    expect(await keysOf(target.client)).toEqual({ [LOG_LEVEL]: 'dev' });
    own.close();
  },
);

test(
  'a backup of an etcd whose members have changed is restored into it, beside a running dev',
  { tag: [inFull.tag, ownApp.tag] },
  async ({ page, target }, info) => {
    test.skip(!hasEtcd, 'etcd and etcdctl are not on PATH');
    const etcd = await startMember('etcd');
    const learner = await addLearner([etcd]);
    try {
      const name = 'production';
      await target.client.put(LOG_LEVEL, 'dev');
      await etcd.client.put(TIMEOUTS, '{"connectMs":250,"requestMs":2000}');
      const saved = await keysOf(etcd.client);
      await addRemote(page, etcd.address, name);
      const file = await backUp(page, info.outputPath('backups'));
      const renamed = info.outputPath('nightly.db');
      copyFileSync(file, renamed);

      await showWhatIsGone(page, renamed, null);
      await expect(page.getByTestId('compare-choose-origin')).toBeVisible();
      await expect(page.getByTestId('compare-right-cluster')).toHaveValue('');
      await expect(page.getByTestId('compare-run')).toBeDisabled();
      await screenshots(page, 'compare-choose-origin');

      for (const [path, from] of [
        [renamed, name],
        [file, null],
      ] as const) {
        await etcd.client.delete(TIMEOUTS);
        await showWhatIsGone(page, path, from);
        await restoreAll(page, name);
        expect(await keysOf(etcd.client)).toEqual(saved);
      }
      expect(await keysOf(target.client)).toEqual({ [LOG_LEVEL]: 'dev' });
    } finally {
      await learner.dispose();
      await etcd.dispose();
    }
  },
);

test(
  'the top menu of Keys copies only the selected keys, to the cluster that the user chooses',
  inFull,
  async ({ page, dataDir, target }) => {
    const staging = await addLocal(dataDir, 'payments-staging');
    const production = await addLocal(dataDir, 'payments-production');
    for (const key of [LOG_LEVEL, TIMEOUTS, `${TIMEOUTS}.bak`]) await target.client.put(key, 'dev');
    await goTo(page, 'keys');
    const rows = page.getByTestId('key-row');
    const tick = async (index: number) => {
      await rows.nth(index).hover();
      await rows.nth(index).getByRole('checkbox').check();
    };
    await tick(0);
    await page.keyboard.press('ControlOrMeta+a');
    await expect(page.getByTestId('keys-marked')).toContainText('All keys');
    await page.getByTestId('keys-marked').getByRole('button').last().click();

    for (const index of [0, 1]) await tick(index);
    await rows.last().click({ button: 'right' });
    await screenshots(page, 'keys-selection-menu');
    await page.keyboard.press('Escape');
    await page.getByTestId('keys-more').click();
    await page.getByTestId('menu-export').click();
    await expect(page.getByTestId('export-start')).toHaveText('Export 2 keys');
    await screenshots(page, 'keys-export-count');
    await page.keyboard.press('Escape');

    await page.getByTestId('keys-more').click();
    await page.getByTestId('menu-copy-to').click();
    await expect(page.getByTestId('copy-cluster')).toHaveValue('');
    await expect(page.getByTestId('dialog-cluster')).toHaveCount(0);
    await expect(page.getByTestId('apply-run')).toBeDisabled();
    await screenshots(page, 'compare-copy-empty');
    await page.getByTestId('copy-cluster').selectOption('payments-staging');
    await expect(page.getByTestId('apply-run')).toHaveText('Copy 2 keys');
    await page.getByTestId('apply-run').click();
    await expect(page.getByTestId('bulk-outcome')).toContainText('2 keys copied');
    expect(await keysOf(staging)).toEqual({ [LOG_LEVEL]: 'dev', [TIMEOUTS]: 'dev' });
    expect(await keysOf(production)).toEqual({});
    staging.close();
    production.close();
  },
);
