/** Times the summary of a change, which every row of Watch and History needs, for a route of 1.4 kB. */
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { stringify as printToml } from 'smol-toml';
import { build } from 'vite';
import { stringify } from 'yaml';
import type { plainSummaryOf } from '#common/values/summary.ts';
import type { Results } from './report/table.ts';

const ROUNDS = 25;
const CALLS = 200;
const KEY = Buffer.from('/apisix/routes/7');

const node = (i: number, weight = 1) => ({
  host: `10.0.0.${i}`,
  port: 8080,
  weight,
  lastCheck: '200 OK in 12 ms',
});
const NODES = Array.from({ length: 14 }, (_, i) => node(i));
const ROUTE = {
  id: '7',
  uri: '/orders/*',
  methods: ['GET', 'POST', 'PUT'],
  status: 1,
  create_time: 1798521293,
  plugins: {
    cors: { allow_origins: '*', max_age: 5 },
    'limit-count': { count: 100, time_window: 60 },
  },
  upstream: { type: 'roundrobin', nodes: NODES },
};
const withNodes = (nodes: object[]) => ({ ...ROUTE, upstream: { ...ROUTE.upstream, nodes } });
const CHANGES = {
  'a changed field': { ...ROUTE, status: 0 },
  'a changed item': withNodes(NODES.with(5, node(5, 0))),
  'an inserted item': withNodes([node(99), ...NODES]),
};
const PRINTERS: Record<string, (route: object) => string> = {
  JSON: JSON.stringify,
  YAML: stringify,
  TOML: printToml,
  properties: printProperties,
};

function printProperties(value: unknown, path = ''): string {
  if (typeof value !== 'object' || value === null) return `${path}=${value}\n`;
  const members = Object.entries(value).map(([name, one]) =>
    printProperties(
      one,
      Array.isArray(value) ? `${path}[${name}]` : `${path && `${path}.`}${name}`,
    ),
  );
  return members.join('');
}

/** Measures each checkout's sources in turn, in this process. */
export async function runSummaries(
  checkouts: Map<string, string>,
  results: Results,
): Promise<void> {
  const builds = await Promise.all(
    [...checkouts].map(async ([name, folder]) => ({ name, summarize: await load(name, folder) })),
  );
  for (const [format, print] of Object.entries(PRINTERS)) {
    for (const [change, changed] of Object.entries(CHANGES)) {
      const values = { before: Buffer.from(print(ROUTE)), after: Buffer.from(print(changed)) };
      const title = `${format}, ${change}`;
      // The first round only warms up.
      for (let round = 0; round <= ROUNDS; round++) {
        for (const { name, summarize } of builds) {
          const startedMs = performance.now();
          for (let call = 0; call < CALLS; call++) summarize(KEY, values);
          const value = (1000 * (performance.now() - startedMs)) / CALLS;
          if (round > 0) results.add({ id: title, title, unit: 'µs' }, name, { value });
        }
      }
    }
  }
}

/** A built checkout does not export the function, so its source is bundled. */
async function load(name: string, root: string): Promise<typeof plainSummaryOf> {
  const outDir = resolve('dist/bench', `summary-${name}`);
  await build({
    root,
    configFile: false,
    logLevel: 'error',
    ssr: { noExternal: true },
    build: { ssr: 'src-main/common/values/summary.ts', outDir, emptyOutDir: true },
  });
  return (await import(pathToFileURL(join(outDir, 'summary.js')).href)).plainSummaryOf;
}
