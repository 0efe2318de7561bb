version: v2
clean: true
inputs:
  - directory: resources/proto
    exclude_paths: [resources/proto/google]
plugins:
  - local: [node, resources/proto/ts-plugin.ts]
    out: src-main/proto
    opt:
      - env=node
      - emitImportedFiles=false
      - forceLong=bigint
      - useJsTypeOverride=true
      - esModuleInterop=true
      - importSuffix=.ts
      - enumsAsLiterals=true
      - oneof=unions-value
      - outputServices=grpc-js
      - outputClientImpl=false
      - outputJsonMethods=false
      - outputPartialMethods=true
      - unrecognizedEnum=false
      - removeEnumPrefix=true
      - useExactTypes=false
      - useOptionals=none
  - local: [node, resources/proto/http-plugin.ts]
    out: src-main/proto
    strategy: all
