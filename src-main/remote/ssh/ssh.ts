import { spawn } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Disposable } from '../../base/disposable.ts';
import { SshQuestions } from './ssh-questions.ts';

/** The login to one host that all connections through it share. */
export interface SshLogin {
  /** ssh's own socket for it; null on Windows, whose ssh has none. */
  path: string | null;
  /** One connection at a time logs in: a question is asked once. */
  loggingIn: Promise<unknown>;
}

/** Resolves when the login has answered, or is found not to be there. */
export function tellLogin(
  host: string,
  path: string | null,
  command: 'check' | 'exit',
): Promise<unknown> {
  const child = spawn('ssh', ['-S', path ?? 'none', '-O', command, '--', host], {
    stdio: 'ignore',
  });
  return new Promise((resolve) => child.once('error', resolve).once('exit', resolve));
}

/** What this process does by ssh: its logins, and the questions on the way. */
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
    const ends = [...this.#logins].map(([host, { path }]) => tellLogin(host, path, 'exit'));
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
