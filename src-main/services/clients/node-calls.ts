import { type Clock, settlesWithin } from '#base/clock.ts';
import { errorMessage, errorText } from '#base/errors.ts';
import { LOOPBACK_ONLY } from '#base/etcd-release.ts';
import { silentLogger } from '#base/logger.ts';
import type { NodeCoverage } from '#contract/clients/rows.ts';
import type { NodeView } from '#contract/overview/overview.ts';
import { clientsMessage } from '#messages/clients.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { RemoteError } from '#remote/errors.ts';
import { failure, toContractError } from '../shared/errors.ts';

/** A round waits only this long, so that a hung node does not delay the others. */
const ROUND_MS = 300;
/** A node that lacks the call is tried again after this time, because it may have been restarted. */
const UNSUPPORTED_RETRY_MS = 3_000;

export interface NodeSource {
  etcd: EtcdConnection;
  clock: Clock;
  nodes(): readonly NodeView[];
  urlOf(name: string): string | null;
}

/** Makes one kind of call to every running node repeatedly, and tracks which nodes fail and why. */
export class NodeCalls {
  readonly #source: NodeSource;
  readonly #inFlight = new Map<string, Promise<void>>();
  readonly #outcomes = new Map<string, { problem: NodeCoverage['problem']; atMs: number }>();

  constructor(source: NodeSource) {
    this.#source = source;
  }

  /** Null until the members are known and every running node has responded or failed once. */
  coverage(): NodeCoverage[] | null {
    const names = this.#running();
    if (this.#source.nodes().length === 0) return null;
    if (!names.every((name) => this.#outcomes.has(name))) return null;
    return names.map((name) => ({ name, problem: this.#outcomes.get(name)?.problem ?? null }));
  }

  /** Calls each node whose previous call has ended. Slow calls continue after the round. */
  async round(call: (name: string, url: string) => Promise<void>): Promise<void> {
    const { clock } = this.#source;
    const started = this.#running().flatMap((name) => {
      const { problem, atMs = 0 } = this.#outcomes.get(name) ?? {};
      const isResting =
        problem?.code === 'Unsupported' && clock.nowMs() < atMs + UNSUPPORTED_RETRY_MS;
      if (isResting || this.#inFlight.has(name)) return [];
      const done = this.#call(name, call).finally(() => this.#inFlight.delete(name));
      this.#inFlight.set(name, done);
      return [done];
    });
    await settlesWithin(ROUND_MS, Promise.all(started), clock);
  }

  /** Resolves once no call is in flight. */
  async settled(): Promise<void> {
    await Promise.all(this.#inFlight.values());
  }

  #running(): string[] {
    return this.#source
      .nodes()
      .flatMap(({ name, process }) => (process?.pid === null ? [] : [name]));
  }

  async #call(name: string, call: (name: string, url: string) => Promise<void>): Promise<void> {
    const url = this.#source.urlOf(name);
    let problem: NodeCoverage['problem'] = null;
    try {
      if (url === null) throw failure('Unavailable', clientsMessage('notRoutable'));
      await call(name, url);
    } catch (error) {
      problem = toContractError(explain(name, error), silentLogger);
    }
    this.#outcomes.set(name, { problem, atMs: this.#source.clock.nowMs() });
  }
}

function explain(name: string, error: unknown): Error {
  const code = error instanceof RemoteError ? error.code : null;
  if (code === 'PermissionDenied' || code === 'Unauthenticated') {
    return failure(code, clientsMessage('rootOnly'), clientsMessage('rootOnlyHint'));
  }
  if (code !== 'Unsupported') {
    return failure('Unavailable', clientsMessage('nodeFailed', { name, cause: errorText(error) }));
  }
  if (errorMessage((error as RemoteError).cause).includes(LOOPBACK_ONLY)) {
    const hint = clientsMessage('loopbackOnlyHint');
    return failure('Unsupported', clientsMessage('loopbackOnly', { name }), hint);
  }
  const hint = clientsMessage('noRecorderHint');
  return failure('Unsupported', clientsMessage('noRecorder', { name }), hint);
}
