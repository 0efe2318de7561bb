/** Follows a path in the etcd container through the pod's mounts to its source, as the kubelet does. */
import { posix } from 'node:path';
import type { SecretFile } from '#contract/clusters/secret-file.ts';
import { etcdContainer, type Pod } from './etcd-pods.ts';

type Volume = Pod['spec']['volumes'][number];

/** Returns the Secrets of a volume. In a projected volume, later ones take precedence. */
export function secretsOf({ secret, projected }: Volume) {
  const sources = (projected?.sources ?? []).flatMap((source) => source.secret ?? []);
  return secret === undefined ? sources : [{ name: secret.secretName, items: secret.items }];
}

/** Returns the Secret keys that can appear at a path, the most likely first. The caller checks which of them exist. */
export function secretFilesAt(pod: Pod, path: string): SecretFile[] {
  const found = mountAt(pod, path);
  if (found === null) return [];
  const files = secretsOf(found.volume).flatMap(({ name, items }) => {
    if (items === undefined) return { name, key: found.rest };
    const matching = items.filter((item) => posix.normalize(item.path) === found.rest);
    return matching.map(({ key }) => ({ name, key }));
  });
  return files.reverse();
}

/** Returns null if the file does not come from the node. */
export function pathOnNode(pod: Pod, path: string): string | null {
  const found = mountAt(pod, path);
  return found?.volume.hostPath ? posix.join(found.volume.hostPath.path, found.rest) : null;
}

/** Returns the volume of the innermost mount at or above a path, and the path within that volume. */
function mountAt(pod: Pod, path: string): { volume: Volume; rest: string } | null {
  const container = etcdContainer(pod);
  if (container === null || path === '') return null;
  const absolute = posix.resolve('/', container.workingDir, path);
  const [innermost] = container.volumeMounts
    .map((mount) => ({
      mount,
      below: posix.relative(posix.resolve('/', mount.mountPath), absolute),
    }))
    .filter(({ below }) => below !== '..' && !below.startsWith('../'))
    .sort((a, b) => a.below.length - b.below.length);
  const volume = pod.spec.volumes.find(({ name }) => name === innermost?.mount.name);
  if (innermost === undefined || volume === undefined) return null;
  return { volume, rest: posix.join(innermost.mount.subPath, innermost.below) };
}
