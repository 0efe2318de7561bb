/** Reads the key-value store of a Consul datacenter. */
import { isUtf8 } from 'node:buffer';
import { z } from 'zod';
import { batches } from '#base/batches.ts';
import { startsWith } from '#base/bytes.ts';
import { type Clock, systemClock } from '#base/clock.ts';
import { driverMessage } from '#messages/store-drivers.ts';
import { failure } from '../failure.ts';
import {
  ConsulHttp,
  type ConsulRequest,
  type ConsulResponse,
  MAX_CONNECTIONS,
  unexpected,
} from './consul-http.ts';
import type {
  ConsulOptions,
  KeyBatch,
  KeyStore,
  ReadOptions,
  ReadResult,
  StoreEntry,
  StoreInfo,
} from './key-store.ts';

/** A transaction takes 64 operations (128 since Consul 1.14) and 512 KiB. JSON may need six bytes for one of a key. */
const TXN_KEYS = 64;
const TXN_KEY_BYTES = 64 * 1024;
/** Any key will do, because the probe needs only the status. */
const PROBE_KEY = 'raftdeck-probe';
/** The agent logs every denial as an error. It filters a list instead, unless it has `enable_key_list_policy`. */
const LIST_PROBE: ConsulRequest = { path: `kv/${PROBE_KEY}`, query: ['keys'] };
const SESSION_PROBE: ConsulRequest = { path: 'session/info/00000000-0000-0000-0000-000000000000' };

const Pair = z.object({
  Key: z.string(),
  Value: z.string().nullish(),
  Flags: z.string(),
  Session: z.string().optional(),
  CreateIndex: z.number(),
  ModifyIndex: z.number(),
  LockIndex: z.number(),
});
const Pairs = z.array(Pair);
const Names = z.array(z.string()).nullable();
const TxnResponse = z.object({
  Results: z.array(z.object({ KV: Pair })).nullish(),
  Errors: z.array(z.object({ OpIndex: z.number(), What: z.string() })).nullish(),
});
const AgentSelf = z.object({ Config: z.object({ Version: z.string() }) });

interface Listing {
  /** The requested prefix, or the folder around it if Consul cannot take that prefix in a URL. */
  prefix: string;
  names: string[];
  /** Whether ACLs hid some or all names. Consul reports a partial list since 1.11, and only to a caller with a token. */
  isFiltered: boolean;
  /** Names that are not UTF-8. Consul replaces their bytes in JSON, so these keys cannot be read. */
  garbled: string[];
}

export class ConsulStore implements KeyStore {
  readonly #http: ConsulHttp;
  readonly #hasToken: boolean;
  #version: string | null | undefined;
  /** False once a transaction was rejected for being a PUT, by `allow_write_http_from` or a proxy. */
  #allowsTxn = true;
  #repeatedProbe = LIST_PROBE;

  constructor(options: ConsulOptions, clock: Clock = systemClock) {
    this.#http = new ConsulHttp(options, clock);
    this.#hasToken = Boolean(options.token);
  }

