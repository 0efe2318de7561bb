import { describe, expect, it, test, vi } from 'vitest';
import { type ClientFrame, type ServerFrame, STREAM_CREDITS } from '#contract/wire.ts';
import { ContractCallError, ContractClient, errorText, MAX_PENDING_CALLS } from './client.ts';

/** A fake of the main process's end of the transport. */
class Wire {
  readonly sent: ClientFrame[] = [];
  frame: (frame: ServerFrame) => void = () => {};
  state: (state: 'connecting' | 'open' | 'closed') => void = () => {};

  readonly transport = {
    send: (frame: ClientFrame) => void this.sent.push(frame),
    onFrame: (listener: (frame: ServerFrame) => void) => {
      this.frame = listener;
    },
    onState: (listener: (state: 'connecting' | 'open' | 'closed') => void) => {
      this.state = listener;
    },
  };

  last<T extends ClientFrame['t']>(t: T): Extract<ClientFrame, { t: T }> {
    const found = this.sent.findLast((frame) => frame.t === t);
    if (found === undefined) throw new Error(`no ${t} frame was sent`);
    return found as Extract<ClientFrame, { t: T }>;
  }
}

function connected() {
  const wire = new Wire();
  const client = new ContractClient(wire.transport);
  wire.state('open');
  return { wire, client };
}

test('closes the Raft stream while the window is hidden, and keeps the cluster list stream open', () => {
  const { wire, client } = connected();
  const states: unknown[] = [];
  const onItems = (items: unknown[]) => void states.push(...items);
  const open = () => client.open('raft.follow', { clusterId: 'c' }, { onItems });
  open();
  client.open('clusters.follow', {}, { onItems });
  const { id } = wire.last('open');
  client.setHidden(true);
  expect(wire.sent.filter(({ t }) => t === 'close')).toEqual([{ t: 'close', id: id - 1 }]);
  open().close();
  open();
  expect(wire.last('open').id).toBe(id);
  wire.frame({ t: 'items', id: id - 1, items: ['late'] });
  client.setHidden(false);
  const again = wire.sent.filter((frame) => frame.t === 'open' && frame.id > id);
  expect(again).toHaveLength(2);
  for (const frame of again) wire.frame({ t: 'items', id: frame.id as number, items: ['new'] });
  expect(states).toEqual(['new', 'new']);
});

