/** Import, export and empty input. */
import { each, type Script } from '../script.ts';
import { DEV, post } from './common.ts';

const json = JSON.stringify;
const dump = (value?: string): string =>
  json({
    header: { revision: 2 },
    kvs: [{ key: btoa('/a'), create_revision: 2, mod_revision: 2, version: 1, value }],
    count: 1,
  });

/** One file of each format, named after it. */
const FORMATS = {
  jsonl: '{"key":"/b","valueBase64":"AP8="}\n{"key":"/a","value":"1"}\n',
  etcdctl: dump(btoa('1')),
  lines: '/a\n1\n/b\ntwo words\n',
  consul: json([{ key: 'a', flags: 0, value: btoa('1') }]),
  json: '{"db":{"port":5432,"hosts":["a","b"]}}',
  yaml: 'db:\n  tls: on\n  mode: 010\n',
  kubernetes: 'apiVersion: v1\nkind: Secret\nmetadata:\n  name: s\ndata:\n  a: MQ==\n',
  csv: 'key;value;note\n/a;"1;2";x\n',
  rows: '/a\t1\n/b\t2\n',
  env: 'export A="x y"\nB=2 # two\n',
  properties: '! shop\napp.list = a,\\\n  b\n',
};

/** Files that resemble another format or an error response. */
const DOUBTFUL = {
  'text-and-binary': '{"key":"/a","value":"1"}\n{"key":"/b","valueBase64":"AP8="}\n',
  'empty-values': dump(),
  'empty-lines': '/a\n\n/b\n\n',
  'path-value': '/app/current\n/app/v2\n',
  'colon-keys': 'user:1\nfirst user\n',
  'consul-flags': json([{ key: 'a', flags: 42, value: btoa('text') }]),
  'name-data': 'name,data\nhost,db1\n',
  'path-content': 'path,content\n/a,1\n',
  'no-header': 'item,apple\nprice,3\n',
  'dotted-yaml': 'db.name: "shop"\n',
  tags: json({ name: 'x', tags: [{ key: 'env', value: 'prod' }] }),
  welcome: json({ code: 200, message: 'Welcome' }),
};

export const FILES: Record<string, Script> = {
  formats: {
    files: { ...FORMATS, changed: '/a,x\n/b,y\n', broken: 'A=1\nexport B\n', unclear: 'a="b c"\n' },
    steps: `${DEV}
      ${each(Object.keys(FORMATS), (name) => `raftdeck keys import ${name} --to /${name}: --json`)}
      raftdeck keys import --cluster dev --json < jsonl
      raftdeck keys export /a /b --output out.jsonl --json
      raftdeck keys export /a /b --output out.yaml --json
      raftdeck keys export /a /b --output out.csv --json
      raftdeck keys export --prefix /env: --format env --cluster dev
      raftdeck keys export --start /a --end /b --format yaml
      raftdeck keys export --all --rev 3
      raftdeck keys export -o out.csv
      raftdeck keys export /a /b -o out.json
      raftdeck keys export /a /b -o lines.json --format jsonl
      raftdeck keys export /a /b -o out.gz
      raftdeck keys import changed --dry-run --json
      raftdeck keys import changed --json
      raftdeck keys import changed --overwrite --except /a --json
      raftdeck keys import out.csv --overwrite --json
      raftdeck keys import broken
      raftdeck keys import broken --skip-errors --json
      raftdeck keys import unclear
      raftdeck keys import unclear --format properties --json
      raftdeck keys import missing`,
  },
  'prefix-in-git': {
    files: { 'settings.yaml': 'db:\n  host: one\n', 'other.csv': 'key,value\n/other/a,1\n' },
    steps: `${DEV}
      put /app/a 1
      put /app/b 2
      ${post('lease/grant', { ID: 90, TTL: 9_000 })}
      raftdeck keys export --prefix /app/ -o app.yaml
      raftdeck keys diff /app/ --file app.yaml
      put /app/a changed
      put /app/extra 3
      put /app/kept 4
      raftdeck keys put /app/lock me --lease 5a
      raftdeck keys diff /app/ --file app.yaml
      raftdeck keys diff /app/ --file - --format yaml --encoding utf-8 --json < app.yaml
      raftdeck keys diff /app/ --file missing.yaml
      raftdeck keys import app.yaml --delete --prefix /app/ --dry-run --json
      raftdeck keys import app.yaml --delete --prefix /app/
      raftdeck keys import other.csv --delete --prefix /app/ --yes
      raftdeck keys import app.yaml --delete --prefix /app/ --except /app/kept --yes --json
      let ID 0.id
      raftdeck keys undo $ID --json
      raftdeck keys import settings.yaml --to /app/ --delete -y --json
      raftdeck keys diff --file settings.yaml --to /app/`,
  },
  'doubtful-input': {
    files: { ...DOUBTFUL, empty: '', binary: json([{ key: 'bin', flags: 1, value: 'AP8=' }]) },
    steps: `${DEV}
      ${each(Object.keys(DOUBTFUL), (name) => `raftdeck keys import ${name} --to /${name}:`)}
      raftdeck keys import binary
      ${each(
        ['jsonl', 'yaml', 'csv', 'env'],
        (format) => `raftdeck keys export --prefix /none/ -o none.${format}
          raftdeck keys import none.${format}`,
      )}
      raftdeck keys put /new < empty
      raftdeck keys put /new < empty
      put /full value
      raftdeck keys put /full < empty
      put /a value
      raftdeck keys import empty-values --overwrite
      put code 1
      raftdeck keys import welcome --overwrite`,
  },
};
