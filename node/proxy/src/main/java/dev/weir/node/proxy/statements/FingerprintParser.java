package dev.weir.node.proxy.statements;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Replaces each value of a statement with a question mark. It checks no syntax. */
final class FingerprintParser {

  private static final String VALUE = "?";
  private static final Set<String> WRITES = Set.of("insert", "update", "delete");
  private static final Set<String> BEFORE_TABLE = Set.of("from", "into", "update");
  private static final Set<String> CONSTANTS = Set.of("true", "false", "null", "nan", "infinity");

  private static final Set<String> BEFORE_VALUE =
      Set.of("=", "<", ">", "like", "contains", "between", "values");

  private static final Set<String> AFTER_STRING =
      Statement.words("as from and group order per limit allow bypass using");

  /** Each with its upper case. */
  private static final Map<String, String> KEYWORDS =
      Statement.words(
              """
              select distinct json as from where and in contains like between not is order by asc desc
              ann of per limit allow filtering insert into values if exists using update set delete
              """)
          .stream()
          .collect(Collectors.toMap(word -> word, word -> word.toUpperCase(Locale.ROOT)));

  /** The durations of ISO 8601, such as P1Y2M, PT5S and the first part of P0001-02-03T04:05:06. */
  private static final Pattern DURATION = Pattern.compile("pt?(\\d+[ymwdhs]t?){1,6}|p\\d{4}");

  private static final Pattern EXPONENT = Pattern.compile("e\\d*");
  private static final Pattern UUID_START = Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-");
  private static final int UUID_TOKENS = 9;
  private static final int USUAL_LENGTH = 160;

  private final List<String> tokens;
  private final String keyspace;
  private final StringBuilder text = new StringBuilder(USUAL_LENGTH);
  private String table = "";
  private String previous = "(";
  private int position;

  private FingerprintParser(List<String> tokens, String keyspace) {
    this.tokens = tokens;
    this.keyspace = keyspace;
  }

  static Fingerprint parse(List<String> read, String keyspace, boolean complete) {
    // The rest of a cut text could be a part of a UUID.
    List<String> tokens =
        complete
            ? read
            : read.subList(0, Math.max(1, Math.max(read.lastIndexOf(","), read.lastIndexOf("="))));
    if (!tokens.getFirst().equals("begin")) {
      return new FingerprintParser(tokens, keyspace).parse(complete);
    }
    if (RowAccessParser.isTransaction(tokens)) {
      return ofTransaction(tokens, keyspace, complete);
    }
    List<Fingerprint> statements = new ArrayList<>();
    int end = tokens.contains("apply") ? tokens.indexOf("apply") : tokens.size();
    for (int i = end - 1; i > 0; i--) {
      if (WRITES.contains(tokens.get(i))) {
        statements.add(new FingerprintParser(tokens.subList(i, end), keyspace).parse(complete));
        end = i;
      }
    }
    // The first is the statement that was cut.
    return Fingerprint.ofBatch(
        complete || statements.size() < 2 ? statements : statements.subList(1, statements.size()));
  }

  /** A transaction's order and conditions matter, so its whole text counts. */
  private static Fingerprint ofTransaction(List<String> tokens, String keyspace, boolean complete) {
    List<Fingerprint> parts =
        RowAccessParser.statementsOfTransaction(tokens).stream()
            .map(each -> new FingerprintParser(each, keyspace).parse(complete))
            .distinct()
            .toList();
    String text =
        TokenLists.split(tokens, ";").stream()
            .map(each -> new FingerprintParser(each, keyspace).parse(complete).text())
            .collect(Collectors.joining("; "));
    return new Fingerprint(
        Fingerprint.idOf(text),
        text,
        parts.stream().flatMap(part -> part.tables().stream()).distinct().toList(),
        parts,
        complete && !parts.isEmpty());
  }

  /**
   * Returns the position of the first word that may belong to a value with wrong or missing quotes,
   * or else the number of tokens.
   */
  static int firstMisquoted(List<String> tokens) {
    return Math.min(firstAfterString(tokens), new FingerprintParser(tokens, "").firstBareValue());
  }

  private static int firstAfterString(List<String> tokens) {
    for (int i = 1; i < tokens.size(); i++) {
      String token = tokens.get(i);
      if (tokens.get(i - 1).startsWith("'")
          && CqlTokenizer.isName(token)
          && !AFTER_STRING.contains(token)) {
        return i;
      }
    }
    return tokens.size();
  }

