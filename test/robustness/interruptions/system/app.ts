/** The built app of a checkout, as a process that serves the contract, and its command line. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { closedEndpoint } from '#base/testing/free-ports.ts';
import { until } from '#base/testing/wait.ts';
import type { ThresholdSide } from '#base/threshold.ts';
import { readAddress } from '#hosts/control/address.ts';
import { ROOT, removeDir, tempDir } from '#test/support/tools.ts';
import { type Blockage, judgeBlockage, RECOVERY_MS, type Resources } from '../oracles/limits.ts';
import type { Verdict } from '../oracles/verdict.ts';
import { Session } from './session.ts';
import type { Stalls } from './stalls.ts';

const PROBE = join(ROOT, 'test/robustness/interruptions/system/probe.mjs');
/** The app limits its clients, and the streams of each client. */
const SESSIONS = 4;
const STDERR_CHARS = 1_000;
/** Longer than any freeze. The probe reports every two seconds, unless the app's event loop is blocked. */
const HUNG_MS = 45_000;

/** Proxy and etcdctl variables would change where the app connects, and extra certificates slow every start. */
const ENV = Object.fromEntries(
  Object.entries(process.env).filter(([name]) => !/_proxy$|^ETCDCTL_|_CA_CERTS$/i.test(name)),
);

export class Command {
  stdout = '';
  stderr = '';
  /** Resolves with the exit code, or with null if a signal ended the process. */
  readonly exit: Promise<number | null>;
  readonly process: ChildProcess;

  /** `wrapper` is a program with its arguments that runs Node.js. It leads a new process group. */
  constructor(
    args: readonly string[],
    path = process.env.PATH,
    hasChannel = false,
    wrapper: readonly string[] = [],
  ) {
    const [program = process.execPath, ...rest] = [...wrapper, process.execPath, ...args];
    this.process = spawn(program, rest, {
      detached: wrapper.length > 0,
      env: { ...ENV, PATH: path },
      stdio: ['ignore', 'pipe', 'pipe', ...(hasChannel ? ['ipc' as const] : [])],
    });
    for (const name of ['stdout', 'stderr'] as const) {
      this.process[name]?.setEncoding('utf8').on('data', (text: string) => {
        this[name] += text;
      });
    }
    this.exit = new Promise((resolve) => this.process.once('close', resolve));
  }

  get isRunning(): boolean {
    return this.process.exitCode === null && this.process.signalCode === null;
  }

  /** Parses the complete lines that --json has printed. */
  parseLines<T>(): T[] {
    const lines = this.stdout.split('\n').slice(0, -1);
    return lines.map((line) => JSON.parse(line) as T);
  }
}

export class AppProcess {
  /** A scratch folder, which also holds the app's data folder. */
  readonly dir = tempDir();
  readonly dataDir = join(this.dir, 'app');
  /** Receives a description if the app hangs, or exits although it was not stopped. */
  onCrash: (problem: string) => void = () => {};
  /** Receives the verdict on each long blockage of the app's event loop. */
  onBlocked: (verdict: Verdict) => void = () => {};
  /** The thresholds that the app has reported on each side. Version 0.7.0 and older report none. */
  readonly thresholds = { below: new Set<string>(), beyond: new Set<string>() };
  readonly #program: string;
  readonly #stalls: Stalls;
  readonly #path: string | undefined;
  readonly #commands = new Set<Command>();
  #serving: Command | undefined;
  #sessions: Session[] = [];
  /** When the checker last suspended the app, and when it last let it continue. */
  #suspension = { fromMs: 0, toMs: 0 };

  /** `path` replaces the PATH on which the app finds ssh. */
  constructor(checkout: string, stalls: Stalls, path?: string) {
    this.#path = path;
    this.#program = join(checkout, 'bin/raftdeck');
    this.#stalls = stalls;
  }

