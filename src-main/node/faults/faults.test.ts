import { describe, expect, test, vi } from 'vitest';
import { seededRandom } from '#base/prng.ts';
import { FakeClock } from '#base/testing/fake-clock.ts';
import { DiskError, FaultMode, FaultSet, LinkFault } from '#proto/raftdeck/inspect.ts';
import { Message, MessageType, type PeerCall, type PeerReply } from '#proto/raftdeck/raft.ts';
import type { PeerHandler, PeerNetwork } from '../peer/types.ts';
import { systemFiles, type WalFile } from '../wal/files.ts';
import { faultyFiles } from './fault-files.ts';
import { faultyNetwork, MAX_HELD } from './fault-network.ts';
import { Faults, MAX_DELAY_MS, MAX_DURATION_MS, refusalOfFaults } from './faults.ts';

const PEER = 2n;

function setup() {
  const clock = new FakeClock();
  const faults = new Faults(clock);
  const sent: number[] = [];
  const got: number[] = [];
  const asked: string[] = [];
  let inner: PeerHandler | undefined;
  const peers = {
    send: (_group: number, messages: Message[]) => sent.push(...messages.map(({ term }) => term)),
    call: () => asked.push('call'),
    reply: () => asked.push('reply'),
    sendSnapshot: async (_to: bigint, _header: unknown, chunks: AsyncIterable<Buffer>) => {
      for await (const chunk of chunks) asked.push(chunk.toString());
    },
    isConnected: () => true,
    isReachable: () => true,
    connectedForMs: () => 7,
  } as unknown as PeerNetwork;
  const network = faultyNetwork(
    {
      askMembers: () => Promise.reject(new Error('not asked')),
      open: (_options, handler) => {
        inner = handler;
        return peers;
      },
    },
    faults,
    clock,
    seededRandom(1),
  );
  const handler = {
    messages: (_group: number, _from: bigint, messages: Message[]) =>
      got.push(...messages.map(({ term }) => term)),
    calls: () => got.push(-1),
    replies: () => got.push(-2),
    snapshot: async () => {
      got.push(-3);
    },
  } as unknown as PeerHandler;
  const opened = network.open({} as never, handler);
  const send = (...terms: number[]) => opened.send(0, terms.map(message));
  const receive = (...terms: number[]) => inner?.messages(0, PEER, terms.map(message));
  return {
    clock,
    faults,
    sent,
    got,
    asked,
    opened,
    inner: () => inner as PeerHandler,
    send,
    receive,
  };
}

const message = (term: number) =>
  Message.fromPartial({ type: MessageType.APPEND, term, to: PEER, from: PEER });
const link = (fault: Partial<LinkFault>) => ({
  links: [LinkFault.fromPartial({ peer: PEER, ...fault })],
});
const set = (partial: Parameters<typeof FaultSet.fromPartial>[0]) => FaultSet.fromPartial(partial);

