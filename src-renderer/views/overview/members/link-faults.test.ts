import { expect, it } from 'vitest';
import type { FaultsView, NodeFaults } from '#contract/raft/raft.ts';
import { node } from '#testing/fake-client.ts';
import { linkFaults } from './link-faults.ts';

const [a, b] = [node('a'), node('b')];

function injected(
  name: string,
  peer: string,
  link: Partial<FaultsView['links'][number]>,
): NodeFaults {
  const links = [
    { peer, cutOutgoing: false, cutIncoming: false, delayMs: 0, lossPerMille: 0, ...link },
  ];
  return { node: name, faults: { links, disk: { syncDelayMs: 0, error: 'none' }, endsAtMs: null } };
}

it('finds a cut that either end reports', () => {
  expect(linkFaults(a, node('b', { cutFrom: ['a'] }), []).cut).toBe('both');
  expect(linkFaults(a, node('b', { cutFrom: ['c'] }), []).cut).toBe('none');
});

it('takes the direction of a cut from the injected faults at both ends', () => {
  const [out, back] = [
    injected('a', 'b', { cutOutgoing: true }),
    injected('b', 'a', { cutOutgoing: true }),
  ];
  expect(linkFaults(a, node('b', { cutFrom: ['a'] }), [out]).cut).toBe('forward');
  expect(linkFaults(a, b, [injected('b', 'a', { cutIncoming: true })]).cut).toBe('forward');
  expect(linkFaults(a, b, [back]).cut).toBe('backward');
  expect(linkFaults(a, b, [out, back]).cut).toBe('both');
});

it('finds delay and loss only on their own link', () => {
  const faults = [injected('b', 'a', { delayMs: 100, lossPerMille: 50 })];
  expect(linkFaults(a, b, faults)).toEqual({ cut: 'none', delayMs: 100, lossPerMille: 50 });
  expect(linkFaults(b, node('c'), faults)).toEqual({ cut: 'none', delayMs: 0, lossPerMille: 0 });
});
