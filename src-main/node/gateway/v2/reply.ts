import type { ServerResponse } from 'node:http';
import { Pacer, type Steps } from '../../mvcc/pacer.ts';
import { respond } from '../respond.ts';
import type { V2Node } from './layout.ts';

const PART_CHARS = 64 * 1024;

/** Sends JSON with a trailing newline, as etcd does. */
export function reply(response: ServerResponse, status: number, body: unknown): void {
  respond(response, status, `${JSON.stringify(body)}\n`, 'application/json');
}

/** Like `reply` for the GET of a directory, which is converted in slices. */
export async function replyWithListing(response: ServerResponse, node: V2Node): Promise<void> {
  const parts = await new Pacer(setImmediate).run(listingSteps(node));
  respond(response, 200, parts.length === 1 ? (parts[0] as Buffer) : parts, 'application/json');
}

function* listingSteps(node: V2Node): Steps<Buffer[]> {
  const parts: Buffer[] = [];
  let text = '{"action":"get","node":';
  for (const piece of jsonPieces(node)) {
    text += piece;
    if (text.length >= PART_CHARS) {
      parts.push(Buffer.from(text));
      text = '';
    }
    yield piece.length;
  }
  return [...parts, Buffer.from(`${text}}\n`)];
}

function* jsonPieces(node: V2Node): Generator<string, undefined> {
  const text = JSON.stringify({ ...node, nodes: node.nodes && [] });
  // Only numbers follow the list, so no key can contain the last bracket.
  const end = node.nodes === undefined ? text.length : text.lastIndexOf(']');
  yield text.slice(0, end);
  if (node.nodes === undefined) return;
  for (const [i, child] of node.nodes.entries()) {
    if (i > 0) yield ',';
    yield* jsonPieces(child);
  }
  yield text.slice(end);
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
