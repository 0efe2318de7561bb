/** Serves versions 1 and 2 of Kubernetes' KMS API on a socket, with keys that can be rotated. */
import { createCipheriv, createDecipheriv, randomBytes } from 'node:crypto';
import { promisify } from 'node:util';
import { Server, ServerCredentials, type sendUnaryData } from '@grpc/grpc-js';
import { readPayload } from '#common/values/wire.ts';
import { field } from '../../kubernetes-codec/testing/protobuf.ts';

const IV_BYTES = 16;

export class KmsPlugin {
  /** The ID of the key that encrypts. Assigning another one rotates the key. */
  keyId: string;
  readonly #keys = new Map<string, Buffer>();
  readonly #server = new Server();

  constructor(keyId: string) {
    this.keyId = keyId;
  }

  /** The keys with which an API server has encrypted. */
  get usedKeyIds(): string[] {
    return [...this.#keys.keys()];
  }

  async listen(socket: string): Promise<void> {
    const text = (message: Buffer, number: number) =>
      Buffer.from(readPayload(message, number)).toString();
    // Version 1 has no key ID, so its ciphertext has to name the key.
    this.#serve('v1beta1', {
      Version: () => [field(1, 'v1beta1')],
      Encrypt: (request) => [
        field(1, field(1, this.#encrypt(readPayload(request, 2))), field(2, this.keyId)),
      ],
      Decrypt: (request) => {
        const sealed = Buffer.from(readPayload(request, 2));
        return [field(1, this.#decrypt(readPayload(sealed, 1), text(sealed, 2)))];
      },
    });
    this.#serve('v2', {
      Status: () => [field(1, 'v2'), field(2, 'ok'), field(3, this.keyId)],
      Encrypt: (request) => [
        field(1, this.#encrypt(readPayload(request, 1))),
        field(2, this.keyId),
      ],
      Decrypt: (request) => [field(1, this.#decrypt(readPayload(request, 1), text(request, 3)))],
    });
    const bind = promisify(this.#server.bindAsync.bind(this.#server));
    await bind(`unix://${socket}`, ServerCredentials.createInsecure());
  }

  dispose(): void {
    this.#server.forceShutdown();
  }

  #serve(version: string, methods: Record<string, (request: Buffer) => Buffer[]>): void {
    for (const [name, respond] of Object.entries(methods)) {
      this.#server.register<Buffer, Buffer[]>(
        `/${version}.KeyManagementService/${name}`,
        ({ request }: { request: Buffer }, callback: sendUnaryData<Buffer[]>) =>
          callback(null, respond(request)),
        (fields) => Buffer.concat(fields),
        (bytes) => bytes,
        'unary',
      );
    }
  }

  #encrypt(plain: Uint8Array): Buffer {
    const key = this.#keys.get(this.keyId) ?? randomBytes(32);
    this.#keys.set(this.keyId, key);
    const iv = randomBytes(IV_BYTES);
    return Buffer.concat([iv, createCipheriv('aes-256-ctr', key, iv).update(plain)]);
  }

  #decrypt(sealed: Uint8Array, keyId: string): Buffer {
    const key = this.#keys.get(keyId) ?? Buffer.alloc(0);
    const cipher = createDecipheriv('aes-256-ctr', key, sealed.subarray(0, IV_BYTES));
    return cipher.update(sealed.subarray(IV_BYTES));
  }
}
