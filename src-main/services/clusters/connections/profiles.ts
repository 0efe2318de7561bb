import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { z } from 'zod';
import { expandHome } from '#base/fs/home.ts';
import { type Logger, silentLogger } from '#base/logger.ts';
import { Sequencer } from '#base/sequencer.ts';
import { readSocket } from '#contract/clusters/address.ts';
import { secretFile, viaKubernetes } from '#contract/clusters/kubernetes.ts';
import type {
  AccessInput,
  ProfileField,
  ProfileInput,
  ProfileView,
} from '#contract/clusters/profiles.ts';
import { readSecretFile } from '#contract/clusters/secret-file.ts';
import { productOf } from '#contract/clusters/store-address.ts';
import { clustersMessage } from '#messages/clusters.ts';
import type { AccessSettings } from '#remote/access.ts';
import { parseEndpoint } from '#remote/endpoint.ts';
import { Ssh } from '#remote/ssh/ssh.ts';
import { parseStoreAddress } from '#remote/stores/parse-address.ts';
import { failure } from '../../shared/errors.ts';
import { JsonFile } from '../../shared/json-file.ts';
import { ProfileSecrets, type SecretsOptions } from '../secrets/profile-secrets.ts';
import type { Secrets } from '../secrets/secrets-files.ts';
import { accessSettings, checkSocketRoutes, PEM_PARTS, withoutPassword } from './profile-access.ts';

/** The connections are stored in one file for each type of address; see `fileNameOf`. */
export const ALL_PROFILE_FILES = ['remotes.json', 'stores.json', 'sockets.json'] as const;
type FileName = (typeof ALL_PROFILE_FILES)[number];
const MAX_REMOTES = 200;

const pemRef = z.discriminatedUnion('kind', [
  z.object({ kind: z.literal('file'), path: z.string() }),
  secretFile.extend({ kind: z.literal('secret') }),
  /** The PEM text is stored with the secrets. */
  z.object({ kind: z.literal('kept') }),
]);
const remotesSchema = z.object({
  schemaVersion: z.literal(1),
  clusters: z.array(
    z.object({
      id: z.string().regex(/^[A-Za-z0-9_-]{1,64}$/),
      name: z.string().min(1).max(64),
      endpoints: z.array(z.string()).min(1).max(32),
      tls: z
        .object({
          ca: pemRef.optional(),
          cert: pemRef.optional(),
          key: pemRef.optional(),
          serverName: z.string().optional(),
          skipVerify: z.boolean(),
        })
        .optional(),
      user: z.string().optional(),
      /**
       * The Kubernetes Secret that holds the password, as secret:NAME/KEY. A typed password is stored with the secrets.
       */
      passwordIn: z.string().optional(),
      via: z
        .discriminatedUnion('kind', [
          z.object({ kind: z.literal('proxy'), url: z.string() }),
          z.object({ kind: z.literal('ssh'), host: z.string() }),
          viaKubernetes,
        ])
        .optional(),
      keepAliveSeconds: z.number().positive().optional(),
      timeoutSeconds: z.number().positive().optional(),
      metricsEndpoints: z.array(z.string()).max(32).optional(),
      /** The ids of the local and remote clusters whose protections do not apply to this connection. */
      distinctFrom: z.array(z.string()).optional(),
    }),
  ),
});
type Remotes = z.infer<typeof remotesSchema>;
export type RemoteProfile = Remotes['clusters'][number];

export interface ProfilesOptions extends SecretsOptions {
  /** The SSH sessions that tunnels share. */
  ssh?: Ssh;
}

/** Reads profiles, by default etcd's, without opening their secrets. Returns null if a file is invalid. */
export async function readProfiles(
  dataDir: string,
  files: readonly FileName[] = ['remotes.json', 'sockets.json'],
): Promise<RemoteProfile[] | null> {
  const profiles: RemoteProfile[] = [];
  for (const name of files) {
    const saved = await fileOf(dataDir, silentLogger, name).peek();
    if (saved === 'invalid') return null;
    profiles.push(...(saved?.clusters ?? []));
  }
  return profiles;
}

function fileOf(dataDir: string, logger: Logger, name: FileName): JsonFile<Remotes> {
  return new JsonFile(join(dataDir, name), remotesSchema, logger);
}

function fileNameOf({ endpoints }: RemoteProfile): FileName {
  if (endpoints.some(productOf)) return 'stores.json';
  return endpoints.some(readSocket) ? 'sockets.json' : 'remotes.json';
}

