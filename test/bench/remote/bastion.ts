import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { promisify } from 'node:util';
import { freePorts } from '#base/testing/free-ports.ts';
import { startSshd, type TestSshd } from '#remote/testing/sshd.ts';
import { Relays } from '../relays.ts';

/** The host of the test's SSH configuration whose key has no passphrase. */
const HOST = 'bastion';

/** A real sshd on etcd's machine, which clients reach through a relay. */
export class Bastion {
  readonly relays = new Relays();
  /** The environment in which `ssh` knows this host. */
  readonly variables: NodeJS.ProcessEnv;
  readonly #sshd: TestSshd;
  #relayPort = 0;

  private constructor(sshd: TestSshd) {
    this.#sshd = sshd;
    this.variables = { PATH: sshd.path };
    // On an early exit nothing can be awaited, but the first step of `close` is synchronous.
    process.once('exit', this.close);
  }

  static async start(): Promise<Bastion> {
    const bastion = new Bastion(await startSshd());
    const ssh = (...args: string[]) => promisify(execFile)('ssh', args, { env: bastion.variables });
    const port = /^port (\d+)$/m.exec((await ssh('-G', HOST)).stdout)?.[1];
    bastion.#relayPort = await bastion.relays.open(Number(port));
    // A first login records the host key, because Raftdeck's commands need a known host.
    await bastion.#withLogin(['-o', 'StrictHostKeyChecking=accept-new'], async () => {});
    return bastion;
  }

  get destination(): string {
    return `ssh://${HOST}:${this.#relayPort}`;
  }

  /** Forwards a local port to `address` with `ssh -L` while `work` runs, and passes it the local address. */
  async withForward<T>(address: string, work: (local: string) => Promise<T>): Promise<T> {
    const local = `127.0.0.1:${(await freePorts(1))[0]}`;
    const options = ['-o', 'ExitOnForwardFailure=yes', '-L', `${local}:${address}`];
    return this.#withLogin(options, () => work(local));
  }

  close = async (): Promise<void> => {
    process.off('exit', this.close);
    this.relays.close();
    await this.#sshd.close();
  };

  async #withLogin<T>(options: string[], work: () => Promise<T>): Promise<T> {
    // ssh runs the local command once it has logged in and listens on its forwarded ports.
    const report = ['-o', 'PermitLocalCommand=yes', '-o', 'LocalCommand=echo ready'];
    const args = ['-N', '-o', 'LogLevel=ERROR', ...report, ...options, this.destination];
    const ssh = spawn('ssh', args, { env: this.variables, stdio: ['ignore', 'pipe', 'inherit'] });
    const exited = once(ssh, 'exit');
    try {
      for await (const _line of createInterface(ssh.stdout)) return await work();
      throw new Error(`ssh could not log in to ${this.destination}`);
    } finally {
      ssh.kill();
      await exited;
    }
  }
}
