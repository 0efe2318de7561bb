/** Calls a node's JSON gateway, on a new connection each time and without any retry. */
import { once } from 'node:events';
import { request } from 'node:http';
import { json } from 'node:stream/consumers';

interface Target {
  endpoint: string;
}

export interface GatewayResponse {
  header: { revision: string; member_id: string };
  kvs?: unknown[];
  members?: unknown[];
  token?: string;
  TTL?: string;
  /** Set for an error. */
  code?: number;
  message?: string;
}

export async function post(
  { endpoint }: Target,
  route: string,
  body: unknown,
  headers: Record<string, string> = {},
): Promise<GatewayResponse> {
  const call = request(`${endpoint}/v3/${route}`, { method: 'POST', agent: false, headers });
  const [response] = await once(call.end(JSON.stringify(body)), 'response');
  return json(response) as Promise<GatewayResponse>;
}

export function put(
  target: Target,
  key: string,
  value: string,
  lease?: number,
): Promise<GatewayResponse> {
  return post(target, 'kv/put', { key: btoa(key), value: btoa(value), lease });
}
