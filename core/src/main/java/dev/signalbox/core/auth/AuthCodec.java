package dev.signalbox.core.auth;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteReader.MalformedException;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.level.Feature;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The stored form of the auth records: the kind's tag, and then the record's own bytes. */
public final class AuthCodec {
  private static final Map<Integer, AuthRecord.Kind<?>> KINDS =
      byTag(
          Authority.KIND,
          ArchiveOwner.KIND,
          IssuedBy.KIND,
          ApiToken.KIND,
          AuditSettings.KIND,
          BackupPlan.KIND,
          BackupProgress.KIND,
          RateLimit.KIND,
          NodeIdentity.KIND,
          SsoProvider.KIND,
          GroupBinding.KIND,
          NamespacePolicy.KIND,
          SecretKeyRing.KIND);

  private AuthCodec() {}

  /** Throws if two kinds have one tag. */
  private static Map<Integer, AuthRecord.Kind<?>> byTag(AuthRecord.Kind<?>... kinds) {
    return Stream.of(kinds)
        .collect(Collectors.toUnmodifiableMap(AuthRecord.Kind::tag, kind -> kind));
  }

  public static void write(List<AuthRecord> records, ByteWriter out) {
    out.uses(Feature.AUTH).varint(records.size());
    records.forEach(each -> each.write(out.u8(each.kind().tag())));
  }

  public static List<AuthRecord> read(ByteReader in) {
    List<AuthRecord> records = new ArrayList<>();
    for (int count = in.count(in.remaining()); count > 0; count--) {
      int tag = in.u8();
      AuthRecord.Kind<?> kind = KINDS.get(tag);
      if (kind == null) {
        throw new MalformedException("an auth record of kind " + tag);
      }
      records.add(kind.read().apply(in));
    }
    return records;
  }
}
