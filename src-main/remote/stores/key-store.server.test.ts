/** The behaviour that every KeyStore shares, on the real servers. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { closedEndpoint } from '#base/testing/free-ports.ts';
import { hasConsul, TestConsul } from '#test/support/consul.ts';
import { hasZooKeeper, TestZooKeeper } from '#test/support/zookeeper.ts';
import { ConsulStore } from './consul.ts';
import type { KeyStore } from './key-store.ts';
import { closedAfterTest, listed, optionsFor, signal, values } from './testing/helpers.ts';
import { ZooKeeperStore } from './zookeeper.ts';

type Keys = Record<string, string | Buffer>;

interface Subject {
  name: string;
  isInstalled: boolean;
  /** What every key starts with. */
  root: string;
  start(): Promise<{ address: string; put(keys: Keys): Promise<void>; dispose(): Promise<void> }>;
  open(...addresses: string[]): KeyStore;
}

const SUBJECTS: Subject[] = [
  {
    name: 'zookeeper',
    isInstalled: hasZooKeeper,
    root: '/',
    async start() {
      const server = await TestZooKeeper.start();
      return {
        address: server.hosts,
        put: (keys) => server.put(keys),
        dispose: () => server.dispose(),
      };
    },
    open: (...addresses) => new ZooKeeperStore({ ...optionsFor(...addresses), chroot: '' }),
  },
  {
    name: 'consul',
    isInstalled: hasConsul,
    root: '',
    async start() {
      const server = await TestConsul.start();
      return {
        address: server.first.address,
        put: (keys) => server.put(keys),
        dispose: () => server.dispose(),
      };
    },
    open: (...addresses) => new ConsulStore(optionsFor(...addresses)),
  },
];

const ALL_BYTES = Buffer.from(Array.from({ length: 256 }, (_, byte) => byte));
const ODD_NAMES = [
  'a b',
  '100%',
  '%2F',
  'q?x=1&y#z',
  'a+b',
  '"Flags":1',
  'back\\slash',
  '配置',
  '...',
];
/** More than any store reads in one round. */
const WIDE = Array.from({ length: 1_200 }, (_, i) => `wide/${i}`);
const TREE: Keys = {
  app: 'parent',
  'app/db': 'postgres',
  'app/db/pool': '10',
  'app/debug': '',
  apple: ALL_BYTES,
  large: 'x'.repeat(300_000),
  odd: '',
  ...Object.fromEntries(
    ODD_NAMES.flatMap((name) => [
      [`odd/${name}`, 'folder'],
      [`odd/${name}/key`, 'leaf'],
    ]),
  ),
  wide: '',
  ...Object.fromEntries(WIDE.map((key) => [key, key])),
};

for (const { name, isInstalled, root, start, open } of SUBJECTS) {
  describe.skipIf(!isInstalled)(name, () => {
    let server: Awaited<ReturnType<typeof start>>;
    const rooted = (...keys: string[]) => keys.map((key) => root + key);
    const store = () => closedAfterTest(open(server.address));

    beforeAll(async () => {
      server = await start();
      await server.put(
        Object.fromEntries(Object.entries(TREE).map(([key, value]) => [root + key, value])),
      );
    });
    afterAll(() => server?.dispose());

    it('reports the version', async () => {
      expect((await store().probe(signal)).version).toMatch(/^\d+\.\d+\.\d+$/);
    });

    it('lists every key once', async () => {
      expect(await listed(store())).toEqual({
        keys: rooted(...Object.keys(TREE)).sort(),
        unreadable: [],
      });
    });

    it.each([
      ...['app', 'app/', 'app/d', 'app/db/', 'app/db/pool', 'wide/11', 'odd/.', 'odd/..'],
      ...['nothing', 'nothing/below', 'app//', 'app/../', ...ODD_NAMES.map((odd) => `odd/${odd}/`)],
    ])('lists the prefix %s', async (prefix) => {
      const expected = Object.keys(TREE).filter((key) => key.startsWith(prefix));
      expect((await listed(store(), root + prefix)).keys).toEqual(rooted(...expected).sort());
    });

    it('lists a prefix that ends inside a character', async () => {
      const prefix = Buffer.from(`${root}odd/配`).subarray(0, -1);
      expect((await listed(store(), prefix)).keys).toEqual(rooted('odd/配置', 'odd/配置/key'));
    });

    it('reads values byte for byte, in the order of the keys', async () => {
      const entries = Object.entries(TREE).reverse();
      const expected = entries.map(([, value]) => Buffer.from(value).toString('latin1'));
      expect(await values(store(), ...rooted(...entries.map(([key]) => key)))).toEqual(expected);
    });

    it('reports missing keys among others, including names that the store cannot have', async () => {
      const keys = rooted('gone', 'app', 'app/', 'app//db', 'app/./db', 'app', 'x'.repeat(2_000));
      const expected = ['missing', 'parent', 'missing', 'missing', 'missing', 'parent', 'missing'];
      expect(await values(store(), ...keys)).toEqual(expected);
      expect(await store().read([Buffer.from([0x2f, 0xff])], { signal })).toEqual(['missing']);
      expect(await store().read([], { signal })).toEqual([]);
    });

    it('returns its own kind of metadata', async () => {
      const results = await store().read([Buffer.from(`${root}app`)], { signal });
      expect(results).toMatchObject([{ metadata: { store: name } }]);
    });

    it('skips a server that is down', async () => {
      const second = closedAfterTest(open(await closedEndpoint(), server.address));
      expect(await values(second, `${root}app`)).toEqual(['parent']);
    });

    it('names an unreachable server and the next step', async () => {
      const address = await closedEndpoint();
      await expect(closedAfterTest(open(address)).probe(signal)).rejects.toMatchObject({
        code: 'Unavailable',
        message: expect.stringContaining(address),
        hint: expect.any(String),
      });
    });

    it('stops a cancelled read, and serves the next one', async () => {
      const [same, cancel] = [store(), new AbortController()];
      await same.probe(signal);
      const reading = same.read(
        rooted(...WIDE).map((key) => Buffer.from(key)),
        cancel,
      );
      cancel.abort();
      await expect(reading).rejects.toThrow();
      expect(await values(same, `${root}app`)).toEqual(['parent']);
    });

    it('fails the calls in progress when it is closed', async () => {
      const same = store();
      await same.probe(signal);
      const reading = values(same, ...rooted(...WIDE));
      same.close();
      await expect(reading).rejects.toThrow();
    });
  });
}
