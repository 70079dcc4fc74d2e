// SPDX-License-Identifier: Apache-2.0
// Files as providers print them, for Java's clients and for librdkafka, load unchanged.
#include "unit/client/config/load_for_all.hpp"

using namespace kafka;

TEST_CASE("a Confluent Cloud file with schema registry settings loads") {
  const security_config java = load_for_all(R"(# Required connection configs for Kafka producer, consumer, and admin
bootstrap.servers=pkc-12345.eu-central-1.aws.confluent.cloud:9092
security.protocol=SASL_SSL
sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username='KEY' password='S/e+cret==';
sasl.mechanism=PLAIN
# Required for correctness in Apache Kafka clients prior to 2.6
client.dns.lookup=use_all_dns_ips
# Best practice for higher availability in Apache Kafka clients prior to 3.0
session.timeout.ms=45000
# Best practice for Kafka producer to prevent data loss
acks=all
client.id=ccloud-java-client-1
# Required connection configs for Confluent Cloud Schema Registry
schema.registry.url=https://psrc-1.eu-central-1.aws.confluent.cloud
basic.auth.credentials.source=USER_INFO
basic.auth.user.info=SRKEY:SRSECRET
)");
  CHECK(java.protocol == security_protocol::sasl_ssl);
  CHECK(java.mechanism == "PLAIN");
  CHECK(java.jaas_config.reveal().ends_with("username='KEY' password='S/e+cret==';"));
  const security_config native = load_for_all(R"(bootstrap.servers=pkc-12345.eu-central-1.aws.confluent.cloud:9092
security.protocol=SASL_SSL
sasl.mechanisms=PLAIN
sasl.username=KEY
sasl.password=S/e+cret==
session.timeout.ms=45000
)");
  CHECK(native.mechanism == "PLAIN");
  CHECK(native.username == "KEY");
  CHECK(native.password == secret("S/e+cret=="));
}

TEST_CASE("a Confluent Cloud file with tokens from an identity provider loads") {
  const security_config java = load_for_all(R"(bootstrap.servers=pkc-1.confluent.cloud:9092
security.protocol=SASL_SSL
sasl.mechanism=OAUTHBEARER
sasl.oauthbearer.token.endpoint.url=https://login.example.com/oauth2/token
sasl.login.callback.handler.class=org.apache.kafka.common.security.oauthbearer.secured.OAuthBearerLoginCallbackHandler
sasl.jaas.config=org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required \
  clientId='id' \
  clientSecret='secret' \
  scope='kafka' \
  extension_logicalCluster='lkc-1' \
  extension_identityPoolId='pool-1';
)");
  CHECK(java.mechanism == "OAUTHBEARER");
  CHECK(java.token_endpoint_url == "https://login.example.com/oauth2/token");
  const security_config native = load_for_all(R"(bootstrap.servers=pkc-1.confluent.cloud:9092
security.protocol=SASL_SSL
sasl.mechanisms=OAUTHBEARER
sasl.oauthbearer.method=OIDC
sasl.oauthbearer.client.id=id
sasl.oauthbearer.client.secret=secret
sasl.oauthbearer.scope=kafka
sasl.oauthbearer.token.endpoint.url=https://login.example.com/oauth2/token
sasl.oauthbearer.extensions=logicalCluster=lkc-1,identityPoolId=pool-1
)");
  CHECK(native.client_id == "id");
  CHECK(native.client_secret == secret("secret"));
  CHECK(native.extensions == "logicalCluster=lkc-1,identityPoolId=pool-1");
}

TEST_CASE("an Amazon MSK file with SCRAM loads") {
  const security_config java = load_for_all(R"(bootstrap.servers=b-1.x.kafka.us-east-1.amazonaws.com:9096
security.protocol=SASL_SSL
sasl.mechanism=SCRAM-SHA-512
ssl.truststore.location=/tmp/kafka.client.truststore.jks
sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required username="alice" password="a;b";
)");
  CHECK(java.mechanism == "SCRAM-SHA-512");
  CHECK(java.ca_location == "/tmp/kafka.client.truststore.jks");
  const security_config native = load_for_all(R"(metadata.broker.list=b-1.x.kafka.us-east-1.amazonaws.com:9096
security.protocol=sasl_ssl
sasl.mechanisms=SCRAM-SHA-512
sasl.username=alice
sasl.password=a;b
ssl.ca.location=/etc/ssl/certs
)");
  CHECK(native.ca_location == "/etc/ssl/certs");
  CHECK(native.password == secret("a;b"));
}