  /** Finds a name where only a value can stand, as in {@code WHERE email = "ann@example.org"}. */
  private int firstBareValue() {
    boolean expected = false;
    int depth = 0;
    while (position < tokens.size()) {
      String token = peek(0);
      if (skipValue()) {
        expected = false;
        continue;
      }
      boolean inValue = expected || depth > 0;
      if (inValue && CqlTokenizer.isName(token) && !mayPrecedeValue(token)) {
        return position;
      }
      depth += inValue && token.equals("(") ? 1 : depth > 0 && token.equals(")") ? -1 : 0;
      expected =
          BEFORE_VALUE.contains(token)
              || (expected && !KEYWORDS.containsKey(token) && !"(){}[],".contains(token));
      position++;
    }
    return tokens.size();
  }

  /** Whether a name is a keyword, a function, or the column in {@code n = n + 1}. */
  private boolean mayPrecedeValue(String name) {
    return KEYWORDS.containsKey(name)
        || (name.equals("key") && peek(-1).equals("contains"))
        || (peek(1).equals("(") && !name.startsWith("\""))
        || (position > 1 && name.equals(peek(-2)));
  }

  private Fingerprint parse(boolean complete) {
    while (position < tokens.size()) {
      if (peek(0).equals(";")) {
        position++;
      } else {
        append(next());
      }
    }
    return new Fingerprint(
        Fingerprint.idOf(text),
        text.toString(),
        table.isEmpty() ? List.of() : List.of(table),
        List.of(),
        complete);
  }

  private String next() {
    String token = peek(0);
    if (table.isEmpty() && BEFORE_TABLE.contains(previous) && CqlTokenizer.isName(token)) {
      table = Statement.tableOf(tokens.subList(position, tokens.size()), keyspace);
      position += peek(1).equals(".") ? 3 : 1;
      return table.isEmpty() ? token : table;
    }
    if (token.equals("{") || token.equals("[") || (token.equals("(") && previous.equals("in"))) {
      skipBrackets();
      return token.equals("[") && isOperand(previous) ? "[?]" : VALUE;
    }
    if (skipValue()) {
      return VALUE;
    }
    position++;
    return token.startsWith("\"") ? CqlTokenizer.text(token) : token;
  }

  private void skipBrackets() {
    int depth = 0;
    do {
      depth +=
          switch (tokens.get(position++)) {
            case "(", "[", "{" -> 1;
            case ")", "]", "}" -> -1;
            default -> 0;
          };
    } while (depth > 0 && position < tokens.size());
  }

  private boolean skipValue() {
    if (peek(0).equals(":")) {
      position += 2;
      return true;
    }
    int sign = peek(0).equals("-") && !isOperand(previous) ? 1 : 0;
    int length = lengthOfValue(sign);
    if (length == 0) {
      return false;
    }
    position += sign + length;
    // The tokenizer cuts numbers such as 1.5e-3 at each sign.
    while (isJoint(peek(0)) && (lengthOfValue(1) > 0 || EXPONENT.matcher(peek(1)).matches())) {
      position += 1 + Math.max(1, lengthOfValue(1));
    }
    position += peek(0).equals(".") ? 1 : 0;
    return true;
  }

  private static boolean isJoint(String token) {
    return token.length() == 1 && ".+-:".contains(token);
  }

  /** Returns the number of tokens; 0 if no value starts there. */
  private int lengthOfValue(int ahead) {
    int start = position + ahead;
    if (peek(ahead + 1).equals("-")
        && start + UUID_TOKENS <= tokens.size()
        && UUID_START
            .matcher(String.join("", tokens.subList(start, start + UUID_TOKENS - 1)))
            .matches()) {
      return UUID_TOKENS;
    }
    String token = peek(ahead);
    char first = token.charAt(0);
    boolean duration =
        first == 'p'
            && token.length() > 2
            && (token.charAt(1) == 't' || Character.isDigit(token.charAt(1)))
            && DURATION.matcher(token).matches()
            && (Character.isLetter(token.charAt(token.length() - 1))
                || peek(ahead + 1).equals("-"));
    return first == '\''
            || first == '?'
            || Character.isDigit(first)
            || duration
            || CONSTANTS.contains(token)
        ? 1
        : 0;
  }

  private static boolean isOperand(String token) {
    return token.equals(")") || (CqlTokenizer.isName(token) && !KEYWORDS.containsKey(token));
  }

  private String peek(int ahead) {
    return position + ahead < tokens.size() ? tokens.get(position + ahead) : ";";
  }

  private void append(String token) {
    boolean attached =
        switch (token) {
          case ",", ")", ".", "[?]" -> true;
          case "(" -> isOperand(previous) && !previous.equals(table);
          case "=" -> previous.length() == 1 && "<>!+-".contains(previous);
          default -> false;
        };
    if (!attached && !previous.equals("(") && !previous.equals(".")) {
      text.append(' ');
    }
    text.append(KEYWORDS.getOrDefault(token, token));
    previous = token;
  }
}
