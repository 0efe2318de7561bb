import { isDeepStrictEqual } from 'node:util';
import type { Message } from '#base/message.ts';
import type { FaultsView, RaftMemberView } from '#contract/raft/raft.ts';
import { featuresMessage } from '#messages/features.ts';
import type { NodeSnapshot } from '#supervisor/node-state.ts';

type Process = Pick<NodeSnapshot, 'name' | 'pid' | 'paused' | 'state'>;
type Member = Pick<RaftMemberView, 'name' | 'role'>;
type Faults = Pick<FaultsView, 'links' | 'disk'>;

export const NO_DISK_FAULT: FaultsView['disk'] = { syncDelayMs: 0, error: 'none' };

/**
 * The members, processes and faults as a scenario has left them. Its sentences are true only in that state. Each `find`
 * method describes a difference, or returns null.
 */
export class ExpectedState {
  readonly #members: readonly Member[];
  readonly #processes: Map<string, Process>;
  /** By node. A node without an entry has no fault. */
  readonly #links = new Map<string, Faults['links']>();

  /** The cluster must have no faults. */
  constructor(members: readonly Member[], processes: readonly Process[]) {
    this.#members = members;
    this.#processes = new Map(processes.map((process) => [process.name, process]));
  }

  setProcess(process: Process): void {
    this.#processes.set(process.name, process);
    // Faults end with the process.
    if (process.pid === null) this.#links.delete(process.name);
  }

  setLinks(node: string, links: Faults['links']): void {
    this.#links.set(node, links);
  }

  heal(): void {
    this.#links.clear();
    for (const [name, process] of this.#processes) {
      this.#processes.set(name, { ...process, paused: false });
    }
  }

  findMemberChange(members: readonly Member[]): Message | null {
    const namesOf = (list: readonly Member[]) => new Set(list.map(({ name }) => name));
    const [addedOrRemoved] = namesOf(members).symmetricDifference(namesOf(this.#members));
    const learners = namesOf(this.#members.filter(({ role }) => role === 'learner'));
    const promoted = members.find(
      ({ name, role }) => learners.has(name) && (role === 'follower' || role === 'leader'),
    );
    const name = addedOrRemoved ?? promoted?.name;
    return name === undefined ? null : featuresMessage('scenarioMemberChanged', { name });
  }

  findProcessChange(processes: readonly Process[]): Message | null {
    for (const { name, pid, paused, state } of processes) {
      const expected = this.#processes.get(name);
      if (expected === undefined) return featuresMessage('scenarioMemberChanged', { name });
      if (expected.pid === null) {
        if (pid !== null) return featuresMessage('scenarioNodeReturned', { name });
      } else if (pid !== expected.pid || state === 'stopping' || (paused && !expected.paused)) {
        return featuresMessage('scenarioNodeLeft', { name });
      } else if (expected.paused && !paused) {
        return featuresMessage('scenarioNodeReturned', { name });
      }
    }
    return null;
  }

  findFaultChange(name: string, { links, disk }: Faults): Message | null {
    const isSame =
      isDeepStrictEqual(disk, NO_DISK_FAULT) &&
      isDeepStrictEqual(new Set(links), new Set(this.#links.get(name)));
    return isSame ? null : featuresMessage('scenarioFaultsChanged', { name });
  }
}
