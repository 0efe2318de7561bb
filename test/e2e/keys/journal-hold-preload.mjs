// Preloaded into the app by journal-hold.ts. After a write that contains the text of the hold file, the next write to
// the same file waits until the hold file is deleted.
import { existsSync, readFileSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { setTimeout as after } from 'node:timers/promises';

const POLL_MS = 20;
const holdFile = process.env.JOURNAL_HOLD_FILE;

if (holdFile !== undefined) {
  const text = readFileSync(holdFile);
  // Node does not export the FileHandle class.
  const sample = await open(holdFile);
  const prototype = Object.getPrototypeOf(sample);
  await sample.close();
  const { write } = prototype;
  const held = new WeakSet();
  prototype.write = async function (bytes, ...rest) {
    while (held.has(this) && existsSync(holdFile)) await after(POLL_MS);
    if (Buffer.isBuffer(bytes) && bytes.includes(text)) held.add(this);
    return write.call(this, bytes, ...rest);
  };
  // The nodes inherit the app's variables, and their logs must not be held.
  delete process.env.JOURNAL_HOLD_FILE;
}
