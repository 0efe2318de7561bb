import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { EtcdConnection } from '#remote/connection.ts';
import { ANY_ENGINE } from '#remote/testing/etcd.ts';
import { startMember, type TestMember } from '#test/support/cluster.ts';
import { getKey, putKey } from './keys.ts';

const clusterId = 'c';

describe('an edit that started before the cluster was restored', () => {
  let lives: TestMember[];
  let before: EtcdConnection;
  let after: EtcdConnection;

  beforeAll(async () => {
    lives = await Promise.all([startMember(ANY_ENGINE), startMember(ANY_ENGINE)]);
    [before, after] = lives.map((life) => new EtcdConnection([life.clientUrl])) as [
      EtcdConnection,
      EtcdConnection,
    ];
  });
  afterAll(async () => {
    before?.dispose();
    after?.dispose();
    await Promise.all(lives?.map((life) => life.dispose()) ?? []);
  });

  // Two of the larger values do not fit in one request.
  it.each([1, 1_000_000])('conflicts with a different value of %i bytes', async (size) => {
    const key = Buffer.from(`k${size}`);
    const value = (letter: string) => Buffer.alloc(size, letter);
    await before.put({ key, value: value('a') });
    await after.put({ key, value: value('b') });
    const read = await getKey(before, { clusterId, key }, {});
    const { modRevision = 0 } = read ?? {};
    // The mod revisions match by coincidence.
    expect((await getKey(after, { clusterId, key }, {}))?.modRevision).toBe(modRevision);
    const edit = { clusterId, key, value: value('c'), expectModRevision: modRevision };
    const save = (expectValue: Buffer) => putKey(after, { ...edit, expectValue }, {});
    // toEqual would compare byte by byte, which is slow.
    const has = async (wanted: Buffer) =>
      wanted.equals((await getKey(after, { clusterId, key }, {}))?.value ?? Buffer.alloc(0));
    await expect(save(value('a'))).rejects.toMatchObject({
      code: 'Conflict',
      message: expect.stringMatching(/a different value/),
    });
    expect(await has(value('b'))).toBe(true);
    await save(value('b'));
    expect(await has(value('c'))).toBe(true);
    // Brings both clusters to the same revision again.
    await before.put({ key });
  });
});
