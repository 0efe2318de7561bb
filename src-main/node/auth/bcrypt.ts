import { createHmac, randomBytes } from 'node:crypto';
import { availableParallelism } from 'node:os';
import type { Worker } from 'node:worker_threads';
import { startWorker } from '#base/worker.ts';
import { nodeError } from '../errors.ts';
import { RpcError, RpcStatus } from '../rpc/status.ts';
import type { BcryptReply, BcryptTask } from './bcrypt.worker.ts';
import type { Passwords } from './types.ts';

/** bcrypt uses only this many bytes. Longer passwords cannot be set; old etcd versions truncated them. */
const MAX_PASSWORD_BYTES = 72;
const SALT_BYTES = 16;
const ENCODED_HASH = /^\$2[abxy]\$[0-3]\d\$[./A-Za-z0-9]{53}$/;
/** The maximum number of queued jobs. At 0.1 s each, no client would wait for a longer queue. */
const MAX_WAITING = 1_000;
const KNOWN_MS = 5 * 60_000;
const MAX_KNOWN = 10_000;
/** An idle thread exits after this time, because it uses several megabytes and is quick to start. */
const IDLE_MS = 10_000;
const MAX_THREADS = 8;

/** Node's thread pool is not used, because WAL syncs run there and would queue behind logins. */
const WORKER_SCRIPT = new URL('./bcrypt.worker.ts', import.meta.url);

/** Returns the error of Go's bcrypt library. */
function tooLong(): RpcError {
  return new RpcError(RpcStatus.UNKNOWN, 'bcrypt: password length exceeds 72 bytes');
}

interface Job {
  task: BcryptTask;
  resolve(result: string | boolean): void;
  reject(error: Error): void;
}

/** Hashes and verifies passwords on worker threads. */
export class Bcrypt implements Passwords {
  readonly #cost: number;
  /** Leaves one CPU for other work. */
  readonly #maxThreads = Math.min(MAX_THREADS, Math.max(1, availableParallelism() - 1));
  readonly #waiting: Job[] = [];
  /** Checks that are in progress or recently succeeded. */
  readonly #attempts = new Map<string, Promise<boolean>>();
  readonly #attemptKey = randomBytes(32);
  readonly #idle: BcryptThread[] = [];
  #threads = 0;

  constructor(cost: number) {
    this.#cost = cost;
  }

  async hash(password: string): Promise<Buffer> {
    const bytes = Buffer.from(password);
    if (bytes.length > MAX_PASSWORD_BYTES) throw tooLong();
    const task = { password: keyOf(bytes), salt: randomBytes(SALT_BYTES), costFactor: this.#cost };
    return Buffer.from((await this.#run(task)) as string);
  }

  /**
   * Identical concurrent logins share one check, because many clients log in together after a member restarts. This
   * includes unknown users, so that timing does not reveal them. A successful check is cached, because scripts log in
   * for each command. A changed password has a new hash and so misses the cache.
   */
  matches(user: string, password: string, hash: Buffer | undefined): Promise<boolean> {
    const encoded = hash?.toString('latin1') ?? '';
    const attempt = createHmac('sha256', this.#attemptKey)
      .update(JSON.stringify([user, encoded, password]))
      .digest('base64');
    let result = this.#attempts.get(attempt);
    if (result === undefined) {
      result = this.#compare(password, encoded);
      this.#attempts.set(attempt, result);
      const forget = () => this.#attempts.delete(attempt);
      result.then((isRight) => {
        if (isRight && this.#attempts.size <= MAX_KNOWN) setTimeout(forget, KNOWN_MS).unref();
        else forget();
      }, forget);
    }
    return result;
  }

  async #compare(password: string, encoded: string): Promise<boolean> {
    const isHash = ENCODED_HASH.test(encoded);
    const cost = String(this.#cost).padStart(2, '0');
    const isRight = await this.#run({
      password: keyOf(Buffer.from(password)),
      // Without a hash, a dummy one is checked, so that the timing is the same.
      hash: isHash ? encoded : `$2a$${cost}$${'.'.repeat(53)}`,
    });
    return isHash && isRight === true;
  }

  #run(task: BcryptTask): Promise<string | boolean> {
    if (this.#waiting.length >= MAX_WAITING) return Promise.reject(nodeError('TooManyRequests'));
    return new Promise((resolve, reject) => {
      this.#waiting.push({ task, resolve, reject });
      this.#next();
    });
  }

  #next(): void {
    if (this.#waiting.length === 0) return;
    const thread = this.#idle.pop() ?? this.#launch();
    if (thread === undefined) return;
    thread.run(this.#waiting.shift() as Job);
  }

  #launch(): BcryptThread | undefined {
    if (this.#threads >= this.#maxThreads) return undefined;
    this.#threads++;
    const thread: BcryptThread = new BcryptThread({
      free: () => {
        this.#idle.push(thread);
        this.#next();
      },
      ended: () => {
        this.#threads--;
        const at = this.#idle.indexOf(thread);
        if (at >= 0) this.#idle.splice(at, 1);
        this.#next();
      },
    });
    return thread;
  }
}

/** bcrypt appends a zero byte and repeats the password, so an empty password is equivalent to a single zero byte. */
function keyOf(password: Buffer): Buffer {
  return password.length === 0 ? Buffer.of(0) : password.subarray(0, MAX_PASSWORD_BYTES);
}

/** A worker that runs one job at a time, and exits when idle. */
class BcryptThread {
  readonly #worker: Worker;
  readonly #owner: { free(): void; ended(): void };
  #job: Job | undefined;
  #idleTimer: NodeJS.Timeout | undefined;

  constructor(owner: { free(): void; ended(): void }) {
    this.#owner = owner;
    this.#worker = startWorker(WORKER_SCRIPT);
    this.#worker.on('message', (reply: BcryptReply) => this.#onReply(reply));
    this.#worker.on('error', (error: Error) => this.#take()?.reject(error));
    this.#worker.on('exit', () => {
      clearTimeout(this.#idleTimer);
      this.#take()?.reject(nodeError('Stopped'));
      this.#owner.ended();
    });
    // This comes last, because adding a message listener references the worker again.
    this.#worker.unref();
  }

  run(job: Job): void {
    clearTimeout(this.#idleTimer);
    this.#job = job;
    this.#worker.postMessage(job.task);
  }

  #onReply(reply: BcryptReply): void {
    const job = this.#take();
    if ('result' in reply) job?.resolve(reply.result);
    else job?.reject(new Error(`bcrypt: ${reply.error}`));
    this.#idleTimer = setTimeout(() => void this.#worker.terminate(), IDLE_MS).unref();
    this.#owner.free();
  }

  #take(): Job | undefined {
    const job = this.#job;
    this.#job = undefined;
    return job;
  }
}
