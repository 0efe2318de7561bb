import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { findProgram } from '../../support/programs/find.ts';

const SCRIPT_TIMEOUT_MS = 60_000;

export const PYTHON: string | undefined = findProgram('python3-etcd3');
/** A Python with etcd3gw, which uses JSON over HTTP. */
const HTTP_PYTHON: string | undefined = findProgram('python3-etcd3gw');
/** A Python with python-etcd, which uses etcd's v2 API. */
export const V2_PYTHON: string | undefined = findProgram('python3-etcd');

/** Runs one section of the etcd3 script, which makes its own assertions, and returns its transcript. */
export function runSection(
  address: string,
  section: string,
  options: Record<string, string> = {},
): Promise<unknown> {
  return run(PYTHON, 'etcd3_client.py', address, section, JSON.stringify(options));
}

/** Runs the etcd3gw script and returns its transcript. */
export function runOverHttp(address: string): Promise<unknown> {
  return run(HTTP_PYTHON, 'etcd3gw_client.py', address);
}

/** Runs the python-etcd script and returns its transcript. */
export function runOverV2(address: string): Promise<unknown> {
  return run(V2_PYTHON, 'etcd_client.py', address);
}

async function run(
  python: string | undefined,
  script: string,
  address: string,
  ...rest: string[]
): Promise<unknown> {
  if (python === undefined) throw new Error(`no Python has the packages that ${script} needs`);
  const port = address.split(':')[1] as string;
  const args = [join(import.meta.dirname, script), port, ...rest];
  const { stdout } = await promisify(execFile)(python, args, { timeout: SCRIPT_TIMEOUT_MS });
  return JSON.parse(stdout);
}
