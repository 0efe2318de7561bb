import { fillTemplate, type ParamNames, type Template } from '#base/message.ts';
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
    return typeof value === 'number' ? formatNumber(value) : value;
  });
}

function formatNumber(value: number): string {
  return Number.isInteger(value) ? formatInteger(value) : String(value);
}
