/** Selects a proxy from environment variables, by the rules of Go programs such as etcdctl. */
import { BlockList, isIP } from 'node:net';
import { hostAndPort } from '../endpoint.ts';

export interface EnvironmentProxy {
  url: string;
  /** The variable that sets the proxy, for error messages. */
  variable: string;
  /** The proxy applies only if a direct connection fails. */
  isFallback: boolean;
}

/** The variables to try if Go's is unset, in their documented order. */
const FALLBACKS = ['GRPC_PROXY', 'HTTPS_PROXY', 'HTTP_PROXY', 'ALL_PROXY'];

/** Returns the proxy for a host:port, or null if none applies. gRPC uses HTTPS_PROXY even without TLS. */
export function environmentProxy(
  address: string,
  env: NodeJS.ProcessEnv = process.env,
  variable: 'HTTPS_PROXY' | 'HTTP_PROXY' = 'HTTPS_PROXY',
): EnvironmentProxy | null {
  const standard = readVariable(variable, env);
  const found = standard ?? FALLBACKS.map((name) => readVariable(name, env)).find(Boolean);
  if (found === undefined) return null;
  const isFallback = standard === undefined;
  const exceptions =
    (isFallback && readVariable('NO_GRPC_PROXY', env)) || readVariable('NO_PROXY', env);
  if (exceptions !== undefined && isExcepted(address, exceptions.value)) return null;
  const { name, value } = found;
  return { url: value.includes('://') ? value : `http://${value}`, variable: name, isFallback };
}

function readVariable(
  variable: string,
  env: NodeJS.ProcessEnv,
): { name: string; value: string } | undefined {
  return [variable, variable.toLowerCase()]
    .map((name) => ({ name, value: (env[name] ?? '').trim() }))
    .find(({ value }) => value !== '');
}

function isExcepted(address: string, list: string): boolean {
  const { host, port } = hostAndPort(address);
  return list
    .toLowerCase()
    .split(/[\s,]+/)
    .some((rule) => {
      const [, name = rule, wanted] = /^(\[.+\]|[^:]+):(\d+)$/.exec(rule) ?? [];
      if (name === '' || (wanted !== undefined && Number(wanted) !== port)) return false;
      return name === '*' || matches(host, name.replace(/^\[|\]$/g, ''));
    });
}

function matches(host: string, rule: string): boolean {
  if (isIP(host) !== 0) return isInNetwork(host, rule);
  const domain = rule.replace(/^\*?\./, '');
  return host.endsWith(`.${domain}`) || (host === domain && !/^\*?\./.test(rule));
}

/** The rule is an address, or a network such as 10.0.0.0/8. */
function isInNetwork(host: string, rule: string): boolean {
  const [network = '', bits] = rule.split('/');
  const family = isIP(network);
  if (family === 0 || family !== isIP(host)) return false;
  const type = family === 6 ? 'ipv6' : 'ipv4';
  const list = new BlockList();
  try {
    list.addSubnet(network, bits === undefined ? (family === 6 ? 128 : 32) : Number(bits), type);
  } catch {
    // An invalid network matches nothing.
    return false;
  }
  return list.check(host, type);
}
