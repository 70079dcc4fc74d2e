# SPDX-License-Identifier: Apache-2.0
# Three pods on different nodes search for the highest rate of a Kafka cluster. It needs Kubernetes 1.29 or later.
#
# Build an image from the portable build (scripts/portable) with this Dockerfile, push it, and name it below:
#
#   FROM debian:12-slim
#   RUN apt-get update && apt-get install -y ca-certificates
#   COPY build/portable/asio-kafka/ /usr/local/
#
# Start the search. The file has bootstrap.servers and the security settings.
#
#   kubectl create secret generic kafka-bench --from-file=client.properties
#   kubectl apply -f kafka-bench-job.yaml
#
# When all pods have ended, after about five minutes, merge their results:
#
#   for pod in $(kubectl get pods -l job-name=kafka-bench -o name); do
#     kubectl logs "$pod" | grep '^{' >"part-${pod#pod/}.json"
#   done
#   kafka-bench report part-*.json --html report.html
#   kubectl delete job kafka-bench
apiVersion: batch/v1
kind: Job
metadata:
  name: kafka-bench
spec:
  completionMode: Indexed
  # Both must equal --processes.
  completions: 3
  parallelism: 3
  # A process cannot rejoin a run, and the others must live to report its failure.
  backoffLimitPerIndex: 0
  template:
    metadata:
      labels:
        app: kafka-bench
    spec:
      restartPolicy: Never
      # Process 0 deletes the topics and groups after SIGTERM.
      terminationGracePeriodSeconds: 120
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 65534
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  app: kafka-bench
      containers:
        - name: kafka-bench
          image: registry.example.com/kafka-bench
          command: [kafka-bench, run]
          # If the brokers do not report their free space, add a --disk-budget.
          args:
            - --command-config=/etc/kafka-bench/client.properties
            - --processes=3
            - --run-name=$(JOB_UID)
            - --quiet
            - --json
          env:
            - name: JOB_UID
              valueFrom:
                fieldRef:
                  fieldPath: metadata.labels['batch.kubernetes.io/controller-uid']
          resources:
            # The threads follow the CPU limit.
            limits:
              cpu: "8"
              memory: 4Gi
          volumeMounts:
            - name: client
              mountPath: /etc/kafka-bench
              readOnly: true
      volumes:
        - name: client
          secret:
            secretName: kafka-bench
