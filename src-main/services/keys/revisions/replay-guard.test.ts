import { describe, expect, onTestFinished, test, vi } from 'vitest';
import type { IfExpensive } from '#contract/history/replay.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { RemoteError } from '#remote/errors.ts';
import { estimateReplay, guardReplay } from './replay-guard.ts';
import { replayPolicy } from './replay-policy.ts';

const MIB = 1024 * 1024;
const GIB = 1024 * MIB;
const NEWEST = 300_000;
const key = Buffer.from('k');

interface Store {
  /** Null if Status is denied. */
  bytes: number | null;
  compactedAt?: number;
  isOwn?: boolean;
  isKine?: boolean;
}

function connectionTo({ bytes, compactedAt = 0, isOwn = false, isKine = false }: Store) {
  const errorOf = (code: 'Compacted' | 'PermissionDenied') =>
    new RemoteError({ code, outcome: 'refused', elsewhere: false, endpoint: '' }, code);
  const read = vi.fn(async () => {
    if (bytes === null) throw errorOf('PermissionDenied');
    return { dbSize: 8 * GIB, dbSizeInUse: bytes };
  });
  const range = async ({ revision = NEWEST }) => {
    if (revision < compactedAt) throw errorOf('Compacted');
    return { header: { revision: NEWEST } };
  };
  const etcd = { isKine, read, range, mayBe: async () => !isOwn && !isKine };
  return { etcd: etcd as unknown as EtcdConnection, read };
}

const estimate = (store: Store, revisions: number) =>
  estimateReplay(connectionTo(store).etcd, { key, from: NEWEST - revisions + 1 }, {});

describe('the estimate', () => {
  test.each<[string, Store, number]>([
    ['the newest revisions of a large database', { bytes: GIB }, 128],
    ['the newest revisions if the size is unknown', { bytes: null }, 128],
    ['the history of a small database in a large file', { bytes: 192 * MIB }, 200_000],
    ['a large database that was just compacted', { bytes: GIB, compactedAt: NEWEST - 9 }, 50_000],
    ["any history of Raftdeck's own server", { bytes: GIB, isOwn: true }, NEWEST],
    ['a start in the future', { bytes: GIB }, -5],
  ])('is cheap for %s', async (_, store, revisions) => {
    expect(await estimate(store, revisions)).toBeNull();
  });

  test.each<[string, Store, number, number | null]>([
    ['is limited by the size in use', { bytes: GIB }, 10_000, 3 * GIB],
    ['is limited by the size of a request', { bytes: GIB }, 200, 900 * MIB],
    ['is expensive if the size is unknown', { bytes: null }, 129, null],
    ['is expensive for a long history of any size', { bytes: 20 * MIB }, 200_001, 60 * MIB],
    ['covers kine', { bytes: GIB, isKine: true }, 10_000, 3 * GIB],
  ])('%s', async (_, store, revisions, maxMemoryBytes) => {
    expect(await estimate(store, revisions)).toEqual({ revisions, maxMemoryBytes });
  });

  test('needs no request for the newest revisions', async () => {
    const { etcd, read } = connectionTo({ bytes: GIB });
    expect(await estimateReplay(etcd, { key, from: NEWEST - 127, newest: NEWEST }, {})).toBeNull();
    expect(read).not.toHaveBeenCalled();
  });
});

describe('the guard', () => {
  const span = { key, from: 2 };
  const copied = {} as EtcdConnection;
  const close = vi.fn(async () => {});
  const COPIES = {
    possible: async () => ({ etcd: copied, close }),
    denied: () => Promise.reject(new Error('permission denied')),
    none: undefined,
  };

  test.each<[IfExpensive | undefined, keyof typeof COPIES, string]>([
    [undefined, 'possible', 'the copy'],
    [undefined, 'denied', 'the server'],
    [undefined, 'none', 'the server'],
    ['once', 'possible', 'the copy'],
    ['once', 'denied', 'the server'],
    ['once', 'none', 'the server'],
    ['copy', 'possible', 'the copy'],
    ['copy', 'denied', 'nothing'],
    ['copy', 'none', 'nothing'],
    ['refuse', 'possible', 'nothing'],
  ])('with ifExpensive %s and a copy that is %s, replays %s', async (ifExpensive, copy, wanted) => {
    const { etcd } = connectionTo({ bytes: GIB });
    let replayed = 'nothing';
    const openCopy = COPIES[copy];
    const policy = replayPolicy({ ifExpensive }, openCopy && { openCopy });
    const running = guardReplay(etcd, span, { policy }, async (on) => {
      replayed = on === copied ? 'the copy' : 'the server';
    });
    if (wanted !== 'nothing') await running;
    else
      await expect(running).rejects.toMatchObject({
        code: 'Expensive',
        message: expect.stringContaining('3.00 GiB'),
      });
    expect(replayed).toBe(wanted);
  });

  test.each([
    ['Unavailable', 'unknown', 1, 2],
    ['Internal', 'unknown', 3, 4],
    ['Unavailable', 'unsent', 9, 4],
    ['PermissionDenied', 'refused', 1, 1],
  ] as const)(
    'if a download fails with %s (%s) %i times, makes %i attempts',
    async (code, outcome, failures, attempts) => {
      vi.useFakeTimers();
      onTestFinished(() => void vi.useRealTimers());
      const { etcd } = connectionTo({ bytes: GIB });
      const error = new RemoteError({ code, outcome, elsewhere: false, endpoint: '' }, code);
      const openCopy = vi.fn(COPIES.possible);
      for (let i = 0; i < failures; i++) openCopy.mockRejectedValueOnce(error);
      const replayed = guardReplay(etcd, span, { policy: { openCopy } }, async (source) => source);
      await vi.runAllTimersAsync();
      expect(await replayed).toBe(attempts > failures ? copied : etcd);
      expect(openCopy).toHaveBeenCalledTimes(attempts);
    },
  );

  test('reports why the copy has failed', async () => {
    const { etcd } = connectionTo({ bytes: GIB });
    const options = { policy: { refuses: true, openCopy: COPIES.denied } };
    await expect(guardReplay(etcd, span, options, async () => {})).rejects.toThrow(
      /reading a snapshot instead has failed: permission denied$/,
    );
  });

  test('replays a cheap history on the server, without a copy', async () => {
    const { etcd } = connectionTo({ bytes: MIB, compactedAt: NEWEST - 1_000 });
    const options = { policy: { refuses: true, openCopy: COPIES.possible } };
    expect(await guardReplay(etcd, span, options, async (source) => source)).toBe(etcd);
  });

  test('closes the copy if the replay fails', async () => {
    close.mockClear();
    const { etcd } = connectionTo({ bytes: GIB });
    const fail = () => Promise.reject(new Error('failed'));
    await expect(
      guardReplay(etcd, span, { policy: { openCopy: COPIES.possible } }, fail),
    ).rejects.toThrow();
    expect(close).toHaveBeenCalledOnce();
  });

  test('does not fall back to the server if the job is cancelled during the copy', async () => {
    const { etcd } = connectionTo({ bytes: GIB });
    const controller = new AbortController();
    const openCopy = () => {
      controller.abort();
      return COPIES.denied();
    };
    const replay = vi.fn();
    const options = { signal: controller.signal, policy: { openCopy } };
    await expect(guardReplay(etcd, span, options, replay)).rejects.toThrow('aborted');
    expect(replay).not.toHaveBeenCalled();
  });
});
