import type { ServerResponse } from 'node:http';
import { respond } from '../respond.ts';

/** Sends JSON with a trailing newline, as etcd does. */
export function reply(response: ServerResponse, status: number, body: unknown): void {
  respond(response, status, `${JSON.stringify(body)}\n`, 'application/json');
}

/** Responds with 405 and returns false if the method is not allowed. */
export function allows(
  method: string | undefined,
  methods: readonly string[],
  response: ServerResponse,
): boolean {
  if (method !== undefined && methods.includes(method)) return true;
  response.setHeader('allow', methods.join());
  respond(response, 405, 'Method Not Allowed\n');
  return false;
}
