import { describe, expect, it } from 'vitest';
import { CALLS } from '../../../src-main/contract/calls.ts';
import { STREAMS } from '../../../src-main/contract/streams.ts';
import { I18n } from '../../lib/i18n/i18n.svelte.ts';
import { actionKey, actionText, Guard } from './guard.svelte.ts';
import { guardMessages } from './guard-messages.ts';

const kill = { name: 'nodes.kill', input: { clusterId: 'prod', node: 'n2' } };

describe('the guard', () => {
  it('has words for everything that destroys, and for nothing else', () => {
    const destroys = Object.entries({ ...CALLS, ...STREAMS })
      .filter(([, { effect }]) => effect === 'destroy')
      .map(([name]) => actionKey(name));
    const said = Object.keys(guardMessages.en).filter((key) => key.startsWith('do_'));
    expect(said.sort()).toEqual(destroys.sort());
  });

  it('says what is about to happen', () => {
    const w = new I18n().messages(guardMessages);
    expect(actionText(w, kill)).toBe('n2 is killed.');
    const keys = [Uint8Array.of(1), Uint8Array.of(2)];
    expect(actionText(w, { name: 'keys.delete', input: { keys } })).toBe('2 keys are deleted.');
    const compact = { name: 'storage.compact', input: { revision: 12_345 } };
    expect(actionText(w, compact)).toContain('revision 12,345');
  });

  it('asks one question at a time', async () => {
    const guard = new Guard();
    const first = guard.ask(kill);
    const second = guard.ask({ ...kill, name: 'nodes.stop' });
    await Promise.resolve();
    expect(guard.asked?.what.name).toBe('nodes.kill');
    guard.answer('prod');
    expect(await first).toBe('prod');
    await Promise.resolve();
    expect(guard.asked?.what.name).toBe('nodes.stop');
    guard.answer(null);
    expect(await second).toBeNull();
    expect(guard.asked).toBeNull();
  });
});
