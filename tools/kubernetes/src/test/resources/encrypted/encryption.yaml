# Throw-away keys for tests. They protect nothing.
apiVersion: apiserver.config.k8s.io/v1
kind: EncryptionConfiguration
resources:
  - resources: [secrets]
    providers: [secretbox: {keys: [{name: key1, secret: b25seS1mb3ItdGVzdHMuLm9ubHktZm9yLXRlc3RzLi4=}]}]
  - resources: [configmaps]
    providers: [aescbc: {keys: [{name: k1, secret: b25seS1mb3ItdGVzdHMuLg==}]}]
  - resources: [serviceaccounts]
    providers: [aesgcm: {keys: [{name: k1, secret: b25seS1mb3ItdGVzdHMuLm9ubHktZm9y}]}]
  - resources: [widgets.example.com]
    providers: [aescbc: {keys: [{name: "a:b", secret: b25seS1mb3ItdGVzdHMuLm9ubHktZm9yLXRlc3RzLi4=}]}]
