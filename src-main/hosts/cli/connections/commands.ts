/** Implements the `raftdeck connections` commands that change no settings. */

import { resolve } from 'node:path';
import { shownName } from '#common/escapes.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import type { ContractClient } from '../../control/client.ts';
import { type DataFolderOptions, withDataFolder, withSharedFolder } from '../data-folder.ts';
import { withNewFile } from '../new-file.ts';
import { EXIT_FAILURE, EXIT_OK, jsonLine, type Output } from '../output/output.ts';
import { table } from '../output/table.ts';
import { canPrompt, requireConsent } from '../prompt.ts';
import { removedData } from '../removed-data.ts';
import { dataDirFlag, suggest } from '../suggested-command.ts';
import type { CredentialFlags } from '../target/credentials.ts';
import { destinationOf, inheritedPassword, noSavedPassword } from '../target/login.ts';
import { withPasswordPrompt } from '../target/password-prompt.ts';
import { unknownPassword } from '../target/saved-access.ts';
import { accessOf, findSaved, formatConnections, testAccess, withProfile } from './saved.ts';
import { readTextFile } from './text-file.ts';

export interface CommonFlags extends DataFolderOptions {
  json?: true;
}

export async function list(flags: CommonFlags, output: Output): Promise<number> {
  const all = await withSharedFolder(flags, async (client) => {
    const clusters = await client.call('clusters.list', {});
    const remote = clusters.filter(({ kind }) => kind === 'remote');
    return Promise.all(remote.map((cluster) => withProfile(client, cluster, clusters)));
  });
  if (all.length > 0) output.out(formatConnections(all, flags.json === true));
  else output.err('No connections. To save one: raftdeck connections add NAME --endpoints LIST\n');
  return EXIT_OK;
}

export async function test(name: string, flags: CommonFlags, output: Output): Promise<number> {
  const tests = await withPasswordPrompt({}, output, (typed: CredentialFlags) =>
    withSharedFolder(flags, async (client) => {
      const saved = await findSaved(client, name);
      const { id: clusterId, etcdClusterId } = saved.cluster;
      const access = { ...accessOf(saved.profile), clusterId, etcdClusterId };
      if (access.user !== undefined && !saved.profile.hasPassword) {
        access.user.password =
          typed.password ?? (await missingPassword(client, saved.cluster, access.user.name));
      }
      return testAccess(client, access, output);
    }),
  );
  const rows = tests.map(({ endpoint, ok, version, latencyMs, error }) => [
    endpoint,
    ok ? 'ok' : 'failed',
    version ?? '-',
    latencyMs === null ? '-' : `${Math.round(latencyMs)} ms`,
    error ?? '',
  ]);
  const head = ['ENDPOINT', 'RESULT', 'VERSION', 'TIME', ''];
  output.out(flags.json ? tests.map(jsonLine).join('') : table([head, ...rows]));
  for (const hint of new Set(tests.map((one) => one.hint))) if (hint) output.err(`hint: ${hint}\n`);
  return tests.every(({ ok }) => ok) ? EXIT_OK : EXIT_FAILURE;
}

/** Returns the password that a connection lacks from the variable. Throws NoPasswordError on a terminal, else Unauthenticated. */
async function missingPassword(
  client: ContractClient,
  cluster: ClusterSummary,
  user: string,
): Promise<string> {
  const clusters = await client.call('clusters.list', {});
  const password = await inheritedPassword({ ...destinationOf(cluster), clusters });
  if (password !== undefined) return password;
  throw canPrompt() ? noSavedPassword(user, cluster.name) : unknownPassword(cluster);
}

export interface RemoveFlags extends CommonFlags {
  yes?: true;
}

export async function remove(wanted: string, flags: RemoveFlags, output: Output): Promise<number> {
  // The folder is not locked while the prompt waits.
  const { id, name, undoOperations, text } = await withSharedFolder(flags, async (client) => {
    const { id, name } = (await findSaved(client, wanted)).cluster;
    return { id, name, ...(await removedData(client, id)) };
  });
  const plan = `Removing the connection also deletes ${text}.\n`;
  await requireConsent(
    { plan, question: `This removes ${shownName(name)} and its secrets.` },
    flags,
    output,
  );
  await withDataFolder(flags, (client) =>
    client.call('clusters.remove', { clusterId: id, deleteData: false }),
  );
  const result = { removed: id, undoOperations };
  output.out(flags.json ? jsonLine(result) : `Removed the connection ${name}\n`);
  if (!flags.json) output.err(`Also deleted: ${text}.\n`);
  return EXIT_OK;
}

export interface ExportFlags extends CommonFlags {
  output?: string;
}

export async function exportAll(flags: ExportFlags, output: Output): Promise<number> {
  const { text, count } = await withSharedFolder(flags, (client) =>
    client.call('profiles.export', {}),
  );
  if (flags.output === undefined || flags.output === '-') {
    await output.write(text);
    return EXIT_OK;
  }
  const file = resolve(flags.output);
  await withNewFile(file, (handle) => handle.writeFile(text));
  output.out(flags.json ? jsonLine({ file, count }) : `Connections written to ${file}: ${count}\n`);
  return EXIT_OK;
}

export async function importAll(file = '-', flags: CommonFlags, output: Output): Promise<number> {
  const text = await readTextFile(file);
  const result = await withDataFolder(flags, (client) => client.call('profiles.import', { text }));
  output.out(
    flags.json ? jsonLine(result) : result.names.map((name) => `Added ${name}\n`).join(''),
  );
  for (const name of result.incomplete) {
    const command = suggest(['connections', 'edit', name], dataDirFlag(flags));
    output.err(`Warning: ${name} needs its password or certificates again. Use ${command}.\n`);
  }
  for (const name of result.lostDistinctFrom ?? []) {
    output.err(
      `Warning: ${name} was distinct from a cluster that is missing or ambiguous here. Set --distinct-from again.\n`,
    );
  }
  return EXIT_OK;
}
