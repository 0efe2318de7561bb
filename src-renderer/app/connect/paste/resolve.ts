/** Chooses one connection among the sources in a text, and turns its settings into values for the form. */

import { parseDurationMs } from '#base/duration.ts';
import { orElse } from '#base/or-else.ts';
import { hasWrongPort, isEndpoint } from '#contract/clusters/address.ts';
import { splitAddresses } from '../addresses.ts';
import { UNKNOWN } from './dialects.ts';
import type { Field, Settings, Source } from './settings.ts';

export interface Pasted extends Omit<Settings, 'addresses' | 'skipVerify'> {
  /** As they were written, without a user and password. */
  addresses: string[];
  /** An address whose port is out of range. */
  wrongPort?: string | undefined;
  skipVerify?: boolean;
  /** Settings that the text has, but whose value it does not give exactly. They are left out. */
  unreadable?: Field[];
  /** The text describes several connections, and one was chosen. */
  isAmbiguous?: true;
  /** The text is YAML or JSON with a syntax error, so settings may be missing. */
  isDamaged?: true;
}

const KINDS = ['client', 'curl', 'server'] as const;
const USER_INFO = /(?<=https?:\/\/)([^\s/]*)@/gi;
/** The spellings that Go's strconv.ParseBool accepts. */
const TRUE = /^(?:1|t|T|TRUE|true|True)$/;
const FALSE = /^(?:0|f|F|FALSE|false|False)$/;

const hasAddress = ({ settings }: Source): boolean =>
  (settings.addresses ?? settings.domain) !== undefined;

/** Prefers etcd clients to curl and curl to servers, and among equals the last. Servers are members of one cluster. */
export function choose(sources: readonly Source[]): { settings: Settings; isAmbiguous: boolean } {
  const ranked = KINDS.flatMap((kind) =>
    sources.filter((source) => source.kind === kind).reverse(),
  );
  const chosen = ranked.find(hasAddress) ?? ranked[0];
  if (chosen === undefined) return { settings: {}, isAmbiguous: false };
  let { settings } = chosen;
  if (chosen.kind === 'server' && hasAddress(chosen)) {
    const addresses = sources.flatMap((source) => source.settings.addresses ?? []).join(',');
    const client = ranked.find(({ kind }) => kind === 'client');
    settings = {
      ...sources.find(hasAddress)?.settings,
      ...client?.settings,
      ...(addresses ? { addresses } : {}),
    };
  }
  const differs = (other: Source, field: Field) =>
    other.settings[field] !== undefined && other.settings[field] !== settings[field];
  const fields = ['addresses', 'user', 'password', 'cert'] as const;
  const isAmbiguous = sources.some(
    (other) => other.kind !== 'server' && fields.some((field) => differs(other, field)),
  );
  return { settings, isAmbiguous };
}

export function resolve(given: Settings): Pasted {
  const { addresses = '', skipVerify, timeout, ...rest } = { ...given, ...loginOf(given) };
  const listed = splitAddresses(
    addresses
      .replace(USER_INFO, '')
      .replace(/\[([\d.]+)\]/g, '$1')
      .replace(/["']/g, ''),
  );
  const found: Pasted = { addresses: [...new Set(listed.filter(isEndpoint))] };
  const unreadable: Field[] = listed.every(isEndpoint) ? [] : ['addresses'];
  const wrongPort = listed.find(hasWrongPort);
  if (wrongPort !== undefined) found.wrongPort = wrongPort;
  for (const [field, value] of Object.entries(rest) as [keyof typeof rest, string][]) {
    // The form trims a user name, which would make it another user's.
    if (value.includes(UNKNOWN) || (field === 'user' && !/^\S(?:.*\S)?$/.test(value)))
      unreadable.push(field);
    else found[field] = value;
  }
  if (skipVerify !== undefined) {
    found.skipVerify = TRUE.test(skipVerify);
    if (!found.skipVerify && !FALSE.test(skipVerify)) unreadable.push('skipVerify');
  }
  if (timeout !== undefined) found.timeout = seconds(timeout);
  return unreadable.length === 0 ? found : { ...found, unreadable };
}

/** Follows etcdctl: a user is split at its first colon unless a password is given separately. */
function loginOf({
  user,
  password,
  addresses = '',
}: Settings): Pick<Settings, 'user' | 'password'> {
  if (user === undefined) {
    const [info] = addresses.match(USER_INFO) ?? [];
    if (info === undefined) return password === undefined ? {} : { user: UNKNOWN };
    const [name = '', secret] = splitUser(info.slice(0, -1)).map(percentDecode);
    const either = password ?? secret;
    return { user: name, ...(either === undefined ? {} : { password: either }) };
  }
  const [name = '', secret] = password === undefined ? splitUser(user) : [user, password];
  return { user: name, ...(secret === undefined ? {} : { password: secret }) };
}

function splitUser(text: string): string[] {
  return text.split(/:(.*)/s, 2);
}

function percentDecode(text: string): string {
  return orElse(() => decodeURIComponent(text), UNKNOWN);
}

/** Converts a duration such as "5s" or "1m30s" to whole seconds. Less than a second, or other text, leaves the default. */
function seconds(text: string): string {
  const ms = parseDurationMs(text) ?? 0;
  return ms < 1_000 ? '' : String(Math.ceil(ms / 1_000));
}
