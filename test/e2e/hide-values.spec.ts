import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Page } from '@playwright/test';
import { EtcdConnection } from '#remote/connection.ts';
import { fillStore } from '#services/kubernetes/testing/fill-store.ts';
import { inFull } from '../support/full.ts';
import { stumbles } from './a11y.ts';
import { expect, goTo, ownApp, screenshots, sidebarViews, test } from './fixtures.ts';
import { importFrom } from './keys/editing.ts';

/** No mask takes this word for a credential. */
const WORD = 'marzipan';
const FOLDER = '/config/production/eu-west-1/checkout/';
const [SETTINGS, BANNER, RETIRED] = ['settings.json', 'banner', 'retired'].map(
  (name) => FOLDER + name,
) as [string, string, string];
const settings = (pool: number) => JSON.stringify({ flavour: `${WORD}-${pool}`, pool });

/** Returns the texts, attributes and fields of the page and its shadow roots that contain the word. */
function findWord(page: Page): Promise<string[]> {
  return page.evaluate((word) => {
    const textsIn = (root: Document | ShadowRoot): string[] =>
      [...root.querySelectorAll('*')].flatMap((element) => [
        ...[...element.childNodes].map((node) => node.nodeValue ?? ''),
        ...[...element.attributes].map(({ value }) => value),
        'value' in element ? String(element.value) : '',
        ...(element.shadowRoot ? textsIn(element.shadowRoot) : []),
      ]);
    // A difference splits a word into several elements.
    const texts = [
      ...textsIn(document),
      document.body.textContent,
      ...(Reflect.get(window, 'notified') ?? []),
    ];
    return texts.filter((text) => text.includes(word)).map((text) => text.slice(0, 200));
  }, WORD);
}

/** Waits for what stands in for a value, and then checks the entire page. */
async function expectHidden(
  page: Page,
  testid: string,
  text: string | RegExp = /hidden|Reveal/,
): Promise<void> {
  await expect(
    page.getByTestId(testid).filter({ hasText: text, visible: true }).first(),
  ).toBeVisible();
  expect(await findWord(page), testid).toEqual([]);
}

/** Also checks that the place has the word, which Reveal then shows. */
async function expectRevealable(page: Page, testid: string): Promise<void> {
  await expectHidden(page, testid);
  await page.getByTestId(testid).getByTestId('value-reveal').first().click();
  await expect.poll(() => findWord(page), testid).not.toEqual([]);
}

async function open(page: Page, view: string, params: Record<string, string>): Promise<void> {
  const route = `${view}?${new URLSearchParams(params)}`;
  await page.evaluate(
    `location.hash = location.hash.split('/').slice(0, 3).join('/') + '/${route}'`,
  );
}

/** A headless browser never grants the permission, so this records the notifications instead. */
const RECORD_NOTIFICATIONS = `{
  window.notified = [];
  window.Notification = class extends Notification {
    static permission = 'granted';
    constructor(title, options) {
      super(title, options);
      window.notified.push(JSON.stringify([title, options]));
    }
  };
}`;

