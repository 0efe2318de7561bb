/** Runs Chromium in place of Electron's embedded copy. It is controlled over a pipe, so it exits with this process. */
import { spawn } from 'node:child_process';
import { EventEmitter, once } from 'node:events';
import type { Readable, Writable } from 'node:stream';
import type { CDPSession } from 'playwright';
import { programPath } from '../support/programs/find.ts';

/** A DevTools session for a page or for the browser. */
export type DevTools = Pick<CDPSession, 'on' | 'send'>;

interface Message {
  id?: number;
  sessionId?: string;
  method?: string;
  params?: unknown;
  result?: unknown;
  error?: { message: string };
}

const SWITCHES = [
  '--headless=new',
  '--remote-debugging-pipe',
  '--no-startup-window',
  '--no-first-run',
  '--disable-gpu',
  '--disable-extensions',
  '--disable-component-update',
  '--disable-sync',
  // Chromium would preload these internal pages.
  '--disable-features=WebUIOmniboxPopup,WebUIOmniboxAimPopup',
  // The app's window decides whether popups open.
  '--block-new-web-contents',
  // This process handles all page requests, so nothing leaves the machine.
  '--host-resolver-rules=MAP * ~NOTFOUND',
];

export class Chromium {
  readonly #input: Writable;
  readonly #exit: Promise<unknown>;
  readonly #sessions = new Map<string | undefined, EventEmitter>();
  readonly #waiting = new Map<number, (message: Message) => void>();
  #lastId = 0;
  readonly browser: DevTools;

  private constructor(input: Writable, output: Readable, exit: Promise<unknown>) {
    this.#input = input;
    this.#exit = exit;
    this.browser = this.session();
    let rest = '';
    output.setEncoding('utf8').on('data', (chunk: string) => {
      const texts = (rest + chunk).split('\0');
      rest = texts.pop() ?? '';
      for (const text of texts) this.#onMessage(JSON.parse(text) as Message);
    });
    input.on('error', () => {});
  }

  /** `switches` come from the app. Chromium logs to stderr, as it does in Electron. */
  static async launch(profile: string, switches: readonly string[]): Promise<Chromium> {
    const executable = programPath('chromium');
    const args = [...SWITCHES, `--user-data-dir=${profile}`, ...switches];
    const stdio = ['ignore', 'ignore', 'inherit', 'pipe', 'pipe'] as const;
    const child = spawn(executable, args, { stdio: [...stdio] });
    const [, , , input, output] = child.stdio;
    return new Chromium(input as Writable, output as Readable, once(child, 'exit'));
  }

  session(id?: string): DevTools {
    const events = new EventEmitter();
    this.#sessions.set(id, events);
    const send = (method: string, params: object = {}) => this.#send(id, method, params);
    return Object.assign(events, { send }) as unknown as DevTools;
  }

  async close(): Promise<void> {
    // Chromium may exit before it responds.
    void this.browser.send('Browser.close').catch(() => {});
    await this.#exit;
  }

  #send(sessionId: string | undefined, method: string, params: object): Promise<unknown> {
    this.#lastId++;
    const id = this.#lastId;
    this.#input.write(`${JSON.stringify({ id, method, params, sessionId })}\0`);
    return new Promise((resolve, reject) => {
      this.#waiting.set(id, ({ result, error }) =>
        error === undefined ? resolve(result) : reject(new Error(`${method}: ${error.message}`)),
      );
    });
  }

  #onMessage(message: Message): void {
    const { id, sessionId, method, params } = message;
    if (id === undefined) return void this.#sessions.get(sessionId)?.emit(method ?? '', params);
    this.#waiting.get(id)?.(message);
    this.#waiting.delete(id);
  }
}
