// Decodes the values that a Kubernetes API server stores into the objects that it serves.

import { findField, LENGTH, payloadOf, type WireField } from '#base/protobuf-fields.ts';
import { textOf } from './buffers.ts';
import { isObject, type JsonObject } from './json.ts';
import { DAMAGED_BYTES, type Problem, unknownFieldName } from './problems.ts';
import { ProtobufDecoder } from './protobuf.ts';
import {
  type Encoding,
  type Envelope,
  type ObjectSummary,
  RAW,
  readDocument,
  readEnvelope,
  summaryOf,
} from './recognize.ts';
import { type MessageType, Schema } from './schema.ts';
import { convertToServed } from './served.ts';

export interface DecodedObject extends ObjectSummary {
  /** Includes `managedFields`, and is not masked. */
  object: JsonObject;
  /** False if there are problems. Such an object is for reading only, and must not be used as a manifest. */
  isComplete: boolean;
  problems: Problem[];
}

interface Content {
  object: JsonObject;
  problems: Problem[];
}

/** Nearly every kind has its metadata in field 1, including those of extension API servers. */
const ONLY_METADATA: MessageType = new Map([
  [1, { name: 'metadata', shape: '', type: 'ObjectMeta', rule: 'omitempty' }],
]);
/** The envelope's fields are the type, the object, its content encoding and its content type. */
const ENVELOPE_FIELDS = 4;

let loading: Promise<KubernetesCodec> | undefined;

/** Loads the schema table on the first call. */
export function loadCodec(): Promise<KubernetesCodec> {
  loading ??= import('./schema-table.ts').then(
    ({ KINDS, TYPES }) => new KubernetesCodec(new Schema({ KINDS, TYPES })),
  );
  return loading;
}

export class KubernetesCodec {
  readonly #schema: Schema;

  constructor(schema: Schema) {
    this.#schema = schema;
  }

  /** Checks whether the schema table has this kind. Only protobuf needs the table. */
  knows(apiVersion: string, kind: string): boolean {
    return this.#schema.typeOfKind(apiVersion, kind) !== undefined;
  }

  /**
   * Returns null if the value is encrypted or is not a Kubernetes object, and never throws. The API server does not store
   * `resourceVersion`, but takes it from the key's mod revision.
   */
  decode(value: Uint8Array, modRevision?: bigint | string | number): DecodedObject | null {
    const envelope = readEnvelope(value);
    if (envelope !== null) return finish('protobuf', this.#unwrap(envelope), modRevision);
    const document = readDocument(value);
    if (document === null) return null;
    return finish(document.encoding, { object: document.object, problems: [] }, modRevision);
  }

  #unwrap({ apiVersion, kind, message }: Envelope): Content {
    const raw = findField(message, RAW);
    const { object, problems } =
      raw === undefined ? { object: {}, problems: [] } : this.#content(apiVersion, kind, raw);
    const result: JsonObject = { apiVersion, kind, ...object };
    const isExpected = (field: WireField): boolean =>
      field.number <= ENVELOPE_FIELDS && field === findField(message, field.number, LENGTH);
    const stray = message.fields.filter((field) => !isExpected(field)).map(payloadOf);
    if (message.rest !== null) stray.push(message.rest);
    if (stray.length > 0) {
      const inner = Buffer.from(String(result[DAMAGED_BYTES] ?? ''), 'base64');
      result[DAMAGED_BYTES] = Buffer.concat([inner, ...stray]).toString('base64');
    }
    if (stray.length > 0 || raw === undefined || message.fields.at(-1)?.isTruncated) {
      problems.push({ reason: 'damaged', path: kind || DAMAGED_BYTES });
    }
    return { object: result, problems };
  }

  #content(apiVersion: string, kind: string, raw: WireField): Content {
    const wrapped = readDocument(payloadOf(raw));
    if (wrapped !== null) return { object: wrapped.object, problems: [] };
    const decoder = new ProtobufDecoder(this.#schema);
    const type = this.#schema.typeOfKind(apiVersion, kind);
    if (type !== undefined) {
      const object = decoder.message(raw, this.#schema.message(type));
      return { object, problems: decoder.problems };
    }
    const problems: Problem[] = [{ reason: 'unknownKind', path: `${apiVersion} ${kind}`.trim() }];
    if (raw.bytes[raw.start] === 0x7b) {
      return { object: { [unknownFieldName(RAW)]: textOf(raw) }, problems };
    }
    const object = decoder.message(raw, ONLY_METADATA);
    const hasMetadata = !decoder.problems.some(({ path }) => path.startsWith('metadata.'));
    return { object: hasMetadata ? object : decoder.message(raw), problems };
  }
}

function finish(
  encoding: Encoding,
  { object, problems }: Content,
  modRevision: bigint | string | number | undefined,
): DecodedObject {
  convertToServed(object);
  if (modRevision !== undefined && isObject(object.metadata)) {
    object.metadata.resourceVersion = String(modRevision);
  }
  return { ...summaryOf(encoding, object), object, isComplete: problems.length === 0, problems };
}
