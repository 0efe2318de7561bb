import type { ClientFrame, ServerFrame, Transport } from '#contract/wire.ts';
import { rendererMessage } from '#messages/renderer.ts';

type Request = Extract<ClientFrame, { t: 'call' | 'open' }>;
type Rejection = Extract<ServerFrame, { t: 'error' | 'end' }>;

/** A request that the main process rejected because the cluster requires confirmation. */
export interface Unconfirmed extends Pick<Request, 'name' | 'input'> {
  /** The name to type, if the requirement comes from another connection with the same cluster ID. */
  sameIdAs?: string | undefined;
}

/** Resolves with the cluster name that the user typed, or with null if the user cancelled. */
export type PromptForName = (what: Unconfirmed) => Promise<string | null>;

/**
 * One action may make several calls of the same kind, and the user confirms only once. A call within this time of the
 * previous call counts as the same action.
 */
const SAME_ACTION_MS = 1_000;

interface Confirmation {
  name: Promise<string | null>;
  /** The number of requests in flight that use this confirmation. */
  open: number;
  endedAtMs: number;
}

/**
 * Prompts for the cluster's name when the main process requires confirmation, and resends the request with it. The
 * caller only sees a slower response.
 */
export class ConfirmingTransport implements Transport {
  readonly #inner: Transport;
  readonly #nowMs: () => number;
  /** The requests in flight, by id. */
  readonly #requests = new Map<number, Request>();
  readonly #retries = new WeakSet<ClientFrame>();
  readonly #confirmations = new Map<string, Confirmation>();
  #prompt: PromptForName | null = null;

  constructor(inner: Transport, nowMs: () => number = () => performance.now()) {
    this.#inner = inner;
    this.#nowMs = nowMs;
  }

  /** Sets the function that prompts the user. Until it is set, requests that need confirmation fail. */
  setPrompt(prompt: PromptForName): void {
    this.#prompt = prompt;
  }

  send(frame: ClientFrame, isRetry = false): void {
    if (isRetry) this.#retries.add(frame);
    if (frame.t === 'call' || frame.t === 'open') this.#requests.set(frame.id, frame);
    else if (frame.t !== 'credit') this.#close(frame.id);
    this.#inner.send(frame);
  }

  onFrame(listener: (frame: ServerFrame) => void): void {
    this.#inner.onFrame((frame) => {
      const isEnd = frame.t === 'error' || frame.t === 'end';
      const request = this.#requests.get(frame.id);
      if (isEnd && frame.error?.code === 'Unconfirmed' && request?.confirm === undefined) {
        if (request === undefined) return;
        void this.#confirm(request, frame, listener);
        return;
      }
      if (frame.t !== 'items') this.#close(frame.id);
      listener(frame);
    });
  }

  onState(listener: (state: 'connecting' | 'open' | 'closed') => void): void {
    this.#inner.onState((state) => {
      // The client rejects its pending requests when the connection is lost.
      if (state !== 'open') for (const id of [...this.#requests.keys()]) this.#close(id);
      listener(state);
    });
  }

  async #confirm(
    request: Request,
    rejection: Rejection,
    listener: (frame: ServerFrame) => void,
  ): Promise<void> {
    const confirmation = this.#confirmationFor(request, rejection);
    const name = (await confirmation?.name) ?? null;
    // The request was cancelled, closed or lost while the prompt was open.
    if (this.#requests.get(request.id) !== request) return;
    if (confirmation !== null && name !== null) {
      const confirmed = { ...request, confirm: name };
      confirmation.open++;
      this.#requests.set(request.id, confirmed);
      this.#inner.send(confirmed);
      return;
    }
    this.#requests.delete(request.id);
    const { text, ref } = rendererMessage('notConfirmed');
    const declined = {
      code: 'Cancelled',
      message: text,
      messageRef: ref,
      outcome: 'notApplied',
    } as const;
    listener(confirmation === null ? rejection : { ...rejection, error: declined });
  }

  #confirmationFor(request: Request, { error }: Rejection): Confirmation | null {
    if (this.#prompt === null) return null;
    const key = keyOf(request);
    const known = this.#confirmations.get(key);
    if (known !== undefined) {
      const isRecent = known.open > 0 || this.#nowMs() - known.endedAtMs < SAME_ACTION_MS;
      if (isRecent || this.#retries.has(request)) return known;
    }
    const { name, input } = request;
    const sameIdAs = error?.messageRef?.params?.saved?.toString();
    const confirmation: Confirmation = {
      name: this.#prompt({ name, input, sameIdAs }),
      open: 0,
      endedAtMs: Number.POSITIVE_INFINITY,
    };
    this.#confirmations.set(key, confirmation);
    // A cancellation applies only to the requests that are waiting for this prompt.
    void confirmation.name.then((text) => {
      if (text === null && this.#confirmations.get(key) === confirmation)
        this.#confirmations.delete(key);
    });
    return confirmation;
  }

  #close(id: number): void {
    const request = this.#requests.get(id);
    this.#requests.delete(id);
    if (request?.confirm === undefined) return;
    const confirmation = this.#confirmations.get(keyOf(request));
    if (confirmation === undefined) return;
    confirmation.open--;
    confirmation.endedAtMs = this.#nowMs();
  }
}

function keyOf({ name, input }: Unconfirmed): string {
  const { clusterId = '' } = input as { clusterId?: string };
  return `${name} ${clusterId}`;
}
