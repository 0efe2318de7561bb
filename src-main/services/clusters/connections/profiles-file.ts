/**
 * Exports and imports connections as a file without secrets:
 *
 *     { "raftdeckProfiles": 1, "clusters": [{ "name": "prod", "endpoints": ["https://a:2379"],
 *       "tls": { "ca": { "kind": "file", "path": "/etc/ca.pem" }, "skipVerify": false },
 *       "user": "root", "readOnly": true, "guarded": true, "distinctFrom": ["staging"] }] }
 */
import { z } from 'zod';
import { errorMessage } from '#base/errors.ts';
import { MAX_DISTINCT_FROM } from '#contract/clusters/clusters.ts';
import { PROFILE_CALLS, type ProfileInput } from '#contract/clusters/profiles.ts';
import { clustersMessage } from '#messages/clusters.ts';
import { failure, zodMessage } from '../../shared/errors.ts';
import type { RemoteProfile } from './profiles.ts';

const MAX_NAME_CHARS = 64;
const PEM_PARTS = ['ca', 'cert', 'key'] as const;

const profile = PROFILE_CALLS['clusters.addRemote'].input
  .omit({ user: true, etcdClusterId: true, requiresFreeName: true })
  .extend({
    user: z.string().min(1).max(256).optional(),
    /** The parts that were pasted. Their text is not exported. */
    pasted: z.array(z.enum(PEM_PARTS)).optional(),
    readOnly: z.boolean().optional(),
    guarded: z.boolean().optional(),
    /** Cluster names, because ids differ between data folders. */
    distinctFrom: z.array(z.string()).max(MAX_DISTINCT_FROM).optional(),
  });
const fileSchema = z.object({
  raftdeckProfiles: z.literal(1),
  clusters: z.array(profile).max(200),
});
type FileProfile = z.input<typeof profile>;
type Protected<T> = T & Pick<FileProfile, 'readOnly' | 'guarded' | 'distinctFrom'>;

export function profilesAsFile(profiles: readonly Protected<RemoteProfile>[]): string {
  const clusters = profiles.map(({ id: _, passwordIn: __, tls, ...rest }): FileProfile => {
    if (tls === undefined) return rest;
    const pasted = PEM_PARTS.filter((part) => tls[part]?.kind === 'kept');
    const open = Object.fromEntries(
      Object.entries(tls).filter(([part]) => !(pasted as string[]).includes(part)),
    ) as NonNullable<FileProfile['tls']>;
    return { ...rest, tls: open, ...(pasted.length === 0 ? {} : { pasted }) };
  });
  return `${JSON.stringify({ raftdeckProfiles: 1, clusters }, null, 2)}\n`;
}

/** Parses an exported file, and appends a number to each name that is taken. Throws InvalidArgument. */
export function profilesFromFile(
  text: string,
  taken: ReadonlySet<string>,
): { profiles: Protected<ProfileInput>[]; incomplete: string[]; namesInFile: string[] } {
  const names = new Set(taken);
  const incomplete: string[] = [];
  const { clusters } = read(text);
  const profiles = clusters.map(({ user, pasted = [], ...rest }) => {
    const name = freeName(rest.name, names);
    names.add(name);
    if (user !== undefined || pasted.length > 0) incomplete.push(name);
    // A key without its certificate, or the reverse, would make the connection unusable.
    const tls = rest.tls && withoutHalfPair(rest.tls);
    return { ...rest, name, tls, ...(user === undefined ? {} : { user: { name: user } }) };
  });
  return { profiles, incomplete, namesInFile: clusters.map(({ name }) => name) };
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
