import { Call } from '#api/call.svelte.ts';
import type { ContractClient } from '#api/client.ts';
import { ClusterModel } from '#api/cluster-model.ts';
import { clientError } from '#api/errors.ts';
import { MAX_PUT_BYTES } from '#contract/keys/size.ts';
import { parseLeaseId } from '#contract/leases/lease-id.ts';
import type { LeaseChoice } from '#contract/leases/leases.ts';
import { equalBytes, typedBytes, utf8Encode } from '#lib/bytes.ts';
import { MAX_KEY_BYTES } from '#lib/limits.ts';
import { rendererMessage } from '#messages/renderer.ts';
import { Draft } from './detail/drafts/draft.svelte.ts';
import type { Editor } from './detail/drafts/editor.svelte.ts';
import { parseTtl } from './typed-ttl.ts';

export type CreateProblem =
  | { field: 'key'; kind: 'empty' }
  | { field: 'key'; kind: 'tooLarge'; bytes: number; maxBytes: number }
  | { field: 'value'; kind: 'tooLarge'; bytes: number; maxBytes: number }
  | { field: 'lease'; kind: 'notHex' }
  | { field: 'ttl'; kind: 'range' };

export type CreateOutcome = 'created' | 'exists' | 'failed' | 'refused';

/** The form for a new key. Submitting it never overwrites an existing key. */
export class CreateForm extends ClusterModel {
  key = $state('');
  value = $state('');
  lease = $state('');
  /** The TTL of a new lease for the key, as typed. An existing `lease` takes precedence. */
  ttl = $state('');
  readonly call = new Call();
  /** Whether the user has tried to submit. The empty-key error is hidden until then. */
  tried = $state(false);
  /** Set by a successful write. */
  written: { revision: number; undoId?: string } | null = null;
  #firstKey: string;
  readonly #firstLease: string;
  #isDone = false;
  #existing = $state.raw<Uint8Array | null>(null);

  constructor(client: ContractClient, clusterId: string, key = '', lease = '') {
    super(client, clusterId);
    this.#firstKey = key;
    this.#firstLease = lease;
    this.lease = lease;
    this.key = key;
  }

  /** Whether the form has input that has not been saved. */
  get isUnfinished(): boolean {
    if (this.#isDone) return false;
    if (this.value !== '' || this.ttl !== '') return true;
    return this.key !== this.#firstKey || this.lease !== this.#firstLease;
  }

  /** Moves an unfinished key to another folder, and keeps the name that was typed. */
  moveTo(folder: string): void {
    const { key } = this;
    const name = key.slice(key.lastIndexOf(folder.slice(-1)) + 1);
    this.key = folder + name;
    this.#firstKey = folder;
  }

  readonly keyBytes = $derived(typedBytes(this.key));
  readonly valueBytes = $derived(utf8Encode(this.value));
  readonly leaseHex = $derived(parseLeaseId(this.lease) ?? '');
  readonly ttlSeconds = $derived(parseTtl(this.ttl, this.lease));
  readonly problems = $derived.by(() => this.#problems());

  /** The key that the form names, if submitting found that it already exists. */
  get existing(): Uint8Array | null {
    return this.#existing && equalBytes(this.#existing, this.keyBytes) ? this.#existing : null;
  }

  /** Whether the last failure is shown as an error. A key that exists has its own notice, until the name is changed. */
  get hasError(): boolean {
    return this.call.error !== null && this.#existing === null;
  }

  problem(field: CreateProblem['field']): CreateProblem | null {
    return this.problems.find((problem) => problem.field === field) ?? null;
  }

  /** Returns a sample of leases to choose from. */
  readLeases(): Promise<{ leases: LeaseChoice[] }> {
    return this.client.call('leases.choices', {
      clusterId: this.clusterId,
      acceptsReadable: true,
    });
  }

  /** Attaches the existing key to the lease and keeps its value. Returns whether that succeeded. */
  async attach(): Promise<boolean> {
    const { existing: key, leaseHex: lease } = this;
    if (key === null || this.call.isRunning) return false;
    const { clusterId } = this;
    this.#existing = null;
    const write = { action: 'leases.attach', clusterId, subject: key } as const;
    const result = await this.call.write(write, async () => {
      const there = await this.client.call('keys.get', { clusterId, key });
      if (there === null)
        throw clientError('NotFound', rendererMessage('keyDeleted'), 'notApplied');
      const { value, modRevision: expectModRevision } = there;
      const put = { key, value, expectModRevision, expectValue: value, lease };
      this.written = await this.client.call('keys.put', { clusterId, ...put, undoable: true });
    });
    this.#isDone = result.ok;
    return result.ok;
  }

  /** Adds the key to the unsaved changes instead of writing it. A draft cannot have a TTL. */
  async collect(editor: Editor): Promise<'collected' | 'hasDraft' | 'full' | 'refused'> {
    this.tried = true;
    if (this.problems.length > 0 || this.call.isRunning) return 'refused';
    if (this.ttlSeconds !== undefined) return 'refused';
    const draft = Draft.ofNewKey(this.keyBytes, this.valueBytes, this.leaseHex || undefined);
    const { key } = draft;
    // If the key cannot be read now, the save still refuses to overwrite it.
    const current = await this.call.read(() =>
      this.client.call('keys.get', { clusterId: this.clusterId, key }).catch(() => null),
    );
    if (!current.ok) return 'refused';
    this.#existing = current.value && key;
    if (current.value !== null) return 'refused';
    if (editor.changeOf(key) !== null) return 'hasDraft';
    this.#isDone = editor.add([draft]);
    return this.#isDone ? 'collected' : 'full';
  }

  async submit(): Promise<CreateOutcome> {
    this.tried = true;
    if (this.problems.length > 0 || this.call.isRunning) return 'refused';
    const key = this.keyBytes;
    const { clusterId } = this;
    this.#existing = null;
    const result = await this.call.write({ action: 'keys.create', clusterId, subject: key }, () =>
      this.client.call('keys.put', {
        clusterId,
        key,
        value: this.valueBytes,
        expectModRevision: 0,
        undoable: true,
        lease: this.leaseHex === '' ? undefined : this.leaseHex,
        ttl: this.ttlSeconds,
      }),
    );
    if (result.ok) {
      this.written = result.value;
      this.#isDone = true;
      return 'created';
    }
    const code = result.error?.code;
    if (code !== 'Conflict' && code !== 'AlreadyExists') return 'failed';
    this.#existing = key;
    return 'exists';
  }

  #problems(): CreateProblem[] {
    const list: CreateProblem[] = [];
    const keyLength = this.keyBytes.length;
    const valueLength = this.valueBytes.length;
    if (keyLength === 0) list.push({ field: 'key', kind: 'empty' });
    if (keyLength > MAX_KEY_BYTES) {
      list.push({ field: 'key', kind: 'tooLarge', bytes: keyLength, maxBytes: MAX_KEY_BYTES });
    }
    if (valueLength > MAX_PUT_BYTES) {
      const sizes = { bytes: valueLength, maxBytes: MAX_PUT_BYTES };
      list.push({ field: 'value', kind: 'tooLarge', ...sizes });
    }
    if (this.lease.trim() !== '' && this.leaseHex === '') {
      list.push({ field: 'lease', kind: 'notHex' });
    }
    if (Number.isNaN(this.ttlSeconds)) list.push({ field: 'ttl', kind: 'range' });
    return list;
  }
}
