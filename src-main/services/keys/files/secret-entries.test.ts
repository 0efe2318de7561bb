import { expect, it } from 'vitest';
import { read } from './testing/read.ts';

const SECRET = 'apiVersion: v1\nkind: Secret\ndata:\n  smtp: SGk=\nstringData:\n  port: "25"\n';
const ENV = [
  { name: 'LEVEL', value: 'info' },
  { value: 'Velvet@2022', name: 'DB_PASSWORD' },
  { name: 'MAX_TOKENS', value: '4096' },
];

it.each([
  ['a Secret', SECRET, null, ['port', 'smtp']],
  [
    'a Secret that is read as nested YAML',
    SECRET,
    'yaml',
    ['apiVersion', 'data/smtp', 'kind', 'stringData/port'],
  ],
  [
    'a Secret after a ConfigMap',
    `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\ndata: {host: db}\n---\n${SECRET}metadata: {name: b}\n`,
    null,
    ['b/port', 'b/smtp'],
  ],
  [
    'YAML',
    'env:\n  - name: DB_PASSWORD\n    value: Velvet@2022\nbasicAuth:\n  alice: Meadow@2023\n  realm: shop\n',
    null,
    ['basicAuth/alice', 'env/0/value'],
  ],
  ['JSON', JSON.stringify({ env: ENV, auth: { roles: ['ops'] } }), null, ['env/1/value']],
  ['a list of arguments', 'args:\n- --password\n- letmein\n- --port\n- db1\n', null, ['args/1']],
  [
    'properties',
    'basicAuth.alice=letmein\nenv[0].name=TOKEN\nenv[0].value=letmein\ndb.host=pg\n',
    null,
    ['basicAuth.alice', 'env[0].value'],
  ],
  ['a list of keys', '- key: /services/auth/zone\n  value: west\n', null, []],
] as const)('marks the credentials in %s', (_, text, format, marked) => {
  const { keys } = read(text, format);
  expect(keys.filter(({ isSecret }) => isSecret).map(({ key }) => key)).toEqual(marked);
});
