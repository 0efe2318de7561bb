import { describe, expect, it, vi } from 'vitest';
import type { ClientFrame, ServerFrame } from '#contract/wire.ts';
import { ContractClient } from './client.ts';
import { ConfirmingTransport, type PromptForName } from './confirming-transport.ts';

const refusal = { code: 'Unconfirmed', message: 'prod is guarded' } as const;

/** Creates a fake main process and a client whose transport prompts for confirmation. */
function guarded(ask: PromptForName | null) {
  const sent: ClientFrame[] = [];
  let now = 0;
  let frame: (frame: ServerFrame) => void = () => {};
  let state: (state: 'connecting' | 'open' | 'closed') => void = () => {};
  const inner = {
    send: (out: ClientFrame) => void sent.push(out),
    onFrame: (listener: typeof frame) => {
      frame = listener;
    },
    onState: (listener: typeof state) => {
      state = listener;
    },
  };
  const transport = new ConfirmingTransport(inner, () => now);
  if (ask !== null) transport.setPrompt(ask);
  const client = new ContractClient(transport);
  state('open');
  const refuse = () => {
    const { id, t } = sent.at(-1) as ClientFrame;
    frame({ t: t === 'open' ? 'end' : 'error', id, error: refusal });
  };
  return {
    sent,
    client,
    refuse,
    answer: (output: unknown) => frame({ t: 'result', id: sent.at(-1)?.id ?? 0, output }),
    frame: (out: ServerFrame) => frame(out),
    lose: () => state('closed'),
    pass: (ms: number) => {
      now += ms;
    },
  };
}

const node = { clusterId: 'prod', node: 'n1' };

describe('a request to a guarded cluster', () => {
  it('is sent again with the cluster name that the user typed', async () => {
    const ask = vi.fn(async () => 'prod');
    const { client, sent, refuse, answer } = guarded(ask);
    const killed = client.call('nodes.kill', node);
    refuse();
    await expect.poll(() => sent).toHaveLength(2);
    expect(ask).toHaveBeenCalledWith({ name: 'nodes.kill', input: node });
    expect(sent[0]).not.toHaveProperty('confirm');
    expect(sent[1]).toEqual({ ...sent[0], confirm: 'prod' });
    answer({});
    await expect(killed).resolves.toEqual({});
  });

  it.each([
    [true, 1],
    [false, 2],
  ])('after a long pause, with isRetry %s, has prompted %i times', async (isRetry, prompts) => {
    const ask = vi.fn(async () => 'prod');
    const { client, sent, refuse, answer, pass } = guarded(ask);
    for (const [i, options] of [{}, { isRetry }].entries()) {
      const killed = client.call('nodes.kill', node, options);
      refuse();
      await expect.poll(() => sent).toHaveLength(2 * (i + 1));
      answer({});
      await killed;
      pass(5_000);
    }
    expect(ask).toHaveBeenCalledTimes(prompts);
  });

  it('is cancelled if the user declines, and the next request prompts again', async () => {
    const ask = vi.fn(async () => null);
    const { client, sent, refuse } = guarded(ask);
    for (const times of [1, 2]) {
      const killed = client.call('nodes.kill', node);
      refuse();
      await expect(killed).rejects.toMatchObject({ code: 'Cancelled' });
      expect(sent).toHaveLength(times);
      expect(ask).toHaveBeenCalledTimes(times);
    }
  });

  it('fails with Unconfirmed if the name is wrong or no prompt is registered', async () => {
    const { client, refuse, sent } = guarded(async () => 'prdo');
    const killed = client.call('nodes.kill', node);
    refuse();
    await expect.poll(() => sent).toHaveLength(2);
    refuse();
    await expect(killed).rejects.toMatchObject(refusal);
    const alone = guarded(null);
    const call = alone.client.call('nodes.kill', node);
    alone.refuse();
    await expect(call).rejects.toMatchObject(refusal);
  });

  it('prompts once for calls in quick succession, and again after a pause', async () => {
    const ask = vi.fn(async () => 'prod');
    const { client, refuse, answer, pass, sent } = guarded(ask);
    for (const [index, waitMs] of [0, 100, 2_000].entries()) {
      pass(waitMs);
      const done = client.call('storage.defragment', node);
      refuse();
      await expect.poll(() => sent).toHaveLength(2 * index + 2);
      answer({ beforeBytes: 2, afterBytes: 1 });
      await done;
    }
    expect(ask).toHaveBeenCalledTimes(2);
  });

  it('that opens a stream delivers items after confirmation', async () => {
    const { client, refuse, sent, frame } = guarded(async () => 'prod');
    const onItems = vi.fn();
    const onEnd = vi.fn();
    client.open('scenarios.play', { clusterId: 'prod', scenario: 'x' }, { onItems, onEnd });
    refuse();
    await expect.poll(() => sent).toHaveLength(2);
    expect(onEnd).not.toHaveBeenCalled();
    frame({ t: 'items', id: sent[1]?.id ?? 0, items: [1] });
    expect(onItems).toHaveBeenCalledWith([1]);
  });

  it('is not resent if it was cancelled or disconnected during the prompt', async () => {
    let confirm: (name: string) => void = () => {};
    const ask = () => new Promise<string>((resolve) => (confirm = resolve));
    for (const end of ['cancel', 'lose'] as const) {
      const { client, refuse, sent, lose } = guarded(ask);
      const stop = new AbortController();
      const killed = client.call('nodes.kill', node, { signal: stop.signal });
      refuse();
      if (end === 'cancel') stop.abort();
      else lose();
      await expect(killed).rejects.toMatchObject({
        code: end === 'cancel' ? 'Cancelled' : 'Unavailable',
      });
      confirm('prod');
      await Promise.resolve();
      expect(sent.filter((frame) => frame.t === 'call')).toHaveLength(1);
    }
  });
});
