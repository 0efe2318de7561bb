import { Writable } from 'node:stream';
import { expect, it } from 'vitest';
import { streamLogger } from './logger.ts';

it('keeps running after a write to the log stream fails with EPIPE', async () => {
  const closed = new Writable({ write: (_chunk, _encoding, done) => done(new Error('EPIPE')) });
  const isClosed = new Promise((resolve) => closed.on('close', resolve));
  const logger = streamLogger('warn', closed);
  // Without the logger's error listener, a stream error would crash the process.
  logger.warn('an unread warning');
  await isClosed;
  logger.error('an unread error');
  expect(closed.errored?.message).toBe('EPIPE');
});
