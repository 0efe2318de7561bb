import { type ContractClient, errorText } from '#api/client.ts';
import { ClusterModel } from '#api/cluster-model.ts';
import type { MemberRow, MemberTable } from '#contract/members/members.ts';

export type ChangeKind = 'add' | 'promote' | 'update' | 'remove' | 'move';

/** The options that the user chose in the dialog. */
export interface ChangeInput {
  peerUrls: string[];
  insist: boolean;
  deleteData: boolean;
}

/** The change for which the dialog is open. */
export interface Proposal {
  kind: ChangeKind;
  member: MemberRow | null;
}

/** Whether the member list reflects a probe from after the dialog opened. */
export type Verification = 'running' | 'done' | { error: string };

/** Reads the member list of a cluster and applies membership changes. */
export class MembersModel extends ClusterModel<Pick<ContractClient, 'call'>> {
  table = $state.raw<MemberTable | null>(null);
  /** The error of the last read, if it failed. */
  problem = $state.raw<unknown>(null);
  proposal = $state.raw<Proposal | null>(null);
  verification = $state.raw<Verification>('running');
  /** Reads are numbered, so that a late response cannot replace a newer one. */
  #lastStarted = 0;
  #lastApplied = 0;

  async read(): Promise<void> {
    const number = ++this.#lastStarted;
    let table: MemberTable | null = null;
    let problem: unknown = null;
    try {
      table = await this.client.call('members.list', { clusterId: this.clusterId });
    } catch (error) {
      problem = error;
    }
    if (number < this.#lastApplied) return;
    this.#lastApplied = number;
    this.table = table ?? this.table;
    this.problem = problem;
  }

  /** Opens the dialog for a change, and probes every member so that the dialog shows the current effect. */
  async propose(kind: ChangeKind, member: MemberRow | null): Promise<void> {
    const proposal = { kind, member };
    this.proposal = proposal;
    this.verification = 'running';
    const verification = await this.#verify();
    if (this.proposal === proposal) this.verification = verification;
  }

  async #verify(): Promise<Verification> {
    try {
      await this.client.call('diagnosis.run', { clusterId: this.clusterId, depth: 'progress' });
    } catch (error) {
      return { error: errorText(error) };
    }
    await this.read();
    return this.problem === null ? 'done' : { error: errorText(this.problem) };
  }

  /** Applies a change and reloads the list. The caller displays any error. */
  async change(kind: ChangeKind, member: MemberRow | null, input: ChangeInput): Promise<void> {
    const { insist, peerUrls, deleteData } = input;
    const id = member?.id ?? '';
    const base = { clusterId: this.clusterId };
    switch (kind) {
      case 'add':
        await this.client.call('members.add', {
          ...base,
          insist,
          peerUrls: peerUrls.length === 0 ? undefined : peerUrls,
        });
        break;
      case 'promote':
        await this.client.call('members.promote', { ...base, id, insist });
        break;
      case 'update':
        await this.client.call('members.update', { ...base, id, insist, peerUrls });
        break;
      case 'remove':
        await this.client.call('members.remove', {
          ...base,
          id,
          insist,
          deleteData,
        });
        break;
      case 'move':
        await this.client.call('members.moveLeader', { ...base, id });
    }
    await this.read();
  }
}
