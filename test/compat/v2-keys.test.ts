/** Tests the v2 API by sending the same requests to Raftdeck and to a real etcd, and comparing each response. */
import { execFile } from 'node:child_process';
import { it } from 'vitest';
import { seededRandom } from '#base/prng.ts';
import { until } from '#base/testing/wait.ts';
import type { TestMember } from '../support/cluster.ts';
import { inFull } from '../support/full.ts';
import { has } from '../support/programs/find.ts';
import { compatSuite } from './support/compat.ts';
import { runOverV2, V2_PYTHON } from './support/python.ts';
import { type Fields, V2Client, type V2Step } from './support/v2.ts';

const FILES: readonly V2Step[] = [
  ['GET', '/none'],
  ['PUT', '/a', { value: '1' }],
  ['PUT', '/a', { value: '2' }],
  ['GET', '/a'],
  ['HEAD', '/a'],
  ['GET', '/a', { quorum: true }],
  ['GET', '/a/b'],
  ['PUT', '/a/b', { value: '1' }],
  ['PUT', '/a', { value: '3', prevExist: true }],
  ['GET', '/a'],
  ['PUT', '/a', { value: '4', prevExist: false }],
  ['PUT', '/new', { value: '4', prevExist: true }],
  ['PUT', '/new', { value: 'ä <&> "\u2028', prevExist: false }],
  ['GET', '/new'],
  ['PUT', '/empty', { value: '' }],
  ['PUT', '/empty'],
  ['PUT', '/empty', { value: 'x', noValueOnSuccess: true }],
  ['DELETE', '/empty', { noValueOnSuccess: true }],
  ['DELETE', '/empty'],
  ['DELETE', '/new', { dir: true }],
];

const COMPARED: readonly V2Step[] = [
  ['PUT', '/c', { value: 'one' }],
  ['PUT', '/c', { value: 'two', prevValue: 'none' }],
  ['PUT', '/c', { value: 'two', prevIndex: 1 }],
  ['PUT', '/c', { value: 'two', prevValue: 'none', prevIndex: 1 }],
  ['PUT', '/c', { value: 'two', prevValue: 'one' }],
  ['PUT', '/c', { value: 'three', prevIndex: '@/c' }],
  ['PUT', '/c', { value: 'four', prevIndex: '@/c', prevValue: 'three', prevExist: true }],
  ['PUT', '/c', { value: 'four', prevIndex: '@/c', prevExist: false }],
  ['GET', '/c'],
  ['PUT', '/c-none', { value: 'two', prevValue: 'one' }],
  ['DELETE', '/c', { prevValue: 'none' }],
  ['DELETE', '/c', { prevIndex: 1 }],
  ['DELETE', '/c-none', { prevIndex: 1 }],
  ['DELETE', '/c', { prevIndex: '@/c' }],
  ['PUT', '/c', { dir: true }],
  ['PUT', '/c', { value: '1', prevValue: '2' }],
  ['DELETE', '/c', { prevValue: '2' }],
  ['PUT', '/', { value: '1', prevValue: '2' }],
  ['DELETE', '/', { prevValue: '2' }],
];

const DIRECTORIES: readonly V2Step[] = [
  ['PUT', '/d', { dir: true }],
  ['PUT', '/d', { dir: true }],
  ['PUT', '/d', { value: '1' }],
  ['PUT', '/d', { dir: true, prevExist: false }],
  ['GET', '/d'],
  ['PUT', '/d/x/y/z', { value: '1' }],
  ['PUT', '/d/x-1', { value: '2' }],
  ['PUT', '/d/_hidden/seen', { value: '3' }],
  ['PUT', '/d/_secret', { value: '4' }],
  ['GET', '/d', { sorted: true }],
  ['GET', '/d', { sorted: true, recursive: true }],
  ['GET', '/d/_hidden'],
  ['GET', '/d/_secret'],
  ['GET', '/d/x/y/'],
  ['GET', '/d/x/none/z'],
  ['GET', '/d/x/y/z/none'],
  ['DELETE', '/d/x'],
  ['DELETE', '/d/x', { dir: true }],
  ['DELETE', '/d/x/y/z'],
  ['GET', '/d/x/y', { recursive: true }],
  ['DELETE', '/d/x/y', { dir: true }],
  ['PUT', '/d', { value: '', prevExist: true, ttl: 500 }],
  ['PUT', '/d', { value: 'v', prevExist: true }],
  ['GET', '/d', { sorted: true }],
  ['DELETE', '/d', { recursive: true }],
  ['GET', '/d'],
  ['PUT', '/f', { value: '1' }],
  ['PUT', '/f', { dir: true }],
  ['DELETE', '/f', { dir: true }],
  ['PUT', '/', { value: '1' }],
  ['PUT', '/', { dir: true, prevExist: true }],
  ['PUT', '/', { dir: true, prevExist: false }],
  ['DELETE', '/', { recursive: true }],
];

