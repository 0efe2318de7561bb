// Locates ZooKeeper (Debian) and Consul (conda-forge).
import { existsSync } from 'node:fs';
import { onPath } from './chromium.mjs';
import { condaProgram, ensureCondaProgram } from './conda.mjs';

/** The first jar names its dependencies in its manifest. The second writes the log to stderr. */
const JARS = ['/usr/share/java/zookeeper.jar', '/usr/share/java/slf4j-simple.jar'];

/** Returns ZooKeeper's class path, or undefined if it or Java is missing. */
export function zooKeeperClassPath() {
  return JARS.every(existsSync) && onPath('java') !== undefined ? JARS.join(':') : undefined;
}

/** Returns the path of Consul, or undefined. */
export function consulProgram() {
  return condaProgram('consul', 'consul');
}

/** Like `consulProgram`, but first installs a missing Consul if micromamba is available. */
export function ensureConsul() {
  return ensureCondaProgram('consul', 'consul', 'consul=1.7.3');
}