/** Returns the distinct addresses in their canonical form. */
function urlsOf(endpoints: readonly string[]): string[] {
  const urlOf = (text: string) => (productOf(text) ? parseStoreAddress : parseEndpoint)(text).url;
  return [...new Set(endpoints.map(urlOf))];
}

/** With the same route and one of the same addresses, the user still means the same cluster. */
export function isSameTarget(
  profile: RemoteProfile,
  { endpoints, via }: Pick<AccessInput, 'endpoints' | 'via'>,
): boolean {
  const isSameRoute = isDeepStrictEqual(via && withoutPassword(via).open, profile.via);
  return isSameRoute && urlsOf(endpoints).some((url) => profile.endpoints.includes(url));
}

/** Like `isSameTarget`, but all addresses must be the same, in any order. */
export function hasSameAddresses(
  profile: RemoteProfile,
  input: Pick<AccessInput, 'endpoints' | 'via'>,
): boolean {
  const areSame = isDeepStrictEqual(new Set(urlsOf(input.endpoints)), new Set(profile.endpoints));
  return areSame && isSameTarget(profile, input);
}

/** Returns the input that saves a profile unchanged. It has no secrets, which keeps the stored ones. */
function inputOf({ user, ...profile }: RemoteProfile): ProfileInput {
  return { ...profile, ...(user === undefined ? {} : { user: { name: user } }) };
}

function withDistinctFrom(profile: RemoteProfile, others: readonly string[]): RemoteProfile {
  const { distinctFrom: _, ...rest } = profile;
  return others.length === 0 ? rest : { ...rest, distinctFrom: [...new Set(others)] };
}

/** Stores the connection settings of remote clusters in the data folder, and their secrets separately. */
export class RemoteProfiles {
  readonly #files: ReadonlyMap<FileName, JsonFile<Remotes>>;
  readonly secrets: ProfileSecrets;
  readonly #ssh: Ssh;
  /** Each change of a profile or its secrets starts from the result of the previous one. */
  readonly #queue = new Sequencer();
  #profiles: ReadonlyMap<string, RemoteProfile> = new Map();

  private constructor(dataDir: string, logger: Logger, secrets: ProfileSecrets, ssh: Ssh) {
    this.#ssh = ssh;
    this.#files = new Map(ALL_PROFILE_FILES.map((name) => [name, fileOf(dataDir, logger, name)]));
    this.secrets = secrets;
  }

  /** Throws DataDir. */
  static async open(
    dataDir: string,
    logger: Logger,
    { ssh = new Ssh(), ...options }: ProfilesOptions = {},
  ): Promise<RemoteProfiles> {
    const secrets = await ProfileSecrets.open(dataDir, logger, options);
    const profiles = new RemoteProfiles(dataDir, logger, secrets, ssh);
    const saved = new Map<string, RemoteProfile>();
    for (const file of profiles.#files.values()) {
      for (const one of (await file.read())?.clusters ?? []) saved.set(one.id, one);
    }
    profiles.#profiles = saved;
    return profiles;
  }

