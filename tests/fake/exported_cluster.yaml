---
apiVersion: kafka.jikkou.io/v1beta2
kind: KafkaTopic
metadata:
  name: "1e3"
spec:
  partitions: 1
  replicas: 1
---
apiVersion: kafka.jikkou.io/v1beta2
kind: KafkaTopic
metadata:
  name: "no"
spec:
  partitions: 3
  replicas: 1
  configs:
    cleanup.policy: "compact,delete"
    retention.ms: "604800000"
---
apiVersion: kafka.jikkou.io/v1beta2
kind: KafkaPrincipalAuthorization
metadata:
  name: "User:CN=a,OU=b"
spec:
  acls:
    - resource:
        type: CLUSTER
        pattern: "kafka-cluster"
        patternType: LITERAL
      type: ALLOW
      host: "*"
      operations: [IDEMPOTENT_WRITE]
    - resource:
        type: TOPIC
        pattern: "no"
        patternType: LITERAL
      type: ALLOW
      host: "*"
      operations: [READ, DESCRIBE_CONFIGS]
    - resource:
        type: TRANSACTIONAL_ID
        pattern: "zähler-"
        patternType: PREFIXED
      type: ALLOW
      host: "127.0.0.1"
      operations: [WRITE]
---
apiVersion: kafka.jikkou.io/v1beta2
kind: KafkaClientQuota
metadata: {}
spec:
  type: USER_CLIENT
  entity:
    user: "CN=a,OU=b"
    clientId: "null"
  configs:
    producerByteRate: 5542880
    requestPercentage: 12.5
---
apiVersion: kafka.jikkou.io/v1beta2
kind: KafkaClientQuota
metadata: {}
spec:
  type: USERS_DEFAULT
  entity: {}
  configs:
    consumerByteRate: 10000000000
