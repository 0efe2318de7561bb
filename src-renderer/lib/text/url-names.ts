/**
 * Finds the parts of URL-encoded key names. An encoded URL starts with what identifies it, such as a host, and ends with
 * timestamps and versions, so it is shortened at its end.
 */
import { percentEscapes } from '#common/keys/percent-escapes.ts';

export interface UrlName {
  /** The start of the last segment. */
  from: number;
  /** The range of the host and port. It is empty, at `from`, if the text has no scheme. */
  hostFrom: number;
  hostTo: number;
}

/** A shorter list of parameters fits most columns. */
const MIN_CHARS = 48;
/** Some encoders leave the colon. */
const ORIGIN = /^([a-z][\w+.-]*(?::|%3a)%2f%2f)(.*?)(?=%2f|%3f|%23|[/?#]|$)/i;
/** Matches a parameter or a path segment, with the separator before it. */
const FIELD = /([/?&]|%2f|%3f|%26|^).*?(?=[/?&]|%2f|%3f|%26|$)/gi;

/** Returns null unless the last segment is an encoded URL, or a long encoded list of parameters. */
export function urlNameOf(name: string): UrlName | null {
  if (!name.includes('%')) return null;
  const from = name.slice(0, -1).lastIndexOf('/') + 1;
  const segment = name.slice(from);
  const [origin = '', scheme = ''] = ORIGIN.exec(segment) ?? [];
  const isParameters = segment.length >= MIN_CHARS && /%3d/i.test(segment);
  if (origin === '' && !isParameters) return null;
  return { from, hostFrom: from + scheme.length, hostTo: from + origin.length };
}

/** Returns the range of the first parameter or path segment that another name does not have in the same place. */
export function differingField(name: string, other: string): [from: number, to: number] | null {
  const others = other.match(FIELD) ?? [];
  const found = [...name.matchAll(FIELD)].find(([field], i) => field !== others[i]);
  if (found === undefined) return null;
  const { 0: field, 1: separator = '', index } = found;
  return [index + separator.length, index + field.length];
}

/** Returns the range of a name that has a range of its decoded text. */
export function encodedSpan(name: string, from: number, to: number): [from: number, to: number] {
  const escapes = percentEscapes(name);
  const locate = (decodedAt: number): number =>
    escapes.reduce(
      (at, one) => (one.from < at ? at + one.to - one.from - one.char.length : at),
      decodedAt,
    );
  return [locate(from), locate(to)];
}

/** Widens a range of a name so that it splits no escape. */
export function wholeEscapes(name: string, from: number, to: number): [from: number, to: number] {
  const escapes = percentEscapes(name);
  const around = (at: number) => escapes.find((one) => one.from < at && at < one.to);
  return [around(from)?.from ?? from, around(to)?.to ?? to];
}
