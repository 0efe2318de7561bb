import { assert } from '#base/assert.ts';
import { compareBytes, equalBytes } from '#base/bytes.ts';
import type { KeyValue } from '#proto/etcd/kv.ts';
import {
  CURRENT_BYTES,
  copyRevisionKey,
  currentCreate,
  currentMod,
  currentSub,
  keyNumbersOf,
  keyValueOf,
} from '../storage/schema/current.ts';
import {
  historyKey,
  historyMain,
  historyPrefix,
  historyRowPrefix,
  historySub,
  unescapeKey,
} from '../storage/schema/history.ts';
import {
  previousMain,
  previousSub,
  putValue,
  type Revision,
  revisionKey,
  versionOf,
  writeRevisionKey,
} from '../storage/schema/revisions.ts';
import type { RangeBounds, RevisionReader, StateView } from '../storage/types.ts';
import { isEmptyRange, isOpenEnd, userKeyBounds } from './key-range.ts';
import type { MvccRange } from './types.ts';

/*
 * Finds past versions. Each version refers to the one that it replaced, so the version at a revision is found by
 * walking back from a newer one: the key's row in `current`, or its first signpost (index entry in `history`) after
 * that revision. All rows on the path are newer than the revision, so none is compacted.
 */

type Reader = Pick<StateView, 'get' | 'range'>;

/** After this many signposts of one key, seeking is cheaper than scanning. */
const WALK_LIMIT = 16;
/** The number of versions to walk back from the newest before searching the signposts. */
const MAX_STEPS_BACK = 3;
const MAX_SUB = 0xffff_ffff;

/** A key and the revision of one of its versions. */
export interface VersionPointer extends Revision {
  key: Buffer;
}

/** Returns a key's version at `revision`, or undefined if the key did not exist then. */
export function versionAt(
  store: Reader,
  key: Buffer,
  revision: number,
): VersionPointer | undefined {
  const row = store.get('current', key);
  let at = row && pointerOf(key, row);
  // A key that was created later may also have existed earlier, but this version does not link back to that.
  if (row !== undefined && currentCreate(row) <= revision) {
    for (let step = 0; step < MAX_STEPS_BACK && at !== undefined; step++) {
      if (at.main <= revision) return at;
      at = before(store, at);
    }
  }
  for (const { key: signpost } of store.range('history', signpostsAfter(key, revision))) {
    at = { key, main: historyMain(signpost), sub: historySub(signpost) };
    break;
  }
  return walkBack(store, at, revision);
}

/** Returns true if this version was the key's current one at `revision`. */
export function isNewestAt(
  store: Reader,
  { key, main, sub }: VersionPointer,
  revision: number,
): boolean {
  const newest = versionAt(store, key, revision);
  return newest?.main === main && newest.sub === sub;
}

/** Returns the full version for a row of `current`. */
export function newestVersion(store: Reader, row: Buffer): Buffer {
  // Format 1 also stored the value in this row.
  return row.length > CURRENT_BYTES ? row : versionOf(newestEvent(store, row));
}

/** Builds the KeyValue for a row of `current`. This runs for every key of a range. */
export function newestKeyValue(store: Reader, key: Buffer, row: Buffer): KeyValue {
  if (row.length > CURRENT_BYTES) return keyValueOf(key, row);
  const found = keyNumbersOf(key, row);
  found.value = putValue(newestEvent(store, row));
  return found;
}

/** Returns the row of `revisions` that holds the value, without copying; see StateStore.peek. */
export function peekNewestEvent(revisions: RevisionReader, row: Buffer): Buffer {
  copyRevisionKey(row, scratchKey);
  const event = revisions.peek(scratchKey);
  assert(event !== undefined, 'the newest version of a key is missing');
  return event;
}

/** A scratch key for lookups, which the store does not retain. */
const scratchKey = revisionKey(0, 0);

function newestEvent(store: Reader, row: Buffer): Buffer {
  writeRevisionKey(scratchKey, currentMod(row), currentSub(row));
  const event = store.get('revisions', scratchKey);
  assert(event !== undefined, 'the newest version of a key is missing');
  return event;
}

/** Throws if the version is compacted. */
export function loadVersion(store: Reader, { key, main, sub }: VersionPointer): KeyValue {
  const event = store.get('revisions', revisionKey(main, sub));
  assert(event !== undefined, 'a version that is not compacted is missing');
  return keyValueOf(key, versionOf(event));
}

