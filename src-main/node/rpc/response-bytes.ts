/** An encoded message, in one buffer or in parts that are sent without being joined. The parts must not change. */
export type ResponseBytes = Buffer | Buffer[];

export function joined(message: ResponseBytes): Buffer {
  return Array.isArray(message) ? Buffer.concat(message) : message;
}

export function lengthOf(message: ResponseBytes): number {
  return Array.isArray(message)
    ? message.reduce((sum, part) => sum + part.length, 0)
    : message.length;
}
