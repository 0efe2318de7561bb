import { flushSync } from 'svelte';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import type { DecodedValue } from '#contract/values/decoded.ts';
import { utf8Encode as bytes } from '#lib/bytes.ts';
import { RemoteError } from '#remote/errors.ts';
import { fakeApp, renderInApp, until } from '#testing/app.ts';
import { summary } from '#testing/fake-client.ts';
import type { ViewKind } from '../detail/content.ts';
import type { Draft } from '../detail/drafts/draft.svelte.ts';
import { Editor } from '../detail/drafts/editor.svelte.ts';
import KeysView from '../index.svelte';
import type { KeysModel } from '../keys-model.svelte.ts';
import { MemoryCluster } from '../testing/memory-cluster.ts';
import { ChangeReview, MAX_MERGE_ATTEMPTS } from './change-review.svelte.ts';

type Value = (tick: number, limit: number) => string;

const json: Value = (tick, limit) =>
  `{"id":18446744073709551615,"ratio":1.50,"name":"caf\\u00e9","seen":"t${tick}","limit":${limit}}`;
const yaml: Value = (tick, limit) => `# state\nseen: t${tick}\nlimit: ${limit}\nname: a\n`;
const list: Value = (tick, limit) => `- host: a\n  seen: t${tick}\n  limit: ${limit}\n`;
const FORMATS: Record<string, Value> = {
  'minified JSON': json,
  'JSON with spaces on one line': (tick, limit) => json(tick, limit).replace(/":/g, '": '),
  'JSON that the writer has indented since': (tick, limit) =>
    tick === 0 ? json(0, limit) : json(tick, limit).replace(/[{,]/g, '$&\n\t').replace('}', '\n}'),
  'YAML whose edited line follows the rewritten one': yaml,
  'text with CRLF': (tick, limit) => `at ${tick}\r\nlimit ${limit}\r\nuntil ${tick}\r\n`,
};
const MERGES = { merges: true };

async function edit(served: MemoryCluster, editor: Editor, key: string, view?: ViewKind) {
  const detail = await served.client.call('keys.get', { clusterId: 'c1', key: bytes(key) });
  const draft = (detail && editor.begin(detail, view)) as Draft;
  draft.type(draft.text.replace('100', '200'));
  return draft;
}

/** Changes the limit of each key from 100 to 200, after which another client rewrites the keys. */
async function setup(value: Value, keys = ['/a'], served = new MemoryCluster()) {
  const editor = new Editor(served.client, 'c1');
  const review = new ChangeReview(served.client, 'c1', editor);
  for (const key of keys) served.put(key, value(0, 100));
  const drafts = await Promise.all(keys.map((key) => edit(served, editor, key)));
  for (const key of keys) served.put(key, value(1, 100));
  await review.check();
  /** Runs `write` just before each of the next transactions reaches the cluster. */
  const race = (times: number, write: (tick: number) => void) => {
    let tick = 1;
    served.cluster.onWrite = async (apply) => {
      if (tick <= times) write(++tick);
      return apply();
    };
  };
  const saves = () => served.calls.filter(({ name }) => name.endsWith('All')).length;
  return { served, editor, review, drafts, draft: drafts[0] as Draft, race, saves };
}

describe('a save that merges', () => {
  test.each(Object.entries(FORMATS))('changes only the edit in %s', async (_, value) => {
    const { served, editor, review, drafts, race } = await setup(value);
    race(3, (tick) => served.put('/a', value(tick, 100)));
    expect(await review.save(drafts, MERGES)).toMatchObject({ stop: null, transactions: 1 });
    expect(served.stored('/a')?.value).toBe(value(4, 200));
    expect(editor.drafts).toEqual([]);
  });

  test('does not happen in a plain save, even if the conflict appears during it', async () => {
    const { served, review, draft, race, saves } = await setup(json);
    expect(await review.save()).toBeNull();
    draft.rebase();
    race(1, () => served.put('/a', json(1, 100)));
    await review.save();
    expect([review.stop?.kind, saves(), review.needsMerge]).toEqual(['conflict', 1, true]);
  });

  test.each([
    [MAX_MERGE_ATTEMPTS - 1, undefined, 200],
    [MAX_MERGE_ATTEMPTS, 'outpaced', 100],
  ])('after %i lost races stops as %s', async (times, kind, limit) => {
    const { served, review, drafts, race, saves } = await setup(json);
    race(times, (tick) => served.put('/a', json(tick, 100)));
    await review.save(drafts, MERGES);
    expect([review.stop?.kind, saves()]).toEqual([kind, MAX_MERGE_ATTEMPTS]);
    expect(served.stored('/a')?.value).toBe(json(times + 1, limit));
  });

  test.each([
    ['changes the edited field', json, [json(2, 150)]],
    ['changes the edited line', yaml, [yaml(2, 150)]],
    ['replaces the edited item', list, [list(2, 100).replace('host: a', 'host: b')]],
    ['deletes the key', json, [null]],
    ['deletes the key and creates it again', json, [null, json(2, 100)]],
  ])('stops when the other client %s, and keeps the draft', async (_, value, writes) => {
    const { served, review, drafts, draft, race, saves } = await setup(value);
    const { text, baseModRevision } = draft;
    race(1, () => {
      for (const one of writes)
        served.cluster.write('/a', one === null ? null : { value: one, lease: 0n });
    });
    await review.save(drafts, MERGES);
    expect([review.stop?.kind, review.isBlocked, saves()]).toEqual(['conflict', true, 1]);
    expect(served.stored('/a')?.value ?? null).toBe(writes.at(-1));
    expect([draft.text, draft.baseModRevision]).toEqual([text, baseModRevision]);
  });

  test('keeps the lease that the key has moved to', async () => {
    const { served, review, drafts, race } = await setup(json);
    race(2, (tick) => served.put('/a', json(tick, 100), BigInt(tick - 1)));
    await review.save(drafts, MERGES);
    expect(served.stored('/a')).toEqual({ value: json(3, 200), lease: 2n });
  });

  test('writes several drafts in one transaction, and confirms a deletion only once', async () => {
    const { served, editor, review, race } = await setup(yaml, ['/a', '/b']);
    served.put('/gone', 'x');
    const gone = await served.client.call('keys.get', { clusterId: 'c1', key: bytes('/gone') });
    editor.deleteLater(gone === null ? [] : [gone]);
    race(2, (tick) => served.put(tick === 2 ? '/a' : '/b', yaml(tick, 100)));
    const call = vi.spyOn(served.client, 'call');
    await review.save(editor.changed, MERGES);
    const own = served.cluster.log.filter(({ isByApp }) => isByApp);
    expect(own.map(({ rows }) => [...rows.values()].map((row) => row?.value))).toEqual([
      [yaml(2, 200), yaml(3, 200), undefined],
    ]);
    const sent = call.mock.calls.filter(([name]) => name === 'keys.changeAll');
    expect(sent.map(([, , options]) => options?.isRetry)).toEqual([false, true, true]);
  });

  test.each([true, false])(
    'is not retried after a lost response (applied: %s)',
    async (applies) => {
      const { served, editor, review, drafts, draft, saves } = await setup(json);
      served.cluster.onWrite = async (apply) => {
        if (applies) apply();
        const lost = { code: 'Unavailable', outcome: 'unknown', elsewhere: true } as const;
        throw new RemoteError({ ...lost, endpoint: '' }, 'the response was lost');
      };
      await review.save(drafts, MERGES);
      expect([review.stop?.kind, draft.mayBeSaved, saves()]).toEqual(['unknown', true, 1]);
      served.cluster.onWrite = async (apply) => apply();
      served.put('/a', json(2, applies ? 200 : 100));
      expect(await review.save(drafts, MERGES)).toMatchObject({ transactions: applies ? 0 : 1 });
      expect([served.stored('/a')?.value, editor.drafts]).toEqual([json(2, 200), []]);
    },
  );

  test('does not write YAML that the merge has made invalid', async () => {
    const { served, review, drafts, draft, saves } = await setup(yaml);
    draft.type(`${draft.text}port: 1\n`);
    served.put('/a', `${yaml(2, 100).replace('# state', '[')}`);
    await review.check();
    await review.save(drafts, MERGES);
    expect([review.stop?.kind, saves()]).toEqual(['brokenMerge', 0]);
  });

  test('encodes a merged protobuf message on top of the newest stored bytes', async () => {
    const { served, editor, review } = await setup(json, []);
    const printed: Value = (seen, limit) => JSON.stringify({ seen, limit }, null, 2);
    // The stored form is the JSON, followed by a field that the schema does not know.
    const jsonOf = (stored: Uint8Array) => Buffer.from(stored).toString().split('#')[0] ?? '';
    vi.spyOn(editor.decoder, 'decode').mockImplementation(
      async ({ value }) => ({ format: 'protobuf', text: jsonOf(value) }) as DecodedValue,
    );
    vi.spyOn(editor.decoder, 'encode').mockImplementation(async (_type, text, stored) =>
      bytes(
        text +
          Buffer.from(stored ?? [])
            .toString()
            .slice(-2),
      ),
    );
    served.put('/m', `${printed(0, 100)}#0`);
    const detail = await served.client.call('keys.get', { clusterId: 'c1', key: bytes('/m') });
    if (detail !== null) {
      editor.begin(detail, 'message', { type: 'M', json: printed(0, 100) })?.type(printed(0, 200));
    }
    served.put('/m', `${printed(1, 100)}#1`);
    await review.check();
    const saved = await review.save(editor.changed, MERGES);
    expect(served.stored('/m')?.value).toBe(`${printed(1, 200)}#1`);
    editor.restore(saved?.reverse ?? []);
    served.put('/m', `${printed(2, 200)}#2`);
    await review.check();
    await review.save(editor.changed, MERGES);
    expect(served.stored('/m')?.value).toBe(`${printed(2, 100)}#2`);
  });

  test('is offered for bytes only if the other client wrote the same value', async () => {
    const { served, editor, review } = await setup(json, []);
    const value = 'a'.repeat(80);
    served.put('/raw', value);
    const draft = await edit(served, editor, '/raw', 'hex');
    draft.type(draft.text.replace('61', '62'));
    for (const theirs of [value, `${value}z`]) {
      served.put('/raw', theirs);
      await review.check();
      expect(review.needsMerge).toBe(theirs === value);
    }
  });

  test('succeeds at a 100 ms round trip, whenever a writer with a period of 1 s writes', async () => {
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'setInterval', 'clearInterval'] });
    onTestFinished(() => void vi.useRealTimers());
    for (let phaseMs = 0; phaseMs < 1_000; phaseMs += 70) {
      const starting = setup(json, ['/a', '/b'], new MemoryCluster(100));
      await vi.advanceTimersByTimeAsync(500);
      const { served, review, drafts } = await starting;
      let tick = 1;
      const write = (key: string) => {
        const limit = served.stored(key)?.value.includes('"limit":200') ? 200 : 100;
        served.put(key, json(++tick, limit));
      };
      for (const key of ['/a', '/b']) {
        setInterval(write, 1_000, key);
        await vi.advanceTimersByTimeAsync(phaseMs);
      }
      const saving = review.save(drafts, MERGES);
      await vi.advanceTimersByTimeAsync(2_000);
      expect(await saving, `phase ${phaseMs}`).toMatchObject({ stop: null, transactions: 1 });
      vi.clearAllTimers();
    }
  });
});

