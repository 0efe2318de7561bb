/**
 * A client of a built checkout's app: it starts the app, reads the printed address, and calls the app as the renderer
 * does. It imports none of the app's code, because it also records the data of a release.
 */
import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';
import { decode, encode } from '@msgpack/msgpack';
import { WebSocket } from 'ws';

// biome-ignore lint/suspicious/noExplicitAny: responses are read as an untyped client would read them
export type Reply = any;

type Frame = { t: string; id: number } & Record<string, Reply>;

const CREDITS = 8;
/** The timeout for a call or an entire stream. The error names the call. */
const TIMEOUT_MS = 30_000;

export class AppProgram {
  readonly process: ChildProcess;
  readonly #socket: WebSocket;
  readonly #waiting = new Map<number, (frame: Frame) => void>();
  #lastId = 0;

  private constructor(process: ChildProcess, socket: WebSocket) {
    this.process = process;
    this.#socket = socket;
    socket.on('message', (data: Buffer) => {
      const frame = decode(data) as Frame;
      this.#waiting.get(frame.id)?.(frame);
    });
  }

  /** Starts the app of a built checkout on a data folder. */
  static async start(checkout: string, dataDir: string): Promise<AppProgram> {
    const args = [join(checkout, 'bin/raftdeck'), 'serve', '--no-open', '--data-dir', dataDir];
    const child = spawn(process.execPath, args, { stdio: ['ignore', 'pipe', 'inherit'] });
    const line = await firstLine(child, 'raftdeck serve');
    const address = new URL(/http:\S+/.exec(line)?.[0] ?? '');
    const page = await fetch(address);
    const Cookie = page.headers.get('set-cookie')?.split(';')[0] ?? '';
    const socket = new WebSocket(new URL('ws', address), {
      headers: { Cookie, Origin: address.origin },
    });
    await once(socket, 'open');
    return new AppProgram(child, socket);
  }

  /** `confirm` is the name of the guarded cluster that the call may harm. */
  call(name: string, input: object = {}, confirm?: string): Promise<Reply> {
    return this.#ask({ t: 'call', name, input, confirm }, (frame) => frame.output);
  }

  /** Collects a stream's items until it ends or `isLast` returns true. */
  async follow(name: string, input: object, isLast = (_: Reply) => false): Promise<Reply[]> {
    const all: Reply[] = [];
    return this.#ask({ t: 'open', name, input, credits: CREDITS }, (frame) => {
      if (frame.t === 'end') return all;
      all.push(...frame.items);
      const isDone = frame.items.some(isLast);
      this.#send(isDone ? { t: 'close', id: frame.id } : { t: 'credit', id: frame.id, credits: 1 });
      return isDone ? all : undefined;
    });
  }

  /** Returns the first item of a stream. */
  async first(name: string, input: object = {}): Promise<Reply> {
    const [item] = await this.follow(name, input, () => true);
    return item;
  }

  /** Sends Ctrl-C and waits for the app to exit. */
  async stop(): Promise<void> {
    if (this.process.exitCode !== null || this.process.signalCode !== null) return;
    const ended = once(this.process, 'exit');
    this.process.kill('SIGINT');
    await ended;
  }

  #send(frame: object): void {
    this.#socket.send(encode(frame, { ignoreUndefined: true }));
  }

  /** Sends a request and waits until `take` returns a result. */
  #ask(
    frame: { t: string; name: string } & Record<string, Reply>,
    take: (frame: Frame) => Reply,
  ): Promise<Reply> {
    const id = ++this.#lastId;
    return new Promise((resolve, reject) => {
      const overdue = () => reject(new Error(`${frame.name} got no response`));
      const timer = setTimeout(overdue, TIMEOUT_MS);
      this.#waiting.set(id, (response) => {
        const { error } = response;
        const result = error === undefined ? take(response) : undefined;
        if (error === undefined && result === undefined) return;
        this.#waiting.delete(id);
        clearTimeout(timer);
        if (error === undefined) return resolve(result);
        reject(new Error(`${frame.name}: ${error.code}: ${error.message}`));
      });
      this.#send({ ...frame, id });
    });
  }
}

/** Runs a command of a built checkout and reads its line of JSON. */
export function command(checkout: string, args: string[]): Promise<Reply> {
  return new Promise((resolve, reject) => {
    const all = [join(checkout, 'bin/raftdeck'), ...args, '--json'];
    execFile(process.execPath, all, (error, stdout) => {
      if (error === null) resolve(JSON.parse(stdout));
      else reject(new Error(`raftdeck ${args.join(' ')}: ${error.message}`));
    });
  });
}

export interface RunningCommand {
  /** The first JSON line that the command printed. */
  printed: Reply;
  stop(): Promise<void>;
}

/** Starts a command of a built checkout that runs until Ctrl-C, and resolves once it has printed a line. */
export async function startCommand(
  checkout: string,
  args: string[],
  program: string[] = [],
): Promise<RunningCommand> {
  const all = [join(checkout, 'bin/raftdeck'), ...args, '--json', ...program];
  const child = spawn(process.execPath, all, { stdio: ['ignore', 'pipe', 'inherit'] });
  return {
    printed: JSON.parse(await firstLine(child, `raftdeck ${args.join(' ')}`)),
    async stop() {
      child.kill('SIGINT');
      await once(child, 'exit');
    },
  };
}

/** Runs `raftdeck up` of a built checkout, and resolves once it has a leader. */
export function startUp(checkout: string, args: string[]): Promise<RunningCommand> {
  return startCommand(checkout, ['up', ...args]);
}

function firstLine(child: ChildProcess, name: string): Promise<string> {
  return new Promise<string>((resolve, reject) => {
    createInterface(child.stdout as Readable).once('line', resolve);
    child.once('exit', (code) => reject(new Error(`${name} exited with ${code}`)));
    setTimeout(() => reject(new Error(`${name} did not start`)), TIMEOUT_MS).unref();
  }).catch((error: unknown) => {
    child.kill('SIGKILL');
    throw error;
  });
}
