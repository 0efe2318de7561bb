/** Parses the options of the programs that appear in pasted commands. */
import { UNKNOWN } from './dialects.ts';
import { clientSettings, type Settings } from './settings.ts';

export interface Options {
  /** Names without their dashes, in order. A switch has the value "true". */
  flags: [name: string, value: string][];
  operands: string[];
}

/**
 * Parses arguments as getopt does: `--name=value`, `--name value`, `-abc value` and `--`. A wrapper's options end at its
 * first operand; all other programs accept options anywhere.
 */
export function parseOptions(
  args: readonly string[],
  takesValue: RegExp,
  isWrapper = false,
): Options {
  const flags: Options['flags'] = [];
  const operands: string[] = [];
  const rest = [...args];
  for (let arg = rest.shift(); arg !== undefined; arg = rest.shift()) {
    const [, long, inline] = /^--([^=]+)(?:=(.*))?$/s.exec(arg) ?? [];
    if (long !== undefined) {
      flags.push([long, inline ?? (takesValue.test(long) ? (rest.shift() ?? UNKNOWN) : 'true')]);
    } else if (/^-[^-]/.test(arg)) {
      for (const [index, letter] of [...arg.slice(1)].entries()) {
        const hasValue = takesValue.test(letter);
        flags.push([letter, hasValue ? arg.slice(index + 2) || (rest.shift() ?? UNKNOWN) : 'true']);
        if (hasValue) break;
      }
    } else {
      if (arg !== '--') operands.push(arg);
      if (arg === '--' || isWrapper) operands.push(...rest.splice(0));
    }
  }
  return { flags, operands };
}

/** Reads the flags of a program whose options are not known: a word after a flag is taken as its value. */
export function anyFlags(args: readonly string[]): Options['flags'] {
  return args.flatMap((arg, index): Options['flags'] => {
    const [, name, inline] = /^--?([\w.-]+)(?:=(.*))?$/s.exec(arg) ?? [];
    const next = args[index + 1] ?? '-';
    return name === undefined ? [] : [[name, inline ?? (next.startsWith('-') ? 'true' : next)]];
  });
}

const ETCDCTL_VALUES =
  /^(?:[duwC]|endpoints?|peers|user(?:name)?|password|(?:ca|cert|key)-file|(?:ca)?cert|key|discovery-srv(?:-name)?|.*-time(?:out)?|write-out|new-user-password|dest-(?!insecure).*)$/;
const ETCDCTL_SHORT: Readonly<Record<string, string>> = { d: 'srv', u: 'user', C: 'endpoints' };

export function etcdctlSettings(args: readonly string[]): Settings {
  // To etcdctl, `--switch false` means true and an extra argument, which is hardly what was meant.
  const checked = args.map((arg, index) =>
    arg === '--insecure-skip-tls-verify' && /^(?:false|0)$/i.test(args[index + 1] ?? '')
      ? `${arg}=${UNKNOWN}`
      : arg,
  );
  const { flags } = parseOptions(checked, ETCDCTL_VALUES);
  // Repeated --endpoints flags add up; for all others the last one wins.
  const values = new Map<string, string>();
  for (const [flag, value] of flags) {
    const name = ETCDCTL_SHORT[flag] ?? flag;
    const earlier = name === 'endpoints' ? values.get(name) : undefined;
    values.set(name, earlier === undefined ? value : `${earlier},${value}`);
  }
  return clientSettings(values);
}

const CURL_VALUES =
  /^(?:[AbcCdDeEFHKmoPQrtTuUwxXyYz]|url|user|(?:ca)?cert|key|pass|data(?:-.*)?|json|header|request|output|resolve|connect-to|(?:pre|no)?proxy|proxy-(?:user|(?:ca)?cert|key|pass|header)|socks.*|referer|write-out)$/;
/** A URL with etcd's port or one of its paths, or without a path but with a port or "etcd" in its host name. */
export const ETCD_URL =
  /^(?:https?:\/\/)?[^/]+(?::2379(?:\/.*)?|(?::\d+|\0|(?<=etcd[^/]*))\/?|\/(?:v[23](?:alpha|beta)?\/.*|(?:version|health|metrics)(?:\?.*)?))$/;

/** Returns nothing for a request that is not addressed to etcd, such as the download of a release or an installer. */
export function curlSettings(args: readonly string[]): Settings {
  const { flags, operands } = parseOptions(args, CURL_VALUES);
  const last = (names: RegExp) => flags.findLast(([name]) => names.test(name));
  const urls = [...operands, last(/^url$/)?.[1] ?? ''].filter(
    (url) => ETCD_URL.test(url) && /[:\0]|\..*\//.test(url),
  );
  if (urls.length === 0) return {};
  // `-E file:passphrase`; the colon after a drive letter is part of the path.
  const [, cert, passphrase] =
    /^((?:[A-Z]:[\\/])?[^:]+)(?::(.*))?$/is.exec(last(/^(?:E|cert)$/)?.[1] ?? '') ?? [];
  const hasToken = flags.some(
    ([name, value]) => /^(?:H|header)$/.test(name) && /^authorization:/i.test(value),
  );
  const insecure = last(/^(?:k|(?:no-)?insecure)$/);
  const values: Record<string, string | undefined> = {
    addresses: urls.map((url) => url.replace(/(\/\/[^/]+\/[^\s,;?]*).*/s, '$1')).join(','),
    user: last(/^(?:u|user)$/)?.[1] ?? (hasToken ? UNKNOWN : undefined),
    ca: last(/^cacert$/)?.[1],
    cert,
    key: last(/^key$/)?.[1],
    passphrase: last(/^pass$/)?.[1] ?? passphrase,
    skipVerify: insecure?.[0] === 'no-insecure' ? 'false' : insecure?.[1],
    ...(urls[0]?.endsWith('/auth/authenticate') ? loginOf(last(/^(?:d|data.*|json)$/)?.[1]) : {}),
  };
  return Object.fromEntries(Object.entries(values).filter(([, value]) => value));
}

/** Reads the body of a login request to etcd's JSON gateway. */
function loginOf(body = ''): Settings {
  try {
    const { name, password } = JSON.parse(body) as Record<string, unknown>;
    if (typeof name === 'string' && typeof password === 'string') return { user: name, password };
  } catch {
    // The body is a file name, or it contains a variable.
  }
  return { user: UNKNOWN };
}
