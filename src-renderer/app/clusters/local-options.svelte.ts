import { Call } from '#api/call.svelte.ts';
import type { ContractClient } from '#api/client.ts';
import { parseClientHost } from '#common/clusters/client-host.ts';
import { parseDatabaseUrl } from '#common/clusters/database-url.ts';
import type { CallInput } from '#contract/calls.ts';
import type { EtcdBinary, TimingPreset } from '#contract/clusters/local.ts';

type Created = CallInput<'clusters.createLocal'>;
export type EngineChoice = 'bundled' | 'found' | 'path' | 'database';
export type CompactionChoice = 'off' | 'periodic' | 'revision';
export type OptionProblem =
  'errEnginePath' | 'errDatabase' | 'errQuota' | 'errTime' | 'errRevisions';

const GIB = 1024 ** 3;
const MAX_QUOTA_GIB = 1024;
const MIN_QUOTA_GIB = 0.01;

/** Returns the bytes for a number of GiB, or null if it is not a valid quota. */
export function parseQuota(text: string): number | null {
  const gib = Number(text.trim());
  const isNumber = /^\d+([.]\d+)?$/.test(text.trim());
  if (!isNumber || gib < MIN_QUOTA_GIB || gib > MAX_QUOTA_GIB) return null;
  return Math.round(gib * GIB);
}

export function quotaText(bytes: number): string {
  return String(Number((bytes / GIB).toPrecision(4)));
}

/** The less used options of a new local cluster. */
export class LocalOptions {
  isOpen = $state(false);
  engine = $state<EngineChoice>('bundled');
  /** The etcd on PATH. Undefined before the search, null if there is none. */
  found = $state.raw<EtcdBinary | null | undefined>(undefined);
  path = $state('');
  /** The binary at `path`. Null until the path has been checked. */
  checked = $state.raw<EtcdBinary | null>(null);
  databaseUrl = $state('');
  /** Searches PATH for etcd. */
  readonly search = new Call();
  /** Checks the binary at `path`. */
  readonly checking = new Call();
  timing = $state<TimingPreset>('local');
  /** In GiB. Empty uses etcd's default of 2. */
  quota = $state('');
  compaction = $state<CompactionChoice>('off');
  keepTime = $state('1h');
  keepRevisions = $state('10000');
  strict = $state(false);
  v2Api = $state(false);
  secure = $state(false);
  /** Empty serves only 127.0.0.1. */
  clientHost = $state('');
  lifetime = $state<'persistent' | 'temporary'>('persistent');
  readonly #client: Pick<ContractClient, 'call'>;

  readonly quotaBytes = $derived(parseQuota(this.quota));
  readonly enginePath = $derived.by((): string | null => {
    if (this.engine === 'found') return this.found?.path ?? null;
    return this.engine === 'path' ? this.path.trim() : null;
  });
  readonly pathProblem = $derived(
    this.engine === 'path' && !/^(\/|[A-Za-z]:[\\/]|\\\\)/.test(this.path.trim())
      ? 'errEnginePath'
      : null,
  );
  readonly #database = $derived(parseDatabaseUrl(this.databaseUrl));
  readonly databaseProblem = $derived(
    this.engine === 'database' && this.#database === null ? 'errDatabase' : null,
  );
  readonly quotaProblem = $derived(
    // The field is hidden for a database, so a leftover value must not block the form.
    this.engine !== 'database' && this.quota.trim() !== '' && this.quotaBytes === null
      ? 'errQuota'
      : null,
  );
  readonly retentionProblem = $derived.by((): OptionProblem | null => {
    if (this.compaction === 'periodic') {
      return /^[1-9]\d{0,5}[hms]$/.test(this.keepTime.trim()) ? null : 'errTime';
    }
    if (this.compaction === 'off') return null;
    return /^[1-9]\d{0,11}$/.test(this.keepRevisions.trim()) ? null : 'errRevisions';
  });
  readonly isInvalid = $derived(
    this.pathProblem !== null ||
      this.databaseProblem !== null ||
      this.quotaProblem !== null ||
      this.retentionProblem !== null ||
      (this.clientHost.trim() !== '' && 'error' in parseClientHost(this.clientHost)),
  );

