/**
 * A tunnel through an SSH host. It runs the system's ssh, so that ~/.ssh/config, agents, jump hosts, hardware keys and
 * known hosts work as they do in a terminal.
 */

import { spawn } from 'node:child_process';
import { closeSync, existsSync, fstatSync, ftruncateSync, openSync, readFileSync } from 'node:fs';
import type { Duplex } from 'node:stream';
import { type Clock, sleep, systemClock } from '../../base/clock.ts';
import { errorMessage } from '../../base/errors.ts';
import type { Tunnel } from '../tunnel.ts';
import { type PipedChild, ProcessStream } from './process-stream.ts';
import { runSsh, type Ssh, type SshLogin } from './ssh.ts';
import { sshFailure } from './ssh-failure.ts';
import type { SshQuestions } from './ssh-questions.ts';

const POLL_MS = 25;
/** The shared session closes after it has been idle for this long. */
const PERSIST_SECONDS = 60;
const MAX_LOG_BYTES = 65_536;
/** A quieter log level would hide why a forwarding failed. */
const OPTIONS = [
  ...['ServerAliveInterval=15', 'ServerAliveCountMax=2', 'ConnectTimeout=15', 'LogLevel=INFO'],
];
/** These settings disconnect ssh's stdin. Old versions reject their names, so they are only overridden if set. */
const DETACHING = /^(stdinnull|forkafterauthentication) yes\r?$/gm;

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
    const address = `${host.includes(':') ? `[${host}]` : host}:${port}`;
    const { path } = this.#login;
    const isOpen = path !== null && existsSync(path);
    const hasUserMaster = !isOpen && (await this.#readUserConfig());
    if (path === null) return this.#start(address, []);
    if (hasUserMaster) return this.#start(address, ['-o', 'ControlMaster=no']);
    // Only the master process learns why a forwarding failed, and it outlives this connection, so it logs to a file.
    // Without -v, it would discard the errors of a jump host.
    const log = `${path}.log`;
    const sharing = [
      '-S',
      path,
      '-o',
      'ControlMaster=auto',
      '-o',
      `ControlPersist=${PERSIST_SECONDS}`,
    ];
    const verbose = !isOpen && this.#login.hasJumpHost ? ['-v'] : [];
    const stream = this.#start(address, [...sharing, ...verbose, '-E', log], log);
    if (!isOpen) await this.#loggedIn(stream, path);
    return stream;
  }

  /** Reads the settings that affect the tunnel. Returns whether the user has a ControlMaster open for this host. */
  async #readUserConfig(): Promise<boolean> {
    const config = (await runSsh(['-G'], this.#host)) ?? '';
    this.#login.overrides = [...config.matchAll(DETACHING)].map(([, name]) => `${name}=no`);
    this.#login.hasJumpHost = /^proxy(jump|command) /m.test(config);
    return /^controlpath /m.test(config) && (await runSsh(['-O', 'check'], this.#host)) !== null;
  }

  #start(address: string, args: readonly string[], logPath?: string): Duplex {
    const askpass = this.#questions.environment(this.#host);
    // Without a UI to show prompts, ssh must fail instead of waiting.
    const batch = this.#questions.hasListeners ? [] : ['BatchMode=yes'];
    const options = [...OPTIONS, ...this.#login.overrides, ...batch].flatMap((one) => ['-o', one]);
    const log = logPath === undefined ? null : openLog(logPath);
    const child = spawn('ssh', [...options, ...args, '-W', address, '--', this.#host], {
      env: { ...process.env, ...askpass },
      stdio: ['pipe', 'pipe', log?.fd ?? 'pipe'],
      // Before OpenSSH 8.4, SSH_ASKPASS is only used if there is no terminal.
      detached: 'SSH_ASKPASS' in askpass,
      windowsHide: true,
    }) as PipedChild;
    if (log !== null) closeSync(log.fd);
    let stderr = '';
    const note = (text: string): void => {
      stderr = (stderr + text).slice(-MAX_LOG_BYTES);
    };
    child.stderr?.setEncoding('utf8').on('data', note);
    child.once('error', (error) => note(errorMessage(error)));
    const failure = () => sshFailure(log?.read() || stderr, this.#host, address);
    // An error without a listener would crash the app. The stream keeps the error for its reader.
    return new ProcessStream(child, failure).on('error', () => {});
  }

  /** Waits for the control socket, which ssh creates after a successful login. Throws if the login fails. */
  async #loggedIn(stream: Duplex, path: string): Promise<void> {
    while (!existsSync(path) && !stream.destroyed) await sleep(POLL_MS, this.#clock);
    if (stream.errored !== null) throw stream.errored;
    // The check returns once the master process runs in the background. Until then, closing this connection would end
    // the session.
    await runSsh(['-S', path, '-O', 'check'], this.#host);
  }
}

/** Opens a log for appending, and empties it if it is large. `read` returns what has been appended since. */
function openLog(path: string): { fd: number; read: () => string } {
  const fd = openSync(path, 'a', 0o600);
  if (fstatSync(fd).size > MAX_LOG_BYTES) ftruncateSync(fd);
  const start = fstatSync(fd).size;
  return { fd, read: () => (existsSync(path) ? readFileSync(path).toString('utf8', start) : '') };
}
