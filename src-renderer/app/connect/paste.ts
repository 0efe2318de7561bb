/**
 * Reads a connection from pasted text: addresses, a script, an environment, YAML or JSON, a member list, certificates.
 * Each is parsed by its own syntax. A value is taken exactly or reported as unreadable, never guessed.
 */

import { hasWrongPort, isEndpoint, readAddress, readSocket } from '#contract/clusters/address.ts';
import { readStoreAddress } from '#contract/clusters/store-address.ts';
import { splitAddresses } from './addresses.ts';
import { dialectOf, POSIX, UNKNOWN } from './paste/dialects.ts';
import { documentSources } from './paste/document.ts';
import { envFileAsScript } from './paste/env-file.ts';
import { ETCD_URL } from './paste/options.ts';
import { choose, type Pasted, resolve } from './paste/resolve.ts';
import { ScriptReader } from './paste/script.ts';
import type { Source } from './paste/settings.ts';
import { parseFragment, yamlStart } from './paste/yaml-fragment.ts';

export type { Pasted };

const PEM = /-----BEGIN ([A-Z0-9 ]+)-----[\s\S]*?-----END \1-----/g;
/** The placeholder for a certificate or key while the text around it is parsed. */
const BLOCK = /PEMBLOCK(\d+)_/g;
/** Text next to certificates that could pass for an address: "CA", "ca.crt", or part of a hex dump. */
const NO_ADDRESS = /^[a-z]+$|\.(crt|cer|pem|key)$|^[\da-f]{2}(:[\da-f]{2})+$/i;

/** The sockets of container runtimes, which appear next to etcd's settings on a Kubernetes node. */
const OTHER_SOCKET = /docker|containerd|crio|podman|\/csi\b/i;

/** A row of `etcdctl member list`: id, status, name, peer URLs, client URLs. */
const MEMBER =
  /^[ |]*[\da-f]+\s*[,|]\s*started\s*[,|][^,|]*[,|]\s*[^|\s]+(?:, |\s*\|)\s*([^|\s]+)(?:, |\s*\|)/gim;
