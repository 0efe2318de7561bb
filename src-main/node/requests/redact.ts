/** Removes passwords, their hashes and tokens from messages before they are recorded. */
import {
  AuthenticateRequest,
  AuthenticateResponse,
  AuthService,
  AuthUserAddRequest,
  AuthUserChangePasswordRequest,
} from '#proto/etcd/auth.ts';

type Redactor = (message: Uint8Array) => Uint8Array;

interface Codec<Message> {
  decode(bytes: Uint8Array): Message;
  encode(message: Message): { finish(): Uint8Array };
  create(fields: Partial<Message>): Message;
}

/** Lists the fields to keep, so that a new or unknown field is dropped. A malformed message is dropped entirely. */
function keeping<Message>(codec: Codec<Message>, ...names: (keyof Message)[]): Redactor {
  return (bytes) => {
    try {
      const message = codec.decode(bytes);
      const kept = Object.fromEntries(names.map((name) => [name, message[name]]));
      return codec.encode(codec.create(kept as Partial<Message>)).finish();
    } catch {
      return new Uint8Array();
    }
  };
}

/** By method path. */
export const REDACTORS: ReadonlyMap<string, { request: Redactor; response?: Redactor }> = new Map([
  [
    AuthService.authenticate.path as string,
    {
      request: keeping<AuthenticateRequest>(AuthenticateRequest, 'name'),
      response: keeping<AuthenticateResponse>(AuthenticateResponse, 'header'),
    },
  ],
  [
    AuthService.userAdd.path,
    { request: keeping<AuthUserAddRequest>(AuthUserAddRequest, 'name', 'options') },
  ],
  [
    AuthService.userChangePassword.path,
    { request: keeping<AuthUserChangePasswordRequest>(AuthUserChangePasswordRequest, 'name') },
  ],
]);
