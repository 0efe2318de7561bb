import { gzipSync } from 'node:zlib';
import type { Page } from '@playwright/test';
import type { Etcd3 } from 'etcd3';
import { inFull } from '../../support/full.ts';
import { has } from '../../support/programs/find.ts';
import {
  copied,
  expect,
  goTo,
  inShell,
  numberText,
  runCode,
  screenshots,
  test,
} from '../fixtures.ts';
import { keyAction, saveChanges } from './editing.ts';

const CHECKOUT = {
  service: 'checkout',
  maxAttempts: 3,
  backoff: { initialMs: 100, factor: 2, maxMs: 2000, jitter: 'full' },
  retryOn: ['UNAVAILABLE', 'RESOURCE_EXHAUSTED'],
  deadlineMs: 8000,
  hedging: { enabled: false },
  owner: 'payments@example.com',
};
const pretty = (value: unknown) => JSON.stringify(value, null, 2);

async function show(page: Page, key: string): Promise<void> {
  await goTo(page, 'keys');
  await page.getByTestId('keys-search').fill(key);
  const name = key.slice(key.lastIndexOf('/') + 1);
  await page.getByTestId('key-row').filter({ hasText: name }).first().click();
  await expect(page.getByTestId('key-name')).toContainText(name);
}

/** Replaces the text of a CodeMirror editor, as typing it would. */
async function write(page: Page, testid: string, text: string): Promise<void> {
  const editor = page.getByTestId(testid);
  await editor.click();
  await page.keyboard.press('ControlOrMeta+A');
  await page.keyboard.insertText(text);
}

/** Returns the key's mod revision, or 0 if the key does not exist. */
async function revisionOf(client: Etcd3, key: string): Promise<number> {
  const { kvs } = await client.get(key).exec();
  return Number(kvs[0]?.mod_revision ?? 0);
}

