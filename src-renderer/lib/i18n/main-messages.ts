// Translates messages of the main process into Chinese.
import { fillTemplate, formsOf, type MessageRef } from '#base/message.ts';
import { inChinese, TEMPLATES } from '#messages/index.ts';

/** Parameters with these names hold another message. All others, such as keys and user names, are never translated. */
const NESTED = new Set(['cause', 'advice', 'step']);

/** First words that are safe to capitalise in text from outside the catalogue. */
const COMMON_OPENING = /^(?:an?|another|cannot|it|no|not|nothing|port|the|there|this|too)[ ,]/;

let patterns: { id: string; pattern: RegExp }[] | undefined;

/** Returns the Chinese text of a message, or undefined if its id is unknown. */
export function refInChinese(ref: MessageRef): string | undefined {
  return inChinese(ref, (value, name) => (NESTED.has(name) ? textInChinese(value) : value));
}

/** Returns a message in the UI's language. A plain string is never translated. */
export function inLanguage(
  text: string | { text: string; ref: MessageRef },
  language: string,
): string {
  if (typeof text === 'string') return text;
  return (language === 'zh' && refInChinese(text.ref)) || text.text;
}

/** Translates text without an id. Text from elsewhere, such as etcd's errors, stays as it is so that it is searchable. */
export function textInChinese(text: string): string {
  const ref = identify(text);
  return (ref && refInChinese(ref)) ?? text;
}

/** Returns whether the first letter may be capitalised. Names of keys, hosts and programs must keep their case. */
export function startsWithOwnWord(text: string, ref = identify(text)): boolean {
  const en = ref && TEMPLATES[ref.id]?.en;
  if (en === undefined) return COMMON_OPENING.test(text);
  const [template = ''] = formsOf(en);
  const first = /^\{(\w+)\}/.exec(template)?.[1];
  if (first === undefined) return /^(?!etcd|raftdeck|ssh|kube|gRPC)[a-z]+[ ,:]/.test(template);
  const inner = ref?.params?.[first] ?? '';
  if (typeof inner !== 'string') return startsWithOwnWord(text, inner);
  return NESTED.has(first) && startsWithOwnWord(inner);
}

/**
 * Recovers the id of a message that arrived as plain text: a status field, a node's last output or a stored error.
 * It matches the catalogue's own English templates, so rewording a template cannot break the translation.
 */
function identify(text: string): MessageRef | undefined {
  patterns ??= compilePatterns();
  for (const { id, pattern } of patterns) {
    const match = pattern.exec(text);
    if (match !== null) return { id, params: { ...match.groups } };
  }
  return undefined;
}

/** Templates that wrap another message come first, because a trailing parameter of the inner one would match too. */
function compilePatterns(): { id: string; pattern: RegExp }[] {
  const rank = (template: string): number =>
    (/^\{(cause|step)\}/.test(template) ? 1_000 : 0) + template.replace(/\{\w+\}/g, '').length;
  return Object.entries(TEMPLATES)
    .flatMap(([id, templates]) => formsOf(templates.en).map((en) => ({ id, en })))
    .filter(({ en }) => /[a-z]/i.test(en.replace(/\{\w+\}/g, '')))
    .sort((a, b) => rank(b.en) - rank(a.en))
    .map(({ id, en }) => {
      const seen = new Set<string>();
      const source = fillTemplate(en.replace(/[.*+?^$()|[\]\\]|\{(?!\w+\})/g, '\\$&'), (name) => {
        if (seen.has(name)) return `\\k<${name}>`;
        seen.add(name);
        return `(?<${name}>.+?)`;
      });
      return { id, pattern: new RegExp(`^${source}$`, 's') };
    });
}
