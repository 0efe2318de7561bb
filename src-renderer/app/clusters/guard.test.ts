import { describe, expect, it } from 'vitest';
import { CALLS } from '#contract/calls.ts';
import { STREAMS } from '#contract/streams.ts';
import { I18n } from '#lib/i18n/i18n.svelte.ts';
import { actionKey, actionText, Guard } from './guard.svelte.ts';
import { guardMessages } from './guard-messages.ts';

const kill = { name: 'nodes.kill', input: { clusterId: 'prod', node: 'n2' } };

describe('the guard', () => {
  it('has a message for every destructive call, and for no other', () => {
    const destroys = Object.entries({ ...CALLS, ...STREAMS })
      .filter(([, declared]) => declared.effect === 'destroy' || 'destroysIf' in declared)
      .map(([name]) => actionKey(name));
    const prompts = Object.keys(guardMessages.en).filter((key) => key.startsWith('do_'));
    expect(prompts.sort()).toEqual(destroys.sort());
  });

  it('describes the action to confirm', () => {
    const w = new I18n().messages(guardMessages);
    expect(actionText(w, kill)).toBe('n2 will be killed.');
    const keys = [Uint8Array.of(1), Uint8Array.of(2)];
    expect(actionText(w, { name: 'keys.delete', input: { keys } })).toBe('2 keys will be deleted.');
    const compact = { name: 'storage.compact', input: { revision: 12_345 } };
    expect(actionText(w, compact)).toContain('revision 12,345');
  });

  it.each([
    [1, { kind: 'move' }, 'The key will be renamed.'],
    [1, { kind: 'copy', overwrite: true }, 'Another key will be overwritten.'],
    [1, { kind: 'lease', lease: null }, 'The key will no longer expire.'],
    [2, { kind: 'lease', lease: null, ttl: 15 }, 'will be deleted when it expires'],
    [2, { kind: 'lease', lease: '7b' }, 'will be deleted when it expires'],
    [2, { kind: 'delete' }, 'many keys'],
  ])('describes the change of %i keys with %j', (length, change, text) => {
    const w = new I18n().messages(guardMessages);
    const { overwrite, ...action } = { overwrite: false, ...change };
    const scope = { kind: 'keys', keys: Array.from({ length }, (_, i) => Uint8Array.of(i)) };
    expect(
      actionText(w, { name: 'keys.bulkRun', input: { scope, action, rules: { overwrite } } }),
    ).toContain(text);
  });

  it.each([
    ['users.setPassword', {}, 'The password of ann will be replaced'],
    ['users.add', { roles: ['root'] }, 'ann will be created with the role root'],
    ['users.setRoles', { roles: ['root'], seen: [] }, 'ann will get the role root'],
    ['users.setRoles', { roles: ['root', 'a'], seen: ['root'] }, 'The roles of ann will change'],
  ])('names the user for %s with %j', (name, input, text) => {
    const w = new I18n().messages(guardMessages);
    expect(actionText(w, { name, input: { name: 'ann', ...input } })).toContain(text);
  });

  it('shows one prompt at a time', async () => {
    const guard = new Guard();
    const first = guard.confirm(kill);
    const second = guard.confirm({ ...kill, name: 'nodes.stop' });
    await Promise.resolve();
    expect(guard.prompt?.what.name).toBe('nodes.kill');
    guard.resolve('prod');
    expect(await first).toBe('prod');
    await Promise.resolve();
    expect(guard.prompt?.what.name).toBe('nodes.stop');
    guard.resolve(null);
    expect(await second).toBeNull();
    expect(guard.prompt).toBeNull();
  });
});