const IN_ORDER: readonly V2Step[] = [
  ['POST', '/queue', { value: 'a' }],
  ['POST', '/queue', { value: 'b', ttl: 500 }],
  ['POST', '/queue', { dir: true }],
  ['GET', '/queue', { sorted: true }],
  ['PUT', '/queue/file', { value: '' }],
  ['POST', '/queue/file', { value: '' }],
  ['DELETE', '/queue', { recursive: true }],
  ['POST', '/', { value: 'c' }],
];

const WITH_TTL: readonly V2Step[] = [
  ['PUT', '/t', { value: '1', ttl: 500 }],
  ['GET', '/t'],
  ['PUT', '/t', { ttl: 900, refresh: true }],
  ['GET', '/t'],
  ['PUT', '/t', { ttl: 700, refresh: true, prevExist: true }],
  ['PUT', '/t', { ttl: 700, refresh: true, prevValue: '1' }],
  ['GET', '/t'],
  ['PUT', '/t', { value: '2', prevExist: true, ttl: '' }],
  ['GET', '/t'],
  ['PUT', '/t', { ttl: 5, refresh: true, value: '1' }],
  ['PUT', '/t', { refresh: true }],
  ['PUT', '/t-none', { refresh: true, ttl: 5 }],
  ['PUT', '/t', { value: '3', ttl: 500 }],
  ['PUT', '/t', { value: '4' }],
  ['PUT', '/t-dir', { dir: true, ttl: 500 }],
  ['PUT', '/t-dir/a', { value: 'a', ttl: 900 }],
  ['GET', '/t-dir', { recursive: true }],
  ['PUT', '/t-dir', { dir: true, prevExist: true, ttl: 900, refresh: true }],
];

const BAD: readonly V2Step[] = [
  ['PUT', '/b', { value: '1', ttl: 'long' }],
  ['PUT', '/b', { value: '1', ttl: -1 }],
  ['PUT', '/b', { value: '1', prevIndex: 'x' }],
  ['PUT', '/b', { value: '1', prevValue: '' }],
  ['PUT', '/b', { value: '1', prevExist: 'maybe' }],
  ['PUT', '/b', { value: '1', refresh: 'maybe' }],
  ['PUT', '/b', { value: '1', wait: true }],
  ['GET', '/b', { wait: 'yes' }],
  ['GET', '/b', { wait: true, waitIndex: 'x' }],
  ['GET', '/b', { recursive: 'x', sorted: 'y' }],
  ['GET', '/b', { quorum: 'x' }],
  ['PATCH', '/b'],
];

/** Requests that are sent verbatim. */
const RAW: readonly (readonly [method: string, target: string, form?: string])[] = [
  ['PUT', '/raw', 'value=%zz'],
  ['PUT', '/raw', 'value=5%'],
  ['PUT', '/raw', 'value=a;b'],
  ['PUT', '/raw', 'value=a%3Bb%25+c'],
  ['PUT', '/raw', '%z=&value=a;b'],
  ['PUT', '/raw?x=%zz', 'value=1'],
  ['PUT', '/raw?x=1;y', 'value=%2'],
  ['PUT', '/raw', 'value=%ff%C3%BC'],
  ['GET', '/raw?quorum=%'],
  ['DELETE', '/raw?x=1;y'],
  ['GET', '/raw'],
  ['GET', '/raw%ff'],
  ['PUT', '/raw%ff', 'value=1'],
  ['GET', '/raw%ff'],
  ['GET', '/raw%zz'],
  ['PUT', '/raw%', 'value=1'],
  ['PUT', '/raw%5Cb%3Fc%23', 'value=1'],
];

