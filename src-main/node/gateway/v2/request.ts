import { posix } from 'node:path';
import querystring from 'node:querystring';
import { V2Error } from './errors.ts';
import { ROOT_DIR } from './layout.ts';

export const KEYS_ROUTE = '/v2/keys';
const TRUE = /^(?:1|t|T|TRUE|true|True)$/;
/** A write creates a key for each missing parent, so its size grows with the square of the depth. */
const MAX_PATH_PARTS = 500;
const FALSE = /^(?:0|f|F|FALSE|false|False)$/;

export interface Written {
  path: string;
  value: string;
  /** Unix milliseconds; undefined if the node never expires. */
  expiresAtMs: number | undefined;
  /** Keeps the value and does not notify waiters. */
  refresh: boolean;
}

export interface Created extends Written {
  dir: boolean;
}

/** The conditions of a compare operation. 0 and '' mean no condition. */
export interface Wanted {
  path: string;
  prevIndex: number;
  prevValue: string;
}

export interface Removed {
  path: string;
  dir: boolean;
  recursive: boolean;
}

/** A write, with etcd's action names. */
export type V2Change =
  /** `createInOrder` creates a node in the directory, with a name that sorts after all earlier ones. */
  | ({ action: 'set' | 'create' | 'createInOrder' } & Created)
  | ({ action: 'update' } & Written)
  | ({ action: 'compareAndSwap' } & Written & Wanted)
  | ({ action: 'delete' } & Removed)
  | ({ action: 'compareAndDelete' } & Wanted)
  /** Removes a node whose TTL has expired. */
  | { action: 'expire'; path: string };

export interface V2Read {
  path: string;
  dir: boolean;
  recursive: boolean;
  sorted: boolean;
  quorum: boolean;
  wait: boolean;
  stream: boolean;
  /** 0 waits for the next change. */
  waitIndex: number;
}

/** The end of the year 9999, the latest time that etcd can encode. */
const LAST_TIME_MS = Date.UTC(10_000, 0) - 1;

/** Matches an invalid percent escape, which Go rejects and Node accepts. */
export const BAD_ESCAPE = /%(?![\da-f]{2})[^&]{0,2}/i;

/** Converts a URL path to a node path. Invalid UTF-8 becomes U+FFFD, as in etcd's responses and snapshots. */
export function nodePath(pathname: string): string {
  const path = posix.normalize(`/${querystring.unescape(pathname.slice(KEYS_ROUTE.length))}`);
  return path === ROOT_DIR ? path : path.replace(/\/$/, '');
}

/** The form and query fields of a request. An invalid value throws V2Error with etcd's message. */
export class Fields {
  readonly #form: URLSearchParams;

  /** The first of two fields with the same name wins. Throws V2Error for input that Go's parser rejects. */
  constructor(...sources: string[]) {
    for (const source of sources) {
      if (source.includes(';')) throw invalidForm('invalid semicolon separator in query');
      const [bad] = BAD_ESCAPE.exec(source) ?? [];
      if (bad !== undefined) throw invalidForm(`invalid URL escape ${JSON.stringify(bad)}`);
    }
    this.#form = new URLSearchParams(sources.filter(Boolean).join('&'));
  }

  has(name: string): boolean {
    return this.#form.has(name);
  }

  text(name: string): string {
    return this.#form.get(name) ?? '';
  }

  flag(name: string): boolean {
    const text = this.#form.get(name);
    if (text === null || FALSE.test(text)) return false;
    if (TRUE.test(text)) return true;
    const quoted = name === 'prevExist' || name === 'refresh' ? name : `"${name}"`;
    throw new V2Error('InvalidField', `invalid value for ${quoted}`);
  }

  index(name: string): number {
    return this.#number(name, 'IndexIsNoNumber') ?? 0;
  }

  /** Returns undefined if the TTL is absent or empty. */
  ttl(): number | undefined {
    return this.text('ttl') === '' ? undefined : this.#number('ttl', 'TtlIsNoNumber');
  }

  #number(name: string, kind: 'IndexIsNoNumber' | 'TtlIsNoNumber'): number | undefined {
    const text = this.#form.get(name);
    if (text === null) return undefined;
    if (!/^\d+$/.test(text) || BigInt(text) >= 2n ** 64n) {
      throw new V2Error(kind, `invalid value for "${name}"`);
    }
    return Number(text);
  }
}

const invalidForm = (reason: string) => new V2Error('InvalidForm', reason);

export interface V2Request {
  read: V2Read;
  /** Undefined for GET and HEAD. */
  change: V2Change | undefined;
  /** Omits the nodes from the response to a write. */
  isBrief: boolean;
}

/** Validates all fields in etcd's order, including those that the method does not use. Throws V2Error. */
export function parseRequest(
  method: string,
  path: string,
  fields: Fields,
  nowMs: number,
): V2Request {
  const prevIndex = fields.index('prevIndex');
  const read: V2Read = {
    path,
    waitIndex: fields.index('waitIndex'),
    recursive: fields.flag('recursive'),
    sorted: fields.flag('sorted'),
    wait: fields.flag('wait'),
    dir: fields.flag('dir'),
    quorum: fields.flag('quorum'),
    stream: fields.flag('stream'),
  };
  if (read.wait && method !== 'GET') {
    throw new V2Error('InvalidField', '"wait" can only be used with GET requests');
  }
  const prevValue = fields.text('prevValue');
  if (fields.has('prevValue') && prevValue === '') {
    throw new V2Error('PrevValueRequired', '"prevValue" cannot be empty');
  }
  const isBrief = fields.flag('noValueOnSuccess');
  const ttl = fields.ttl();
  const prevExist = fields.has('prevExist') ? fields.flag('prevExist') : undefined;
  const refresh = fields.flag('refresh');
  const value = fields.text('value');
  if (refresh && value !== '') {
    throw new V2Error('ValueOnRefresh', 'A value was provided on a refresh');
  }
  if (refresh && ttl === undefined) throw new V2Error('RefreshNeedsTtl', 'No TTL value set');
  if ((method === 'PUT' || method === 'POST') && path.split('/').length - 1 > MAX_PATH_PARTS) {
    throw new V2Error('InvalidField', `a key can have at most ${MAX_PATH_PARTS} path segments`);
  }
  const expiresAtMs = ttl === undefined ? undefined : Math.min(nowMs + 1000 * ttl, LAST_TIME_MS);
  const wanted = prevIndex > 0 || prevValue !== '' ? { path, prevIndex, prevValue } : undefined;
  const written = { path, value, expiresAtMs, refresh };
  return { read, change: changeOf(method, read, written, wanted, prevExist), isBrief };
}

function changeOf(
  method: string,
  { path, dir, recursive }: V2Read,
  written: Written,
  wanted: Wanted | undefined,
  prevExist: boolean | undefined,
): V2Change | undefined {
  switch (method) {
    case 'POST':
      return { action: 'createInOrder', dir, ...written };
    case 'PUT':
      if (prevExist === false) return { action: 'create', dir, ...written };
      if (wanted !== undefined) return { action: 'compareAndSwap', ...written, ...wanted };
      if (prevExist) return { action: 'update', ...written };
      return { action: 'set', dir, ...written };
    case 'DELETE':
      if (wanted !== undefined) return { action: 'compareAndDelete', ...wanted };
      return { action: 'delete', path, dir: dir || recursive, recursive };
    default:
      return undefined;
  }
}
