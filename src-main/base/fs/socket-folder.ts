import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/** A socket's path is limited to about 100 bytes, and ssh and gRPC interpret spaces and % in it. */
const USABLE = /^[\w/.+-]{1,60}$/;

/** Creates a private folder for Unix sockets. It is in /tmp if the temporary folder's path is too long or unusual. */
export function makeSocketFolder(prefix: string): string {
  return mkdtempSync(join(USABLE.test(tmpdir()) ? tmpdir() : '/tmp', prefix));
}
