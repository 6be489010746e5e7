version: v2
inputs:
  - directory: proto
    paths: [proto/bank, proto/parvi]
plugins:
  - local: protoc-gen-es
    out: generated
    opt: target=ts
