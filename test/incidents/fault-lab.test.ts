import { describe } from 'vitest';
import { inFull } from '../support/full.ts';
import { type Fault, links, testFaults } from './fault-lab.ts';

const CUT = { cutOutgoing: true, cutIncoming: true };

const FAULTS: Record<string, Fault> = {
  'a killed node': ({ act, a }) => act('kill', a).then(() => [`member-down ${a}`]),
  'a paused leader': ({ act, leader }) =>
    act('pause', leader).then(() => [`member-down ${leader}`]),
  'an isolated leader': ({ set, leader, a, b }) =>
    set({ node: leader, links: links([a, b], CUT) }).then(() => [`member-isolated ${leader}`]),
  'a cut between the followers': ({ set, a, b }) =>
    set({ node: a, links: links([b], CUT) }).then(() => [`peer-disconnected ${a}`]),
  'a follower that cannot receive': ({ set, leader, a, b }) =>
    set({ node: a, links: links([leader, b], { cutIncoming: true }) }).then(() => [
      `member-isolated ${a}`,
    ]),
  'a follower that cannot send': ({ set, leader, a, b }) =>
    set({ node: a, links: links([leader, b], { cutOutgoing: true }) }).then(() => [
      `peer-disconnected ${a}`,
    ]),
  'a slow disk': ({ set, a }) =>
    set({ node: a, links: [], disk: { syncDelayMs: 200 } }).then(() => [`slow-disk ${a}`]),
  'a broken disk': ({ set, a }) =>
    set({ node: a, links: [], disk: { error: 'broken' } }).then(() => [`member-down ${a}`]),
};

describe('the overview', inFull, () => testFaults(FAULTS));
