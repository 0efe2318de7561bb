// @module-tag integration
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { type IncomingHttpHeaders, request } from 'node:http';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { decode, encode } from '@msgpack/msgpack';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { WebSocket } from 'ws';
import { silentLogger } from '#base/logger.ts';
import { MAX_FRAME_BYTES, type ServerFrame } from '#contract/wire.ts';
import { type App, createApp } from '#services/app/app.ts';
import { StaticFiles } from '../security/static-files.ts';
import { isLoopbackHost, isSameOrigin } from './access.ts';
import { listenAgain } from './last-port.ts';
import { BrowserServer } from './server.ts';

const run = promisify(execFile);

let dir: string;
let app: App;
let server: BrowserServer;
let url: URL;
let cookie: string;

interface Reply {
  status: number;
  headers: IncomingHttpHeaders;
  body: string;
}

/** Avoids fetch, which would normalize the paths and headers under test. */
function get(path: string, headers: Record<string, string> = {}, method = 'GET'): Promise<Reply> {
  return new Promise((resolve, reject) => {
    const options = { host: '127.0.0.1', port: url.port, path, method, headers };
    const outgoing = request(options, (response) => {
      let body = '';
      response.setEncoding('utf8');
      response.on('data', (chunk: string) => {
        body += chunk;
      });
      response.on('end', () => {
        resolve({ status: response.statusCode ?? 0, headers: response.headers, body });
      });
    });
    outgoing.on('error', reject);
    outgoing.end();
  });
}

const page = (path: string, headers: Record<string, string> = {}) =>
  get(path, { cookie, ...headers });

beforeAll(async () => {
  dir = await mkdtemp(join(tmpdir(), 'raftdeck-browser-'));
  const renderer = join(dir, 'renderer');
  await mkdir(join(renderer, 'assets'), { recursive: true });
  await writeFile(join(renderer, 'index.html'), '<!doctype html><title>Raftdeck</title>');
  await writeFile(join(renderer, 'assets', 'app.js'), 'export {};');
  await writeFile(join(renderer, 'assets', 'font.woff2'), 'x');
  await writeFile(join(renderer, 'assets', 'run.sh'), 'x');
  await writeFile(join(renderer, '.env.json'), '{}');
  await writeFile(join(dir, 'secret.json'), '{"secret":1}');
  await symlink(join(dir, 'secret.json'), join(renderer, 'link.json'));
  app = await createApp({
    dataDir: join(dir, 'data'),
    hostKind: 'browser',
    logger: silentLogger,
  });
  server = new BrowserServer(app, new StaticFiles(renderer), silentLogger);
  url = new URL(await server.listen(0));
  const entered = await get(`/${url.search}`);
  cookie = (entered.headers['set-cookie']?.[0] ?? '').split(';')[0] ?? '';
});

afterAll(async () => {
  await server?.close();
  await app?.close();
  await rm(dir, { recursive: true, force: true });
});

