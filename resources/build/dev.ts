// `npm run dev`: serves the renderer with hot reload, in front of a real `raftdeck serve`.
// Arguments are passed to `serve`. The default data folder is .dev-data, so that your own clusters stay untouched.

import { spawn } from 'node:child_process';
import { resolve } from 'node:path';
import { createInterface } from 'node:readline';
import { createServer, type ProxyOptions } from 'vite';

const serve = ['serve', '--no-open', '--data-dir', '.dev-data', ...process.argv.slice(2)];
const app = spawn(process.execPath, ['bin/raftdeck', ...serve], {
  stdio: ['ignore', 'pipe', 'inherit'],
});
app.on('exit', (code) => process.exit(code ?? 1));
// The terminal sends Ctrl-C to the app too, and a second signal would skip its graceful stop.
process.on('SIGINT', () => {});
process.on('SIGTERM', () => app.kill());

for await (const line of createInterface(app.stdout)) {
  const address = /http:\/\/\S+/.exec(line)?.[0];
  if (address === undefined) console.log(line);
  else await serveRenderer(new URL(address)).catch(stop);
}

function stop(error: unknown): void {
  console.error(error);
  app.removeAllListeners('exit').on('exit', () => process.exit(1));
  app.kill();
}

/** The app still checks the token, the cookie and the origin, because the proxy adds no credentials. */
async function serveRenderer({ origin: target, search }: URL): Promise<void> {
  const login: ProxyOptions = {
    target,
    // Without this header, the app sets its cookie for the root path, where Vite serves the renderer.
    configure: (proxy) => proxy.on('proxyReq', (request) => request.removeHeader('sec-fetch-mode')),
  };
  const vite = await createServer({
    configFile: 'resources/build/vite.renderer.config.ts',
    server: {
      host: '127.0.0.1',
      proxy: { '^/\\?token=': login, '^/ws$': { target, ws: true }, '^/manual/': target },
      // The data folder holds keys and passwords.
      fs: { allow: ['src-renderer', 'src-main', 'node_modules'].map((dir) => resolve(dir)) },
    },
  });
  await vite.listen();
  console.log(`Raftdeck with hot reload is at ${vite.resolvedUrls?.local[0]}${search}`);
}
