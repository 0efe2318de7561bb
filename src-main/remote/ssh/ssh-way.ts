/**
 * Through a host that the user can log in to. It is the system's own ssh, so that ~/.ssh/config, agents, jump hosts,
 * hardware keys and known hosts work as they do in a terminal.
 */
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import type { Duplex } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import { CodedError, errorMessage } from '../../base/errors.ts';
import type { ContractErrorCode } from '../../contract/errors.ts';
import type { Way } from '../way.ts';
import { ProcessStream } from './process-stream.ts';
import { type Ssh, type SshLogin, tellLogin } from './ssh.ts';
import type { SshQuestions } from './ssh-questions.ts';

const POLL_MS = 25;
/** The login is used again by connections of the next minute, then it ends by itself. */
const PERSIST_SECONDS = 60;
const OPTIONS = [
  '-o',
  'ServerAliveInterval=15',
  '-o',
  'ServerAliveCountMax=2',
  '-o',
  'ConnectTimeout=15',
];

export class SshWay implements Way {
  /** A host of ~/.ssh/config, user@host or ssh://user@host:port. */
  readonly #host: string;
  readonly #login: SshLogin;
  readonly #questions: SshQuestions;

  constructor(host: string, ssh: Ssh) {
    this.#host = host;
    this.#login = ssh.login(host);
    this.#questions = ssh.questions;
  }

  async open(host: string, port: number): Promise<Duplex> {
    const opening = this.#login.loggingIn.then(() => this.#connect(host, port));
    this.#login.loggingIn = opening.catch(() => {});
    return opening;
  }

  dispose(): void {
    // The login is others' as well, and ends by itself.
  }

  async #connect(host: string, port: number): Promise<Duplex> {
    const where = `${host.includes(':') ? `[${host}]` : host}:${port}`;
    const { path } = this.#login;
    const isFirst = path !== null && !existsSync(path);
    const { child, said } = await this.#start(['-W', where]);
    const failure = () => this.#failure(said(), where);
    const stream = new ProcessStream(child, failure);
    // Kept until somebody reads: an error without a listener would end the app.
    stream.on('error', () => {});
    if (isFirst) await this.#loggedIn(stream, path);
    return stream;
  }

  async #start(
    args: string[],
  ): Promise<{ child: ChildProcessWithoutNullStreams; said: () => string }> {
    const env = { ...process.env, ...this.#questions.environment(this.#host) };
    // Nobody could answer: it fails instead of waiting.
    const batch = this.#questions.isHeard ? [] : ['-o', 'BatchMode=yes'];
    const child = spawn(
      'ssh',
      [...OPTIONS, ...batch, ...this.#sharing(), ...args, '--', this.#host],
      { env },
    );
    const lines: string[] = [];
    child.stderr.setEncoding('utf8').on('data', (text: string) => lines.push(text));
    child.once('error', (error) => lines.push(errorMessage(error)));
    return { child, said: () => lines.join('') };
  }

  #sharing(): string[] {
    const { path } = this.#login;
    if (path === null) return [];
    return [
      ...['-o', 'ControlMaster=auto', '-o', `ControlPath=${path}`],
      ...['-o', `ControlPersist=${PERSIST_SECONDS}`],
    ];
  }

  /** The socket of the shared login is there as soon as ssh was let in. Throws why it was not. */
  async #loggedIn(stream: Duplex, path: string): Promise<void> {
    while (!existsSync(path) && !stream.destroyed) await sleep(POLL_MS);
    if (stream.errored !== null) throw stream.errored;
    // It answers once the login has moved to the background. Until then it would end with this connection.
    await tellLogin(this.#host, path, 'check');
  }

  #failure(said: string, where: string): CodedError {
    const host = this.#host;
    const reason = lastLine(said);
    if (/ENOENT/.test(said)) return failed('there is no ssh on this machine', 'Install OpenSSH.');
    if (/refused by peer|open failed|forwarding failed/i.test(said)) {
      return failed(
        `${host} does not reach ${where}`,
        'Is etcd running there, and is it the client port?',
      );
    }
    const hint = `Does "ssh ${host}" work in a terminal?`;
    return failed(`ssh to ${host}: ${reason === '' ? 'the connection ended' : reason}`, hint);
  }
}

function failed(message: string, hint: string): CodedError {
  return new CodedError<ContractErrorCode>('Unavailable', message, { hint });
}

function lastLine(said: string): string {
  const lines = said.split('\n').map((line) => line.trim());
  return (
    lines.filter((line) => line !== '' && !/^Warning: Permanently added/.test(line)).at(-1) ?? ''
  );
}
