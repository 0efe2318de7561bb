// The worker thread that hashes and verifies passwords, one at a time.
import { parentPort } from 'node:worker_threads';
import { bcrypt, bcryptVerify } from 'hash-wasm';

export type BcryptTask =
  | { password: Uint8Array; hash: string }
  | { password: Uint8Array; salt: Uint8Array; costFactor: number };

export type BcryptReply = { result: string | boolean } | { error: string };

async function run(task: BcryptTask): Promise<BcryptReply> {
  try {
    if ('hash' in task) return { result: await bcryptVerify(task) };
    return { result: await bcrypt({ ...task, outputType: 'encoded' }) };
  } catch (error) {
    return { error: error instanceof Error ? error.message : String(error) };
  }
}

parentPort?.on('message', async (task: BcryptTask) => parentPort?.postMessage(await run(task)));
