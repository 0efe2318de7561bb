/** Implements `raftdeck connections add` and `edit`. */

import { isDeepStrictEqual } from 'node:util';
import type { AccessInput, ProfileField, ProfileView } from '#contract/clusters/profiles.ts';
import { readSecretFile } from '#contract/clusters/secret-file.ts';
import type { SecretsState } from '#contract/clusters/secrets.ts';
import { productOf } from '#contract/clusters/store-address.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { failure } from '#remote/failure.ts';
import { withoutPassword } from '#services/clusters/connections/profile-access.ts';
import { passphraseFromFile } from '#services/clusters/secrets/passphrase-file.ts';
import type { ContractClient } from '../../control/client.ts';
import { findCluster } from '../clusters/find-cluster.ts';
import { withDataFolder, withSharedFolder } from '../data-folder.ts';
import { shellQuote } from '../environment.ts';
import { EXIT_OK, type Output, UsageError } from '../output/output.ts';
import { dataDirFlag, suggest } from '../suggested-command.ts';
import { inheritedPassword } from '../target/login.ts';
import type { CommonFlags } from './commands.ts';
import { findPods, withPodCredentials } from './kubernetes.ts';
import { accessOf, findSaved, formatConnections, testAccess } from './saved.ts';
import { applyFlags, type SettingFlags, type Shell } from './settings.ts';

const NOT_SETTINGS = ['cluster', 'confirm', 'dataDir', 'json', 'test', 'writeOut'];

export interface SaveFlags extends CommonFlags, SettingFlags {
  name?: string;
  readOnly?: boolean;
  requireConfirmation?: boolean;
  distinctFrom?: string[];
  test: boolean;
}

/** As for other commands, etcdctl's variables count as flags. The data folder is locked only after the prompts. */
export async function add(name: string, flags: SaveFlags, output: Output): Promise<number> {
  const { access, others } = await withSharedFolder(flags, async (client) => {
    await requireFreeName(client, name);
    const shell = { env: process.env, id: name, clusters: await client.call('clusters.list', {}) };
    const access = await settingsOf(client, { endpoints: [] }, flags, shell, output);
    const others = await distinctIds(client, access, flags);
    if (flags.test && access.via?.kind !== 'ssh') await requireWorking(client, access, output);
    return { access, others };
  });
  return withDataFolder(flags, async (client) => {
    // `learnClusterId` cannot prompt, so it needs the SSH session of the test.
    if (flags.test && access.via?.kind === 'ssh') await requireWorking(client, access, output);
    await prepareSecrets(client, access, output);
    const added = await client.call('clusters.addRemote', {
      name,
      ...access,
      requiresFreeName: true,
    });
    await protect(client, added, flags);
    if (others) await client.call('clusters.setDistinctFrom', { clusterId: added.id, others });
    if (flags.test) await learnClusterId(client, added);
    return print(client, added.id, flags, output);
  });
}

/** Of the variables, only secrets apply, because the shell's others may be meant for another cluster. */
export async function edit(wanted: string, flags: SaveFlags, output: Output): Promise<number> {
  const { ZOOKEEPER_PASSWORD, RAFTDECK_KEY_PASSPHRASE } = process.env;
  const { clusterId, access, others, changed } = await withSharedFolder(flags, async (client) => {
    const { cluster, profile } = await findSaved(client, wanted);
    const { id: clusterId } = cluster;
    const { name = cluster.name } = flags;
    if (name !== cluster.name) await requireFreeName(client, name);
    const before = accessOf(profile);
    const endpoints = flags.endpoints?.split(',') ?? profile.endpoints;
    const via = flags.ssh ?? flags.proxy ?? flags.kubeContext ?? profile.via;
    const naming = { id: clusterId, clusters: await client.call('clusters.list', {}) };
    const destination = { ...naming, endpoints, isTunnelled: via !== null };
    const ETCDCTL_PASSWORD = await inheritedPassword(destination);
    const env = { ETCDCTL_PASSWORD, ZOOKEEPER_PASSWORD, RAFTDECK_KEY_PASSPHRASE };
    const given = withSavedUser(flags, profile, env);
    const access = await settingsOf(client, before, given, { ...naming, env }, output);
    const others = await distinctIds(client, access, flags, clusterId);
    const changed = changedFields(before, access);
    if (changed.length > 0 && flags.test)
      await requireWorking(client, { ...access, clusterId }, output);
    return { clusterId, access, others, changed };
  });
  return withDataFolder(flags, async (client) => {
    const { cluster } = await findSaved(client, clusterId);
    const { name = cluster.name } = flags;
    const isRenamed = name !== cluster.name;
    await unprotect(client, cluster, flags);
    const naming = { clusterId, name, requiresFreeName: isRenamed };
    if (changed.length > 0) {
      await prepareSecrets(client, access, output);
      const only: ProfileField[] = isRenamed ? [...changed, 'name'] : changed;
      await client.call('profiles.edit', { ...naming, ...access, only });
    } else if (isRenamed) await client.call('clusters.rename', naming);
    await protect(client, cluster, flags);
    if (flags.unset?.includes('distinct-from')) {
      await client.call('clusters.setDistinct', { clusterId, isDistinct: false });
    }
    if (others) await client.call('clusters.setDistinctFrom', { clusterId, others });
    return print(client, clusterId, flags, output);
  });
}

