/**
 * Finds duplicate keys in a tree of the `yaml` library in linear time. The library's own check is quadratic, so parse
 * with `uniqueKeys: false` and call this instead.
 */

/** The fields of the library's scalars, pairs and collections. */
interface TreeNode {
  key?: TreeNode | null;
  value?: unknown;
  items?: readonly TreeNode[];
  range?: readonly number[] | null;
}

/** Returns the offset of the first key that its map already has, or null. Pass the library as `yaml`. */
export function duplicateKeyAt(
  root: unknown,
  yaml: Record<'isMap' | 'isPair' | 'isScalar', (node: unknown) => boolean>,
): number | null {
  let first: number | null = null;
  const pending = [root];
  while (pending.length > 0) {
    const node = pending.pop() as TreeNode | null | undefined;
    if (yaml.isPair(node)) pending.push(node?.key, node?.value);
    const seen = yaml.isMap(node) ? new Set<unknown>() : null;
    for (const item of node?.items ?? []) {
      pending.push(item);
      if (seen === null || !yaml.isScalar(item.key)) continue;
      const { value, range } = item.key as TreeNode;
      if (seen.has(value)) first = Math.min(first ?? Number.POSITIVE_INFINITY, range?.[0] ?? 0);
      // The library compares with ===, so .nan never repeats.
      if (!Number.isNaN(value)) seen.add(value);
    }
  }
  return first;
}
