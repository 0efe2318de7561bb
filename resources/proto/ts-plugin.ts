// ts-proto as a plugin of `buf generate`, apart from whole numbers that JavaScript can't hold: its own code throws at them,
// and one such limit or revision would end a client's whole stream. Here they become the nearest number that it can hold,
// which is beyond every real one, too.
import { spawnSync } from 'node:child_process';
import { buffer } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { fromBinary, toBinary } from '@bufbuild/protobuf';
import { CodeGeneratorResponseSchema } from '@bufbuild/protobuf/wkt';

const TS_PROTO = fileURLToPath(import.meta.resolve('ts-proto/protoc-gen-ts_proto'));
const THROWS = /function longToNumber\([\s\S]*?\n}\n/;
const CLAMPS = `function longToNumber(int64: bigint | string): number {
  const { MAX_SAFE_INTEGER, MIN_SAFE_INTEGER } = globalThis.Number;
  return Math.max(MIN_SAFE_INTEGER, Math.min(MAX_SAFE_INTEGER, globalThis.Number(int64)));
}
`;
// ts-proto's limit of 100 nested messages is too low for etcd's transactions, which use two for each level.
const DEPTH_LIMIT = ['previousRecursionDepth >= 100)', 'previousRecursionDepth >= 1000)'] as const;

const { stdout } = spawnSync(process.execPath, [TS_PROTO], {
  input: await buffer(process.stdin),
  stdio: ['pipe', 'pipe', 'inherit'],
  maxBuffer: 64 * 1024 * 1024,
});
const response = fromBinary(CodeGeneratorResponseSchema, stdout);
for (const file of response.file) {
  file.content = file.content.replace(THROWS, CLAMPS).replaceAll(...DEPTH_LIMIT);
}
process.stdout.write(toBinary(CodeGeneratorResponseSchema, response));
