import { CodedError, errorMessage } from '#base/errors.ts';
import { joined } from '#node/rpc/response-bytes.ts';
import type { BidiDescriptor, UnaryDescriptor } from '#node/rpc/service.ts';
import { RpcError } from '#node/rpc/status.ts';
import type { Chance } from './chance.ts';
import { ClientStream, contextOf } from './client-stream.ts';
import type { Failure, Outcome } from './history.ts';
import type { Recorder } from './recorder.ts';
import type { SimMember } from './sim-member.ts';
import type { World } from './world.ts';

/** The client's half of a method's codec. */
export interface ClientCodec<Request, Response> {
  requestSerialize: (request: Request) => Buffer;
  responseDeserialize: (bytes: Buffer) => Response;
}
/** Errors after which a write may or may not take effect. */
const UNKNOWN: ReadonlySet<string> = new Set([
  'Timeout',
  'TimeoutDueToLeaderFail',
  'TimeoutDueToConnectionLost',
  'DeadlineExceeded',
  'Stopped',
  'LeaderChanged',
  'NoLeader',
  'NotLeader',
  'Crashed',
  'ClientTimeout',
  'StateClosed',
  'StateWriteFailed',
  'Internal',
]);

const LATENCY_MS = 0.2;

/** A client's in-process connection to the members, with its own delays and losses. */
export class SimClient {
  readonly id: number;
  readonly world: World;
  readonly chance: Chance;
  readonly recorder: Recorder;
  /** The probability that a response is lost. */
  responseLoss = 0;

  constructor(id: number, world: World, chance: Chance, recorder: Recorder) {
    this.id = id;
    this.world = world;
    this.chance = chance;
    this.recorder = recorder;
  }

  /** Never rejects. */
  call<Request, Response>(
    member: SimMember,
    method: UnaryDescriptor<Request, Response> & ClientCodec<Request, Response>,
    request: Request,
    timeoutMs: number,
  ): Promise<Outcome<Response>> {
    const { world, chance } = this;
    const abort = new AbortController();
    return new Promise((resolve) => {
      let settled = false;
      let forget = () => {};
      const settle = (outcome: Outcome<Response>) => {
        if (settled) return;
        settled = true;
        forget();
        cancelTimer();
        resolve(outcome);
      };
      const cancelTimer = world.after(timeoutMs, () => {
        settle(failed('ClientTimeout'));
        abort.abort();
      });
      const complete = (outcome: Outcome<Response>) => {
        if (chance.happens(this.responseLoss)) return;
        world.after(chance.around(LATENCY_MS), () => settle(outcome));
      };
      world.after(chance.around(LATENCY_MS), () => {
        const { process } = member;
        const found = member.methods.get(method.path);
        if (found?.kind !== 'unary' || !member.isRunning) {
          complete(failed('Unreachable'));
          return;
        }
        forget = member.onDeath(() => complete(failed('Crashed')));
        const arrive = () => {
          found
            .invoke(method.requestSerialize(request), contextOf(abort.signal))
            .then(joined)
            .then(
              (bytes) => {
                if (!process.alive) return;
                complete({ ok: true, output: method.responseDeserialize(bytes) });
              },
              (error: unknown) => {
                // A long read throws the reason of its cancellation. The real transport has closed the call by then.
                const isCancelled = abort.signal.aborted && error === abort.signal.reason;
                if (process.alive && !isCancelled)
                  complete(this.#refusal(member, method.path, error));
              },
            );
        };
        // A paused process receives the call when it resumes.
        world.after(0, arrive, process);
      });
    });
  }

  /** Sends one request on a new stream and returns the first response. Never rejects. */
  once<Request, Response>(
    member: SimMember,
    method: BidiDescriptor<Request, Response> & ClientCodec<Request, Response>,
    request: Request,
    timeoutMs: number,
  ): Promise<Outcome<Response>> {
    const found = member.methods.get(method.path);
    if (found?.kind !== 'bidi' || !member.isRunning) {
      return this.world.sleep(LATENCY_MS).then(() => failed('Unreachable'));
    }
    return new Promise((resolve) => {
      let outcome: Outcome<Response> = failed('Crashed');
      const stream = new ClientStream(this, member, found.invoke, LATENCY_MS, {
        received: (bytes) => {
          outcome = { ok: true, output: method.responseDeserialize(bytes) };
          stream.close();
        },
        closed: () => {
          cancelTimer();
          resolve(outcome);
        },
      });
      const cancelTimer = this.world.after(timeoutMs, () => {
        outcome = failed('ClientTimeout');
        stream.close();
      });
      stream.send(method.requestSerialize(request));
    });
  }

  #refusal(member: SimMember, path: string, error: unknown): Outcome<never> {
    const code = codeOf(error);
    if (code === 'Internal' && member.disk.errorsGiven === 0 && member.phase === 'running') {
      this.recorder.violation('returns INTERNAL', `${member.name} ${path}`, error);
    }
    return failed(code);
  }
}

export function failed(code: string): { ok: false; error: Failure; code: string } {
  return { ok: false, error: UNKNOWN.has(code) ? 'unknown' : 'definite', code };
}

/** Returns the node's error code, if there is one. */
export function codeOf(error: unknown): string {
  const cause = error instanceof RpcError ? error.cause : error;
  if (cause instanceof CodedError) return cause.code;
  // The API rejects some requests itself, with etcd's error text.
  return error instanceof RpcError ? errorMessage(error) : 'Internal';
}
