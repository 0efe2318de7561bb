/** The single-instance lock, one per data folder. A second instance notifies the first. */
import {
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  watch,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';

export interface Instance {
  argv: string[];
  workingDirectory: string;
  additionalData: unknown;
}

const ENDING = '.instance';

function isAlive(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch {
    return false;
  }
}

/** Returns true if this process is the first instance. Otherwise notifies the first instance. */
export function takeLock(folder: string, instance: Instance): boolean {
  mkdirSync(folder, { recursive: true });
  const lock = join(folder, 'lock');
  try {
    writeFileSync(lock, String(process.pid), { flag: 'wx' });
  } catch {
    if (isAlive(Number(readFileSync(lock, 'utf8')))) {
      const file = join(folder, String(process.pid));
      writeFileSync(file, JSON.stringify(instance));
      renameSync(file, `${file}${ENDING}`);
      return false;
    }
    writeFileSync(lock, String(process.pid));
  }
  process.once('exit', () => rmSync(lock, { force: true }));
  return true;
}

export function followInstances(folder: string, onInstance: (instance: Instance) => void): void {
  const read = () => {
    for (const name of readdirSync(folder).filter((name) => name.endsWith(ENDING))) {
      const file = join(folder, name);
      const instance = JSON.parse(readFileSync(file, 'utf8')) as Instance;
      rmSync(file);
      onInstance(instance);
    }
  };
  watch(folder, { persistent: false }, read);
  read();
}
