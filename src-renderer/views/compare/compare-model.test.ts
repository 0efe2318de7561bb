import { expect, it } from 'vitest';
import type { CompareProgress } from '#contract/compare/compare.ts';
import { utf8Encode } from '#lib/bytes.ts';
import { FakeClient, summary } from '#testing/fake-client.ts';
import { CompareModel } from './compare-model.svelte.ts';
import { Marks } from './marks.ts';
import { requestOf } from './request.ts';

it('passes a ticked folder on as its keys, also after a cancelled refresh', async () => {
  const fake = new FakeClient();
  fake.answer('compare.page', () => ({ rows: [], rowCount: 0, keyCount: 0 }));
  const finish = (id: string) => {
    const stream = fake.lastStream('compare.run');
    stream.push({ id, isDone: true } as CompareProgress);
    return stream;
  };
  const dev = summary({ id: 'dev' });
  const model = new CompareModel(fake.client);
  model.show(requestOf({ to: 'dev', rev: '7' }, dev, [dev]), 'dev');
  const first = finish('first');
  model.result?.setMarks(new Marks().withFolder(utf8Encode('api/'), true));
  const selection = model.result?.selection;

  model.refresh();
  model.cancel();
  model.refresh();
  expect(fake.lastStream('compare.run').input).toMatchObject({
    inherits: { id: 'first', selection },
  });
  expect(first.closed).toBe(false);
  finish('second');
  await expect.poll(() => first.closed).toBe(true);
  expect(model.result?.marks.isPicked).toBe(true);
  expect(model.result?.selection).toMatchObject({
    earlier: [{ filter: { onlyInherited: true } }],
    folders: [],
  });
});
