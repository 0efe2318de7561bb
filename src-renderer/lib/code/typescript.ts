import type { ClientSettings } from '#contract/clusters/summary.ts';
import { hexToLease } from '#contract/leases/lease-id.ts';
import { utf8Decode } from '../bytes.ts';
import type { Comparison, KeyAction, KeyOperation, Transaction } from './actions.ts';
import { pemFiles } from './pem-files.ts';

const TARGETS = { mod: 'Mod', create: 'Create', version: 'Version', value: 'Value' } as const;
const OPERATORS = { '=': '==', '!=': '!=', '<': '<', '>': '>' } as const;
/** grpc-js sends the host of such an endpoint as the TLS server name, which Node 25 and later reject. */
const TLS_BY_IP_ADDRESS = /^https:\/\/(\[|[\d.]+(:|\/|$))/;
const IP_ADDRESS = /^[\d.]+$|:/;

/** Returns a runnable program that performs the action with the npm package etcd3. */
export function toTypeScript(action: KeyAction, settings: ClientSettings): string {
  // A watch runs until the user stops the program.
  return program(body(action), settings, { closes: action.kind !== 'watch' });
}

/** Wraps lines that use `client` in the imports and client setup. */
export function program(
  lines: readonly string[],
  settings: ClientSettings,
  { closes = true, imports = [] }: { closes?: boolean; imports?: readonly string[] } = {},
): string {
  const options = optionsOf(settings);
  const head = [
    ...imports,
    ...(options.some((line) => line.includes('readFileSync('))
      ? ["import { readFileSync } from 'node:fs';"]
      : []),
    "import { Etcd3 } from 'etcd3';",
    '',
    ...(needsDnsName(settings)
      ? [
          "// On Node 25 and later, replace each IP address with a DNS name from the server's certificate.",
        ]
      : []),
    ...(options.length === 1
      ? [`const client = new Etcd3({ ${options[0]} });`]
      : ['const client = new Etcd3({', ...options.map((line) => `  ${line},`), '});']),
  ];
  return [...head, ...lines, ...(closes ? ['client.close();'] : []), ''].join('\n');
}

/** The generated certificate of a local cluster also has the name localhost. The names of any other are unknown. */
function hostsOf({ endpoints, certificates }: ClientSettings): string[] {
  const hosts = endpoints.map((endpoint) => withScheme(endpoint));
  if (certificates === undefined) return hosts;
  return hosts.map((host) => host.replace('https://127.0.0.1:', 'https://localhost:'));
}

/** A server name replaces the address, except in etcd3's login. grpc-js also sends a name that is an IP address. */
function needsDnsName(settings: ClientSettings): boolean {
  const serverName = settings.tls?.serverName ?? '';
  if (IP_ADDRESS.test(serverName)) return true;
  if (serverName !== '' && settings.user === undefined) return false;
  return hostsOf(settings).some((host) => TLS_BY_IP_ADDRESS.test(host));
}

function optionsOf(settings: ClientSettings): string[] {
  const { ca, cert, key } = pemFiles(settings);
  const { tls, user } = settings;
  const hosts = hostsOf(settings)
    .map((host) => quoted(host))
    .join(', ');
  const files = { rootCertificate: ca, privateKey: key, certChain: cert };
  const credentials = Object.entries(files).flatMap(([name, path]) =>
    path === undefined ? [] : [`${name}: readFileSync(${quoted(path)})`],
  );
  const options = [`hosts: [${hosts}]`];
  if (credentials.length > 0) options.push(`credentials: { ${credentials.join(', ')} }`);
  if (tls?.serverName) {
    options.push(`grpcOptions: { 'grpc.ssl_target_name_override': ${quoted(tls.serverName)} }`);
  }
  if (user !== undefined) {
    const password = "process.env.ETCD_PASSWORD ?? ''";
    options.push(`auth: { username: ${quoted(user)}, password: ${password} }`);
  }
  return options;
}

function body(action: KeyAction): string[] {
  switch (action.kind) {
    case 'get':
      return getLines(action);
    case 'put':
      return [`await ${operation(action)};`];
    case 'delete':
      return [`const { deleted } = await ${operation(action)};`, 'console.log(deleted);'];
    case 'watch':
      return watchLines(action);
    case 'txn':
      return transactionLines(action);
  }
}

function getLines(action: Extract<KeyAction, { kind: 'get' }>): string[] {
  const call = operation(action);
  if (!action.prefix && !action.rangeEnd)
    return [`const value = await ${call}.buffer();`, 'console.log(value);'];
  if (action.keysOnly) return [`const keys = await ${call}.keyBuffers();`, 'console.log(keys);'];
  return [`const values = await ${call}.buffers();`, 'console.log(values);'];
}

function watchLines(action: Extract<KeyAction, { kind: 'watch' }>): string[] {
  const key = literal(action.key);
  const what =
    action.rangeEnd !== undefined
      ? `inRange({ start: ${key}, end: ${literal(action.rangeEnd)} })`
      : `${action.prefix ? 'prefix' : 'key'}(${key})`;
  const from = action.startRevision ? `.startRevision('${action.startRevision}')` : '';
  return [
    `const watcher = await client.watch().${what}${from}.create();`,
    "watcher.on('put', ({ key, value }) => console.log('put', key, value));",
    "watcher.on('delete', ({ key }) => console.log('delete', key));",
  ];
}

function transactionLines({ compare, success, failure }: Transaction): string[] {
  const steps = compare.map((one, i) =>
    i === 0 ? `client.if(${condition(one)})` : `  .and(${condition(one)})`,
  );
  const list = (operations: readonly KeyOperation[]) => operations.map(operation).join(', ');
  // etcd3 requires a comparison and has no >= operator, so this uses one that is always true.
  if (steps.length === 0) steps.push("client.if('\\0', 'Version', '>', -1)");
  if (success.length > 0) steps.push(`  .then(${list(success)})`);
  if (failure.length > 0) steps.push(`  .else(${list(failure)})`);
  steps.push('  .commit();');
  return [`const { succeeded } = await ${steps.join('\n')}`, 'console.log(succeeded);'];
}

function condition({ key, target, operator, value }: Comparison): string {
  const wanted = typeof value === 'number' ? String(value) : literal(value);
  return `${literal(key)}, '${TARGETS[target]}', '${OPERATORS[operator]}', ${wanted}`;
}

function operation(action: KeyOperation): string {
  const key = literal(action.key);
  if (action.kind === 'put') {
    const lease = action.lease ? `.lease(${quoted(hexToLease(action.lease).toString())})` : '';
    const keep = action.ignoreLease ? '.ignoreLease()' : '';
    return `client.put(${key}).value(${literal(action.value)})${lease}${keep}`;
  }
  const what = action.prefix ? 'prefix' : 'key';
  if (action.kind === 'delete') return `client.delete().${what}(${key})`;
  const revision = action.revision ? `.revision(${action.revision})` : '';
  if (action.rangeEnd) {
    return `client.getAll().inRange({ start: ${key}, end: ${literal(action.rangeEnd)} })${revision}`;
  }
  return action.prefix
    ? `client.getAll().prefix(${key})${revision}`
    : `client.get(${key})${revision}`;
}

/** Returns a literal for exactly these bytes: a string for UTF-8, otherwise a buffer. */
export function literal(bytes: Uint8Array): string {
  const text = utf8Decode(bytes);
  return text === null ? `Buffer.from('${bytes.toBase64()}', 'base64')` : quoted(text);
}

export function quoted(text: string): string {
  const inner = JSON.stringify(text).slice(1, -1).replaceAll('\\"', '"').replaceAll("'", "\\'");
  return `'${inner}'`;
}

function withScheme(endpoint: string): string {
  return /^https?:\/\//.test(endpoint) ? endpoint : `http://${endpoint}`;
}
