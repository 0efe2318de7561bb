/**
 * Recovery drills: accidents are buried in a real etcd, the app starts afterwards, and an operator takes the steps on the
 * screen. The store is then compared with the true keys. To run the seeds 1 to 500, optionally on another build:
 *
 *     SEED=1 TRIALS=500 DRILL_CHECKOUT=../built-checkout npm run test:e2e -- --project=browser drills
 */
import { resolve } from 'node:path';
import { connectToApp } from '#hosts/control/client.ts';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { TestClient } from '../../support/client.ts';
import { removeDir, startMember, tempDir } from '../../support/cluster.ts';
import { inFull } from '../../support/full.ts';
import { trials } from '../../support/trials.ts';
import { addRemote, expect, goTo, healthy, screenshots, test } from '../fixtures.ts';
import { openInBrowser, serve } from '../hosts.ts';
import { generateDrill, KINDS, rewritingDrill } from './accident.ts';
import { judge } from './judge.ts';
import { recover } from './operator.ts';
import { readStore, STORES, type Store, stage } from './store.ts';

const FIRST_SEED = Number(process.env.SEED ?? 1);
const SEEDS = trials(KINDS.length * STORES.length);
/** Drills share a store, because its history takes longer to write than a recovery. */
const SEEDS_PER_STORE = Math.min(25, Math.ceil(SEEDS / STORES.length));
const CHECKOUT = process.env.DRILL_CHECKOUT;

async function hideKeys(dataDir: string, clusterId: string, prefixes: string[]): Promise<void> {
  const client = await connectToApp(dataDir);
  if (client === null) throw new Error('the app is not running');
  const value = JSON.stringify(prefixes.map((one) => ({ kind: 'prefix', value: one })));
  await client.call('workspace.set', {
    clusterId,
    name: `raftdeck.hidden-keys.${clusterId}`,
    value,
  });
  await client.close();
}

for (const [store, areDeleted] of [
  [STORES[0], false],
  [STORES[2], false],
  [STORES[2], true],
] as [Store, boolean][]) {
  test(
    `keys that were rewritten 50 times${areDeleted ? ' and deleted' : ''} get their earlier value in a ${store.name}`,
    inFull,
    async ({ page }) => {
      test.skip(!hasEtcd, 'etcd was not found');
      test.setTimeout(300_000);
      const etcd = await startMember('etcd');
      const client = new TestClient(etcd.clientUrl);
      try {
        const drill = rewritingDrill(1, areDeleted);
        await stage(client, store, [drill]);
        const expected = await readStore(client);
        await addRemote(page, etcd.address);
        const clusterId = /#\/c\/([^/]+)/.exec(page.url())?.[1] ?? '';
        const params = new URLSearchParams({
          prefix: drill.search.prefix,
          search: drill.search.prefix,
        });
        await page.evaluate(`location.hash = '#/c/${clusterId}/history?${params}'`);
        const id = (name: string) => page.getByTestId(name);
        const previewAll = async () => {
          await id('history-entry').first().locator('.kind').click();
          await page.keyboard.press('ControlOrMeta+a');
          await id('history-revert').click();
          await expect(id('revert-form')).toHaveAttribute('data-phase', 'checked');
        };
        await previewAll();
        if (store.ballastMib > 0) {
          await expect(id('revert-unlisted')).toBeVisible();
          await expect(id('revert-run')).toBeDisabled();
          await screenshots(page, 'revert-unlisted');
          await page.keyboard.press('Escape');
          await id('history-clear').click();
          await id('history-replay').click();
          await id('replay-confirm').click();
          // The replay pauses after 100 changes, and the net changes before them are listed again.
          await expect(id('history-entry').nth(5)).toBeVisible();
          await expect(id('history-replay')).toBeEnabled();
          await previewAll();
        }
        await expect(id('revert-run')).toBeEnabled();
        await id('revert-run').click();
        await id('bulk-outcome').waitFor();
        expected.delete(`${drill.search.prefix}first`);
        for (const { key } of drill.keys.old) expected.set(key, 'good');
        expect(await readStore(client)).toEqual(expected);
      } finally {
        client.close();
        await etcd.dispose();
      }
    },
  );
}

for (let batch = 0; batch * SEEDS_PER_STORE < SEEDS; batch++) {
  const store = STORES[batch % STORES.length] as Store;
  const first = FIRST_SEED + batch * SEEDS_PER_STORE;
  const drills = Array.from({ length: SEEDS_PER_STORE }, (_, i) => generateDrill(first + i));

  test(
    `${drills.length} accidents from seed ${first} are recovered from a ${store.name}`,
    inFull,
    async () => {
      test.skip(!hasEtcd, 'etcd was not found');
      test.setTimeout(240_000 + drills.length * 60_000);
      const etcd = await startMember('etcd');
      const client = new TestClient(etcd.clientUrl);
      const logs = await stage(client, store, drills);
      const dataDir = tempDir();
      const app = await openInBrowser(
        await serve(dataDir, CHECKOUT && resolve(CHECKOUT, 'bin/raftdeck')),
      );
      try {
        const { page } = app;
        page.setDefaultTimeout(60_000);
        await page.setViewportSize({ width: 1400, height: 1000 });
        await healthy(page);
        await addRemote(page, etcd.address);
        const clusterId = /#\/c\/([^/]+)/.exec(page.url())?.[1] ?? '';
        const problems: string[] = [];
        for (const [drill, log] of logs) {
          await goTo(page, 'users');
          await hideKeys(dataDir, clusterId, drill.search.hidden);
          const before = await readStore(client);
          const found = await recover(page, clusterId, drill, log).then(
            async (report) =>
              judge({ drill, store, log, report, before, after: await readStore(client) }),
            async (error: Error) => {
              await page.screenshot({ path: test.info().outputPath(`${drill.seed}.png`) });
              await page.reload();
              return [error.message];
            },
          );
          problems.push(
            ...found.map(
              (one) =>
                `seed ${drill.seed}, ${drill.kind}, ${drill.method}, ${JSON.stringify(drill.search)}: ${one}`,
            ),
          );
        }
        expect(problems).toEqual([]);
      } finally {
        await app.close();
        client.close();
        await etcd.dispose();
        removeDir(dataDir);
      }
    },
  );
}
