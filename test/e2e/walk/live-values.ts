// Long values of every kind that the viewer decodes, and the ways in which another client changes them.
import { gzipSync } from 'node:zlib';
import { encode } from '@msgpack/msgpack';
import { envelope, field } from '#services/kubernetes-codec/testing/protobuf.ts';

/** Groups of fields, which become about 300 lines. */
type Content = Record<string, Record<string, string>>;

export const CHANGES = [
  'the same bytes',
  'one field',
  'fields at the top and the bottom',
  'lines inserted at the top',
  'lines removed at the top',
] as const;
export type Change = (typeof CHANGES)[number];

export const LIVE_PREFIX = '/live/';
const GROUPS = 50;

const SCHEMA = `syntax = "proto3";
message Field { string name = 1; string value = 2; }
message Group { string name = 1; repeated Field fields = 2; }
message State { repeated Group groups = 1; }`;

/** The input of `values.setSchemas` for the kind `message`. */
export const SCHEMAS = {
  files: [{ name: 'state.proto', content: Buffer.from(SCHEMA) }],
  assignments: [{ prefix: Buffer.from(`${LIVE_PREFIX}message/`), type: 'State' }],
};

const linesOf = (fields: Content[string], line: (name: string, value: string) => string) =>
  Object.entries(fields)
    .map(([name, value]) => `${line(name, value)}\n`)
    .join('');
const groupsOf = <T>(content: Content, group: (name: string, fields: Content[string]) => T) =>
  Object.entries(content).map(([name, fields]) => group(name, fields));

const json = (content: object) => Buffer.from(JSON.stringify(content));
const text = (content: Content) =>
  groupsOf(
    content,
    (group, fields) => `# ${group}\n${linesOf(fields, (a, b) => `${a}=${b}`)}`,
  ).join('');
const yaml = (content: Content) =>
  groupsOf(
    content,
    (group, fields) => `${group}:\n${linesOf(fields, (a, b) => `  ${a}: ${b}`)}`,
  ).join('');

function xml(content: Content): string {
  const element = (name: string, value: string) => `  <${name}>${value}</${name}>`;
  const groups = groupsOf(
    content,
    (name, fields) => `<${name}>\n${linesOf(fields, element)}</${name}>\n`,
  );
  return `<state>\n${groups.join('')}</state>`;
}

function message(content: Content): Buffer {
  const pair = ([name, value]: [string, string]) => field(2, field(1, name), field(2, value));
  return Buffer.concat(
    groupsOf(content, (name, fields) =>
      field(1, field(1, name), ...Object.entries(fields).map(pair)),
    ),
  );
}

function configMap(content: Content): Buffer {
  const data = groupsOf(content, (name, fields) =>
    field(
      2,
      field(1, name),
      field(
        2,
        linesOf(fields, (a, b) => `${a}=${b}`),
      ),
    ),
  );
  return envelope('v1', 'ConfigMap', field(1, field(1, 'live'), field(3, 'default')), ...data);
}

function customResource(spec: Content): Buffer {
  const metadata = { name: 'live', namespace: 'default' };
  return json({ apiVersion: 'example.com/v1', kind: 'Widget', metadata, spec });
}

const ENCODERS = {
  json,
  yaml,
  xml,
  text,
  'one-line': (content: Content) => text(content).replaceAll('\n', ' '),
  gzip: (content: Content) => gzipSync(json(content)),
  msgpack: (content: Content) => encode(content),
  utf16: (content: Content) => Buffer.from(`\ufeff${text(content)}`, 'utf16le'),
  protobuf: message,
  message,
  hex: (content: Content) => Buffer.concat([Buffer.from([0xff, 0, 7]), json(content)]),
  object: configMap,
  resource: customResource,
};
export type Kind = keyof typeof ENCODERS;
export const KINDS = Object.keys(ENCODERS) as Kind[];

export function keyOf(kind: Kind): string {
  if (kind === 'object') return '/registry/configmaps/default/live';
  if (kind === 'resource') return '/registry/example.com/widgets/default/live';
  return `${LIVE_PREFIX}${kind}/state`;
}

/** The successive values of one key. The lines between the first and the last groups never change. */
export class LiveValue {
  readonly #kind: Kind;
  #top: number;
  #bottom: number;
  #addedGroups = 0;

  constructor(kind: Kind) {
    this.#kind = kind;
    // A longer number would change all the following rows of a hex dump.
    this.#top = kind === 'hex' ? 100_000 : 1;
    this.#bottom = this.#top;
  }

  next(change: Change): Buffer {
    // The numbers change their length now and then.
    if (change === 'one field' || change === 'fields at the top and the bottom') this.#top += 37;
    if (change === 'fields at the top and the bottom') this.#bottom += 37;
    if (change === 'lines inserted at the top') this.#addedGroups += 3;
    if (change === 'lines removed at the top')
      this.#addedGroups = Math.max(0, this.#addedGroups - 2);
    const content: Content = { first: { heartbeat: `beat${this.#top}` } };
    // One long line and a hex dump have no lines to insert.
    const added = this.#kind === 'one-line' || this.#kind === 'hex' ? 0 : this.#addedGroups;
    for (let i = 0; i < added; i++) content[`first${i}`] = { added: `new${i}` };
    for (let i = 10; i < 10 + GROUPS; i++) {
      content[`group${i}`] = {
        [`field${i}a`]: `host${i}`,
        [`field${i}b`]: `port${i}`,
        [`field${i}c`]: `note${i} ${'that wraps '.repeat((i % 3) * 9)}here`,
        [`field${i}d`]: `zone${i}`,
      };
    }
    content.last = { heartbeat: `beat${this.#bottom}` };
    return Buffer.from(ENCODERS[this.#kind](content));
  }
}
