/** Runs a script with a built checkout, in its own folder and on its own ports. */
import { readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Etcd3 } from 'etcd3';
import { freePorts } from '#base/testing/free-ports.ts';
import { until } from '#base/testing/wait.ts';
import { spreadOverForeignTables } from '../../support/database-engines.ts';
import { sharedPostgres } from '../../support/postgres.ts';
import { programPath } from '../../support/programs/find.ts';
import type { Reply } from '../program.ts';
import { inProcess, type Result, Running, type Shell } from './commands.ts';
import { changes, filesIn, keysIn, type State } from './effects.ts';
import { makeFolder } from './folder.ts';
import { http } from './http.ts';
import { jsonLines, type Outcome } from './outcome.ts';
import { parseStep, type Script, type Step, stepsOf } from './script.ts';
import { withoutVolatile } from './volatile.ts';

const PORTS = 20;
/** Commands whose output is for programs even without --json. */
const PRINTS_DATA = /^raftdeck (keys (get|list|export|diff|manifests)|run|--version)\b/;
/** Commands that use nothing of their process except its environment and folder. */
const SHARES_PROCESS = /^raftdeck (keys|backup|clusters|nodes|fault) /;

export interface Build {
  checkout: string;
  /** Saves the startup time of most commands. Recordings always use real processes. */
  isInProcess?: boolean;
  /** Receives each step's messages, which are not compared. */
  onStep?: (line: string, stderr: string) => void;
}

export async function play(script: Script, build: Build): Promise<Outcome[]> {
  const session = new Session(build, makeFolder(script, build.checkout), await freePorts(PORTS));
  try {
    Object.assign(session.values, await valuesFor(script));
    const outcomes: Outcome[] = [];
    for (const { line } of stepsOf(script)) outcomes.push(await session.take(line));
    return outcomes;
  } finally {
    await session.dispose();
  }
}

async function valuesFor({ needs }: Script): Promise<Record<string, string>> {
  if (needs === 'etcd') return { ETCD: programPath('etcd') };
  if (needs !== 'postgres' && needs !== 'shards') return {};
  const DATABASE = (await sharedPostgres()).database();
  if (needs === 'shards') await spreadOverForeignTables(DATABASE);
  return { DATABASE };
}

class Session {
  /** What `$NAME` stands for. */
  readonly values: Record<string, string>;
  readonly #build: Build;
  readonly #dir: string;
  readonly #ports: number[];
  readonly #background: Running[] = [];
  #observer: Etcd3 | undefined;
  #state: Record<'files' | 'keys', State>;
  #lastOutput: Reply;
  #stderr = '';

  constructor(build: Build, dir: string, ports: number[]) {
    this.#build = build;
    this.#dir = dir;
    this.#ports = ports;
    this.#state = { files: filesIn(dir), keys: new Map() };
    this.values = {
      DIR: dir,
      NODE: process.execPath,
      RAFTDECK: join(build.checkout, 'bin/raftdeck'),
    };
    for (const [i, port] of ports.entries()) {
      this.values[`PORT${i}`] = String(port);
      this.values[`URL${i}`] = `http://127.0.0.1:${port}`;
    }
  }

