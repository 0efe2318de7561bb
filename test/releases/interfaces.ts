/**
 * The inputs that clients may rely on: those accepted by the app's contract, the command line and a node. make.mjs
 * extracts them from a release's sources, and interfaces.test.ts from the current sources.
 */
import { createServer, get } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { Command, Option } from 'commander';
import type { z } from 'zod';
import { silentLogger } from '#base/logger.ts';
import * as calls from '#contract/calls.ts';
import * as streams from '#contract/streams.ts';
import { buildProgram } from '#hosts/cli/program.ts';
import { createOwnServices } from '#node/api/inspect.ts';
import { createServices } from '#node/api/services.ts';
import { TestBackend } from '#node/api/testing/backend.ts';
import { TEST_SECRETS } from '#node/api/testing/secrets.ts';
import { FLAGS } from '#node/config/flags.ts';
import { createGateway } from '#node/gateway/gateway.ts';
import type { Accepted } from './accepts.ts';
import { schemaNotation } from './schema-notation.ts';

export type PublicInterfaces = Record<
  'calls' | 'streams' | 'commands' | 'nodeFlags' | 'grpc' | 'http',
  Record<string, Accepted>
>;

/** The HTTP paths of etcd's client port. A client may request any of them from a node. */
const HTTP_PATHS = ['/health', '/livez', '/readyz', '/version', '/metrics', '/debug/vars'];

export async function readInterfaces(): Promise<PublicInterfaces> {
  return {
    calls: inputs(tableOf(calls, 'CALLS', 'CALL_INPUTS')),
    streams: inputs(tableOf(streams, 'STREAMS', 'STREAM_INPUTS')),
    commands: Object.fromEntries(
      commands(buildProgram([], { out() {}, err() {}, write: async () => true }, () => {})),
    ),
    nodeFlags: Object.fromEntries(
      Object.entries(FLAGS).map(([name, { takes }]) => [`--${name}`, takes ? 'value' : 'switch']),
    ),
    grpc: grpcMethods(),
    http: await httpPaths(),
  };
}

type Table = Record<string, z.ZodType | { input: z.ZodType }>;

/** The first release's tables held only the input schemas, and had different names. */
function tableOf(module: object, name: string, firstName: string): Table {
  return Reflect.get(module, name) ?? Reflect.get(module, firstName);
}

function inputs(table: Table): Record<string, Accepted> {
  return Object.fromEntries(
    Object.entries(table).map(([name, declared]) => {
      return [name, schemaNotation('input' in declared ? declared.input : declared)];
    }),
  );
}

function commands(command: Command, path = ''): [string, Accepted][] {
  const words = `${path} ${command.name()}`.trim();
  const takes = [
    ...command.registeredArguments.map(({ required }, i) => [
      `${i + 1}${required ? '' : '?'}`,
      'value',
    ]),
    ...command.options.map((option) => [optionName(option), optionValue(option)]),
  ];
  const below = command.commands.flatMap((one) => commands(one, words));
  return [[words, Object.fromEntries(takes)], ...below];
}

function optionName({ long, mandatory }: Option): string {
  return `${long}${mandatory ? '' : '?'}`;
}

function optionValue({ argChoices, required }: Option): Accepted {
  return argChoices?.map((one) => `=${one}`) ?? (required ? 'value' : 'switch');
}

function grpcMethods(): Record<string, Accepted> {
  const backend = new TestBackend();
  const deps = { logger: silentLogger, clock: { now: () => 0 }, secrets: TEST_SECRETS };
  const services = [
    ...createServices(backend, deps as never),
    ...createOwnServices({ inspectRaft() {}, faults: {} } as never, () => true),
  ];
  const methods = services.flatMap((service) => service.methods);
  return Object.fromEntries(methods.map(({ path, kind }) => [path, kind]));
}

async function httpPaths(): Promise<Record<string, Accepted>> {
  const server = createServer(createGateway(new TestBackend(), { logger: silentLogger }));
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const { port } = server.address() as AddressInfo;
  const status = (path: string) =>
    new Promise<number | undefined>((resolve, reject) => {
      get({ host: '127.0.0.1', port, path, agent: false }, (response) => {
        response.resume().on('end', () => resolve(response.statusCode));
      }).on('error', reject);
    });
  const responses = await Promise.all(HTTP_PATHS.map(async (path) => [path, await status(path)]));
  await new Promise((resolve) => server.close(resolve));
  return Object.fromEntries(
    responses.flatMap(([path, code]) => (code === 200 ? [[path, 'GET']] : [])),
  );
}

/** Formats the promises with one line per name. */
export function interfacesText(interfaces: PublicInterfaces): string {
  const groups = Object.entries(interfaces).map(([group, names]) => {
    const lines = Object.entries(names)
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .map(([name, accepted]) => `    ${JSON.stringify(name)}: ${JSON.stringify(accepted)}`);
    return `  ${JSON.stringify(group)}: {\n${lines.join(',\n')}\n  }`;
  });
  return `{\n${groups.join(',\n')}\n}\n`;
}
