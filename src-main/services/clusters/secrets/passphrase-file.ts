import { readFile } from 'node:fs/promises';

/** Reads the passphrase for unattended use. It comes from a file because other users may see environment variables. */
export async function passphraseFromFile({
  RAFTDECK_PASSPHRASE_FILE: file,
}: NodeJS.ProcessEnv): Promise<{ passphrase?: string }> {
  if (!file) return {};
  return { passphrase: (await readFile(file, 'utf8')).replace(/\r?\n$/, '') };
}
