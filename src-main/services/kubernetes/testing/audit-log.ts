/** Tells the writes of kubectl from those of the controllers, which give objects new resource versions all the time. */
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const POLICY = {
  apiVersion: 'audit.k8s.io/v1',
  kind: 'Policy',
  omitStages: ['RequestReceived'],
  rules: [{ level: 'Metadata', verbs: ['update', 'patch', 'delete'] }],
};

export class AuditLog {
  readonly #dir: string;

  private constructor(dir: string) {
    this.#dir = dir;
  }

  static async create(): Promise<AuditLog> {
    const dir = await mkdtemp(join(tmpdir(), 'raftdeck-audit-'));
    await writeFile(join(dir, 'policy.json'), JSON.stringify(POLICY));
    return new AuditLog(dir);
  }

  /** The flags that make an API server write this log. */
  get flags(): Record<string, string> {
    return {
      'audit-policy-file': join(this.#dir, 'policy.json'),
      'audit-log-path': join(this.#dir, 'log'),
    };
  }

  /** Returns the objects that kubectl has written since a time, as `resource/namespace/name`. */
  async writtenSince(timeMs: number): Promise<string[]> {
    const lines = (await readFile(join(this.#dir, 'log'), 'utf8')).split('\n').slice(0, -1);
    return lines
      .filter((line) => line.includes('"userAgent":"kubectl'))
      .map((line) => JSON.parse(line))
      .filter((event) => Date.parse(event.requestReceivedTimestamp) >= timeMs)
      .filter((event) => event.responseStatus.code < 300)
      .map(({ objectRef: { resource, namespace = '', name } }) =>
        [resource, resource === 'namespaces' ? '' : namespace, name].join('/'),
      );
  }

  dispose(): Promise<void> {
    return rm(this.#dir, { recursive: true, force: true });
  }
}
