import { once } from 'node:events';
import { connect } from 'node:net';
import { PassThrough } from 'node:stream';
import { expect, it, onTestFinished } from 'vitest';
import { CodedError } from '#base/errors.ts';
import { PortForwarder } from './port-forwarder.ts';

const MEMBER = 'etcd-1:2379';

it('reports why a connection failed before the tunnel returned it', async () => {
  const cause = new CodedError('Unavailable', 'the SSH host cannot reach the member');
  const forwarder = new PortForwarder({
    open: async () => {
      const stream = new PassThrough().destroy(cause);
      await once(stream, 'error');
      return stream;
    },
    dispose: () => {},
  });
  onTestFinished(() => forwarder.dispose());
  const client = connect(forwarder.path(MEMBER)).on('error', () => {});
  await new Promise((resolve) => client.resume().once('close', resolve));
  expect(forwarder.failure(MEMBER)).toBe(cause);
  await expect(forwarder.open(MEMBER)).rejects.toBe(cause);
});