describe('access control', () => {
  it('listens on loopback, with a token of 32 bytes', () => {
    expect(url.hostname).toBe('127.0.0.1');
    expect(Buffer.from(url.searchParams.get('token') ?? '', 'base64url')).toHaveLength(32);
  });

  it('exchanges the token for an HttpOnly, SameSite=Strict cookie', async () => {
    const response = await get(`/${url.search}`);
    expect(response.status).toBe(200);
    const [header = ''] = response.headers['set-cookie'] ?? [];
    expect(header).toMatch(/; HttpOnly; SameSite=Strict; Path=\/$/);
    expect(header).not.toContain(url.searchParams.get('token'));
  });

  it('binds the cookie of a browser to a secret path', async () => {
    const browser = { 'sec-fetch-mode': 'navigate' };
    const { headers, body } = await get(`/${url.search}`, browser);
    const [, home = ''] = /; Path=(\/[\w-]{43}\/)$/.exec(headers['set-cookie']?.[0] ?? '') ?? [];
    expect(body).toContain(`url=${home}"`);
    expect((await get(home)).status).toBe(401);
    expect((await page(home)).body).toContain('<title>Raftdeck');
    expect((await page(`${home}assets/app.js`)).status).toBe(200);
    expect((await page(`${home}../secret.json`)).status).toBe(404);
    const socket = open({}, `${home}ws`);
    await once(socket, 'open');
    socket.close();
  });

  it('redirects a browser to the secret path, unless another site has linked to the address', async () => {
    const from = (site: string) =>
      get(`/${url.search}`, { 'sec-fetch-mode': 'navigate', 'sec-fetch-site': site });
    const { status, headers } = await from('none');
    expect(status).toBe(303);
    expect(headers['set-cookie']?.[0]).toContain(`; Path=${headers.location}`);
    expect((await from('cross-site')).status).toBe(200);
  });

  // Only root can run a process as another user.
  it.skipIf(process.getuid?.() !== 0)(
    'rejects a ticket URL from another user, and keeps it valid for its owner',
    async () => {
      const { search } = new URL(server.addressToOpen());
      // The client is bash, because Node may be in root's private folder, and some builds of Node 20 disable setuid().
      const script = 'exec 3<>"/dev/tcp/$1/$2" && printf %s "$3" >&3 && head -n 1 <&3';
      const text = `GET /${search} HTTP/1.1\r\nHost: ${url.host}\r\n\r\n`;
      const args = ['-c', script, 'bash', url.hostname, url.port, text];
      const { stdout } = await run('bash', args, { uid: 65_534, cwd: '/' });
      expect(stdout).toBe('HTTP/1.1 401 Unauthorized\r\n');
      expect((await get(`/${search}`)).headers['set-cookie']).toBeDefined();
    },
  );

  it('accepts a ticket URL only once', async () => {
    const { search } = new URL(server.addressToOpen());
    expect((await get(`/${search}`, {}, 'HEAD')).status).toBe(401);
    expect((await get(`/${search}`)).headers['set-cookie']).toBeDefined();
    expect((await get(`/${search}`)).status).toBe(401);
    expect((await get(`/${url.search}`)).status).toBe(200);
  });

  it.each(['/', '/?token=', '/?token=wrong', '/index.html', '/assets/app.js'])(
    'rejects %s without a valid token, and explains why',
    async (path) => {
      const response = await get(path);
      expect(response.status).toBe(401);
      expect(response.body).toContain('token');
      expect(response.headers['set-cookie']).toBeUndefined();
    },
  );

  it('rejects a wrong cookie', async () => {
    const [name] = cookie.split('=');
    expect((await get('/', { cookie: `${name}=wrong` })).status).toBe(401);
    expect((await get('/', { cookie: `other=1; ${cookie}` })).status).toBe(200);
  });

  it.each(['evil.example', 'evil.example:1', '127.0.0.1.evil.example', 'localhost@evil', ':1'])(
    'rejects the host %j, even with a token or cookie',
    async (host) => {
      expect((await page('/', { host })).status).toBe(403);
      expect((await get(`/${url.search}`, { host })).headers['set-cookie']).toBeUndefined();
    },
  );

  it('rejects cross-origin requests', async () => {
    expect((await page('/', { origin: 'http://evil.example' })).status).toBe(403);
    expect((await page('/', { origin: 'null' })).status).toBe(403);
    expect((await page('/', { origin: url.origin })).status).toBe(200);
  });

  it('accepts a loopback host on any port, but an origin only on the same port', () => {
    expect(isLoopbackHost('localhost:9999')).toBe(true);
    expect(isLoopbackHost('[::1]:80')).toBe(true);
    expect(isLoopbackHost(undefined)).toBe(false);
    expect(isSameOrigin('http://localhost:1', 'localhost:1')).toBe(true);
    expect(isSameOrigin('http://localhost:2', 'localhost:1')).toBe(false);
    expect(isSameOrigin(undefined, 'localhost:1')).toBe(false);
  });
});

describe('the static file server', () => {
  it.each([
    ['/', 'text/html; charset=utf-8'],
    ['/assets/app.js', 'text/javascript; charset=utf-8'],
    ['/assets/font.woff2', 'font/woff2'],
  ])('serves %s as %s', async (path, type) => {
    const response = await page(path);
    expect([response.status, response.headers['content-type']]).toEqual([200, type]);
  });

  it.each([
    '/../secret.json',
    '/assets/../../secret.json',
    '/%2e%2e/secret.json',
    '/..%2fsecret.json',
    '/assets/%2e%2e%2f%2e%2e%2fsecret.json',
    '/..\\secret.json',
    '/%5c..%5csecret.json',
    '//secret.json',
    '/link.json',
    '/.env.json',
    '/assets/run.sh',
    '/assets',
    '/nothing.js',
    '/%00',
    '/%',
    '/index.html/',
  ])('does not serve %s', async (path) => {
    const response = await page(path);
    expect(response.status).toBe(404);
    expect(response.body).not.toContain('secret');
  });

  it('supports HEAD and rejects POST', async () => {
    expect((await get('/', { cookie }, 'POST')).status).toBe(405);
    const head = await get('/', { cookie }, 'HEAD');
    expect([head.status, head.body]).toEqual([200, '']);
  });

  it.each(['/', '/nothing', '/assets/app.js'])(
    'sends the security headers with %s',
    async (path) => {
      const { headers } = await page(path);
      const policy = headers['content-security-policy'] ?? '';
      expect(policy).toContain("default-src 'none'");
      expect(policy).toContain("script-src 'self'");
      expect(policy).toContain("frame-ancestors 'none'");
      expect(policy).not.toMatch(/unsafe|\*|https?:/);
      expect(headers).toMatchObject({
        'x-content-type-options': 'nosniff',
        'referrer-policy': 'no-referrer',
        'cache-control': 'no-store',
      });
    },
  );

  it('responds with 400 to invalid HTTP, and keeps serving', async () => {
    const socket = connect(Number(url.port), '127.0.0.1');
    socket.write('\x00\x01 nonsense\r\n\r\n');
    const [data] = (await once(socket, 'data')) as [Buffer];
    expect(data.toString()).toMatch(/^HTTP\/1\.1 400/);
    socket.destroy();
    expect((await page('/')).status).toBe(200);
  });
});

