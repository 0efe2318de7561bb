import { onTestFinished } from 'vitest';
import { EtcdConnection } from '../connection.ts';

type Options = ConstructorParameters<typeof EtcdConnection>[1];

/** Returns a connection that is closed when the test ends. */
export function connect(endpoints: string[], options: Options = {}): EtcdConnection {
  const connection = new EtcdConnection(endpoints, options);
  onTestFinished(() => connection.dispose());
  return connection;
}

/** Connects in advance, because connecting could use up a short call timeout on a busy machine. */
export async function connected(endpoint: string, options: Options = {}): Promise<EtcdConnection> {
  const connection = connect([endpoint], options);
  await connection.candidates()[0]?.ready(30_000);
  return connection;
}