test(
  'Hide values leaves no value in any view, dialog or notification',
  ownApp,
  async ({ page, dataDir, target: { client }, etcd3 }) => {
    test.slow();
    const id = (testid: string) => page.getByTestId(testid);
    const closeOverlay = () => page.keyboard.press('Escape');
    await page.evaluate(RECORD_NOTIFICATIONS);
    await goTo(page, 'clients');
    await id('clients-record').click();
    await expect(id('nav-clients')).toContainText('REC');
    await client.put(SETTINGS, settings(5));
    const before = String((await client.put(RETIRED, `${WORD} is retired`)).header?.revision);
    await client.put(BANNER, `${WORD}: on sale`);

    await test.step('the switch hides a value that is open', async () => {
      await open(page, 'keys', { key: SETTINGS });
      await expect(id('key-value')).toContainText(WORD);
      await id('keys-more').click();
      await id('menu-hide-values').click();
      await expectHidden(page, 'key-pane');
      await expect(id('values-hidden')).toBeVisible();
      expect(await stumbles(page)).toEqual([]);
      await screenshots(page, 'hidden-keys');
    });

    await test.step('Watch and its notifications', async () => {
      await open(page, 'watch', { key: FOLDER, prefix: '1' });
      await expect(id('watch-status')).toHaveText('Live');
      await id('watch-pause').focus();
      await page.keyboard.press('r');
      await id('rule-prefix').fill(FOLDER);
      await id('rule-add').click();
      await closeOverlay();
      await client.put(SETTINGS, settings(9));
      await client.delete(RETIRED);
      await client.put(`${FOLDER}notes`, `${WORD}: new`);
      await expect(id('watch-event')).toHaveCount(3);
      await expect.poll(() => page.evaluate('window.notified.length')).toBeGreaterThan(0);
      await expectHidden(page, 'watch-event', /flavour, pool:\s*hidden/);
      for (const event of (await id('watch-event').all()).toReversed()) {
        await event.click();
        await expectRevealable(page, 'watch-detail');
      }
      await id('watch-detail').getByTestId('value-reveal').click();
      await screenshots(page, 'hidden-watch');
    });

    await test.step('Keys', async () => {
      await open(page, 'keys', { key: SETTINGS });
      await expect(id('key-edit')).toBeDisabled();
      await expectRevealable(page, 'key-pane');
      await id('key-row').filter({ hasText: 'banner' }).click();
      await expect(id('key-name')).toContainText('banner');
      await id('key-row').filter({ hasText: 'settings.json' }).click();
      await expect(id('key-name')).toContainText('settings.json');
      await expectHidden(page, 'key-pane');
      await page.getByRole('tab', { name: 'History' }).click();
      await expectHidden(page, 'history-row', 'flavour');
      await screenshots(page, 'hidden-versions');
      await expectRevealable(page, 'key-pane');
      await open(page, 'keys', { key: SETTINGS, compare: BANNER });
      await expectRevealable(page, 'key-comparison');
      await open(page, 'keys', { search: 'marzi', values: '1' });
      await expectHidden(page, 'key-row', 'notes');
    });

    await test.step('an edit, its review and its command', async () => {
      await open(page, 'keys', { key: SETTINGS });
      await expectRevealable(page, 'key-pane');
      await id('key-edit').click();
      await id('draft-input').fill(settings(9).replace('"pool":9', '"pool":12'));
      await id('key-row').filter({ hasText: 'banner' }).click();
      await client.put(SETTINGS, settings(9).replace('-9', '-theirs'));
      await id('changes-review').click();
      await expectHidden(page, 'their-field', /flavour\s*hidden/);
      await screenshots(page, 'hidden-review');
      await expectRevealable(page, 'change-item');
      await id('change-item').getByTestId('value-reveal').click();
      await id('changes-save').click();
      await expectHidden(page, 'toast', 'Saved');
    });

    await test.step('a transaction, a past version and an import', async () => {
      await id('keys-more').click();
      await id('menu-txn').click();
      await id('txn-add-success-get').click();
      await id('txn-key').last().fill(SETTINGS);
      await id('txn-run').click();
      await expectHidden(page, 'txn-result');
      await screenshots(page, 'hidden-txn');
      await id('txn-code-show').click();
      await expectRevealable(page, 'txn-code-popover');
      await closeOverlay();
      await expectRevealable(page, 'txn-success');
      await id('txn-close').click();

      await open(page, 'keys', { key: SETTINGS, rev: before });
      await id('past-restore').click();
      await expectRevealable(page, 'past-restore-dialog');
      await closeOverlay();
      await id('past-back').click();

      const file = join(dataDir, 'import.jsonl');
      const entries = [
        { key: SETTINGS, value: settings(1) },
        { key: RETIRED, value: WORD },
      ];
      writeFileSync(file, entries.map((entry) => JSON.stringify(entry)).join('\n'));
      await importFrom(page, file);
      await expectHidden(page, 'import-new');
      await expectHidden(page, 'import-difference');
      await id('import-difference').click();
      await expectHidden(page, 'import-choice', 'Reveal');
      await screenshots(page, 'hidden-import');
      await expectRevealable(page, 'import-choice');
      await closeOverlay();
    });

    await test.step('History and Compare', async () => {
      await goTo(page, 'history');
      await expectHidden(page, 'history-entry', 'flavour');
      await id('history-entry')
        .filter({ hasText: /Deleted.*retired/s })
        .click();
      await expectHidden(page, 'history-detail', 'Reveal');
      await screenshots(page, 'hidden-history');
      await id('history-restore-code-show').click();
      await expectRevealable(page, 'history-restore-code-popover');
      await closeOverlay();
      await id('history-revert').click();
      await expectHidden(page, 'revert-sample');
      await closeOverlay();
      await expectRevealable(page, 'history-detail');

      await open(page, 'compare', { prefix: FOLDER, rev: before, to: 'dev' });
      await expectHidden(page, 'compare-row', 'flavour');
      await id('compare-apply-right').click();
      await expectHidden(page, 'plan-sample');
      await closeOverlay();
      await id('compare-row').filter({ hasText: 'settings.json' }).click();
      await expectHidden(page, 'compare-detail', 'Reveal');
      await screenshots(page, 'hidden-compare');
      await expectRevealable(page, 'compare-detail');
    });

    await test.step('Leases, Clients and Raft', async () => {
      const lease = etcd3.lease(600, { autoKeepAlive: false });
      const hex = BigInt(await lease.grant()).toString(16);
      await lease.put(`/leader/scheduler/${hex}`).value(WORD);
      await open(page, 'leases', { id: hex });
      await expectHidden(page, 'lease-value');
      await screenshots(page, 'hidden-leases');
      await page.getByRole('radio', { name: 'Locks and elections' }).click();
      await expectHidden(page, 'lock-holder', /leader|holds/);

      await etcd3
        .if(BANNER, 'Value', '==', `${WORD}?`)
        .then(etcd3.put(BANNER).value(WORD))
        .commit();
      await goTo(page, 'clients');
      await page
        .locator('[data-testid=request-row][data-method=Txn][data-failed=true]')
        .last()
        .click();
      await expectHidden(page, 'request-value');
      await expect(id('request-reason')).toContainText('a masked value');
      await screenshots(page, 'hidden-clients');
      await id('request-command-show').click();
      await expectRevealable(page, 'request-command-popover');
      await closeOverlay();
      await id('request-value').first().click();
      await expectRevealable(page, 'request-fields');

      await goTo(page, 'raft');
      await id('open-lab').click();
      await page.getByRole('tab', { name: 'Reads' }).click();
      await id('reads-key').fill(BANNER);
      await id('reads-key').press('Enter');
      await expectHidden(page, 'linearizable');
    });

    await test.step('every view of the sidebar', async () => {
      for (const view of await sidebarViews(page)) {
        await goTo(page, view);
        expect(await findWord(page), view).toEqual([]);
      }
    });

    await test.step('the setting is stored, and the palette and the title bar switch it', async () => {
      await page.evaluate('localStorage.clear()');
      await open(page, 'keys', { key: BANNER });
      await page.reload();
      await expectHidden(page, 'key-pane');
      await id('values-hidden').click();
      await id('menu-show-values').click();
      await expect(id('key-value')).toContainText(WORD);
      await id('open-palette').click();
      await id('palette-hide-values').click();
      await expectHidden(page, 'key-pane');
      await page.keyboard.press('ControlOrMeta+,');
      await expect(id('settings-hide-values')).toBeChecked();
      await screenshots(page, 'hidden-settings');
    });
  },
);