/** The same with `-w json`. */
const MEMBER_JSON = /"clientURLs":\s*\[([^\]]*)\]/g;
/** A list of addresses that continues after a space or on the next line. */
const BROKEN_LIST = /(?<=:\d{1,5}\/?,)[\s\\]+(?=(?:https?:\/\/)?[\w.:[\]-]+:\d)/g;
/** A here-document that etcdctl reads is a value, even if it resembles settings. */
const INPUT = /(\betcdctl .*?)<<-? ?['"]?(\w+)['"]?.*\n[\s\S]*?^\t*\2$/gm;

/** A line of a format that is not parsed, such as TOML, HOCON or properties: a section, a block or an assignment. */
const OTHER_FORMAT =
  /^[ \t]*(?:\[+[a-z][\w.-]*\]+[ \t]*$|[\w.-]+(?: [\w."-]+)? ?\{|[\w.-]+[ \t]+=|[\w-]+\.[\w.-]+=)/im;
/** A section or a line that names etcd. */
const ETCD_PART = /^\[etcd\w*\][^[]*|^.*etcd.*/gim;

interface Reading {
  sources: Source[];
  /** Addresses that no setting names. */
  loose: string[];
  isDamaged?: boolean;
}

export function readPasted(pasted: string): Pasted {
  const store = readStoreAddress(pasted);
  if (store !== null) return { addresses: [store.url] };
  const blocks: string[] = [];
  const text = pasted
    .replace(/\r\n?/g, '\n')
    // Some patterns below take quadratic time on long runs of whitespace.
    .replace(/\s{512,}/g, '\n')
    .replace(/^\ufeff|^[ \t]*```.*$/gm, '')
    .replace(/^\s*`([^`\n]+)`\s*$/, '$1')
    .replace(PEM, (block) => `PEMBLOCK${blocks.push(block) - 1}_`);
  const { sources, loose, isDamaged } = readText(text);
  const { settings, isAmbiguous } = choose(sources);
  const members = [...text.matchAll(MEMBER), ...text.matchAll(MEMBER_JSON)].map(([, urls]) => urls);
  if (members.length > 0) settings.addresses = members.join(',');
  settings.addresses ??= loose
    .filter((word) => blocks.length === 0 || !NO_ADDRESS.test(word))
    .join(',');

  const unnamed = new Set(blocks.keys());
  for (const part of ['ca', 'cert', 'key'] as const) {
    const indexes = [...(settings[part] ?? '').matchAll(BLOCK)].map(([, index]) => Number(index));
    if (indexes.length > 0) settings[part] = indexes.map((index) => blocks[index]).join('\n');
    for (const index of indexes) unnamed.delete(index);
  }
  return {
    ...resolve({ ...settings, ...certificatesOf(blocks.filter((_, index) => unnamed.has(index))) }),
    ...(isAmbiguous ? { isAmbiguous } : {}),
    ...(isDamaged ? { isDamaged } : {}),
  };
}

function readText(text: string): Reading {
  const code = text.replace(/^[ \t]*#.*|[ \t]+#.*/gm, '');
  const items = code.replace(BLOCK, '').replace(/^[ \t]*- |^\s*\[(?=\s*")|(?<="\s*)\]\s*$|"/gm, '');
  const list = items
    .replaceAll('：', ':')
    .split(/[,;，；、\n]/u)
    .map((item) => item.trim())
    .filter((item) => item !== '');
  if (list.every((item) => isEndpoint(item) && !/\s/.test(item)))
    return { sources: [], loose: list };

  const start = yamlStart(text);
  const isYaml = yamlStart(code.trimStart()) === 0;
  const document = start < 0 ? null : readDocument(text.slice(start));
  // In a configuration file, an address without a setting is another service's.
  const isFile =
    isYaml &&
    /:\n\s+[\w"-]+:? |^\s*[{[]|(?:^[\w-]+: .*\n){3}/m.test(code) &&
    !/etcdctl /.test(code);
  if (document !== null && isYaml && (document.sources.length > 0 || isFile)) return document;
  const script = readScript(text);
  return script.sources.length === 0 && document?.sources.length ? document : script;
}

function readDocument(text: string): Reading {
  const { documents, isDamaged } = parseFragment(text);
  return { sources: documents.flatMap(documentSources), loose: [], isDamaged };
}

function readScript(text: string): Reading {
  const joined = text.replace(BROKEN_LIST, '').replace(INPUT, '$1');
  const script = envFileAsScript(joined);
  const reader = new ScriptReader();
  reader.read(script ?? joined, script === null ? dialectOf(joined) : POSIX);
  const words = reader.prose.flatMap((word) =>
    /^https?:\/\/\S*@/i.test(word) ? word : splitAddresses(word),
  );
  const loose = words.map((word) => word.replace(/\.$/, '')).filter(isSurelyAddress);
  // Such a file names other services too, so only etcd's name or port identifies an address.
  const isOtherFormat = OTHER_FORMAT.test(text) && text.trim().includes('\n');
  const named = text.match(ETCD_PART)?.join('\n') ?? '';
  return {
    sources: reader.sources,
    loose: loose.filter((word) => !isOtherFormat || /:2379\b/.test(word) || named.includes(word)),
  };
}

/** In prose, only a word with a scheme or a port counts as an address. A link to a web page does not. */
function isSurelyAddress(word: string): boolean {
  if (readSocket(word) !== null) return !OTHER_SOCKET.test(word);
  if (/^https?:\/\//i.test(word)) return !/\/\/[^/]+\/\w/.test(word) || ETCD_URL.test(word);
  return (
    /[\w\]]:\d{2,}\/?$/.test(word) &&
    !word.includes(UNKNOWN) &&
    (readAddress(word) !== null || hasWrongPort(word))
  );
}

/** The client's certificate is the one before its key. All others belong to authorities. */
function certificatesOf(blocks: readonly string[]): Pick<Pasted, 'ca' | 'cert' | 'key'> {
  const isKey = (block: string) => /^-----BEGIN [A-Z ]*PRIVATE KEY-/.test(block);
  const certificates = blocks.filter((block) => !isKey(block));
  const key = blocks.find(isKey);
  const cert = key && (blocks.slice(0, blocks.indexOf(key)).at(-1) ?? certificates.shift());
  const ca = certificates.filter((block) => block !== cert).join('\n');
  return { ...(ca === '' ? {} : { ca }), ...(cert ? { cert } : {}), ...(key ? { key } : {}) };
}
