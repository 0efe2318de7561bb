/** Picks the fields of a Kubernetes object that are worth a summary. */
import { readTrees } from './tree/read.ts';
import { type Field, isScalar, leavesOf, pathOf, printNode, rootField } from './tree/tree.ts';

/** The identity, the status, and the bookkeeping that the API server, controllers and kubectl maintain. */
const LESS_RELEVANT = [
  /^(apiVersion|kind|metadata)\b/,
  /^status\b/,
  /^metadata\.(generation|resourceVersion|uid|creationTimestamp|managedFields|annotations\.(deployment\.kubernetes\.io|deprecated\.daemonset|kubectl\.kubernetes\.io\/last-applied|endpoints\.kubernetes\.io\/last-change))\b/,
];
const NOTABLE = /^(replicas|image|schedule|clusterIP|holderIdentity|reason|message)$/;

/** Returns 0 for what users set, and a higher number for a field that is less relevant. */
export function rankOf(field: Field): number {
  const rank = (leaf: Field) => {
    const path = pathOf(leaf).join('.');
    return LESS_RELEVANT.findLastIndex((part) => part.test(path)) + 1;
  };
  return leavesOf(field).reduce((best, leaf) => Math.min(best, rank(leaf)), LESS_RELEVANT.length);
}

/** Returns a few fields that describe an object beyond its kind and name, which its key already shows. */
export function notableFields(yaml: string): string {
  const fields = leavesOf(rootField(readTrees([yaml])[0].root))
    .filter((field) => field.node.name !== '' && rankOf(field) === 0)
    .map(({ node }) => node)
    .filter((node) => isScalar(node) && node.value !== 'null' && !node.value.includes('\n'));
  const notable = fields.filter(({ name }) => NOTABLE.test(name));
  return (notable.length > 0 ? notable : fields)
    .map((node) => `${node.name}: ${printNode(node, 0)}`)
    .join(', ');
}
