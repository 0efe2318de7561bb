import type { TestMember } from '../../support/cluster.ts';

/** Form fields. `@/a` stands for the modified index of /a, and `next` for the last response's index plus one. */
export type Fields = Readonly<Record<string, string | number | boolean>>;

/** A request to /v2/keys. Fields go in the query string, or in a form body for `PUT` and `POST`. */
export type V2Step = readonly [method: string, path: string, fields?: Fields];

interface V2Answer {
  status: number;
  headers: Record<string, string | null>;
  body: unknown;
}

const HEADERS = ['content-type', 'x-etcd-index', 'x-raft-index', 'x-raft-term', 'allow'];
const INDICES = new Set(['modifiedIndex', 'createdIndex', 'index', 'x-etcd-index']);

/**
 * A v2 client for one member. It replaces each index with the request that created it, because raw indexes differ
 * between stores while their meaning must not.
 */
export class V2Client {
  readonly #member: TestMember;
  /** Maps each index to the request that created it. */
  readonly #makers = new Map<number, string>();
  #requests = 0;
  #lastIndex = 0;

  constructor(member: TestMember) {
    this.#member = member;
  }

  async ask([method, path, fields = {}]: V2Step): Promise<V2Answer> {
    const response = await this.send([method, path, await this.#resolved(fields)]);
    const text = await response.text();
    const index = Number(response.headers.get('x-etcd-index'));
    this.#lastIndex = index;
    const name = `#${++this.#requests}`;
    if (response.ok && method !== 'GET' && !this.#makers.has(index)) this.#makers.set(index, name);
    const headers = HEADERS.map((header) => [header, this.#header(header, response.headers)]);
    return {
      status: response.status,
      headers: Object.fromEntries(headers),
      body: text.startsWith('{') ? this.masked(text) : text,
    };
  }

  /** Calls an endpoint outside /v2/keys. URLs and ids in the response are replaced with placeholders. */
  async askOther(
    method: string,
    path: string,
    body?: unknown,
    type = 'application/json',
  ): Promise<{ status: number; type: string | null; text: string }> {
    const response = await fetch(`${this.#member.clientUrl}/v2/${path}`, {
      method,
      headers: { 'content-type': type },
      ...(body !== undefined && { body: typeof body === 'string' ? body : JSON.stringify(body) }),
    });
    const { status, headers } = response;
    const text = (await response.text())
      .replaceAll(this.#member.clientUrl, 'its client URL')
      .replaceAll(this.#member.peerUrl, 'its peer URL')
      .replace(/(?<="id":")[\da-f]+/g, 'an id');
    return { status, type: headers.get('content-type'), text: text.trim() };
  }

  /** Returns the raw response as soon as its headers arrive. */
  send([method, path, fields = {}]: V2Step, signal?: AbortSignal): Promise<Response> {
    const form = new URLSearchParams(
      Object.entries(fields).map(([k, v]) => [k, String(v)] as [string, string]),
    );
    const hasForm = method === 'PUT' || method === 'POST';
    return fetch(`${this.#member.clientUrl}/v2/keys${path}${hasForm ? '' : `?${form}`}`, {
      method,
      ...(hasForm && { body: form }),
      ...(signal && { signal }),
    });
  }

  masked(text: string): unknown {
    return JSON.parse(text, (name, value) => {
      if (INDICES.has(name)) return this.#maker(value);
      if (name === 'expiration') return Number.isNaN(Date.parse(value)) ? value : 'a time';
      // An expired key may have expired some time ago.
      if (name === 'ttl') return value <= 1 ? undefined : Math.round(value / 100);
      if (typeof value !== 'string') return value;
      // In-order key names contain an index, and an error's cause may contain two.
      const digits = name === 'cause' ? /\d+(?= != | ?\]|\/)/g : /\d{20}/g;
      return value.replace(digits, (index) => this.#maker(Number(index)));
    });
  }

  /**
   * Waits for changes. Resolves once the server is watching, so that no change is missed; `lines` then yields one line
   * per change. Mask the lines only after all requests have completed.
   */
  async wait(path: string, fields: Fields = {}, count = 1): Promise<{ lines: Promise<string[]> }> {
    const leave = new AbortController();
    const step: V2Step = ['GET', path, await this.#resolved({ wait: true, ...fields })];
    const response = await this.send(step, leave.signal);
    return { lines: linesOf(response, count).finally(() => leave.abort()) };
  }

  async indexOf(path: string): Promise<number> {
    const response = await this.send(['GET', path]);
    const { node } = (await response.json()) as { node?: { modifiedIndex: number } };
    return node?.modifiedIndex ?? 0;
  }

  async #resolved(fields: Fields): Promise<Fields> {
    const entries = Object.entries(fields).map(async ([name, value]) => {
      if (value === 'next') return [name, this.#lastIndex + 1] as const;
      const path = /^@(\/.*)/.exec(String(value))?.[1];
      return [name, path === undefined ? value : await this.indexOf(path)] as const;
    });
    return Object.fromEntries(await Promise.all(entries));
  }

  #maker(index: number): string {
    return this.#makers.get(index) ?? (index === 0 ? 'none' : 'another');
  }

  #header(name: string, headers: Headers): string | null {
    const value = headers.get(name);
    if (value === null || !name.startsWith('x-')) return value;
    return INDICES.has(name) ? this.#maker(Number(value)) : 'a number';
  }
}

async function linesOf({ body }: Response, count: number): Promise<string[]> {
  let text = '';
  for await (const chunk of body?.pipeThrough(new TextDecoderStream()) ?? []) {
    text += chunk;
    if (text.split('\n').length > count) break;
  }
  return text.split('\n').slice(0, count);
}