test.describe('the key detail pane', () => {
  test(
    'detects the format of a value, and remembers a manually chosen format',
    inFull,
    async ({ page, etcd3: client }) => {
      const kubernetes = Buffer.concat([
        Buffer.from('k8s\0'),
        message([1, message([1, 'v1'], [2, 'ConfigMap'])], [2, configMap()], [3, ''], [4, '']),
      ]);
      await client.put('/v/a.json').value('{"b":[1,2],"id":12345678901234567890}');
      await client.put('/v/b.yaml').value('# limits\nlimits:\n  cpu: 2\nnames:\n  - a\n');
      await client.put('/v/c.xml').value('<beans><bean id="x"><p>1</p></bean></beans>');
      await client.put('/v/d.gz').value(gzipSync('{"packed":true}'));
      await client.put('/v/e.bomb').value(gzipSync(Buffer.alloc(20 * 1024 * 1024)));
      await client.put('/v/f.pb').value(message([1, 150], [2, message([1, 'inner'], [2, 7])]));
      await client.put('/v/g.k8s').value(kubernetes);
      await client.put('/v/h.bin').value(Buffer.from([0, 255, 254, 1]));
      const pane = page.getByTestId('value-pane');
      const expectKind = async (key: string, kind: string, text: string | RegExp) => {
        await show(page, key);
        await expect(pane).toHaveAttribute('data-mode', kind);
        await expect(pane).toContainText(text);
      };
      await expectKind('/v/a.json', 'json', '"id": 12345678901234567890');
      await screenshots(page, 'detail-json');
      await expectKind('/v/b.yaml', 'yaml', 'cpu: 2');
      await expectKind('/v/c.xml', 'xml', /^\d*.*<bean id="x">/s);
      await expectKind('/v/d.gz', 'unpacked', '"packed": true');
      await expect(page.getByTestId('value-facts')).toContainText('gzip');
      await show(page, '/v/e.bomb');
      await expect(page.getByTestId('value-problem')).toContainText('16 MiB');
      await screenshots(page, 'detail-bomb');
      await expectKind('/v/f.pb', 'protobuf', '1: "inner"');
      await expectKind('/v/g.k8s', 'kubernetes', 'namespace: kube-system');
      await expect(page.getByTestId('value-decoded')).toContainText(
        'ConfigMap kube-system/coredns',
      );
      await screenshots(page, 'detail-k8s');
      await expectKind('/v/h.bin', 'hex', '00 ff fe 01');

      await show(page, '/v/a.json');
      await page.getByTestId('value-mode').selectOption('base64');
      await expect(pane).toContainText('eyJiIjpb');
      await show(page, '/v/b.yaml');
      await expect(pane).toHaveAttribute('data-mode', 'base64');
      await page.reload();
      await show(page, '/v/b.yaml');
      await expect(pane).toHaveAttribute('data-mode', 'base64');
      await page.getByTestId('value-mode').selectOption('auto');
      await expect(pane).toHaveAttribute('data-mode', 'yaml');
    },
  );

  test(
    'shows the size, revisions, version and lease countdown',
    inFull,
    async ({ page, etcd3: client }) => {
      const lease = client.lease(60);
      await lease.put('/on-lease').value('first');
      await client.put('/on-lease').value('second').ignoreLease().exec();
      const { kvs } = await client.get('/on-lease').exec();
      const kv = kvs[0];
      await show(page, '/on-lease');
      const version = page.getByTestId('key-version');
      await expect(version).toContainText('Version 2, changed');
      await expect(version).toContainText(numberText(Number(kv?.mod_revision)));
      await keyAction(page, 'metadata');
      const created = numberText(Number(kv?.create_revision));
      await expect(page.getByTestId('key-create')).toContainText(created);
      await expect(page.getByTestId('key-size')).toHaveText('6 B');
      const left = page.getByTestId('key-lease-left');
      await expect(left).toContainText('of 1 min');
      const before = await left.textContent();
      await expect(left).not.toHaveText(before ?? '');
      await screenshots(page, 'detail-lease');
      await lease.revoke();
      await expect(page.getByTestId('key-gone')).toBeVisible();
      await screenshots(page, 'detail-gone');
      await page.getByTestId('gone-history').click();
      await expect(page.getByTestId('history-row')).toHaveCount(3);
      await expect(page.getByTestId('history-row').first()).toHaveAttribute('data-kind', 'delete');
    },
  );

  test('validates and formats an edit, shows its diff, and saves it by keyboard', async ({
    page,
    etcd3: client,
  }) => {
    await client.put('/e/config.json').value(pretty(CHECKOUT));
    await client.put('/e/app.yaml').value('a:   1\nb:\n    - x\n');
    await client.put('/e/one-line.json').value(JSON.stringify(CHECKOUT));
    await show(page, '/e/config.json');
    await page.keyboard.press('e');
    const input = page.getByTestId('draft-input');
    await expect(input).toBeFocused();
    await write(page, 'draft-input', '{"maxAttempts": }');
    await expect(page.getByTestId('draft-issue')).toContainText('Invalid JSON at line 1');
    await screenshots(page, 'detail-issue');
    await page.getByTestId('draft-mode').selectOption('text');
    await expect(page.getByTestId('draft-issue')).toContainText('Invalid JSON at line 1');
    await page.getByTestId('draft-mode').selectOption('json');
    await write(page, 'draft-input', '{"maxAttempts":5}');
    await expect(page.getByTestId('draft-issue')).toBeHidden();
    await page.keyboard.press('Shift+Alt+F');
    await expect(input).toContainText('"maxAttempts": 5');
    await write(page, 'draft-input', pretty({ ...CHECKOUT, maxAttempts: 5, deadlineMs: 9000 }));
    await screenshots(page, 'detail-edit');
    await page.keyboard.press('ControlOrMeta+S');
    await expect(page.getByTestId('change-diff')).toContainText('"maxAttempts": 3,');
    await expect(page.getByTestId('change-diff').locator('.added')).toHaveCount(2);
    expect((await client.get('/e/config.json'))?.includes('"maxAttempts": 3')).toBe(true);
    await screenshots(page, 'detail-review');
    await page.keyboard.press('Escape');
    await expect(input).toBeFocused();
    await page.keyboard.press('ControlOrMeta+S');
    await expect(page.getByTestId('change-diff')).toBeVisible();
    await page.keyboard.press('ControlOrMeta+S');
    await expect(page.getByTestId('value-pane')).toContainText('"maxAttempts": 5');
    expect(await client.get('/e/config.json')).toBe(
      pretty({ ...CHECKOUT, maxAttempts: 5, deadlineMs: 9000 }),
    );

    await show(page, '/e/app.yaml');
    await page.getByTestId('key-edit').click();
    await write(page, 'draft-input', 'a:   1\nb: [1\n');
    await expect(page.getByTestId('draft-issue')).toBeVisible();
    // The save review shows the problem too.
    await page.getByTestId('changes-review').click();
    await expect(page.getByTestId('change-issue')).toBeVisible();
    await page.keyboard.press('Escape');
    await write(page, 'draft-input', 'a:   1\nb:\n    - y\n');
    await expect(page.getByTestId('draft-format')).toHaveCount(0);
    await page.getByTestId('changes-review').click();
    await page.getByTestId('review-first').click();
    await page.getByTestId('changes-save').click();
    await expect(page.getByTestId('value-pane')).toBeVisible();
    expect(await client.get('/e/app.yaml')).toBe('a:   1\nb:\n    - y\n');

    // The review is now skipped, and a single-line value stays on one line.
    await show(page, '/e/one-line.json');
    await page.getByTestId('key-edit').click();
    await expect(input).toContainText('"maxAttempts": 3,');
    await write(page, 'draft-input', pretty({ ...CHECKOUT, maxAttempts: 4 }));
    await page.getByTestId('changes-review').click();
    await expect(page.getByTestId('value-pane')).toBeVisible();
    expect(await client.get('/e/one-line.json')).toBe(
      JSON.stringify({ ...CHECKOUT, maxAttempts: 4 }),
    );
  });

  test(
    'keeps an unsaved edit across a reload, and marks the key in the list',
    inFull,
    async ({ page, etcd3: client }) => {
      await client.put('/d/kept').value('one');
      await client.put('/d/other').value('one');
      await show(page, '/d/kept');
      await page.getByTestId('key-edit').click();
      await write(page, 'draft-input', 'typed, not saved');
      await page.reload();
      await show(page, '/d/kept');
      await expect(page.getByTestId('draft-input')).toContainText('typed, not saved');
      const row = page.getByTestId('key-row').filter({ hasText: 'kept' });
      await expect(row.getByTestId('row-unsaved')).toBeVisible();
      // Another client writes, and the editor reports that the draft is outdated.
      await client.put('/d/kept').value('two');
      await expect(page.getByTestId('draft-newer')).toBeVisible();
      await client.put('/d/kept').value('two');
      await page.getByTestId('keys-search').fill('/d/');
      await page.getByTestId('key-row').filter({ hasText: 'other' }).click();
      await page.getByTestId('key-row').filter({ hasText: 'kept' }).click();
      await expect(page.getByTestId('draft-newer')).toBeVisible();
      await keyAction(page, 'discard');
      await page.reload();
      await show(page, '/d/kept');
      await expect(page.getByTestId('value-pane')).toContainText('two');
    },
  );

  test(
    'opens a three-way merge on a conflict instead of overwriting',
    inFull,
    async ({ page, etcd3: client }) => {
      const key = '/m/config.json';
      await client.put(key).value(pretty(CHECKOUT));
      await show(page, key);
      await page.getByTestId('key-edit').click();
      await write(
        page,
        'draft-input',
        pretty({ ...CHECKOUT, maxAttempts: 5, owner: 'mine@example.com' }),
      );
      await client.put(key).value(pretty({ ...CHECKOUT, maxAttempts: 4, deadlineMs: 9000 }));
      await page.getByTestId('draft-merge').click();
      await expect(page.getByTestId('key-conflict')).toBeVisible();
      await expect(page.getByTestId('merge-block')).toHaveCount(3);
      await expect(page.getByTestId('merge-use')).toHaveAttribute('aria-disabled', 'true');
      // Changes that do not conflict are already merged.
      const result = page.getByTestId('merge-result');
      await expect(result).toContainText('"deadlineMs": 9000');
      await expect(result).toContainText('mine@example.com');
      await screenshots(page, 'detail-merge');
      // When a change's buttons are in view, its texts are too.
      for (const size of [
        { width: 1000, height: 700 },
        { width: 640, height: 400 },
      ]) {
        await page.setViewportSize(size);
        await page.getByTestId('merge-next').focus();
        for (const block of await page.getByTestId('merge-block').all()) {
          await page.keyboard.press('Tab');
          await expect(block.locator('.side').last()).toBeInViewport({ ratio: 0.9 });
        }
      }
      await page.setViewportSize({ width: 1280, height: 800 });
      await page.getByTestId('merge-next').click();
      await page.keyboard.press('ArrowRight');
      const conflict = page.locator('[data-testid=merge-block][data-kind=conflict]');
      await expect(conflict.getByRole('radio').nth(1)).toBeChecked();
      await conflict.getByRole('radio').first().click();
      await expect(result).toContainText('"maxAttempts": 4,');
      await expect(page.getByTestId('merge-use')).not.toHaveAttribute('aria-disabled', 'true');
      // Tab moves through the result without inserting anything.
      const merged = await result.innerText();
      await result.click();
      await page.keyboard.press('Tab');
      await expect(result).not.toBeFocused();
      expect(await result.innerText()).toBe(merged);
      await result.click();
      await page.keyboard.press('ControlOrMeta+End');
      await page.keyboard.type('}');
      await expect(page.getByTestId('merge-issue')).toBeVisible();
      await page.keyboard.press('Backspace');
      await expect(page.getByTestId('merge-issue')).toBeHidden();
      await screenshots(page, 'detail-merge-decided');
      // A third write during the merge is another conflict, whose lines merge cleanly.
      await client.put(key).value(pretty({ ...CHECKOUT, maxAttempts: 4, deadlineMs: 9500 }));
      await page.getByTestId('merge-use').click();
      await page.getByTestId('draft-merge').click();
      await expect(page.getByTestId('merge-block').filter({ hasText: '9500' })).toBeVisible();
      await expect(conflict).toHaveCount(0);
      await expect(result).toContainText('"deadlineMs": 9500');
      await page.keyboard.press('ControlOrMeta+S');
      await page.getByTestId('changes-save').click();
      await expect(page.getByTestId('changes-bar')).toBeHidden();
      expect(await client.get(key)).toBe(
        pretty({ ...CHECKOUT, maxAttempts: 4, deadlineMs: 9500, owner: 'mine@example.com' }),
      );
    },
  );

  test(
    'lists the history back to the compaction, compares any two versions, and restores one',
    inFull,
    async ({ page, etcd3: client }) => {
      const key = '/h/limits.json';
      const value = (n: number) => pretty({ ...CHECKOUT, maxAttempts: n });
      await client.put(key).value('lost');
      await client.delete().key(key);
      await client.put(key).value(value(1));
      const kept = await revisionOf(client, key);
      await client.kv.compact({ revision: String(kept), physical: false });
      await client.delete().key(key);
      for (let n = 2; n <= 40; n++) await client.put(key).value(value(n));
      await show(page, key);
      await page.keyboard.press('h');
      const rows = page.getByTestId('history-row');
      await expect(rows.first()).toContainText(/39/);
      await expect(page.getByTestId('history-diff')).toContainText('"maxAttempts": 40,');
      await screenshots(page, 'detail-history');
      // In a small window, the diff takes the full width of the pane.
      await page.setViewportSize({ width: 1000, height: 700 });
      const room = async () => (await page.getByTestId('history-diff').boundingBox())?.width;
      await expect.poll(room).toBeGreaterThan(300);
      await page.setViewportSize({ width: 1280, height: 800 });
      // Go to the key's creation and beyond it.
      await page.getByTestId('history-list').focus();
      await page.keyboard.press('End');
      await page.keyboard.press('End');
      await expect(page.getByTestId('history-end')).toHaveAttribute('data-end', 'created');
      await page.keyboard.press('End');
      await page.getByTestId('history-search').click();
      await expect(page.getByTestId('history-end')).toHaveAttribute('data-end', 'compacted');
      await page.getByTestId('history-list').focus();
      await page.keyboard.press('End');
      await expect(page.locator('[data-testid=history-row][data-kind=delete]')).toHaveCount(1);
      await expect(page.getByTestId('history-compared')).toContainText(numberText(kept));
      // Any two versions can be compared, here the oldest remaining and the newest.
      await page.keyboard.press('Space');
      await page.keyboard.press('Home');
      await expect(page.getByTestId('history-diff')).toContainText('"maxAttempts": 1,');
      await expect(page.getByTestId('history-diff')).toContainText('"maxAttempts": 40,');
      await screenshots(page, 'detail-history-two');
      await page.keyboard.press('End');
      await page.getByTestId('history-restore').click();
      await screenshots(page, 'detail-restore');
      await expect(page.getByTestId('past-diff')).toBeVisible();
      await page.keyboard.press('Escape');
      await page.getByTestId('history-restore').press('Enter');
      await expect(page.getByTestId('past-restore-do')).toBeEnabled();
      await page.getByTestId('past-restore-do').press('Enter');
      await expect(page.getByTestId('key-version')).toContainText('Version 40,');
      expect(await client.get(key)).toBe(value(1));
      // A deleted key has a history, too.
      await client.delete().key(key);
      await page.getByTestId('key-name').click();
      await page.keyboard.press('r');
      await expect(rows.first()).toHaveAttribute('data-kind', 'delete');
      await rows.nth(1).click();
      await page.getByTestId('history-restore').click();
      await page.getByTestId('past-restore-do').click();
      await expect(page.getByTestId('key-version')).toContainText('Version 1,');
      expect(await client.get(key)).toBe(value(1));
      // The history reloads when the user returns to the window, and must not take the focus from another field.
      await client.put(key).value(value(41));
      await page.getByTestId('keys-search').focus();
      await page.evaluate(() => document.dispatchEvent(new Event('visibilitychange')));
      await expect(page.getByTestId('history-diff')).toContainText('"maxAttempts": 41,');
      await expect(page.getByTestId('keys-search')).toBeFocused();
    },
  );

  test(
    'copies a read as an etcdctl command, and a save as etcdctl or TypeScript',
    inFull,
    async ({ page, etcd3: client }) => {
      test.skip(!has('etcdctl'), 'etcdctl was not found');
      await client.put('/c/it').value("it's");
      await show(page, '/c/it');
      expect(await runCode(page, 'key-code', 'etcdctl')).toBe("/c/it\nit's\n");
      await page.getByTestId('key-edit').click();
      await write(page, 'draft-input', 'a "new" one');
      await page.getByTestId('changes-review').click();
      await page.getByTestId('changes-code-show').click();
      const code = page.getByTestId('changes-code-popover');
      await code.getByRole('radio', { name: 'TypeScript' }).click();
      await expect(code).toContainText(`.value('a "new" one').ignoreLease()`);
      await page.keyboard.press('Escape');
      // Like a save, the command succeeds once and does not overwrite a newer value.
      expect(await runCode(page, 'changes-code', 'etcdctl')).toContain('SUCCESS');
      const line = await copied(page);
      expect(await client.get('/c/it')).toBe('a "new" one');
      await client.put('/c/it').value('theirs');
      expect(inShell(line)).toContain('FAILURE');
      expect(await client.get('/c/it')).toBe('theirs');
    },
  );
});

