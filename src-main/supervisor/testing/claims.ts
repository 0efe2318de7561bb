/** Acts as another process that claims ports. */
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { onTestFinished } from 'vitest';

/** Holds the claim until the test ends. Returns false if the port is already claimed. */
export function claimAsOther(port: number): Promise<boolean> {
  const socket = createSocket('udp4');
  onTestFinished(() => void socket.close());
  return once(socket.bind(port, '127.0.0.1'), 'listening').then(
    () => true,
    () => false,
  );
}
