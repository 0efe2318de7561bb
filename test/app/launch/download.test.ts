/** The first start with Electron's real installer, against a mirror and a proxy on loopback. */
import { mkdirSync, readdirSync, rmSync } from 'node:fs';
import type { ServerResponse } from 'node:http';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { closedEndpoint } from '#base/testing/free-ports.ts';
import { until } from '#base/testing/wait.ts';
import { inFull } from '#test/support/full.ts';
import { Checkout, type Launch } from './checkout.ts';
import { ARCHIVE, type Mirror, startMirror, startProxy } from './mirror.ts';

async function setUp(options?: { tls: boolean }): Promise<{ checkout: Checkout; mirror: Mirror }> {
  const checkout = await Checkout.create();
  return { checkout, mirror: await startMirror(checkout, options) };
}

/** Checks that the downloaded script has run, and removes it for the next download. */
async function expectWindow(checkout: Checkout, launch: Launch): Promise<void> {
  await checkout.started(launch);
  expect(await launch.exit, launch.stderr()).toBe(0);
  const installed = ['node_modules/electron/dist', 'node_modules/electron/path.txt'];
  for (const path of [...installed, '../electron-cache', '../data/window.log']) {
    rmSync(join(checkout.root, path), { recursive: true });
  }
}

/** Returns the message of a start that uses the browser, and stops that start. */
async function messageOf(launch: Launch): Promise<string> {
  const message = await launch.fallsBack();
  await launch.interrupt();
  return message;
}

function sendHalf(response: ServerResponse, then?: () => void): void {
  response.writeHead(200, { 'Content-Length': ARCHIVE.length });
  response.write(ARCHIVE.subarray(0, ARCHIVE.length / 2), then);
}