const TABLES = {
  'reads and writes of plain keys': FILES,
  'compare-and-swap and compare-and-delete': COMPARED,
  'requests for directories': DIRECTORIES,
  'requests for in-order keys': IN_ORDER,
  'requests that set, refresh or remove a TTL': WITH_TTL,
  'requests with invalid fields': BAD,
};

/** A set of watchers, the changes made while they wait, and how many events each must receive. */
interface Wait {
  before?: readonly V2Step[];
  waits: readonly (readonly [path: string, fields?: Fields, lines?: number])[];
  meanwhile: readonly V2Step[];
}

const WAITS: Readonly<Record<string, Wait>> = {
  'for the next change': {
    waits: [['/w'], ['/w/a'], ['/w', { recursive: true }], ['/', { recursive: true }]],
    meanwhile: [
      ['PUT', '/w/a', { value: '1' }],
      ['DELETE', '/w', { recursive: true }],
    ],
  },
  'for past events': {
    before: [
      ['PUT', '/h', { value: '1' }],
      ['PUT', '/h', { value: '2', ttl: 500 }],
      ['PUT', '/h', { ttl: 700, refresh: true }],
      ['PUT', '/h', { value: '3', prevExist: true }],
      ['PUT', '/other', { value: 'x' }],
      ['DELETE', '/h', { prevValue: '3' }],
      ['PUT', '/h', { value: '4', prevExist: false }],
    ],
    waits: [
      ['/h', { waitIndex: '@/h' }],
      ['/other', { waitIndex: '@/other' }],
      ['/', { recursive: true, waitIndex: '@/other' }],
    ],
    meanwhile: [],
  },
  'for past events of hidden keys and deleted directories': {
    before: [
      ['PUT', '/g/dir/_a/b', { value: '1' }],
      ['DELETE', '/g/dir', { recursive: true }],
    ],
    waits: [
      ['/g', { recursive: true, waitIndex: 1 }],
      ['/g/dir/none', { waitIndex: 1 }],
    ],
    meanwhile: [],
  },
  'for hidden keys only by name': {
    waits: [['/y', { recursive: true }], ['/y/_z', { recursive: true }], ['/y/_z/a']],
    meanwhile: [
      ['PUT', '/y/_z/a', { value: '1' }],
      ['PUT', '/y/b', { value: '2' }],
    ],
  },
  'for a stream of events': {
    waits: [['/s', { recursive: true, stream: true }, 3]],
    meanwhile: [
      ['PUT', '/s/a', { value: '1', ttl: 500 }],
      ['PUT', '/s/a', { ttl: 700, refresh: true }],
      ['PUT', '/s/a', { value: '2', prevIndex: '@/s/a' }],
      ['POST', '/s', { value: '3' }],
    ],
  },
  'for a TTL to expire': {
    before: [
      ['PUT', '/e/dir/a', { value: '1', ttl: 900 }],
      ['PUT', '/e/dir', { prevExist: true, ttl: 1 }],
    ],
    // The key may expire before the watch starts.
    waits: [
      ['/e', { recursive: true, waitIndex: 'next' }],
      ['/e/dir', { waitIndex: 'next' }],
      ['/e/dir/a', { waitIndex: 'next' }],
    ],
    meanwhile: [],
  },
};

const shapeOf = (value: unknown) => (Object(value) === value ? value : typeof value);

async function responsesTo(member: TestMember, steps: readonly V2Step[]): Promise<unknown[]> {
  const client = new V2Client(member);
  const responses: unknown[] = [];
  for (const step of steps) responses.push({ step, ...(await client.ask(step)) });
  return responses;
}

const ETCDCTL: readonly string[] = [
  ...['set /ctl/a 1', 'get /ctl/a', 'mk /ctl/a 2', 'mk /ctl/b 2 --ttl 100', 'mkdir /ctl/d'],
  ...['updatedir /ctl/d --ttl 60', 'update /ctl/b 5', 'ls --recursive --sort -p /ctl', 'rm /ctl/b'],
  ...['rmdir /ctl/d', '-o extended set /ctl/a y', 'set /ctl/a z --swap-with-value y'],
  ...['set /ctl/a z --swap-with-value y', 'rm --recursive /ctl', 'get /ctl/a', 'cluster-health'],
  ...['member list', 'user list', 'user get root', 'role list', 'role get root', 'role get guest'],
];