test(
  'the editor accepts text typed over a selection before selectionchange arrives',
  inFull,
  async ({ page, etcd3: client }) => {
    await client.put('/late/a.json').value('{"retries": 3}');
    await show(page, '/late/a.json');
    // On a slow page, selectionchange arrives after the text; here it never arrives. The fixture fails the test on any
    // Content Security Policy violation.
    await page.evaluate(() =>
      addEventListener('selectionchange', (event) => event.stopImmediatePropagation(), true),
    );
    await page.getByTestId('key-edit').click();
    await expect(page.getByTestId('draft-input')).toBeFocused();
    await page.getByTestId('draft-input').fill('{"retries": 4}');
    await expect(page.getByTestId('draft-input')).toHaveText('{"retries": 4}');
    await saveChanges(page);
    expect(await client.get('/late/a.json')).toBe('{"retries": 4}');
  },
);

test(
  'text typed right after E reaches the editor, which keeps its undo and scroll position',
  inFull,
  async ({ page, etcd3: client }) => {
    const lines = Array.from({ length: 300 }, (_, i) => `line${i}: ${i}`);
    await client.put('/t/long').value(lines.join('\n'));
    await client.put('/t/short').value('old');
    await show(page, '/t/long');
    const input = page.getByTestId('draft-input');
    await page.keyboard.press('e');
    await expect(input).toBeFocused();
    await page.keyboard.press('ControlOrMeta+End');
    await page.keyboard.type('!');
    await expect(input.getByText('line299')).toBeInViewport();
    // Far from the cursor, and from the end, where the position depends on the pane's height.
    const middleLine = input.getByText('line200');
    await input.getByText('line290').hover();
    await page.mouse.wheel(0, -1_750);
    await expect(middleLine).toBeInViewport();

    // N would open New key, and O would leave the view.
    await page.getByTestId('keys-search').fill('/t/');
    await page.getByTestId('key-row').filter({ hasText: 'short' }).click();
    await page.keyboard.type('enone');
    await expect(input).toHaveText('none');
    await goTo(page, 'overview');
    await goTo(page, 'keys');
    await page.getByTestId('key-tab').filter({ hasText: 'long' }).click();
    await expect(middleLine).toBeInViewport();
    await page.keyboard.press('e');
    await page.keyboard.press('ControlOrMeta+z');
    await expect(page.getByTestId('changes-bar')).toContainText('1 unsaved change');
  },
);

