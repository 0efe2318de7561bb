import { nameOf } from '#base/bytes.ts';
import { RecentMap } from '#base/recent-map.ts';
import { bytesIn, fieldsIn } from '#common/clients/fields.ts';
import { covers, isChange } from '#common/clients/spans.ts';
import type { Author, KeySpan } from '#contract/clients/rows.ts';
import type { RecordedRequest } from './recorded-request.ts';

const MAX_KEYS = 100_000;
const MAX_REVISIONS = 100_000;
/** The older half of the suspects is forgotten beyond this number. */
const MAX_SUSPECTS = 10_000;
/** A longer key is not remembered, which bounds the memory. */
const MAX_KEY_BYTES = 512;
const ALL_KEYS: KeySpan = { key: new Uint8Array(), rangeEnd: Uint8Array.of(0) };
const WRITES = new Set(['Put', 'DeleteRange', 'Txn', 'LeaseRevoke', 'LeaseExpired']);

/** Returns whether the key existed at a revision, or null if that is unknown. */
export type ExistedAt = (revision: number) => Promise<boolean | null>;

/** A request that may have deleted any key of the span. */
interface Suspect {
  span: KeySpan;
  author: Author;
}

/** Knows which recorded request made each revision, and which last wrote or deleted each key. */
export class Authors {
  readonly #byRevision = new RecentMap<number, Author>(MAX_REVISIONS);
  readonly #writers = new RecentMap<string, Author>(MAX_KEYS);
  readonly #deleters = new RecentMap<string, Author>(MAX_KEYS);
  #suspects: Suspect[] = [];

  add(request: RecordedRequest): void {
    const { method } = request;
    if (WRITES.has(method) || request.isV2 || isResponseLost(request)) this.#addWrite(request);
    else if (/^(Lock|Unlock|Campaign|Proclaim|Resign)$/.test(method)) this.#addLockCall(request);
  }

  at(revision: number): Author | null {
    return this.#byRevision.get(revision) ?? null;
  }

  writerOf(key: Uint8Array): Author | null {
    return this.#writers.get(nameOf(key)) ?? null;
  }

  /**
   * A node does not record the keys that a range held, because that would slow down its writes. The store's history
   * shows instead which of the suspects deleted the key.
   */
  async deleterOf(key: Uint8Array, existedAt: ExistedAt): Promise<Author | null> {
    const known = this.#deleters.get(nameOf(key));
    const writtenAt = this.writerOf(key)?.revision ?? 0;
    const since = Math.max(known?.revision ?? 0, writtenAt);
    const suspects = this.#suspects
      .filter(({ span, author }) => author.revision > since && covers(span, key))
      .map(({ author }) => author)
      .sort((a, b) => a.revision - b.revision);
    const found = await firstDeleter(suspects, existedAt);
    // A suspect with the revision of another request has changed nothing itself.
    if (found !== null) return this.at(found.revision) ?? found;
    return known !== undefined && known.revision >= writtenAt ? known : null;
  }

  clear(): void {
    for (const map of [this.#byRevision, this.#writers, this.#deleters]) map.clear();
    this.#suspects = [];
  }

  #addWrite(request: RecordedRequest): void {
    const author = authorOf(request);
    if (author === null) return;
    const { effects, moreEffects } = request.summary;
    // The revision of a request that changed nothing is that of an earlier one.
    const isCertain = effects.some(
      ({ kind, count }) => kind === 'put' || (kind === 'delete' && (request.isV2 || count)),
    );
    if (isCertain) this.#byRevision.set(author.revision, author);
    if (moreEffects !== 0) this.#suspect(ALL_KEYS, author);
    for (const effect of effects.filter(isChange)) {
      const span = request.stored(effect);
      if (effect.kind === 'put') remember(this.#writers, span.key, author);
      else if (span.rangeEnd.length === 0 && effect.count === 1) {
        remember(this.#deleters, span.key, author);
      } else this.#suspect(span, author);
    }
  }

  /** The response of these calls does not show whether they changed their key. */
  #addLockCall(call: RecordedRequest): void {
    const author = authorOf(call);
    if (author === null) return;
    const { request, response } = call.messages();
    const holders = [fieldsIn(response, 'leader'), fieldsIn(request, 'leader'), response, request];
    const key = holders.map((fields) => bytesIn(fields, 'key')).find(({ length }) => length > 0);
    if (key === undefined) return;
    if (call.method === 'Unlock' || call.method === 'Resign') {
      this.#suspect({ key, rangeEnd: new Uint8Array() }, author);
    } else remember(this.#writers, key, author);
  }

  /** Copies the keys, because they are views of a node's entire response. */
  #suspect({ key, rangeEnd }: KeySpan, author: Author): void {
    const isLong = Math.max(key.length, rangeEnd.length) > MAX_KEY_BYTES;
    const span = isLong
      ? ALL_KEYS
      : { key: Uint8Array.from(key), rangeEnd: Uint8Array.from(rangeEnd) };
    if (this.#suspects.push({ span, author }) > MAX_SUSPECTS)
      this.#suspects.splice(0, MAX_SUSPECTS / 2);
  }
}

/**
 * Returns the first suspect after which the key was missing, if it existed just before. No write of the key was recorded
 * between the suspects, so a binary search finds it.
 */
async function firstDeleter(suspects: Author[], existedAt: ExistedAt): Promise<Author | null> {
  const revisions = [...new Set(suspects.map(({ revision }) => revision))];
  let [low, high] = [0, revisions.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    // A revision that cannot be read has been compacted, so only later ones can be checked.
    if ((await existedAt((revisions[middle] as number) - 1)) === false) high = middle;
    else low = middle + 1;
  }
  const revision = revisions[low - 1];
  if (revision === undefined) return null;
  const isDeleted = (await existedAt(revision - 1)) && (await existedAt(revision)) === false;
  return (isDeleted && suspects.find((one) => one.revision === revision)) || null;
}

function authorOf(request: RecordedRequest): Author | null {
  const { client, method, record } = request;
  const { revision } = request.summary;
  if (revision === null) return null;
  const author = { client, method, atMs: record.endMs, revision };
  return isResponseLost(request) ? { ...author, isResponseLost: true } : author;
}

/** Only a failed request is decoded for this. */
function isResponseLost(request: RecordedRequest): boolean {
  if (request.record.status === 0) return false;
  return request.summary.reasons.some(({ kind }) => kind === 'lostResponse');
}

function remember(authors: RecentMap<string, Author>, key: Uint8Array, author: Author): void {
  if (key.length > MAX_KEY_BYTES) return;
  const name = nameOf(key);
  // Nodes are read one after another, so an earlier write may arrive later.
  if ((authors.get(name)?.revision ?? 0) < author.revision) authors.set(name, author);
}
