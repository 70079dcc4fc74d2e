// SPDX-License-Identifier: Apache-2.0

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.metrics.KafkaMetric;
import org.apache.kafka.common.metrics.MetricsReporter;
import org.apache.kafka.server.telemetry.ClientTelemetryExporter;
import org.apache.kafka.server.telemetry.ClientTelemetryExporterProvider;
import org.apache.kafka.server.telemetry.ClientTelemetryPayload;
import org.apache.kafka.shaded.io.opentelemetry.proto.common.v1.KeyValue;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.Metric;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.MetricsData;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.NumberDataPoint;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.ResourceMetrics;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.ScopeMetrics;

/**
 * A broker plugin for telemetry_test.py. Decodes each push with OpenTelemetry's own classes, and appends one line per data
 * point to the file that the broker setting telemetry.log names.
 */
public final class TelemetryLog implements MetricsReporter, ClientTelemetryExporterProvider {
    private Path file;

    @Override
    public void configure(Map<String, ?> settings) {
        file = Path.of(settings.get("telemetry.log").toString());
    }

    @Override
    public ClientTelemetryExporter clientTelemetryExporter() {
        return (context, payload) -> {
            try {
                append(context.authorizableRequestContext().clientId(), payload);
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
        };
    }

    private synchronized void append(String clientId, ClientTelemetryPayload payload) throws IOException {
        StringBuilder lines = new StringBuilder();
        for (ResourceMetrics resource : MetricsData.parseFrom(payload.data()).getResourceMetricsList()) {
            for (ScopeMetrics scope : resource.getScopeMetricsList()) {
                for (Metric metric : scope.getMetricsList()) {
                    String kind = metric.hasSum() && metric.getSum().getIsMonotonic()
                        ? metric.getSum().getAggregationTemporality().name() : metric.getDataCase().name();
                    for (NumberDataPoint point : metric.hasSum() ? metric.getSum().getDataPointsList() : metric.getGauge().getDataPointsList()) {
                        lines.append(String.join("\t", clientId, payload.clientInstanceId().toString(),
                            String.valueOf(payload.isTerminating()), metric.getName(), kind, String.valueOf(point.getAsDouble()),
                            String.valueOf(point.getTimeUnixNano()),
                            labels(resource.getResource().getAttributesList()) + labels(point.getAttributesList()))).append('\n');
                    }
                }
            }
        }
        Files.writeString(file, lines, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    private static String labels(List<KeyValue> attributes) {
        StringBuilder text = new StringBuilder();
        attributes.forEach(one -> text.append(one.getKey()).append('=')
            .append(one.getValue().hasIntValue() ? one.getValue().getIntValue() : one.getValue().getStringValue()).append(' '));
        return text.toString();
    }

    @Override
    public void init(List<KafkaMetric> metrics) {}

    @Override
    public void metricChange(KafkaMetric metric) {}

    @Override
    public void metricRemoval(KafkaMetric metric) {}

    @Override
    public void close() {}
}
