package io.fireweed.cli.packaging;

import com.google.protobuf.ByteString;
import io.fireweed.api.rpc.PutRequest;
import io.fireweed.api.rpc.RequestOp;
import io.fireweed.api.rpc.TxnRequest;
import io.fireweed.client.ClientOptions;
import io.fireweed.client.EtcdClient;
import java.time.Duration;
import java.util.SplittableRandom;

/// `TrainingObjects ENDPOINT PUTS`: puts values of mixed sizes, of which one in five replaces an
/// earlier one. A backup and a recovery of that db run long enough to reach the second compiler.
final class TrainingObjects {
  private static final int PUTS_A_TXN = 100;
  private static final int MEDIAN_VALUE_BYTES = 900;

  private TrainingObjects() {}

  static void main(String[] args) {
    int putCount = Integer.parseInt(args[1]);
    SplittableRandom random = new SplittableRandom(1);
    try (EtcdClient client =
        EtcdClient.open(ClientOptions.of(args[0]).withCallLimit(Duration.ofMinutes(5)))) {
      for (int first = 0; first < putCount; first += PUTS_A_TXN) {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        for (int number = first; number < first + PUTS_A_TXN; number++) {
          int key = number % 5 == 0 ? number - PUTS_A_TXN + 1 : number;
          txn.addSuccess(
              RequestOp.newBuilder()
                  .setRequestPut(
                      PutRequest.newBuilder()
                          .setKey(ByteString.copyFromUtf8("/registry/pods/training/" + key))
                          .setValue(value(random))));
        }
        client.txn(txn.build());
      }
    }
  }

  private static ByteString value(SplittableRandom random) {
    byte[] value = new byte[(int) (MEDIAN_VALUE_BYTES * Math.exp(0.8 * random.nextGaussian()))];
    for (int at = 0; at < value.length; at += 4) {
      value[at] = (byte) random.nextInt();
    }
    return ByteString.copyFrom(value);
  }
}