TEST_CASE("an Azure Event Hubs file with a connection string as the password loads") {
  constexpr std::string_view string =
      "Endpoint=sb://ns.servicebus.windows.net/;SharedAccessKeyName=Root;SharedAccessKey=a+b/c=";
  const security_config java = load_for_all(
      "bootstrap.servers=ns.servicebus.windows.net:9093\n"
      "security.protocol=SASL_SSL\nsasl.mechanism=PLAIN\n"
      "sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required "
      "username=\"$ConnectionString\" password=\"" +
      std::string(string) + "\";\n");
  CHECK(java.jaas_config.reveal().find(string) != std::string_view::npos);
  const security_config native = load_for_all(
      "bootstrap.servers=ns.servicebus.windows.net:9093\nsecurity.protocol=SASL_SSL\n"
      "sasl.mechanism=PLAIN\nsasl.username=$ConnectionString\nsasl.password=" +
      std::string(string) + "\n");
  CHECK(native.username == "$ConnectionString");
  CHECK(native.password == secret(string));
}

TEST_CASE("an Aiven file with client certificates loads") {
  const security_config java = load_for_all(R"(bootstrap.servers=kafka-1.aivencloud.com:12693
security.protocol=SSL
ssl.truststore.location=client.truststore.jks
ssl.truststore.password=safePassword123
ssl.keystore.type=PKCS12
ssl.keystore.location=client.keystore.p12
ssl.keystore.password=safePassword123
ssl.key.password=safePassword123
key.serializer=org.apache.kafka.common.serialization.StringSerializer
value.deserializer=org.apache.kafka.common.serialization.StringDeserializer
)");
  CHECK(java.protocol == security_protocol::ssl);
  CHECK(java.keystore_location == "client.keystore.p12");
  CHECK(java.key_password == secret("safePassword123"));
  const security_config native = load_for_all(R"(bootstrap.servers=kafka-1.aivencloud.com:12693
security.protocol=ssl
ssl.ca.location=ca.pem
ssl.certificate.location=service.cert
ssl.key.location=service.key
enable.ssl.certificate.verification=false
)");
  CHECK(native.certificate_location == "service.cert");
  CHECK(native.key_location == "service.key");
  CHECK_FALSE(native.check_certificate);
}

TEST_CASE("a Strimzi file with its own CAs loads") {
  const security_config java = load_for_all(R"(bootstrap.servers=my-cluster-kafka-bootstrap:9093
security.protocol=SASL_SSL
sasl.mechanism=SCRAM-SHA-512
sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required username="my-user" password="x";
ssl.truststore.location=/etc/ca/ca.p12
ssl.truststore.type=PKCS12
ssl.truststore.password=changeit
ssl.endpoint.identification.algorithm=
)");
  CHECK_FALSE(java.check_host_name);
  CHECK(java.ca_password == secret("changeit"));
  const security_config native = load_for_all(R"(bootstrap.servers=my-cluster-kafka-bootstrap:9093
security.protocol=ssl
ssl.ca.location=/etc/ca/ca.crt
ssl.certificate.location=/etc/user/user.crt
ssl.key.location=/etc/user/user.key
ssl.endpoint.identification.algorithm=none
)");
  CHECK_FALSE(native.check_host_name);
  CHECK(load_for_all("bootstrap.servers=a:1\nssl.endpoint.identification.algorithm=https\n").check_host_name);
}