  /** Saves a connection first, because the app would otherwise create a local cluster. */
  async startFirst(): Promise<void> {
    const file = join(this.dir, 'connections.json');
    const clusters = [{ name: 'placeholder', endpoints: [await closedEndpoint()] }];
    await writeFile(file, JSON.stringify({ raftdeckProfiles: 1, clusters }));
    const command = this.run(['connections', 'import', file, '--data-dir', this.dataDir]);
    if ((await command.exit) !== 0) throw new Error(command.stderr);
    await this.start();
  }

  /** A command may hold the data folder for a moment, in which case the app exits and is started again. */
  async start(): Promise<void> {
    let serving = this.#spawn();
    const address = await until('the app listens', async () => {
      if (!serving.isRunning && this.#commands.size === 0) throw new Error(serving.stderr);
      if (!serving.isRunning) serving = this.#spawn();
      const found = readAddress(this.dataDir);
      return found !== null && found.pid === serving.process.pid && found;
    });
    this.#serving = serving;
    this.#sessions = await Promise.all(
      Array.from({ length: SESSIONS }, () => Session.open(address)),
    );
    const hung = setTimeout(() => this.onCrash('its event loop is blocked'), HUNG_MS);
    serving.process.on('message', () => hung.refresh());
    void serving.exit.then((code) => {
      clearTimeout(hung);
      const problem = `it exited with ${code}: ${serving.stderr.slice(-STDERR_CHARS)}`;
      if (this.#serving === serving) this.onCrash(problem);
    });
  }

  session(lane: number): Session {
    return this.#sessions[lane % SESSIONS] as Session;
  }

  run(args: readonly string[], wrapper?: readonly string[]): Command {
    return this.#track(new Command([this.#program, ...args], undefined, false, wrapper));
  }

  signal(signal: NodeJS.Signals): void {
    if (signal === 'SIGSTOP') this.#suspension.fromMs = Date.now();
    if (signal === 'SIGCONT') {
      this.#suspension.toMs = Date.now();
      this.#stalls.add({ ...this.#suspension });
    }
    this.#serving?.process.kill(signal);
  }

  async stop(signal: NodeJS.Signals): Promise<void> {
    const serving = this.#serving;
    this.#serving = undefined;
    if (!serving?.isRunning) return;
    serving.process.kill(signal);
    await once(serving.process, 'exit');
  }

  /** Throws if the app is not running. */
  async countResources(): Promise<Resources> {
    const child = this.#serving?.process;
    if (!child?.connected) throw new Error('the app is not running');
    return new Promise((resolve) => {
      const take = ({ resources }: { resources?: Resources }): void => {
        if (resources === undefined) return;
        child.off('message', take);
        resolve(resources);
      };
      child.on('message', take).send('count');
    });
  }

  async dispose(): Promise<void> {
    this.#serving = undefined;
    for (const command of this.#commands) command.process.kill('SIGKILL');
    await Promise.all([...this.#commands].map(({ exit }) => exit));
    removeDir(this.dir);
  }

  #spawn(): Command {
    const args = ['--import', PROBE, this.#program, 'serve', '--no-open', '--port', '0'];
    const serving = this.#track(
      new Command([...args, '--data-dir', this.dataDir], this.#path, true),
    );
    serving.process.on(
      'message',
      ({ blockage, side }: { blockage?: Blockage; side?: ThresholdSide }) => {
        if (side !== undefined) this.thresholds[side.isBeyond ? 'beyond' : 'below'].add(side.name);
        if (blockage !== undefined) this.#noteBlockage(blockage);
      },
    );
    return serving;
  }

  #noteBlockage(blockage: Blockage): void {
    const { toMs, queuedMs } = blockage;
    const fromMs = Math.max(blockage.fromMs, this.#suspension.toMs);
    this.#stalls.add({ fromMs: Math.max(fromMs, toMs - queuedMs), toMs });
    if (toMs - fromMs <= RECOVERY_MS) return;
    this.onBlocked(judgeBlockage({ ...blockage, fromMs }, this.#stalls.since(fromMs)));
  }

  #track(command: Command): Command {
    this.#commands.add(command);
    command.process.once('exit', () => this.#commands.delete(command));
    return command;
  }
}
