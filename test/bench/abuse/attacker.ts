/** The hostile client's process. It runs the requested attack until it is killed. */
import { connect } from 'node:net';
import { constants, setPriority } from 'node:os';
import type { Address } from '../client/call.ts';
import { ATTACKS, type Attack } from './attacks.ts';

const RETRY_MS = 20;

// This process simulates another machine, so it must not take CPU time from the other processes.
setPriority(constants.priority.PRIORITY_LOW);

function strike(address: Address, attack: Attack, bytes: Buffer): void {
  const socket = connect(address);
  let failed = false;
  socket.on('error', () => {
    failed = true;
  });
  socket.on('close', () => {
    // Without a delay, a connection that is refused immediately would be retried in a busy loop.
    if (failed) setTimeout(() => strike(address, attack, bytes), RETRY_MS);
    else strike(address, attack, bytes);
  });
  socket.on('end', () => socket.destroy());
  if (attack.reads) socket.resume();
  if (bytes.length > 0) socket.write(bytes, () => attack.leaves && socket.end());
}

process.on('message', ({ name, address }: { name: string; address: Address }) => {
  const attack = ATTACKS[name] as Attack;
  const bytes = attack.bytes();
  for (let i = 0; i < attack.connections; i++) strike(address, attack, bytes);
  process.send?.('begun');
});
process.on('disconnect', () => process.exit());
