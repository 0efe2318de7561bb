// @module-tag full
/* Gives each connection string to psql and to a node's connections, and compares where and how they connect. */
import { spawnSync } from 'node:child_process';
import { chmodSync, mkdirSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { getCACertificates } from 'node:tls';
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { freePorts } from '#base/testing/free-ports.ts';
import { until } from '#base/testing/wait.ts';
import { makeCertificate } from '#certificates/certificate.ts';
import { hasPostgres, postgresProgram, TestPostgres } from '#test/support/postgres.ts';
import { removeDir, tempDir } from '#test/support/tools.ts';
import { Connections } from '../connections.ts';
import { unusable } from '../errors.ts';
import { getValue, nodeForTest, putKey } from '../testing/nodes.ts';

const PSQL = process.env.RAFTDECK_TEST_PSQL ?? (hasPostgres ? postgresProgram('psql') : 'psql');
const PASSWORD = "p@ss: w/rd'+#%é";
const REPORT =
  "SELECT concat_ws(' ', current_user, current_database(), CASE WHEN inet_server_port() IS NULL THEN 'socket' " +
  "WHEN ssl THEN 'tls' ELSE 'plain' END, nullif(current_setting('work_mem'), '4MB')) " +
  'FROM pg_stat_ssl WHERE pid = pg_backend_pid()';
const RULES = [
  'local all all trust',
  'host replication all 127.0.0.1/32 trust',
  'host all scram 127.0.0.1/32 scram-sha-256',
  'host all clear 127.0.0.1/32 password',
  'hostssl all cert 127.0.0.1/32 cert',
  'hostssl all tls 127.0.0.1/32 trust',
  'hostnossl all plain 127.0.0.1/32 trust',
  'host all test 127.0.0.1/32 trust',
];

interface Extras {
  env?: Record<string, string>;
  /** Files in the home folder. */
  home?: Record<string, string>;
  /** The first version of psql that agrees. */
  since?: number;
}

/** A string outcome is the report of the session, and a pattern is the node's error. {names} are replaced. */
type Case = readonly [text: string, outcome: string | RegExp, extras?: Extras];

const AT = 'postgres://test@127.0.0.1:{port}/postgres';
const TO = 'host=127.0.0.1 port={port} dbname=postgres';
const SCRAM = `${TO} user=scram password='{quoted}'`;
const [TLS, PLAIN] = ['test postgres tls', 'test postgres plain'];
const SERVICES =
  '# mine\n[other]\nport=1\n[keys]\nhost=127.0.0.1\n port={port}\nuser=test\ndbname=postgres\n';

const CASES: readonly Case[] = [
  [AT, TLS],
  [`${TO} user=test`, TLS],
  ["host = '127.0.0.1'  port= {port} user=test dbname='my \\'db'", "test my 'db tls"],
  ['postgresql://t%65st@127.0.0.1:{port}/my%20%27db', "test my 'db tls"],
  ['postgres://nobody@127.0.0.1:{closed}/none?port={port}&user=test&dbname=postgres&', TLS],
  ['postgres://scram:{encoded}@127.0.0.1:{port}/postgres', 'scram postgres tls'],
  [`${AT}?user=scram&password={encoded}`, 'scram postgres tls'],
  [`${AT}?options=-c%20work_mem%3D5MB`, `${TLS} 5MB`],
  [`${AT}?sslmod=verify-full`, /unknown connection parameter sslmod/],
  [`${TO} user=test sslmode=yes`, /sslmode must be one of/],
  [`${AT}?application_name=%zz`, /percent-encoding/],
  [`${TO} user='test`, /must have the form/],
  [`${TO} user=test connect_timeout=soon`, /connect_timeout must be an integer/],
  [`${TO} user=test gssencmode=require`, /gssencmode/],
  [
    `${TO} user=test keepalives_idle=30 keepalives_count=3 connect_timeout=60 gssencmode=disable`,
    TLS,
  ],

  ['postgres://test@/postgres?host={dir}&port={port}', 'test postgres socket'],
  ['postgres://test@{encodedDir}:{port}/postgres?sslmode=verify-full', 'test postgres socket'],

  ['postgres://test@127.0.0.1:{closed},127.0.0.1:{port}/postgres', TLS],
  [
    'postgres://test@127.0.0.1:{standby},127.0.0.1:{port}/postgres?target_session_attrs=read-write',
    TLS,
  ],
  [
    'host=127.0.0.1,{dir} port={standby},{port} user=test dbname=postgres target_session_attrs=primary',
    'test postgres socket',
  ],
  [
    'postgres://test@127.0.0.1:{closed},127.0.0.1:{standby}/postgres?target_session_attrs=primary',
    /ECONNREFUSED.*is a standby/,
  ],
  ['postgres://scram:wrong@127.0.0.1:{port},{encodedDir}:{port}/postgres', /correct the password/],
  ['host=127.0.0.1,127.0.0.1 port={port},{port},{port}', /3 values for 2 hosts/],
  [`${AT}?load_balance_hosts=random`, TLS, { since: 16 }],

  [`${AT}?sslmode=disable`, PLAIN],
  [`${AT}?sslmode=disable&sslrootcert={files}/missing`, PLAIN],
  [`${AT}?sslmode=allow`, PLAIN],
  [`${AT}?sslmode=allow&sslrootcert={ca}`, PLAIN],
  [`${AT}?sslmode=allow&user=tls`, 'tls postgres tls'],
  [`${AT}?sslmode=prefer&user=plain`, 'plain postgres plain'],
  [`${AT}?sslmode=disable&user=tls`, /use sslmode=require/],
  [`${AT}?sslmode=require`, TLS],
  [`${AT}?ssl=true&sslrootcert={ca}&user=plain`, /pg_hba/],
  [`${AT}?sslmode=require&port={standby}`, /does not support TLS/],
  [`${AT}?sslmode=require&sslrootcert={files}/other.crt`, /sslrootcert=FILE/],
  [`${AT}?sslmode=require`, /sslrootcert=FILE/, { home: { '.postgresql/root.crt': '{other}' } }],
  [`${AT}?sslmode=verify-ca`, /root.crt does not exist/],
  [`${AT}?sslmode=verify-full`, /sslrootcert=FILE/],
  [`${AT}?sslmode=verify-full`, TLS, { home: { '.postgresql/root.crt': '{root}' } }],
  [`${AT}?sslmode=verify-full&sslrootcert={ca}`, TLS],
  [`${AT}?sslmode=verify-ca&sslrootcert={ca}&host=db.invalid&hostaddr=127.0.0.1`, TLS],
  [
    `${AT}?sslmode=verify-full&sslrootcert={ca}&host=db.invalid&hostaddr=127.0.0.1`,
    /not valid for db.invalid/,
  ],
  [`${AT}?sslrootcert=system`, TLS, { env: { SSL_CERT_FILE: '{ca}' }, since: 16 }],
  [`${AT}?sslrootcert=system`, /sslrootcert=FILE/, { since: 16 }],
  [
    `${AT}?sslrootcert=system&sslmode=require`,
    /cannot be used with sslmode=require/,
    { since: 16 },
  ],
  [`${AT}?ssl_min_protocol_version=TLSv1.3&ssl_max_protocol_version=tlsv1.2`, /is above/],
  [`${TO} user=cert sslcert={files}/client.crt sslkey={files}/client.key`, 'cert postgres tls'],
  [
    `${TO} user=cert sslcert={files}/client.crt sslkey={files}/locked.key sslpassword=phrase`,
    'cert postgres tls',
  ],
  [
    `${TO} user=cert sslcert={files}/client.crt sslkey={files}/locked.key sslpassword=wrong`,
    /sslpassword/,
  ],
  [`${TO} user=cert`, /client certificate/],

  [`${SCRAM} channel_binding=require`, 'scram postgres tls'],
  [`${SCRAM} channel_binding=disable`, 'scram postgres tls'],
  [`${SCRAM} channel_binding=require sslmode=disable`, /channel binding/],
  [`${SCRAM} channel_binding=require user=clear`, /channel binding/],
  [`${AT}?channel_binding=require`, /channel binding/],
  [`${SCRAM} require_auth=scram-sha-256`, 'scram postgres tls', { since: 16 }],
  [`${SCRAM} user=clear require_auth=!password,!md5`, /method, password/, { since: 16 }],
  [`${SCRAM} user=clear require_auth=password`, 'clear postgres tls', { since: 16 }],
  [`${AT}?require_auth=scram-sha-256`, /method, none/, { since: 16 }],

  [
    'postgres://',
    'scram postgres tls',
    {
      env: {
        PGHOST: '127.0.0.1',
        PGPORT: '{port}',
        PGUSER: 'scram',
        PGDATABASE: 'postgres',
        PGPASSWORD: PASSWORD,
      },
    },
  ],
  [`${TO} user=test`, TLS, { env: { PGSSLMODE: 'require' } }],
  [AT, TLS, { env: { PGSSLMODE: 'verify-full', PGSSLROOTCERT: '{ca}' } }],
  [`${AT}?sslmode=disable`, PLAIN, { env: { PGSSLMODE: 'require', PGPORT: '{closed}' } }],
  [AT, /PGSSLMODE must be one of/, { env: { PGSSLMODE: 'on' } }],
  [AT, /channel binding/, { env: { PGCHANNELBINDING: 'require' } }],
  [`${TO} user=scram`, /requires a password/],
  [
    `${TO} user=scram`,
    'scram postgres tls',
    {
      home: {
        '.pgpass': '#*:*:*:*:no\n*:1:*:*:no\n127.0.0.1:{port}:*:scram:{escaped}\n*:*:*:*:no',
      },
    },
  ],
  [`${TO} user=scram passfile={files}/exposed`, /chmod 600/],
  ['service=keys', TLS, { home: { '.pg_service.conf': SERVICES }, env: { PGUSER: 'nobody' } }],
  [
    'user=tls',
    'tls postgres tls',
    { home: { '.pg_service.conf': SERVICES }, env: { PGSERVICE: 'keys' } },
  ],
  ['service=none', /service none is not defined/, { home: { '.pg_service.conf': SERVICES } }],
];

const [UNTRUSTED, NO_TLS] = [/self-signed certificate/, /does not support TLS/];
const MISSING = /missing, which does not exist/;
const OTHER_CA = 'sslrootcert={files}/other.crt';

/** A node is stricter than psql about TLS. The standby has no TLS, and the user `plain` may not use it. */
const STRICTER_CASES: readonly Case[] = [
  [`${AT}?${OTHER_CA}`, UNTRUSTED],
  [`${AT}?${OTHER_CA}&sslmode=prefer`, UNTRUSTED],
  [`${AT}?${OTHER_CA}`, UNTRUSTED, { env: { PGSSLMODE: 'disable' } }],
  [`${TO} user=test ${OTHER_CA}`, UNTRUSTED],
  ['service=keys', UNTRUSTED, { home: { '.pg_service.conf': SERVICES + OTHER_CA } }],
  [AT, UNTRUSTED, { env: { PGSSLROOTCERT: '{files}/other.crt' } }],
  [AT, TLS, { home: { '.postgresql/root.crt': '{other}' } }],
  [`${AT}?ssl=true`, UNTRUSTED],
  [`${AT}?ssl=true`, UNTRUSTED, { env: { PGSSLMODE: 'verify-full' } }],
  [`${AT}?sslmode=verify-full&ssl=true`, UNTRUSTED],
  [AT, UNTRUSTED, { env: { PGSSLMODE: 'require' } }],
  [AT, UNTRUSTED, { env: { PGSSLMODE: 'prefer' } }],
  [`${AT}?sslcert={files}/client.crt&sslkey={files}/client.key`, UNTRUSTED],
  [`${AT}?sslrootcert={ca}&host=db.invalid&hostaddr=127.0.0.1`, /not valid for db.invalid/],

  [`${AT}?sslrootcert={ca}&port={standby}`, NO_TLS],
  [`${AT}?sslmode=prefer&sslsni=0&port={standby}`, NO_TLS],
  [`${TO} user=test ssl_min_protocol_version=TLSv1.3 port={standby}`, NO_TLS],
  [`${AT}?sslmode=prefer&sslrootcert={ca}&user=plain`, /pg_hba/],

  [`${AT}?sslmode=require&sslrootcert={files}/missing`, MISSING],
  [`${AT}?sslmode=require&sslcert={files}/missing`, MISSING],
  [`${AT}?sslmode=require&sslkey={files}/missing`, MISSING],
  [`${AT}?sslrootcert={ca}&sslcrl={files}/missing`, MISSING],
  [`${AT}?sslrootcert={ca}&sslcrldir={files}/missing`, MISSING],
  [AT, MISSING, { env: { PGSSLROOTCERT: '{files}/missing' } }],
  [`${AT}?sslmode=require&sslrootcert={home}/a+b`, UNTRUSTED, { home: { 'a b': '{other}' } }],
  [`${AT}?sslrootcert={home}/a+b`, TLS, { home: { 'a b': '{root}' } }],
  [`${AT}?sslrootcert={home}/a+b`, TLS, { home: { 'a+b': '{root}', 'a b': '{other}' } }],
];

describe.skipIf(!hasPostgres)('a connection string', () => {
  let primary: TestPostgres;
  let standby: TestPostgres;
  let files = '';
  let names: Record<string, string | number> = {};
  let version = 0;
  const fill = (text: string) => text.replace(/\{(\w+)\}/g, (_, name) => String(names[name]));

  function write(path: string, text: string | Buffer): void {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text, { mode: 0o600 });
  }

  beforeAll(async () => {
    // Node reads the system's CAs only once, and would keep the SSL_CERT_FILE of a case.
    getCACertificates('system');
    files = tempDir();
    version = Number(/\d+/.exec(spawnSync(PSQL, ['--version']).stdout.toString())?.[0]);
    primary = await TestPostgres.start();
    const sql = (text: string) => primary.sql(text, 'postgres');
    const roles = ['scram', 'clear', 'cert', 'tls', 'plain'];
    sql(roles.map((name) => `CREATE ROLE ${name} LOGIN PASSWORD $$${PASSWORD}$$`).join(';'));
    sql(`CREATE DATABASE "my 'db"`);
    const [data = ''] = sql('SHOW data_directory');
    writeFileSync(join(data, 'pg_hba.conf'), RULES.join('\n'));
    standby = await primary.startStandby();

    const issuer = makeCertificate({ commonName: 'clients', days: 2, isAuthority: true });
    const client = makeCertificate({ commonName: 'cert', days: 2, issuer });
    const locked = {
      type: 'pkcs8',
      format: 'pem',
      cipher: 'aes-128-cbc',
      passphrase: 'phrase',
    } as const;
    write(join(files, 'other.crt'), issuer.certPem);
    write(join(files, 'client.crt'), client.certPem);
    write(join(files, 'client.key'), client.keyPem);
    write(join(files, 'locked.key'), client.key.export(locked));
    const escaped = PASSWORD.replace(':', '\\:');
    write(join(files, 'exposed'), `*:*:*:*:${escaped}`);
    chmodSync(join(files, 'exposed'), 0o644);
    writeFileSync(join(data, 'clients.crt'), issuer.certPem);
    sql("ALTER SYSTEM SET ssl_ca_file = 'clients.crt'");
    const ca = primary.useTls();
    await until('TLS', () => sql('SHOW ssl').find((value) => value === 'on'));

    const [closed = 0] = await freePorts(1);
    const dir = dirname(data);
    names = {
      port: primary.port,
      standby: standby.port,
      closed,
      files,
      ca,
      escaped,
      dir,
      encodedDir: encodeURIComponent(dir),
      encoded: encodeURIComponent(PASSWORD),
      quoted: PASSWORD.replace("'", "\\'"),
      root: readFileSync(ca, 'utf8'),
      other: issuer.certPem,
    };
  });

  afterAll(async () => {
    await Promise.all([primary?.dispose(), standby?.dispose()]);
    removeDir(files);
  });

  async function report(text: string): Promise<string> {
    let connections: Connections | undefined;
    try {
      connections = new Connections(text, 'test', 1, () => {});
      return String(await connections.run({ text: REPORT }));
    } catch (error) {
      return String(unusable(error));
    } finally {
      await connections?.close();
    }
  }

  /** Sets up the case's environment for the rest of the test, and checks the node's outcome. */
  async function expectOutcome([text, outcome, { env = {}, home = {} } = {}]: Case): Promise<void> {
    const HOME = mkdtempSync(join(files, 'home'));
    names.home = HOME;
    for (const [name, content] of Object.entries(home)) write(join(HOME, name), fill(content));
    onTestFinished(() => void vi.unstubAllEnvs());
    for (const [name, value] of Object.entries({ ...env, HOME })) vi.stubEnv(name, fill(value));
    const expected = typeof outcome === 'string' ? outcome : expect.stringMatching(outcome);
    expect(await report(fill(text))).toEqual(expected);
  }

  const titleOf = ([text, , { env = {}, home = {} } = {}]: Case) =>
    [text, ...Object.entries(env).map((entry) => entry.join('=')), ...Object.keys(home)].join(' ');

  for (const one of STRICTER_CASES)
    test(`is not downgraded: ${titleOf(one)}`, () => expectOutcome(one));

  for (const one of CASES) {
    const [text, outcome, { since = 0 } = {}] = one;
    test(`is interpreted as in psql: ${titleOf(one)}`, async ({ skip }) => {
      await expectOutcome(one);
      skip(version < since, `the comparison needs psql ${since}`);
      const psql = spawnSync(PSQL, ['-XAtw', '-d', fill(text), '-c', REPORT], { encoding: 'utf8' });
      expect([psql.status, psql.stdout.trim()], psql.stderr).toEqual(
        typeof outcome === 'string' ? [0, outcome] : [2, ''],
      );
    });
  }

  test.each([
    '?options=-c+work_mem%3D5MB&uselibpqcompat=true',
    '?options=-cwork_mem=5MB&sslmode=no-verify',
    '?options=-cwork_mem=5MB&ssl=1&sslrootcert={ca}&statement_timeout=1',
  ])('that only released versions accepted still works: %s', async (query) => {
    expect(await report(fill(AT + query))).toBe(`${TLS} 5MB`);
  });

  test.each(['target_session_attrs=standby', 'requirepeer=postgres', 'replication=database'])(
    'that a node cannot honour is rejected by name: %s',
    async (entry) => {
      expect(await report(fill(`${AT}?${entry}`))).toContain(`parameter ${entry.split('=')[0]}`);
    },
  );

  // This ends the primary, so it comes last.
  test('with several hosts follows a failover, here to a server without TLS', async () => {
    const hosts = '127.0.0.1:{port},127.0.0.1:{standby}';
    const node = await nodeForTest(
      'a',
      fill(`postgres://test@${hosts}/postgres?target_session_attrs=read-write`),
    );
    await putKey(node, 'k', 'before');
    await expect.poll(() => standby.sql('SELECT revision FROM head', 'postgres')).toEqual(['2']);
    await primary.kill();
    standby.sql('SELECT pg_promote()', 'postgres');
    expect(await getValue(node, 'k')).toBe('before');
    expect(await putKey(node, 'k', 'after')).toBe(3);
  });
});