describe('a link', () => {
  test('delivers messages immediately without faults', () => {
    const { sent, got, send, receive } = setup();
    send(1, 2);
    receive(3);
    expect([sent, got]).toEqual([[1, 2], [3]]);
  });

  test('can be cut in one direction, and healed', () => {
    const { faults, sent, got, asked, opened, inner, send, receive } = setup();
    faults.set(set(link({ cutOutgoing: true })));
    send(1);
    receive(2);
    opened.call(PEER, {} as PeerCall);
    opened.reply(PEER, {} as PeerReply);
    expect([sent, got, asked]).toEqual([[], [2], []]);
    expect([opened.isConnected(PEER), opened.isReachable(PEER)]).toEqual([false, false]);
    expect([opened.isConnected(9n), opened.connectedForMs(PEER)]).toEqual([true, undefined]);
    faults.set(set(link({ cutIncoming: true })));
    send(3);
    receive(4);
    inner().calls(PEER, []);
    inner().replies(PEER, []);
    expect([sent, got]).toEqual([[3], [2]]);
    faults.heal();
    send(5);
    receive(6);
    expect([sent, got]).toEqual([
      [3, 5],
      [2, 6],
    ]);
  });

  test('fails a snapshot if it is cut before or during the transfer', async () => {
    const { faults, asked, opened, inner } = setup();
    async function* chunks() {
      yield Buffer.from('a');
      faults.set(set(link({ cutOutgoing: true })));
      yield Buffer.from('b');
    }
    await expect(opened.sendSnapshot(PEER, {} as never, chunks())).rejects.toThrow(
      /cut \(injected fault\)/,
    );
    expect(asked).toEqual(['a']);
    faults.set(set(link({ cutIncoming: true })));
    await expect(inner().snapshot(PEER, {} as never, chunks())).rejects.toThrow(
      /cut \(injected fault\)/,
    );
  });

  test('does not delay the heartbeat of a busy member, but drops it when cut', () => {
    const { faults, sent, opened } = setup();
    for (const fault of [{ delayMs: 100 }, { cutOutgoing: true }]) {
      faults.set(set(link(fault)));
      opened.send(0, [{ ...message(1), type: MessageType.HEARTBEAT, index: 100 }]);
      expect(sent).toEqual([1]);
    }
  });

  test('keeps delayed messages in order, even when the delay is removed', () => {
    const { clock, faults, sent, send } = setup();
    faults.set(set(link({ delayMs: 100 })));
    send(1);
    clock.advance(20);
    send(2);
    faults.heal();
    send(3);
    clock.advance(29);
    expect(sent).toEqual([]);
    clock.advance(1);
    expect(sent).toEqual([1]);
    clock.advance(20);
    expect(sent).toEqual([1, 2, 3]);
    send(4);
    expect(sent).toEqual([1, 2, 3, 4]);
  });

  test('loses delayed messages when it is cut, and holds at most MAX_HELD', () => {
    const { clock, faults, got, receive } = setup();
    faults.set(set(link({ delayMs: 10 })));
    receive(1);
    faults.set(set(link({ cutIncoming: true })));
    clock.advance(10);
    expect(got).toEqual([]);
    faults.set(set(link({ delayMs: 10 })));
    for (let i = 0; i < MAX_HELD + 5; i++) receive(i);
    clock.advance(10);
    expect(got).toHaveLength(MAX_HELD);
  });

  test('drops about the configured share of messages', () => {
    const { faults, sent, send } = setup();
    faults.set(set(link({ lossPerMille: 250 })));
    for (let i = 0; i < 4_000; i++) send(i);
    expect(sent.length).toBeGreaterThan(2_800);
    expect(sent.length).toBeLessThan(3_200);
  });
});

describe('the disk', () => {
  const file = (): WalFile => ({
    write: async (bytes) => bytes.length,
    datasync: async () => {},
    truncate: async () => {},
    close: async () => {},
  });

  async function open() {
    const clock = new FakeClock();
    const faults = new Faults(clock);
    const files = { ...systemFiles, open: async () => file(), create: async () => file() };
    const faulty = faultyFiles(files, faults, clock);
    return { clock, faults, faulty, opened: await faulty.open('x') };
  }

  test('delays a sync by the configured time', async () => {
    const { clock, faults, opened } = await open();
    await opened.datasync();
    faults.set(set({ disk: { syncDelayMs: 50 } }));
    const done = vi.fn();
    void opened.datasync().then(done);
    clock.advance(49);
    await new Promise(setImmediate);
    expect(done).not.toHaveBeenCalled();
    clock.advance(1);
    await expect.poll(() => done.mock.calls.length).toBe(1);
  });

  test('fails with ENOSPC when full, and with EIO when broken', async () => {
    const { faults, faulty, opened } = await open();
    faults.set(set({ disk: { error: DiskError.FULL } }));
    await expect(opened.write(Buffer.from('x'), 0)).rejects.toMatchObject({ code: 'ENOSPC' });
    await expect(faulty.create('y')).rejects.toMatchObject({ code: 'ENOSPC' });
    await opened.datasync();
    faults.set(set({ disk: { error: DiskError.BROKEN } }));
    await expect(opened.datasync()).rejects.toMatchObject({ code: 'EIO' });
    expect(await opened.write(Buffer.from('x'), 0)).toBe(1);
  });
});

