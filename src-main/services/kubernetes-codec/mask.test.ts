import { expect, it } from 'vitest';
import { loadCodec } from './codec.ts';
import { type JsonObject, toJson } from './json.ts';
import { mask } from './mask.ts';
import { envelope, field } from './testing/protobuf.ts';

const MASKED = expect.stringMatching(/^<masked [0-9a-f]{8}>$/);
const LAST_APPLIED = 'kubectl.kubernetes.io/last-applied-configuration';
const secret = (rest: JsonObject): JsonObject => ({ apiVersion: 'v1', kind: 'Secret', ...rest });

it('masks the data of a Secret and its copy in an annotation, without modifying the object', () => {
  const metadata = {
    name: 'db',
    annotations: { [LAST_APPLIED]: '{"a":"b"}', 'meta.helm.sh/release-name': 'shop' },
  };
  const object = secret({ metadata, type: 'Opaque', data: { a: 'Yg==' }, stringData: { c: 'd' } });
  const before = toJson(object);
  expect(mask(object)).toEqual({
    isMasked: true,
    object: secret({
      metadata: {
        name: 'db',
        annotations: { [LAST_APPLIED]: MASKED, 'meta.helm.sh/release-name': 'shop' },
      },
      type: 'Opaque',
      data: { a: MASKED },
      stringData: { c: MASKED },
    }),
  });
  expect(toJson(object)).toBe(before);
});

it.each<JsonObject>([
  { annotations: { 'openshift.io/token-secret.value': 'TOKEN' } },
  { annotations: { 'example.com/note': 'TOKEN' } },
  { annotations: ['TOKEN'] },
  { backup: 'TOKEN' },
])('masks the metadata %j of a Secret', (metadata) => {
  expect(toJson(mask(secret({ metadata })).object)).not.toContain('TOKEN');
});

it('changes the mask of only the entry that changed', () => {
  const [before, after] = ['one', 'two'].map(
    (password) => mask(secret({ data: { user: 'app', password } })).object.data as JsonObject,
  );
  expect(after?.user).toBe(before?.user);
  expect(after?.password).not.toBe(before?.password);
});

it.each([
  [{ name: 'sh.helm.release.v1.web.v1' }, true],
  [{ name: 'web.v1', labels: { OWNER: 'TILLER' } }, true],
  [{ name: 'settings', labels: { owner: 'shop' } }, false],
])('masks a ConfigMap with the metadata %j: %s', (metadata, isMasked) => {
  const masked = mask({ apiVersion: 'v1', kind: 'ConfigMap', metadata, data: { release: 'H4sI' } });
  expect(masked).toMatchObject({
    isMasked,
    object: { data: { release: isMasked ? MASKED : 'H4sI' } },
  });
});

it('masks whatever remains of a truncated Secret', async () => {
  const codec = await loadCodec();
  const password = 'x'.repeat(40);
  const metadata = field(1, field(1, 'db'), field(12, field(1, LAST_APPLIED), field(2, password)));
  const data = field(2, field(1, 'password'), field(2, password));
  const value = envelope('v1', 'Secret', metadata, data, field(99, password));
  for (let length = 4; length <= value.length; length++) {
    const { object = {} } = codec.decode(value.subarray(0, length)) ?? {};
    expect(toJson(mask(object).object)).not.toMatch(/xxx|eHh4/);
  }
});