  list(): RemoteProfile[] {
    return [...this.#profiles.values()];
  }

  /** Throws NotFound. */
  get(id: string): RemoteProfile {
    const profile = this.#profiles.get(id);
    if (profile === undefined)
      throw failure('NotFound', clustersMessage('noRemoteCluster', { id }));
    return profile;
  }

  /** Throws FailedPrecondition unless this many more profiles can be added. */
  requireCapacity(count: number): void {
    if (this.#profiles.size + count <= MAX_REMOTES) return;
    throw failure('FailedPrecondition', clustersMessage('tooManyRemotes', { max: MAX_REMOTES }));
  }

  /** See `settingsOfNew` for `originalId`. Throws NotFound, FailedPrecondition, InvalidArgument, DataDir. */
  add(input: ProfileInput, originalId?: string): Promise<RemoteProfile> {
    return this.#queue.take(() => {
      this.requireCapacity(1);
      return this.#put(
        `r-${randomBytes(6).toString('hex')}`,
        input,
        this.#secretsToCopy(originalId),
      );
    });
  }

  /** With `only`, the other fields keep their current values. Throws NotFound, InvalidArgument, DataDir. */
  edit(id: string, given: ProfileInput, only?: readonly ProfileField[]): Promise<RemoteProfile> {
    return this.#queue.take(() => {
      const before = this.get(id);
      const changes = only && Object.fromEntries(only.map((field) => [field, given[field]]));
      return this.#put(id, changes === undefined ? given : { ...inputOf(before), ...changes });
    });
  }

  /** Throws NotFound, DataDir. */
  rename(id: string, name: string): Promise<void> {
    return this.#queue.take(() => this.#saveOne({ ...this.get(id), name }));
  }

  /** Returns an empty list for a cluster without a profile. */
  distinctFrom(id: string): string[] {
    return this.#profiles.get(id)?.distinctFrom ?? [];
  }

  /** Throws NotFound, DataDir. */
  setDistinctFrom(id: string, others: readonly string[]): Promise<void> {
    return this.#queue.take(() => this.#saveOne(withDistinctFrom(this.get(id), others)));
  }

  /** Declares a duplicate distinct from the same clusters as its original, in both directions. */
  copyDistinctions(from: string, to: string): Promise<void> {
    const extended = (profile: RemoteProfile) => {
      const others = this.distinctFrom(profile.id === to ? from : profile.id);
      return withDistinctFrom(profile, others.includes(from) ? [...others, to] : others);
    };
    return this.#queue.take(() => this.#save(this.list().map(extended)));
  }

  /** Deletes the secrets and the profile of a cluster, and the references to its id, which a new cluster may get. */
  remove(id: string): Promise<void> {
    return this.#queue.take(async () => {
      const withoutReference = (profile: RemoteProfile) =>
        withDistinctFrom(profile, profile.distinctFrom?.filter((other) => other !== id) ?? []);
      await this.#save(
        this.list()
          .filter((profile) => profile.id !== id)
          .map(withoutReference),
      );
      await this.secrets.forget(id);
    });
  }

  /** Returns the settings with their secrets, for connecting only. A missing secret fails when it is used. */
  settings(id: string): AccessSettings {
    const input = inputOf(this.get(id));
    const isLocked = () => this.secrets.hasLocked(id);
    const onMissing = () => ({ kind: 'lost', isLocked }) as const;
    return accessSettings(input, this.#storedSecrets(id), this.#ssh, onMissing);
  }

  /** Returns the saved login of a local cluster, which has no profile. */
  localSettings(id: string): { user?: { name: string; password: string } } {
    const { user, password = '' } = this.secrets.of(id);
    return user === undefined ? {} : { user: { name: user, password } };
  }

  /** Saves the login for a local or remote cluster. Throws NotFound if the profile is removed meanwhile. */
  logIn(id: string, { name, password }: { name: string; password: string }): Promise<void> {
    const isRemote = this.#profiles.has(id);
    return this.#queue.take(async () => {
      const secrets = { ...this.secrets.of(id), password };
      if (!isRemote) return this.secrets.replace(id, { ...secrets, user: name });
      const { passwordIn: _, ...rest } = this.get(id);
      await this.secrets.replace(id, secrets);
      await this.#saveOne({ ...rest, user: name });
    });
  }

  /** Deletes the saved login of a local cluster. */
  forgetLogin(id: string): Promise<void> {
    return this.#queue.take(() => {
      const { databasePassword } = this.secrets.of(id);
      if (databasePassword === undefined) return this.secrets.forget(id);
      return this.secrets.replace(id, { databasePassword });
    });
  }

  /** Throws FailedPrecondition while the secrets are locked. */
  databasePassword(id: string): string | undefined {
    const { databasePassword } = this.secrets.of(id);
    if (databasePassword !== undefined || !this.secrets.hasLocked(id)) return databasePassword;
    throw failure(
      'FailedPrecondition',
      clustersMessage('databasePasswordLocked'),
      clustersMessage('databasePasswordLockedHint'),
    );
  }

  keepDatabasePassword(id: string, password: string | undefined): Promise<void> {
    return this.#queue.take(() => {
      const { databasePassword: _, ...others } = this.secrets.of(id);
      const own = password === undefined ? {} : { databasePassword: password };
      return this.secrets.replace(id, { ...others, ...own });
    });
  }

  /** Completes the user's input with the stored secrets of connection `storedId`. Throws InvalidArgument. */
  settingsOf(input: AccessInput, storedId: string | undefined): AccessSettings {
    return this.#settingsWith(input, this.#storedSecrets(storedId));
  }

  /** Like `settingsOf` for a new connection. A duplicate gets the secrets of its original, except the login. */
  settingsOfNew(input: AccessInput, originalId?: string): AccessSettings {
    return this.#settingsWith(input, this.#secretsToCopy(originalId));
  }

  #settingsWith(input: AccessInput, stored: Secrets): AccessSettings {
    checkSocketRoutes(input);
    return accessSettings(input, stored, this.#ssh);
  }

  /** Throws NotFound. */
  #secretsToCopy(originalId: string | undefined): Secrets {
    if (originalId === undefined) return {};
    const { password: _, ...others } = this.secrets.of(this.get(originalId).id);
    return others;
  }

  /** Returns the profile without its secrets, for the UI. */
  view(id: string): ProfileView {
    const profile = this.get(id);
    const { name, endpoints, tls, user, via, keepAliveSeconds, timeoutSeconds } = profile;
    const { serverName = null, skipVerify } = tls ?? {};
    // Copied commands quote these paths, and a shell does not expand a quoted `~`.
    const [ca = null, cert = null, key = null] = [tls?.ca, tls?.cert, tls?.key].map((part) =>
      part?.kind === 'file' ? { ...part, path: expandHome(part.path) } : part,
    );
    const { passphrase, password } = this.#storedSecrets(id);
    const hasPassphrase = passphrase !== undefined;
    return {
      name,
      endpoints,
      tls:
        skipVerify === undefined ? null : { ca, cert, key, hasPassphrase, serverName, skipVerify },
      user: user ?? null,
      hasPassword: Boolean(password),
      via: via ?? null,
      keepAliveSeconds: keepAliveSeconds ?? null,
      timeoutSeconds: timeoutSeconds ?? null,
      metricsEndpoints: profile.metricsEndpoints ?? [],
      secretsFile: this.secrets.path,
    };
  }

  #storedSecrets(id: string | undefined): Secrets {
    const { passwordIn } = this.#profiles.get(id ?? '') ?? {};
    return {
      ...this.secrets.of(id),
      ...(passwordIn === undefined ? {} : { password: passwordIn }),
    };
  }

  async #put(
    id: string,
    input: ProfileInput,
    stored = this.#storedSecrets(id),
  ): Promise<RemoteProfile> {
    const { tls, user, metricsEndpoints } = this.#settingsWith(input, stored);
    const { keepAliveSeconds, timeoutSeconds } = input;
    const profile: RemoteProfile = {
      id,
      name: input.name,
      endpoints: urlsOf(input.endpoints),
      ...(keepAliveSeconds === undefined ? {} : { keepAliveSeconds }),
      ...(timeoutSeconds === undefined ? {} : { timeoutSeconds }),
    };
    if (metricsEndpoints !== undefined) profile.metricsEndpoints = [...metricsEndpoints];
    const secrets: Secrets = {};
    if (tls !== undefined) {
      const { serverName, skipVerify, passphrase } = tls;
      profile.tls = { skipVerify, ...(serverName === undefined ? {} : { serverName }) };
      if (passphrase) secrets.passphrase = passphrase;
      for (const part of PEM_PARTS) {
        const source = tls[part];
        const given = input.tls?.[part];
        if (given?.kind === 'file' || given?.kind === 'secret') profile.tls[part] = given;
        if (source?.kind !== 'pem') continue;
        profile.tls[part] = { kind: 'kept' };
        secrets[part] = source.pem;
      }
    }
    if (user !== undefined) {
      profile.user = user.name;
      const password = input.user?.password ?? stored.password ?? '';
      const isInSecret = input.via?.kind === 'kubernetes' && readSecretFile(password) !== null;
      if (isInSecret) profile.passwordIn = password;
      else secrets.password = password;
    }
    if (input.via !== undefined) {
      const { open, password = stored.proxyPassword } = withoutPassword(input.via);
      profile.via = open;
      if (password !== undefined) secrets.proxyPassword = password;
    }
    // The secrets are saved first, so that a profile never refers to a missing secret.
    await this.secrets.replace(id, secrets);
    await this.#saveOne(withDistinctFrom(profile, this.distinctFrom(id)));
    return this.get(id);
  }

  #saveOne(profile: RemoteProfile): Promise<void> {
    return this.#save([...new Map(this.#profiles).set(profile.id, profile).values()]);
  }

  /** Call it only from an action of the queue. */
  async #save(profiles: readonly RemoteProfile[]): Promise<void> {
    const changes = [...this.#files].flatMap(([name, file]) => {
      const isOwn = (profile: RemoteProfile) => fileNameOf(profile) === name;
      const [clusters, before] = [profiles.filter(isOwn), this.list().filter(isOwn)];
      const growth = clusters.length - before.length;
      return isDeepStrictEqual(clusters, before) ? [] : { file, clusters, growth };
    });
    // An edit can move a profile. Its new file is written first, so that a failure cannot lose it.
    for (const { file, clusters } of changes.sort((a, b) => b.growth - a.growth)) {
      await file.write({ schemaVersion: 1, clusters });
    }
    this.#profiles = new Map(profiles.map((profile) => [profile.id, profile]));
  }
}
