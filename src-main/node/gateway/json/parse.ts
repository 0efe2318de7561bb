import { errorMessage } from '#base/errors.ts';
import { RpcError, RpcStatus } from '../../rpc/status.ts';

/** Matches integers that may lose precision as a JavaScript number. */
const LONG_NUMBER = /[:[,\s]-?\d{16}/;
/** Strings are matched only to skip them. */
const STRING_OR_LONG = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\b\d{16,}(?![\d.eE])/gs;
const STRING_OR_BRACE = /"[^"\\]*(?:\\.[^"\\]*)*"|[{}]/gs;

/**
 * Parses consecutive JSON objects and ignores trailing text, as etcd's gateway does. Long integers are returned as
 * strings to keep their precision. Throws RpcError for invalid JSON.
 */
export function parseObjects(text: string): unknown[] {
  const exact = LONG_NUMBER.test(text)
    ? text.replace(STRING_OR_LONG, (match) => (match.startsWith('"') ? match : `"${match}"`))
    : text;
  try {
    return [JSON.parse(exact)];
  } catch (error) {
    const parts = objectsIn(exact);
    // A single object that spans the entire text has already failed to parse.
    if (parts.length === 0 || parts[0]?.length === exact.length) throw noJson(error);
    return parts.map(parseObject);
  }
}

function parseObject(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch (error) {
    throw noJson(error);
  }
}

function noJson(error: unknown): RpcError {
  return new RpcError(
    RpcStatus.INVALID_ARGUMENT,
    `the request is not valid JSON: ${errorMessage(error)}`,
  );
}

function objectsIn(text: string): string[] {
  const parts: string[] = [];
  let depth = 0;
  let start = 0;
  for (const { 0: token, index } of text.matchAll(STRING_OR_BRACE)) {
    if (token === '{') depth++;
    else if (token === '}') depth--;
    if (depth > 0 || token !== '}') continue;
    parts.push(text.slice(start, index + 1));
    start = index + 1;
  }
  return parts;
}