describe('the review of a busy key', () => {
  async function reviewed(value = json(0, 100), opensReview = true) {
    const served = new MemoryCluster();
    served.answer('values.settings', () => ({ assignments: [], decryptionKeys: [] }));
    const app = fakeApp();
    const kept = vi.spyOn(app, 'keep');
    const props = { cluster: summary(), overview: null, client: served.client, params: {} };
    const rendered = renderInApp(KeysView, props, app);
    const model: KeysModel = kept.mock.results[0]?.value.model;
    const { editor } = model.browser;
    served.put('/a', value);
    await edit(served, editor, '/a');
    flushSync(() => opensReview && model.reviewChanges());
    const rewrite = async (value: string) => {
      served.put('/a', value);
      await Promise.all(editor.changed.map((draft) => editor.refresh(draft)));
      flushSync();
    };
    const changedLines = () =>
      [...rendered.view.querySelectorAll('.removed .text, .added .text')].map((line) =>
        line.textContent.trim(),
      );
    const act = async (label: string) => {
      await until(() => app.toasts.current?.action?.label === label, label);
      app.toasts.current?.action?.run();
    };
    const theirFields = () =>
      [...rendered.view.querySelectorAll('[data-testid=their-field]')].map((field) =>
        field.textContent.replace(/\s+/g, ' ').trim(),
      );
    const stateOf = async () => (await rendered.find('change-item')).dataset.state;
    return { ...rendered, model, served, rewrite, changedLines, theirFields, stateOf, act };
  }

  const node = (check: string, limit = 100, host = 'a') =>
    `- host: ${host}\n  limit: ${limit}\n  check: ${check}\n`;

  test('saves beside a health checker after one confirmation, which Ctrl S does not give', async () => {
    const { model, served, find, click, rewrite, stateOf } = await reviewed(node('12 ms'));
    const keys = { key: 's', code: 'KeyS', ctrlKey: true, bubbles: true };
    const pressSave = async () =>
      (await find('changes-save')).dispatchEvent(new KeyboardEvent('keydown', keys));
    // The request stays while the field has its old value.
    for (const check of ['19 ms', '12 ms', 'timed out']) {
      await rewrite(node(check));
      await pressSave();
      (await find('changes-save')).click();
      expect([await stateOf(), served.stored('/a')?.value]).toEqual(['unconfirmed', node(check)]);
    }
    await click('change-confirm');
    await rewrite(node('1.2 GiB'));
    served.put('/a', node('5/100'));
    await pressSave();
    await until(() => model.dialog === null);
    expect(served.stored('/a')?.value).toBe(node('5/100', 200));
  });

  test.each([
    ['changes another field', node('7 ms', 100, 'b'), '1 host a → b'],
    ['adds a field', `${node('7 ms')}  zone: x\n`, '4 zone added x'],
  ])('asks again if a write %s during the save', async (_, value, field) => {
    const { served, click, find, rewrite, stateOf, theirFields } = await reviewed(node('12 ms'));
    await rewrite(node('19 ms'));
    await click('change-confirm');
    served.cluster.onWrite = async (apply) => {
      served.put('/a', value);
      served.cluster.onWrite = async (next) => next();
      return apply();
    };
    await click('changes-save');
    await find('changes-conflict');
    expect(await stateOf()).toBe('unconfirmed');
    expect(theirFields().map((one) => one.replace('[0].', ''))).toContain(field);
    expect(served.stored('/a')?.value).toBe(value);
  });

  test('opens although it is turned off, if another client writes just before the save', async () => {
    const { model, served, click, find, stateOf } = await reviewed(node('12 ms'));
    await click('review-first');
    flushSync(() => Object.assign(model, { dialog: null }));
    model.tabs.keep(bytes('/a'));
    const button = await find('changes-review');
    await until(() => !button.textContent.includes('Review'));
    served.cluster.onWrite = async (apply) => {
      served.put('/a', node('19 ms'));
      return apply();
    };
    await click('changes-review');
    expect([await stateOf(), served.stored('/a')?.value]).toEqual(['unconfirmed', node('19 ms')]);
  });

  test('a finished merge covers later writes to the same fields, until the user edits again', async () => {
    const { model, rewrite } = await reviewed(node('12 ms'), false);
    const draft = model.browser.editor.changed[0] as Draft;
    await rewrite(node('19 ms'));
    draft.startMerge();
    draft.finishMerge();
    await rewrite(node('23 ms'));
    expect(draft.merged?.text).toBe(node('23 ms', 200));
    draft.type(draft.text.replace('200', '300'));
    expect(draft.merged).toBeNull();
  });

  test('masks the credentials that another client has written until they are revealed', async () => {
    const env = (secret: string, mode: string) =>
      `LIMIT=100\nDB_PASSWORD=${secret}\nMODE=${mode}\n`;
    const { find, click, rewrite, theirFields } = await reviewed(env('old', 'a'));
    await rewrite(env('hunter2', 'b'));
    expect(theirFields()).toEqual(['2 DB_PASSWORD masked', '3 MODE a → b']);
    expect((await find('change-diff')).textContent).toMatch(/\(masked\).*MODE=b/s);
    await click('their-toggle');
    const item = await find('change-item');
    expect(item.textContent).not.toContain('hunter2');
    await click('value-reveal');
    expect((await find('their-diff')).textContent).toContain('hunter2');
  });

  test('names the edited item, and opens hidden lines without their credentials', async () => {
    const route = (name: string, limit: number, token = 'old') =>
      `- name: ${name}\n  token: ${token}\n  a: 1\n  b: 1\n  c: 1\n  plugins:\n    d: 1\n    e: 1\n    f: 1\n    limit: ${limit}\n`;
    const { find, click, rewrite, theirFields } = await reviewed(
      route('a', 5) + route('users', 100),
    );
    await rewrite(route('new', 1, 'hunter2') + route('a', 5) + route('users', 100));
    const diff = await find('change-diff');
    expect(diff.textContent).toMatch(/20 unchanged.*name: users.*4 unchanged.*plugins:/s);
    expect(theirFields()).toEqual(['1 [0] masked']);
    await click('diff-gap');
    expect(diff.textContent).toMatch(/\(masked\).*name: a.*name: users.*4 unchanged/s);
    expect(diff.textContent).not.toContain('hunter2');
  });

  test('shows no change to a Kubernetes Secret until it is revealed', async () => {
    const secret = (entry: string) => `{"kind":"Secret","limit":100,"data":{"a":"${entry}"}}`;
    const { find, click, rewrite, theirFields } = await reviewed(secret('b2xk'));
    await rewrite(secret('bmV3'));
    expect((await find('change-item')).textContent).not.toMatch(/b2xk|bmV3/);
    await click('value-reveal');
    expect(theirFields()).toEqual(['data.a "b2xk" → "bmV3"']);
  });

  test('shows both changes, and holds still until another field changes', async () => {
    const { find, rewrite, changedLines, theirFields } = await reviewed();
    const diff = await find('change-diff');
    await rewrite(json(1, 100));
    expect(changedLines()).toEqual(['"limit": 100', '"limit": 200']);
    expect((await find('changes-save')).textContent).toContain('Merge and save');
    await rewrite(json(2, 100));
    expect(changedLines()).toEqual(['"limit": 100', '"limit": 200']);
    expect([diff.textContent.includes('"t1"'), diff.isConnected]).toEqual([true, true]);
    expect(theirFields()).toEqual(['seen "t0" → "t1"']);
    expect((await find('their-outdated')).textContent).toContain('since');
    await rewrite(json(3, 150));
    expect(theirFields()).toEqual(['seen "t0" → "t3"', 'limit 100 → 150']);
    expect((await find('change-rebase')).textContent).toContain('Overwrite their changes');
    expect((await find('change-item')).dataset.state).toBe('conflict');
    expect((await find('changes-save')).matches('[disabled], [aria-disabled=true]')).toBe(true);
  });

  test('counts a conflict in the bar only if the edit does not merge cleanly', async () => {
    const { find, rewrite } = await reviewed();
    await rewrite(json(1, 100));
    expect((await find('changes-bar')).textContent).not.toContain('conflict');
    await rewrite(json(2, 150));
    expect((await find('changes-bar')).textContent).toContain('1 conflict');
  });

  test('a deletion shows what was written, deletes the newest version on request, and can be undone', async () => {
    const { model, served, click, find, act } = await reviewed();
    const shown = await served.client.call('keys.get', { clusterId: 'c1', key: bytes('/a') });
    served.put('/a', json(1, 100));
    if (shown !== null) model.delete(shown);
    await find('newer-diff');
    served.put('/a', json(2, 100));
    await click('replace-newest');
    await expect.poll(() => served.stored('/a')).toBeNull();
    served.put('/a', 'created again');
    await act('Undo');
    await act('Restore the previous value…');
    await find('past-diff');
    await click('past-restore-do');
    await expect.poll(() => served.stored('/a')?.value).toBe(json(2, 100));
  });

  test('Undo restores the version that the merge replaced', async () => {
    const { served, click, rewrite, act } = await reviewed();
    await rewrite(json(1, 100));
    await click('changes-save');
    await act('Undo');
    await expect.poll(() => served.stored('/a')?.value).toBe(json(1, 100));
  });

  test('after another write, Undo writes nothing and offers to revert only the edit', async () => {
    const { app, served, click, find, rewrite, changedLines, theirFields, act } = await reviewed();
    await rewrite(json(1, 100));
    await click('changes-save');
    await until(() => app.toasts.current);
    await rewrite(json(2, 200));
    await act('Undo');
    await act('Revert my edit…');
    await find('change-merges');
    expect(served.stored('/a')?.value).toBe(json(2, 200));
    expect(changedLines()).toEqual(['"limit": 200', '"limit": 100']);
    expect(theirFields()).toEqual(['seen "t1" → "t2"']);
    await click('changes-save');
    await expect.poll(() => served.stored('/a')?.value).toBe(json(2, 100));
  });
});
