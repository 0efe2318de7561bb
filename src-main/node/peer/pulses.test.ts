// @module-tag integration
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, onTestFinished, test, vi } from 'vitest';
import { silentLogger } from '#base/logger.ts';
import { freeBasePort } from '#base/testing/free-ports.ts';
import { makeCertificate } from '#certificates/certificate.ts';
import { Message, MessageType } from '#proto/raftdeck/raft.ts';
import { SecurePeers } from '../tls/peers.ts';
import { PeerDialer } from './dialer.ts';
import { PulseSender, STOCKED_PULSES } from './pulses.ts';
import { PeerTransport } from './transport.ts';
import { type PeerHandler, PULSE_INTERVAL_MS } from './types.ts';

const HOST = '127.0.0.1';
const WAIT = { timeout: 10_000 };
const dir = mkdtempSync(join(tmpdir(), 'raftdeck-pulses-'));
afterAll(() => rmSync(dir, { recursive: true, force: true }));

function file(name: string, content: string) {
  writeFileSync(join(dir, name), content);
  return { flag: name, path: join(dir, name) };
}

const issuer = makeCertificate({ commonName: 'authority', isAuthority: true, days: 1 });
const { certPem, keyPem } = makeCertificate({ hosts: [HOST], days: 1, issuer });
const tls = new SecurePeers(
  {
    cert: file('cert', certPem),
    key: file('key', keyPem),
    trustedCa: file('ca', issuer.certPem),
    clientCertAuth: true,
    allowedCommonNames: [],
    allowedHostnames: [],
    minVersion: 'TLSv1.2',
    maxVersion: 'TLSv1.3',
    ciphers: undefined,
    selfSigned: undefined,
    ownCert: undefined,
    ownKey: undefined,
    checksAddresses: true,
  },
  silentLogger,
);

function identity(memberId: bigint) {
  return { clusterId: 7n, memberId, version: '', apiVersion: '', host: '', port: 0, startMs: 1 };
}

async function member(id: bigint) {
  const address = { id, host: HOST, port: await freeBasePort(1), secure: true };
  const busy = vi.fn();
  const handler = {
    busy,
    isRemoved: () => false,
    connected() {},
    messages() {},
    unreachable() {},
    ended() {},
  };
  const transport = new PeerTransport(
    { self: identity(id), listen: [address], maxRequestBytes: 1_024, logger: silentLogger, tls },
    handler as unknown as PeerHandler,
  );
  await transport.start();
  onTestFinished(() => transport.stop());
  return { address, transport, busy };
}

test('writes every pulse to the socket within one event-loop tick, and then restocks', async () => {
  const { address, busy } = await member(2n);
  const pulses = new PulseSender(new PeerDialer(identity(1n), tls), address);
  onTestFinished(() => pulses.close());
  for (const round of [1, 2]) {
    await expect.poll(() => pulses.stocked, WAIT).toBe(STOCKED_PULSES);
    const write = vi.spyOn(Socket.prototype, 'write');
    for (let i = 0; i < 20; i++) pulses.send();
    const sockets = [...write.mock.contexts] as Socket[];
    write.mockRestore();
    expect(sockets.filter(({ writableLength }) => writableLength === 0)).toHaveLength(20);
    await expect.poll(() => busy.mock.lastCall, WAIT).toEqual([1n, round * 20 * PULSE_INTERVAL_MS]);
  }
});

test('sends a pulse with the heartbeat of a busy member, also after a reconnect', async () => {
  const [a, b] = [await member(1n), await member(2n)];
  a.transport.setPeers([b.address]);
  const heartbeat = Message.create({ type: MessageType.HEARTBEAT, from: 1n, to: 2n, index: 100 });
  const sendAndCount = () => {
    a.transport.send(0, [heartbeat]);
    return b.busy.mock.calls.length;
  };
  await expect.poll(sendAndCount, WAIT).toBeGreaterThan(0);
  await b.transport.stop();
  b.busy.mockClear();
  await b.transport.start();
  await expect.poll(sendAndCount, WAIT).toBeGreaterThan(0);
});
