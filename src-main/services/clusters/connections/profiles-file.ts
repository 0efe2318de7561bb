/**
 * Exports and imports connections as a file without secrets:
 *
 *     { "raftdeckProfiles": 1, "clusters": [{ "name": "prod", "endpoints": ["https://a:2379"],
 *       "tls": { "ca": { "kind": "file", "path": "/etc/ca.pem" }, "skipVerify": false },
 *       "user": "root", "readOnly": true, "guarded": true, "distinctFrom": ["staging"] }],
 *       "appearances": [{ "name": "prod", "color": "red", "group": "Production" }] }
 */
import { isDeepStrictEqual } from 'node:util';
import { z } from 'zod';
import { errorMessage } from '#base/errors.ts';
import { clusterColor, clusterGroup } from '#contract/clusters/appearance.ts';
import { MAX_DISTINCT_FROM } from '#contract/clusters/clusters.ts';
import { PROFILE_CALLS, type ProfileInput } from '#contract/clusters/profiles.ts';
import { clustersMessage } from '#messages/clusters.ts';
import { failure, zodMessage } from '../../shared/errors.ts';
import type { ClusterAppearance } from '../cluster-appearances.ts';
import { PEM_PARTS } from './profile-access.ts';
import { hasSameAddresses, type RemoteProfile } from './profiles.ts';

const MAX_NAME_CHARS = 64;
const MAX_CONNECTIONS = 200;

const profile = PROFILE_CALLS['clusters.addRemote'].input
  .omit({ user: true, etcdClusterId: true, requiresFreeName: true, copyOf: true })
  .extend({
    user: z.string().min(1).max(256).optional(),
    /** The parts that were pasted. Their text is not exported. */
    pasted: z.array(z.enum(PEM_PARTS)).optional(),
    readOnly: z.boolean().optional(),
    guarded: z.boolean().optional(),
    /** Cluster names, because ids differ between data folders. */
    distinctFrom: z.array(z.string()).max(MAX_DISTINCT_FROM).optional(),
  });
const appearance = z.object({
  name: z.string(),
  color: clusterColor.nullable().default(null),
  group: clusterGroup.nullable().default(null),
});
const fileSchema = z.object({
  raftdeckProfiles: z.literal(1),
  clusters: z.array(profile).max(MAX_CONNECTIONS),
  /** Connections with the same name have their entries in the same order. */
  appearances: z.array(appearance).max(MAX_CONNECTIONS).default([]),
});
type FileProfile = z.input<typeof profile>;
type FileEntry = z.output<typeof profile>;
type WithPreferences<T> = T &
  Pick<FileProfile, 'readOnly' | 'guarded' | 'distinctFrom'> & {
    appearance?: ClusterAppearance | undefined;
  };

interface ParsedProfiles {
  profiles: WithPreferences<ProfileInput>[];
  incomplete: string[];
  /** In the order of `profiles`. */
  namesInFile: string[];
  skipped: { nameInFile: string; saved: RemoteProfile }[];
}

export function profilesAsFile(profiles: readonly WithPreferences<RemoteProfile>[]): string {
  const clusters = profiles.map((one): FileProfile => {
    const { id: _, passwordIn: __, appearance: ___, tls, ...rest } = one;
    if (tls === undefined) return rest;
    const pasted = PEM_PARTS.filter((part) => tls[part]?.kind === 'kept');
    const open = Object.fromEntries(
      Object.entries(tls).filter(([part]) => !(pasted as string[]).includes(part)),
    ) as NonNullable<FileProfile['tls']>;
    return { ...rest, tls: open, ...(pasted.length === 0 ? {} : { pasted }) };
  });
  const hasAppearance = profiles.some((one) => one.appearance?.color || one.appearance?.group);
  const appearances = hasAppearance
    ? profiles.map((one) => ({ name: one.name, ...one.appearance }))
    : undefined;
  return `${JSON.stringify({ raftdeckProfiles: 1, clusters, appearances }, null, 2)}\n`;
}

/**
 * Parses an exported file, leaves out the connections that are among `saved`, and appends a number to each name that is
 * taken. Throws InvalidArgument.
 */
export function profilesFromFile(
  text: string,
  taken: ReadonlySet<string>,
  saved: readonly RemoteProfile[] = [],
): ParsedProfiles {
  const names = new Set(taken);
  const incomplete: string[] = [];
  const { clusters, appearances } = read(text);
  const entries = clusters.map((one) => {
    const index = appearances.findIndex(({ name }) => name === one.name);
    return { ...one, appearance: index < 0 ? undefined : appearances.splice(index, 1)[0] };
  });
  const matches = matchSaved(entries, saved);
  const added = entries.filter((entry) => !matches.has(entry));
  const profiles = added.map(({ user, pasted = [], ...rest }) => {
    const name = freeName(rest.name, names);
    names.add(name);
    if (user !== undefined || pasted.length > 0) incomplete.push(name);
    // A key without its certificate, or the reverse, would make the connection unusable.
    const tls = rest.tls && withoutHalfPair(rest.tls);
    return { ...rest, name, tls, ...(user === undefined ? {} : { user: { name: user } }) };
  });
  const skipped = [...matches].map(([{ name }, match]) => ({ nameInFile: name, saved: match }));
  return { profiles, incomplete, namesInFile: added.map(({ name }) => name), skipped };
}

/**
 * Pairs entries with the saved connections that have their addresses and route, and their name or else their login. A
 * saved connection matches only one entry, because a file may hold several for one forwarded port.
 */
function matchSaved(
  entries: readonly FileEntry[],
  saved: readonly RemoteProfile[],
): Map<FileEntry, RemoteProfile> {
  const matches = new Map<FileEntry, RemoteProfile>();
  const unmatched = new Set(saved);
  for (const isSame of [hasSameName, hasSameLogin]) {
    for (const entry of entries.filter((one) => !matches.has(one))) {
      const match = [...unmatched].find(
        (one) => isSame(entry, one) && hasSameAddresses(one, entry),
      );
      if (match === undefined) continue;
      matches.set(entry, match);
      unmatched.delete(match);
    }
  }
  return matches;
}

function hasSameName(entry: FileEntry, saved: RemoteProfile): boolean {
  return entry.name === saved.name;
}

function hasSameLogin({ user, tls, pasted = [] }: FileEntry, saved: RemoteProfile): boolean {
  const cert = pasted.includes('cert') ? { kind: 'kept' } : tls?.cert;
  return user === saved.user && isDeepStrictEqual(cert, saved.tls?.cert);
}

function withoutHalfPair(tls: NonNullable<ProfileInput['tls']>): NonNullable<ProfileInput['tls']> {
  if ((tls.cert === undefined) === (tls.key === undefined)) return tls;
  return { ...tls, cert: undefined, key: undefined };
}

function read(text: string): z.output<typeof fileSchema> {
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch (error) {
    throw invalid(errorMessage(error));
  }
  const parsed = fileSchema.safeParse(value);
  if (!parsed.success) throw invalid(zodMessage(parsed.error));
  return parsed.data;
}

function invalid(why: string) {
  return failure(
    'InvalidArgument',
    clustersMessage('invalidProfilesFile', { cause: why }),
    clustersMessage('invalidProfilesFileHint'),
  );
}

function freeName(name: string, taken: ReadonlySet<string>): string {
  let free = name;
  for (let i = 2; taken.has(free); i++) {
    const ending = `-${i}`;
    free = name.slice(0, MAX_NAME_CHARS - ending.length) + ending;
  }
  return free;
}
