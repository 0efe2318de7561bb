import { AsyncResource } from 'node:async_hooks';
import { decode, encode } from '@msgpack/msgpack';
import { type Page, test, type WebSocketRoute } from '@playwright/test';
import { CALLS } from '#contract/calls.ts';
import type { Calls } from '#contract/define.ts';
import type { ContractError } from '#contract/errors.ts';
import type { ClientFrame, ServerFrame } from '#contract/wire.ts';
import { isAllowed, type Reach } from '../../support/walk-confinement.ts';

/** A stream may have nothing to send, so the walk waits only this long for its first item. */
const FIRST_ITEM_MS = 1_000;
/** A call that has had this many responses in one step follows live data, so it is a poll although its input changes. */
const POLL_RESPONSES = 5;

/** The streams through which a window follows the saved state. */
const SAVED_STATE = /^(?:workspace|settings|storeComparison)\.follow/;

const REFUSAL: ContractError = {
  code: 'FailedPrecondition',
  message: 'refused-by-the-walk',
  outcome: 'notApplied',
};

export interface SentCall {
  /** The name and the fields of its input, which distinguish a poll from another use of the same call. */
  shape: string;
  effect: Calls[string]['effect'] | undefined;
}

export interface HeldReads {
  shapes: string[];
  /** Lets later requests pass. */
  stopCollecting(): void;
  release(): void;
}

interface Request {
  name: string;
  isStream: boolean;
  hasResponse?: true;
  /** The walk waits for a response until this time. */
  awaitedUntilMs: number;
}

/** Relays the frames between the renderer and the app. It refuses what the walk must not do, and tracks the rest. */
export class Gateway {
  /** The names of the refused requests, and the refused URLs. */
  readonly refused: Set<string> = new Set();
  /** The calls since a check last emptied this list. */
  readonly calls: SentCall[] = [];
  readonly #reach: Reach;
  readonly #onException: (text: string) => void;
  #requests = new Map<number, Request>();
  /** The requests since the start of the step, with their input. */
  readonly #sent = new Set<string>();
  /** The number of responses to each call since the start of the step. */
  readonly #responses = new Map<string, number>();
  /** The delayed frames, or null if none are being delayed. */
  #delayed: (() => void)[] | null = null;
  /** The highest revision in the responses to each call or stream since `forgetRevisions`. */
  readonly #revisions = new Map<string, number>();
  #held: { shapes: string[]; sends: (() => void)[] } | null = null;
  #failedShape: string | null = null;

  constructor(reach: Reach, onException: (text: string) => void) {
    this.#reach = reach;
    this.#onException = onException;
  }

