package io.fireweed.kubernetes.value;

import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.wire.Bytes;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// Reads the CBOR that Kubernetes writes into a tree.
///
/// An item begins with one byte: its major type in the upper three bits, and in the lower five its
/// argument, or 24 to 27 for an argument in the next 1, 2, 4 or 8 bytes, big-endian.
///
/// | major type | the argument is |
/// |---|---|
/// | 0, 1 | a number n; the number -1 - n |
/// | 2, 3 | the length of bytes, or of a text; Kubernetes writes its texts as bytes |
/// | 4, 5 | the count of items in a list; of pairs in a map |
/// | 6 | a tag on the next item: 22 for bytes that JSON has in base64 |
/// | 7 | 20 `false`, 21 `true`, 22 `null`; in 2, 4 or 8 bytes, a floating-point number |
///
/// Kubernetes writes no item of indefinite length, and none is read.
///
/// Source: what kube-apiserver 1.34.3 stores with the feature gate `CBORServingAndStorage`.
final class CborTree {
  static final Bytes MAGIC = Bytes.fromHex("d9d9f7");

  private static final int BASE64_TAG = 22;

  private final Bytes value;
  private final Budget budget = new Budget();
  private int position = MAGIC.length();

  private CborTree(Bytes value) {
    this.value = value;
  }

  static Node read(Bytes value) {
    CborTree reader = new CborTree(value);
    Node tree = reader.item(1);
    if (reader.position < value.length()) {
      throw reader.damage("the end", "more");
    }
    return tree;
  }

  private Node item(int depth) {
    budget.spend(depth);
    int first = next();
    long argument = argument(first);
    return switch (first >> 5) {
      case 0 -> new Node.Literal(Long.toUnsignedString(argument));
      case 1 -> {
        if (argument < 0) {
          throw damage("a number of 64 bits", "a smaller one");
        }
        yield new Node.Literal(Long.toString(-1 - argument));
      }
      case 2, 3 -> new Node.Text(take(argument).toUtf8());
      case 4 -> list(count(argument), depth);
      case 5 -> map(count(argument), depth);
      case 6 -> tagged(argument);
      default -> simple(first & 31, argument);
    };
  }

  private Node list(int count, int depth) {
    List<Node> items = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      items.add(item(depth + 1));
    }
    return new Node.Sequence(items);
  }

  private Node map(int count, int depth) {
    SortedMap<String, Node> fields = new TreeMap<>();
    for (int i = 0; i < count; i++) {
      String name = string().toUtf8();
      fields.put(name, item(depth + 1));
    }
    return new Node.Mapping(fields);
  }

  private Node tagged(long tag) {
    if (tag != BASE64_TAG) {
      throw damage("the tag " + BASE64_TAG, "another");
    }
    return new Node.Text(Base64.getEncoder().encodeToString(string().toArray()));
  }

  private Node simple(int form, long bits) {
    return switch (form) {
      case 20 -> new Node.Literal("false");
      case 21 -> new Node.Literal("true");
      case 22 -> Node.NULL;
      case 25 -> real(Float.float16ToFloat((short) bits));
      case 26 -> real(Float.intBitsToFloat((int) bits));
      case 27 -> real(Double.longBitsToDouble(bits));
      default -> throw damage("a value that JSON has", "another");
    };
  }

  private Node real(double number) {
    if (!Double.isFinite(number)) {
      throw damage("a finite number", "another");
    }
    return new Node.Literal(GoFloat.inJson(number));
  }

  private Bytes string() {
    int first = next();
    if (first >> 5 != 2 && first >> 5 != 3) {
      throw damage("a string", "major type " + (first >> 5));
    }
    return take(argument(first));
  }

  private long argument(int first) {
    int form = first & 31;
    if (form > 27) {
      throw damage("a definite length", "none");
    }
    if (form < 24) {
      return form;
    }
    long argument = 0;
    for (int left = 1 << (form - 24); left > 0; left--) {
      argument = argument << 8 | next();
    }
    return argument;
  }

  private Bytes take(long length) {
    int from = position;
    position += count(length);
    return value.slice(from, position);
  }

  /// Every item takes a byte at least.
  private int count(long claimed) {
    int left = value.length() - position;
    if (claimed < 0 || claimed > left) {
      throw damage("a length of at most " + left, Long.toUnsignedString(claimed));
    }
    return (int) claimed;
  }

  private int next() {
    if (position == value.length()) {
      throw damage("another byte", "the end");
    }
    return value.at(position++) & 0xff;
  }

  private CorruptException damage(String expected, String found) {
    return new CorruptException(
        "CBOR: offset " + position + ": expected " + expected + ", found " + found);
  }
}
