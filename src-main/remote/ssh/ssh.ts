import { spawn } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Disposable } from '../../base/disposable.ts';
import { SshQuestions } from './ssh-questions.ts';

/** The SSH session that all connections through one host share. */
export interface SshLogin {
  /** The control socket. It is null on Windows, whose ssh cannot share sessions. */
  path: string | null;
  /** Serializes logins, so that the user is prompted only once. */
  loggingIn: Promise<unknown>;
}

/** Sends a control command to a session. Resolves when the session responds or turns out not to exist. */
export function controlSession(
  host: string,
  path: string | null,
  command: 'check' | 'exit',
): Promise<unknown> {
  const child = spawn('ssh', ['-S', path ?? 'none', '-O', command, '--', host], {
    stdio: 'ignore',
  });
  return new Promise((resolve) => child.once('error', resolve).once('exit', resolve));
}

/** Owns the SSH sessions of this process and their prompts. */
export class Ssh implements Disposable {
  readonly questions = new SshQuestions();
  readonly #logins = new Map<string, SshLogin>();
  #dir: string | null = null;

  login(host: string): SshLogin {
    const known = this.#logins.get(host);
    if (known !== undefined) return known;
    const path = process.platform === 'win32' ? null : this.#newPath();
    const login = { path, loggingIn: Promise.resolve() };
    this.#logins.set(host, login);
    return login;
  }

  dispose(): void {
    this.questions.dispose();
    const dir = this.#dir;
    const ends = [...this.#logins].map(([host, { path }]) => controlSession(host, path, 'exit'));
    this.#logins.clear();
    this.#dir = null;
    if (dir !== null)
      void Promise.all(ends).then(() => rmSync(dir, { recursive: true, force: true }));
  }

  #newPath(): string {
    this.#dir ??= mkdtempSync(join(tmpdir(), 'raftdeck-ssh-'));
    return join(this.#dir, String(this.#logins.size));
  }
}
