// Provides the Go and Java programs of test/app/breakpoints and test/app/reset in the cache. Run as a command, it
// builds them.
import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { mkdir, mkdtemp, rename, rm, writeFile } from 'node:fs/promises';
import { delimiter, join } from 'node:path';
import { promisify } from 'node:util';
import { builtGoProgram, ensureGoProgram } from './etcd-versions.ts';
import { has, type ProgramName, programPath } from './programs/find.ts';
import { inCache } from './programs/paths.ts';

const GO_CLIENT_VERSION = '3.7.4';
const JETCD_VERSION = '0.8.5';
const BUILD_TIMEOUT_MS = 600_000;

const POM = `<project>
  <modelVersion>4.0.0</modelVersion>
  <groupId>test</groupId>
  <artifactId>holder</artifactId>
  <version>1</version>
  <dependencies>
    <dependency>
      <groupId>io.etcd</groupId>
      <artifactId>jetcd-core</artifactId>
      <version>${JETCD_VERSION}</version>
    </dependency>
  </dependencies>
</project>
`;
const COPY_JARS = 'org.apache.maven.plugins:maven-dependency-plugin:3.6.1:copy-dependencies';

const sourceFile = (name: string) => join(import.meta.dirname, '../app/breakpoints', name);
const sourceOf = (name: string) => readFileSync(sourceFile(name), 'utf8');
/** The name of a build has this, so that a changed source is built again. */
const hashOf = (name: string) =>
  createHash('sha256').update(sourceOf(name)).digest('hex').slice(0, 8);

const GO_HOLDER = {
  version: GO_CLIENT_VERSION,
  name: `holder-${hashOf('holder.go')}`,
  source: sourceOf('holder.go'),
  dependency: 'client/v3/concurrency',
};
const GO_INFORMER = {
  ...GO_HOLDER,
  name: `informer-${hashOf('../reset/informer.go')}`,
  source: sourceOf('../reset/informer.go'),
};
const JAVA_FOLDER = inCache('jetcd', `${JETCD_VERSION}-${hashOf('Holder.java')}`);

/** Returns the command of the Go program, or undefined if it has not been built. */
export function goHolder(): string[] | undefined {
  const path = builtGoProgram(GO_HOLDER);
  return path === undefined ? undefined : [path];
}

/** Returns the path of the Go program that lists and watches, or undefined if it has not been built. */
export function goInformer(): string | undefined {
  return builtGoProgram(GO_INFORMER);
}

/** Returns the command of the Java program, or undefined if it has not been built. */
export function javaHolder(): string[] | undefined {
  if (!existsSync(JAVA_FOLDER) || !has('java')) return undefined;
  const classPath = [JAVA_FOLDER, join(JAVA_FOLDER, 'jars', '*')].join(delimiter);
  // These options halve the CPU time of a start.
  const quickStart = ['-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC', '-XX:-UsePerfData'];
  return [programPath('java'), ...quickStart, '-cp', classPath, 'Holder'];
}

/** Builds in a temporary folder and renames it, so that no reader sees a partial build. */
async function buildJavaHolder(): Promise<void> {
  await mkdir(inCache('jetcd'), { recursive: true });
  const dir = await mkdtemp(inCache('jetcd', '.build-'));
  const run = (name: ProgramName, ...args: string[]) =>
    promisify(execFile)(programPath(name), args, { cwd: dir, timeout: BUILD_TIMEOUT_MS });
  try {
    await writeFile(join(dir, 'pom.xml'), POM);
    const repository = `-Dmaven.repo.local=${inCache('maven')}`;
    await run('mvn', '--batch-mode', '--quiet', repository, COPY_JARS, '-DoutputDirectory=jars');
    await run('javac', '--release', '11', '-cp', 'jars/*', '-d', '.', sourceFile('Holder.java'));
    await rename(dir, JAVA_FOLDER);
  } finally {
    await rm(dir, { recursive: true, force: true });
  }
}

async function main(): Promise<void> {
  for (const program of [GO_HOLDER, GO_INFORMER]) await ensureGoProgram(program);
  if (!existsSync(JAVA_FOLDER) && has('mvn', 'javac')) await buildJavaHolder();
  const missing = (needs: string) => `LEFT OUT, so its tests are skipped; it needs ${needs}`;
  console.log(`Go client ${GO_CLIENT_VERSION}: ${goHolder() ?? missing('Go')}`);
  console.log(`jetcd ${JETCD_VERSION}: ${javaHolder() ? JAVA_FOLDER : missing('Maven and a JDK')}`);
}

if (process.argv[1] === import.meta.filename) {
  main().catch((error) => {
    console.error(error.message, error.stdout ?? '');
    process.exit(1);
  });
}