describe('a set of faults', () => {
  test('reports its remaining duration, expires automatically, and notifies listeners', () => {
    const clock = new FakeClock();
    const faults = new Faults(clock);
    const changed = vi.fn();
    faults.onChange(changed);
    faults.set(set({ ...link({ delayMs: 5 }), durationMs: 1_000 }));
    clock.advance(399.7);
    expect(faults.get()).toMatchObject({ durationMs: 600, links: [{ peer: PEER, delayMs: 5 }] });
    clock.advance(600.3);
    expect(faults.get()).toEqual(FaultSet.fromPartial({ disk: {} }));
    expect(changed).toHaveBeenCalledTimes(2);
  });

  test('does not expire with the set that it replaced', () => {
    const clock = new FakeClock();
    const faults = new Faults(clock);
    faults.set(set({ ...link({ delayMs: 5 }), durationMs: 100 }));
    faults.set(set(link({ cutIncoming: true })));
    clock.advance(200);
    expect(faults.link(PEER)?.cutIncoming).toBe(true);
  });

  test('keeps the end of each fault when others are added or removed', () => {
    const clock = new FakeClock();
    const faults = new Faults(clock);
    const add = (wanted: Parameters<typeof set>[0]) =>
      faults.set(set({ ...wanted, mode: FaultMode.ADD }));
    add(link({ cutOutgoing: true, delayMs: 5 }));
    add({ ...link({ cutOutgoing: true, cutIncoming: true, delayMs: 50 }), durationMs: 100 });
    add({ disk: { syncDelayMs: 9 }, durationMs: 300 });
    add({ responseDelayMs: 7 });
    expect(
      faults
        .get()
        .ends.map(({ field, remainingMs }) => `${field} ${remainingMs}`)
        .sort(),
    ).toEqual(['cutIncoming 100', 'delayMs 100', 'syncDelayMs 300']);
    clock.advance(100);
    expect(faults.link(PEER)).toMatchObject({ cutOutgoing: true, cutIncoming: false, delayMs: 5 });
    faults.set(set({ ...link({ delayMs: 5 }), mode: FaultMode.REMOVE }));
    expect(faults.disk.syncDelayMs).toBe(9);
    clock.advance(200);
    expect(faults.get()).toEqual(
      set({ ...link({ cutOutgoing: true }), disk: {}, responseDelayMs: 7 }),
    );
  });

  test('is rejected with a reason if it is invalid', () => {
    expect(refusalOfFaults(set({}))).toBeUndefined();
    expect(refusalOfFaults(set(link({ delayMs: MAX_DELAY_MS })))).toBeUndefined();
    expect(refusalOfFaults(set(link({ delayMs: MAX_DELAY_MS + 1 })))).toMatch(/at most 60000 ms/);
    expect(refusalOfFaults(set({ disk: { syncDelayMs: MAX_DELAY_MS + 1 } }))).toMatch(/delay/);
    expect(refusalOfFaults(set(link({ peer: 0n })))).toMatch(/must name the member/);
    expect(refusalOfFaults(set({ links: [{ peer: 1n }, { peer: 1n }] }))).toMatch(/twice/);
    expect(refusalOfFaults(set(link({ lossPerMille: 1_001 })))).toMatch(/1000 per mille/);
    expect(refusalOfFaults(set({ durationMs: MAX_DURATION_MS + 1 }))).toMatch(/at most/);
    expect(refusalOfFaults(set({ disk: { error: 7 as DiskError } }))).toMatch(/unknown disk error/);
    const many = Array.from({ length: 65 }, (_, i) => ({ peer: BigInt(i + 1) }));
    expect(refusalOfFaults(set({ links: many }))).toMatch(/at most 64 links/);
  });
});