function open(headers: Record<string, string> = {}, path = '/ws'): WebSocket {
  return new WebSocket(`ws://${url.host}${path}`, {
    headers: { cookie, origin: url.origin, ...headers },
  });
}

/** Returns the HTTP status that rejects the upgrade. */
async function refusal(socket: WebSocket): Promise<number> {
  socket.on('error', () => {});
  const [, response] = (await once(socket, 'unexpected-response')) as [
    unknown,
    { statusCode: number },
  ];
  return response.statusCode;
}

async function ask(socket: WebSocket, frame: unknown): Promise<ServerFrame> {
  const response = once(socket, 'message');
  socket.send(encode(frame));
  const [data] = (await response) as [Buffer];
  return decode(data) as ServerFrame;
}

describe('the WebSocket endpoint', () => {
  it('responds to calls', async () => {
    const socket = open();
    await once(socket, 'open');
    const frame = await ask(socket, { t: 'call', id: 1, name: 'app.info', input: {} });
    expect(frame).toMatchObject({ t: 'result', id: 1, output: { host: 'browser' } });
    socket.close();
  });

  it.each([
    ['a foreign origin', { origin: 'http://evil.example' }, 403],
    ['another port of this machine', { origin: 'http://127.0.0.1:1' }, 403],
    ['a rebound host', { host: 'evil.example', origin: 'http://evil.example' }, 403],
    ['no cookie', { cookie: '' }, 401],
    ['a wrong cookie', { cookie: 'raftdeck=1' }, 401],
  ] as [string, Record<string, string>, number][])('rejects %s', async (_, headers, status) => {
    expect(await refusal(open(headers))).toBe(status);
  });

  it('rejects a client without an origin, and other paths', async () => {
    const bare = new WebSocket(`ws://${url.host}/ws`, { headers: { cookie } });
    expect(await refusal(bare)).toBe(403);
    expect(await refusal(open({}, '/other'))).toBe(404);
  });

  it.each([
    ['text', 'hello', 1007],
    ['what is no MessagePack', Buffer.from([0xc1]), 1007],
    ['half a message', encode({ t: 'call' }).slice(0, 4), 1007],
    ['what is no frame', encode(42), 1008],
    ['a frame without id', encode({ t: 'call', name: 'app.info' }), 1008],
  ] as [string, string | Uint8Array, number][])('closes on %s', async (_, data, code) => {
    const socket = open();
    await once(socket, 'open');
    socket.send(data);
    const [closed] = (await once(socket, 'close')) as [number];
    expect(closed).toBe(code);
  });

  it('returns an error for a malformed frame with an ID, and keeps the connection open', async () => {
    const socket = open();
    await once(socket, 'open');
    const refused = await ask(socket, { t: 'call', id: 9, name: 5 });
    expect(refused).toMatchObject({ t: 'error', id: 9, error: { code: 'InvalidArgument' } });
    const next = await ask(socket, { t: 'call', id: 10, name: 'app.info' });
    expect(next).toMatchObject({ t: 'result', id: 10 });
    socket.close();
  });

  it('closes the connection on an oversized frame, and keeps serving', async () => {
    const socket = open();
    await once(socket, 'open');
    socket.on('error', () => {});
    socket.send(Buffer.alloc(MAX_FRAME_BYTES + 1));
    const [code] = (await once(socket, 'close')) as [number];
    expect([1006, 1009]).toContain(code);
    expect((await page('/')).status).toBe(200);
  });
});

describe('listen', () => {
  it('reports a port that is in use', async () => {
    const second = new BrowserServer(app, new StaticFiles(dir), silentLogger);
    await expect(second.listen(Number(url.port))).rejects.toMatchObject({
      code: 'PortInUse',
      message: `port ${url.port} is already in use`,
    });
  });

  it('reuses the previous port unless it is taken', async () => {
    const start = async () => {
      const next = new BrowserServer(app, new StaticFiles(dir), silentLogger);
      const address = await listenAgain((port) => next.listen(port), dir);
      return { next, port: new URL(address).port };
    };
    const first = await start();
    await first.next.close();
    const again = await start();
    expect(again.port).toBe(first.port);
    const beside = await start();
    expect(beside.port).not.toBe(first.port);
    await Promise.all([again.next.close(), beside.next.close()]);
  });

  it('responds with 503 and a build hint if the renderer files are missing', async () => {
    const empty = new BrowserServer(app, new StaticFiles(join(dir, 'none')), silentLogger);
    const address = new URL(await empty.listen(0));
    const entered = await fetch(address);
    const own = (entered.headers.get('set-cookie') ?? '').split(';')[0] ?? '';
    const response = await fetch(address.origin, { headers: { cookie: own } });
    expect([response.status, await response.text()]).toEqual([
      503,
      expect.stringContaining('npm run build'),
    ]);
    await empty.close();
  });
});
