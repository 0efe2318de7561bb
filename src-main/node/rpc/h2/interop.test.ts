// @module-tag integration
import { execFile } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { connect } from 'node:http2';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { Metadata } from '@grpc/grpc-js';
import { afterEach, describe, expect, it } from 'vitest';
import { seededRandom } from '#base/prng.ts';
import { has, programPath } from '#test/support/programs/find.ts';
import { bidi, unary } from '../service.ts';
import { RpcError, RpcStatus } from '../status.ts';
import { Chat, chat, Say, say, serve, stopAll } from '../testing/harness.ts';
import { MAX_FRAME_BYTES } from './limits.ts';
import { grpcMessage } from './testing/raw-client.ts';

const run = promisify(execFile);

afterEach(stopAll);

describe('with third-party clients, the server', () => {
  it('decodes random headers from nghttp2, with Huffman coding and the dynamic table', async () => {
    const { client } = await serve([
      unary(Say, async (_text, { metadata }) => {
        const bin = metadata.get('x-bin');
        return `${String(metadata.get('x-text'))} ${Buffer.isBuffer(bin) ? bin.toString('hex') : ''}`;
      }),
    ]);
    const random = seededRandom(9113);
    const octets = (least: number, most: number): Buffer =>
      Buffer.from(
        Array.from({ length: 1 + random.below(100) }, () => least + random.below(most - least)),
      );
    for (let i = 0; i < 300; i++) {
      const metadata = new Metadata();
      const text = octets(0x21, 0x7f).toString('latin1');
      const bin = octets(0, 256);
      metadata.set('x-text', text);
      metadata.set('x-bin', bin);
      expect(await say(client, '', { metadata })).toBe(`${text} ${bin.toString('hex')}`);
    }
  });

  it('fails only the call whose handler throws synchronously', async () => {
    const { client } = await serve([
      unary(Say, async (text) => text),
      bidi(Chat, () => {
        throw new RpcError(RpcStatus.ABORTED, 'at once');
      }),
    ]);
    const { call, failure } = chat(client);
    call.resume();
    expect(await failure).toMatchObject({ code: RpcStatus.ABORTED, details: 'at once' });
    expect(await say(client, 'still here')).toBe('still here');
  });

  it('serves many concurrent calls on one connection', async () => {
    const { client } = await serve([unary(Say, async (text) => text.repeat(1000))]);
    const texts = Array.from({ length: 300 }, (_, i) => `<${i}>`);
    const responses = await Promise.all(texts.map((text) => say(client, text)));
    expect(responses).toEqual(texts.map((text) => text.repeat(1000)));
  });

  it('closes an idle node:http2 session immediately when it stops', async () => {
    const { server, port } = await serve([]);
    const session = connect(`http://127.0.0.1:${port}`);
    await new Promise((resolve) => session.once('remoteSettings', resolve));
    const goodbye = new Promise<number>((resolve) => session.once('goaway', resolve));
    const closed = new Promise((resolve) => session.once('close', resolve));
    await server.stop(30_000);
    expect(await goodbye).toBe(0);
    await closed;
  });

  it.skipIf(!has('curl'))('responds to curl', async () => {
    const { port } = await serve([]);
    const args = ['-sS', '--http2-prior-knowledge', '-o', '-', '-D', '-'];
    const { stdout } = await run(programPath('curl'), [...args, `http://127.0.0.1:${port}/health`]);
    expect(stdout).toMatch(/^HTTP\/2 405/);
    expect(stdout).toContain('grpc-status: 13');
  });

  it.skipIf(!has('nghttp'))('responds to nghttp', async () => {
    const { port } = await serve([]);
    const { stdout } = await run(programPath('nghttp'), ['-nv', `http://127.0.0.1:${port}/health`]);
    expect(stdout).toContain(':status: 405');
  });

  it.skipIf(!has('nghttp'))(
    'accepts priorities, padding and CONTINUATION from nghttp',
    async () => {
      const { port } = await serve([unary(Say, (text) => Promise.resolve(text))]);
      const dir = await mkdtemp(join(tmpdir(), 'raftdeck-h2-'));
      try {
        await writeFile(join(dir, 'body'), grpcMessage('padded'));
        const headers = ['content-type: application/grpc', 'te: trailers'].flatMap((h) => [
          '-H',
          h,
        ]);
        // Sends padded headers that span several frames, with a priority.
        const args = ['-v', '-b', '100', '--weight=99', '--continuation', '-d', join(dir, 'body')];
        const url = `http://127.0.0.1:${port}${Say.path}`;
        const { stdout } = await run(programPath('nghttp'), [...args, ...headers, url]);
        // nghttp logs the size of the entire block. The bytes beyond one frame were sent in CONTINUATION frames.
        const sent = Number(/send HEADERS frame <length=(\d+)/.exec(stdout)?.[1]);
        expect(sent).toBeGreaterThan(MAX_FRAME_BYTES);
        // Current versions send the priority as a header instead of a frame.
        expect(stdout).toMatch(/PRIORITY|priority: u=/);
        expect(stdout).toContain('grpc-status: 0');
        expect(stdout).toContain('padded');
      } finally {
        await rm(dir, { recursive: true });
      }
    },
  );

  it.skipIf(!has('h2load'))('serves every request of h2load', async () => {
    const { port } = await serve([unary(Say, (text) => Promise.resolve(text))]);
    const dir = await mkdtemp(join(tmpdir(), 'raftdeck-h2-'));
    try {
      await writeFile(join(dir, 'body'), grpcMessage('loaded'));
      const headers = ['content-type: application/grpc', 'te: trailers'].flatMap((h) => ['-H', h]);
      const load = ['-n', '3000', '-c', '5', '-m', '20', '-d', join(dir, 'body')];
      const url = `http://127.0.0.1:${port}${Say.path}`;
      const { stdout } = await run(programPath('h2load'), [...load, ...headers, url]);
      expect(stdout).toContain('3000 succeeded, 0 failed, 0 errored, 0 timeout');
      expect(stdout).toContain('3000 2xx');
    } finally {
      await rm(dir, { recursive: true });
    }
  });
});
