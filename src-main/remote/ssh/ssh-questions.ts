/**
 * Relays ssh's prompts (password, passphrase, one-time code, host key confirmation) to the UI. ssh runs askpass.ts,
 * which forwards each prompt to this process over a socket.
 */
import { randomUUID } from 'node:crypto';
import { createServer, type Server, type Socket } from 'node:net';
import type { Disposable } from '#base/disposable.ts';
import { cleanUpSync } from '#base/fs/clean-up.ts';
import { makeSocketFolder, privateSocketPath } from '#base/fs/socket-folder.ts';
import type { SshQuestion } from '#contract/clusters/ssh.ts';
import { installAskpass } from './askpass.ts';

type Listener = (questions: SshQuestion[]) => void;

/** The prompts for a password that name its user and host, by the methods "password" and "keyboard-interactive". */
const PASSWORD_PROMPT = /^(.+@\S+'s password|\(.+@\S+\) Password):$/;

/** The prompts of one ssh process. Dispose of it when the process exits. */
export interface PromptRelay extends Disposable {
  env: NodeJS.ProcessEnv;
}

interface SshProcess {
  host: string;
  /** The last connection for each prompt. ssh repeats a prompt if the reply was rejected. */
  prompts: Map<string, Socket>;
}

export class SshQuestions implements Disposable {
  readonly #open = new Map<string, { question: SshQuestion; socket: Socket }>();
  readonly #listeners = new Set<Listener>();
  /** The running processes by a secret token, because every user can list the named pipes of Windows. */
  readonly #processes = new Map<string, SshProcess>();
  /** For each host that has prompted, its prompts for a secret, each with the kept password or null. */
  readonly #secrets = new Map<string, Map<string, string | null>>();
  readonly #keepsPasswords: boolean;
  #server: { server: Server; dir: string; env: NodeJS.ProcessEnv } | null = null;

  /** With `keepsPasswords`, a password stays in memory for later logins to its host. */
  constructor(keepsPasswords: boolean) {
    this.#keepsPasswords = keepsPasswords;
  }

  /** Whether a UI is listening for prompts. */
  get hasListeners(): boolean {
    return this.#listeners.size > 0;
  }

  /** Returns whether a login to this host has needed the user. */
  hasPrompted(host: string): boolean {
    return this.#secrets.has(host);
  }

  /** Returns whether the host has prompted for a secret that the user would have to enter again. */
  needsUser(host: string): boolean {
    return [...(this.#secrets.get(host)?.values() ?? [])].includes(null);
  }

  forgetPasswords(host: string): void {
    const secrets = this.#secrets.get(host);
    for (const prompt of secrets?.keys() ?? []) secrets?.set(prompt, null);
  }

  /** Calls the listener with the open prompts, immediately and after each change. */
  follow(listener: Listener): Disposable {
    this.#listeners.add(listener);
    listener(this.#list());
    return { dispose: () => this.#listeners.delete(listener) };
  }

  /** Replies to a prompt. null cancels the login. */
  answer(id: string, text: string | null): void {
    const pending = this.#open.get(id);
    if (pending === undefined) return;
    const { question, socket } = pending;
    const reply = text?.replace(/\n/g, '') ?? null;
    if (this.#keepsPasswords && PASSWORD_PROMPT.test(question.text)) {
      this.#secrets.get(question.host)?.set(question.text, reply);
    }
    if (reply === null) socket.destroy();
    else socket.end(`${reply}\n`);
  }

  /** Returns the relay for a new ssh process, or null if no UI is listening. */
  relay(host: string): PromptRelay | null {
    if (!this.hasListeners) return null;
    const token = randomUUID();
    const prompts = new Map<string, Socket>();
    this.#processes.set(token, { host, prompts });
    return {
      env: { ...this.#listen(), RAFTDECK_ASK_TOKEN: token },
      dispose: () => {
        this.#processes.delete(token);
        for (const socket of prompts.values()) socket.destroy();
      },
    };
  }

  dispose(): void {
    for (const { socket } of this.#open.values()) socket.destroy();
    this.#server?.server.close();
    if (this.#server !== null) cleanUpSync(this.#server.dir);
    this.#server = null;
  }

  #listen(): NodeJS.ProcessEnv {
    if (this.#server !== null) return this.#server.env;
    const dir = makeSocketFolder('raftdeck-ask-');
    const path = privateSocketPath(dir);
    const env = { ...installAskpass(dir), RAFTDECK_ASK: path };
    const server = createServer((socket) => this.#onConnection(socket)).listen(path);
    this.#server = { server, dir, env };
    return env;
  }

  #onConnection(socket: Socket): void {
    let request = '';
    socket.on('error', () => {});
    socket.setEncoding('utf8').on('data', (chunk: string) => {
      request += chunk;
      if (!request.endsWith('\0')) return;
      const [token = '', ...lines] = request.slice(0, -1).split('\n');
      const ssh = this.#processes.get(token);
      if (ssh === undefined) socket.destroy();
      else this.#onPrompt(ssh, lines.join('\n').trim(), socket);
    });
  }

  #onPrompt({ host, prompts }: SshProcess, text: string, socket: Socket): void {
    const secrets = this.#secrets.getOrInsertComputed(host, () => new Map());
    const password = prompts.has(text) ? null : (secrets.get(text) ?? null);
    prompts.set(text, socket);
    if (password !== null) {
      socket.end(`${password}\n`);
      return;
    }
    // Every reply is secret except the confirmation of a host key.
    const isSecret = !/yes\/no/.test(text);
    if (isSecret) secrets.set(text, null);
    const id = randomUUID();
    this.#open.set(id, { question: { id, host, text, isSecret }, socket });
    this.#notify();
    socket.once('close', () => {
      if (this.#open.delete(id)) this.#notify();
    });
  }

  #list(): SshQuestion[] {
    return [...this.#open.values()].map(({ question }) => question);
  }

  #notify(): void {
    for (const listener of this.#listeners) listener(this.#list());
  }
}