  async take(line: string): Promise<Outcome> {
    this.#stderr = '';
    const expanded = line.replace(/\$([A-Z]+\d*)/g, (text, name) => this.values[name] ?? text);
    const outcome = await this.#run(parseStep(expanded));
    this.#build.onStep?.(line, this.#stderr);
    this.#lastOutput = outcome.stdout ?? this.#lastOutput;
    const state = { files: filesIn(this.#dir), keys: await keysIn(this.#observer) };
    for (const part of ['files', 'keys'] as const) {
      const changed = changes(this.#state[part], state[part]);
      if (changed.length > 0) outcome[part] = changed;
    }
    this.#state = state;
    return withoutVolatile(line, JSON.parse(this.#withoutPaths(JSON.stringify(outcome))));
  }

  async dispose(): Promise<void> {
    this.#observe();
    await Promise.all(this.#background.map((running) => running.stop()));
    // The nodes of local clusters outlive the commands that started them.
    const { stdout } = await this.#command(parseStep('raftdeck clusters list --json'));
    for (const { id } of (stdout as Reply)?.[0] ?? []) {
      await this.#command(parseStep(`raftdeck clusters stop ${id}`));
    }
    rmSync(this.#dir, { recursive: true, force: true });
  }

  async #run(step: Step): Promise<Outcome> {
    const [verb, ...args] = step.words;
    const [first = '', second = ''] = args;
    switch (verb) {
      case 'raftdeck':
      case 'node':
        return this.#command(step);
      case 'http':
        return http(args, step.variables);
      case 'stop':
        this.#observe();
        return { code: (await this.#background.pop()?.stop())?.code ?? null };
      case 'observe':
        this.#observe(first, second);
        return {};
      case 'put':
        await (this.#observer as Etcd3).put(first).value(second);
        return {};
      case 'let':
        this.values[first] = second.split('.').reduce((at, name) => at?.[name], this.#lastOutput);
        return {};
      default:
        throw new Error(`unknown step: ${step.line}`);
    }
  }

  #observe(hosts = '', password = ''): void {
    this.#observer?.close();
    this.#state.keys = new Map();
    const options = password ? { hosts, auth: { username: 'root', password } } : { hosts };
    this.#observer = hosts ? new Etcd3(options) : undefined;
  }

  async #command(step: Step): Promise<Outcome> {
    const { code, stdout, stderr } = await this.#execute(step);
    this.#stderr = stderr;
    const text =
      PRINTS_DATA.test(step.words.join(' ')) && !/ (-o|--output) [^-]/.test(step.line)
        ? stdout
        : '';
    return { code, stdout: jsonLines(stdout) ?? (text || /http:\S+token=\S+/.exec(stdout)?.[0]) };
  }

  async #execute({ words, variables, input, isBackground }: Step): Promise<Result> {
    const { checkout, isInProcess } = this.#build;
    const [program, ...args] = words;
    const shell = this.#shell(variables);
    const needsProcess = isBackground || input !== undefined;
    if (isInProcess && !needsProcess && SHARES_PROCESS.test(words.join(' '))) {
      return inProcess(checkout, args, shell);
    }
    const all = program === 'node' ? args : [join(checkout, 'bin/raftdeck'), ...args];
    const running = new Running(all, shell, input && readFileSync(join(this.#dir, input)));
    if (!isBackground) return running.closed;
    this.#background.push(running);
    const isReady = async () => {
      if (args[0] === 'node')
        return (await http(['GET', `${this.values.URL0}/health`])).code === 200;
      // `requests` has no output until a client sends one.
      return (args[0] === 'requests' ? running.stderr : running.stdout).includes('\n');
    };
    await until(words.join(' '), async () => running.code !== null || isReady());
    return running;
  }

  #shell(variables: Record<string, string>): Shell {
    const env = {
      PATH: process.env.PATH,
      TMPDIR: tmpdir(),
      HOME: join(this.#dir, '.home'),
      RAFTDECK_DATA_DIR: join(this.#dir, '.data'),
      RAFTDECK_BASE_PORT: this.values.PORT10,
      ...variables,
    };
    return { cwd: this.#dir, env };
  }

  #withoutPaths(text: string): string {
    return text
      .replaceAll(this.#dir, '$DIR')
      .replaceAll(join(this.#build.checkout, 'bin/raftdeck'), '$RAFTDECK')
      .replace(/(?<=(?:127\.0\.0\.1|etcd\.test)[:_-])\d+/g, (port) => {
        const index = this.#ports.indexOf(Number(port));
        return index === -1 ? '<port>' : `$PORT${index}`;
      });
  }
}
