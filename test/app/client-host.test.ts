/** Uses local and test clusters from a network namespace behind a bridge. Docker itself is not run. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import type { ClientHost } from '#contract/clusters/client-host.ts';
import type { ClientCertificates } from '#contract/clusters/summary.ts';
import { toCompose } from '#lib/code/compose.ts';
import { inFull } from '../support/full.ts';
import { hasPostgres, psql, sharedPostgres } from '../support/postgres.ts';
import { has, programPath } from '../support/programs/find.ts';
import { Bridge, GATEWAY, GATEWAY_V6, hasBridges, type Namespace, raftdeckLine } from './bridge.ts';
import { BIN, requireBuild } from './raftdeck.ts';

const NAME = 'host.docker.internal';
const WARNING = `Without authentication, every container and machine that can reach ${GATEWAY} can read`;
const LIBRARY = pathToFileURL(join(BIN, '../../dist/main/cli/testing.js')).href;
const OWN_RPCS = ['inspect.FaultLab/Get', 'inspect.Inspect/Raft', 'recorder.Recorder/Clients'];
const CURL_REFUSED = 7;

interface Status {
  health: string;
  endpoints: string[];
  advertisedEndpoints: string[];
  clientHost: ClientHost;
  certificates?: ClientCertificates;
  nodes: { peerUrl: string; role: string }[];
}

const etcdctl = (endpoints: string, line: string, ...more: string[]) => [
  programPath('etcdctl'),
  ...[`--endpoints=${endpoints}`, '--dial-timeout=30s', '--command-timeout=30s'],
  ...line.split(' '),
  ...more,
];

const tlsFlags = ({ certificates: files }: Status) =>
  files ? [`--cacert=${files.ca}`, `--cert=${files.client}`, `--key=${files.client}`] : [];

async function status({ host }: Bridge, line: string): Promise<Status> {
  return JSON.parse(await host.output(...raftdeckLine(`${line} --json`)));
}

/** etcdctl gets one endpoint, and with --cluster replaces it with the URLs that the members advertise. */
async function expectFollowed(from: Namespace, urls: string[], ...flags: string[]): Promise<void> {
  const line = etcdctl(urls[0] ?? '', 'endpoint status --cluster -w json', ...flags);
  const reached = async () => {
    const statuses: { Endpoint: string }[] = JSON.parse(await from.output(...line));
    return statuses.map(({ Endpoint }) => Endpoint).sort();
  };
  // A member publishes its URLs shortly after it starts.
  await expect.poll(reached, { timeout: 60_000 }).toEqual(urls.toSorted());
}

function httpStatus(from: Namespace, url: string, ...flags: string[]): Promise<string> {
  return from.output(programPath('curl'), '-sgo', '/dev/null', '-w', '%{http_code}', ...flags, url);
}

/** Calls a method with an empty message, and returns the gRPC status. */
async function grpcStatus(from: Namespace, url: string, method: string): Promise<number> {
  const script = `printf '\\0\\0\\0\\0\\0' | "$0" -sg --http2-prior-knowledge -D - -o /dev/null \\
    -H content-type:application/grpc -H te:trailers --data-binary @- "$1"`;
  const target = `${url}/raftdeck.${method}`;
  const { stdout } = await from.run('sh', '-c', script, programPath('curl'), target);
  return Number(/grpc-status: (\d+)/.exec(stdout)?.[1]);
}

async function expectOwnRpcsPrivate(
  bridge: Bridge,
  own: string,
  advertised: string,
): Promise<void> {
  for (const method of OWN_RPCS) {
    expect(await grpcStatus(bridge.host, own, method), method).toBe(0);
    expect(await grpcStatus(bridge.container, advertised, method), method).toBe(12);
  }
}

async function expectRefused({ container }: Bridge, loopbackUrl: string): Promise<void> {
  const url = loopbackUrl.replace('127.0.0.1', GATEWAY);
  expect((await container.run(programPath('curl'), '-s', url)).code, url).toBe(CURL_REFUSED);
}

