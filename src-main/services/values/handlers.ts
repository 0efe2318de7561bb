import { VALUE_CALLS } from '#contract/values/values.ts';
import type { ClusterLookup, FeatureHandlers } from '../session/feature-handlers.ts';
import { messageTypesOf, type ValueDecoder } from './value-decoder.ts';

export function valueHandlers(
  decoder: ClusterLookup<ValueDecoder>,
): FeatureHandlers<`values.${string}`> {
  return {
    declared: VALUE_CALLS,
    calls: {
      'values.decode': (input) => decoder(input).decode(input.items, input),
      'values.preview': (input) => decoder(input).previews(input.items),
      'values.summarize': (input) => decoder(input).summarizeAll(input.changes),
      'values.match': (input) => decoder(input).match(input.items, input.text),
      'values.encode': async (input) => ({
        value: await decoder(input).encode(input.type, input.json, input.base),
      }),
      'values.settings': (input) => decoder(input).settings(),
      'values.schemaFiles': (input) => decoder(input).schemaFiles(),
      'values.messageTypes': ({ files }) => messageTypesOf(files),
      'values.setSchemas': async (input) => {
        await decoder(input).setSchemas(input.files, input.assignments);
        return decoder(input).settings();
      },
      'values.loadDecryptionKeys': async (input) => {
        await decoder(input).loadDecryptionKeys(input.configuration);
        return decoder(input).settings();
      },
      'values.forgetDecryptionKeys': (input) => {
        decoder(input).forgetDecryptionKeys();
        return decoder(input).settings();
      },
    },
    streams: {},
  };
}