  /** Takes effect with the next load of the page. */
  async attach(page: Page, appUrl: string): Promise<void> {
    const context = page.context();
    const { origin } = new URL(appUrl);
    // Each frame is a call to Playwright, which must belong to a test step; see `Walk.run`.
    const scope = await test.step('relay', () => new AsyncResource('relay'));
    // The context's route confines popups. The route of a page takes precedence over it.
    await context.routeWebSocket(/./, (socket) => this.#relay(socket, scope, new Map()));
    await page.routeWebSocket(/./, (socket) => {
      this.#requests = new Map();
      this.#relay(socket, scope, this.#requests);
    });
    await context.route(
      (url) => url.origin !== origin,
      (route) => {
        this.refused.add(route.request().url());
        return route.abort();
      },
    );
    // A listener keeps the file chooser closed. Playwright saves downloads in its own temporary folder.
    page.on('filechooser', () => {});
  }

  /** Withholds changes of the saved state from the page during `work`, as a slow connection would. */
  async delaySavedState<T>(work: () => Promise<T>): Promise<T> {
    const delayed: (() => void)[] = [];
    this.#delayed = delayed;
    const result = await work();
    this.#delayed = null;
    for (const send of delayed) send();
    return result;
  }

  /** Keeps the following reads from the app, as a slow cluster would. The walk does not wait for them. */
  holdReads(): HeldReads {
    const held = { shapes: [], sends: [] as (() => void)[] };
    this.#held = held;
    return {
      shapes: held.shapes,
      stopCollecting: () => {
        this.#held = null;
      },
      release: () => {
        for (const send of held.sends) send();
      },
    };
  }

  /** Responds with an error to the calls of one shape during `work`. */
  async failing(shape: string, work: () => Promise<void>): Promise<void> {
    this.#failedShape = shape;
    await work();
    this.#failedShape = null;
  }

  /** Returns the highest revision that the page has received from one call, or from any. */
  newestRevision(name?: string): number {
    return name === undefined
      ? Math.max(0, ...this.#revisions.values())
      : (this.#revisions.get(name) ?? 0);
  }

  forgetRevisions(): void {
    this.#revisions.clear();
  }

  startStep(): void {
    this.#sent.clear();
    this.#responses.clear();
  }

  /** Returns the names of the open streams. */
  listStreams(): string[] {
    return [...this.#requests.values()].filter((one) => one.isStream).map((one) => one.name);
  }

  /** Returns the names of the requests that still wait for their first response. */
  listPending(): string[] {
    const nowMs = performance.now();
    return [...this.#requests.values()]
      .filter((one) => one.awaitedUntilMs > nowMs)
      .map((one) => one.name);
  }

  #relay(renderer: WebSocketRoute, scope: AsyncResource, requests: Map<number, Request>): void {
    const app = renderer.connectToServer();
    renderer.onMessage((bytes) => {
      const frame = decode(bytes as Buffer) as ClientFrame;
      if (frame.t === 'cancel' || frame.t === 'close') requests.delete(frame.id);
      if (frame.t === 'call' || frame.t === 'open') {
        const { id, name, input } = frame;
        const isStream = frame.t === 'open';
        const call = describeCall(name, input);
        const isRefused = !isAllowed(name, input, this.#reach);
        if (!isStream) this.calls.push(call);
        if (isRefused || call.shape === this.#failedShape) {
          if (isRefused) this.refused.add(name);
          renderer.send(Buffer.from(encode({ t: isStream ? 'end' : 'error', id, error: REFUSAL })));
          return;
        }
        if (this.#held !== null && call.effect === 'read') {
          this.#held.shapes.push(call.shape);
          this.#held.sends.push(() => {
            requests.set(id, { name, isStream, awaitedUntilMs: Infinity });
            scope.runInAsyncScope(() => app.send(bytes));
          });
          return;
        }
        // A view's error boundary catches its exceptions, and reports them with this call.
        if (name === 'app.viewBroke') this.#onException(JSON.stringify(input));
        // A repeated request is a poll. On a slow machine, some poll is always waiting for its response.
        const request = `${name} ${Buffer.from(encode(input)).toString('base64')}`;
        const isPoll =
          this.#sent.has(request) || (this.#responses.get(name) ?? 0) >= POLL_RESPONSES;
        const waitMs = isPoll ? 0 : isStream ? FIRST_ITEM_MS : Infinity;
        this.#sent.add(request);
        requests.set(id, { name, isStream, awaitedUntilMs: performance.now() + waitMs });
      }
      scope.runInAsyncScope(() => app.send(bytes));
    });
    app.onMessage((bytes) => {
      const frame = decode(bytes as Buffer) as ServerFrame;
      const request = requests.get(frame.id);
      const send = () => scope.runInAsyncScope(() => renderer.send(bytes));
      const isUpdate = request?.hasResponse === true && SAVED_STATE.test(request.name);
      if (isUpdate && this.#delayed !== null) this.#delayed.push(send);
      else send();
      if (request === undefined) return;
      this.#revisions.set(
        request.name,
        Math.max(this.newestRevision(request.name), revisionIn(frame)),
      );
      if (frame.t === 'result')
        this.#responses.set(request.name, (this.#responses.get(request.name) ?? 0) + 1);
      request.hasResponse = true;
      request.awaitedUntilMs = 0;
      if (frame.t !== 'items') requests.delete(frame.id);
      if ('error' in frame && frame.error?.code === 'Internal') {
        this.#onException(`${request.name} failed in the app: ${frame.error.message}`);
      }
    });
  }
}

function describeCall(name: string, input: unknown): SentCall {
  const fields = Object.entries(input ?? {}).filter(([, value]) => value != null);
  const shape = `${name}(${fields.map(([field]) => field).sort()})`;
  return { shape, effect: (CALLS as Calls)[name]?.effect };
}

/** Returns the highest revision that a response mentions. */
function revisionIn(value: unknown): number {
  if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value)) return 0;
  return Object.entries(value).reduce((highest, [field, inner]) => {
    const isRevision =
      (field === 'revision' || field === 'modRevision') && typeof inner === 'number';
    return Math.max(highest, isRevision ? inner : revisionIn(inner));
  }, 0);
}
