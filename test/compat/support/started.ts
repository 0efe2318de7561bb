/** Starts our node or etcd from a complete command line, as a script or a container does. */
import { rmSync } from 'node:fs';
import { request as httpRequest, type IncomingMessage } from 'node:http';
import { request as httpsRequest } from 'node:https';
import { resolve } from 'node:path';
import { text } from 'node:stream/consumers';
import { onTestFinished } from 'vitest';
import { makeSocketFolder } from '#base/fs/socket-folder.ts';
import { parseUrl } from '#node/config/values.ts';
import { type Command, TestServer } from '#remote/testing/server.ts';
import { RAFTDECK } from '../../support/tools.ts';

export const READY = 'ready to serve client requests';
export const OUR_NODE: Command = [process.execPath, RAFTDECK, 'node'];

/** A working directory whose processes are killed, and which is removed, when the test ends. */
export class Workplace {
  readonly dir: string = makeSocketFolder('raftdeck-start-');
  readonly #servers: TestServer[] = [];

  constructor() {
    onTestFinished(async () => {
      await Promise.all(this.#servers.map((server) => server.kill()));
      rmSync(this.dir, { recursive: true, force: true });
    });
  }

  /** `flags` are separated by white space. */
  start(command: Command, flags: string, env?: NodeJS.ProcessEnv): TestServer {
    const inDir: Command = ['sh', '-c', 'cd "$0" && exec "$@"', this.dir, ...command];
    const server = new TestServer(inDir, flags.match(/\S+/g) ?? [], { env });
    this.#servers.push(server);
    return server;
  }

  /** Posts to the JSON gateway, or gets the path if there is no body. The server's certificate is not verified. */
  async call(url: string, path: string, body?: object): Promise<Record<string, unknown>> {
    const { host, port, path: socket, secure } = parseUrl(url);
    const options = {
      ...(socket === undefined ? { host, port } : { socketPath: resolve(this.dir, socket) }),
      path,
      method: body ? 'POST' : 'GET',
      agent: false,
      rejectUnauthorized: false,
    };
    const response = await new Promise<IncomingMessage>((done, fail) => {
      (secure ? httpsRequest : httpRequest)(options, done)
        .on('error', fail)
        .end(JSON.stringify(body));
    });
    return JSON.parse(await text(response));
  }
}
