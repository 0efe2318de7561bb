/** The objects that tools other than Helm deploy beside a release. */

/** The next version has a new image, another port and pull secret, and lacks a variable. */
export type Version = 'first' | 'next';

export const PASSWORD = 'correct-horse';

/** Returns a script that deploys each tool's objects to $NS, without any flag that forces a write. */
export function deployOthers(version: Version, { isNew = false } = {}): string {
  const isFirst = version === 'first';
  const secret = { ...core('Secret', 'login'), stringData: { password: PASSWORD } };
  const account = {
    ...core('ServiceAccount', 'default'),
    imagePullSecrets: [{ name: isFirst ? 'registry' : 'mirror' }],
  };
  const commands: [command: string, items: object[]][] = [
    ['apply --server-side', [account, ...application('server', isFirst)]],
    ['apply --server-side --field-manager=operator', application('operator', isFirst)],
    ['apply', [secret, ...application('client', isFirst)]],
    [isNew ? 'create' : 'apply', application('created', isFirst)],
  ];
  return commands
    .map(([command, items]) => {
      const list = JSON.stringify({ apiVersion: 'v1', kind: 'List', items });
      return `echo '${list}' | kubectl ${command} -n $NS -f -`;
    })
    .join('\n');
}

function application(name: string, isFirst: boolean): object[] {
  const labels = { app: name };
  const env = [{ name: 'KEPT', value: 'a' }, ...(isFirst ? [{ name: 'DROPPED', value: 'b' }] : [])];
  const containers = [{ name, image: `example.com/${name}:${isFirst ? 1 : 9}`, env }];
  const template = { metadata: { labels }, spec: { containers } };
  return [
    {
      ...core('Deployment', name),
      apiVersion: 'apps/v1',
      spec: { selector: { matchLabels: labels }, template },
    },
    {
      ...core('Service', name),
      spec: { selector: labels, ports: [{ name: 'http', port: isFirst ? 80 : 8080 }] },
    },
  ];
}

function core(kind: string, name: string): object {
  return { apiVersion: 'v1', kind, metadata: { name } };
}
