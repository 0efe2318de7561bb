/** Runs the installed package with this machine's Node. */
import { type ChildProcess, spawn } from 'node:child_process';
import { closeSync, mkdirSync, mkdtempSync, openSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from '@playwright/test';

const { SCENARIO_HOME: HOME = '' } = process.env;
const IS_WINDOWS = process.platform === 'win32';
const RAFTDECK = join(HOME, 'node_modules/raftdeck/bin/raftdeck');

/** The words with which a scheduler would start `raftdeck`. */
export const PROGRAM: readonly string[] = [process.execPath, RAFTDECK];

/** The variables by which Raftdeck recognizes the shell of `Machine.script`. */
const IN_SHELL = IS_WINDOWS
  ? { SHELL: '', PSModulePath: '', PSMODULEPATH: '', PROMPT: '$P$G' }
  : { SHELL: '/bin/sh' };

/** Node cannot send Ctrl-C on Windows, so there the command raises SIGINT itself once its `.ctrl-c` file exists. */
const CTRL_C = `data:text/javascript,import { existsSync } from 'node:fs';
  const file = process.env.CTRL_C_FILE;
  delete process.env.CTRL_C_FILE;
  const poll = setInterval(() => {
    if (!existsSync(file)) return;
    clearInterval(poll);
    process.emit('SIGINT', 'SIGINT');
  }, 100).unref();`;

export interface Result {
  code: number | null;
  stdout: string;
  stderr: string;
}

/** A running program. Its output goes to files, which are kept if the test fails. */
export class Program {
  readonly exited: Promise<Result>;
  readonly #child: ChildProcess;
  readonly #stem: string;

  constructor(command: string[], cwd: string, stem: string, variables: NodeJS.ProcessEnv) {
    const [file = '', ...args] = command;
    const [out, err] = [openSync(`${stem}.out`, 'a'), openSync(`${stem}.err`, 'a')];
    const env = Object.assign({ CTRL_C_FILE: `${stem}.ctrl-c` }, process.env, IN_SHELL, variables);
    this.#stem = stem;
    this.#child = spawn(file, args, { cwd, env, stdio: ['ignore', out, err] });
    closeSync(out);
    closeSync(err);
    this.exited = new Promise((resolve, reject) => {
      this.#child.once('error', reject);
      this.#child.once('exit', (code) =>
        resolve({ code, stdout: this.#read('out'), stderr: this.#read('err') }),
      );
    });
  }

  /** Waits until the standard output matches, and returns the match. Throws if the program exits first. */
  async printed(pattern: RegExp): Promise<string> {
    const find = () => pattern.exec(this.#read('out'))?.[0];
    await expect.poll(() => find() ?? this.#child.exitCode).not.toBeNull();
    const match = find();
    if (match === undefined) throw new Error(JSON.stringify(await this.exited));
    return match;
  }

  /** Presses Ctrl-C. */
  interrupt(): Promise<Result> {
    if (IS_WINDOWS) writeFileSync(`${this.#stem}.ctrl-c`, '');
    else this.#child.kill('SIGINT');
    return this.exited;
  }

  kill(): Promise<Result> {
    this.#child.kill('SIGKILL');
    return this.exited;
  }

  #read(stream: 'out' | 'err'): string {
    return readFileSync(`${this.#stem}.${stream}`, 'utf8').replaceAll('\r\n', '\n');
  }
}

/** One test's working folder, with its own data folder and temporary folder. */
export class Machine {
  readonly folder: string = mkdtempSync(join(HOME, 'test-'));
  readonly dataDir: string = join(this.folder, 'data');
  readonly tempDir: string = join(this.folder, 'temp');
  readonly #programs: Program[] = [];
  readonly #variables: NodeJS.ProcessEnv = { RAFTDECK_DATA_DIR: this.dataDir };

  constructor() {
    mkdirSync(this.tempDir);
    for (const name of ['TEMP', 'TMP', 'TMPDIR']) this.#variables[name] = this.tempDir;
  }

  /** Sets a variable for the programs that are started later. */
  setVariable(name: string, value: string): void {
    this.#variables[name] = value;
  }

  #start(...command: string[]): Program {
    const stem = join(this.folder, `program-${this.#programs.length}`);
    const program = new Program(command, this.folder, stem, this.#variables);
    this.#programs.push(program);
    return program;
  }

  node(...args: string[]): Program {
    return this.#start(process.execPath, ...args);
  }

  /** Starts `raftdeck`. A string is split at its spaces. */
  launch(args: string | string[]): Program {
    const preload = IS_WINDOWS ? ['--import', CTRL_C] : [];
    const words = typeof args === 'string' ? args.split(' ') : args;
    return this.node(...preload, RAFTDECK, ...words);
  }

  /** Runs `raftdeck`, and returns its standard output. Throws unless it exits with 0. */
  raftdeck(args: string | string[]): Promise<string> {
    return outputOf(this.launch(args));
  }

  /** Runs lines in the system's default script shell, where a line may start with `raftdeck`. */
  script(lines: string[]): Promise<string> {
    const file = IS_WINDOWS ? 'script.cmd' : 'script.sh';
    const text = lines.map((line) => line.replace(/^raftdeck /, `node "${RAFTDECK}" `));
    writeFileSync(join(this.folder, file), text.join(IS_WINDOWS ? '\r\n' : '\n'));
    return outputOf(IS_WINDOWS ? this.#start('cmd', '/q', '/c', file) : this.#start('sh', file));
  }

  /** Kills the programs that a failed test left running. */
  async dispose(): Promise<void> {
    await Promise.all(this.#programs.map((program) => program.kill()));
  }
}

async function outputOf(program: Program): Promise<string> {
  const { code, stdout, stderr } = await program.exited;
  if (code !== 0) throw new Error(`The command exited with ${code}:\n${stdout}${stderr}`);
  return stdout;
}
