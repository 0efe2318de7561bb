/**
 * Matches a search against pages of keys and values. A regular expression can backtrack indefinitely, so it runs in a
 * worker thread that is terminated if a page takes too long. Plain text is matched on the main thread, which is faster
 * than starting a worker.
 */
import type { Worker } from 'node:worker_threads';
import { errorMessage } from '#base/errors.ts';
import { startWorker } from '#base/worker.ts';
import { termPattern } from '#common/changes/field-term.ts';
import type { TextMatch } from '#contract/keys/search.ts';
import { keysMessage } from '#messages/keys.ts';
import { failure } from '../../shared/errors.ts';
import { firstMatch, type Needle } from './first-match.ts';
import type { PackedTexts } from './key-matcher.worker.ts';

/**
 * The time limit for one page. It is a thousand times what a reasonable pattern needs, so that a busy machine does not
 * cause a timeout.
 */
export const PAGE_TIME_LIMIT_MS = 5_000;
/** The maximum length of a pattern or search text, in UTF-16 code units. */
export const MAX_NEEDLE_LENGTH = 4096;

/** A longer text could block the main thread on a page of values that almost match everywhere. */
const MAX_PLAIN_LENGTH = 128;

export interface MatchQuery {
  readonly mode: 'contains' | 'regex';
  readonly text: string;
  readonly foldCase: boolean;
  readonly foldsFieldCase?: boolean | undefined;
  readonly isLatin1?: boolean | undefined;
}

const WORKER_SCRIPT = new URL('./key-matcher.worker.ts', import.meta.url);

export interface KeyMatcher {
  /**
   * Returns the first match in each text, or null. Calls must not overlap. Throws Timeout and closes the matcher if the
   * page takes too long, and throws Cancelled if the matcher is closed meanwhile.
   */
  matchPage(texts: readonly Uint8Array[]): Promise<(TextMatch | null)[]>;
  close(): Promise<void>;
}

/** Returns whether the query is a plain text that is fast to match on any input. */
export function isPlain({ mode, text }: MatchQuery): boolean {
  return mode === 'contains' && text.length <= MAX_PLAIN_LENGTH;
}

/** Validates the query and creates its matcher, which the caller must close. Throws InvalidArgument. */
export function createKeyMatcher(
  query: MatchQuery,
  pageTimeLimitMs = PAGE_TIME_LIMIT_MS,
): KeyMatcher {
  if (query.text.length === 0 || query.text.length > MAX_NEEDLE_LENGTH) {
    throw failure('InvalidArgument', keysMessage('searchLength', { n: MAX_NEEDLE_LENGTH }));
  }
  const { mode, text, foldCase, foldsFieldCase, isLatin1 = false } = query;
  const pattern =
    mode === 'regex'
      ? checkedPattern(text, foldCase ? 'iu' : 'u')
      : termPattern(text, foldCase, foldsFieldCase);
  const needle = { pattern, isLatin1 };
  return isPlain(query) ? plainMatcher(needle) : new ThreadMatcher(needle, pageTimeLimitMs);
}

function plainMatcher({ pattern, isLatin1 }: Needle): KeyMatcher {
  return {
    matchPage: async (texts) => texts.map((text) => firstMatch(pattern, text, isLatin1)),
    close: async () => {},
  };
}

function checkedPattern(source: string, flags: string): RegExp {
  try {
    return new RegExp(source, flags);
  } catch (cause) {
    throw failure('InvalidArgument', errorMessage(cause));
  }
}

class ThreadMatcher implements KeyMatcher {
  readonly #worker: Worker;
  readonly #pageTimeLimitMs: number;
  /** Resolves when the worker has started. Startup does not count towards a page's time limit. */
  readonly #ready: Promise<unknown>;
  #closed = false;

  constructor(needle: Needle, pageTimeLimitMs: number) {
    this.#pageTimeLimitMs = pageTimeLimitMs;
    this.#worker = startWorker(WORKER_SCRIPT, { workerData: needle });
    this.#worker.unref();
    this.#ready = this.#nextMessage();
    // A startup error surfaces in the first call of matchPage.
    this.#ready.catch(() => {});
  }

  async matchPage(texts: readonly Uint8Array[]): Promise<(TextMatch | null)[]> {
    await this.#ready;
    if (this.#closed) throw closedError();
    const found = this.#nextMessage(this.#pageTimeLimitMs);
    // One buffer is transferred, because thousands of small buffers would each be copied.
    const bytes = new Uint8Array(texts.reduce((sum, text) => sum + text.length, 0));
    const lengths = new Uint32Array(texts.length);
    let at = 0;
    for (const [i, text] of texts.entries()) {
      bytes.set(text, at);
      at += text.length;
      lengths[i] = text.length;
    }
    const page: PackedTexts = { bytes, lengths };
    this.#worker.postMessage(page, [bytes.buffer, lengths.buffer]);
    return (await found) as (TextMatch | null)[];
  }

  async close(): Promise<void> {
    this.#closed = true;
    await this.#worker.terminate();
  }

  /** Waits for the worker's next message. */
  #nextMessage(timeLimitMs?: number): Promise<unknown> {
    const worker = this.#worker;
    return new Promise((resolve, reject) => {
      const settle = (act: () => void) => {
        clearTimeout(timer);
        // Do not use removeAllListeners: the worker has internal listeners, and stops delivering messages without them.
        worker.off('message', onMessage).off('error', onError).off('exit', onExit);
        act();
      };
      const onMessage = (message: unknown) => settle(() => resolve(message));
      const onError = (error: unknown) => settle(() => reject(error));
      const onExit = () => settle(() => reject(closedError()));
      const onSlow = () => {
        settle(() => reject(slowError(timeLimitMs ?? 0)));
        void this.close();
      };
      // Real time, because the limit is on the work of a real thread.
      const timer = timeLimitMs === undefined ? undefined : setTimeout(onSlow, timeLimitMs);
      worker.on('message', onMessage).on('error', onError).on('exit', onExit);
    });
  }
}

function slowError(limitMs: number): Error {
  return failure(
    'Timeout',
    keysMessage('patternTimeout', { n: limitMs }),
    keysMessage('simplifyPattern'),
  );
}

function closedError(): Error {
  return failure('Cancelled', keysMessage('searchCancelled'));
}
