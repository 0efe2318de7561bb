import { spawn, spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import type { Socket } from 'node:net';
import { dirname, join } from 'node:path';
import { freePorts } from '#base/testing/free-ports.ts';
import { until } from '#base/testing/wait.ts';
import { makeCertificate } from '#certificates/certificate.ts';
import { TestServer } from '#remote/testing/server.ts';
import { has } from './programs/find.ts';
import { giveToServerUser, SERVER_USER, serverProgram } from './programs/unprivileged.ts';
import { removeDir, tempDir } from './tools.ts';

/** The only user that needs a password. */
const GUARDED = 'guarded';

export const hasPostgres: boolean = has('postgres');

let programFolder: string | undefined;

/** Returns the path of a program that comes with PostgreSQL, such as psql. */
export function postgresProgram(name: string): string {
  programFolder ??= dirname(serverProgram('postgres'));
  return join(programFolder, name);
}

/** Returns the server shared by a worker's test files. It stops when the worker exits, even on a crash. */
export function sharedPostgres(): Promise<TestPostgres> {
  const worker = globalThis as { raftdeckPostgres?: Promise<TestPostgres> };
  worker.raftdeckPostgres ??= TestPostgres.start().then((postgres) => {
    postgres.endWithThisProcess();
    return postgres;
  });
  return worker.raftdeckPostgres;
}

/** Runs each text in its own transaction, and returns the rows with columns separated by "|". */
export function psql(url: string, ...texts: string[]): string[] {
  const args = [
    '-d',
    url,
    '-XAtq',
    '-v',
    'ON_ERROR_STOP=1',
    ...texts.flatMap((text) => ['-c', text]),
  ];
  const { status, stdout, stderr, error } = spawnSync(postgresProgram('psql'), args, {
    encoding: 'utf8',
  });
  if (status !== 0) throw new Error(`psql: ${error?.message ?? stderr}`);
  return stdout.split('\n').filter((line) => line !== '');
}

/** A real PostgreSQL server with its own folder and port. Each `database()` call creates an empty database. */
export class TestPostgres {
  readonly port: number;
  readonly #dir: string;
  readonly #settings: readonly string[];
  #server: TestServer | undefined;
  #databases = 0;

  private constructor(dir: string, port: number, settings: readonly string[]) {
    this.#dir = dir;
    this.port = port;
    this.#settings = settings.flatMap((setting) => ['-c', setting]);
  }

  get pid(): number | undefined {
    return this.#server?.pid;
  }

  /** Each setting has the form "name=value". */
  static async start(settings: readonly string[] = []): Promise<TestPostgres> {
    const postgres = await TestPostgres.#create(settings);
    const data = join(postgres.#dir, 'data');
    postgres.#run('initdb', ['-D', data, '-U', 'test', '-A', 'trust', '--no-sync']);
    const rules = join(data, 'pg_hba.conf');
    const others = readFileSync(rules, 'utf8');
    writeFileSync(rules, `host all ${GUARDED} 127.0.0.1/32 scram-sha-256\n${others}`);
    await postgres.start();
    return postgres;
  }

  static async #create(settings: readonly string[]): Promise<TestPostgres> {
    const dir = tempDir();
    giveToServerUser(dir);
    const [port = 0] = await freePorts(1);
    return new TestPostgres(dir, port, settings);
  }

  /** Starts an asynchronous hot standby of this server. */
  async startStandby(): Promise<TestPostgres> {
    const standby = await TestPostgres.#create([]);
    standby.#databases = this.#databases;
    const flags = ['--write-recovery-conf', '--checkpoint=fast', '--no-sync'];
    const data = join(standby.#dir, 'data');
    standby.#run('pg_basebackup', ['-d', this.url('postgres'), '-D', data, ...flags]);
    await standby.start();
    const streaming = "SELECT 1 FROM pg_stat_replication WHERE state = 'streaming'";
    await until('replication', () => this.sql(streaming, 'postgres')[0]);
    return standby;
  }

  async start(): Promise<void> {
    const flags = ['-D', join(this.#dir, 'data'), '-p', String(this.port), '-k', this.#dir];
    flags.push('-h', '127.0.0.1', ...this.#settings);
    const program = postgresProgram('postgres');
    this.#server = new TestServer([program], flags, SERVER_USER);
    await until('PostgreSQL', () => this.#isReady() || undefined);
  }

  /** Creates a database for one cluster and returns its URL. */
  database(): string {
    const name = `cluster${++this.#databases}`;
    this.sql(`CREATE DATABASE ${name}`, 'postgres');
    return this.url(name);
  }

  /** Like `database`, but for a user that needs this password. */
  guardedDatabase(password: string): string {
    const url = this.database();
    const name = `cluster${this.#databases}`;
    const has = this.sql(`SELECT 1 FROM pg_roles WHERE rolname = '${GUARDED}'`).length > 0;
    this.sql(`${has ? 'ALTER' : 'CREATE'} ROLE ${GUARDED} LOGIN PASSWORD '${password}'`);
    this.sql(`ALTER DATABASE ${name} OWNER TO ${GUARDED}`);
    return url.replace('test@', `${GUARDED}:${encodeURIComponent(password)}@`);
  }

  /** Enables TLS alongside plain connections. Returns the path of the certificate to trust. */
  useTls(): string {
    const { certPem, keyPem } = makeCertificate({ hosts: ['127.0.0.1'], days: 2 });
    const file = (name: string) => join(this.#dir, 'data', name);
    writeFileSync(file('server.crt'), certPem);
    writeFileSync(file('server.key'), keyPem, { mode: 0o600 });
    giveToServerUser(file('server.key'));
    this.sql('ALTER SYSTEM SET ssl = on', 'postgres');
    this.sql('SELECT pg_reload_conf()', 'postgres');
    return file('server.crt');
  }

  url(name: string): string {
    return `postgres://test@127.0.0.1:${this.port}/${name}`;
  }

  /** Runs a statement and returns its rows, with columns separated by "|". */
  sql(text: string, database = `cluster${this.#databases}`): string[] {
    return psql(this.url(database), text);
  }

  /** Returns the newest database as plain statements, which `sql` can load into an empty one. */
  dump(): string {
    const args = ['-d', this.url(`cluster${this.#databases}`), '--inserts', '--no-owner'];
    return this.#run('pg_dump', args).replace(/^(?:--.*|\\.*)?\n/gm, '');
  }

  /** Stops the server immediately, as in a crash. */
  async kill(): Promise<void> {
    await this.#server?.kill('SIGQUIT');
  }

  /**
   * Stops the server when this process exits. Vitest kills its workers, so exit handlers never run; a separate process
   * waits for a pipe to close instead.
   */
  endWithThisProcess(): void {
    const script = 'cat; kill -QUIT "$1"; rm -rf "$2"';
    const args = ['-c', script, 'sh', String(this.#server?.pid), this.#dir];
    const watcher = spawn('sh', args, { stdio: ['pipe', 'ignore', 'ignore'], detached: true });
    watcher.unref();
    (watcher.stdin as Socket).unref();
  }

  async dispose(): Promise<void> {
    await this.kill();
    removeDir(this.#dir);
  }

  #isReady(): boolean {
    const args = ['-h', '127.0.0.1', '-p', String(this.port)];
    return spawnSync(postgresProgram('pg_isready'), args).status === 0;
  }

  #run(program: string, args: string[]): string {
    const path = postgresProgram(program);
    const { status, stdout, stderr, error } = spawnSync(path, args, {
      ...SERVER_USER,
      encoding: 'utf8',
      cwd: this.#dir,
    });
    if (status !== 0) throw new Error(`${program}: ${error?.message ?? stderr}`);
    return stdout;
  }
}
