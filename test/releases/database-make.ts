// Records what a release writes into PostgreSQL: node test/releases/database-make.ts <built checkout> <release name> [sharded]
// It writes database.sql (a dump) and database.json (etcdctl commands, each with the release's response) to
// test/releases/<name>/. src-main/node/database/releases.server.test.ts replays both on the current node.
// With "sharded", the tables are spread over postgres_fdw, and the files are named database-sharded.
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { runnerImport } from 'vite';

const [checkout, name, layout] = process.argv.slice(2);
if (checkout === undefined || name === undefined) {
  console.error(
    'usage: node test/releases/database-make.ts <built checkout of a release> <name> [sharded]',
  );
  process.exit(2);
}
const here = import.meta.dirname;
const load = async <Module>(file: string) =>
  (await runnerImport<Module>(resolve(here, file), { configFile: false })).module;
const { TestPostgres } =
  await load<typeof import('../support/postgres.ts')>('../support/postgres.ts');
const { TestCluster } = await load<typeof import('../support/cluster.ts')>('../support/cluster.ts');
const { spreadOverForeignTables } = await load<typeof import('../support/database-engines.ts')>(
  resolve(checkout, 'test/support/database-engines.ts'),
);
const { responseTo } =
  await load<typeof import('./database-responses.ts')>('database-responses.ts');

const isSharded = layout === 'sharded';
const stem = join(here, name, isSharded ? 'database-sharded' : 'database');

const ROOT = '--user root:secret';
const READER = '--user reader:pässword';
const LONG_TTL = 900_000_000;

const postgres = await TestPostgres.start();
const main = resolve(checkout, 'dist/main/node/main.js');
const flags = ['--bcrypt-cost', '4'];
const cluster = await TestCluster.prepare({ engine: 'database', postgres, main, flags });
const { endpoints } = cluster;

function run(command: string, input: string | Buffer = ''): string {
  const args = [`--endpoints=${endpoints}`, '-w', 'json', ...command.split(' ')];
  return execFileSync('etcdctl', args, { input, encoding: 'utf8' });
}

try {
  if (isSharded) await spreadOverForeignTables(postgres.url('cluster1'));
  await cluster.at(0).start(...(isSharded ? ['--shard-database'] : []));
  run('put /orders/1 tea');
  run('put /orders/1 more-tea');
  run('put /orders/2 coffee');
  run('put /gone/early x');
  run('del /gone/early');
  run('put /menü/茶 ☕');
  run('put /binary', Buffer.of(0, 92, 120, 39, 255, 1));
  const compacted = JSON.parse(run('put /compacted/here x')).header.revision;
  run(`compact --physical ${compacted}`);

  const grant = () =>
    BigInt(/"ID":(\d+)/.exec(run(`lease grant ${LONG_TTL}`))?.[1] ?? Number.NaN).toString(16);
  const [lease] = [grant(), grant()];
  run(`put --lease ${lease} /sessions/a leased`);
  run(`put --lease ${lease} /sessions/b leased`);
  run('put /orders/1 green-tea');
  run('del /orders/2');
  run('put /orders/2 back-again');
  run('txn', '\nput /orders/3 together\nput /orders/4 together\ndel /compacted/here\n\n\n');
  const newest = JSON.parse(run('del --prefix /orders/4')).header.revision;

  run('user add root:secret');
  run('user grant-role root root');
  run('user add reader:pässword');
  run('role add orders');
  run('role grant-permission --prefix orders read /orders/');
  run('user grant-role reader orders');
  run('auth enable');

  const revisions = Array.from({ length: newest - compacted + 2 }, (_, i) => compacted - 1 + i);
  const commands = [
    ...revisions.map((revision) => `${ROOT} get --prefix / --rev ${revision}`),
    `${ROOT} get --prefix / --limit 1`,
    `${ROOT} endpoint hashkv`,
    `${ROOT} lease list`,
    `${ROOT} lease timetolive --keys ${lease}`,
    `${ROOT} user list`,
    `${ROOT} user get reader`,
    `${ROOT} role get orders`,
    `${READER} get --prefix /orders/`,
    `${READER} get /binary`,
    `${READER} put /orders/1 denied`,
    '--user root:wrong get /orders/1',
    'get /orders/1',
  ];
  const lines = commands.map((command) =>
    JSON.stringify([command, responseTo(endpoints, command)]),
  );
  await cluster.at(0).process.kill('SIGTERM');
  writeFileSync(`${stem}.json`, `[\n${lines.join(',\n')}\n]\n`);
  // The foreign servers lead back to the same database, so the test fills in its own.
  const dump = postgres.dump().replace(/\b(port|dbname) '\w+'/g, "$1 '<$1>'");
  writeFileSync(`${stem}.sql`, dump);
} finally {
  await cluster.dispose();
  await postgres.dispose();
}