describe('ContractClient.call', () => {
  it('sends the name and the input, and matches each response to its call by ID', async () => {
    const { wire, client } = connected();
    const first = client.call('keys.count', { clusterId: 'c', key: Uint8Array.of(0) });
    const firstId = wire.last('call').id;
    const second = client.call('clusters.list', {});
    const secondId = wire.last('call').id;
    expect(wire.sent[0]).toMatchObject({
      t: 'call',
      name: 'keys.count',
      input: { clusterId: 'c' },
    });
    wire.frame({ t: 'result', id: secondId, output: [] });
    wire.frame({ t: 'result', id: firstId, output: { count: 3, revision: 9 } });
    await expect(first).resolves.toEqual({ count: 3, revision: 9 });
    await expect(second).resolves.toEqual([]);
  });

  it('rejects with the code, message and hint from the main process', async () => {
    const { wire, client } = connected();
    const call = client.call('clusters.start', { clusterId: 'c' });
    const error = {
      code: 'PortInUse',
      message: 'port 2379 is taken',
      hint: 'Choose another.',
    } as const;
    wire.frame({ t: 'error', id: wire.last('call').id, error });
    const failure = await call.catch((e: unknown) => e);
    expect(failure).toBeInstanceOf(ContractCallError);
    expect(failure).toMatchObject(error);
    expect(errorText(failure)).toBe('Port 2379 is taken. Choose another.');
  });

  it.each([
    ['the cluster has no leader', 'The cluster has no leader.'],
    ['no member answers', 'No member answers.'],
    // Names and third-party messages keep their case, so that users can search for them.
    ['shop is marked read-only', 'shop is marked read-only.'],
    ['etcdserver: too many requests', 'etcdserver: too many requests.'],
    ['then: what another server said', 'then: what another server said.'],
  ])('shows "%s" as a sentence', (message, sentence) => {
    expect(errorText(new Error(message))).toBe(sentence);
  });

  it('queues calls until the first connection opens', async () => {
    const wire = new Wire();
    const client = new ContractClient(wire.transport);
    const call = client.call('app.info', {});
    expect(wire.sent).toEqual([]);
    wire.state('open');
    wire.frame({ t: 'result', id: wire.last('call').id, output: { version: '1' } });
    await expect(call).resolves.toEqual({ version: '1' });
  });

  it('rejects pending calls when the connection is lost, and new calls while it is down', async () => {
    const { wire, client } = connected();
    const call = client.call('clusters.list', {});
    wire.state('closed');
    await expect(call).rejects.toMatchObject({ code: 'Unavailable' });
    wire.state('connecting');
    await expect(client.call('clusters.list', {})).rejects.toMatchObject({ code: 'Unavailable' });
    expect(wire.sent).toHaveLength(1);
  });

  it('sends a cancel frame for an aborted call, and ignores a late response', async () => {
    const { wire, client } = connected();
    const abort = new AbortController();
    const call = client.call('clusters.list', {}, { signal: abort.signal });
    const { id } = wire.last('call');
    abort.abort();
    await expect(call).rejects.toMatchObject({ code: 'Cancelled' });
    expect(wire.last('cancel')).toEqual({ t: 'cancel', id });
    expect(() => wire.frame({ t: 'result', id, output: [] })).not.toThrow();
    const late = client.call('clusters.list', {}, { signal: abort.signal });
    await expect(late).rejects.toMatchObject({ code: 'Cancelled' });
    expect(wire.sent.filter((frame) => frame.t === 'call')).toHaveLength(1);
  });

  it('rejects calls beyond the limit of pending calls', async () => {
    const { client } = connected();
    const calls = Array.from({ length: MAX_PENDING_CALLS }, () => client.call('clusters.list', {}));
    await expect(client.call('clusters.list', {})).rejects.toMatchObject({ code: 'Unavailable' });
    expect(calls).toHaveLength(MAX_PENDING_CALLS);
  });

  it('rejects a call whose frame cannot be sent', async () => {
    const { wire, client } = connected();
    wire.transport.send = () => {
      throw new Error('cannot be encoded');
    };
    await expect(client.call('clusters.list', {})).rejects.toThrow('cannot be encoded');
  });
});

