import type { Page } from '@playwright/test';
import { inFull } from '../support/full.ts';
import { stumbles } from './a11y.ts';
import { Examples } from './examples.ts';
import { expect, goTo, putMany, runCode, screenshots, test } from './fixtures.ts';

const examples = new Examples();
test.afterEach(() => examples.stop());

/** The first two steps of every explanation. */
async function startRecording(page: Page): Promise<void> {
  await goTo(page, 'clients');
  await page.getByTestId('clients-record').click();
  await expect(page.getByTestId('clients-say')).toContainText('Requests are being recorded');
}

const rowsOf = (page: Page, selector: string) =>
  page.locator(`[data-testid=request-row]${selector}`);
/** Only Linux shows which process has a connection. Elsewhere a client has the name of its user agent. */
const named = (name: string) =>
  process.platform === 'linux' ? `node ${name}.mjs` : 'grpc-node-js';

test('explains why a stale compare-and-swap failed', async ({ page, target }) => {
  await startRecording(page);
  await examples.start('stale-swap', target.nodes[1]);
  await rowsOf(page, '[data-method=Txn][data-failed=true]').first().click();

  const [sold] = (await target.client.get('/shop/stock/lamp')).kvs;
  await expect(page.getByTestId('request-reason')).toHaveText(
    `Comparison 1 was false: it expected mod_revision = ${sold?.createRevision} for /shop/stock/lamp, but the actual mod_revision was ${sold?.modRevision}.`,
  );
  await expect(page.getByTestId('request-detail')).toContainText(named('stale-swap'));
  await expect(page.getByTestId('request-fields')).toContainText('request_put');
  await expect(page.getByTestId('requests-held')).toBeVisible();
  await screenshots(page, 'clients-comparison');
  expect(await stumbles(page)).toEqual([]);
  expect(await runCode(page, 'request-command', 'etcdctl')).toContain('FAILURE');
});

test('explains the expiry of a lease that was never renewed', inFull, async ({ page, target }) => {
  await startRecording(page);
  await examples.start('lost-lease', target.nodes[2]);
  await rowsOf(page, '[data-method=LeaseExpired]').click();

  await expect(page.getByTestId('request-reason')).toContainText(/never renewed.*TTL of 10 s/);
  await expect(page.getByTestId('request-keys')).toContainText('/shop/workers/packer');
  await expect(page.getByTestId('request-detail')).toContainText(named('lost-lease'));
  await screenshots(page, 'clients-expiry');
});

test(
  'explains why a watch on the wrong prefix gets no events',
  inFull,
  async ({ page, target }) => {
    await startRecording(page);
    await examples.start('wrong-prefix', target.nodes[0]);
    // A client gets another row once its process is known.
    await page
      .getByTestId('client-row')
      .filter({ hasText: '1 watch' })
      .filter({ hasText: named('wrong-prefix') })
      .click();

    await expect(page.getByTestId('client-watch')).toHaveText(
      /shop\/settings\/\*\s+No events, and no key exists in this range/,
    );
    await expect(rowsOf(page, '')).toHaveText([/Watch\s+shop\/settings/, /Put\s+\/shop\/settings/]);
    await screenshots(page, 'clients-watch');
    expect(await stumbles(page)).toEqual([]);

    // The key confirms it, and the recording continues in other views.
    await rowsOf(page, '[data-method=Put]').click();
    await page.getByTestId('request-open-key').click();
    await expect(page.getByTestId('key-writer')).toContainText(named('wrong-prefix'));
    await expect(page.getByTestId('key-watchers')).toHaveCount(0);
    await expect(page.getByTestId('nav-clients')).toContainText('REC');
    const watch = target.client.watch({ key: '/shop/settings/currency' }, () => {});
    await expect(page.getByTestId('key-watchers').getByRole('button')).toHaveCount(1);
    await screenshots(page, 'clients-key');
    expect(await stumbles(page)).toEqual([]);
    watch.cancel();
  },
);

test(
  'filters a flood of requests, masks secrets, and stops recording',
  inFull,
  async ({ page, target: { client } }) => {
    await startRecording(page);
    await client.put(
      '/registry/secrets/a/b',
      '{"kind":"Secret","apiVersion":"v1","data":{"k":"aHVudGVyMg=="}}',
    );
    for (let i = 0; i < 25; i++)
      await Promise.all(Array.from({ length: 100 }, () => client.get('/flood', true)));
    await putMany(client, 1, () => ['/last', '1']);
    await expect(page.getByTestId('requests-count')).toContainText('The newest 2,000');
    await expect(rowsOf(page, '').last()).toBeInViewport();

    await page.getByTestId('requests-prefix').fill('/registry/');
    await expect(rowsOf(page, '')).toHaveCount(1);
    await rowsOf(page, '').click();
    const detail = page.getByTestId('request-detail');
    await expect(detail).toContainText('The equivalent command contains a secret value');
    await detail.getByTestId('request-value').click();
    await expect(detail.getByTestId('value-reveal')).toHaveCount(2);
    await expect(detail).not.toContainText('aHVudGVyMg');
    await detail.getByTestId('value-reveal').first().click();
    await expect(detail).toContainText('aHVudGVyMg');

    await page.getByTestId('requests-prefix').fill('');
    await page.getByTestId('requests-method').selectOption('Member');
    await expect(page.getByTestId('requests-none')).toBeVisible();
    await page.getByTestId('clients-more').click();
    await page.getByTestId('menu-own').click();
    await expect(rowsOf(page, '[data-method=MemberList]').first()).toBeVisible();
    await page.getByTestId('clients-record').click();
    await expect(page.getByTestId('clients-say')).toContainText('not being recorded');
    await expect(page.getByTestId('nav-clients')).not.toContainText('REC');
  },
);
