import { unescape as unescapeUrl } from 'node:querystring';
import { parseDurationMs } from '#base/duration.ts';
import { ConfigError } from './errors.ts';

export interface Address {
  /** For a Unix socket, its path. */
  host: string;
  /** For a Unix socket, 0. */
  port: number;
  /** Set for a Unix socket. */
  path?: string;
  /** True for https and unixs. */
  secure: boolean;
}

export interface InitialMember {
  name: string;
  peerUrls: string[];
}

export interface AutoCompaction {
  mode: 'periodic' | 'revision';
  /** Milliseconds in periodic mode, revisions in revision mode. 0 disables auto-compaction. */
  retention: number;
}

/* Each parser below takes a flag's text, and throws a ConfigError that describes the expected form. */

/** An IPv6 address is in brackets, and may end in dotted IPv4 notation. */
const URL_PATTERN = /^http(s?):\/\/(\[[0-9a-fA-F:.]+\]|[^:/[\]\s?#@]+):(\d{1,5})\/?$/;

const SOCKET_PATTERN = /^unix(s?):(?:\/\/|(?!\/\/))([^?#]*[^?#/])\/?$/;

/** Splits `http://host:port`, `unix:///absolute/path` and `unix://relative:path`, also with https and unixs. */
export function parseUrl(url: string): Address {
  if (url.startsWith('unix')) return parseSocketUrl(url);
  const match = URL_PATTERN.exec(url);
  const port = Number(match?.[3]);
  if (match === null || port > 65_535) {
    throw new ConfigError(`"${url}" is not a URL of the form http://host:port`);
  }
  const host = (match[2] as string).replace(/^\[|\]$/g, '');
  return { host, port, secure: match[1] === 's' };
}

function parseSocketUrl(url: string): Address {
  const [, secure, written] = SOCKET_PATTERN.exec(url) ?? [];
  const name = unescapeUrl(written ?? '');
  if (name === '' || name.includes('\0')) {
    throw new ConfigError(`"${url}" is not a URL of the form unix:///path or unix://name:port`);
  }
  // Node.js would take a number for a port.
  const path = Number.isNaN(Number(name)) ? name : `./${name}`;
  return { host: path, port: 0, path, secure: secure === 's' };
}

export function isSecure(url: string): boolean {
  return parseUrl(url).secure;
}

export function text(value: string): string {
  return value;
}

export function nonEmpty(value: string): string {
  if (value === '') throw new ConfigError('it must not be empty');
  return value;
}

export function urls(value: string): string[] {
  const list = value.split(',').map((url) => url.trim().replace(/\/$/, ''));
  for (const url of list) parseUrl(url);
  return [...new Set(list)];
}

/** As in etcd, an empty value counts as unset. */
export function unlessEmpty<T>(parse: (value: string) => T): (value: string) => T | undefined {
  return (value) => (value === '' ? undefined : parse(value));
}

export function optionalUrls(value: string): string[] {
  return value === '' ? [] : urls(value);
}

export function list(value: string): string[] {
  return value.split(',').map((item) => item.trim());
}

/** Parses a comma-separated set. An empty string gives an empty set. */
export function set(value: string): ReadonlySet<string> {
  return new Set(list(value).filter((item) => item !== ''));
}

/** Accepts Go's notations, such as 8_000 and 0x1F. Without `max`, a huge number, which means "no limit", is capped. */
export function integer(min: number, max?: number): (value: string) => number {
  return (value) => {
    const digits = value.replace(/(?<=\w)_(?=\w)/g, '');
    const number = Math.min(Number(digits), Number.MAX_SAFE_INTEGER);
    if (
      !/^([-+]?\d+|0[xob][\da-f]+)$/i.test(digits) ||
      !(number >= min && number <= (max ?? number))
    ) {
      const range = max === undefined ? `of at least ${min}` : `from ${min} to ${max}`;
      throw new ConfigError(`it must be an integer ${range}`);
    }
    return number;
  };
}

/** As in etcd, 0 selects the default. */
export function orDefault(fallback: number, max?: number): (value: string) => number {
  return (value) => integer(0, max)(value) || fallback;
}

export function choice<T extends string>(...choices: T[]): (value: string) => T {
  return (value) => {
    const found = choices.find((one) => one === value);
    if (found === undefined) throw new ConfigError(`it must be one of ${choices.join(', ')}`);
    return found;
  };
}

const TRUE = new Set(['1', 't', 'T', 'true', 'TRUE', 'True']);
const FALSE = new Set(['0', 'f', 'F', 'false', 'FALSE', 'False']);

/** Accepts the same values as Go's strconv.ParseBool. */
export function boolean(value: string): boolean {
  if (!TRUE.has(value) && !FALSE.has(value)) throw new ConfigError('it must be true or false');
  return TRUE.has(value);
}

/** The longest duration of Go, about 292 years. */
const MAX_DURATION_MS = 2 ** 63 / 1e6;

/** Parses a Go duration, such as 1h30m, 1.5s or 0, into milliseconds. Rejects negative durations. */
export function duration(value: string): number {
  const ms = parseDurationMs(value);
  if (ms === null) throw new ConfigError('it must be a duration such as 30s, 10m or 1h30m');
  if (ms > MAX_DURATION_MS) throw new ConfigError('it must be at most 2562047h');
  return ms;
}

/** Parses `name=url,name=url`. As in etcd, a repeated name gives that member several URLs. */
export function parseInitialCluster(value: string): InitialMember[] {
  const members = new Map<string, string[]>();
  for (const part of value.split(',')) {
    const at = part.indexOf('=');
    if (at <= 0) throw new ConfigError(`"${part}" is not of the form name=http://host:port`);
    const name = part.slice(0, at).trim();
    members.getOrInsert(name, []).push(...urls(part.slice(at + 1)));
  }
  return [...members].map(([name, peerUrls]) => ({ name, peerUrls }));
}

/**
 * As in etcd, a bare number means hours in periodic mode and revisions in revision mode. Periodic mode also accepts a
 * duration.
 */
export function parseRetention(mode: AutoCompaction['mode'], value: string): number {
  if (value === '') return 0;
  const isNumber = /^\d+$/.test(value);
  if (mode === 'revision') {
    if (!isNumber) throw retentionError(value, 'a number of revisions');
    return integer(0)(value);
  }
  try {
    return duration(isNumber ? `${value}h` : value);
  } catch {
    throw retentionError(value, 'a duration such as 30m or 1h');
  }
}

function retentionError(value: string, wanted: string): ConfigError {
  return new ConfigError(`--auto-compaction-retention "${value}" is not ${wanted}`);
}
