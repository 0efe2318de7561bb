import { expect, it } from 'vitest';
import { MemberUpdate } from '#proto/raftdeck/internal.ts';
import { Machine } from './testing/machine.ts';
import { MemoryStore } from './testing/memory-store.ts';

it('rejects an update of a member that does not exist when the entry is applied', () => {
  const machine = new Machine(new MemoryStore());
  expect(machine.refused('memberUpdate', MemberUpdate.create())).toBe('MemberNotFound');
  expect(machine.state.members()).toEqual([]);
});
