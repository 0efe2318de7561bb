/**
 * v2 data is stored in ordinary v3 keys, so snapshots include it and v3 clients can see it:
 *
 *     /v2/keys/a/b      the file /a/b with its value
 *     /v2/keys/a/       the directory /a
 *     /v2/about/a/b     metadata that a v3 key cannot hold; absent if there is none
 *     /v2/about/a//     the last in-order name created in the directory /a
 *     /v2/last          the last change; its past versions are the history for waiters
 */
import { prefixEnd } from '#base/bytes.ts';
import { orElse } from '#base/or-else.ts';
import type { KeyValue } from '#proto/etcd/kv.ts';

const KEYS = '/v2/keys';
const ABOUT = '/v2/about';

/** The key range [key, end). An empty end selects a single key. */
export interface Span {
  key: Buffer;
  end: Buffer;
}

const BRACE = 0x7b;
/** A longer TTL could give an invalid date. */
const MAX_TTL = 1e11;

export const ROOT_DIR = '/';
export const LAST_CHANGE = '/v2/last';
export const ALL: Span = rangeUnder('/v2/');
export const ALL_ABOUT: Span = rangeUnder(`${ABOUT}/`);

export interface V2Node {
  /** Undefined for the root. */
  key?: string | undefined;
  value?: string | undefined;
  dir?: boolean | undefined;
  /** An ISO 8601 time in UTC. */
  expiration?: string | undefined;
  /** The remaining seconds. */
  ttl?: number | undefined;
  nodes?: V2Node[] | undefined;
  modifiedIndex?: number | undefined;
  createdIndex?: number | undefined;
}

export interface V2Event {
  action: string;
  node: V2Node;
  prevNode?: V2Node | undefined;
  /** Set if only the TTL changed. Waiters are not notified. */
  refresh?: true | undefined;
}

export interface About {
  /** Set only if it differs from the revision of the last change. */
  createdIndex?: number | undefined;
  expiration?: string | undefined;
  /** The seconds that the client asked for. Releases up to 0.4 did not store it. */
  ttl?: number | undefined;
}

/** Like a lease, a key has its full TTL for as long as expiry is paused. The key itself does not change. */
export function afterPause(about: About, pausedAtMs: number): About {
  const { expiration, ttl = 0 } = about;
  const atMs = Math.floor(pausedAtMs) + Math.max(ttl, 1) * 1000;
  if (expiration === undefined || atMs <= Date.parse(expiration)) return about;
  return { ...about, expiration: new Date(atMs).toISOString() };
}

export function rangeUnder(prefix: string): Span {
  const key = Buffer.from(prefix);
  return { key, end: prefixEnd(key) };
}

export const fileKey = (path: string): string => KEYS + path;
export const dirKey = (path: string): string => `${KEYS}${path === ROOT_DIR ? '' : path}/`;
/** Returns the metadata key for the key of a file or directory. */
export const aboutKey = (key: string): string => ABOUT + key.slice(KEYS.length);

/** Paths have no empty segments, so this key cannot clash with a node's metadata. It is deleted with its directory. */
export const lastNameKey = (path: string): string => `${aboutKey(dirKey(path))}/`;

/** Returns the v2 path of a v3 key, or undefined if the key is not a file or directory. */
export function pathOf(key: string): string | undefined {
  if (!key.startsWith(`${KEYS}/`)) return undefined;
  const path = key.slice(KEYS.length);
  return path.endsWith('/') ? path.slice(0, -1) || ROOT_DIR : path;
}

/** The inverse of `aboutKey`. */
export const keyOfAbout = (key: string): string => KEYS + key.slice(ABOUT.length);

/** Parses metadata. Invalid content, which any v3 client could write, is ignored. */
export function aboutOf(kv: KeyValue | undefined): About {
  const { createdIndex, expiration, ttl } = readJson(kv);
  return {
    ttl: typeof ttl === 'number' && ttl <= MAX_TTL ? ttl : undefined,
    createdIndex: Number.isSafeInteger(createdIndex) ? (createdIndex as number) : undefined,
    expiration: Number.isNaN(Date.parse(String(expiration))) ? undefined : String(expiration),
  };
}

export function eventOf(kv: KeyValue | undefined): V2Event | undefined {
  const event = readJson(kv) as Partial<V2Event>;
  const isEvent = typeof event.action === 'string' && typeof event.node?.key === 'string';
  return isEvent ? (event as V2Event) : undefined;
}

function readJson(kv: KeyValue | undefined): Record<string, unknown> {
  // In-order names are parsed here too, and an exception would cost more than the rest of the change.
  if (kv?.value[0] !== BRACE) return {};
  return orElse(() => Object(JSON.parse(kv.value.toString())), {});
}

/** Builds a file or directory node in etcd's format. `kv` is undefined only for the root. */
export function nodeOf(
  path: string,
  dir: boolean,
  kv: KeyValue | undefined,
  { createdIndex, expiration }: About,
  nowMs: number,
): V2Node {
  const isRoot = path === ROOT_DIR;
  const modifiedIndex = isRoot ? undefined : kv?.modRevision;
  return {
    key: isRoot ? undefined : path,
    ...(dir ? { dir: true } : { value: kv?.value.toString() ?? '' }),
    ...lifeOf(expiration, nowMs),
    nodes: undefined,
    modifiedIndex,
    createdIndex: createdIndex ?? modifiedIndex,
  };
}

/** Returns the file that a change replaced, from the previous values of its keys, or undefined if there was none. */
export function replacedFile(
  path: string,
  before: (key: string) => KeyValue | undefined,
  nowMs: number,
): V2Node | undefined {
  const key = fileKey(path);
  const old = before(key);
  return old && nodeOf(path, false, old, aboutOf(before(aboutKey(key))), nowMs);
}

export function lifeOf(
  expiration: string | undefined,
  nowMs: number,
): Pick<V2Node, 'expiration' | 'ttl'> {
  if (expiration === undefined) return {};
  return { expiration, ttl: Math.ceil((Date.parse(expiration) - nowMs) / 1000) || undefined };
}
