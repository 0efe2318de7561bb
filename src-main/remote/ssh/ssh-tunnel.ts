/**
 * A tunnel through an SSH host. It runs the system's ssh, so that ~/.ssh/config, agents, jump hosts, hardware keys and
 * known hosts work as they do in a terminal.
 */

import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import type { Duplex } from 'node:stream';
import { type Clock, sleep, systemClock } from '../../base/clock.ts';
import { CodedError, errorMessage } from '../../base/errors.ts';
import type { Text } from '../../base/message.ts';
import type { ContractErrorCode } from '../../contract/errors.ts';
import { remoteMessage } from '../../messages/remote.ts';
import { tunnelMessage } from '../../messages/tunnels.ts';
import type { Tunnel } from '../tunnel.ts';
import { ProcessStream } from './process-stream.ts';
import { controlSession, type Ssh, type SshLogin } from './ssh.ts';
import type { SshQuestions } from './ssh-questions.ts';

const POLL_MS = 25;
/** The shared session closes after it has been idle for this long. */
const PERSIST_SECONDS = 60;
const OPTIONS = [
  '-o',
  'ServerAliveInterval=15',
  '-o',
  'ServerAliveCountMax=2',
  '-o',
  'ConnectTimeout=15',
];

export class SshTunnel implements Tunnel {
  /** An alias from ~/.ssh/config, user@host or ssh://user@host:port. */
  readonly #host: string;
  readonly #login: SshLogin;
  readonly #clock: Clock;
  readonly #questions: SshQuestions;

  constructor(host: string, ssh: Ssh, clock: Clock = systemClock) {
    this.#clock = clock;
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
    // Other tunnels share the session, which closes automatically when idle.
  }

  async #connect(host: string, port: number): Promise<Duplex> {
    const where = `${host.includes(':') ? `[${host}]` : host}:${port}`;
    const { path } = this.#login;
    const isFirst = path !== null && !existsSync(path);
    const { child, stderr } = await this.#start(['-W', where]);
    const failure = () => this.#failure(stderr(), where);
    const stream = new ProcessStream(child, failure);
    // An error without a listener would crash the app. The stream keeps the error for its reader.
    stream.on('error', () => {});
    if (isFirst) await this.#loggedIn(stream, path);
    return stream;
  }

  async #start(
    args: string[],
  ): Promise<{ child: ChildProcessWithoutNullStreams; stderr: () => string }> {
    const env = { ...process.env, ...this.#questions.environment(this.#host) };
    // Without a UI to show prompts, ssh must fail instead of waiting.
    const batch = this.#questions.hasListeners ? [] : ['-o', 'BatchMode=yes'];
    const child = spawn(
      'ssh',
      [...OPTIONS, ...batch, ...this.#sharing(), ...args, '--', this.#host],
      { env },
    );
    const lines: string[] = [];
    child.stderr.setEncoding('utf8').on('data', (text: string) => lines.push(text));
    child.once('error', (error) => lines.push(errorMessage(error)));
    return { child, stderr: () => lines.join('') };
  }

  #sharing(): string[] {
    const { path } = this.#login;
    if (path === null) return [];
    return [
      ...['-o', 'ControlMaster=auto', '-o', `ControlPath=${path}`],
      ...['-o', `ControlPersist=${PERSIST_SECONDS}`],
    ];
  }

  /** Waits for the control socket, which ssh creates after a successful login. Throws if the login fails. */
  async #loggedIn(stream: Duplex, path: string): Promise<void> {
    while (!existsSync(path) && !stream.destroyed) await sleep(POLL_MS, this.#clock);
    if (stream.errored !== null) throw stream.errored;
    // The check returns once the master process runs in the background. Until then, closing this connection would end
    // the session.
    await controlSession(this.#host, path, 'check');
  }

  #failure(stderr: string, where: string): CodedError {
    const host = this.#host;
    const reason = lastLine(stderr);
    if (/ENOENT/.test(stderr))
      return failed(tunnelMessage('sshMissing'), tunnelMessage('sshMissingHint'));
    if (/refused by peer|open failed|forwarding failed/i.test(stderr)) {
      return failed(
        tunnelMessage('sshForwardFailed', { host, address: where }),
        tunnelMessage('sshForwardFailedHint'),
      );
    }
    const cause = reason === '' ? remoteMessage('closed') : reason;
    return failed(
      tunnelMessage('sshFailed', { host, cause }),
      tunnelMessage('sshFailedHint', { host }),
    );
  }
}

function failed(message: Text, hint: Text): CodedError {
  return new CodedError<ContractErrorCode>('Unavailable', message, { hint });
}

function lastLine(stderr: string): string {
  const lines = stderr.split('\n').map((line) => line.trim());
  return (
    lines.filter((line) => line !== '' && !/^Warning: Permanently added/.test(line)).at(-1) ?? ''
  );
}