test('Hide values hides Kubernetes objects and their manifests', {
  tag: [inFull.tag, ownApp.tag],
}, async ({ page, target: { client, nodes } }) => {
  const key = '/registry/configmaps/shop/flavours';
  const metadata = { name: 'flavours', namespace: 'shop' };
  const object = { apiVersion: 'v1', kind: 'ConfigMap', metadata, data: { flavour: WORD } };
  const etcd = new EtcdConnection(nodes);
  await fillStore(etcd).finally(() => etcd.dispose());
  const { header } = await client.put(key, JSON.stringify(object));
  await page.getByTestId('open-palette').click();
  await page.getByTestId('palette-hide-values').click();
  await goTo(page, 'kubernetes');
  await expectHidden(page, 'kubernetes-group', /./);
  await open(page, 'keys', { key, rev: String(header?.revision) });
  await page.getByTestId('key-pane').getByTestId('manifests-open').click();
  await expectHidden(page, 'manifests-dialog');
  await screenshots(page, 'hidden-manifests');
  await expectRevealable(page, 'manifests-dialog');
});

test('the details of a masked row wait for Reveal', async ({ page, target: { client } }) => {
  const key = `${FOLDER}db/password`;
  const rev = String((await client.put(key, `${WORD}-old`)).header?.revision);
  await client.put(key, `${WORD}-new`);
  await open(page, 'keys', { key });
  await expectHidden(page, 'key-pane');
  await screenshots(page, 'masked-key');
  await expectRevealable(page, 'key-pane');
  await page.getByRole('tab', { name: 'History' }).click();
  await expectRevealable(page, 'key-pane');
  await goTo(page, 'history');
  await page.getByTestId('history-entry').first().click();
  await expectRevealable(page, 'history-detail');
  await open(page, 'compare', { prefix: FOLDER, rev, to: 'dev' });
  await page.getByTestId('compare-row').click();
  await expectRevealable(page, 'compare-detail');
});
