// Translatable messages. The main process reports English text together with an id and parameters, and the renderer
// looks the id up in the same catalogue (src-main/messages), so rewording one language never affects the other.

/** A message in each language. `{name}` is replaced by the parameter of that name. */
export interface Templates {
  readonly en: string;
  readonly zh: string;
}

/** Identifies a message across a process boundary. */
export interface MessageRef {
  /** `catalogue.key` */
  id: string;
  params?: Record<string, string | MessageRef>;
}

/** Text for a user: a catalogue message, or a string that is never translated, such as etcd's own error. */
export type Text = string | Message;

type ParamNames<S extends string> = S extends `${string}{${infer Name}}${infer Rest}`
  ? Name | ParamNames<Rest>
  : never;
type ParamValue = Text | number | bigint;
type Params<S extends string> = [ParamNames<S>] extends [never]
  ? []
  : [params: Readonly<Record<ParamNames<S>, ParamValue>>];

/** A catalogue message with its parameters. Converting it to a string gives the English text. */
export class Message {
  readonly text: string;
  readonly ref: MessageRef;

  constructor(id: string, template: string, params?: Readonly<Record<string, ParamValue>>) {
    this.text = fillTemplate(template, (name) => String(params?.[name]));
    const entries = Object.entries(params ?? {}).map(([name, value]) => [
      name,
      value instanceof Message ? value.ref : String(value),
    ]);
    this.ref = entries.length === 0 ? { id } : { id, params: Object.fromEntries(entries) };
  }

  toString(): string {
    return this.text;
  }
}

/** Creates the messages of one catalogue, and lists their templates by id. */
export interface Catalogue<C extends Record<string, Templates>> {
  <K extends keyof C & string>(key: K, ...params: Params<C[K]['en']>): Message;
  readonly templates: Readonly<Record<string, Templates>>;
}

export function defineMessages<const C extends Record<string, Templates>>(
  name: string,
  entries: C,
): Catalogue<C> {
  const create = (key: keyof C & string, params?: Readonly<Record<string, ParamValue>>): Message =>
    new Message(`${name}.${key}`, (entries[key] as Templates).en, params);
  const templates = Object.fromEntries(
    Object.entries(entries).map(([key, entry]) => [`${name}.${key}`, entry]),
  );
  return Object.assign(create, { templates }) as Catalogue<C>;
}

/** Replaces each `{name}` once, so braces inside a value stay as they are. */
export function fillTemplate(template: string, valueFor: (name: string) => string): string {
  return template.replace(/\{(\w+)\}/g, (_, name: string) => valueFor(name));
}
