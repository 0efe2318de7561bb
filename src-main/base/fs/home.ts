import { homedir } from 'node:os';

/** Replaces a leading `~`. No shell does that in a form's field, after `--flag=`, or on Windows. */
export function expandHome(path: string): string {
  return path.replace(/^~(?=[/\\]|$)/, () => homedir());
}
