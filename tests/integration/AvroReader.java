// SPDX-License-Identifier: Apache-2.0
// Prints the value of each payload, as Apache Avro for Java reads it. Usage: AvroReader SCHEMA PAYLOAD_IN_HEX...
import java.util.HexFormat;
import org.apache.avro.Conversions;
import org.apache.avro.Schema;
import org.apache.avro.data.TimeConversions;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.io.DecoderFactory;

public class AvroReader {
  public static void main(String[] arguments) throws Exception {
    Schema schema = new Schema.Parser().parse(arguments[0]);
    GenericData model = new GenericData();
    model.addLogicalTypeConversion(new Conversions.DecimalConversion());
    model.addLogicalTypeConversion(new Conversions.BigDecimalConversion());
    model.addLogicalTypeConversion(new Conversions.UUIDConversion());
    model.addLogicalTypeConversion(new TimeConversions.DateConversion());
    model.addLogicalTypeConversion(new TimeConversions.TimestampMicrosConversion());
    for (int at = 1; at < arguments.length; ++at) {
      var decoder = DecoderFactory.get().binaryDecoder(HexFormat.of().parseHex(arguments[at]), null);
      System.out.println(model.toString(new GenericDatumReader<>(schema, schema, model).read(null, decoder)));
      if (!decoder.isEnd()) throw new IllegalStateException("there are bytes after the value");
    }
  }
}
