import { describe, expect, it, onTestFinished, vi } from 'vitest';
import * as history from '#contract/history/history.ts';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { useStore } from '#test/support/kubernetes-store.ts';

describe.runIf(hasEtcd)('keys revert with too many revisions', () => {
  const { servers, keys } = useStore();

  it('warns before reading them, and names a part that it can revert', async () => {
    // Writing more revisions than the real limit would take minutes.
    const limit = vi.spyOn(history, 'MAX_SELECTED_REVISIONS', 'get').mockReturnValue(3 as never);
    onTestFinished(() => limit.mockRestore());
    let last = 0;
    for (const name of ['a', 'b', 'c', 'd']) {
      const key = Buffer.from(`/many/${name}`);
      last = (await servers.etcd.put({ key, value: key })).header?.revision ?? 0;
    }
    const part = `${last - 2}..${last}`;
    const refused = await keys('revert', `${last - 3}..${last}`, '--yes');
    expect(refused.stderr).toMatch(/^Warning: reading 4 revisions\..*nothing was changed/s);
    expect([refused.code, refused.stderr]).toEqual([1, expect.stringContaining(`with ${part}`)]);

    const reverted = await keys('revert', part, '--yes');
    expect([reverted.code, reverted.stderr]).toEqual([0, expect.not.stringContaining('reading')]);
  });
});