describe('ContractClient streams', () => {
  it('deliver batches and return credits once the batches are consumed', async () => {
    const { wire, client } = connected();
    const batches: unknown[][] = [];
    client.open(
      'logs.follow',
      { clusterId: 'c' },
      { onItems: (items) => void batches.push(items) },
    );
    const { id, credits } = wire.last('open');
    expect(credits).toBe(STREAM_CREDITS);
    for (let i = 0; i < STREAM_CREDITS / 2; i++) wire.frame({ t: 'items', id, items: [[]] });
    await expect.poll(() => wire.last('credit').credits).toBe(STREAM_CREDITS / 2);
    expect(batches).toHaveLength(STREAM_CREDITS / 2);
  });

  it('return no credits while a view is still processing its batches', async () => {
    const { wire, client } = connected();
    let release = () => {};
    const busy = new Promise<void>((resolve) => {
      release = resolve;
    });
    client.open('logs.follow', { clusterId: 'c' }, { onItems: () => busy });
    const { id } = wire.last('open');
    for (let i = 0; i < STREAM_CREDITS; i++) wire.frame({ t: 'items', id, items: [[]] });
    await Promise.resolve();
    expect(wire.sent.some((frame) => frame.t === 'credit')).toBe(false);
    release();
    const granted = () => wire.sent.reduce((sum, f) => sum + (f.t === 'credit' ? f.credits : 0), 0);
    await expect.poll(granted).toBe(STREAM_CREDITS);
  });

  it('call onEnd once, with the error from the main process', () => {
    const { wire, client } = connected();
    const onEnd = vi.fn();
    const stream = client.open('storage.follow', { clusterId: 'c' }, { onItems: () => {}, onEnd });
    const { id } = wire.last('open');
    wire.frame({ t: 'end', id, error: { code: 'NotFound', message: 'gone' } });
    wire.frame({ t: 'end', id });
    stream.close();
    expect(onEnd).toHaveBeenCalledTimes(1);
    expect(onEnd.mock.calls[0]?.[0]).toMatchObject({ code: 'NotFound' });
    expect(wire.sent.some((frame) => frame.t === 'close')).toBe(false);
  });

  it('send a close frame and deliver no more items after close', () => {
    const { wire, client } = connected();
    const onItems = vi.fn();
    const stream = client.open('clusters.follow', {}, { onItems });
    const { id } = wire.last('open');
    stream.close();
    wire.frame({ t: 'items', id, items: [[]] });
    expect(onItems).not.toHaveBeenCalled();
    expect(wire.last('close')).toEqual({ t: 'close', id });
  });

  it('that follow state are reopened with a new ID after a reconnect', () => {
    const { wire, client } = connected();
    const onItems = vi.fn();
    const onInterrupted = vi.fn();
    const onEnd = vi.fn();
    client.open('cluster.overview', { clusterId: 'c' }, { onItems, onInterrupted, onEnd });
    const first = wire.last('open').id;
    wire.state('closed');
    expect(onInterrupted).toHaveBeenCalledTimes(1);
    wire.state('connecting');
    wire.state('open');
    const second = wire.last('open');
    expect(second.id).not.toBe(first);
    expect(second.input).toEqual({ clusterId: 'c' });
    wire.frame({ t: 'items', id: first, items: [{}] });
    expect(onItems).not.toHaveBeenCalled();
    wire.frame({ t: 'items', id: second.id, items: [{}] });
    expect(onItems).toHaveBeenCalledTimes(1);
    expect(onEnd).not.toHaveBeenCalled();
  });

  it('end watches when the connection is lost, and reject new ones while it is down', async () => {
    const { wire, client } = connected();
    const onEnd = vi.fn();
    const input = { clusterId: 'c', key: Uint8Array.of(1) };
    client.open('watch.open', input, { onItems: () => {}, onEnd });
    wire.state('closed');
    expect(onEnd.mock.calls).toMatchObject([[{ code: 'Unavailable' }]]);
    const refused = vi.fn();
    client.open('watch.open', input, { onItems: () => {}, onEnd: refused });
    expect(refused).not.toHaveBeenCalled();
    await expect.poll(() => refused).toHaveBeenCalledTimes(1);
    wire.state('open');
    expect(wire.sent.filter((frame) => frame.t === 'open')).toHaveLength(1);
  });

  it('keep returning credits after onItems throws', async () => {
    const { wire, client } = connected();
    vi.stubGlobal('reportError', vi.fn());
    let batches = 0;
    client.open(
      'clusters.follow',
      {},
      {
        onItems: () => {
          batches++;
          throw new Error('view');
        },
      },
    );
    const { id } = wire.last('open');
    for (let i = 0; i < STREAM_CREDITS / 2; i++) wire.frame({ t: 'items', id, items: [[]] });
    await expect.poll(() => wire.last('credit').credits).toBe(STREAM_CREDITS / 2);
    expect(batches).toBe(STREAM_CREDITS / 2);
    expect(reportError).toHaveBeenCalled();
    vi.unstubAllGlobals();
  });

  it('report connection states to a listener until it unsubscribes', () => {
    const wire = new Wire();
    const client = new ContractClient(wire.transport);
    const states: string[] = [];
    const stop = client.onState((state) => states.push(state));
    wire.state('open');
    wire.state('closed');
    stop();
    wire.state('connecting');
    expect(states).toEqual(['connecting', 'open', 'closed']);
  });
});

test('the outcome of a call is unknown only if it was sent before it was cancelled or lost', async () => {
  const { wire, client } = connected();
  const outcomeOf = (signal?: AbortSignal) =>
    client
      .call('leases.revoke', { clusterId: 'c', ids: ['7b'] }, signal && { signal })
      .catch((error: ContractCallError) => error.outcome);
  const refused = outcomeOf();
  const error = { code: 'TooLarge', message: 'too large', outcome: 'applied' } as const;
  wire.frame({ t: 'error', id: wire.last('call').id, error });
  expect(await refused).toBe('applied');
  const abort = new AbortController();
  const sent = [outcomeOf(abort.signal), outcomeOf()];
  abort.abort();
  const unsent = [outcomeOf(abort.signal)];
  wire.state('closed');
  unsent.push(outcomeOf());
  expect(await Promise.all(sent)).toEqual(['unknown', 'unknown']);
  expect(await Promise.all(unsent)).toEqual(['notApplied', 'notApplied']);
});