  constructor(client: Pick<ContractClient, 'call'>) {
    this.#client = client;
  }

  /** Shows or hides the options. The first call searches PATH for etcd. */
  async toggle(): Promise<void> {
    this.isOpen = !this.isOpen;
    if (!this.isOpen || this.found !== undefined) return;
    const result = await this.search.read(() => this.#client.call('engines.look', {}));
    // If the binary on PATH is unusable, the form shows the error, and the user can enter another path.
    if (result.ok || result.error !== null) this.found = result.ok ? result.value : null;
  }

  async check(): Promise<void> {
    if (this.checking.isRunning || this.pathProblem !== null) return;
    this.clearEngineFailure();
    this.checked = null;
    const path = this.path.trim();
    const result = await this.checking.read(() => this.#client.call('engines.look', { path }));
    if (result.ok && path === this.path.trim()) this.checked = result.value;
  }

  /** Why the binary cannot be used, or ''. */
  get engineFailure(): string {
    return this.checking.errorText || this.search.errorText;
  }

  clearEngineFailure(): void {
    this.checking.reset();
    if (!this.search.isRunning) this.search.reset();
  }

  /** Returns the options that differ from their defaults. */
  input(): Omit<Created, 'name' | 'nodes'> {
    const { compaction } = this;
    const clientHost = this.clientHost.trim();
    return {
      ...(this.engine === 'database' ? this.#onDatabase() : this.#onMembers()),
      ...(compaction === 'off'
        ? {}
        : { autoCompaction: { mode: compaction, retention: this.#retention() } }),
      ...(clientHost === '' ? {} : { clientHost }),
      ...(this.secure ? { secure: true } : {}),
    };
  }

  #onDatabase(): Partial<Created> {
    return { engine: { kind: 'database', url: this.databaseUrl.trim() } };
  }

  /** Returns the options that apply only to Raft members. */
  #onMembers(): Partial<Created> {
    const { enginePath: path, quotaBytes } = this;
    const isBundled = this.engine === 'bundled';
    return {
      ...(path === null ? {} : { engine: { kind: 'binary', path } }),
      ...(this.timing === 'local' ? {} : { timing: this.timing }),
      ...(quotaBytes === null ? {} : { quotaBytes }),
      ...(this.strict && isBundled ? { strictCapability: true } : {}),
      ...(this.v2Api && isBundled ? { v2Api: true } : {}),
      ...(this.lifetime === 'temporary' ? { throwAway: true } : {}),
    };
  }

  /** Returns the options as flags of `raftdeck up`. */
  flags(): string[] {
    const { engine, timing, quotaBytes, autoCompaction, ...more } = this.input();
    const flags: string[] = [];
    if (engine?.kind === 'binary') {
      flags.push('--engine', this.engine === 'found' ? 'etcd' : engine.path);
    }
    // The command is displayed and copied, so it omits the password, which is passed in the environment.
    if (engine?.kind === 'database') flags.push('--database-url', this.#database?.url ?? '');
    if (timing !== undefined) flags.push('--timing', timing);
    if (quotaBytes !== undefined) flags.push('--quota-backend-bytes', `${quotaBytes}`);
    if (autoCompaction !== undefined) {
      flags.push('--auto-compaction-mode', autoCompaction.mode);
      flags.push('--auto-compaction-retention', autoCompaction.retention);
    }
    if (more.strictCapability === true) flags.push('--strict-capability');
    if (more.v2Api === true) flags.push('--enable-v2');
    if (more.secure === true) flags.push('--tls');
    if (more.clientHost !== undefined) flags.push('--client-host', more.clientHost);
    if (more.throwAway === true) flags.push('--throw-away');
    return flags;
  }

  #retention(): string {
    return (this.compaction === 'periodic' ? this.keepTime : this.keepRevisions).trim();
  }
}