/**
 * Makes a password from a variable or a prompt apply to the saved user, if the command changes nothing else or that
 * password is missing. Throws UsageError if there is nothing to change.
 */
function withSavedUser(flags: SaveFlags, profile: ProfileView, env: NodeJS.ProcessEnv): SaveFlags {
  const isBare = Object.keys(flags).every((name) => NOT_SETTINGS.includes(name));
  const product = productOf(profile.endpoints[0] ?? '');
  if (profile.user === null || product === 'consul') {
    if (!isBare) return flags;
    throw new UsageError('no setting was given', 'see raftdeck connections edit --help');
  }
  const variable = product === 'zookeeper' ? env.ZOOKEEPER_PASSWORD : env.ETCDCTL_PASSWORD;
  const isMissing = !profile.hasPassword && Boolean(variable) && !flags.unset?.includes('user');
  return isBare || isMissing ? { user: profile.user, ...flags } : flags;
}

async function settingsOf(
  client: ContractClient,
  before: AccessInput,
  flags: SaveFlags,
  shell: Shell,
  output: Output,
): Promise<AccessInput> {
  const pods = await findPods(client, flags);
  if (pods !== null) {
    const access = await applyFlags({ ...before, ...pods }, flags, shell, output);
    return withPodCredentials(client, access, pods.via, output);
  }
  const access = await applyFlags(before, flags, shell, output);
  if (access.endpoints.length > 0) return access;
  throw new UsageError('the connection has no address', 'add --endpoints HOST:PORT');
}

function changedFields(before: AccessInput, after: AccessInput): ProfileField[] {
  // JSON drops the properties that are undefined.
  const [one, other] = [before, after].map((access) => JSON.parse(JSON.stringify(access)));
  const fields = Object.keys({ ...one, ...other }) as ProfileField[];
  return fields.filter((field) => !isDeepStrictEqual(one[field], other[field]));
}

/** A second cluster with the name would make both ambiguous. This fails early, and the app checks again when it saves. */
async function requireFreeName(client: ContractClient, name: string): Promise<void> {
  const clusters = await client.call('clusters.list', {});
  if (!clusters.some((one) => one.name === name.trim() || one.id === name.trim())) return;
  const command = suggest(['connections', 'edit', name], dataDirFlag(client));
  const hint = `choose another name, or change it: ${command}`;
  throw failure('AlreadyExists', `there is already a cluster ${name}`, hint);
}

/** Resolves the names of --distinct-from, before anything is saved. Returns undefined without that flag. */
async function distinctIds(
  client: ContractClient,
  { endpoints }: AccessInput,
  { distinctFrom }: SaveFlags,
  ownId?: string,
): Promise<string[] | undefined> {
  if (distinctFrom === undefined) return undefined;
  const clusters = await client.call('clusters.list', {});
  const others = distinctFrom.map((wanted) => findCluster(clusters, wanted));
  if (endpoints.some(productOf) || others.some(({ product }) => product !== undefined)) {
    throw new UsageError('--distinct-from applies only to etcd clusters', 'omit the flag');
  }
  if (others.some(({ id }) => id === ownId)) {
    const hint = 'name the protected cluster that has the same ID';
    throw new UsageError('a connection cannot be distinct from itself', hint);
  }
  return others.map(({ id }) => id);
}

