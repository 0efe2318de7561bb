import { describe, expect, it } from 'vitest';
import {
  type DeepPartial,
  RangeRequest,
  RangeResponse,
  type RangeStreamResponse,
} from '#proto/etcd/rpc.ts';
import { checkRangeStream, streamRange } from './range-stream.ts';

const KEYS = Array.from({ length: 100 }, (_, i) => `k${String(i).padStart(3, '0')}`);
const header = { clusterId: 1n, memberId: 2n, revision: 7, raftTerm: 3 };
const asked: RangeRequest[] = [];

/** Serves 100 keys of 100 bytes each. */
async function range(request: RangeRequest): Promise<RangeResponse> {
  asked.push(request);
  const all = KEYS.filter((key) => key >= request.key.toString());
  const limit = request.limit || all.length;
  const kvs = request.countOnly ? [] : all.slice(0, limit);
  return RangeResponse.fromPartial({
    header,
    count: all.length,
    more: !request.countOnly && all.length > limit,
    kvs: kvs.map((key) => ({ key: Buffer.from(key), value: Buffer.alloc(100) })),
  });
}

async function stream(partial: object): Promise<RangeStreamResponse[]> {
  const responses: RangeStreamResponse[] = [];
  const write = (response: RangeStreamResponse) => responses.push(response) > 0;
  const sink = { write, onDrain: () => {} };
  const request = RangeRequest.fromPartial({ key: Buffer.from('k'), ...partial });
  const { signal } = new AbortController();
  asked.length = 0;
  await streamRange(request, range, sink, { signal, partBytes: 2_000 });
  return responses;
}

describe('a streamed range', () => {
  it.each([
    [{}, 100, false],
    [{ limit: 35 }, 35, true],
    [{ limit: 100 }, 100, false],
    [{ countOnly: true }, 0, false],
  ])('with %j returns the same result as a single range', async (partial, count, more) => {
    const responses = await stream(partial);
    const parts = responses.map(({ rangeResponse }) => rangeResponse as RangeResponse);
    const names = parts.flatMap(({ kvs }) => kvs.map(({ key }) => key.toString()));
    expect(names).toEqual(KEYS.slice(0, count));
    expect(parts.at(-1)).toMatchObject({ header, more, count: 100 });
    expect(parts.slice(0, -1).every((part) => part.header === undefined && !part.more)).toBe(true);
    expect(Math.max(...parts.map(({ kvs }) => kvs.length))).toBeLessThanOrEqual(40);
  });

  it('reads every part at one revision, with a read barrier only for the first', async () => {
    await stream({});
    const [first, ...others] = asked;
    expect(first).toMatchObject({ revision: 0, serializable: false });
    expect(others.length).toBeGreaterThan(1);
    for (const one of others) expect(one).toMatchObject({ revision: 7, serializable: true });
  });

  it('bounds the keys of a part, however small they are', async () => {
    const limits: number[] = [];
    const tiny = async ({ key, limit }: RangeRequest) =>
      RangeResponse.create({ header, kvs: [{ key }], more: limits.push(limit) < 20 });
    const { signal } = new AbortController();
    const sink = { write: () => true, onDrain() {} };
    await streamRange(RangeRequest.create(), tiny, sink, { signal, partBytes: 2_000 });
    expect(Math.max(...limits)).toBe(5_120);
  });

  it.each<DeepPartial<RangeRequest>>([
    { sortOrder: 2 },
    { sortOrder: 1, sortTarget: 1 },
    { minModRevision: 3 },
  ])('is rejected with %j, as in etcd', (partial) => {
    expect(() => checkRangeStream(RangeRequest.fromPartial(partial))).toThrow('does not support');
  });
});
