import type { ImportFormat } from '#contract/keys/file-formats.ts';

/**
 * Returns the import format that a file's name establishes. Only etcd-workbench's own extension does, and its export of
 * a few short keys is otherwise indistinguishable from a dump of numbers.
 */
export function formatNamedBy(fileName: string): ImportFormat | undefined {
  return /\.ewkv(\.gz)?$/i.test(fileName) ? 'workbench' : undefined;
}
