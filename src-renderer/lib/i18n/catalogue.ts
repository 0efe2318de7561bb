import { formatInteger } from '../format.ts';

/** A message, or its singular and plural forms, selected by `n`. `{name}` is a parameter. */
export type Message = string | { readonly one: string; readonly other: string };
export type Catalogue = Readonly<Record<string, Message>>;
export type Params = Readonly<Record<string, string | number>>;

type TextOf<M> = M extends { one: infer A extends string; other: infer B extends string }
  ? A | B
  : M extends string
    ? M
    : never;
type NamesIn<S extends string> = S extends `${string}{${infer P}}${infer R}`
  ? P | NamesIn<R>
  : never;

/** A plural message requires `n` even if its text does not use it. */
type NumberOf<M> = M extends { one: string } ? 'n' : never;

/** The parameters that a message requires. A catalogue that is not `as const` accepts any parameters. */
export type ParamsOf<M> =
  string extends TextOf<M>
    ? [params?: Params]
    : [NamesIn<TextOf<M>>] extends [never]
      ? [params?: Params]
      : [params: Readonly<Record<NamesIn<TextOf<M>> | NumberOf<M>, string | number>>];

/** A translation, which must have every key of its catalogue. */
export type Translation<C> = { readonly [K in keyof C]: Message };

/** A catalogue in both languages. The keys of both must be the same, which the type checks. */
export interface Messages<C> {
  readonly en: C;
  readonly zh: Translation<C>;
}

/** Substitutes the parameters. Numbers get thousands separators, so pass a port or a pid as a string. */
export function fill(message: Message, params: Params = {}): string {
  const text = typeof message === 'string' ? message : params.n === 1 ? message.one : message.other;
  return text.replace(/\{(\w+)\}/g, (whole, name: string) => {
    const value = params[name];
    if (value === undefined) return whole;
    return typeof value === 'number' ? formatNumber(value) : value;
  });
}

function formatNumber(value: number): string {
  return Number.isInteger(value) ? formatInteger(value) : String(value);
}
