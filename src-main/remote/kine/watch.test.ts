/** Tests a state of kine that only a race between its writers produces. */
import { expect, it } from 'vitest';
import { ResponseHeader, WatchResponse } from '#proto/etcd/rpc.ts';
import { Watches } from './watch.ts';

/** Opens a watch at each of the revisions, and returns the corrected revision of a progress response. */
function progress(openedAt: number[], reported: number): number | undefined {
  const watches = new Watches();
  const receive = (revision: number, fields: Partial<WatchResponse>) => {
    const header = { ...ResponseHeader.create(), revision };
    const response = { ...WatchResponse.create(), header, ...fields };
    watches.correct(response);
    return response;
  };
  for (const [watchId, revision] of openedAt.entries())
    receive(revision, { watchId, created: true });
  return receive(reported, { watchId: -1 }).header?.revision;
}

it("reports progress up to the replayed history if kine's cached revision lags", () => {
  expect(progress([12, 9], 9)).toBe(12);
});

it('does not report progress that only a later watch has made', () => {
  expect(progress([9, 12], 9)).toBe(9);
});

it('keeps the progress of later writes', () => {
  expect(progress([12], 15)).toBe(15);
});
