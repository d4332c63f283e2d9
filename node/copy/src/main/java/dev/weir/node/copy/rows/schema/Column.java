package dev.weir.node.copy.rows.schema;

import com.datastax.oss.driver.api.core.CqlIdentifier;
import com.datastax.oss.driver.api.core.type.DataType;
import com.datastax.oss.driver.api.core.type.DataTypes;
import com.datastax.oss.driver.api.core.type.ListType;
import com.datastax.oss.driver.api.core.type.MapType;
import com.datastax.oss.driver.api.core.type.SetType;
import com.datastax.oss.driver.api.core.type.UserDefinedType;
import java.util.List;

/**
 * A column of a copied table.
 *
 * @param index the position in {@link TableShape#columns}
 * @param name without quotes
 * @param timed whether the database returns the write time and TTL of the column's cells
 */
public record Column(int index, String name, DataType type, Role role, Kind kind, boolean timed) {

  /** The column's role in the table. ASCENDING and DESCENDING are clustering columns. */
  public enum Role {
    PARTITION_KEY,
    ASCENDING,
    DESCENDING,
    STATIC,
    REGULAR
  }

  /** How the column's value is divided into cells. */
  public enum Kind {
    /** One cell. Frozen types, tuples and vectors are scalars too. */
    SCALAR,
    COUNTER,
    SET,
    MAP,
    LIST,
    /** A user-defined type that is not frozen: one cell for each field. */
    FIELDS;

    static Kind of(DataType type) {
      return switch (type) {
        case SetType set when !set.isFrozen() -> SET;
        case MapType map when !map.isFrozen() -> MAP;
        case ListType list when !list.isFrozen() -> LIST;
        case UserDefinedType fields when !fields.isFrozen() -> FIELDS;
        default -> type.equals(DataTypes.COUNTER) ? COUNTER : SCALAR;
      };
    }

    /** Whether the type has elements unless it is frozen. */
    static boolean canHaveElements(DataType type) {
      return type instanceof SetType
          || type instanceof MapType
          || type instanceof ListType
          || type instanceof UserDefinedType;
    }

    public boolean hasElements() {
      return this != SCALAR && this != COUNTER;
    }
  }

  public boolean isKey() {
    return role != Role.STATIC && role != Role.REGULAR;
  }

  /** Whether the column's cells have write times and TTLs that the database does not return. */
  public boolean hidesTimes() {
    return !isKey() && kind != Kind.COUNTER && !timed;
  }

  /** The name as a statement spells it. */
  public String quoted() {
    return quote(name);
  }

  /** The quoted field names of a column of the kind {@link Kind#FIELDS}. */
  public List<String> quotedFields() {
    return ((UserDefinedType) type)
        .getFieldNames().stream().map(name -> name.asCql(false)).toList();
  }

  Column withTimed(boolean isTimed) {
    return new Column(index, name, type, role, kind, isTimed);
  }

  static String quote(String name) {
    return CqlIdentifier.fromInternal(name).asCql(false);
  }
}