/** Returns the output of etcdctl in v2 mode. */
function etcdctl2({ clientUrl, peerUrl }: TestMember, command: string): Promise<unknown> {
  const env = { PATH: process.env.PATH, ETCDCTL_API: '2' };
  const args = ['--endpoints', clientUrl, ...command.split(' ')];
  return new Promise((resolve) => {
    execFile('etcdctl', args, { env }, (error, stdout, stderr) => {
      const text = `${stdout}${stderr}`
        .replaceAll(clientUrl, 'its client URL')
        .replaceAll(peerUrl, 'its peer URL')
        .replaceAll(/\b[\da-f]{12,16}\b/g, 'an id')
        .replaceAll(/(?<=Index: |\[)\d+/g, 'an index');
      resolve([command, error?.code, text]);
    });
  });
}

const FORM = 'application/x-www-form-urlencoded';
const SEEDS = (process.env.SEEDS ?? '1,2,3,4').split(',').map(Number);

/** Generates valid and invalid field combinations, on few enough paths that requests interact. */
function randomSteps(seed: number): V2Step[] {
  const random = seededRandom(seed);
  const one = <T>(...choices: readonly T[]): T => choices[random.below(choices.length)] as T;
  const path = () =>
    `/r${seed}${Array.from({ length: one(0, 1, 1, 2, 2, 3) }, () => `/${one('a', 'b', '_c')}`).join('')}`;
  const value = () => one('', 'x', 'y', 'z');
  const rare = (fields: Fields) => (random.below(4) === 0 ? fields : {});
  return Array.from({ length: 300 }, (): V2Step => {
    const at = path();
    const wanted = {
      ...rare({ prevIndex: `@${one(at, path())}` }),
      ...rare({ prevValue: value() }),
    };
    const dir = rare({ dir: one(true, false) });
    const recursive = rare({ recursive: one(true, true, false) });
    switch (one('GET', 'PUT', 'PUT', 'PUT', 'POST', 'DELETE')) {
      case 'GET':
        return ['GET', at, { sorted: true, ...recursive }];
      case 'DELETE':
        return ['DELETE', at, { ...dir, ...recursive, ...wanted }];
      case 'POST':
        return ['POST', at, { value: value(), ...dir }];
      default: {
        const life = { ...rare({ ttl: one(500, 900) }), ...rare({ refresh: one(true, false) }) };
        const exists = rare({ prevExist: one(true, false) });
        return ['PUT', at, { value: value(), ...dir, ...life, ...exists, ...wanted }];
      }
    }
  });
}

compatSuite(
  'the v2 API',
  ['--enable-v2=true'],
  (compat) => {
    for (const [name, steps] of Object.entries(TABLES)) {
      compat(`responds as etcd does to ${name}`, (member) => responsesTo(member, steps));
    }
    compat('responds as etcd does to malformed escapes and unusual characters', async (member) => {
      const client = new V2Client(member);
      const responses: unknown[] = [];
      for (const [method, target, form] of RAW) {
        const { status, text } = await client.askOther(method, `keys${target}`, form, FORM);
        responses.push([target, status, text.startsWith('{') ? client.masked(text) : text]);
      }
      return responses;
    });
    compat(
      'accepts and rejects the same value sizes as etcd, around the 10 MiB limit',
      async (member) => {
        const client = new V2Client(member);
        const put = async (bytes: number) => {
          const form = `value=${'x'.repeat(bytes - 'value='.length)}`;
          const { status } = await client.askOther('PUT', 'keys/large', form, FORM);
          // On a busy machine, etcd may time out on a request that it normally accepts.
          return status === 500 ? undefined : [status < 300 || status];
        };
        const sizes = [4_000_000, 10 * 1024 * 1024, 10 * 1024 * 1024 + 1];
        const responses: unknown[] = [];
        for (const bytes of sizes)
          responses.push(await until('a response to the put', () => put(bytes)));
        // Other cases read the entire store.
        await client.ask(['DELETE', '/large']);
        return responses;
      },
    );
    for (const seed of SEEDS) {
      compat(
        `responds as etcd does to random requests with seed ${seed}`,
        (member) => responsesTo(member, randomSteps(seed)),
        inFull,
      );
    }
    compat(
      'a wait for an index older than the last 1,000 events responds as etcd does',
      async (member) => {
        const client = new V2Client(member);
        const first = (await client.ask(['PUT', '/many', { value: 'first' }])).headers;
        for (let i = 0; i < 20; i++) {
          const puts = Array.from({ length: 50 }, (_, k) => client.send(['PUT', `/many-${k}`]));
          for (const response of await Promise.all(puts)) await response.arrayBuffer();
        }
        const late = await client.ask(['GET', '/many', { wait: true, waitIndex: '@/many' }]);
        return [first, late];
      },
      inFull,
    );
    for (const [name, { before = [], waits, meanwhile }] of Object.entries(WAITS)) {
      compat(`returns the same events as etcd to a client that waits ${name}`, async (member) => {
        const client = new V2Client(member);
        for (const step of before) await client.ask(step);
        const waiting = await Promise.all(waits.map((wait) => client.wait(...wait)));
        for (const step of meanwhile) await client.ask(step);
        const received = await Promise.all(waiting.map(({ lines }) => lines));
        return received.map((lines) => lines.map((line) => client.masked(line)));
      });
    }
    if (!has('etcdctl')) it.skip('SKIPPED: etcdctl is not installed (Debian: etcd-client)');
    else {
      compat('etcdctl with ETCDCTL_API=2 prints the same output as on etcd', async (member) => {
        const responses: unknown[] = [];
        for (const command of ETCDCTL) responses.push(await etcdctl2(member, command));
        return responses;
      });
    }
    if (V2_PYTHON === undefined) it.skip('SKIPPED: Python has no package etcd here (python3-etcd)');
    else
      compat('the Python package etcd gets the same results as on etcd', ({ address }) =>
        runOverV2(address),
      );
    compat(
      'the statistics endpoints return the same fields and errors as on etcd',
      async (member) => {
        const client = new V2Client(member);
        // Compares only the shape, because times and counters differ between the servers.
        const shapes = ['self', 'leader', 'store'].map(async (name) => {
          const { status, type, text } = await client.askOther('GET', `stats/${name}`);
          return { status, type, shape: JSON.parse(text, (_, value) => shapeOf(value)) };
        });
        return Promise.all([
          ...shapes,
          client.askOther('GET', 'stats/none'),
          client.askOther('POST', 'stats/self'),
        ]);
      },
    );
    compat('the auth endpoints respond as on etcd while there are no users', async (member) => {
      const client = new V2Client(member);
      const paths = [
        'enable',
        'users',
        'users/',
        'users/ann',
        'roles',
        'roles/root',
        'roles/guest',
        'x',
        '',
      ];
      const responses = paths.map((path) => client.askOther('GET', `auth/${path}`));
      const refused = ['enable', 'users', 'roles/x'].map((path) =>
        client.askOther('POST', `auth/${path}`),
      );
      return Promise.all([...responses, ...refused]);
    });
    compat(
      'the member endpoints list and add members, and reject invalid requests, as on etcd',
      async (member) => {
        const client = new V2Client(member);
        const peerURLs = [member.peerUrl];
        const requests: [method: string, path: string, body?: unknown, type?: string][] = [
          ['GET', 'members'],
          ['GET', 'members/leader'],
          ['GET', 'machines'],
          ['POST', 'machines'],
          ['PATCH', 'members'],
          ['DELETE', 'members'],
          ['DELETE', 'members/5'],
          ['DELETE', 'members/x'],
          ['PUT', 'members/5', { peerURLs: ['http://127.0.0.1:1'] }],
          ['POST', 'members', { peerURLs }, 'text/plain'],
          ['GET', 'nothing'],
        ];
        const responses: unknown[] = [];
        for (const request of requests) responses.push(await client.askOther(...request));
        // Compares only the status, because the messages differ or come from the JSON or URL parser.
        for (const body of [{ peerURLs: 'x' }, { peerURLs: ['nowhere'] }, {}, { peerURLs }]) {
          responses.push((await client.askOther('POST', 'members', body)).status);
        }
        // This must be the last case, because the cluster now needs the new member for a quorum.
        const added = { peerURLs: ['http://127.0.0.1:1'] };
        return [...responses, await client.askOther('POST', 'members', added)];
      },
    );
  },
  // etcd 3.7 has no v2 API.
  { withCurrent: false, options: inFull },
);
