import { fillTemplate, type ParamNames, type Template } from '#base/message.ts';
import { replaceHidden } from '#common/escapes.ts';
import { displayText } from '../bytes.ts';
import { formatInteger } from '../format.ts';

export type Message = Template;
export type Catalogue = Readonly<Record<string, Message>>;
export type Params = Readonly<Record<string, string | number>>;

/** The parameters that a message requires. A catalogue that is not `as const` accepts any parameters. */
export type ParamsOf<M> = string extends (M extends { other: infer Other } ? Other : M)
  ? [params?: Params]
  : [ParamNames<M>] extends [never]
    ? [params?: Params]
    : [params: Readonly<Record<ParamNames<M>, string | number>>];

/** A translation, which must have every key of its catalogue. */
export type Translation<C> = { readonly [K in keyof C]: Message };

/** A catalogue in both languages. The keys of both must be the same, which the type checks. */
export interface Messages<C> {
  readonly en: C;
  readonly zh: Translation<C>;
}

/** Substitutes the parameters. Numbers get thousands separators, so pass a port or a pid as a string. */
export function fill(message: Message, params: Params = {}): string {
  return fillTemplate(message, (name) => {
    const value = params[name];
    if (value === undefined) return `{${name}}`;
    return typeof value === 'number' ? formatNumber(value) : withoutHidden(value);
  });
}

/**
 * Escapes invisible characters, with which a name could reorder its sentence or imitate another name. Line breaks and
 * special spaces stay, because nested messages and formatted times have them. Escaped text passes unchanged.
 */
function withoutHidden(text: string): string {
  return replaceHidden(text, (char) => (/[\n\t\p{Zs}]/u.test(char) ? char : displayText(char)));
}

function formatNumber(value: number): string {
  return Number.isInteger(value) ? formatInteger(value) : String(value);
}
