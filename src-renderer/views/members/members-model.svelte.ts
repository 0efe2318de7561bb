import type { MemberRow, MemberTable } from '../../../src-main/contract/members/members.ts';
import type { ContractClient } from '../../api/client.ts';
import { whenVisible } from '../../lib/visibility.ts';

/** The polling interval of the member list. */
export const READ_EVERY_MS = 1_000;

export type ChangeKind = 'add' | 'promote' | 'update' | 'remove' | 'move';

/** The options that the user chose in the dialog. */
export interface ChangeInput {
  peerUrls: string[];
  insist: boolean;
  deleteData: boolean;
}

/** Polls the member list of a cluster and applies membership changes. */
export class MembersModel {
  table = $state.raw<MemberTable | null>(null);
  /** The error of the last poll, if it failed. */
  problem = $state.raw<unknown>(null);
  readonly #client: ContractClient;
  readonly #clusterId: string;
  #timer: ReturnType<typeof setTimeout> | undefined;
  #disposed = false;

  constructor(client: ContractClient, clusterId: string) {
    this.#client = client;
    this.#clusterId = clusterId;
  }

  /** Polls until `dispose` is called. */
  async follow(): Promise<void> {
    await whenVisible();
    if (this.#disposed) return;
    await this.read();
    if (!this.#disposed) this.#timer = setTimeout(() => void this.follow(), READ_EVERY_MS);
  }

  async read(): Promise<void> {
    try {
      const table = await this.#client.call('members.list', { clusterId: this.#clusterId });
      if (this.#disposed) return;
      this.table = table;
      this.problem = null;
    } catch (error) {
      if (!this.#disposed) this.problem = error;
    }
  }

  /** Applies a change and reloads the list. The caller displays any error. */
  async change(kind: ChangeKind, member: MemberRow | null, input: ChangeInput): Promise<void> {
    const { insist, peerUrls, deleteData } = input;
    const id = member?.id ?? '';
    const base = { clusterId: this.#clusterId };
    switch (kind) {
      case 'add':
        await this.#client.call('members.add', {
          ...base,
          insist,
          ...(peerUrls.length === 0 ? {} : { peerUrls }),
        });
        break;
      case 'promote':
        await this.#client.call('members.promote', { ...base, id, insist });
        break;
      case 'update':
        await this.#client.call('members.update', { ...base, id, insist, peerUrls });
        break;
      case 'remove':
        await this.#client.call('members.remove', { ...base, id, insist, deleteData });
        break;
      case 'move':
        await this.#client.call('members.moveLeader', { ...base, id });
    }
    await this.read();
  }

  dispose(): void {
    this.#disposed = true;
    clearTimeout(this.#timer);
  }
}