  async probe(signal: AbortSignal): Promise<StoreInfo> {
    if (this.#version === undefined) {
      await this.#isDenied('', signal);
      // This needs the permission agent:read.
      const response = await this.#http.send({ path: 'agent/self' }, signal);
      this.#version = response.status === 200 ? parse(AgentSelf, response).Config.Version : null;
    } else {
      const response = await this.#http.send(this.#repeatedProbe, signal);
      if (isDenial(response)) this.#repeatedProbe = SESSION_PROBE;
      else if (response.status !== 200 && !isAbsence(response)) throw unexpected(response);
    }
    return { version: this.#version };
  }

  /** Sends one request, as `consul kv get -keys` does. A request per folder fails for names that Consul rejects in a URL. */
  async *list(prefix: Buffer, signal: AbortSignal): AsyncIterable<KeyBatch> {
    const matching = (names: string[]) =>
      names.map((name) => Buffer.from(name)).filter((key) => startsWith(key, prefix));
    const listing = await this.#names(addressablePart(prefix), ['keys'], signal);
    // Consul lists a prefix that may not be read as empty.
    const isHidden =
      listing.isFiltered ||
      (listing.names.length === 0 && (await this.#isDenied(listing.prefix, signal)));
    const unreadable = [...matching(listing.garbled), ...(isHidden ? [prefix] : [])];
    yield { keys: matching(listing.names), unreadable };
  }

  async read(keys: readonly Buffer[], { signal }: ReadOptions): Promise<ReadResult[]> {
    const nameOf = (key: Buffer) => (isUtf8(key) ? key.toString() : '');
    const names = [...new Set(keys.map(nameOf))].filter((name) => name !== '');
    const weight = (name: string) => Math.max(Buffer.byteLength(name), TXN_KEY_BYTES / TXN_KEYS);
    const results = new Map<string, ReadResult>();
    const txns = batches(names, weight, TXN_KEY_BYTES);
    for (const group of batches(txns, () => 1, MAX_CONNECTIONS)) {
      await Promise.all(group.map((batch) => this.#readBatch(batch, results, signal)));
    }
    return keys.map((key) => results.get(nameOf(key)) ?? 'missing');
  }

  close(): void {
    this.#http.close();
  }

  /** Returns whether the ACLs deny reading below a prefix. Throws Unauthenticated if no key is visible without a token. */
  async #isDenied(prefix: string, signal: AbortSignal): Promise<boolean> {
    if ((await this.#get(prefix + PROBE_KEY, signal)) !== 'denied') return false;
    if (this.#hasToken) return true;
    if ((await this.#names('', ['keys', 'separator=/'], signal)).names.length > 0) return true;
    throw failure('Unauthenticated', driverMessage('tokenNeeded'), driverMessage('tokenHint'));
  }

  async #names(prefix: string, query: string[], signal: AbortSignal): Promise<Listing> {
    const response = await this.#http.send({ path: kvPath(prefix), query }, signal);
    // The characters that Consul rejects in a path depend on its version, and keys may have them anyway.
    if (response.status === 400 && prefix !== '') {
      return this.#names(parentOf(Buffer.from(prefix)).toString(), query, signal);
    }
    // With `enable_key_list_policy`, listing needs its own permission.
    if (isDenial(response)) return { prefix, names: [], garbled: [], isFiltered: true };
    const names = isAbsence(response) ? [] : [...new Set(parse(Names, response))];
    // Go escapes the replacement character only where it stands for an invalid byte.
    const garbled = response.text.includes('\\ufffd')
      ? names.filter((name) => name.includes('\ufffd'))
      : [];
    return {
      prefix,
      names,
      garbled,
      isFiltered: response.headers['x-consul-results-filtered-by-acls'] === 'true',
    };
  }

  /** Reads keys in a read-only transaction. It fails if a key is missing, and is then repeated without that key. */
  async #readBatch(
    batch: string[],
    results: Map<string, ReadResult>,
    signal: AbortSignal,
  ): Promise<void> {
    let names = batch;
    while (names.length > 0 && this.#allowsTxn) {
      const body = names.map((Key) => ({ KV: { Verb: 'get', Key } }));
      const response = await this.#http.send({ path: 'txn', body }, signal);
      if (response.status === 403 || response.status === 405) {
        this.#allowsTxn = false;
        break;
      }
      const { Results, Errors } = parse(TxnResponse, response, 409);
      if (response.status === 200) {
        // Consul omits the results that the token may not read.
        for (const name of names) results.set(name, 'denied');
        for (const { KV } of Results ?? []) results.set(KV.Key, toEntry(KV));
        return;
      }
      for (const { OpIndex, What } of Errors ?? []) {
        const isMissing = What.endsWith("doesn't exist");
        if (!isMissing && !What.includes('Permission denied')) throw unexpected(response);
        results.set(names[OpIndex] ?? '', isMissing ? 'missing' : 'denied');
      }
      const rest = names.filter((name) => !results.has(name));
      if (rest.length === names.length) throw unexpected(response);
      names = rest;
    }
    for (const name of names)
      results.set(name, isAddressable(name) ? await this.#get(name, signal) : 'denied');
  }

  async #get(name: string, signal: AbortSignal): Promise<ReadResult> {
    const response = await this.#http.send({ path: kvPath(name) }, signal);
    if (isDenial(response)) return 'denied';
    const [pair] = isAbsence(response) ? [] : parse(Pairs, response);
    return pair === undefined ? 'missing' : toEntry(pair);
  }
}

const kvPath = (name: string): string => `kv/${name.split('/').map(encodeURIComponent).join('/')}`;

const isDenial = ({ status, text }: ConsulResponse): boolean =>
  status === 403 && text.includes('Permission denied');

/** The header distinguishes a missing key from a server that is not Consul. */
const isAbsence = ({ status, headers }: ConsulResponse): boolean =>
  status === 404 && headers['x-consul-index'] !== undefined;

/** Consul redirects a path with an empty, "." or ".." segment, even if encoded. Transactions can create such keys. */
function isAddressable(name: string): boolean {
  return !/\/\/|\/\.\.?(\/|$)/.test(`/${name}`);
}

/** Returns the prefix, or else its longest run of folders, that can be put in a URL. */
function addressablePart(prefix: Buffer): string {
  let part = prefix;
  while (!isUtf8(part) || !isAddressable(part.toString())) part = parentOf(part);
  return part.toString();
}

/** Returns the folder that contains a key or a folder. */
function parentOf(name: Buffer): Buffer {
  return name.subarray(0, name.subarray(0, -1).lastIndexOf('/') + 1);
}

function parse<T>(schema: z.ZodType<T>, response: ConsulResponse, otherStatus?: number): T {
  if (response.status !== 200 && response.status !== otherStatus) throw unexpected(response);
  try {
    // Flags have 64 bits, which a JavaScript number would round. Quotes inside strings are escaped, so they never match.
    return schema.parse(JSON.parse(response.text.replace(/"Flags":\s*(\d+)/g, '"Flags":"$1"')));
  } catch {
    throw response.link.wrongProtocol();
  }
}

function toEntry(pair: z.infer<typeof Pair>): StoreEntry {
  return {
    value: Buffer.from(pair.Value ?? '', 'base64'),
    metadata: {
      store: 'consul',
      createIndex: pair.CreateIndex,
      modifyIndex: pair.ModifyIndex,
      lockIndex: pair.LockIndex,
      flags: pair.Flags,
      session: pair.Session || null,
    },
  };
}