/** Throws unless an address works. The others cause warnings. */
async function requireWorking(
  client: ContractClient,
  access: Parameters<typeof testAccess>[1],
  output: Output,
): Promise<void> {
  const tests = await testAccess(client, access, output);
  const [first] = tests;
  if (first !== undefined && !tests.some(({ ok }) => ok)) {
    const hint = [first.hint?.replace(/\.$/, ''), 'to save it anyway, add --no-test'];
    const message = `nothing was saved, because ${first.endpoint} failed: ${first.error}`;
    throw failure('Unavailable', message, hint.filter(Boolean).join('; '));
  }
  for (const { endpoint, error } of tests)
    if (error) output.err(`Warning: ${endpoint}: ${error}\n`);
}

/** The ID is saved with the first response, even a denial. A tunnelled connection needs it to protect its cluster. */
async function learnClusterId(client: ContractClient, added: ClusterSummary): Promise<void> {
  if (added.product !== undefined || added.etcdClusterId !== undefined) return;
  await client.call('keys.count', { clusterId: added.id, key: Uint8Array.of(0) }).catch(() => {});
}

/** Sets up encryption if a secret needs it and a passphrase is available, and otherwise warns that it will be lost. */
async function prepareSecrets(
  client: ContractClient,
  { user, tls, via }: AccessInput,
  output: Output,
): Promise<void> {
  const hasPassword = user?.password !== undefined && readSecretFile(user.password) === null;
  const hasProxyPassword = via !== undefined && withoutPassword(via).password !== undefined;
  if (!hasPassword && !hasProxyPassword && !tls?.passphrase) return;
  const { keeping, isLocked } = await secretsState(client);
  if (keeping !== 'memory' && !isLocked) return;
  const { passphrase } = await passphraseFromFile(process.env);
  if (passphrase !== undefined && keeping !== 'keychain') {
    if (isLocked) await client.call('secrets.unlock', { passphrase });
    else await client.call('secrets.keep', { keeping: 'passphrase', passphrase });
    return;
  }
  const advice =
    keeping === 'keychain'
      ? 'Open the desktop app, which has the keychain, and run this command again'
      : 'To save it, set RAFTDECK_PASSPHRASE_FILE for this and later commands';
  output.err(`Warning: the password is not saved, because it cannot be encrypted. ${advice}.\n`);
}

async function secretsState(client: ContractClient): Promise<SecretsState> {
  const states: SecretsState[] = [];
  await client.follow('secrets.follow', {}, (state) => states.push(state) > 0);
  return states[0] as SecretsState;
}

async function unprotect(
  client: ContractClient,
  { id: clusterId, name, readOnly, guarded }: ClusterSummary,
  flags: SaveFlags,
): Promise<void> {
  const unguards = guarded && flags.requireConfirmation === false;
  if (unguards && flags.confirm !== name) {
    throw new UsageError(`${name} requires confirmation`, `add --confirm ${shellQuote(name)}`);
  }
  // A read-only cluster rejects the removal of its guard.
  if (readOnly && (unguards || flags.readOnly === false)) {
    await client.call('clusters.setReadOnly', { clusterId, readOnly: false });
  }
  if (!unguards) return;
  await client.call('clusters.unguard', { clusterId }).finally(async () => {
    if (readOnly && flags.readOnly !== false)
      await protect(client, { id: clusterId }, { readOnly });
  });
}

async function protect(
  client: ContractClient,
  { id: clusterId }: Pick<ClusterSummary, 'id'>,
  { readOnly, requireConfirmation }: Pick<SaveFlags, 'readOnly' | 'requireConfirmation'>,
): Promise<void> {
  if (requireConfirmation) await client.call('clusters.guard', { clusterId });
  if (readOnly) await client.call('clusters.setReadOnly', { clusterId, readOnly });
}

async function print(
  client: ContractClient,
  clusterId: string,
  flags: SaveFlags,
  output: Output,
): Promise<number> {
  output.out(formatConnections([await findSaved(client, clusterId)], flags.json === true));
  return EXIT_OK;
}