describe.skipIf(!hasBridges || !has('etcdctl', 'curl'))(
  'a client in a container',
  { ...inFull, timeout: 240_000 },
  () => {
    requireBuild();

    it('uses a local cluster with the Compose snippet, also after it has grown and been restored', async () => {
      const bridge = await Bridge.create();
      const { host, container } = bridge;
      const created = await host.run(
        ...raftdeckLine(`clusters create dev --client-host ${NAME} --json`),
      );
      expect(created.stderr).toContain(WARNING);
      const dev: Status = JSON.parse(created.stdout);
      expect(dev.clientHost).toEqual({ name: NAME, address: GATEWAY });
      const service = parse(toCompose(dev, dev.clientHost)).services.app;
      await bridge.connect(service.extra_hosts);
      const urls: string[] = service.environment.ETCD_ENDPOINTS.split(',');
      await expectFollowed(container, urls);
      await container.output(...etcdctl(urls.join(), 'put /from container'));

      // The host cannot resolve the name.
      expect(await host.output(...raftdeckLine('keys get --cluster dev /from'))).toBe(
        'container\n',
      );
      expect(await host.output(...etcdctl(dev.endpoints.join(), 'get /from'))).toContain(
        'container',
      );
      await host.output(...raftdeckLine('fault connections-cut dev'));
      await expectOwnRpcsPrivate(bridge, dev.endpoints[0] ?? '', urls[0] ?? '');
      for (const { peerUrl } of dev.nodes) await expectRefused(bridge, peerUrl);
      const requests = await container.run(...raftdeckLine(`requests --endpoints ${urls[0]}`));
      expect(requests.stderr).toContain('requests only on 127.0.0.1');
      for (const line of ['clusters', 'clusters status dev']) {
        expect(await host.output(...raftdeckLine(line))).toContain(`(open on ${GATEWAY})`);
      }

      await host.output(...raftdeckLine('members add --cluster dev'));
      await host.output(...raftdeckLine('members promote n4 --cluster dev'));
      const grown = await status(bridge, 'clusters status dev');
      expect(grown.advertisedEndpoints).toHaveLength(4);
      await expectFollowed(container, grown.advertisedEndpoints);

      const file = join(bridge.dir, 'dev.db');
      await host.output(...raftdeckLine('clusters snapshot dev', file));
      await host.output(...raftdeckLine('clusters stop dev'));
      const copy = await status(
        bridge,
        `clusters restore ${file} copy --nodes 1 --client-host ${GATEWAY}`,
      );
      await expectFollowed(container, copy.advertisedEndpoints);
      await expectFollowed(host, copy.advertisedEndpoints);
      const read = etcdctl(copy.advertisedEndpoints.join(), 'get /from');
      expect(await container.output(...read)).toContain('container');
    });

    it('is refused by default, and admitted until the address is gone', async () => {
      const bridge = await Bridge.create();
      const { host, container } = bridge;
      await bridge.connect([`etcd.test:${GATEWAY}`]);
      await bridge.addIpv6();
      const dev = await status(bridge, 'clusters create dev --nodes 1 --tls');
      await expectRefused(bridge, dev.endpoints[0] ?? '');
      await host.output(...raftdeckLine('keys put --cluster dev /a kept'));

      // Each host needs a new certificate.
      for (const typed of [`etcd.test=${GATEWAY}`, GATEWAY_V6, GATEWAY]) {
        const started = await host.run(
          ...raftdeckLine(`clusters start dev --json --client-host ${typed}`),
        );
        expect(started.stderr).toBe('');
        const { advertisedEndpoints } = JSON.parse(started.stdout) as Status;
        await expectFollowed(container, advertisedEndpoints, ...tlsFlags(dev));
      }

      await host.output(...raftdeckLine('clusters stop dev'));
      await host.ip(
        `address replace 172.18.0.1/16 dev docker0`,
        `address del ${GATEWAY}/16 dev docker0`,
      );
      const failed = await host.run(...raftdeckLine('clusters start dev'));
      expect(failed.code).toBe(1);
      expect(failed.stderr).toMatch(
        /cannot listen on 172\.17\.0\.1.*172\.18\.0\.1 \(docker0\).*--client-host/s,
      );
      const again = await status(bridge, 'clusters start dev --client-host 127.0.0.1');
      expect(again.clientHost).toBeUndefined();
      expect(await host.output(...raftdeckLine('keys get --cluster dev /a'))).toBe('kept\n');
    });

    it.skipIf(!has('python3-etcd'))(
      'reaches the HTTP APIs of `up`, which still reject web pages',
      async () => {
        const bridge = await Bridge.create();
        const { host, container } = bridge;
        await bridge.connect([`${NAME}:${GATEWAY}`]);
        const line = `up --nodes 2 --enable-v2 --json --client-host ${NAME}=0.0.0.0`;
        const up = await host.start<Status>(...raftdeckLine(line));
        const { advertisedEndpoints: urls, endpoints, nodes } = up.printed;
        const [url = ''] = urls;
        await expectFollowed(container, urls);
        // Patroni's v2 client replaces its address with the advertised ones. This makes it use the second member.
        const python = `import etcd, sys
client = etcd.Client(host='${NAME}', port=int(sys.argv[1]), allow_reconnect=True)
client._base_uri = client._next_server()
client.write('/leader', 'pg1')
print(client.base_uri)`;
        const used = await container.output(
          programPath('python3-etcd'),
          '-c',
          python,
          new URL(url).port,
        );
        expect(used.trim()).toBe(urls[1]);

        const put = ['-d', '{"key":"YQ==","value":"Yg=="}'];
        const rebound = `page.test:${new URL(url).port}`;
        for (const [path, body] of [
          ['/v3/kv/put', put],
          ['/v2/keys/leader', []],
        ] as const) {
          const request = (...headers: string[]) =>
            httpStatus(container, url + path, ...body, ...headers.flatMap((one) => ['-H', one]));
          expect(await request(), path).toBe('200');
          expect(await request('Origin: http://page.test'), path).toBe('403');
          expect(await request('Origin: null'), path).toBe('403');
          expect(await request(`Host: ${rebound}`), path).toBe('421');
          expect(await request(`Host: ${rebound}`, `Origin: http://${rebound}`), path).toBe('421');
        }
        expect(await httpStatus(host, `${endpoints[0]}/v3/kv/put`, ...put)).toBe('200');
        await expectOwnRpcsPrivate(bridge, endpoints[0] ?? '', url);
        for (const { peerUrl } of nodes) await expectRefused(bridge, peerUrl);
        expect(await up.stop()).toContain('every machine on any network');

        const closed = await host.start<Status>(
          ...raftdeckLine('up --json --client-host 127.0.0.1'),
        );
        await expectRefused(bridge, endpoints[0] ?? '');
        expect(await closed.stop()).toBe('');
      },
    );

    it.skipIf(!has('etcd'))('reaches real etcd, without its HTTP APIs', async () => {
      const bridge = await Bridge.create();
      const { host, container } = bridge;
      await bridge.connect([`${NAME}:${GATEWAY}`]);
      const line = `up --nodes 1 --json --client-host ${NAME} --engine`;
      const withV2 = await host.run(...raftdeckLine(line, programPath('etcd'), '--enable-v2'));
      expect(withV2.stderr).toContain('it accepts requests from any web page');
      expect(withV2.code).toBe(1);
      const up = await host.start<Status>(...raftdeckLine(line, programPath('etcd')));
      const [url = ''] = up.printed.advertisedEndpoints;
      await expectFollowed(container, [url]);
      expect(await httpStatus(container, `${url}/v3/kv/range`, '-d', '{"key":"YQ=="}')).toBe('404');
      expect(await httpStatus(container, `${url}/metrics`, '-H', 'Host: page.test')).toBe('421');
      await expectRefused(bridge, up.printed.nodes[0]?.peerUrl ?? '');
      expect(await up.stop()).toContain(WARNING);
    });

    it.skipIf(!hasPostgres)('reaches nodes on a database', async () => {
      const bridge = await Bridge.create();
      await bridge.connect([`${NAME}:${GATEWAY}`]);
      const postgres = await sharedPostgres();
      const url = postgres.database();
      // A socket file is reachable from every network namespace.
      const [folder] = psql(url, 'SHOW unix_socket_directories');
      const database = `host=${folder} port=${postgres.port} user=test dbname=${new URL(url).pathname.slice(1)}`;
      const line = `up --nodes 2 --json --client-host ${NAME} --database-url`;
      const up = await bridge.host.start<Status>(...raftdeckLine(line, database));
      const { advertisedEndpoints: urls } = up.printed;
      await expectFollowed(bridge.container, urls);
      expect(await grpcStatus(bridge.container, urls[0] ?? '', 'recorder.Recorder/Clients')).toBe(
        12,
      );
      await up.stop();
    });

    it('uses the cluster of `run`, also after a node has restarted, while the app lists it as healthy', async () => {
      const bridge = await Bridge.create();
      await bridge.connect([`${NAME}:${GATEWAY}`]);
      const inContainer = `nsenter --target=${bridge.container.pid} --net --mount env -u ETCDCTL_ENDPOINTS "$2"`;
      const script = `set -e
      "$0" "$1" fault kill --node n2 >&2
      "$0" "$1" fault heal >&2
      ${inContainer} --endpoints "$ETCD_ADVERTISED_ENDPOINTS" --command-timeout 30s endpoint health --cluster >&2
      "$0" "$1" clusters list --json`;
      const args = [script, process.execPath, BIN, programPath('etcdctl')];
      await bridge.host.output(...raftdeckLine('clusters list'));
      const line = raftdeckLine(`run --nodes 3 --tls --client-host ${NAME} -- sh -c`, ...args);
      const { code, stdout, stderr } = await bridge.host.run(...line);
      expect(code, stderr).toBe(0);
      expect(stderr).toContain(WARNING);
      expect(stderr.match(/https:\/\/host\.docker\.internal:\d+ is healthy/g)).toHaveLength(3);
      expect(JSON.parse(stdout)).toMatchObject([{ kind: 'test', upCount: 3, nodeCount: 3 }]);
    });

    it('uses a cluster of the library over IPv6', async () => {
      const bridge = await Bridge.create();
      await bridge.connect();
      await bridge.addIpv6();
      const program = `import { startCluster } from '${LIBRARY}';
      const { endpoints, advertisedEndpoints } = await startCluster({ clientHost: '${GATEWAY_V6}' });
      console.log(JSON.stringify({ endpoints, advertisedEndpoints }));
      process.stdin.resume();`;
      const owner = await bridge.host.start<Status>(
        process.execPath,
        '--input-type=module',
        '-e',
        program,
      );
      const [own = '', url = ''] = [
        ...owner.printed.endpoints,
        ...owner.printed.advertisedEndpoints,
      ];
      expect(url).toBe(own.replace('127.0.0.1', `[${GATEWAY_V6}]`));
      await expectFollowed(bridge.container, [url]);
      expect(await httpStatus(bridge.container, `${url}/version`)).toBe('200');
      await expectOwnRpcsPrivate(bridge, own, url);
      expect(await owner.stop()).toContain('RaftdeckWarning: Without authentication');
    });

    it('gets an error, and no cluster, for a host that this machine cannot serve', async () => {
      const { host, dir } = await Bridge.create();
      await host.ip('link del docker0');
      const errors = {
        [NAME]: `as in ${NAME}=ADDRESS`,
        [GATEWAY]: 'it has 127.0.0.1 (lo)',
        '0.0.0.0': 'cannot be advertised',
      };
      for (const [typed, error] of Object.entries(errors)) {
        const { code, stderr } = await host.run(
          ...raftdeckLine(`clusters create dev --client-host ${typed}`),
        );
        expect([code, stderr]).toEqual([1, expect.stringContaining(error)]);
      }
      expect(existsSync(join(dir, 'data/clusters/dev'))).toBe(false);
    });
  },
);
