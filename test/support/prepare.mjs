// Installs the programs that the tests drive. --chromium is required. --etcd and --shells are optional: without them,
// the comparisons with etcd and the runs of copied commands are skipped with a notice. So are the Kubernetes tests
// without --kubernetes, which needs micromamba, and the tests of ZooKeeper and Consul without --stores.
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { ensureChromium, HEADLESS, onPath } from './chromium.mjs';
import { ensureCondaProgram } from './conda.mjs';
import { installPackages } from './debian.mjs';
import { ensurePostgres } from './postgres-programs.mjs';
import { ensureShells } from './shells.mjs';
import { ensureConsul, zooKeeperClassPath } from './store-programs.mjs';

/** Python clients. They are installed for the system Python, which may not be the first on PATH. */
const PYTHON_CLIENTS = ['etcd3', 'etcd3gw', 'etcd'];
const hasPythonClient = (name) =>
  ['python3', '/usr/bin/python3'].some(
    (python) => spawnSync(python, ['-c', `import ${name}`]).status === 0,
  );

const SSHD = '/usr/sbin/sshd';
const PGBOUNCER = '/usr/sbin/pgbouncer';
const PROGRAMS = {
  etcd: 'etcd-server',
  etcdctl: 'etcd-client',
  nghttp: 'nghttp2-client',
  h2load: 'nghttp2-client',
};

/** Returns the Debian packages that are requested but not installed. */
function missingPackages({ chromium, etcd, shells, stores }) {
  const isMissing = (program) => onPath(program) === undefined;
  const missing = [];
  if (shells && isMissing('zsh')) missing.push('zsh');
  if (chromium && !process.env.CHROMIUM_PATH && isMissing(HEADLESS)) missing.push(HEADLESS);
  // Not zookeeperd, which would start a server on the default port.
  if (stores && zooKeeperClassPath() === undefined) missing.push('zookeeper');
  if (!etcd) return missing;
  const programs = Object.keys(PROGRAMS).filter(isMissing);
  const clients = PYTHON_CLIENTS.filter((name) => !hasPythonClient(name));
  missing.push(
    ...programs.map((name) => PROGRAMS[name]),
    ...clients.map((one) => `python3-${one}`),
  );
  if (!existsSync(SSHD)) missing.push('openssh-server');
  if (!existsSync(PGBOUNCER)) missing.push('pgbouncer');
  return [...new Set(missing)];
}

export async function prepare({ chromium, etcd, shells, kubernetes, stores }) {
  await installPackages(missingPackages({ chromium, etcd, shells, stores }));
  if (shells) ensureShells();
  if (chromium) console.log(`chromium: ${await ensureChromium()}`);
  if (kubernetes) {
    const found = ensureCondaProgram('kubernetes', 'kube-apiserver', 'kubernetes-server');
    console.log(`kube-apiserver: ${found ?? 'NOT FOUND, the tests of Kubernetes are left out'}`);
    const kubectl = ensureCondaProgram('kubectl', 'kubectl', 'kubernetes-client');
    console.log(
      `kubectl: ${kubectl ?? 'NOT FOUND, the tests use the one on PATH or are left out'}`,
    );
  }
  if (stores) {
    console.log(`zookeeper: ${zooKeeperClassPath() ?? 'NOT FOUND, its tests are left out'}`);
    console.log(`consul: ${ensureConsul() ?? 'NOT FOUND, its tests are left out'}`);
  }
  if (!etcd) return;
  console.log(
    `postgres: ${ensurePostgres() ?? 'NOT FOUND, the tests of nodes on it are left out'}`,
  );
  if (!existsSync(SSHD)) console.log(`${SSHD}: NOT FOUND, the tests of SSH are left out`);
  if (!existsSync(PGBOUNCER)) console.log(`${PGBOUNCER}: NOT FOUND, its tests are left out`);
  for (const name of Object.keys(PROGRAMS)) {
    console.log(`${name}: ${onPath(name) ?? 'NOT FOUND, the tests that drive it are left out'}`);
  }
  for (const name of PYTHON_CLIENTS) {
    const found = hasPythonClient(name) ? 'found' : 'NOT FOUND, its test is left out';
    console.log(`python3-${name}: ${found}`);
  }
}

if (process.argv[1] === import.meta.filename) {
  prepare({
    chromium: process.argv.includes('--chromium'),
    etcd: process.argv.includes('--etcd'),
    shells: process.argv.includes('--shells'),
    kubernetes: process.argv.includes('--kubernetes'),
    stores: process.argv.includes('--stores'),
  }).catch((error) => {
    console.error(error.message);
    process.exit(1);
  });
}