/**
 * Yields the versions of the keys that existed at `revision`, in key order. It also yields undefined for each row
 * without a match, so that a sliced caller can count that work.
 */
export function* searchVersions(
  store: Reader,
  range: MvccRange,
  revision: number,
): Generator<VersionPointer | undefined> {
  if (isEmptyRange(range)) return;
  const signposts = firstSignposts(store, range, revision);
  try {
    let signpost = yield* nextOf(signposts);
    for (const { key, value } of store.range('current', userKeyBounds(range))) {
      for (; signpost !== undefined && compareBytes(signpost.key, key) < 0;) {
        yield walkBack(store, signpost, revision);
        signpost = yield* nextOf(signposts);
      }
      if (signpost !== undefined && equalBytes(signpost.key, key)) {
        yield walkBack(store, signpost, revision);
        signpost = yield* nextOf(signposts);
      } else yield walkBack(store, pointerOf(key, value), revision);
    }
    for (; signpost !== undefined; signpost = yield* nextOf(signposts)) {
      yield walkBack(store, signpost, revision);
    }
  } finally {
    signposts.return(undefined);
  }
}

function pointerOf(key: Buffer, row: Buffer): VersionPointer {
  return { key, main: currentMod(row), sub: currentSub(row) };
}

/** Returns the version that this one replaced. */
function before(store: Reader, { key, main, sub }: VersionPointer): VersionPointer | undefined {
  const event = store.get('revisions', revisionKey(main, sub));
  assert(event !== undefined, 'a change that is not compacted is missing');
  const replaced = previousMain(event);
  return replaced === 0 ? undefined : { key, main: replaced, sub: previousSub(event) };
}

function walkBack(
  store: Reader,
  from: VersionPointer | undefined,
  revision: number,
): VersionPointer | undefined {
  let at = from;
  while (at !== undefined && at.main > revision) at = before(store, at);
  return at;
}

/** Returns the bounds in `history` of a key's signposts after the revision. */
function signpostsAfter(key: Uint8Array, revision: number): RangeBounds {
  return {
    gt: historyKey(key, revision, MAX_SUB),
    lte: historyKey(key, Number.MAX_SAFE_INTEGER, MAX_SUB),
  };
}

function historyBounds({ key, end }: MvccRange): RangeBounds {
  const gte = historyPrefix(key);
  if (end === undefined) return { gte, lte: historyKey(key, Number.MAX_SAFE_INTEGER, MAX_SUB) };
  return isOpenEnd(end) ? { gte } : { gte, lt: historyPrefix(end) };
}

/**
 * Yields each key's first signpost after the revision, in key order, and undefined for every other row read. A key with
 * many signposts costs a short scan and one seek.
 */
function* firstSignposts(
  store: Reader,
  range: MvccRange,
  revision: number,
): Generator<VersionPointer | undefined> {
  const bounds = historyBounds(range);
  let resume: RangeBounds | undefined = bounds;
  while (resume !== undefined) {
    let prefix: Buffer | undefined;
    let found = false;
    let passed = 0;
    const rows = store.range('history', resume);
    resume = undefined;
    for (const { key: row } of rows) {
      const own = historyRowPrefix(row);
      if (prefix === undefined || !equalBytes(own, prefix)) {
        prefix = own;
        found = false;
        passed = 0;
      }
      if (!found && historyMain(row) > revision) {
        found = true;
        yield { key: unescapeKey(own), main: historyMain(row), sub: historySub(row) };
        continue;
      }
      yield undefined;
      if (++passed <= WALK_LIMIT) continue;
      const behind = historyKey(
        unescapeKey(own),
        found ? Number.MAX_SAFE_INTEGER : revision,
        MAX_SUB,
      );
      resume = { ...bounds, gt: behind };
      delete resume.gte;
      break;
    }
  }
}

/** Returns the next signpost, and yields undefined for each skipped row. */
function* nextOf(
  signposts: Generator<VersionPointer | undefined>,
): Generator<undefined, VersionPointer | undefined> {
  for (;;) {
    const { done, value } = signposts.next();
    if (done === true || value !== undefined) return value ?? undefined;
    yield undefined;
  }
}