describe.runIf(process.platform === 'linux')('the download of Electron', inFull, () => {
  it('uses the proxy, certificate file and mirror of .npmrc, with and without npm start', async () => {
    const { checkout, mirror } = await setUp({ tls: true });
    const proxy = await startProxy(mirror);
    const cafile = checkout.write('company.pem', mirror.caPem);
    const settings = `https-proxy=${proxy.url}\ncafile=${cafile}\nelectron_mirror=${mirror.url}\n`;
    checkout.write('../user-npmrc', settings);
    // npm's settings take precedence over these.
    const closed = await closedEndpoint();
    const env = { HTTPS_PROXY: closed, ELECTRON_MIRROR: `${closed}/` };
    await expectWindow(checkout, checkout.launch([], env));
    const scripts = { start: 'node bin/raftdeck app' };
    const manifest = { version: '0.0.0', scripts };
    checkout.write('package.json', JSON.stringify(manifest));
    await expectWindow(checkout, checkout.run(['npm', 'start', '--no-update-notifier'], env));
    expect(proxy.asked).toHaveLength(2);
  });

  it("uses the usual variables, and npm's noproxy, ca and strict-ssl", async () => {
    const { checkout, mirror } = await setUp({ tls: true });
    const proxy = await startProxy(mirror);
    const NODE_EXTRA_CA_CERTS = checkout.write('company.pem', mirror.caPem);
    await expectWindow(
      checkout,
      checkout.launch([], { HTTPS_PROXY: proxy.url, NODE_EXTRA_CA_CERTS }),
    );
    checkout.write('.npmrc', `noproxy=a.example,127.0.0.1\nca[]=${JSON.stringify(mirror.caPem)}\n`);
    await expectWindow(checkout, checkout.launch([], { HTTPS_PROXY: proxy.url }));
    checkout.write('.npmrc', 'strict-ssl=false\n');
    const socks = await startProxy(mirror, 'socks');
    const ELECTRON_MIRROR = `https://localhost:${mirror.port}/`;
    await expectWindow(checkout, checkout.launch([], { ALL_PROXY: socks.url, ELECTRON_MIRROR }));
    expect([proxy.asked.length, socks.asked.length, mirror.requests]).toEqual([1, 1, 3]);
  });

  it("sends the password in a mirror's URL only to that mirror, and never shows it", async () => {
    const { checkout, mirror: storage } = await setUp();
    const mirror = await startMirror(checkout);
    mirror.respond = (response) => {
      const isAllowed = response.req.headers.authorization === `Basic ${btoa('me:s3cret@')}`;
      response.writeHead(isAllowed ? 302 : 401, { Location: storage.url }).end();
    };
    storage.respond = (response) => response.end(response.req.headers.authorization ?? ARCHIVE);
    const as = (user: string) => ({
      ELECTRON_MIRROR: mirror.url.replace('//', `//${user}:s3cret%40@`),
    });
    await expectWindow(checkout, checkout.launch([], as('me')));
    const refused = await messageOf(checkout.launch([], as('other')));
    expect(refused).toContain('Response code 401');
    expect(refused + checkout.log).not.toContain('s3cret');
  });

  it('names the real cause of each failure, without the password of the proxy', async () => {
    const { checkout, mirror } = await setUp({ tls: true });
    const { url } = await startProxy(mirror);
    const failure = (env = {}) => messageOf(checkout.launch(['--download-electron'], env));
    expect(await failure()).toMatch(/\(unable to verify the first certificate.* for https:/);
    checkout.env.NODE_EXTRA_CA_CERTS = checkout.write('company.pem', mirror.caPem);
    const refused = await failure({ https_proxy: url.replace('me:', 'other:') });
    expect(refused).toMatch(/\(Proxy .*\(407\)/);
    expect(refused + checkout.log).not.toContain('s3cret');
    expect(await failure({ https_proxy: await closedEndpoint() })).toContain('ECONNREFUSED');
    mirror.respond = (response) => response.end('<html>Please log in</html>');
    expect(await failure()).toMatch(/checksum .* did not match/);
    mirror.respond = (response) => sendHalf(response, () => response.destroy());
    expect(await failure()).toMatch(/ after \d+ bytes of https:/);
    mirror.respond = (response) => response.end(ARCHIVE);
    const unpacker = 'node_modules/@electron-internal/extract-zip';
    const binaries = readdirSync(join(checkout.root, unpacker)).filter((name) =>
      /\.node$/.test(name),
    );
    for (const name of binaries) checkout.write(join(unpacker, name), 'blocked');
    expect(await failure()).toMatch(/cannot load its unpacker \(.*\.node: .*\n.*\n.*Smart App/);
  });

  it('is not repeated after a failure, until the user requests it or changes a setting', async () => {
    const { checkout, mirror } = await setUp();
    mirror.respond = (response) => response.writeHead(404).end();
    const cause = `Electron could not be downloaded (Response code 404 (Not Found) for ${mirror.url}v`;
    expect(await messageOf(checkout.launch())).toContain(`No Electron window: ${cause}`);
    expect(checkout.log).toContain('Response code 404');
    expect(await messageOf(checkout.launch())).toContain(`at an earlier start, ${cause}`);
    expect(mirror.requests).toBe(1);
    checkout.env.ELECTRON_MIRROR = `${mirror.url}other/`;
    await messageOf(checkout.launch());
    expect(mirror.requests).toBe(2);
    mirror.respond = (response) => response.end(ARCHIVE);
    rmSync(join(checkout.root, '../programs/google-chrome.opened'));
    await expectWindow(checkout, checkout.launch(['--download-electron']));
  });

  it('shows progress, and continues for longer than the timeout while data arrives', async () => {
    const { checkout, mirror } = await setUp();
    mirror.respond = (response) => {
      response.writeHead(200, { 'Content-Length': ARCHIVE.length });
      let sent = 0;
      const timer = setInterval(() => {
        response.write(ARCHIVE.subarray(sent, sent + 20_000));
        sent += 20_000;
        if (sent >= ARCHIVE.length) response.end();
      }, 150);
      response.on('close', () => clearInterval(timer));
    };
    const launch = checkout.launch([], { RAFTDECK_START_TIMEOUT: '4' });
    await expectWindow(checkout, launch);
    expect(launch.stderr().match(/^Downloaded 0\.\d MB of 1\.0 MB, \d+ %$/gm)).not.toBeNull();
  });

  it('stops on Ctrl-C and on a stall, and leaves no partial file', async () => {
    const { checkout, mirror } = await setUp();
    mirror.respond = sendHalf;
    const TMPDIR = join(checkout.root, 'temporary');
    mkdirSync(TMPDIR);
    const interrupted = checkout.launch([], { TMPDIR });
    await until('the download runs', () => interrupted.stderr().includes('Downloaded'));
    expect([await interrupted.interrupt(), checkout.opened]).toEqual([0, []]);
    const stalled = await messageOf(checkout.launch([], { TMPDIR, RAFTDECK_START_TIMEOUT: '2' }));
    expect(stalled).toMatch(
      /window: Electron could not be downloaded \(no data from http:\S+ for 2 s\)/,
    );
    expect(readdirSync(TMPDIR).filter((name) => name.includes('download'))).toEqual([]);
  });

  it('is skipped with ELECTRON_OVERRIDE_DIST_PATH or ELECTRON_SKIP_BINARY_DOWNLOAD', async () => {
    const { checkout, mirror } = await setUp();
    const overridden = checkout.launch([], { ELECTRON_OVERRIDE_DIST_PATH: checkout.root });
    expect(await messageOf(overridden)).toContain(`there is no Electron in ${checkout.root}.`);
    const skipped = checkout.launch([], { ELECTRON_SKIP_BINARY_DOWNLOAD: '1' });
    expect(await messageOf(skipped)).toContain('ELECTRON_SKIP_BINARY_DOWNLOAD is set');
    expect(mirror.requests).toBe(0);
  });
});