TEST_CASE("a Redpanda file with an address copied from the browser loads") {
  const security_config java = load_for_all(R"(bootstrap.servers=https://seed-1.cluster.fmc.prd.cloud.redpanda.com:9092
security.protocol=SASL_SSL
sasl.mechanism=SCRAM-SHA-256
sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required username="u" password="p";
)");
  CHECK(java.mechanism == "SCRAM-SHA-256");
  const security_config native = load_for_all(R"(bootstrap.servers=seed-1.cluster.fmc.prd.cloud.redpanda.com:9092
security.protocol=sasl_ssl
sasl.mechanism=SCRAM-SHA-256
sasl.username=u
sasl.password=p
broker.address.family=v4
auto.offset.reset=smallest
compression.codec=lz4
)");
  CHECK(native.username == "u");
}

TEST_CASE("an indented IBM Event Streams file with an upper-case algorithm loads") {
  const security_config java = load_for_all(R"(
    sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username="token" password="KEY";
    security.protocol=SASL_SSL
    sasl.mechanism=PLAIN
    ssl.protocol=TLSv1.2
    ssl.enabled.protocols=TLSv1.2
    ssl.endpoint.identification.algorithm=HTTPS
    bootstrap.servers=broker-0.eventstreams.cloud.ibm.com:9093
)");
  CHECK(java.check_host_name);
  CHECK(java.tls_versions == "TLSv1.2");
}

TEST_CASE("an Instaclustr file with obsolete TLS versions loads") {
  const security_config java = load_for_all(R"(bootstrap.servers=a:9092,b:9092
ssl.enabled.protocols=TLSv1.2,TLSv1.1,TLSv1
ssl.truststore.location=truststore.jks
ssl.truststore.password=instaclustr
ssl.protocol=TLS
security.protocol=SASL_SSL
sasl.mechanism=SCRAM-SHA-256
sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required \
  username="ickafka" \
  password="PASSWORD";
)");
  CHECK(java.mechanism == "SCRAM-SHA-256");
}

TEST_CASE("an Oracle Streaming file with slashes in the user name and special characters in the token loads") {
  const security_config native =
      load_for_all(R"(bootstrap.servers=cell-1.streaming.eu-frankfurt-1.oci.oraclecloud.com:9092
security.protocol=SASL_SSL
sasl.mechanism=PLAIN
sasl.username=tenancy/domain/user@example.com/ocid1.streampool.oc1.fra.x
sasl.password=a<b(c}d;#
)");
  CHECK(native.username == "tenancy/domain/user@example.com/ocid1.streampool.oc1.fra.x");
  CHECK(native.password == secret("a<b(c}d;#"));
}

TEST_CASE("a file of Kafka Streams or Kafka Connect serves plain clients, too") {
  const security_config streams = load_for_all(R"(application.id=word-count
bootstrap.servers=a:9092
security.protocol=SASL_SSL
sasl.mechanism=PLAIN
sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username="u" password="p";
default.key.serde=org.apache.kafka.common.serialization.Serdes$StringSerde
default.deserialization.exception.handler=org.apache.kafka.streams.errors.LogAndContinueExceptionHandler
num.stream.threads=2
num.standby.replicas=1
state.dir=/var/lib/word-count
replication.factor=3
commit.interval.ms=100
processing.guarantee=exactly_once_v2
main.consumer.max.poll.records=100
producer.linger.ms=20
)");
  CHECK(streams.mechanism == "PLAIN");
  const security_config connect = load_for_all(R"(bootstrap.servers=a:9093
group.id=connect
config.storage.topic=connect-configs
offset.storage.topic=connect-offsets
offset.flush.interval.ms=10000
status.storage.replication.factor=1
key.converter=org.apache.kafka.connect.json.JsonConverter
internal.key.converter.schemas.enable=false
rest.advertised.host.name=connect
plugin.path=/opt/connectors
security.protocol=SSL
ssl.truststore.location=/ca.pem
producer.security.protocol=SSL
consumer.ssl.truststore.location=/other.pem
)");
  CHECK(connect.ca_location == "/ca.pem");
}

TEST_CASE("ssl.ca.location=probe selects the system's certificates") {
  CHECK(load_for_all("bootstrap.servers=a:1\nsecurity.protocol=ssl\nssl.ca.location=probe\n").ca_location.empty());
}
