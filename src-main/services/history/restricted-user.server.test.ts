import { describe, expect, it } from 'vitest';
import type { HistoryPage } from '#contract/history/history.ts';
import { bytes, text } from '../testing/client.ts';
import { AuthRig, permission, SERVERS } from '../users/testing/auth-rig.ts';

const ALL = { prefix: bytes(''), isKey: false, onlyDeletions: false };
const filter = { ...ALL, acceptsReadable: true };

function describePage({ entries }: HistoryPage) {
  return entries.map(({ changes }) =>
    changes.map(({ kind, key }) => `${kind} ${text(key)}`).sort(),
  );
}

describe.each(SERVERS)('the history of a restricted user on %s', (_, options, command) => {
  describe('with three prefixes', options, () => {
    const rig = new AuthRig(command);
    const put = (key: string) => rig.direct.put({ key: Buffer.from(key), value: Buffer.from(key) });

    /** Returns the revisions before and after the changes. The last one deletes keys of three teams. */
    async function stage() {
      await put('/apps/orders/old');
      await put('/other/old');
      const after = (await put('/services/orders/old')).header?.revision ?? 0;
      await put('/shared/currency');
      await put('/other/currency');
      const range = { key: Buffer.from('/apps/'), rangeEnd: Buffer.from('/services0') };
      const upTo = (await rig.direct.deleteRange(range)).header?.revision ?? 0;
      const writable = ['/apps/orders/*', '/services/orders/*'].map((one) =>
        permission('both', one),
      );
      await rig.addRole('orders', ...writable, permission('read', '/shared/*'));
      await rig.addUser('orders', 'word', 'orders');
      await rig.enable();
      await rig.call('users.logIn', { name: 'orders', password: 'word' });
      return { after, upTo };
    }

    it.each(['a replay', 'net changes'])(
      'covers all readable keys in %s, and only on request',
      async (method) => {
        const call = 'history.page';
        const staged = await stage();
        const span = { ...staged, listedAt: method === 'net changes' ? staged.upTo : 0 };
        const currency = [expect.stringMatching(/ \/shared\/currency$/)];
        expect(describePage(await rig.call(call, { ...span, filter }))).toEqual([
          ['deleted /apps/orders/old', 'deleted /services/orders/old'],
          currency,
        ]);
        const search = { words: ['currency'] };
        expect(describePage(await rig.call(call, { ...span, filter, search }))).toEqual([currency]);
        const denied = [ALL, { ...filter, prefix: bytes('/other/') }];
        for (const one of denied) {
          await expect(rig.call(call, { ...span, filter: one })).rejects.toMatchObject({
            code: 'PermissionDenied',
          });
        }
      },
    );

    it('reverts the readable part of a revision, and undoes that', async () => {
      const input = { filter, revision: (await stage()).upTo };
      const finish = async <Item>({ items, ends }: { items: Item[]; ends: unknown[] }) => {
        await expect.poll(() => ends.length > 0).toBe(true);
        expect(ends).toEqual([undefined]);
        return items.at(-1) as Item;
      };
      const keys = async () => {
        const range = { key: Buffer.from('/apps/'), rangeEnd: Buffer.from('/services0') };
        return (await rig.direct.range(range)).kvs.map(({ key }) => text(key));
      };
      const { revision: checkedAt, digest } = await finish(rig.open('history.revertCheck', input));
      const { id } = await finish(rig.open('history.revert', { ...input, checkedAt, digest }));
      expect(await keys()).toEqual(['/apps/orders/old', '/services/orders/old']);
      await finish(rig.open('keys.bulkUndo', { id }));
      expect(await keys()).toEqual([]);
    });
  });
});
