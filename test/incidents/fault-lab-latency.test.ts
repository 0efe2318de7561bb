/** This file runs alone, because the diagnosis does not judge latency while its own machine is overloaded. */
import { describe } from 'vitest';
import { inFull } from '../support/full.ts';
import { type Fault, links, testFaults } from './fault-lab.ts';

const FAULTS: Record<string, Fault> = {
  'a delay': ({ set, leader, a, b }) =>
    set({ node: a, links: links([leader, b], { delayMs: 200 }) }).then(() => [`slow-peer ${a}`]),
  'a delay between the followers': ({ set, a, b }) =>
    set({ node: a, links: links([b], { delayMs: 200 }) }).then(() => [`slow-peer ${b}`]),
  'packet loss between the followers': ({ set, a, b }) =>
    set({ node: a, links: links([b], { lossPerMille: 300 }) }).then(() => [`slow-peer ${b}`]),
  'packet loss': ({ set, leader, a, b }) =>
    set({ node: a, links: links([leader, b], { lossPerMille: 100 }) }).then(() => [
      `slow-peer ${a}`,
    ]),
};

describe('the overview', inFull, () => testFaults(FAULTS));
