import type { CallParsed } from '#contract/calls.ts';
import type { FaultsView, RaftView } from '#contract/raft/raft.ts';
import type { StreamSink } from '#services/session/stream.ts';
import type { NodeSnapshot } from '#supervisor/node-state.ts';
import { NO_DISK_FAULT } from '../expected-state.ts';
import type { Condition } from '../schema.ts';
import type { ScenarioCluster } from '../stage.ts';

interface FakeNode extends Pick<NodeSnapshot, 'name' | 'pid' | 'paused' | 'state'> {
  isLearner: boolean;
  links: FaultsView['links'];
}

/** The events that any scenario waits for. n1 is the first leader, so n2 is the part `first`. */
const EVENTS = [
  { kind: 'role', role: 'candidate', node: 'n2' },
  { kind: 'role', role: 'candidate', node: 'n3' },
  { kind: 'snapshotInstalled', node: 'n2', index: 16_000 },
  { kind: 'voteRefused', node: 'n3', member: 'n2' },
].map((event) => ({ ...event, term: 3, atMs: Number.POSITIVE_INFINITY }));

/**
 * A fake cluster of three voters that tracks its processes and faults, but shows whatever a step waits for. That is the
 * worst case for a scenario, because no missing outcome reveals that its faults are gone.
 */
export class ObligingCluster {
  readonly #nodes: FakeNode[] = [];
  #shown: Condition | undefined;
  #leader = { name: 'n1', term: 2 };
  #lastPid = 0;
  #sink: StreamSink<RaftView> | undefined;

  readonly parts = {
    supervisor: {
      snapshot: () => ({ nodes: this.#nodes.map((node) => ({ ...node })) }),
      killNode: async (name: string) => this.change(name, { pid: null, paused: false, links: [] }),
      startNode: async (name: string) => this.#start(name),
      pauseNode: async (name: string) => this.change(name, { paused: true }),
    },
    etcd: {
      range: async () => ({ kvs: [] }),
      deleteRange: async () => {},
      putAt: async () => this.#failFor('writeFails'),
      rangeAt: async () => {
        this.#failFor('readFails');
        return { kvs: this.#shown && 'value' in this.#shown ? [this.#shown] : [] };
      },
    },
    monitor: { summary: () => ({ kind: 'local', engine: 'bundled' }), urlOf: String },
    raft: {
      heal: async () => this.#heal(),
      setFaults: async ({ nodes }: CallParsed<'faults.set'>) => {
        for (const { node, links } of nodes) this.change(node, { links: structuredClone(links) });
      },
      currentFaults: async (name: string) => ({
        links: this.node(name).links,
        disk: NO_DISK_FAULT,
      }),
      follow: (sink: StreamSink<RaftView>) => {
        this.#sink = sink;
        this.#push();
        return { dispose() {} };
      },
    },
  } as unknown as ScenarioCluster;

  constructor(learners: readonly string[] = []) {
    for (const name of ['n1', 'n2', 'n3']) this.#add(name, false);
    for (const name of learners) this.addLearner(name);
  }

  get hasFaults(): boolean {
    return this.#nodes.some(({ pid, paused, links }) => pid === null || paused || links.length > 0);
  }

  node(name: string): FakeNode {
    const node = this.#nodes.find((one) => one.name === name);
    if (node === undefined) throw new Error(`no node ${name}`);
    return node;
  }

  /** Makes the condition hold. */
  show(condition: Condition | undefined): void {
    this.#shown = condition;
    if (condition?.kind === 'newLeader') this.#leader = { name: 'n3', term: 4 };
    this.#push();
  }

  change(name: string, change: Partial<FakeNode>): void {
    Object.assign(this.node(name), change);
    this.#push();
  }

  /** Does what the window's Heal does. */
  healAll(): void {
    this.#heal();
    for (const { name } of this.#nodes) this.#start(name);
  }

  delayLink(name: string, peer: string): void {
    const link = { peer, cutOutgoing: false, cutIncoming: false, delayMs: 50, lossPerMille: 0 };
    this.change(name, { links: [link] });
  }

  addLearner(name: string): void {
    this.#add(name, true);
  }

  promote(name: string): void {
    this.change(name, { isLearner: false });
  }

  #add(name: string, isLearner: boolean): void {
    this.#nodes.push({ name, isLearner, pid: null, paused: false, state: 'running', links: [] });
    this.#start(name);
  }

  #start(name: string): void {
    this.change(name, { pid: this.node(name).pid ?? ++this.#lastPid });
  }

  #heal(): void {
    for (const { name } of this.#nodes) this.change(name, { paused: false, links: [] });
  }

  #failFor(kind: Condition['kind']): void {
    if (this.#shown?.kind === kind) throw new Error('request timed out');
  }

  #push(): void {
    const kind = this.#shown?.kind;
    const leader = kind === 'noLeader' ? null : this.#leader.name;
    const members = this.#nodes.map(({ name, isLearner }) => ({
      name,
      source: 'inspect',
      role: isLearner ? 'learner' : name === leader ? 'leader' : 'follower',
      leader,
      term: this.#leader.term,
      commit: 20_000,
      applied: kind === 'behind' ? 0 : 20_000,
      lastIndex: kind === 'uncommitted' ? 20_001 : 20_000,
      followers: [],
    }));
    const view = { members, quorum: 2, events: EVENTS, faultLab: true };
    this.#sink?.push(view as unknown as RaftView);
  }
}