test('a new key with a TTL gets its own lease', inFull, async ({ page, etcd3: client, target }) => {
  const grantedTo = async (key: string) => {
    const { kvs } = await client.get(key).exec();
    return (await client.leaseClient.leaseTimeToLive({ ID: kvs[0]?.lease ?? '0' })).grantedTTL;
  };
  await goTo(page, 'keys');
  await page.getByTestId('keys-new').click();
  await page.getByTestId('create-key').fill('/by-command');
  await page.getByTestId('create-value').fill('-ünïcode "v"');
  await page.getByTestId('create-ttl').fill('600');
  await runCode(page, 'create-code', 'raftdeck');
  expect(await grantedTo('/by-command')).toBe('600');
  expect((await target.client.get('/by-command')).kvs[0]?.value.toString()).toBe('-ünïcode "v"');

  await page.getByTestId('create-submit').click();
  await expect(page.getByTestId('create-exists')).toBeVisible();
  await page.getByTestId('create-key').fill('/by-form');
  await page.getByTestId('create-submit').click();
  await expect(page.getByTestId('key-lease-left')).toContainText('of 10 min');
  expect(await grantedTo('/by-form')).toBe('600');
  expect((await client.leaseClient.leaseLeases()).leases).toHaveLength(2);
});

/** Encodes [field, value] pairs as a protobuf message. */
function message(...fields: [number, string | number | Buffer][]): Buffer {
  return Buffer.concat(
    fields.map(([field, value]) => {
      if (typeof value === 'number') return Buffer.from([...varint(field * 8), ...varint(value)]);
      const bytes = Buffer.from(value);
      return Buffer.concat([
        Buffer.from([...varint(field * 8 + 2), ...varint(bytes.length)]),
        bytes,
      ]);
    }),
  );
}

function varint(value: number): number[] {
  return value < 128 ? [value] : [(value % 128) | 0x80, ...varint(Math.floor(value / 128))];
}

function configMap(): Buffer {
  const meta = message(
    [1, 'coredns'],
    [3, 'kube-system'],
    [5, 'b2c9a1de-6d3f-4c55-9b1f-0c2a3f4d5e6f'],
    [8, message([1, 1_700_000_000])],
    [11, message([1, 'k8s-app'], [2, 'kube-dns'])],
  );
  return message([1, meta], [2, message([1, 'Corefile'], [2, '.:53 {\n    errors\n}\n'])]);
}
